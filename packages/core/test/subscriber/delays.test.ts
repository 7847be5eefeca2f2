import { RetryAfter } from "@todoke/core";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import type { QueueRecord } from "@todoke/core/messages/message";
import { RESENT_ATTRIBUTE } from "@todoke/core/messages/resent";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { type BatchContext, createBatchHandler } from "@todoke/core/subscriber/batch";
import { createTopicDelaying } from "@todoke/core/subscriber/delay";
import { dispatch, type Handled, type Handler } from "@todoke/core/subscriber/dispatch";
import { now, tables } from "@todoke/testing/domain";
import { createQueueRecord, type RecordOptions } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { beforeEach, expect, test, vi } from "vitest";

const world = useWorld(() =>
  startWorld({ tables: { ...tables, Inbox: subscriberInbox, Charges: subscriberInbox } }),
);

const DAY = 86_400;
const POLICY = { isQuick: true, pauseSeconds: 200, maxAttempts: 200 };
const UNDELIVERED = "arn:aws:sqs:us-east-1:000000000000:undelivered";

/** Since the start of the test. */
let seconds = 0;
/** The seconds at which the handler has run. */
let calls: number[] = [];
/** What the handler asks for in its first calls. */
let asks: number[] = [];
/** The seconds of each ChangeMessageVisibility. */
let hidden: number[] = [];
/** The errors of the messages in the undelivered queue. */
let undelivered: string[] = [];
let redrivePolicy: object | undefined;
const warn = vi.fn();
const onError = vi.fn();

beforeEach(async () => {
  [seconds, calls, asks, hidden, undelivered] = [0, [], [], [], []];
  redrivePolicy = { maxReceiveCount: 200, deadLetterTargetArn: UNDELIVERED };
  vi.clearAllMocks();
  await world.rows.clear("Ops");
  for (const table of ["Inbox", "Charges"])
    for (const { event_id } of await world.rows.all(table))
      await world.rows.delete(table, { event_id });
});

const charge: Handler = async () => {
  calls.push(seconds);
  const ask = asks.shift();
  if (ask !== undefined) throw new RetryAfter(ask);
};

interface Entry {
  readonly VisibilityTimeout?: number;
  readonly MessageAttributes?: { readonly detail: { readonly StringValue: string } };
}

async function sendToSqs({ input: { Entries } }: { input: { Entries?: Entry[] } }) {
  if (Entries === undefined) {
    const RedrivePolicy = redrivePolicy && JSON.stringify(redrivePolicy);
    const MessageRetentionPeriod = `${14 * DAY}`;
    return { Attributes: { VisibilityTimeout: "200", MessageRetentionPeriod, RedrivePolicy } };
  }
  hidden.push(...Entries.flatMap((entry) => entry.VisibilityTimeout ?? []));
  undelivered.push(...Entries.flatMap((one) => one.MessageAttributes?.detail.StringValue ?? []));
  return { Successful: Entries.map((entry) => ({ ...entry, MessageId: "moved" })) };
}

function createContext(options: Partial<BatchContext> = {}): BatchContext {
  const inbox = {
    ...world.host,
    tableName: "Inbox",
    clock: () => now + seconds * 1_000,
    sqs: Object({ send: sendToSqs }),
  };
  return {
    ...inbox,
    name: "cards",
    recorder: withSql(createRecorder(inbox), { ...inbox, claimed: true }),
    opsTable: "Ops",
    retryPolicy: POLICY,
    on: charge,
    onError,
    warn,
    log: () => {},
    ...options,
  };
}

function message(receiveCount: number, options: RecordOptions = {}, eventId = "e"): QueueRecord {
  const attributes = { event_id: eventId, event_type: "due", ...options.attributes };
  const record = createQueueRecord("{}", { ...options, receiveCount, attributes });
  const SentTimestamp = `${now}`;
  return { ...record, receiptHandle: "r", attributes: { ...record.attributes, SentTimestamp } };
}
const COPY = { messageId: "copy" };
const RESENT = { messageId: "resent", attributes: { [RESENT_ATTRIBUTE]: "true" } };

