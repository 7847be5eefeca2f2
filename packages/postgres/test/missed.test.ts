// The functions are real processes, with the permissions of a deploy.
import { join } from "node:path";
import { PurgeQueueCommand } from "@aws-sdk/client-sqs";
import { pass } from "@todoke/local/faults/gateway";
import { sendMessages } from "@todoke/local/system/producer";
import { app } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { buildOrder } from "@todoke/testing/domain";
import { startPostgres } from "@todoke/testing/postgres/server";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";

const world = useWorld(async () => {
  await using cleanup = new AsyncDisposableStack();
  const postgres = await startPostgres();
  cleanup.defer(() => postgres.stop());
  await postgres.query("create table booked (number serial, id text)");
  const Books = {
    module: join(import.meta.dirname, "missed-subscriber.ts"),
    environment: { DATABASE_URL: postgres.url },
  };
  const { system, web, stop } = await startWhole({
    app: { ...app, subscribers: { Books } },
    fifo: true,
    concurrency: 1,
    sweepIntervalSeconds: 600,
  });
  cleanup.defer(stop);
  const running = cleanup.move();
  return { system, web, postgres, stop: () => running.disposeAsync() };
});

async function ask(path: string, body?: object) {
  const headers = { "content-type": "application/json" };
  const post = body && { method: "POST", body: JSON.stringify(body), headers };
  return Object(await (await fetch(`${world.web.url}/api/v1${path}`, post)).json());
}

async function sweepAfter(seconds: number): Promise<string> {
  world.system.moveClock(seconds);
  return (await world.system.sweeper.run()).kind;
}

/** An id begins with its message group. */
const groupOf = (id: string): string => id.charAt(0);

async function send(ids: readonly string[]): Promise<void> {
  const { clients, messaging } = world.system;
  const messages = ids.map((id) => ({ body: JSON.stringify(buildOrder(id)), group: groupOf(id) }));
  await sendMessages(clients.sqs, messaging.events.url, messages);
}

const booked = async (): Promise<string[]> =>
  (await world.postgres.query("select id from booked order by number")).map(({ id }) => String(id));

const undelivered = async (): Promise<string[]> =>
  (await ask("/dead-letters/list?kind=undelivered")).items
    .map((one: Record<string, string>) => `${one.subscriber} ${one.reason} ${one.event_id}`)
    .toSorted();

test("a purged FIFO queue is found despite a crash, and Send again writes each row once and in order", async () => {
  const { clients, messaging, subscribers, faults, kill } = world.system;
  const queue = messaging.subscriberQueues.Books ?? expect.unreachable();
  const reader = subscribers.Books ?? expect.unreachable();
  const queued = () => messaging.inspect(queue);
  const empty = { ready: 0, delayed: 0, inflight: 0 };
  await send(["A-first"]);
  await expect.poll(booked).toEqual(["A-first"]);
  await messaging.withShortPolls(reader.pause());
  await sweepAfter(0);

  // The ids count down, so sorting by id would give the wrong order.
  const lost = Array.from({ length: 24 }, (_, index) => `${"AB"[index % 2]}-${99 - index}`);
  await send(lost);
  await expect.poll(async () => (await ask("/events?state=sent")).items).toHaveLength(25);
  expect(queued().ready).toBe(24);
  await clients.sqs.send(new PurgeQueueCommand({ QueueUrl: queue.url }));
  reader.resume();
  await send(["B-later"]);
  await expect.poll(booked).toEqual(["A-first", "B-later"]);
  await expect.poll(queued).toEqual(empty);

  // One look at the empty queue is not enough.
  expect(await sweepAfter(21 * 60)).toBe("returned");
  expect(await undelivered()).toEqual([]);

  faults.add({
    caller: "sweeper",
    operation: "TransactWriteItems",
    match: ({ body }) => body.includes('"missed"'),
    times: 1,
    fault: { kind: "drop-response" },
    onHit: ({ caller }) => kill(caller),
  });
  expect(await sweepAfter(90)).toBe("crashed");
  expect(await undelivered()).toHaveLength(10);
  expect(await sweepAfter(60)).toBe("returned");
  expect(await undelivered()).toEqual(lost.map((id) => `Books missed ${id}`).toSorted());

  await sweepAfter(60);
  expect((await ask("/subscribers")).items).toMatchObject([{ undelivered: 24 }]);
  expect(queued()).toEqual(empty);
  expect(await booked()).toEqual(["A-first", "B-later"]);

  const job = { action: "undelivered.resend", letters: { kind: "undelivered" }, reason: "Purged" };
  expect(await ask("/jobs", job)).toHaveProperty("id");
  await sweepAfter(60);
  await expect.poll(undelivered).toEqual([]);
  await expect.poll(queued).toEqual(empty);

  // No row reopens.
  await sweepAfter(22 * 60);
  await sweepAfter(90);
  expect((await ask("/subscribers")).items).toMatchObject([
    { undelivered: 0, check: { state: "checked" } },
  ]);
  expect(Object.groupBy((await booked()).slice(2), groupOf)).toEqual(Object.groupBy(lost, groupOf));
});

test("the check makes no call before the sweep has ended", async () => {
  const steps: string[] = [];
  const stop = world.system.gateway.onCall(({ caller, operation, phase, body }) => {
    if (caller !== "sweeper") return pass;
    // The check begins by reading its own rows.
    if (phase === "request" && body.includes('"missed_check"')) steps.push("check");
    if (operation !== "PutItem" || !body.includes('"kind":{"S":"run"}')) return pass;
    // A sweep ends by saving its run. Meanwhile, the other tasks finish.
    if (phase === "request") return { kind: "delay", milliseconds: 1_500 };
    steps.push("sweep");
    return pass;
  });
  onTestFinished(stop);
  // Soon after Send again, the overview reads those rows too.
  await sweepAfter(3 * 3_600);
  expect(steps.join(" ")).toMatch(/^(sweep )+check( check)*$/);
});
