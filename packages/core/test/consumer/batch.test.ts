import { buildMessage, buildOrder, recordedAt, ttlWhenSent } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld, toOutcomeKinds } from "@todoke/testing/world";
import { describe, expect, test } from "vitest";

const world = useWorld(startWorld);

const ids = (count: number, prefix: string) =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
const ordersOf = (names: readonly string[]) => names.map((id) => buildMessage(buildOrder(id)));

describe("a batch of ten", () => {
  test("takes three calls: one transaction, one publish, one mark", async () => {
    const names = ids(10, "happy-");
    const result = await world.process(ordersOf(names));
    expect(world.gateway.counts()).toEqual({
      TransactWriteItems: 1,
      PublishBatch: 1,
      BatchExecuteStatement: 1,
    });
    expect(result.failedMessageIds).toEqual([]);
    expect(toOutcomeKinds(result)).toEqual(Object.fromEntries(names.map((id) => [id, "sent"])));
    const published = await world.published();
    expect(published.map(({ eventId }) => eventId).sort()).toEqual(names.toSorted());
    for (const { eventId, messageId } of published) {
      expect(await world.rows.inbox(eventId)).toMatchObject({
        status: "sent",
        sent_by: "consumer",
        sent_at: recordedAt,
        message_id: messageId,
        attempts: 1,
        ttl: ttlWhenSent,
      });
      expect(await world.rows.order(eventId)).toMatchObject({ event_id: eventId, total: 4150 });
    }
  });

  test("with one duplicate takes at most five calls, and publishes nine", async () => {
    await world.process(ordersOf(["dup-5"]));
    await world.published();
    world.gateway.resetCounts();
    const result = await world.process(ordersOf(ids(10, "dup-")));
    const calls = Object.values(world.gateway.counts()).reduce((sum, count) => sum + count, 0);
    expect(calls).toBeLessThanOrEqual(5);
    expect(toOutcomeKinds(result)).toMatchObject({
      "dup-4": "sent",
      "dup-5": "skipped",
      "dup-6": "sent",
    });
    expect(await world.published()).toHaveLength(9);
  });

  test("reports each event's outcome in order, without payload", async () => {
    const records = [
      buildMessage(buildOrder("told-1"), { messageId: "m-1", receiveCount: 3 }),
      buildMessage("not JSON, but 札幌市", { messageId: "m-2" }),
      buildMessage(buildOrder("told-2", { currency: "札幌市" }), { messageId: "m-3" }),
    ];
    const result = await world.process(records);
    expect(result.events).toMatchObject([
      { messageId: "m-1", receiveCount: 3, eventId: "told-1", eventType: "order.placed" },
      { messageId: "m-2", receiveCount: 1, eventId: undefined, eventType: undefined },
      { messageId: "m-3", eventId: undefined, eventType: "order.placed" },
    ]);
    expect(result.events.map(({ outcome }) => outcome.kind)).toEqual([
      "sent",
      "dead-lettered",
      "dead-lettered",
    ]);
    expect(JSON.stringify(result)).not.toMatch(/札幌|C-42|1800/);
  });
});

