import { buildMessage, buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld, toOutcomeKinds, type World } from "@todoke/testing/world";
import { describe, expect, test } from "vitest";

const world = useWorld(startWorld);

/** The same message, delivered once more. */
const again = (id: string, changes: object = {}) =>
  buildMessage(buildOrder(id, changes), { messageId: id, receiveCount: 2 });
const first = (id: string, changes: object = {}) =>
  buildMessage(buildOrder(id, changes), { messageId: id });

const redelivered = (why: string, recorded: boolean) =>
  expect.objectContaining({ kind: "given-back", why, recorded });

const leftPending = (why: string) =>
  expect.objectContaining({ kind: "left-pending", why, recorded: true });

const outcomes = (result: Awaited<ReturnType<World["process"]>>) =>
  result.events.map(({ outcome }) => outcome);

describe("when the dead-letter queue", () => {
  test("cannot be reached, the invalid message is redelivered", async () => {
    world.faults.add({ service: "sqs", fault: { kind: "refuse" } });
    const bad = buildMessage("not JSON", { messageId: "bad" });
    const result = await world.process([bad, first("dlq-1")]);
    expect(outcomes(result)).toEqual([redelivered("not_dead_lettered", false), { kind: "sent" }]);
    expect(result.failedMessageIds).toEqual(["bad"]);
  });

  test("refuses one entry, only that message is redelivered", async () => {
    const entries = ({ message: body }: { readonly message: string }) => body === "bad 2";
    world.faults.add({ operation: "SendMessageBatch", fault: { kind: "fail-entries", entries } });
    const bad = ["bad 1", "bad 2", "bad 3"].map((body) => buildMessage(body, { messageId: body }));
    expect((await world.process(bad)).failedMessageIds).toEqual(["bad 2"]);
    const letters = (await world.deadLetters()).map(({ body }) => body);
    expect(letters.toSorted()).toEqual(["bad 1", "bad 3"]);
  });
});

describe("when SNS", () => {
  test("is down, rows stay pending and the next delivery publishes the same bytes", async () => {
    const fault = world.faults.add({ service: "sns", fault: { kind: "unavailable" } });
    const result = await world.process([first("down-1"), first("down-2")]);
    expect(outcomes(result)).toEqual([leftPending("not_published"), leftPending("not_published")]);
    // The rows are in the sweeper's index, so SQS may delete the messages.
    expect(result.failedMessageIds).toEqual([]);
    const row = await world.rows.inbox("down-1");
    expect(row).toMatchObject({ status: "pending", pending_shard: expect.any(String) });
    expect(row).not.toHaveProperty("ttl");
    expect(await world.rows.order("down-1")).toMatchObject({ event_id: "down-1" });

    fault.remove();
    const second = await world.process([again("down-1"), again("down-2")]);
    expect(toOutcomeKinds(second)).toEqual({
      "down-1": "published-only",
      "down-2": "published-only",
    });
    expect(second.failedMessageIds).toEqual([]);
    const words = world.asked.filter(({ attributes }) => attributes.event_id === "down-1");
    expect(words.length).toBeGreaterThan(1);
    for (const { message: body, attributes } of words) {
      expect(body).toBe(
        '{"event_id":"down-1","event_type":"order.placed","order_id":"down-1","customer_id":"C-42","total":4150,"currency":"JPY"}',
      );
      expect(attributes).toEqual({
        event_id: "down-1",
        event_type: "order.placed",
        currency: "JPY",
      });
    }
    expect(await world.rows.inbox("down-1")).toMatchObject({
      status: "sent",
      sent_by: "redelivery",
      attempts: 2,
    });
  });

  test("is down, an event that the sweeper cannot find is redelivered", async () => {
    world.faults.add({ service: "sns", fault: { kind: "unavailable" } });
    await world.rows.putInbox({ event_id: "unseen", status: "pending" });
    const result = await world.process([again("unseen")]);
    expect(outcomes(result)).toEqual([redelivered("not_published", false)]);
    expect(result.failedMessageIds).toEqual(["unseen"]);
  });

  test("gets a notification again, it is the stored one and not a rebuilt one", async () => {
    await world.rows.putInbox({
      event_id: "older",
      status: "pending",
      event_type: "order.placed",
      notification: { body: "an older version's body" },
      attempts: 1,
    });
    await world.process([again("older")]);
    expect(world.asked.map(({ message: body }) => body)).toEqual(["an older version's body"]);
  });

  test("refuses one entry of ten, only that one stays pending", async () => {
    const entries = ({ message: body }: { readonly message: string }) => body.includes("entry-2");
    world.faults.add({ operation: "PublishBatch", fault: { kind: "fail-entries", entries } });
    const result = await world.process([first("entry-1"), first("entry-2"), first("entry-3")]);
    expect(result.failedMessageIds).toEqual([]);
    expect(toOutcomeKinds(result)).toEqual({
      "entry-1": "sent",
      "entry-2": "left-pending",
      "entry-3": "sent",
    });
    const refused = await world.rows.inbox("entry-2");
    expect(refused).toMatchObject({ status: "pending", pending_shard: expect.any(String) });
    expect(refused).not.toHaveProperty("message_id");
    expect((await world.published()).map(({ eventId }) => eventId).sort()).toEqual([
      "entry-1",
      "entry-3",
    ]);
    world.faults.clear();
    expect(toOutcomeKinds(await world.process([again("entry-2")]))).toEqual({
      "entry-2": "published-only",
    });
  });

  test("accepts a request but its response is lost, nothing is marked as sent", async () => {
    world.faults.add({ operation: "PublishBatch", fault: { kind: "drop-response" } });
    const result = await world.process([first("unheard-1")]);
    expect(outcomes(result)).toEqual([leftPending("not_published")]);
    expect(await world.rows.inbox("unheard-1")).toMatchObject({ status: "pending" });
  });
});

