import { defineEvent } from "@todoke/core";
import { sweep } from "@todoke/core/sweeper/sweep";
import { now } from "@todoke/testing/domain";
import { startLoadWorld, summarizeOutcomes } from "@todoke/testing/load-world";
import { useWorld } from "@todoke/testing/use-world";
import { expect, expectTypeOf, test } from "vitest";
import * as z from "zod";

const world = useWorld(startLoadWorld);

const counted = {
  type: "counted",
  schema: z.object({ id: z.string(), loud: z.boolean().optional() }),
  eventId: ({ id }: { id: string }) => id,
  write: ({ id }: { id: string }) => [
    {
      Update: {
        TableName: "Rows",
        Key: { pk: id },
        UpdateExpression: "ADD n :n",
        ExpressionAttributeValues: { ":n": 1 },
      },
    },
  ],
};

test("an event without notify takes one call, is final at once, and is remembered", async () => {
  const deliver = world.consumer([defineEvent(counted)], { retentionDays: 2 });
  expect(await deliver([{ id: "quiet" }])).toEqual([{ kind: "recorded" }]);
  expect(world.gateway.counts()).toEqual({ TransactWriteItems: 1 });
  const row = await world.rows.inbox("quiet");
  // Released consumers and sweepers publish every row whose status is not "sent".
  expect(row).toMatchObject({ status: "sent", no_notification: true, ttl: now / 1_000 + 172_800 });
  for (const column of ["notification", "pending_shard", "due_at", "sent_at"])
    expect(row).not.toHaveProperty(column);

  expect(summarizeOutcomes(await deliver([{ id: "quiet" }]))).toEqual(["skipped"]);
  await sweep({ ...world.host, clock: () => now + 3_600_000 }, () => 50_000, {
    trigger: "operator",
  });
  await world.rows.expire("quiet");
  expect(summarizeOutcomes(await deliver([{ id: "quiet" }]))).toEqual(["skipped"]);
  expect(await world.row("quiet")).toMatchObject({ n: 1 });
  expect(world.asked).toEqual([]);
});

test("with keepForever its row has no TTL", async () => {
  await world.consumer([defineEvent({ ...counted, keepForever: true })])([{ id: "kept" }]);
  expect(await world.rows.inbox("kept")).not.toHaveProperty("ttl");
});

test("notify decides for each event, and a later definition does not publish an earlier one", async () => {
  const sometimes = defineEvent({
    ...counted,
    notify: ({ loud }) => (loud ? { body: { loud } } : null),
  });
  expectTypeOf<NonNullable<typeof sometimes.body>["loud"]>().toEqualTypeOf<true>();
  const batch = [{ id: "a" }, { id: "b", loud: true }, { id: "c" }];
  expect(summarizeOutcomes(await world.consumer([sometimes])(batch, { groupId: "g" }))).toEqual([
    "recorded",
    "sent",
    "recorded",
  ]);
  const always = defineEvent({ ...counted, notify: () => ({}) });
  expect(summarizeOutcomes(await world.consumer([always])(batch))).toEqual([
    "skipped",
    "skipped",
    "skipped",
  ]);
  expect(world.asked).toHaveLength(1);
});

test("a pending event is still published after notify was removed", async () => {
  world.faults.add({ service: "sns", fault: { kind: "refuse" } });
  await world.consumer([defineEvent({ ...counted, notify: () => ({ body: { old: true } }) })])([
    { id: "p" },
  ]);
  world.faults.clear();
  expect(summarizeOutcomes(await world.consumer([defineEvent(counted)])([{ id: "p" }]))).toEqual([
    "published-only",
  ]);
  expect(await world.bodies()).toMatchObject([{ old: true }]);
});

test("if notify is misspelled, the consumer does not start", () => {
  const misspelled = defineEvent({ ...counted, ...Object({ notfy: () => ({}) }) });
  expect(() => world.consumer([misspelled])).toThrow("notfy (did you mean notify?)");
});

test.each<[string, object, string]>([
  ["notify returns undefined", { notify: () => undefined }, "its result is undefined"],
  ["it has notify and notifyAfter", { notify: () => null, notifyAfter: () => null }, "Keep one"],
  ["notifyAfter has no transaction", { notifyAfter: () => null }, "needs a Postgres transaction()"],
])("if %s, nothing is written", async (_, mistake, detail) => {
  const deliver = world.consumer([defineEvent({ ...counted, ...Object(mistake) })]);
  expect(await deliver([{ id: "mistake" }])).toMatchObject([
    { reason: "definition_failed", detail: expect.stringContaining(detail) },
  ]);
  expect(await world.row("mistake")).toBeUndefined();
});
