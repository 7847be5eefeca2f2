import { type Processor, processBatch } from "@todoke/core/consumer/process";
import { type Call, parseTransactItems } from "@todoke/local/faults/wire";
import { buildMessage, buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld, toOutcomeKinds } from "@todoke/testing/world";
import { expect, test } from "vitest";

const world = useWorld(startWorld);

/** Ends the invocation at once, as running out of memory would. */
class Killed extends Error {}

/**
 * Redelivers a batch until no message is left.
 *
 * @returns how many invocations were killed
 */
async function deliver(ids: readonly string[], crashing: string): Promise<number> {
  const recorder: Processor["recorder"] = {
    ...world.processor.recorder,
    record(groups, timeLeft) {
      if (groups.flat().some(({ eventId }) => eventId === crashing)) throw new Killed();
      return world.processor.recorder.record(groups, timeLeft);
    },
  };
  let left = ids;
  let kills = 0;
  for (let receiveCount = 1; left.length > 0; receiveCount++) {
    if (receiveCount > 20) throw new Error(`Still there: ${left.join(", ")}`);
    const records = left.map((id) => buildMessage(buildOrder(id), { messageId: id, receiveCount }));
    try {
      left = (await processBatch(records, () => 60_000, { ...world.processor, recorder }))
        .failedMessageIds;
    } catch (error) {
      if (!(error instanceof Killed)) throw error;
      kills += 1;
    }
  }
  return kills;
}

test("a message that crashes every process becomes a dead letter, and the others are sent", async () => {
  const ids = Array.from({ length: 10 }, (_, index) => `neighbour-${index}`);
  const kills = await deliver(ids, "neighbour-4");
  // Two crashes before counting starts, then five that are counted.
  expect(kills).toBe(7);
  const letters = await world.deadLetters();
  expect(letters).toMatchObject([{ reason: "ended_process" }]);
  expect(JSON.parse(letters[0]?.body ?? "")).toMatchObject({ orderId: "neighbour-4" });
  const published = (await world.published()).map(({ eventId }) => eventId);
  expect(published.sort()).toEqual(ids.filter((id) => id !== "neighbour-4"));
});

test.each(["refuse", "unavailable", "throttle", "transaction-conflict"] as const)(
  "an outage of two days does not turn a valid event into a dead letter: %s",
  async (kind) => {
    // Only the inbox fails. The table of dead letters must be able to take a wrong dead letter.
    const match = (call: Call) =>
      parseTransactItems(call).some(({ table }) => table === "ProcessedEvents");
    world.faults.add({ match, fault: { kind } });
    const receive = (receiveCount: number) => {
      world.gateway.resetCounts();
      // Each attempt takes five seconds.
      const timeLeft = () =>
        30_000 - 5_000 * Math.min(5, world.gateway.counts().TransactWriteItems ?? 0);
      return world.process(
        [buildMessage(buildOrder(kind), { messageId: kind, receiveCount })],
        timeLeft,
      );
    };
    // 18 receives are an hour of the queue's visibility timeout, 432 a day.
    for (const receiveCount of [1, 2, 3, 18, 432, 999]) {
      expect(toOutcomeKinds(await receive(receiveCount))).toEqual({ [kind]: "given-back" });
    }
    await world.process([buildMessage("not JSON")]);
    world.faults.clear();
    expect(toOutcomeKinds(await receive(1_000))).toEqual({ [kind]: "sent" });
    expect(await world.deadLetters()).toMatchObject([{ reason: "not_json" }]);
  },
);

test("a redelivery without a crash is not counted as a crash", async () => {
  await world.process([buildMessage(buildOrder("calm"), { messageId: "calm", receiveCount: 3 })]);
  expect(await world.processor.crashes.countCrashes(["calm"], () => 60_000)).toEqual(new Map());
});

test.each([
  ["after each event is not a dead letter", 12, 12, []],
  ["at one event becomes a dead letter", 4, 9, [{ reason: "ended_process" }]],
])("a long message that crashes %s", async (name, recordable, kills, deadLetters) => {
  const ids = Array.from({ length: 12 }, (_, index) => `long-${recordable}-${index}`);
  let done = 0;
  const recorder: Processor["recorder"] = {
    ...world.processor.recorder,
    async record(groups, timeLeft) {
      if (done === ids.length) return world.processor.recorder.record(groups, timeLeft);
      if (done < recordable)
        await world.processor.recorder.record(groups.slice(0, ++done), timeLeft);
      throw new Killed();
    },
  };
  let receiveCount = 1;
  for (; receiveCount < 20; receiveCount++) {
    const record = buildMessage(
      ids.map((id) => buildOrder(id)),
      { messageId: name, receiveCount },
    );
    const delivery = processBatch([record], () => 60_000, { ...world.processor, recorder });
    if (await delivery.catch(() => undefined)) break;
  }
  expect(receiveCount - 1).toBe(kills);
  expect(await world.deadLetters()).toMatchObject(deadLetters);
});
