import { randomUUID } from "node:crypto";
import { defineEvent, NotYet } from "@todoke/core";
import { processBatch } from "@todoke/core/consumer/process";
import { computeFollowUpHash } from "@todoke/core/dead-letters/follow-ups";
import { packMessage } from "@todoke/core/dead-letters/items";
import { closed, type DeadLetterRow } from "@todoke/core/dead-letters/row";
import { updateDeadLetters } from "@todoke/core/dead-letters/table";
import { withLabel } from "@todoke/core/messages/attributes";
import type { QueueRecord } from "@todoke/core/messages/message";
import { withStamp } from "@todoke/core/messages/stamp";
import { recordedAt as at } from "@todoke/testing/domain";
import { startLoadWorld, summarizeOutcomes } from "@todoke/testing/load-world";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { beforeEach, describe, expect, test } from "vitest";
import * as z from "zod";

const world = useWorld(() => startLoadWorld({ fifo: true }));
beforeEach(() => world.rows.clear("ProcessedEvents", "Ops", "TodokeDeadLetters"));

const moved = defineEvent({
  type: "moved",
  schema: z.object({ id: z.string(), pk: z.string(), yen: z.number() }),
  eventId: ({ id }, { attributes }) => `${attributes.tenant ?? ""}${id}`,
  async load({ pk, yen }, { get }) {
    if (yen === 0) throw new NotYet("The amount is not known");
    return ((await get("Rows", { pk }, z.object({ yen: z.number() })))?.yen ?? 0) + yen;
  },
  write({ pk }, { loaded: yen }) {
    if (yen < 0) throw new Error("The balance is too low");
    return [{ Put: { TableName: "Rows", Item: { pk, yen } } }];
  },
});

let pk = "";
beforeEach(() => {
  pk = randomUUID();
});
const move = (yen: number) => ({ type: "moved", data: { id: `${yen}`, pk, yen } });
const run = (...records: QueueRecord[]) =>
  world.consumer([moved]).processor.process(records, () => 30_000);
const deliver = async (...records: QueueRecord[]) =>
  summarizeOutcomes((await run(...records)).events.map(({ outcome }) => outcome));
const stamped = (one: QueueRecord) => ({
  ...one,
  body: withStamp(one.body, { key: randomUUID() }),
});
const deliverCommitted = (...records: QueueRecord[]) =>
  processBatch(records, () => 30_000, {
    ...world.consumer([moved]).processor,
    database: { readStates: async (all) => new Map(all.map(({ key }) => [key, "committed"])) },
  });
const deadLetters = async () =>
  (await world.rows.all("TodokeDeadLetters")).filter(({ sk }) => sk === "row");
const again = (record: QueueRecord) => ({
  ...record,
  attributes: { ...record.attributes, ApproximateReceiveCount: "2" },
});
const close = (id: string, action: "recorded" | "discarded") => {
  const decide = (row?: DeadLetterRow) => row && { after: closed(row, { at, action }) };
  return updateDeadLetters([id], decide, () => 30_000, world.host);
};

test.each([undefined, 2, "unknown"])(
  "with the depth %s, the hash is that of version 0.6",
  (depth) => {
    const todoke_caused_by = JSON.stringify({ event_id: "O-1", event_type: "ordered", depth });
    const record = createQueueRecord("{}", { attributes: { todoke_caused_by } });
    expect(computeFollowUpHash({ record, body: "{}" })).toBe(
      "81a43839e4f1776e79fabceff165599add21b08bec83770f8619432f77626a99",
    );
  },
);