const summarize = (outcome: Handled["outcome"]) => ("why" in outcome ? outcome.why : outcome.kind);

/** @returns the outcomes, as far as they are logged */
async function deliver(records: QueueRecord | QueueRecord[], options: Partial<BatchContext> = {}) {
  const outcomes: string[] = [];
  const log = ({ outcome }: Handled) => void outcomes.push(summarize(outcome));
  const handle = createBatchHandler(createContext({ ...options, log }));
  await handle([records].flat(), { timeLeft: () => 30_000 });
  return outcomes.join();
}

const readItem = () => world.rows.get("Inbox", { event_id: "cards/e" });
const at = (offset: number) => new Date(now + offset * 1_000).toISOString();

test.each<[string, Partial<BatchContext>]>([
  ["of subscribe()", {}],
  ["with its own queue, and without Ops", { retryPolicy: undefined, opsTable: undefined }],
])("a subscriber %s waits for a day, and early deliveries are no attempts", async (_, options) => {
  asks = [DAY];
  const outcomes: string[] = [];
  for (const count of [1, 2, 3, 4]) {
    outcomes.push(await deliver(message(count), options));
    seconds += hidden.at(-1) ?? 0;
  }
  expect(outcomes).toEqual(["handler_failed", "delayed", "delayed", "done"]);
  expect([calls, hidden]).toEqual([
    [0, DAY],
    [39_600, 39_600, 7_200],
  ]);
  expect(onError).toHaveBeenCalledTimes(1);
  // So an admin can still repeat the handler.
  expect(await readItem()).toMatchObject({ attempts: 2, plain_attempts: 2, used_step: "none" });
  expect(await readItem()).not.toHaveProperty("not_before");
});

test("an early delivery keeps the error in the retry row, which says that the delay is granted", async () => {
  asks = [DAY];
  await deliver(message(1));
  seconds = 39_600;
  await deliver(message(2));
  expect((await world.rows.all("Ops")).filter(({ event_id }) => event_id)).toMatchObject([
    {
      reason: "handler_failed",
      error: expect.stringMatching(/^RetryAfter: /),
      next_at: at(79_200),
      paused_until: at(79_200),
      granted_until: at(DAY),
    },
  ]);
});

test("a second copy waits too, until the very end of the delay", async () => {
  asks = [600];
  await deliver(message(1));
  seconds = 599.999;
  expect(await deliver(message(1, COPY))).toBe("delayed");
  seconds = 600;
  expect(await deliver(message(2, COPY))).toBe("done");
  expect(await deliver(message(2))).toBe("skipped");
  expect(calls).toEqual([0, 600]);
});

test("the delay holds after once has committed, and the rows are written once", async () => {
  asks = [600];
  const Update = {
    TableName: "Charges",
    Key: { event_id: "count" },
    UpdateExpression: "ADD charges :one",
    ExpressionAttributeValues: { ":one": 1 },
  };
  const on: Handler = async (notification, context) => {
    await context.once([{ Update }]);
    await charge(notification, context);
  };
  await deliver(message(1), { on });
  seconds = 300;
  expect(await deliver(message(2), { on })).toBe("delayed");
  seconds = 600;
  expect(await deliver(message(3), { on })).toBe("done");
  expect([calls, await world.rows.all("Charges")]).toMatchObject([[0, 600], [{ charges: 1 }]]);
});

test("on FIFO, the rest of the group waits through an early delivery", async () => {
  asks = [DAY];
  const group = (count: number) => [
    message(count, { groupId: "g" }),
    message(count, { groupId: "g", messageId: "later" }, "later"),
  ];
  await deliver(group(1));
  seconds = 39_600;
  expect(await deliver(group(2))).toBe("delayed");
  expect([calls, hidden]).toEqual([[0], [39_600, 39_600, 39_600, 39_600]]);
});

