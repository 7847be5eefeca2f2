import { randomUUID } from "node:crypto";
import { DeleteMessageCommand, ReceiveMessageCommand } from "@aws-sdk/client-sqs";
import { defineEvent } from "@todoke/core";
import { processBatch } from "@todoke/core/consumer/process";
import { createRegistry } from "@todoke/core/definition/event";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import type { QueueRecord } from "@todoke/core/messages/message";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import { sendEvents } from "@todoke/core/sending/send";
import { createBatchHandler } from "@todoke/core/subscriber/batch";
import type { Handler } from "@todoke/core/subscriber/dispatch";
import { sweep } from "@todoke/core/sweeper/sweep";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { createClients } from "@todoke/local/base/clients";
import { toRecord } from "@todoke/local/lambda/event-source";
import { now, tables } from "@todoke/testing/domain";
import { createQueueRecord, wrapInSnsEnvelope } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld, toOutcomeKinds } from "@todoke/testing/world";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import * as z from "zod";

// The depth of a chain, from a notification through its follow-up to the next notification.

const numbered = (count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`a${index}`, "1"]));

const noted = defineEvent({
  type: "noted",
  schema: z.object({ id: z.string(), own: z.number().default(0), bytes: z.number().optional() }),
  eventId: ({ id }) => id,
  notify: ({ id, own, bytes }, { message }) => ({
    // With `event_id` and `event_type`, the notification has exactly `bytes`.
    body: bytes ? "x".repeat(bytes - 35 - id.length) : { seen: Object.keys(message.attributes) },
    attributes: numbered(own),
  }),
});

const world = useWorld(() =>
  startWorld({ registry: createRegistry([noted]), tables: { ...tables, Inbox: subscriberInbox } }),
);

const ROOT = "Root=1-6a000000-0123456789abcdef01234567;Sampled=0";
const WITH_COUNT = `${ROOT};Lineage=30:0a1b2c3d:14`;
const traceparent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

let id = "";
let warnings: string[] = [];
const warn = ({ code }: { code: string }) => void warnings.push(code);
beforeEach(() => {
  id = randomUUID();
  warnings = [];
  vi.stubEnv("AWS_LAMBDA_FUNCTION_NAME", "function");
  vi.stubEnv("_X_AMZN_TRACE_ID", WITH_COUNT);
  return () => vi.unstubAllEnvs();
});

const event = (more: object = {}) => ({ type: "noted", data: { id, ...more } });
function followUp(depth: unknown, more: object = {}, attributes: object = {}) {
  const todoke_caused_by = JSON.stringify({ event_id: "O-1", event_type: "ordered", depth });
  const options = { messageId: randomUUID(), attributes: { todoke_caused_by, ...attributes } };
  return createQueueRecord(event(more), options);
}
const lastAttributes = () => world.acknowledged.all.at(-1)?.attributes ?? {};

async function take({ url: QueueUrl, arn }: { url: string; arn: string }): Promise<QueueRecord> {
  const { sqs, destroy } = createClients(world.messaging.address);
  onTestFinished(destroy);
  const request = { QueueUrl, MessageAttributeNames: ["All"] };
  const { Messages = [] } = await sqs.send(
    new ReceiveMessageCommand({ ...request, MessageSystemAttributeNames: ["All"] }),
  );
  const message = Messages[0] ?? expect.unreachable("The queue is empty");
  await sqs.send(new DeleteMessageCommand({ QueueUrl, ReceiptHandle: message.ReceiptHandle }));
  return Object(toRecord(message, arn));
}

const sender = () => ({ ...world.host, queueUrl: world.messaging.events.url });
/** What `todoke/send` does. */
const importedSend = () => sendEvents(toOutgoingEvents(noted, { id }), () => 30_000, sender());
const sendNext: Handler = (_, { send }) => send(noted, { id: randomUUID() });

