import { limits } from "@todoke/core/base/limits";
import { expect, test, vi } from "vitest";
import { seededRandom } from "../../../lab/src/explore/random.ts";
import { judge, type Memory, observe } from "./progress.ts";
import { queueLimits, queueSample } from "./samples.ts";

// A model of SQS, Lambda and CloudWatch, in steps of one second. The rule gets only what AWS would
// tell it: counts, the function's own reports, and an age that is minutes late.
// local/test/system/progress.test.ts does the same with real processes.

const START = 1_800_000_000;
const TIMEOUT = limits.consumerTimeoutSeconds;
const RETRY = limits.visibilitySeconds;
const FAULTS = ["throws", "exits", "loops", "cannot start", "disabled"] as const;
type Mode = "healthy" | "slow" | (typeof FAULTS)[number];

interface Message {
  readonly sentAt: number;
  /** It fails whatever the mode. */
  readonly fails: "throws" | "exits" | undefined;
  visibleAt: number;
  receives: number;
}

function createPart({ pollSeconds = 5, concurrency = 1_000, isSilent = false } = {}) {
  let messages: Message[] = [];
  let running: { endsAt: number; batch: Message[]; mode: Mode }[] = [];
  const ages: { at: number; ageSeconds: number; knownAt: number }[] = [];
  const report: Record<string, number> = {};
  let memory: Memory | undefined;
  const truth = { now: START, finishedAt: 0, oldestAt: Infinity };

  function end({ batch, mode }: (typeof running)[number]): void {
    if (
      !["healthy", "slow", "throws"].includes(mode) ||
      batch.some(({ fails }) => fails === "exits")
    )
      return;
    const failed = batch.filter(({ fails }) => fails || mode === "throws");
    const now = truth.now * 1_000;
    messages = messages.filter((one) => !batch.includes(one) || failed.includes(one));
    if (failed.length < batch.length) [truth.finishedAt, report.finished_at] = [truth.now, now];
    if (failed.length > 0) report.retried_at = now;
    const overdue = failed.find(({ sentAt }) => truth.now - sentAt > 2 * RETRY);
    if (overdue) [report.overdue_at, report.overdue_sent_at] = [now, overdue.sentAt * 1_000];
  }

  function sample() {
    const in_flight = messages.filter(({ visibleAt }) => visibleAt > truth.now).length;
    const age = ages.findLast(({ knownAt }) => knownAt <= truth.now);
    const queue = {
      waiting: messages.length - in_flight,
      in_flight,
      delayed: 0,
      visibilitySeconds: RETRY,
      oldest: messages.length > 0 && age?.ageSeconds ? age : undefined,
      oldest_at: undefined,
    };
    const now = truth.now * 1_000;
    const known = { ...queueSample(queue, isSilent ? {} : report, now), mayBeSilent: isSilent };
    memory = observe(memory, known, queueLimits(TIMEOUT, RETRY), now);
    const { state, slow } = judge(memory, known, queueLimits(TIMEOUT, RETRY));
    return slow ? "flowing slowly" : state;
  }

  /** @returns the state, in the seconds in which it is sampled */
  function step(mode: Mode, arrivals: number, fails?: Message["fails"]) {
    truth.now += 1;
    const { now } = truth;
    for (let index = 0; index < arrivals; index++) {
      messages.push({ sentAt: now, visibleAt: now, receives: 0, fails: index ? undefined : fails });
    }
    for (const one of running.filter(({ endsAt }) => endsAt <= now)) end(one);
    running = running.filter(({ endsAt }) => endsAt > now);
    const visible = mode === "disabled" ? [] : messages.filter(({ visibleAt }) => visibleAt <= now);
    while (visible.length > 0 && running.length < concurrency) {
      const batch = visible.splice(0, limits.batchSize);
      for (const one of batch)
        Object.assign(one, { visibleAt: now + RETRY, receives: one.receives + 1 });
      const seconds = mode === "slow" ? TIMEOUT - 1 : mode === "loops" ? TIMEOUT : 1;
      running.push({ endsAt: now + seconds, batch, mode });
    }
    if (now % 60 === 0) {
      // SQS leaves a message out of the age after three receives.
      const sentAt = messages.find(({ receives }) => receives <= 3)?.sentAt ?? now;
      ages.push({ at: sentAt * 1_000, ageSeconds: now - sentAt, knownAt: now + 150 });
    }
    truth.oldestAt = messages[0]?.sentAt ?? Infinity;
    return now % pollSeconds === 0 ? sample() : undefined;
  }

  /** @returns the different states in this time, in order */
  function run(seconds: number, mode: Mode, everySeconds = Infinity): string[] {
    const states = Array.from({ length: seconds }, (_, second) =>
      step(mode, Number((second + 1) % everySeconds === 0)),
    ).filter((state) => state !== undefined);
    return states.filter((state, index) => state !== states[index - 1]);
  }
  return { step, run, truth };
}

vi.setConfig({ testTimeout: 30_000 });

const SEEDS = Array.from({ length: 40 }, (_, seed) => seed);