test("if marking fails, the event stays pending and is published again", async () => {
  const fault = world.faults.add({
    operation: "BatchExecuteStatement",
    fault: { kind: "unavailable" },
  });
  const result = await world.process([first("unmarked-1")]);
  expect(outcomes(result)).toEqual([leftPending("not_marked")]);
  expect(await world.rows.inbox("unmarked-1")).toMatchObject({ status: "pending" });
  fault.remove();
  expect(toOutcomeKinds(await world.process([again("unmarked-1")]))).toEqual({
    "unmarked-1": "published-only",
  });
  const published = await world.published();
  expect(published).toHaveLength(2);
  expect(published[0]?.body).toBe(published[1]?.body);
  // A standard queue keeps no order.
  const { status, message_id } = (await world.rows.inbox("unmarked-1")) ?? {};
  expect(status).toBe("sent");
  expect(published.map(({ messageId }) => messageId)).toContain(message_id);
});

test("marks nothing before SNS has answered", async () => {
  const seen: string[] = [];
  const stop = world.gateway.onCall(({ phase, operation }) => {
    seen.push(`${phase} ${operation}`);
    return { kind: "pass" };
  });
  await world.process([first("ordered-1")]);
  stop();
  expect(seen).toEqual([
    "request TransactWriteItems",
    "response TransactWriteItems",
    "request PublishBatch",
    "response PublishBatch",
    "request BatchExecuteStatement",
    "response BatchExecuteStatement",
  ]);
});

test("if DynamoDB is down, nothing is published and every message is redelivered", async () => {
  world.faults.add({ service: "dynamodb", fault: { kind: "refuse" } });
  const result = await world.process([first("nodb-1"), first("nodb-2")]);
  expect(outcomes(result)).toEqual([
    redelivered("unavailable", false),
    redelivered("unavailable", false),
  ]);
  expect(result.failedMessageIds).toEqual(["nodb-1", "nodb-2"]);
  expect(world.asked).toEqual([]);
});

describe("when the time is short", () => {
  /** One minute until this operation is called, then too little time. */
  const shortAfter = (operation?: string) => () =>
    operation === undefined || world.gateway.counts()[operation] ? 2_999 : 60_000;

  test("from the start, only retry rows are written and every message is redelivered", async () => {
    const batch = [first("short-1"), buildMessage("not JSON", { messageId: "bad" })];
    const result = await world.process(batch, shortAfter());
    expect(result.failedMessageIds).toEqual(["short-1", "bad"]);
    expect(outcomes(result)).toEqual([
      redelivered("out_of_time", false),
      redelivered("not_dead_lettered", false),
    ]);
    expect(world.gateway.counts()).toEqual({ UpdateItem: 2 });
  });

  test("after recording, nothing is published and the rows stay pending", async () => {
    const result = await world.process([first("short-2")], shortAfter("TransactWriteItems"));
    expect(outcomes(result)).toEqual([leftPending("out_of_time")]);
    expect(world.gateway.counts()).toEqual({ TransactWriteItems: 1 });
    expect(await world.rows.inbox("short-2")).toMatchObject({ status: "pending" });
    expect(toOutcomeKinds(await world.process([again("short-2")]))).toEqual({
      "short-2": "published-only",
    });
  });

  test("after publishing, what SNS acknowledged is still marked", async () => {
    const result = await world.process([first("short-3")], shortAfter("PublishBatch"));
    expect(toOutcomeKinds(result)).toEqual({ "short-3": "sent" });
    expect(await world.published()).toHaveLength(1);
  });
});