/** Gives a subscriber the next notification. @returns its follow-up */
async function answer(on = sendNext, given?: QueueRecord) {
  const inbox = { ...world.host, tableName: "Inbox" };
  const handle = createBatchHandler({
    ...inbox,
    name: "next",
    recorder: withSql(createRecorder(inbox), inbox),
    sendEvents: (events, timeLeft) => sendEvents(events, timeLeft, sender()),
    on,
    warn,
    log() {},
    opsTable: undefined,
    retryPolicy: undefined,
  });
  await handle([given ?? (await take(world.messaging.notifications))], { timeLeft: () => 30_000 });
  return take(world.messaging.events);
}
const countsOf = ({ attributes, messageAttributes }: QueueRecord) => [
  JSON.parse(messageAttributes.todoke_caused_by?.stringValue ?? "{}").depth,
  attributes.AWSTraceHeader,
];

test("a loop ends at its 17th event, and no follow-up has Lambda's count", async () => {
  let next = createQueueRecord(event());
  for (let depth = 1; depth <= 16; depth++) {
    expect(Object.values(toOutcomeKinds(await world.process([next])))).toEqual(["sent"]);
    expect(lastAttributes().todoke_depth).toBe(depth === 1 ? undefined : `${depth}`);
    next = await answer();
    expect(countsOf(next)).toEqual([depth + 1, ROOT]);
  }
  await world.process([next]);
  expect(await world.deadLetters()).toMatchObject([
    {
      reason: "chain_too_long",
      body: next.body,
      detail: expect.stringContaining("docs/timers.md"),
    },
  ]);
  expect([world.acknowledged.all.length, warnings]).toEqual([16, []]);
});

test("only a handler's send removes Lambda's count", async () => {
  await world.process([followUp(2)]);
  const notification = await take(world.messaging.notifications);
  expect(notification.attributes.AWSTraceHeader).toBe(WITH_COUNT);
  expect(countsOf(await answer(importedSend, notification))).toEqual([3, ROOT]);
  await importedSend();
  expect(countsOf(await take(world.messaging.events))).toEqual([undefined, WITH_COUNT]);
});

test("the dead letter names both types, and the handler's retry makes no second one", async () => {
  await world.process([followUp(17)]);
  expect(toOutcomeKinds(await world.process([followUp(17)]))).toEqual({ [id]: "skipped" });
  expect(await world.deadLetters()).toMatchObject([
    { eventId: id, detail: expect.stringContaining("This noted was caused by ordered") },
  ]);
  expect(await world.rows.inbox(id)).toBeUndefined();
});

test("a 17th event that is a duplicate is skipped, also after its inbox row has expired", async () => {
  await world.process([createQueueRecord(event()), followUp(17)]);
  await world.rows.expire(id);
  expect(toOutcomeKinds(await world.process([followUp(17)]))).toEqual({ [id]: "skipped" });
  expect(await world.deadLetters()).toEqual([]);
});

test.each([undefined, null, 0, -20, 17.5, "many", [17]])(
  "a follow-up with the depth %j is the second event",
  async (depth) => {
    await world.process([followUp(depth)]);
    expect(lastAttributes().todoke_depth).toBe("2");
  },
);

test("the sweeper publishes the depth, and the handler does not see it", async () => {
  const fault = world.faults.add({ operation: "PublishBatch", fault: { kind: "refuse" } });
  await world.process([followUp(9)]);
  fault.remove();
  const later = wirePublishing({ ...world.host, clock: () => now + 600_000 });
  await sweep(later, () => 45_000, { trigger: "schedule" });
  const handler = vi.fn(sendNext);
  expect(countsOf(await answer(handler))).toEqual([10, ROOT]);
  expect(handler.mock.calls[0]?.[0]).toEqual({
    eventId: id,
    eventType: "noted",
    body: { event_id: id, event_type: "noted", seen: [] },
  });
});

