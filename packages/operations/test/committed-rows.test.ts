// What operators see and can do if a subscriber has committed the rows of `once`, and has not
// finished the notification. The API runs with its deployed role.
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import type { Handler } from "@todoke/core/subscriber/dispatch";
import { handleNotification } from "@todoke/core/subscriber/subscriber";
import { createTables } from "@todoke/local/engines/tables";
import { pass } from "@todoke/local/faults/gateway";
import { createErrorResponse } from "@todoke/local/faults/wire";
import type { DeadLetter } from "@todoke/operations/contract";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import {
  buildRetry,
  buildSentRow,
  buildUndelivered,
  putFailures,
  putRetries,
  putRows,
} from "@todoke/testing/fill";
import { subscribe } from "@todoke/testing/subscriber-queue";
import { useWorld } from "@todoke/testing/use-world";
import { beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";

const PLACED = "order.placed";
const world = useWorld(startDeadLetterWorld);
beforeAll(() => createTables(world.direct, { Points: subscriberInbox }));
beforeEach(async () => {
  for (const { event_id } of await world.rows.all("Points"))
    await world.rows.delete("Points", { event_id });
});

const addPoint = (event_id: string, condition = {}) => [
  {
    Update: {
      TableName: "Points",
      Key: { event_id },
      UpdateExpression: "ADD points :one",
      ExpressionAttributeValues: { ":one": 1 },
      ...condition,
    },
  },
];
const readPoints = async (event_id: string) =>
  (await world.rows.get("Points", { event_id }))?.points;

const failsBeforeOnce: Handler = async () => {
  throw new Error("503");
};
const failsAfterOnce: Handler = async ({ eventId }, { once }) => {
  await once(addPoint(eventId));
  throw new Error("503");
};

/** A subscriber whose items are written by the real code. */
async function deploy(name = "Mail", report = {}) {
  const queue = await subscribe(world, name);
  await queue.storeName(report);
  const inbox = {
    ...world.host,
    clock: world.clock,
    dynamodb: world.direct,
    tableName: queue.inbox,
    random: Math.random,
  };
  const subscriber = { ...inbox, name: "mail", recorder: withSql(createRecorder(inbox), inbox) };
  const emails: string[] = [];
  async function run(eventId: string, handler: Handler) {
    world.time.ahead += 1;
    const notification = { eventId, eventType: PLACED, subject: undefined, body: {} };
    return (await handleNotification(notification, handler, () => 10_000, subscriber)).kind;
  }
  return {
    ...queue,
    emails,
    run,
    /** The handler after the fix. */
    finish: (id: string) =>
      run(id, async (_, { once }) => {
        await once(addPoint(id));
        emails.push(id);
      }),
    /** The handler commits its rows, and never goes on. So nothing is released or reported. */
    kill: (id: string) =>
      new Promise<void>((killed) => {
        void run(id, async (_, { once }) => {
          await once(addPoint(id));
          killed();
          await new Promise(() => {});
        });
      }),
    item: (id: string) => world.rows.get(queue.inbox, { event_id: `mail/${id}` }),
    put: (id: string, columns: object) =>
      world.rows.put(queue.inbox, { event_id: `mail/${id}`, event_type: PLACED, ...columns }),
  };
}

const record = (...ids: string[]) =>
  putRows(
    world.direct,
    "ProcessedEvents",
    ids.map((id) => buildSentRow(id, "C-42", world.clock() - 1_000)),
  );
const leaveUndelivered = (ids: readonly string[], subscriber = "Mail") =>
  putFailures(
    world.direct,
    ids.map((id) => ({
      ...buildUndelivered(id),
      id: `${subscriber}-${id}`,
      eventType: PLACED,
      subscriber,
      at: world.clock(),
    })),
  );
const readDelivery = async (id: string) =>
  (await world.get(`/events/${id}/deliveries`, "viewer")).items.find(
    ({ subscriber }: Record<string, string>) => subscriber === "Mail",
  );
const toStoredRows = (entries: readonly Pick<DeadLetter, "event_id" | "stored_rows">[]) =>
  Object.fromEntries(entries.map(({ event_id, stored_rows = "none" }) => [event_id, stored_rows]));
const startJob = (action: string, ...event_ids: string[]) =>
  world.post("/jobs", { action, subscriber: "Mail", events: { event_ids }, rate_per_second: 200 });

/** Erases each item that holds the value, although it is unfinished. */
async function erase(value: string): Promise<string[]> {
  const items: object[] = [];
  let cursor: string | undefined;
  do {
    const { body } = await world.ask("POST /erase/search", {
      as: "admin",
      body: { value, cursor },
    });
    items.push(...body.items.map((hit: object) => ({ ...hit, force: true })));
    cursor = body.next_cursor;
  } while (cursor !== undefined);
  const erased = await world.post("/erase", { items });
  return erased.items.map(({ kind, outcome }: Record<string, string>) => `${kind}: ${outcome}`);
}

test("an event's deliveries say that its rows are committed, also after a kill", async () => {
  const mail = await deploy();
  await record("failed", "killed", "early");
  await mail.run("failed", failsAfterOnce);
  await mail.run("early", failsBeforeOnce);
  await mail.kill("killed");
  const failed = { subscriber: "Mail", state: "failed", attempts: 1 };
  const committed = { ...failed, stored_rows: "committed" };
  expect(await readDelivery("early")).toEqual(failed);
  expect(await readDelivery("failed")).toEqual(committed);
  expect(await readDelivery("killed")).toEqual({ ...committed, state: "handling" });
  world.time.ahead += 11_000;
  expect(await readDelivery("killed")).toEqual(committed);
  await leaveUndelivered(["killed"]);
  expect(await readDelivery("killed")).toMatchObject({ ...committed, state: "undelivered" });

  await mail.finish("killed");
  const handled = await readDelivery("killed");
  expect(handled).toMatchObject({ state: "handled", used_step: "once" });
  expect(handled).not.toHaveProperty("stored_rows");
});

test("retrying and undelivered notifications say so, and only for their own subscriber", async () => {
  const [mail] = [await deploy(), await deploy("Other")];
  const expected = {
    killed: "committed",
    early: "none",
    sql: "committed",
    started: "maybe_committed",
  };
  const ids = Object.keys(expected);
  await record(...ids);
  await mail.kill("killed");
  await mail.run("early", failsBeforeOnce);
  await mail.put("sql", { held_until: 0, attempts: 1, sql_call: 1, sql_committed: true });
  await mail.put("started", { held_until: 1, attempts: 1, sql_call: 1 });
  const ofMail = { reader: { queueArn: mail.arn }, at: world.clock() };
  await putRetries(world.direct, [
    ...ids.map((id) => buildRetry(id, { reason: "claimed" }, ofMail)),
    buildRetry("killed", {}, { at: world.clock() }),
  ]);
  await leaveUndelivered(ids);
  await leaveUndelivered(["killed"], "Other");

  const list = async (path: string) => toStoredRows((await world.get(path, "viewer")).items);
  expect(await list("/retrying?reader=subscribers")).toEqual(expected);
  expect(await list("/retrying?reader=consumer")).toEqual({ killed: "none" });
  expect(await list("/events/started/retrying")).toEqual({ started: "maybe_committed" });
  expect(await list("/dead-letters/list?kind=undelivered&subscriber=Mail")).toEqual(expected);
  expect(await list("/dead-letters/list?kind=undelivered&subscriber=Other")).toEqual({
    killed: "none",
  });
  expect(await world.get("/dead-letters/Mail-killed")).toMatchObject({ stored_rows: "committed" });
  expect(toStoredRows((await world.get("/events/sql")).dead_letters)).toEqual({ sql: "committed" });
});

test("an inbox that cannot be read hides neither the list nor what other inboxes say", async () => {
  const [mail, other] = [await deploy(), await deploy("Other")];
  await mail.run("A", failsAfterOnce);
  await other.run("B", failsAfterOnce);
  await leaveUndelivered(["A"]);
  await leaveUndelivered(["B"], "Other");
  const denial = { status: 403, code: "AccessDeniedException", message: "Denied" };
  const answer = createErrorResponse("dynamodb", denial);
  onTestFinished(
    world.gateway.onCall(({ caller, phase, body }) =>
      caller === "api" && phase === "request" && body.includes(other.inbox)
        ? { kind: "answer", answer }
        : pass,
    ),
  );
  expect(toStoredRows(await world.list("kind=undelivered"))).toEqual({ A: "committed", B: "none" });
});

test("a second once is shown, and Send again does not run its handler", async () => {
  const mail = await deploy();
  await record("A");
  await mail.run("A", async (_, { once }) => {
    await once(addPoint("A"));
    await once(addPoint("second"));
  });
  await leaveUndelivered(["A"]);
  const repeated = { stored_rows: "committed", once_repeated: true };
  expect(await world.get("/dead-letters/Mail-A")).toMatchObject(repeated);
  expect(await readDelivery("A")).toMatchObject(repeated);
  await world.job("undelivered.resend", {});
  expect(await mail.finish("A")).toBe("given-up");
  expect([await readPoints("A"), await readPoints("second"), mail.emails]).toEqual([
    1,
    undefined,
    [],
  ]);
});

test("Send again finishes the handler, and writes no row again", async () => {
  const mail = await deploy();
  await record("A");
  await mail.run("A", failsAfterOnce);
  await leaveUndelivered(["A"]);
  const { outcomes } = await world.job("undelivered.resend", {});
  expect([outcomes, await mail.take()]).toMatchObject([[{ outcome: "sent", count: 1 }], [{}]]);
  expect([await mail.finish("A"), await mail.finish("A")]).toEqual(["done", "skipped"]);
  expect([await readPoints("A"), mail.emails]).toEqual([1, ["A"]]);
});

test("after a discard the rows stay marked, and a replay finishes only the rest", async () => {
  const mail = await deploy();
  await record("A");
  await mail.run("A", failsAfterOnce);
  await leaveUndelivered(["A"]);
  await world.job("dead_letters.discard", { kind: "undelivered" });
  expect(await world.get("/dead-letters/Mail-A")).toMatchObject({
    status: "discarded",
    stored_rows: "committed",
  });
  await startJob("subscriber.replay", "A");
  expect(await mail.takeIds()).toEqual(["A"]);
  await mail.finish("A");
  expect([await readPoints("A"), mail.emails]).toEqual([1, ["A"]]);
  expect((await startJob("subscriber.replay", "A")).outcomes).toMatchObject([
    { outcome: "ignored", detail: "handled" },
  ]);
});

test("Repeat handler leaves it alone, before and after it is finished", async () => {
  const mail = await deploy();
  await record("A");
  await mail.kill("A");
  const item = await mail.item("A");
  const rerun = async () => (await startJob("subscriber.rerun", "A")).outcomes;
  expect(await rerun()).toMatchObject([{ detail: "not_handled" }]);
  expect(await mail.item("A")).toEqual(item);
  world.time.ahead += 11_000;
  await mail.finish("A");
  expect(await rerun()).toMatchObject([{ detail: "used_once" }]);
  expect([await mail.take(), await readPoints("A")]).toEqual([[], 1]);
});

test("Repeat handler counts rows that were committed under an earlier name", async () => {
  const mail = await deploy();
  await record("A");
  await mail.run("A", async () => {});
  const killed = { event_id: "earlier/A", held_until: 1, attempts: 1, once_committed: true };
  await world.rows.put(mail.inbox, killed);
  const created = [`${mail.inbox}/mail`];
  await mail.storeName({ created, names: new Set([...created, `${mail.inbox}/earlier`]) });
  expect((await startJob("subscriber.rerun", "A")).outcomes).toMatchObject([
    { detail: "used_once" },
  ]);
});

test("erasing a refusal keeps the fallback's rows marked, also if a job of Repeat handler continues", async () => {
  const mail = await deploy();
  await world.rows.put("Ops", { kind: "subscriber_inbox", id: mail.inbox });
  await record("A");
  await mail.run("A", async () => {});
  const fault = { kind: "fail-entries", entries: () => true } as const;
  world.faults.add({ operation: "SendMessageBatch", times: 1, fault });
  expect((await startJob("subscriber.rerun", "A")).state).toBe("running");
  // Another copy of the notification takes the reopened item, with the code of a later deploy.
  const withFallback: Handler = async (_, { once }) => {
    const ifExists = { ConditionExpression: "attribute_exists(event_id)" };
    await once(addPoint("unknown", ifExists)).catch(() => once(addPoint("A")));
    throw new Error("503");
  };
  await mail.run("A", withFallback);

  expect(await erase("Points")).toEqual(["refusal: erased"]);
  expect(await readDelivery("A")).toMatchObject({ state: "failed", stored_rows: "committed" });

  world.time.ahead += 1_000;
  await world.continueJobs();
  // With that column, version 0.9 would claim the item and write the rows again.
  expect(await mail.item("A")).not.toHaveProperty("claimed_until");
  expect(await mail.run("A", withFallback)).not.toBe("done");
  expect(await readPoints("A")).toBe(1);
});

test("erasing the result of remember keeps the rows marked", async () => {
  const mail = await deploy();
  await world.rows.put("Ops", { kind: "subscriber_inbox", id: mail.inbox });
  await record("A");
  let calls = 0;
  const handler: Handler = async (_, { once, remember }) => {
    await once(addPoint("A"));
    await remember(() => `label ${++calls} for Hanako`);
    throw new Error("503");
  };
  await mail.run("A", handler);
  expect(await erase("Hanako")).toEqual(["remembered: erased"]);
  expect(JSON.stringify(await mail.item("A"))).not.toContain("Hanako");
  expect(await mail.run("A", handler)).not.toBe("done");
  expect([await readPoints("A"), calls]).toEqual([1, 1]);
  expect(await readDelivery("A")).toMatchObject({ stored_rows: "committed" });
});

test("a replay to the new subscriber of a moved handler warns of the old one's committed rows", async () => {
  await deploy();
  const loyalty = await deploy("Loyalty", { handlers: ["other"] });
  await record("handled", "failed", "killed", "early");
  await loyalty.finish("handled");
  await loyalty.run("failed", failsAfterOnce);
  await loyalty.kill("killed");
  await loyalty.run("early", failsBeforeOnce);
  const request = {
    action: "subscriber.replay",
    subscriber: "Mail",
    events: { event_types: [PLACED] },
  };
  const { former_subscribers } = await world.post("/job-preview", request);
  const former = { subscriber: "Loyalty", event_type: PLACED, evidence: "receipts" };
  expect(new Set(former_subscribers)).toEqual(
    new Set([
      { ...former, count: 1 },
      { ...former, unfinished: true, count: 2 },
    ]),
  );
});
