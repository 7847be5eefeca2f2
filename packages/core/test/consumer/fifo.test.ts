import { buildMessage, buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld, toOutcomeKinds } from "@todoke/testing/world";
import { expect, test } from "vitest";

const world = useWorld(() => startWorld({ fifo: true }));

/** An order whose message group is the start of its id: `alice-3` is in `alice`. */
const of = (id: string, changes: object = {}) =>
  buildMessage(buildOrder(id, changes), { messageId: id, groupId: id.split("-")[0] ?? id });
const batch = (...ids: string[]) => ids.map((id) => of(id));

const entryOf = (id: string) => (entry: { readonly message: string }) =>
  entry.message.includes(`"${id}"`);

const publishedOf = async (group: string) =>
  (await world.published()).map(({ eventId }) => eventId).filter((id) => id.startsWith(group));

test("publishes each group in its order", async () => {
  const ids = ["ann-1", "bob-1", "ann-2", "ann-3", "bob-2"];
  const result = await world.process(batch(...ids));
  expect(toOutcomeKinds(result)).toEqual(Object.fromEntries(ids.map((id) => [id, "sent"])));
  const published = (await world.published()).map(({ eventId }) => eventId);
  expect(published.filter((id) => id.startsWith("ann"))).toEqual(["ann-1", "ann-2", "ann-3"]);
  expect(published.filter((id) => id.startsWith("bob"))).toEqual(["bob-1", "bob-2"]);
});

test("redelivers a group from its first failure on, and other groups continue", async () => {
  world.faults.add({
    operation: "TransactWriteItems",
    fault: {
      kind: "transaction-conflict",
      items: ({ values }) => JSON.stringify(values).includes('"cat-2"'),
    },
  });
  const result = await world.process(batch("cat-1", "cat-2", "dan-1", "cat-3", "dan-2"));
  expect(result.failedMessageIds).toEqual(["cat-2", "cat-3"]);
  expect(toOutcomeKinds(result)).toEqual({
    "cat-1": "sent",
    "cat-2": "given-back",
    "dan-1": "sent",
    "cat-3": "given-back",
    "dan-2": "sent",
  });
  expect(await world.rows.inbox("cat-3")).toBeUndefined();
});

test("publishes nothing after an entry of the group that SNS refused", async () => {
  world.faults.add({
    operation: "PublishBatch",
    fault: { kind: "fail-entries", entries: entryOf("eve-2") },
  });
  const result = await world.process(batch("eve-1", "eve-2", "eve-3", "fay-1", "fay-2"));
  expect(result.failedMessageIds).toEqual(["eve-2", "eve-3"]);
  expect(result.events[2]?.outcome).toMatchObject({ why: "behind_a_failure", recorded: true });
  world.faults.clear();
  const again = await world.process(batch("eve-2", "eve-3"));
  expect(again.failedMessageIds).toEqual([]);
  const published = (await world.published()).map(({ eventId }) => eventId);
  expect(published.filter((id) => id.startsWith("eve"))).toEqual(["eve-1", "eve-2", "eve-3"]);
  expect(published.filter((id) => id.startsWith("fay"))).toEqual(["fay-1", "fay-2"]);
});

test("records nothing after a message that could not be dead-lettered", async () => {
  world.faults.add({ service: "sqs", fault: { kind: "refuse" } });
  const result = await world.process([
    of("gil-1"),
    buildMessage("not JSON", { messageId: "gil-2", groupId: "gil" }),
    of("gil-3"),
  ]);
  expect(result.failedMessageIds).toEqual(["gil-2", "gil-3"]);
  expect(await world.rows.inbox("gil-1")).toMatchObject({ status: "sent" });
  expect(await world.rows.inbox("gil-3")).toBeUndefined();
});

test("continues after a dead letter", async () => {
  const bad = buildMessage("not JSON", { messageId: "hal-2", groupId: "hal" });
  const result = await world.process([of("hal-1"), bad, of("hal-3")]);
  expect(result.failedMessageIds).toEqual([]);
  expect(await publishedOf("hal")).toEqual(["hal-1", "hal-3"]);
  expect(await world.deadLetters()).toMatchObject([{ reason: "not_json" }]);
});

test("redelivers the events after a failed mark, and does not publish them again", async () => {
  world.faults.add({
    operation: "BatchExecuteStatement",
    fault: {
      kind: "fail-statements",
      statements: ({ parameters }) => JSON.stringify(parameters).includes('"ida-1"'),
    },
  });
  const result = await world.process(batch("ida-1", "ida-2"));
  expect(toOutcomeKinds(result)).toEqual({ "ida-1": "given-back", "ida-2": "sent" });
  expect(result.failedMessageIds).toEqual(["ida-1", "ida-2"]);
  world.faults.clear();
  expect(toOutcomeKinds(await world.process(batch("ida-1", "ida-2")))).toEqual({
    "ida-1": "published-only",
    "ida-2": "skipped",
  });
});

test("a copy of a refused id keeps its place in the group", async () => {
  await world.process(batch("joe-1"));
  await world.published();
  // The first copy is a mismatch; the second is a duplicate.
  const result = await world.process([
    of("joe-1", { freight: 0 }),
    { ...of("joe-1"), messageId: "joe-1-again" },
    of("joe-2"),
  ]);
  expect(result.failedMessageIds).toEqual([]);
  expect(await world.published()).toMatchObject([{ eventId: "joe-2" }]);
});

test("records two groups in one transaction", async () => {
  await world.process(batch("kim-1", "lee-1", "kim-2", "lee-2"));
  expect(world.gateway.counts()).toMatchObject({ TransactWriteItems: 1, BatchExecuteStatement: 1 });
});
