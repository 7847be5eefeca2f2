// A pause cannot outlast the queue, with real processes and the roles of a deploy. The local queue
// deletes a paused consumer's messages at the end of its retention, as SQS does.
import { SetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import { consumerLink } from "@todoke/local/lambda/lambda-api";
import { startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { afterAll, beforeAll, expect, test } from "vitest";
import { listIds, startHoldSystem } from "./holds-system.ts";

let postgres: TestPostgres;
beforeAll(async () => {
  postgres = await startPostgres();
});
afterAll(() => postgres?.stop());

type App = Awaited<ReturnType<typeof startHoldSystem>>;

const DAY_SECONDS = 86_400;
const PAID = listIds("paid", 12);
const SLOW = { timeout: 60_000 };

async function setPaused(app: App, isPaused: boolean, by: "the API" | "Lambda"): Promise<void> {
  const { lambdaApi } = app.system;
  if (by === "the API") await app.api(isPaused ? "/consumer/pause" : "/consumer/resume", {});
  else {
    const url = `${lambdaApi.url}/2015-03-31/event-source-mappings/${consumerLink.mapping}`;
    await fetch(url, { method: "PUT", body: JSON.stringify({ Enabled: !isPaused }) });
  }
  const state = isPaused ? "paused" : "running";
  await expect.poll(() => app.api("/consumer"), SLOW).toMatchObject({ state });
}

const countDeadLetters = async (app: App): Promise<number> =>
  Object(await app.api("/dead-letters")).count;

/** @param open how many dead letters stay open */
async function redriveUntil(app: App, open: number): Promise<void> {
  const letters = { reason: "paused_too_long" };
  const { id } = Object(await app.api("/jobs", { action: "dead_letters.redrive", letters }));
  // On a slow machine, the API leaves the rest of the job to the sweeper.
  const isSending = async () => Object(await app.api(`/jobs/${id}`)).state === "running";
  while (await isSending()) {
    await app.settle();
    await app.passMinutes(1);
  }
  await expect.poll(() => countDeadLetters(app), SLOW).toBe(open);
  await app.settle();
}

test.each([
  { queue: "standard", days: 14, by: "the API", movedOnDay: 11 },
  { queue: "FIFO", days: 4, by: "Lambda", movedOnDay: 3 },
] as const)(
  "a pause cannot outlast the queue: $queue, kept for $days days, paused through $by",
  async ({ queue, days, by, movedOnDay }) => {
    const app = await startHoldSystem(postgres, { fifo: queue === "FIFO" });
    const { clients, messaging, sweeper } = app.system;
    const Attributes = { MessageRetentionPeriod: String(days * DAY_SECONDS) };
    await clients.sqs.send(
      new SetQueueAttributesCommand({ QueueUrl: messaging.events.url, Attributes }),
    );
    await app.placeHolds([...PAID, "unpaid"], 600);
    await setPaused(app, true, by);
    await app.api("/sweeper/pause", {});
    await app.send("hold.paid", PAID);
    const passDays = async (count: number) => {
      app.system.moveClock(count * DAY_SECONDS);
      await sweeper.run();
      return countDeadLetters(app);
    };
    expect(await passDays(movedOnDay - 1)).toBe(0);
    expect(await passDays(1)).toBe(12);
    expect(await passDays(days)).toBe(12);

    await app.api("/sweeper/resume", {});
    await setPaused(app, false, by);
    expect(await app.passMinutes(2)).toEqual(Array(2).fill("pause_dead_letters"));
    expect(await app.listCauses()).toEqual(
      expect.arrayContaining(["warning dead_letters", "info timers_waiting pause_dead_letters"]),
    );
    expect(await app.countHolds()).toEqual({ held: 13 });

    await redriveUntil(app, 0);
    expect(await app.passMinutes(1)).toEqual(["none"]);
    await expect.poll(app.countHolds, SLOW).toEqual({ paid: 12, "held expired": 1 });
  },
);

test("a redriven event that waits has had its turn, so timers go on", async () => {
  const app = await startHoldSystem(postgres);
  await app.placeHolds(["unpaid"], 600);
  await setPaused(app, true, "the API");
  await app.send("page.viewed", ["waits", "fine"]);
  app.system.moveClock(11 * DAY_SECONDS);
  await app.system.sweeper.run();
  await setPaused(app, false, "the API");
  await redriveUntil(app, 1);
  expect(await app.passMinutes(1)).toEqual(["pause_dead_letters"]);
  await app.passMinutes(7);
  await expect.poll(app.countHolds, SLOW).toEqual({ "held expired": 1 });
  expect(await countDeadLetters(app)).toBe(1);
});

test("the local queue loses what no sweeper has moved, and the Sandbox's clock skips no sweeper", async () => {
  const app = await startHoldSystem(postgres);
  await setPaused(app, true, "the API");
  await app.send("page.viewed", ["lost"]);
  app.system.moveClock(14 * DAY_SECONDS);
  expect(app.countMessages().ready).toBe(0);

  await app.send("page.viewed", ["kept"]);
  await app.api("/sandbox/clock", { seconds: 31 * DAY_SECONDS });
  expect(await countDeadLetters(app)).toBe(1);
});