test("Send again ends the delay, but not one that its own attempt asks for", async () => {
  asks = [DAY, DAY];
  await deliver(message(1));
  seconds = 10;
  // Its first receive may never have reached the function.
  expect(await deliver(message(2, RESENT))).toBe("handler_failed");
  seconds = DAY;
  expect([await deliver(message(3, RESENT)), await deliver(message(2))]).toEqual([
    "delayed",
    "delayed",
  ]);
  expect(await deliver(message(1, { ...RESENT, messageId: "resent again" }))).toBe("done");
  expect(calls).toEqual([0, 10, DAY]);
  expect(await readItem()).not.toHaveProperty("resent_ids");
});

test("--once and a message of notificationEvent skip the delay", async () => {
  asks = [DAY, DAY];
  await deliver(message(1));
  await deliver(message(2), { retryPolicy: { ...POLICY, skipsDelays: true } });
  expect(await deliver({ ...message(1), receiptHandle: "" })).toBe("done");
  expect(calls).toEqual([0, 0, 0]);
});

test.each([
  [13 * DAY, 1, "SQS could delete the message"],
  [Infinity, 1, "SQS could delete the message"],
  [DAY, 198, "too few receives left"],
])("a delay of %d s at receive %i is undelivered at once", async (ask, count, cause) => {
  asks = [ask];
  expect(await deliver(message(count))).toBe("given-up");
  expect(undelivered).toEqual([expect.stringMatching(`${cause}.* Use a timer .* RetryAfter: `)]);
  expect(onError.mock.calls).toMatchObject([[{ name: "RetryAfter" }, { willRetry: false }]]);
  expect(await deliver(message(count + 1))).toBe("skipped");
  expect(await deliver(message(1, RESENT))).toBe("done");
});

test("a copy that has too few receives left is undelivered, and the first message goes on waiting", async () => {
  asks = [DAY];
  await deliver(message(1));
  expect(await deliver(message(199, COPY))).toBe("given-up");
  expect(await deliver(message(200, COPY))).toBe("skipped");
  expect(await deliver(message(2))).toBe("delayed");
  expect([calls, undelivered]).toEqual([[0], [expect.stringContaining("too few receives")]]);
});

test("without a dead-letter queue, a refused delay warns, and still calls no handler", async () => {
  redrivePolicy = undefined;
  asks = [30 * DAY];
  await deliver(message(1), { retryPolicy: undefined });
  seconds = 200;
  expect(await deliver(message(2), { retryPolicy: undefined })).toBe("handler_failed");
  expect([calls, hidden]).toEqual([[0], []]);
  expect(warn.mock.calls.map(([{ code }]) => code)).toEqual(["give_up_failed", "give_up_failed"]);
});

test("a removed handler does not end the delay, and its notification is undelivered", async () => {
  asks = [DAY];
  await deliver(message(1));
  expect(await deliver(message(2), { on: {} })).toBe("given-up");
  expect(await deliver(message(1, COPY))).toBe("delayed");
});

test("directly on the topic, Lambda's early retry calls no handler, and a long delay names its cause", async () => {
  const context = createContext();
  const invoke = (eventId: string) =>
    dispatch(
      { eventId, eventType: "due", subject: undefined, body: {} },
      {
        messageId: "m",
        delaying: createTopicDelaying(context.clock),
        moveToUndelivered: async () => ({ cause: "The function has no queue" }),
      },
      { timeLeft: () => 30_000 },
      context,
    );
  asks = [120];
  const outcomes: string[] = [];
  for (seconds of [0, 60, 180]) outcomes.push(summarize(await invoke("e")));
  expect(outcomes).toEqual(["handler_failed", "delayed", "done"]);
  asks = [181];
  expect(await invoke("long")).toMatchObject({ error: expect.stringContaining("has no queue") });
});
