import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { receiptKey } from "@todoke/core/inbox/receipt";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import {
  buildCountedBody,
  buildMessage,
  buildOrder,
  events,
  recordedAt,
  typeOf,
} from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld, toOutcomeKinds } from "@todoke/testing/world";
import { expect, test } from "vitest";
import * as z from "zod";

/** The number of rows comes from the delivery, as if the definition had changed in between. */
const wide = defineEvent({
  type: "wide",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }) => id,
  identity: (payload) => payload,
  write: ({ id }, { message: { attributes } }) =>
    Array.from({ length: Number(attributes.rows) }, (_, index) => ({
      params: () => ({ TableName: "Orders", Item: { order_id: `${id}/${index}` } }),
    })),
  notify: () => ({}),
});

const world = useWorld(() =>
  startWorld({ registry: createRegistry([...events, wide], { typeOf }) }),
);

const deliver = async (...options: Parameters<typeof buildMessage>) =>
  (await world.process([buildMessage(...options)])).events[0]?.outcome.kind;
const deliverWide = (id: string, rows: number) =>
  deliver({ type: "wide", data: { id } }, { attributes: { rows: String(rows) } });

test("a receipt has no payload, no index key and no TTL", async () => {
  await deliver(buildOrder("small"));
  expect(await world.rows.inbox("receipt\tsmall")).toEqual({
    event_id: "receipt\tsmall",
    event_type: "order.placed",
    fingerprint: expect.stringMatching(/^[0-9a-f]{64}$/),
    digest: expect.stringMatching(/^[\w-]{11} [\w-]{11}$/),
    recorded_at: recordedAt,
  });
});

test("no receipt is written if a business write fails", async () => {
  await world.rows.putOrder({ order_id: "taken", event_id: "another" });
  expect(await deliver(buildOrder("taken"))).toBe("dead-lettered");
  expect(await world.rows.inbox(receiptKey("taken"))).toBeUndefined();
});

test("no event can have the key of a receipt as its id", async () => {
  await deliver(buildOrder(receiptKey("later")));
  expect(await world.deadLetters()).toMatchObject([{ reason: "invalid_event_id" }]);
  expect(await deliver(buildOrder("later"))).toBe("sent");
});

test("after the inbox row has expired, the receipt tells a duplicate from other content", async () => {
  await deliver(buildCountedBody("once", "counter", 5));
  await world.rows.expire("once");
  world.gateway.resetCounts();
  expect(await deliver(buildCountedBody("once", "counter", 5))).toBe("skipped");
  expect(world.gateway.counts()).toEqual({ TransactWriteItems: 1 });
  await deliver(buildCountedBody("once", "counter", 6));
  expect(await world.deadLetters()).toMatchObject([{ reason: "payload_mismatch" }]);
  expect(await world.rows.order("counter")).toMatchObject({ total: 5 });
});

test("an event with neither inbox row nor receipt is a dead letter if its business row has its id", async () => {
  await world.rows.putOrder({ order_id: "ancient", event_id: "ancient" });
  expect((await world.process([buildMessage(buildOrder("ancient"))])).events[0]?.outcome).toEqual({
    kind: "dead-lettered",
    reason: "business_conflict",
    detail: expect.stringMatching(
      /Orders .* holds this event's id.* discard it, unless .* imported/,
    ),
  });
  expect(await world.rows.inbox(receiptKey("ancient"))).toBeUndefined();
  expect(world.asked).toEqual([]);
});

test("an event with 99 writes is recorded once, and keeps its inbox row", async () => {
  expect(await deliverWide("full", 99)).toBe("sent");
  expect(await world.rows.order("full/98")).toBeDefined();
  expect(await world.rows.inbox("full")).not.toHaveProperty("ttl");
  expect(await deliverWide("full", 99)).toBe("skipped");
});

test("an event with 99 writes is checked against an earlier receipt", async () => {
  await deliverWide("grown", 1);
  await world.rows.expire("grown");
  const fault = world.faults.add({ operation: "BatchGetItem", fault: { kind: "refuse" } });
  expect(await deliverWide("grown", 99)).toBe("given-back");
  fault.remove();
  expect(await deliverWide("grown", 99)).toBe("skipped");
  expect(await world.rows.order("grown/98")).toBeUndefined();
});

test("each redelivery of a message that is too long for one invocation makes progress", async () => {
  const body = Array.from({ length: 110 }, (_, index) =>
    buildCountedBody(`long-${index}`, "long", 1),
  );
  const timeFor60 = () => ((world.gateway.counts().TransactWriteItems ?? 0) < 60 ? 60_000 : 2_000);
  expect((await world.process([buildMessage(body)], timeFor60)).failedMessageIds).toHaveLength(1);
  world.gateway.resetCounts();
  const second = await world.process([buildMessage(body, { receiveCount: 2 })], timeFor60);
  expect(second.failedMessageIds).toEqual([]);
  expect(toOutcomeKinds(second)).toMatchObject({ "long-59": "published-only", "long-60": "sent" });
  expect(await world.rows.order("long")).toMatchObject({ total: 110 });
  expect(world.asked).toHaveLength(110);
});

test.each<[string, object, object?]>([
  ["write() returns nothing", { write() {} }],
  ["identity() returns null", { identity: () => null }],
  ["notify() returns an unknown key", { notify: () => ({ message: "paid" }) }],
  ["ignore() is async", {}, { ignore: async () => false }],
])(
  "while %s, a copy stays a duplicate and a new event gets no receipt",
  async (id, mistake, options) => {
    const paid = { type: "paid", schema: z.object({ id: z.string() }), notify: () => ({}) };
    const deliverTo = async (id: string, changes = {}, options = {}) => {
      const event = defineEvent({ ...paid, eventId: ({ id }) => id, ...changes });
      const consumer = wireConsumer({ ...world.host, registry: createRegistry([event], options) });
      const message = buildMessage({ type: "paid", data: { id } });
      return (await consumer.process([message], () => 30_000)).events[0]?.outcome.kind;
    };
    expect(await deliverTo(id)).toBe("sent");
    expect(await deliverTo(id, mistake, options)).toBe("skipped");
    expect(await deliverTo(`new ${id}`, mistake, options)).toBe("dead-lettered");
    expect(await deliverTo(`new ${id}`)).toBe("sent");
  },
);
