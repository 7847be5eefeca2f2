import { ReceiveMessageCommand } from "@aws-sdk/client-sqs";
import {
  defaultTextMapGetter,
  defaultTextMapSetter,
  ROOT_CONTEXT,
  TraceFlags,
  trace,
} from "@opentelemetry/api";
import { TraceState, W3CTraceContextPropagator } from "@opentelemetry/core";
import { defineEvent } from "@todoke/core";
import { createRegistry } from "@todoke/core/definition/event";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import { sendEvents } from "@todoke/core/sending/send";
import {
  type HandlerContext,
  handleNotification,
  type ReceivedNotification,
  readNotification,
} from "@todoke/core/subscriber/subscriber";
import { sweep } from "@todoke/core/sweeper/sweep";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { createClients } from "@todoke/local/base/clients";
import { toRecord } from "@todoke/local/lambda/event-source";
import { now, tables } from "@todoke/testing/domain";
import { createQueueRecord, wrapInSnsEnvelope } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld, toOutcomeKinds } from "@todoke/testing/world";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import * as z from "zod";

// Traces and causes, from the producer through a subscriber to the next notification.

const noted = defineEvent({
  type: "noted",
  schema: z.object({ id: z.string(), attributes: z.record(z.string(), z.string()).optional() }),
  eventId: ({ id }) => id,
  notify: ({ attributes = {} }, { message }) => ({
    body: { seen: Object.keys(message.attributes) },
    attributes,
  }),
});

const world = useWorld(() =>
  startWorld({ registry: createRegistry([noted]), tables: { ...tables, Inbox: subscriberInbox } }),
);
let id = "";
beforeEach(({ task }) => {
  id = task.id;
});

const propagator = new W3CTraceContextPropagator();
const span = {
  traceId: "0af7651916cd43dd8448eb211c80319c",
  spanId: "b7ad6b7169203331",
  traceFlags: TraceFlags.SAMPLED,
  traceState: new TraceState("congo=t61rcWkgMzE,rojo=00f067aa0ba902b7"),
};
function inject(spanId = span.spanId): Record<string, string> {
  const carrier = {};
  const context = trace.setSpanContext(ROOT_CONTEXT, { ...span, spanId });
  propagator.inject(context, carrier, defaultTextMapSetter);
  return carrier;
}
function extract(carrier: object | undefined) {
  const found = trace.getSpanContext(
    propagator.extract(ROOT_CONTEXT, carrier ?? {}, defaultTextMapGetter),
  );
  return found && [found.traceId, found.spanId, found.traceFlags, found.traceState?.serialize()];
}
const expected = [span.traceId, span.spanId, 1, "congo=t61rcWkgMzE,rojo=00f067aa0ba902b7"];

const event = (more: object = {}) => ({ type: "noted", data: { id, ...more } });
const numbered = (count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`a${index}`, "1"]));
const lastAttributes = () => world.acknowledged.all.at(-1)?.attributes ?? {};

async function receive(QueueUrl: string) {
  const { sqs, destroy } = createClients(world.messaging.address);
  onTestFinished(destroy);
  const request = { QueueUrl, MaxNumberOfMessages: 10, MessageAttributeNames: ["All"] };
  const { Messages = [] } = await sqs.send(
    new ReceiveMessageCommand({ ...request, MessageSystemAttributeNames: ["All"] }),
  );
  return Messages.map((one) => Object(toRecord(one, world.messaging.events.arn)));
}

const sender = () => ({ ...world.host, queueUrl: world.messaging.events.url });
/** What `todoke/send` does. It has no argument that names the notification. */
const importedSend = (payload: object) =>
  sendEvents(toOutgoingEvents(noted, payload), () => 30_000, sender());

function handle(
  handler: (context: HandlerContext) => Promise<unknown>,
  given?: ReceivedNotification,
) {
  const inbox = { ...world.host, tableName: "Inbox" };
  const own = { eventId: id, eventType: "noted", subject: undefined, body: {} };
  return handleNotification(
    given ?? own,
    (_, context) => handler(context),
    () => 30_000,
    {
      ...inbox,
      name: "next",
      recorder: withSql(createRecorder(inbox), inbox),
      sendEvents: (events, timeLeft) => sendEvents(events, timeLeft, sender()),
    },
  );
}
const traced = (): ReceivedNotification =>
  Object(readNotification("{}", { event_id: id, event_type: "noted", ...inject() }));
const followUps = async () => {
  const { sent = [], sent_count } = Object(
    await world.rows.get("Inbox", { event_id: `next/${id}` }),
  );
  return [sent.map(({ event_id }: { event_id: string }) => event_id), sent_count];
};
const causeOf = (eventId: string, depth?: number) =>
  JSON.stringify({ event_id: eventId, event_type: "noted", depth, sender: depth && "next" });

