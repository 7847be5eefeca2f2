import { wasRecorded } from "@todoke/core/consumer/result";
import { sweep } from "@todoke/core/sweeper/sweep";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import {
  buildCountedBody,
  buildMessage,
  buildOrder,
  buildProbeBody,
  now,
} from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, test } from "vitest";

const world = useWorld(() => startWorld({ fifo: true }));

const inGroup = (messageId: string, body: string | object, receiveCount = 1) =>
  buildMessage(body, { messageId, groupId: messageId, receiveCount });
const published = async () => (await world.published()).map(({ eventId }) => eventId);
const moving = (id: string, orderId: string) => ({
  type: "moved",
  data: { id, orderId, freight: 1 },
});

test("the sweeper publishes the events of one message in their order", async () => {
  const ids = Array.from({ length: 12 }, (_, index) => `step-${index}`);
  world.faults.add({ service: "sns", fault: { kind: "refuse" } });
  await world.process([
    inGroup(
      "steps",
      ids.map((id) => buildOrder(id)),
    ),
  ]);
  world.faults.clear();
  const sweeper = { ...world.host, clock: () => now + 120_000 };
  await sweep(sweeper, () => 45_000, { trigger: "schedule" });
  expect(await published()).toEqual(ids);
});

test("if the table refuses an event, the next one with its id is recorded in its place", async () => {
  const body = [
    moving("twin", "nowhere"),
    buildCountedBody("twin", "twins", 4),
    buildOrder("after-twin"),
  ];
  expect((await world.process([inGroup("twins", body)])).failedMessageIds).toEqual([]);
  expect(await published()).toEqual(["twin", "after-twin"]);
  expect(await world.deadLetters()).toMatchObject([{ reason: "row_missing" }]);
});

test("equal invalid elements get one dead letter each, also after a redelivery", async () => {
  const body = Array(3).fill({ type: "unheard-of" });
  await world.process([inGroup("equal", body)]);
  await world.process([inGroup("equal", body, 2)]);
  // A FIFO queue drops the second copy of each row.
  expect(await world.deadLetters()).toHaveLength(3);
});

test("an element with a character that SQS refuses is a dead letter that can be sent again", async () => {
  const element = String.raw`{"type":"later","note":"\uffff\ufffe"}`;
  const result = await world.process([
    inGroup("escape", `[${element},${JSON.stringify(buildOrder("plain"))}]`),
  ]);
  expect(result.failedMessageIds).toEqual([]);
  expect(await world.deadLetters()).toMatchObject([{ body: `[${element}]` }]);
});

test("a dead letter is not applied out of order when its message is redelivered", async () => {
  const body = [moving("early", "late"), buildOrder("late")];
  world.faults.add({ service: "sns", fault: { kind: "refuse" } });
  await world.process([inGroup("reversed", body)]);
  world.faults.clear();
  expect((await world.process([inGroup("reversed", body, 2)])).failedMessageIds).toEqual([]);
  expect(await world.rows.order("late")).toMatchObject({ freight: 550 });
  expect(await published()).toEqual(["late"]);
  expect(await world.deadLetters()).toMatchObject([{ eventId: "early" }]);
});

test("a message finishes even if one invocation is too short for the events that the table refuses", async () => {
  await world.rows.putOrder({ order_id: "occupied" });
  const body = Array.from({ length: 40 }, (_, index) =>
    buildProbeBody({ id: `rival-${index}`, orderId: "occupied" }),
  );
  // Each transaction takes one second, and each event needs two: its own, and its dead letter's.
  const timeLeft = () => 30_000 - 1_000 * (world.gateway.counts().TransactWriteItems ?? 0);
  // Parallel writes of dead letters get different shards. In one shard they would conflict by chance.
  let draws = 0;
  const consumer = wireConsumer({ ...world.host, random: () => (draws++ % 8) / 8 });
  const deliver = (count: number) => consumer.process([inGroup("rivals", body, count)], timeLeft);
  const failed = [];
  for (const count of [1, 2, 3, 4]) {
    world.gateway.resetCounts();
    failed.push((await deliver(count)).failedMessageIds.length);
  }
  expect(failed).toEqual([1, 1, 1, 0]);
  expect(await world.deadLetters()).toHaveLength(40);
});

test("the rest of a long message is not looked up again after each refusal", async () => {
  await world.rows.putOrder({ order_id: "held" });
  const body = Array.from({ length: 300 }, (_, index) =>
    index < 10
      ? buildProbeBody({ id: `long-${index}`, orderId: "held" })
      : buildOrder(`long-${index}`),
  );
  let keys = 0;
  const stop = world.gateway.onCall(({ phase, parsed }) => {
    if (phase === "request") keys += Object(parsed.RequestItems).ProcessedEvents?.Keys.length ?? 0;
    return { kind: "pass" };
  });
  world.faults.add({ service: "sns", fault: { kind: "refuse" } });
  const { events } = await world.process([inGroup("long", body, 2)]).finally(stop);
  expect(events.filter(({ outcome }) => wasRecorded(outcome))).toHaveLength(290);
  // An inbox row and a receipt for each.
  expect(keys).toBe(600);
});
