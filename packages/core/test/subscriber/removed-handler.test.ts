import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { dispatch } from "@todoke/core/subscriber/dispatch";
import type { Carrier } from "@todoke/core/subscriber/subscriber";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { beforeEach, expect, test, vi } from "vitest";

const world = useWorld(() => startWorld({ tables: { Inbox: subscriberInbox } }));
const moveToUndelivered = vi.fn<Carrier["moveToUndelivered"]>();
const warn = vi.fn();
let eventId = "";
beforeEach(({ task }) => {
  eventId = task.id;
  moveToUndelivered.mockReset();
  warn.mockReset();
});

const failing = { left: () => Promise.reject(new Error("503")) };

async function deliver(on: object, isRepeated: boolean, more = {}) {
  const inbox = { ...world.host, tableName: "Inbox", random: Math.random, ...more };
  const recorder = withSql(createRecorder(inbox), { ...inbox, component: "test" });
  const { kind } = await dispatch(
    { eventId, eventType: "left", subject: undefined, body: {} },
    { messageId: "m", isRepeated, moveToUndelivered },
    { timeLeft: () => 10_000 },
    { ...inbox, name: "mail", recorder, warn, on, log() {} },
  );
  return kind;
}

test("a first delivery without a handler makes no call", async () => {
  const dynamodb = { send: vi.fn() };
  expect(await deliver({}, false, { dynamodb })).toBe("no-handler");
  expect(dynamodb.send).not.toHaveBeenCalled();
});

test("a redelivery that no handler has tried is skipped, and leaves no item", async () => {
  expect(await deliver({}, true)).toBe("no-handler");
  expect(await world.rows.get("Inbox", { event_id: `mail/${eventId}` })).toBeUndefined();
});

test("so is one that was handled", async () => {
  await deliver({ left: async () => {} }, false);
  expect(await deliver({}, true)).toBe("no-handler");
  expect(moveToUndelivered).not.toHaveBeenCalled();
});

test("one that was tried is moved once, also if SQS delivers that message again", async () => {
  await deliver(failing, false);
  expect([await deliver({}, true), await deliver({}, true)]).toEqual(["given-up", "no-handler"]);
  expect(moveToUndelivered.mock.calls).toEqual([[expect.any(String), "handler_removed"]]);
});

test("it is retried while the inbox or the undelivered queue fails", async () => {
  await deliver(failing, false);
  expect(await deliver({}, true, { tableName: "Missing" })).toBe("given-back");
  moveToUndelivered.mockResolvedValueOnce({ cause: "ServiceUnavailable" });
  expect([await deliver({}, true), await deliver({}, true)]).toEqual(["given-back", "given-up"]);
});

test("without an undelivered queue it is skipped, with a warning", async () => {
  await deliver(failing, false);
  moveToUndelivered.mockResolvedValue({ cause: "None", hasNoQueue: true });
  expect(await deliver({}, true)).toBe("no-handler");
  expect(warn.mock.calls).toEqual([[{ code: "handler_removed" }, { type: "left", eventId }]]);
});

test("the claim of another subscriber of the function with the same receipts does not count", async () => {
  await deliver(failing, false);
  expect(await deliver({}, true, { isHandledBeside: () => true })).toBe("no-handler");
});