describe.each([
  ["FIFO", { groupId: "account" }],
  ["standard", {}],
])("%s", (_, group) => {
  /** Each attempt of a handler has its own span. */
  const followUp = (body: object, attributes = {}) =>
    createQueueRecord(body, {
      messageId: randomUUID(),
      ...group,
      attributes: {
        todoke_caused_by: '{"event_id":"O-1","event_type":"ordered"}',
        traceparent: `00-${randomUUID().replaceAll("-", "")}-b7ad6b7169203331-01`,
        ...attributes,
      },
    });
  const attempt = () => [followUp(move(-100)), followUp(move(100))];

  test("a refused follow-up stays one dead letter, however often its handler runs", async () => {
    const first = attempt();
    expect(await deliver(...first)).toEqual(["definition_failed", "recorded"]);
    for (const _ of [2, 3]) expect(await deliver(...attempt())).toEqual(["skipped", "skipped"]);
    expect(await world.row(pk)).toMatchObject({ yen: 100 });
    expect(await deadLetters()).toMatchObject([
      { message_id: first[0]?.messageId, status: "open", revision: 1 },
    ]);
    expect(await world.deadLetters(), "copies in the dead-letter queue").toHaveLength(1);
  });

  test("also if two attempts are in one batch", async () => {
    const outcomes = await deliver(...attempt(), ...attempt());
    expect(outcomes).toEqual(["definition_failed", "recorded", "skipped", "skipped"]);
    expect(await world.row(pk)).toMatchObject({ yen: 100 });
    expect(await deadLetters()).toHaveLength(1);
  });

  test("also if it is one element of its message", async () => {
    const both = () => followUp([move(-100), move(100)]);
    expect(await deliver(both())).toEqual(["definition_failed", "recorded"]);
    expect(await deliver(both())).toEqual(["skipped", "skipped"]);
    expect(await deadLetters()).toHaveLength(1);
  });

  test("also if two consumers refuse two copies at once", async () => {
    await Promise.all([deliver(followUp(move(-100))), deliver(followUp(move(-100)))]);
    expect(await deadLetters()).toHaveLength(1);
  });

  test("a redrive tries it again", async () => {
    const [payment, deposit] = [followUp(move(-100)), followUp(move(100))];
    await deliver(payment, deposit);
    const label = { source_message_id: payment.messageId, message_id: payment.messageId };
    const redrive = { ...payment, ...withLabel(payment, label), messageId: randomUUID() };
    expect(await deliver(redrive, ...attempt())).toEqual(["recorded", "skipped", "skipped"]);
    expect(await deadLetters()).toMatchObject([{ status: "resolved" }]);
  });

  test("after a restore of the inbox, a follow-up that was once redriven is recorded again", async () => {
    const [payment, deposit] = [followUp(move(-100)), followUp(move(100))];
    await deliver(payment, deposit);
    const label = { source_message_id: payment.messageId, message_id: payment.messageId };
    await deliver({ ...payment, ...withLabel(payment, label), messageId: randomUUID() });
    expect(await world.row(pk)).toMatchObject({ yen: 0 });
    // docs/rollback.md: the inbox and the rows go back. Ops and the dead letters do not.
    await world.rows.clear("ProcessedEvents");
    await world.put({ pk, yen: 0 });
    expect(await deliver(followUp(move(100)), followUp(move(-100)))).toEqual([
      "recorded",
      "recorded",
    ]);
  });

  test("after a restore, a follow-up that is refused again has an open dead letter", async () => {
    const first = attempt();
    await deliver(...first);
    await close(first[0]?.messageId ?? "", "recorded");
    await world.rows.clear("ProcessedEvents");
    await world.put({ pk, yen: 0 });
    for (const _ of [1, 2]) await deliver(followUp(move(-100)));
    expect((await deadLetters()).map(({ status }) => status).sort()).toEqual(["open", "resolved"]);
  });

  test("an invalid copy waits if Ops cannot say that its dead letter is resolved", async () => {
    const first = followUp({ type: "new", data: {} });
    await deliver(first);
    await close(first.messageId, "recorded");
    world.faults.add({ operation: "BatchGetItem", fault: { kind: "refuse" } });
    expect(await deliver(followUp({ type: "new", data: {} }))).toEqual(["unavailable"]);
  });

  test("a copy is not applied after a correction has resolved its dead letter", async () => {
    const first = attempt();
    await deliver(...first);
    const { stored: corrected, packed } = packMessage(followUp(move(-10)));
    const decide = (row?: DeadLetterRow) => row && { after: { ...row, corrected }, packed };
    await updateDeadLetters([first[0]?.messageId ?? ""], decide, () => 30_000, world.host);
    await close(first[0]?.messageId ?? "", "recorded");
    expect(await deliver(...attempt())).toEqual(["skipped", "skipped"]);
  });

  test("also if the app has corrected it in the dead-letter queue", async () => {
    const payment = followUp(move(-100));
    await deliver(payment, followUp(move(100)));
    const label = { source_message_id: payment.messageId, message_id: payment.messageId };
    const edited = followUp({ type: "moved", data: { id: "-100", pk, yen: -10 } });
    expect(await deliver({ ...edited, ...withLabel(edited, label) })).toEqual(["recorded"]);
    expect(await deliver(...attempt())).toEqual(["skipped", "skipped"]);
  });

  test.each([1, 2])("a rollback does not stop a committed copy, in batches of %i", async (size) => {
    const states = new Map([
      [randomUUID(), "rolled_back"],
      [randomUUID(), "committed"],
    ] as const);
    const database = { readStates: async () => states };
    const processor = { ...world.consumer([moved]).processor, database };
    const records = [...states.keys()].map((key) =>
      followUp(JSON.parse(withStamp(JSON.stringify(move(100)), { key }))),
    );
    while (records.length > 0) await processBatch(records.splice(0, size), () => 30_000, processor);
    expect(await world.row(pk)).toMatchObject({ yen: 100 });
  });

  test("a follow-up that was sent with tx stays one dead letter", async () => {
    for (const _ of [1, 2]) await deliverCommitted(...attempt().map(stamped));
    expect(await deadLetters()).toMatchObject([{ status: "open" }]);
    expect(await world.row(pk)).toMatchObject({ yen: 100 });
  });

  test("also if its second copy stores the dead letter, and is delivered again", async () => {
    const [first, second] = [stamped(followUp(move(-100))), stamped(followUp(move(-100)))];
    world.faults.add({ operation: "TransactWriteItems", fault: { kind: "refuse" } });
    await deliverCommitted(first);
    world.faults.clear();
    for (const record of [second, again(first), again(second)]) await deliverCommitted(record);
    expect(await deadLetters()).toMatchObject([{ status: "open" }]);
  });

  test.each(["sentry-trace", "X-Amzn-Trace-Id"])(
    "a tracer's attribute %s does not hide a copy",
    async (name) => {
      for (const _ of [1, 2])
        await deliver(...[-100, 100].map((yen) => followUp(move(yen), { [name]: randomUUID() })));
      expect(await world.row(pk)).toMatchObject({ yen: 100 });
    },
  );

  test("a discard is not undone by the next attempt", async () => {
    const first = attempt();
    await deliver(...first);
    await close(first[0]?.messageId ?? "", "discarded");
    expect(await deliver(...attempt())).toEqual(["skipped", "skipped"]);
    const todoke_caused_by =
      '{"event_id":"O-1","event_type":"ordered","depth":2,"sender":"billing"}';
    expect(await deliver(followUp(move(-100), { todoke_caused_by }))).toEqual(["skipped"]);
  });

  test.each([
    ["another attribute", { tenant: "acme/" }],
    ["another cause", { todoke_caused_by: '{"event_id":"O-2","event_type":"ordered"}' }],
  ])("the same body with %s is no copy", async (_, attributes) => {
    await deliver(...attempt());
    expect(await deliver(followUp(move(-100), attributes))).toEqual(["recorded"]);
  });

  test("no copy is deleted while the event is not finished", async () => {
    const copies = [followUp(move(0)), followUp(move(0))];
    expect((await run(...copies)).failedMessageIds).toHaveLength(2);
  });

  test("a copy waits if Ops cannot say whether it has a dead letter", async () => {
    await deliver(...attempt());
    world.faults.add({
      match: ({ body }) => body.includes("refused_follow_up"),
      fault: { kind: "refuse" },
    });
    expect(await deliver(followUp(move(-100)))).toEqual(["unavailable"]);
  });

  test("if the consumer dies before it stores the dead letter, the next copy stores it", async () => {
    const first = followUp(move(-100));
    world.faults.add({ operation: "TransactWriteItems", fault: { kind: "refuse" } });
    expect(await deliver(first)).toEqual(["not_dead_lettered"]);
    world.faults.clear();
    expect(await deliver(followUp(move(-100)))).toEqual(["definition_failed"]);
    expect(await deliver(again(first))).toEqual(["skipped"]);
    expect(await deadLetters()).toMatchObject([{ status: "open" }]);
  });
});

test.each([
  ["recorded", "skipped"],
  ["discarded", "definition_failed"],
] as const)("an element whose dead letter was %s gets no new copy", async (action, outcome) => {
  const record = createQueueRecord([move(-100), move(0)], { messageId: "m" });
  await deliver(record);
  await close(String((await deadLetters())[0]?.message_id), action);
  const finished = createQueueRecord([move(-100), move(5)], { messageId: "m", receiveCount: 2 });
  expect(await deliver(finished)).toEqual([outcome, "recorded"]);
  expect(await world.deadLetters()).toEqual([]);
});
