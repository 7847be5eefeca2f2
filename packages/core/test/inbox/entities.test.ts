import { defineEvent, unlessSuperseded } from "@todoke/core";
import { isoTime } from "@todoke/core/base/time";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { scanItems } from "@todoke/core/dynamodb/pages";
import { transact } from "@todoke/core/dynamodb/transaction";
import { eraseContent, markApplied } from "@todoke/core/inbox/changes";
import { Inbox, Receipts, SubscriberItems } from "@todoke/core/inbox/entity";
import { queryWholeRange, toTimelineRange } from "@todoke/core/inbox/indexes";
import { findRows } from "@todoke/core/inbox/reads";
import { shardOf, stoppedPartition } from "@todoke/core/inbox/row";
import { claimNotification } from "@todoke/core/subscriber/claim";
import { now, recordedAt } from "@todoke/testing/domain";
import { startLoadWorld, summarizeOutcomes } from "@todoke/testing/load-world";
import { useWorld } from "@todoke/testing/use-world";
import { assert, expect, test } from "vitest";
import * as z from "zod";

const world = useWorld(startLoadWorld);
const table = "ProcessedEvents";
const inbox = () => ({ ...world.host, dynamodb: world.direct, tableName: table });
const timeLeft = () => 10_000;

const quiet = {
  type: "noted",
  schema: z.object({ id: z.string(), pk: z.string() }),
  eventId: ({ id }: { id: string }) => id,
  write: ({ pk }: { pk: string }) => [
    unlessSuperseded({
      Put: { TableName: "Rows", Item: { pk }, ConditionExpression: "attribute_not_exists(pk)" },
    }),
  ],
};
const loud = defineEvent({
  ...quiet,
  notify: () => ({ subject: "Noted", attributes: { shop: "Kyoto" } }),
});

/** `parse` drops a column that the entity lacks, and `put` refuses a value of another type. */
async function expectRow(id: string, columns: object) {
  const Item = await world.rows.inbox(id);
  assert(Item);
  const { data } = Inbox.parse({ Item }, { ignoreOwnership: false });
  assert(data);
  expect(data).toMatchObject({ event_id: id, ...columns });
  expect(Inbox.put(data).params({ table }).Item).toEqual(Item);
}

async function expectReceipt(id: string, columns: object) {
  const Item = await world.rows.inbox(`receipt\t${id}`);
  assert(Item);
  const { data } = Receipts.parse({ Item }, { ignoreOwnership: true });
  assert(data);
  expect(data).toMatchObject(columns);
  expect(Receipts.put(data).params({ table }).Item).toMatchObject(Item);
}

test("the entities read every column that the batch and PartiQL write, in each state", async () => {
  const id = "Order#Ab-届";
  const shard = shardOf(id);
  const listedIn = (partition: string) =>
    queryWholeRange(inbox(), { index: "pending", partition, due: {} });
  const { backlog } = world.host;

  world.faults.add({ service: "sns", fault: { kind: "unavailable" } });
  await world.consumer([loud])([{ id, pk: "a" }]);
  await expectRow(id, { status: "pending", attempts: 1 });
  await expectReceipt(id, { event_type: "noted" });
  expect(await queryWholeRange(inbox(), toTimelineRange(shard))).toEqual([
    { id, time: recordedAt },
  ]);

  const row = (await findRows(inbox(), [id])).get(id);
  assert(row);
  const claim = { row, nextDueAt: isoTime(now + 600_000) };
  await backlog.claim([claim], timeLeft);
  await backlog.fail([claim], () => "refused", timeLeft);
  await expectRow(id, { attempts: 2, last_error: "refused" });
  expect(await listedIn(shard)).toEqual([{ id, time: claim.nextDueAt }]);

  await backlog.release([claim], "outage", timeLeft);
  await expectRow(id, { attempts: 1, last_error: "outage" });

  await backlog.stop([row], () => "stopped", timeLeft);
  await expectRow(id, { parked_at: recordedAt });
  expect(await listedIn(stoppedPartition(shard))).toMatchObject([{ id }]);

  const mark = { eventId: id, messageId: "m", attempts: 2, keep: false };
  await backlog.markSent([{ ...mark, sentBy: "sweeper" }], timeLeft);
  await expectRow(id, { status: "sent", sent_by: "sweeper", ttl: now / 1_000 + 2_592_000 });
  expect(await listedIn(stoppedPartition(shard))).toEqual([]);
});

test("the entities read an event without a notification, and a superseded one", async () => {
  const deliver = world.consumer([defineEvent(quiet)]);
  await deliver([{ id: "First", pk: "b" }]);
  expect(summarizeOutcomes(await deliver([{ id: "Second", pk: "b" }]))).toEqual(["superseded"]);
  await expectRow("First", { no_notification: true });
  await expectReceipt("First", { no_notification: true });
  await expectReceipt("Second", { superseded: true });
});

test("the entity reads a subscriber's claim and receipt", async () => {
  const claim = await claimNotification(
    "Mail",
    { eventId: "Ab", eventType: "noted" },
    timeLeft,
    inbox(),
  );
  assert(claim.kind === "claimed");
  const event_id = "Mail/Ab";
  const read = async () =>
    SubscriberItems.parse({ Item: (await world.rows.inbox(event_id)) ?? {} }).data;
  await claim.store("7");
  expect(await read()).toEqual({ event_id, claimed_until: now + 10_000, remembered: "7" });
  await claim.writeReceipt();
  expect(await read()).toEqual({ event_id, done_at: now });
});

test("a damaged row of another program is found, and its receipt lacks ElectroDB's columns", async () => {
  const row = { event_id: "Theirs", status: 7, attempts: "many", source: "fax", own: true };
  await world.rows.putInbox({ ...row, notification: "secret" });
  const items = (await Array.fromAsync(scanItems(world.direct, table))).flat();
  expect(items.map(({ event_id }) => event_id?.S)).toContain("Theirs");
  expect([...(await findRows(inbox(), ["Theirs", "theirs"])).keys()]).toEqual(["Theirs"]);

  const { dynamodb, tables } = world.host;
  await transact(dynamodb, [eraseContent(tables, toItem(row, table), recordedAt)], timeLeft);
  await transact(dynamodb, markApplied(tables, "Theirs", recordedAt), timeLeft);
  expect(await world.rows.inbox("Theirs")).toEqual({
    ...row,
    status: "sent",
    no_notification: true,
    erased_at: recordedAt,
    __edb_e__: "processed_event",
    __edb_v__: "1",
  });
  expect(await world.rows.inbox("receipt\tTheirs")).toEqual({
    event_id: "receipt\tTheirs",
    recorded_at: recordedAt,
    no_notification: true,
  });
});
