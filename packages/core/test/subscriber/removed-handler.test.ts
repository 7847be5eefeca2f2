import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import type { QueueRecord } from "@todoke/core/messages/message";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { type BatchContext, createBatchHandler } from "@todoke/core/subscriber/batch";
import { dispatch } from "@todoke/core/subscriber/dispatch";
import type { Carrier } from "@todoke/core/subscriber/subscriber";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { beforeEach, describe, expect, test, vi } from "vitest";

const world = useWorld(() => startWorld({ tables: { Inbox: subscriberInbox } }));
const moveToUndelivered = vi.fn<Carrier["moveToUndelivered"]>();
let eventId = "";
beforeEach(({ task }) => {
  eventId = task.id;
  moveToUndelivered.mockReset();
});

const failing = { left: () => Promise.reject(new Error("503")) };

async function deliver(on: object, isRepeated: boolean, more = {}) {
  const inbox = { ...world.host, tableName: "Inbox", random: Math.random, ...more };
  const recorder = withSql(createRecorder(inbox), { ...inbox, component: "test" });
  const { kind } = await dispatch(
    { eventId, eventType: "left", subject: undefined, body: {} },
    { messageId: "m", isRepeated, moveToUndelivered },
    { timeLeft: () => 10_000 },
    { ...inbox, name: "mail", recorder, on, log() {} },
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

test("without an undelivered queue it is retried, until the handler is back", async () => {
  await deliver(failing, false);
  moveToUndelivered.mockResolvedValue({ cause: "Its queue has no dead-letter queue" });
  expect([await deliver({}, true), await deliver({}, true)]).toEqual(["given-back", "given-back"]);
  expect(await deliver({ left: async () => {} }, true)).toBe("done");
});

test("the claim of another subscriber of the function with the same receipts does not count", async () => {
  await deliver(failing, false);
  expect(await deliver({}, true, { isHandledBeside: () => true })).toBe("no-handler");
});

describe("a notification whose handler has not started", () => {
  /** The event ids in the undelivered queue. */
  let moved: string[] = [];
  /** The error's name for each call to a table. */
  let errors: Record<string, string> = {};
  /** The table of each call about a notification. */
  let calls: string[] = [];
  beforeEach(async () => {
    [moved, errors, calls] = [[], {}, []];
    await world.rows.clear("Ops");
  });

  async function toSqs(command: object) {
    const { Entries } = Object(command).input;
    const RedrivePolicy = JSON.stringify({
      deadLetterTargetArn: "arn:aws:sqs:r:0:undelivered.fifo",
    });
    if (Entries === undefined) return { Attributes: { RedrivePolicy } };
    moved.push(Entries[0].MessageAttributes.event_id.StringValue);
    return { Successful: [{ Id: Entries[0].Id, MessageId: "copy" }] };
  }
  /** It allows only what the subscriber's role does. */
  async function toDynamodb(command: never, options: never) {
    const { TableName, Key } = Object(command).input;
    if (TableName === "Inbox" || /retry/.test(Key?.kind.S)) calls.push(TableName);
    const isAllowed = /^(Update|Delete)Item/.test(Object(command).constructor.name);
    const name = isAllowed ? errors[TableName] : "AccessDeniedException";
    if (name) throw Object.assign(new Error("No"), { name });
    return world.host.dynamodb.send(command, options);
  }
  /** @returns how many messages are retried */
  async function run(
    on: object,
    records: QueueRecord[],
    more: Partial<BatchContext> = {},
    timeLeft = () => 30_000,
  ) {
    const dynamodb = Object({ send: toDynamodb });
    const inbox = { ...world.host, dynamodb, tableName: "Inbox", random: Math.random };
    const handle = createBatchHandler({
      ...inbox,
      // Each test has its own items in the inbox.
      name: `mail-${eventId}`,
      recorder: withSql(createRecorder(inbox), inbox),
      sqs: Object({ send: toSqs }),
      opsTable: "Ops",
      retryPolicy: undefined,
      on,
      log() {},
      ...more,
    });
    return (await handle(records, { timeLeft })).failed.length;
  }
  const message = (event_id: string, event_type: string, receiveCount: number, more = {}) =>
    createQueueRecord(
      {},
      {
        messageId: event_id,
        groupId: "g",
        receiveCount,
        attributes: { event_id, event_type, ...more },
      },
    );
  const group = (receiveCount: number, more = {}) =>
    Object.entries({ a: "left", b: "unwanted", c: "left" }).map(([id, type]) =>
      message(id, type, receiveCount, more),
    );
  const sentAgain = () =>
    group(1, { todoke_resent: "true" }).map((one) => ({ ...one, messageId: `${one.messageId}2` }));
  async function runWithoutInbox(on: object, receiveCount: number) {
    errors = { Inbox: "InternalServerError" };
    expect(await run(on, group(receiveCount))).toBe(3);
    errors = {};
  }

  test.each(["Ops", "Missing", undefined])(
    "behind a failure it is kept, unless its type was unwanted (table %s)",
    async (opsTable) => {
      await run(failing, group(1), { opsTable });
      expect([await run({}, group(2), { opsTable }), moved]).toEqual([0, ["a", "c"]]);
    },
  );

  test("the same holds for a role without access to Ops", async () => {
    await run(failing, group(1));
    errors = { Ops: "AccessDeniedException" };
    expect([await run({}, group(2)), moved]).toEqual([0, ["a", "c"]]);
  });

  test("it is kept if SQS has given up on it, and an operator sends it again", async () => {
    await run(failing, group(1));
    expect([await run({}, sentAgain()), moved]).toEqual([0, ["a", "c"]]);
  });

  test("it is kept if its batch had no time left", async () => {
    let left = 30_000;
    const slow = async () => {
      left = 5_000;
    };
    const records = [message("a", "left", 1), message("c", "left", 1)];
    expect(await run({ left: slow }, records, { opsTable: undefined }, () => left)).toBe(1);
    await run({}, [message("c", "left", 2)]);
    expect(moved).toEqual(["c"]);
  });

  test("it is kept behind a handler that keeps crashing", async () => {
    await world.rows.put("Inbox", { event_id: `mail-${eventId}/a`, claimed_until: 1 });
    await new Promise((started) => run({ left: () => new Promise(started) }, group(2)));
    await run({}, group(3), { clock: () => world.host.clock() + 200_000 });
    expect(moved).toEqual(["a", "c"]);
  });

  test("it is kept if another type has its id, and no receipt is changed", async () => {
    const on = { ...failing, other: vi.fn(async () => {}) };
    await run(on, [message("c", "other", 1)]);
    await run(on, group(1));
    await run({ other: on.other }, [...sentAgain(), message("c", "other", 1)]);
    expect([moved, on.other.mock.calls.length]).toEqual([["a", "c"], 1]);
  });

  test("after a failed claim its row keeps it, until a handler is back", async () => {
    await runWithoutInbox(failing, 1);
    await runWithoutInbox({}, 2);
    expect([await run({}, group(3)), moved]).toEqual([0, ["a", "c"]]);
    await run({}, sentAgain());
    expect(moved).toEqual(["a", "c", "a", "c"]);
    const left = vi.fn(async () => {});
    await run(
      { left },
      sentAgain().map((one) => ({ ...one, messageId: `${one.messageId}3` })),
    );
    expect(left).toHaveBeenCalledTimes(2);
  });

  test("it is retried while its row cannot be read", async () => {
    await runWithoutInbox(failing, 1);
    errors = { Ops: "ThrottlingException" };
    expect([await run({}, group(2)), moved]).toEqual([3, []]);
    errors = {};
    expect([await run({}, group(3)), moved]).toEqual([0, ["a", "c"]]);
  });

  test("the row of another subscriber of the function does not count", async () => {
    await run(failing, group(1));
    expect([await run({}, group(2), { name: "points" }), moved]).toEqual([0, []]);
  });

  test("a good batch makes only a claim and a receipt for each wanted one", async () => {
    await run({ left: async () => {} }, group(1));
    expect(calls).toEqual(["Inbox", "Inbox", "Inbox", "Inbox"]);
  });
});