test.each([
  { watcher: "an open page", pollSeconds: 5, withinSeconds: TIMEOUT + 15 },
  { watcher: "the sweeper alone", pollSeconds: 60, withinSeconds: 180 },
])("random faults and recoveries, seen by $watcher", ({ pollSeconds, withinSeconds }) => {
  let stalls = 0;
  for (const seed of SEEDS) {
    const random = seededRandom(seed);
    const pick = <T>(all: readonly T[]) => all[Math.floor(random() * all.length)] as T;
    const { step, truth } = createPart({ pollSeconds });
    for (let phase = 0; phase < 8; phase++) {
      const mode = pick<Mode>(random() < 0.5 ? FAULTS : ["healthy", "slow"]);
      const everySeconds = pick([1, 2, 50, Infinity]);
      const begun = truth.now;
      for (let left = 20 + Math.floor(random() * 250); left > 0; left--) {
        const state = step(mode, Number(left % everySeconds === 0 && left > 0));
        if (state === undefined) continue;
        const { now, finishedAt, oldestAt } = truth;
        const where = `seed ${seed}, ${mode} for ${now - begun} s`;
        // Batches from before the fault can still finish.
        const isLong = now - Math.max(begun, finishedAt) > withinSeconds;
        if (FAULTS.some((fault) => fault === mode) && everySeconds <= 2 && isLong) {
          if (state !== "stalled") expect.fail(`${state}: ${where}`);
          stalls += 1;
        }
        const isShort = now - Math.max(finishedAt, oldestAt) <= TIMEOUT;
        if (isShort && state === "stalled") expect.fail(`stalled: ${where}`);
        if (oldestAt === Infinity && !/idle|flowing/.test(state)) expect.fail(`${state}: ${where}`);
      }
    }
  }
  expect(stalls).toBeGreaterThan(10);
});

test.each([5, 60])("what works is never stalled, with a sample every %i seconds", (pollSeconds) => {
  for (const seed of SEEDS) {
    const random = seededRandom(seed);
    const { step } = createPart({ pollSeconds, concurrency: seed % 2 ? 2 : 1_000 });
    const mode = seed % 3 ? "healthy" : "slow";
    const share = [0.003, 0.02, 0.5][Math.floor(random() * 3)] ?? 0;
    const failsAt = mode === "slow" ? -1 : Math.floor(random() * 600);
    for (let second = 0; second < 1_500; second++) {
      const arrivals = second === failsAt ? 1 : Number(random() < share);
      const state = step(mode, arrivals, second === failsAt ? "throws" : undefined);
      if (state === "stalled") expect.fail(`seed ${seed}, second ${second}`);
    }
  }
});

test("a message that crashes its batch is no stall once another has finished", () => {
  const { step, run } = createPart();
  step("healthy", 10, "exits");
  expect(run(380, "healthy", 20)).toEqual(["flowing"]);
  expect(run(500, "healthy")).toEqual(["flowing", "behind"]);
});

test("one message that keeps failing is behind after two retries, also when SQS hides its age", () => {
  const { step, run } = createPart();
  step("healthy", 1, "throws");
  expect(run(3_000, "healthy", 10)).toEqual(["flowing", "behind"]);
});

test("a backlog that shrinks too slowly is behind, without a change of state in between", () => {
  const { step, run } = createPart({ concurrency: 1 });
  step("slow", 400);
  expect(run(1_400, "slow")).toEqual(["flowing", "flowing slowly", "behind", "flowing", "idle"]);
});

test("a function that crashes on half of its messages is slow, and then behind", () => {
  const { step } = createPart();
  const states = Array.from({ length: 700 }, (_, second) =>
    step("healthy", 1, second % 2 ? "exits" : undefined),
  );
  expect([...new Set(states.filter(Boolean))]).toEqual(["flowing", "flowing slowly", "behind"]);
});

test("a stall ends with progress, not with the fix", () => {
  const { step, run } = createPart();
  run(10, "healthy", 1);
  run(60, "healthy");
  step("exits", 30);
  expect(run(60, "exits").at(-1)).toBe("stalled");
  expect(run(130, "healthy")).toEqual(["stalled"]);
  expect(run(20, "healthy")).toEqual(["stalled", "flowing"]);
});

test("a function that has never reported is unknown until the queue's age shows the stall", () => {
  expect(createPart({ isSilent: true }).run(300, "cannot start", 1)).toEqual([
    "flowing",
    "unknown",
    "stalled",
  ]);
  expect(createPart({ isSilent: true, pollSeconds: 60 }).run(900, "slow", 1)).not.toContain(
    "stalled",
  );
});

test("a backlog whose trigger is disabled is stalled, although no more arrives", () => {
  const { step, run } = createPart({ concurrency: 1 });
  step("healthy", 400);
  run(12, "healthy");
  expect(run(45, "disabled").at(-1)).toBe("stalled");
});

test("a few messages that crash after the last progress are a stall once their age is known", () => {
  const { step, run } = createPart({ pollSeconds: 60 });
  step("healthy", 1);
  run(10, "healthy");
  step("exits", 3);
  expect(run(300, "exits")).toEqual(["flowing", "stalled"]);
});

test("many messages that fail with an error are no stall if others have finished after them", () => {
  const { step, run } = createPart({ pollSeconds: 60 });
  step("throws", 50);
  step("healthy", 1);
  expect(run(180, "healthy")).toEqual(["flowing"]);
});

test("after a fix, messages that still wait for their retry are no new stall", () => {
  const { step, run } = createPart();
  step("exits", 100);
  run(60, "exits");
  step("healthy", 1);
  expect(run(120, "healthy")).toEqual(["flowing"]);
});

test("CloudWatch's old age does not count after the queue has been empty", () => {
  const { step, run } = createPart();
  step("disabled", 5);
  run(700, "disabled");
  run(10, "healthy");
  expect(run(100, "slow", 10)).toEqual(["flowing"]);
});

test("a stalled part has no rate from before its stall", () => {
  const part = queueLimits(TIMEOUT, RETRY);
  const sample = { waiting: 50, taken: 0, finishedAt: 1, isRetrying: false, oldest: undefined };
  const memory = observe(observe(undefined, sample, part, 1_000), sample, part, 41_000);
  expect(judge(memory, sample, part, 37)).toMatchObject({
    state: "stalled",
    finished_per_minute: 0,
  });
});