describe("a duplicate", () => {
  test("of a sent event takes one call: no read, no publish", async () => {
    await world.process(ordersOf(["again-1"]));
    await world.published();
    world.gateway.resetCounts();
    const result = await world.process(ordersOf(["again-1"]));
    expect(world.gateway.counts()).toEqual({ TransactWriteItems: 1 });
    expect(toOutcomeKinds(result)).toEqual({ "again-1": "skipped" });
    expect(result.failedMessageIds).toEqual([]);
    expect(await world.published()).toEqual([]);
  });

  test("whose inbox row has expired is skipped", async () => {
    await world.process(ordersOf(["again-2"]));
    await world.rows.expire("again-2");
    await world.published();
    expect(toOutcomeKinds(await world.process(ordersOf(["again-2"])))).toEqual({
      "again-2": "skipped",
    });
    expect(await world.published()).toEqual([]);
  });

  test("in the same batch is skipped if the first is sent", async () => {
    const result = await world.process([
      buildMessage(buildOrder("twin"), { messageId: "first" }),
      buildMessage(buildOrder("twin"), { messageId: "second" }),
    ]);
    expect(result.events.map(({ outcome }) => outcome.kind)).toEqual(["sent", "skipped"]);
    expect(result.failedMessageIds).toEqual([]);
    expect(await world.published()).toHaveLength(1);
  });

  test("in the same batch is redelivered if the first could not be recorded", async () => {
    world.faults.add({ operation: "TransactWriteItems", fault: { kind: "unavailable" } });
    const result = await world.process([
      buildMessage(buildOrder("twin-2"), { messageId: "first" }),
      buildMessage(buildOrder("twin-2"), { messageId: "second" }),
    ]);
    expect(result.failedMessageIds).toEqual(["first", "second"]);
  });

  test("in the same batch is skipped if the first is recorded but pending", async () => {
    world.faults.add({ operation: "PublishBatch", fault: { kind: "unavailable" } });
    const result = await world.process([
      buildMessage(buildOrder("twin-3"), { messageId: "first" }),
      buildMessage(buildOrder("twin-3"), { messageId: "second" }),
    ]);
    expect(result.events.map(({ outcome }) => outcome.kind)).toEqual(["left-pending", "skipped"]);
    expect(result.failedMessageIds).toEqual([]);
  });
});

describe("an S3 notification of several records", () => {
  const upload = (key: string, eventName = "ObjectCreated:Put") => ({
    eventSource: "aws:s3",
    eventName,
    s3: { bucket: { name: "orders" }, object: { key, size: 1, sequencer: "1" } },
  });

  test("publishes each of them", async () => {
    const Records = [upload("a+b.csv"), upload("%E6%B3%A8%E6%96%87.csv")];
    const result = await world.process([buildMessage({ Records })]);
    expect(toOutcomeKinds(result)).toEqual({
      "a b.csv#1": "sent",
      "注文.csv#1": "sent",
    });
  });

  test("dead-letters only the invalid record, in a body that can be resent", async () => {
    const Records = [upload("good.csv"), upload("gone.csv", "ObjectRemoved:Delete")];
    const result = await world.process([buildMessage({ Records })]);
    expect(result.events.map(({ outcome }) => outcome.kind)).toEqual(["sent", "dead-lettered"]);
    expect(result.failedMessageIds).toEqual([]);
    const [letter] = await world.deadLetters();
    expect(JSON.parse(letter?.body ?? "")).toEqual({ Records: [Records[1]] });
    expect(letter?.reason).toBe("unknown_type");
  });

  test("is redelivered as one message if one record must be retried", async () => {
    const items = ({ values }: { readonly values: object }) =>
      JSON.stringify(values).includes("late.csv");
    const fault = world.faults.add({
      operation: "TransactWriteItems",
      fault: { kind: "transaction-conflict", items },
      match: ({ body }) => body.includes("late.csv"),
    });
    const Records = [upload("early.csv"), upload("late.csv"), upload("x", "ObjectRemoved:Delete")];
    const body = buildMessage({ Records }, { messageId: "three" });
    const result = await world.process([body]);
    expect(result.failedMessageIds).toEqual(["three"]);
    fault.remove();
    const again = await world.process([body]);
    expect(again.failedMessageIds).toEqual([]);
    expect(toOutcomeKinds(again)).toMatchObject({
      "early.csv#1": "skipped",
      "late.csv#1": "sent",
    });
  });
});

test("ignores S3's test message", async () => {
  const result = await world.process([
    buildMessage({ Service: "Amazon S3", Event: "s3:TestEvent", Bucket: "orders" }),
  ]);
  expect(result.events.map(({ outcome }) => outcome)).toEqual([
    { kind: "ignored", why: "s3:TestEvent" },
  ]);
  expect(result.failedMessageIds).toEqual([]);
  expect(world.gateway.counts()).toEqual({});
});
