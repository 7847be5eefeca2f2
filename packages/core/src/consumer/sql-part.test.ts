import { expect, test } from "vitest";
import { eventOf } from "../../test/receive.ts";
import { createRetry } from "../recording/outcome.ts";
import type { PreparedEvent, SqlResult } from "../recording/prepared-event.ts";
import { countWaits } from "./refusals.ts";
import { checkEarlierCommit } from "./sql-part.ts";

/** Its SQL function changes the payload, reads a field of the message, and gives the notification. */
function prepareSqlEvent() {
  const app = {
    notify: undefined,
    notifyAfter: (result: string) => ({ body: result }),
    write: (payload: { tips: number[] }, { message }: { message: { body: object } }) => [
      {
        params: () => ({}),
        createSqlRecorder: () => ({}),
        run: () => `${Object(message.body).action} ${payload.tips.pop()}`,
      },
    ],
  };
  return eventOf(app as never, { type: "t", action: "pay", data: { tips: [1, 2] } });
}

const runSql = (event?: PreparedEvent) => Object(event?.sql?.write).run();
const inboxRow = (result?: SqlResult) => Object(result).event.writes[0].item.Put.Item;

test("a prepared event never changes: each later state of it is a new value", async () => {
  const first = prepareSqlEvent();
  const before = JSON.stringify(first);

  const finished = inboxRow(await first.sql?.finish?.(runSql(first)));
  expect(finished.notification.M.body).toEqual({ S: "pay 2" });
  expect(finished.digest.S.split(" ")).toHaveLength(3);
  expect(first.digest?.split(" ")).toHaveLength(2);

  const stored = { digest: "stored", notification: { body: "pay 9" } };
  expect(inboxRow(first.sql?.resume?.(stored))).toMatchObject({
    digest: { S: "stored" },
    notification: { M: { body: { S: "pay 9" } } },
  });

  expect(runSql(first.sql?.nextAttempt?.())).toBe("pay 2");
  expect(JSON.stringify(first)).toBe(before);
});

test("a notification that does not fit the inbox row is refused", async () => {
  const first = prepareSqlEvent();
  const body = "x".repeat(410_000);
  expect(await first.sql?.finish?.(body)).toMatchObject({ reason: "notification_too_large" });
  expect(first.sql?.resume?.({ digest: "", notification: { body } })).toMatchObject({
    reason: "row_too_large",
  });
});

const withoutSql = { kind: "prepared", event: {} };
const withSql = { kind: "prepared", event: { sql: {} } };
const mayBeCommitted = expect.stringMatching(/^An earlier delivery has probably committed.*taken$/);

test.each([
  [withoutSql, { reason: "definition_failed", facts: { case: "may_be_committed" } }],
  [
    { kind: "refused", detail: "taken" },
    { detail: mayBeCommitted, facts: { case: "may_be_committed" } },
  ],
  [createRetry("not_yet", "taken"), { why: "not_yet", error: mayBeCommitted }],
  [createRetry("load_failed", "taken"), { why: "load_failed", error: "taken" }],
  [withSql, withSql],
])("after an earlier commit in Postgres, a decision is checked (%#)", async (result, checked) => {
  const check = async (has: () => Promise<boolean>) =>
    (
      await checkEarlierCommit(
        "e",
        { guards: [], result } as never,
        { sqlCommits: { has } } as never,
      )
    ).result;
  expect(await check(async () => true)).toMatchObject(checked);
  expect(await check(async () => false)).toBe(result);
});

test("an event that has waited in vain after an earlier commit is marked as a dead letter too", async () => {
  const decision = { guards: [], result: createRetry("not_yet", "NotYet: taken") };
  const run = { sqlCommits: { has: async () => true } };
  const entry = { outcome: (await checkEarlierCommit("e", decision, Object(run))).result };
  await countWaits([Object(entry)], Object({ waits: { count: async () => [{ isOver: true }] } }));
  expect(entry.outcome).toMatchObject({
    kind: "refused",
    reason: "not_yet",
    facts: { case: "may_be_committed" },
  });
});

test("if the note of an earlier commit cannot be read, the event is retried", async () => {
  const run = { sqlCommits: { has: () => Promise.reject(new Error("Down")) } };
  const decision = { guards: [], result: withoutSql };
  expect((await checkEarlierCommit("e", decision as never, run as never)).result).toEqual(
    createRetry("unavailable", "Error: Down"),
  );
});
