import type { TransactItem } from "@todoke/local/faults/wire";
import {
  buildCountedBody,
  buildMessage,
  buildOrder,
  buildProbeBody,
  dueAt,
  recordedAt,
  ttlWhenSent,
} from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld, toOutcomeKinds } from "@todoke/testing/world";
import { describe, expect, test } from "vitest";

const times = <T>(count: number, value: T): T[] => Array.from({ length: count }, () => value);
const ordersOf = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, index) => buildMessage(buildOrder(`${prefix}${index + 1}`)));

/** The inbox item of an event, in a transaction. */
const inboxOf =
  (eventId: string) =>
  ({ table, values }: TransactItem): boolean =>
    table === "ProcessedEvents" && JSON.stringify(values.event_id) === `{"S":"${eventId}"}`;

describe("recording", () => {
  const world = useWorld(() => startWorld());

  const conflict = (eventId: string, times?: number) =>
    world.faults.add({
      ...(times === undefined ? {} : { times }),
      fault: { kind: "transaction-conflict", items: inboxOf(eventId) },
    });

  test("writes the inbox row and the business row together, with every attribute", async () => {
    world.faults.add({ service: "sns", fault: { kind: "unavailable" } });
    await world.process([buildMessage(buildOrder("NW-10248"), { messageId: "m-1" })]);
    const pending = {
      event_id: "NW-10248",
      status: "pending",
      event_type: "order.placed",
      digest: "7HCtBfv67s0 RBNvo1WzZ4o",
      fingerprint: expect.stringMatching(/^[0-9a-f]{64}$/),
      notification: {
        subject: "Order placed",
        body: '{"event_id":"NW-10248","event_type":"order.placed","order_id":"NW-10248","customer_id":"C-42","total":4150,"currency":"JPY"}',
        attributes: { currency: "JPY" },
      },
      recorded_at: recordedAt,
      due_at: dueAt,
      attempts: 1,
      source: { envelope: "plain", message_id: "m-1", receive_count: 1 },
      wrote: [{ table: "Orders", key: { order_id: "NW-10248" } }],
      shard: "07",
      pending_shard: "07",
      __edb_e__: "processed_event",
      __edb_v__: "1",
    };
    expect(await world.rows.inbox("NW-10248")).toEqual(pending);
    expect(await world.rows.order("NW-10248")).toMatchObject({
      event_id: "NW-10248",
      total: 4150,
      ship_to: { city: "札幌市", country: "JP" },
    });
    const listed = { event_id: "NW-10248", pending_shard: "07", due_at: dueAt };
    expect(await world.rows.listed("pending", "07")).toContainEqual(listed);

    world.faults.clear();
    await world.process([buildMessage(buildOrder("NW-10248"), { receiveCount: 2 })]);
    const { due_at, pending_shard, ...kept } = pending;
    expect(await world.rows.inbox("NW-10248")).toEqual({
      ...kept,
      status: "sent",
      sent_at: recordedAt,
      sent_by: "redelivery",
      message_id: expect.any(String),
      attempts: 2,
      ttl: ttlWhenSent,
    });
    expect(await world.rows.listed("pending", "07")).toEqual([]);
  });

  test("packs 120 events of three items each into four transactions", async () => {
    const result = await world.process(ordersOf("many-", 120));
    expect(Object.values(toOutcomeKinds(result))).toEqual(times(120, "sent"));
    expect(world.gateway.counts().TransactWriteItems).toBe(4);
  });

  test("after a conflict, records the unaffected events together and retries the other alone", async () => {
    conflict("conflict-2", 1);
    const result = await world.process(ordersOf("conflict-", 5));
    expect(Object.values(toOutcomeKinds(result))).toEqual(times(5, "sent"));
    // All five, then the four unaffected ones, then one alone.
    expect(world.gateway.counts().TransactWriteItems).toBe(3);
  });

  test("retries a conflict while there is time, and still publishes the other events", async () => {
    const fault = conflict("endless-2");
    const result = await world.process(ordersOf("endless-", 3));
    expect(toOutcomeKinds(result)).toEqual({
      "endless-1": "sent",
      "endless-2": "given-back",
      "endless-3": "sent",
    });
    expect(result.events[1]?.outcome).toMatchObject({ why: "transaction_conflict" });
    expect(fault.hits).toBeGreaterThan(100);
    expect(await world.rows.inbox("endless-2")).toBeUndefined();
    expect(await world.rows.order("endless-2")).toBeUndefined();
  });

  test("records events that write the same row one after another, without a conflict", async () => {
    const conflicts: string[] = [];
    const stop = world.gateway.onCall((call) => {
      if (call.phase === "response" && call.status === 400) conflicts.push(call.operation);
      return { kind: "pass" };
    });
    const counts = Array.from({ length: 8 }, (_, index) =>
      buildMessage(buildCountedBody(`count-${index}`, "shared", 10 ** index)),
    );
    const result = await world.process([...counts, ...ordersOf("beside-", 2)]);
    stop();
    expect(Object.values(toOutcomeKinds(result))).toEqual(times(10, "sent"));
    expect(await world.rows.order("shared")).toMatchObject({ total: 11_111_111 });
    expect(conflicts).toEqual([]);
    // The first with the two orders, then one after the other.
    expect(world.gateway.counts().TransactWriteItems).toBe(8);
  });

  test("finds the one event that DynamoDB refuses, and records the others", async () => {
    const bad = buildMessage(buildProbeBody({ id: "unstorable", orderId: "" }));
    const result = await world.process([...ordersOf("valid-", 6), bad]);
    expect(Object.values(toOutcomeKinds(result))).toEqual([...times(6, "sent"), "dead-lettered"]);
    expect(await world.rows.inbox("unstorable")).toBeUndefined();
  });

  test("counts a row's bytes as DynamoDB does: 400 KB fit, and one more byte is refused", async () => {
    // Names and values: order_id and event_id of 14 bytes each, and filler of 6 beside its text.
    const probe = (id: string, rowSize: number) => buildMessage(buildProbeBody({ id, rowSize }));
    const result = await world.process([probe("size-1", 409_566), probe("size-2", 409_567)]);
    expect(toOutcomeKinds(result)).toEqual({ "size-1": "sent", "size-2": "dead-lettered" });
    expect(result.events[1]?.outcome).toMatchObject({ reason: "row_too_large" });
  });

  test("an event that changes a missing row is retried twice, then dead-lettered", async () => {
    const move = (orderId: string, receiveCount: number) =>
      buildMessage(
        { type: "moved", data: { id: `move-${orderId}`, orderId, freight: 1 } },
        { receiveCount, messageId: orderId },
      );
    await world.process([move("nowhere", 1)]);
    const result = await world.process([move("late", 1), move("nowhere", 2)]);
    expect(Object.values(toOutcomeKinds(result))).toEqual(["given-back", "given-back"]);
    await world.process([buildMessage(buildOrder("late"))]);
    await world.process([move("late", 2)]);
    await world.process([move("nowhere", 3)]);
    expect(await world.rows.order("late")).toMatchObject({ freight: 1 });
    expect(await world.deadLetters()).toMatchObject([
      { reason: "row_missing", detail: expect.stringContaining("does not exist") },
    ]);
  });

  test("if the transaction's response is lost, the redelivery only publishes", async () => {
    const operation = "TransactWriteItems";
    const fault = world.faults.add({ operation, fault: { kind: "drop-response" } });
    const [one] = ordersOf("unheard-", 1);
    if (one === undefined) throw new Error("no message");
    expect((await world.process([one])).failedMessageIds).toEqual([one.messageId]);
    fault.remove();
    expect(toOutcomeKinds(await world.process([one]))).toEqual({ "unheard-1": "published-only" });
    expect(await world.published()).toHaveLength(1);
  });
});