test.each([
  ["attributes", () => createQueueRecord(event(), { attributes: inject() })],
  ["a CloudEvent", () => createQueueRecord({ specversion: "1.0", ...event(), ...inject() })],
  ["the payload", () => createQueueRecord(event(inject()))],
  [
    "SNS's envelope",
    () => {
      const values = Object.entries(inject()).map(([name, Value]) => [name, { Value }]);
      return createQueueRecord(
        wrapInSnsEnvelope(JSON.stringify(event()), Object.fromEntries(values)),
      );
    },
  ],
])(
  "a trace in %s reaches the subscriber and its follow-up, with no further call",
  async (_, record) => {
    await world.process([record()]);
    expect(world.gateway.counts()).toEqual({
      TransactWriteItems: 1,
      PublishBatch: 1,
      BatchExecuteStatement: 1,
    });
    const [delivered] = await receive(world.messaging.notifications.url);
    const notification = readNotification(delivered.body, {});
    expect(extract(notification?.trace)).toEqual(expected);

    world.gateway.resetCounts();
    await handle(({ send }) => send(noted, { id: `${id}-next` }), notification);
    // The claim, the event and the receipt.
    expect(world.gateway.counts()).toEqual({ UpdateItem: 2, SendMessageBatch: 1 });
    await world.process(await receive(world.messaging.events.url));
    expect([lastAttributes().event_id, extract(lastAttributes())]).toEqual([
      `${id}-next`,
      expected,
    ]);
    expect(await world.rows.inbox(`${id}-next`)).toMatchObject({
      source: { caused_by: causeOf(id) },
    });
    expect(world.acknowledged.all.at(-1)?.message).toContain('"seen":["traceparent","tracestate"]');
  },
);

test("a copy with another trace is a duplicate, and the redelivery and the sweeper publish the first trace", async () => {
  const fault = world.faults.add({ operation: "BatchExecuteStatement", fault: { kind: "refuse" } });
  await world.process([createQueueRecord(event(), { attributes: inject() })]);
  const copy = createQueueRecord(event(), { attributes: inject("00f067aa0ba902b7") });
  await world.process([copy]);
  fault.remove();
  const later = wirePublishing({ ...world.host, clock: () => now + 600_000 });
  await sweep(later, () => 45_000, { trigger: "schedule" });
  expect(await world.rows.inbox(id)).toMatchObject({ status: "sent", sent_by: "sweeper" });
  const copies = world.acknowledged.all.filter(({ eventId }) => eventId === id);
  expect(copies.map(({ attributes }) => extract(attributes))).toEqual([
    expected,
    expected,
    expected,
  ]);
  // Attributes have no order, and DynamoDB returns them in any.
  const [first, ...others] = copies.map(({ message, attributes }) => ({ message, attributes }));
  expect(others).toEqual([first, first]);
  expect(toOutcomeKinds(await world.process([copy]))).toEqual({ [id]: "skipped" });
});

test.each([
  [
    "seven attributes leave room for traceparent",
    numbered(7),
    { traceparent: inject().traceparent },
  ],
  ["eight leave none", numbered(8), {}],
  ["the app's own traceparent stays", { Traceparent: "own" }, {}],
])("%s", async (_, attributes, added) => {
  await world.process([createQueueRecord(event({ attributes }), { attributes: inject() })]);
  expect(lastAttributes()).toEqual({ event_id: id, event_type: "noted", ...attributes, ...added });
});

test("an invalid traceparent is dropped, and the event is sent", async () => {
  await world.process([
    createQueueRecord(event(), { attributes: { ...inject(), traceparent: "00-1\n" } }),
  ]);
  expect(lastAttributes()).toEqual({ event_id: id, event_type: "noted" });
});

test.each([
  [{ traceparent: "own" }, ["todoke_caused_by"]],
  [numbered(8), ["todoke_caused_by", "traceparent"]],
  [numbered(9), ["todoke_caused_by"]],
  [numbered(10), []],
])("a follow-up's own attributes come first (%#)", async (attributes, added) => {
  await handle(({ send }) => send(noted, { id: "own" }, { attributes }), traced());
  const [{ messageAttributes }] = await receive(world.messaging.events.url);
  expect(Object.keys(messageAttributes).sort()).toEqual(
    [...Object.keys(attributes), ...added].sort(),
  );
  expect(messageAttributes.traceparent?.stringValue === "own").toBe("traceparent" in attributes);
});

test("a follow-up that is too large for its queue with the cause is sent without it", async () => {
  const fault = {
    kind: "fail-entries",
    code: "InvalidParameterValue",
    entries: () => true,
  } as const;
  world.faults.add({ operation: "SendMessageBatch", times: 1, fault });
  expect(await handle(({ send }) => send(noted, { id: "large" }))).toEqual({ kind: "done" });
  expect((await receive(world.messaging.events.url)).map((one) => one.messageAttributes)).toEqual([
    {},
  ]);
});

test("handlers that run at once each name their own event, and a late send names none", async () => {
  const timer = Promise.withResolvers<void>();
  let late: Promise<void> | undefined;
  const handleOne = (eventId: string) =>
    handle(
      async () => {
        await importedSend({ id: `after ${eventId}` });
        late ??= timer.promise.then(() => importedSend({ id: "late" }));
      },
      { ...traced(), eventId },
    );
  await Promise.all([handleOne("注文 𠮷"), handleOne(id)]);
  timer.resolve();
  await late;
  const records = await receive(world.messaging.events.url);
  const causes = records.map(({ body, messageAttributes }) => [
    JSON.parse(body).data.id,
    messageAttributes.todoke_caused_by?.stringValue,
  ]);
  expect(Object.fromEntries(causes)).toEqual({
    "after 注文 𠮷": causeOf("注文 𠮷", 2),
    [`after ${id}`]: causeOf(id, 2),
    late: undefined,
  });
});

test("the receipt lists what failed attempts have sent, and what was sent after once()", async () => {
  await handle(async ({ send }) => {
    await send(noted, [{ id: "a" }, { id: "b" }]);
    throw new Error("later");
  });
  expect(await followUps()).toEqual([["a", "b"], 2]);
  await handle(async ({ send, once }) => {
    await send(noted, [{ id: "b" }, { id: "c" }, { id: "a" }]);
    await once([]);
    await importedSend({ id: "d" });
  });
  expect(await followUps()).toEqual([["a", "b", "c", "d"], 4]);
  await receive(world.messaging.events.url);
});