describe.each(["raw", "in SNS's envelope"])("a component on another's topic, %s", (form) => {
  function published(more: object, body: object = { event_id: "O-1", event_type: "noted", id }) {
    const attributes = { event_id: "O-1", event_type: "noted", ...more };
    if (form === "raw") return createQueueRecord(body, { messageId: id, attributes });
    const values = Object.entries(attributes).map(([name, Value]) => [name, { Value }]);
    return createQueueRecord(wrapInSnsEnvelope(JSON.stringify(body), Object.fromEntries(values)), {
      messageId: id,
    });
  }

  test.each([
    [{}, "2"],
    [{ todoke_depth: "15" }, "16"],
    [numbered(8), "unknown"],
  ])("continues the count (%#)", async (attributes, depth) => {
    await world.process([published(attributes)]);
    expect(lastAttributes().todoke_depth).toBe(depth);
  });

  test("ends the chain", async () => {
    await world.process([published({ todoke_depth: "16" })]);
    expect(await world.deadLetters()).toMatchObject([{ reason: "chain_too_long" }]);
  });

  test("starts a chain with the message of another producer", async () => {
    await world.process([published(numbered(8), { id })]);
    expect(lastAttributes()).toEqual({ event_id: id, event_type: "noted" });
  });

  test("has the same attributes, hashes and body with and without a depth", async () => {
    async function stored(attributes: object) {
      await world.rows.clear("ProcessedEvents");
      await world.process([published(attributes)]);
      const { fingerprint, digest, notification } = Object(await world.rows.inbox(id));
      return [JSON.parse(notification.body).seen, fingerprint, digest];
    }
    const plain = await stored({});
    expect(plain[0]).toEqual(["event_id", "event_type"]);
    expect(await stored({ todoke_depth: "3" })).toEqual(plain);
  });
});

describe("without room", () => {
  test.each([
    [7, {}, { todoke_depth: "5" }],
    [6, { traceparent }, { traceparent, todoke_depth: "5" }],
    [7, { traceparent }, { traceparent }],
    [8, {}, {}],
  ])("the app's %i attributes come first, and then the trace (%#)", async (own, trace, added) => {
    await world.process([followUp(5, { own }, trace)]);
    const names = { event_id: id, event_type: "noted" };
    expect(lastAttributes()).toEqual({ ...names, ...numbered(own), ...added });
  });

  test.each([{ own: 8 }, { bytes: 256 * 1_024 }])(
    "Lambda counts the whole rest of the chain after a notification with %j",
    async (full) => {
      await world.process([followUp(5, full)]);
      const next = await answer();
      expect(countsOf(next)).toEqual(["unknown", WITH_COUNT]);
      expect(warnings).toEqual(["depth_unknown"]);
      await world.process([next]);
      expect(countsOf(await answer())).toEqual(["unknown", WITH_COUNT]);
    },
  );

  test("an operator's resend does not take the room of a first notification", async () => {
    const attributes = { event_id: id, event_type: "noted", ...numbered(7), todoke_resent: "true" };
    expect(countsOf(await answer(sendNext, createQueueRecord({}, { attributes })))).toEqual([
      2,
      ROOT,
    ]);
  });

  test("a follow-up with ten attributes keeps Lambda's count", async () => {
    await world.process([followUp(5)]);
    const next = await answer((_, { send }) => send(noted, { id }, { attributes: numbered(10) }));
    expect(countsOf(next)).toEqual([undefined, WITH_COUNT]);
    expect(warnings).toEqual(["follow_up_without_depth"]);
  });

  // The trace has 72 bytes, and the depth 19.
  test.each([
    [91, ["traceparent", "todoke_depth"], []],
    [90, ["traceparent"], ["notification_without_depth"]],
    [19, ["todoke_depth"], []],
    [0, [], ["notification_without_depth"]],
  ])("a notification %i bytes below the topic's limit gets %j", async (free, added, warned) => {
    const sizeLimit = async () => ({ maxBytes: 2_048 });
    const publisher = { ...world.processor.publisher, sizeLimit };
    const record = followUp(5, { bytes: 2_048 - free }, { traceparent });
    await processBatch([record], () => 30_000, { ...world.processor, publisher, warn });
    expect(Object.keys(lastAttributes())).toEqual([...added, "event_id", "event_type"]);
    expect(warnings).toEqual(warned);
  });
});
