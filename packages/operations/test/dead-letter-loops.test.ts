import { dryRun } from "@todoke/core/consumer/dry-run";
import type { DeadLetterGroup } from "@todoke/operations/contract";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildOrder } from "@todoke/testing/domain";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { subscribe } from "@todoke/testing/subscriber-queue";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

const world = useWorld(startDeadLetterWorld);

const atDepth = (depth: number) => ({
  todoke_caused_by: JSON.stringify({ event_id: "C-1", event_type: "cart.closed", depth }),
});
async function deliver(id: string, depth: number) {
  await world.put(world.messaging.events.url, JSON.stringify(buildOrder(id)), atDepth(depth));
  await world.process();
}

test.each(["a job", "SQS"])("a redrive by %s starts the count of a chain again", async (way) => {
  await deliver(way, 17);
  const deadLetters = await world.list();
  expect(deadLetters).toMatchObject([{ event_id: way, reason: "chain_too_long" }]);
  if (way === "SQS") await world.redriveWithSqs().then(() => world.process());
  else await world.job("dead_letters.redrive", { message_ids: [deadLetters[0]?.message_id] });
  expect(await world.list()).toEqual([]);
  expect(world.acknowledged.all.map(({ attributes }) => attributes.todoke_depth)).toEqual([
    undefined,
  ]);
  expect(await world.rows.inbox(way)).toMatchObject({
    source: { caused_by: '{"event_id":"C-1","event_type":"cart.closed"}' },
  });
});

test("the check of a corrected body has the result of its redrive", async () => {
  const todokeDryRun = createQueueRecord(buildOrder("O-1"), { attributes: atDepth(17) });
  expect(await dryRun({ todokeDryRun }, () => 30_000, world.processor)).toMatchObject({
    events: [{ result: "valid" }],
  });
});

test("a replay keeps the depth", async () => {
  await deliver("O-2", 9);
  const mail = await subscribe(world, "Mail");
  const events = { from: "2020-01-01T00:00:00.000Z" };
  await world.post("/jobs", { action: "subscriber.replay", subscriber: "Mail", events });
  expect((await mail.take()).map(({ Body = "" }) => JSON.parse(Body))).toMatchObject([
    { MessageAttributes: { todoke_depth: { Value: "9" } } },
  ]);
});

test("a follow-up with other data is in a group that names its subscriber", async () => {
  await deliver("O-3", 2);
  for (const [index, sender] of ["billing", "billing", "stock", undefined, 7].entries()) {
    const cause = { event_id: "C-1", event_type: "cart.closed", depth: 2, sender };
    const body = JSON.stringify(buildOrder("O-3", { freight: 900 + index }));
    await world.put(world.messaging.events.url, body, { todoke_caused_by: JSON.stringify(cause) });
    await world.process();
  }
  const groups: DeadLetterGroup[] = (await world.get("/dead-letters/groups", "viewer")).items;
  expect(
    groups.map(({ reason, sender = "none", count }) => `${reason} ${sender} ${count}`).toSorted(),
  ).toEqual(["payload_mismatch billing 2", "payload_mismatch none 2", "payload_mismatch stock 1"]);
});
