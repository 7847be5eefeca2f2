// The rule that holds timers back, in a model with AWS's late counts and late ages.
// postgres/test/timers-wait.system.rehearsals.test.ts does the same with real processes.
import { isoTime } from "@todoke/core/base/time";
import type { TimerState } from "@todoke/core/ops/timer-state";
import { type Facts, NOT_PROBED } from "@todoke/operations/health/facts";
import type { RetryRow } from "@todoke/operations/retrying/rows";
import { buildSweepRun } from "@todoke/testing/facts";
import { describe, expect, test, vi } from "vitest";
import { createSeededRandom } from "../../lab/src/explore/random.ts";
import { createModel, FAULTS, type Habit, type Mode, type Options } from "./pipeline-model.ts";

/** For a longer search: `SEEDS=500 npm test -- packages/operations/test/timer-limit.long.test.ts`. */
const FIRST_SEEDS = Array.from({ length: Number(process.env.SEEDS ?? 20) }, (_, seed) => seed);
/** In 335, a run comes just after a pause, while a FIFO group is blocked. */
const SEEDS = [...new Set([...FIRST_SEEDS, 335])];
vi.setConfig({ testTimeout: Math.max(60_000, SEEDS.length * 2_000) });

/** The model with a sweeper that runs each minute. All times are seconds. */
function createSweptModel(options: Options = {}) {
  let timers: TimerState = {};
  function changeFacts(facts: Facts, mode: Mode): Facts {
    const source = mode === "throws" ? "dynamodb" : mode === "cannot start" && "consumer";
    const at = isoTime(facts.now);
    const failing = source ? [{ source, since: at, failed_at: at, error: "Error" } as const] : [];
    const isProbed = facts.queues[0].content?.retries.rows.length || mode === "cannot start";
    const swept: Facts = {
      ...facts,
      consumer: { state: mode === "disabled" ? "paused" : "running" },
      probed: isProbed ? { ...NOT_PROBED, failing } : NOT_PROBED,
      sweeper: { ...facts.sweeper, flag: { timers } },
    };
    return options.changeFacts?.(swept, mode) ?? swept;
  }
  const model = createModel({ isQuick: true, ...options, pollSeconds: 60, changeFacts });
  /** All timers that were due until then are sent. */
  let sentUntil = model.truth.now;

  /** @returns for each run, how late the first waiting timer is after it, and what it has overtaken */
  function pass(seconds: number, mode: Mode, arrive: (second: number) => number = () => 0) {
    return Array.from({ length: seconds }, (_, second) => {
      const seen = model.step(mode, arrive(second));
      if (seen === undefined) return [];
      const { until, reason, consumerState } = seen.timerLimit;
      timers = consumerState;
      const { now } = model.truth;
      const isNew = (sentAt: number) => sentAt >= sentUntil && sentAt < until / 1_000;
      const overtakenAges = model
        .listOrders()
        .filter(isNew)
        .map((sentAt) => now - sentAt);
      sentUntil = Math.max(sentUntil, until / 1_000);
      return { lag: now - sentUntil, reason, overtakenAges };
    }).flat();
  }
  return { ...model, pass };
}

const changeRows =
  (change: (row: RetryRow) => RetryRow) =>
  (facts: Facts): Facts => {
    const [{ content = expect.unreachable(), ...queue }] = facts.queues;
    const retries = { ...content.retries, rows: content.retries.rows.map(change) };
    return { ...facts, queues: [{ ...queue, content: { ...content, retries } }] };
  };

const MINUTE = 60;
const HOUR = 60 * MINUTE;
const perSecond = (count: number) => () => count;
const every = (seconds: number) => (second: number) => Number(second % seconds === 0);
const maxLag = (runs: readonly { lag: number }[]) => Math.max(...runs.map(({ lag }) => lag));

describe.each([{ isFifo: false }, { isFifo: true }])("fifo: $isFifo", ({ isFifo }) => {
  test.each([1, 20])("a healthy consumer with %i events a second costs half a minute", (rate) => {
    const { pass } = createSweptModel({ isFifo, lateSeconds: () => 30 });
    expect(maxLag(pass(20 * MINUTE, "healthy", perSecond(rate)))).toBeLessThanOrEqual(31);
  });

  test("random outages overtake no event that SQS has counted, and timers catch up after each", () => {
    for (const seed of SEEDS) {
      const random = createSeededRandom(seed);
      const pick = <T>(all: readonly T[]) => all[Math.floor(random() * all.length)] as T;
      const late = pick([0, 20, 60]);
      const { pass, send } = createSweptModel({
        isFifo,
        isQuick: random() < 0.7,
        concurrency: pick([2, 1_000]),
        requestedSeconds: 86_400,
        lateSeconds: () => Math.floor(random() * (late + 1)),
      });
      const arrive = every(pick([1, 2, 50, 170]));
      const habit = pick<Habit | undefined>([undefined, "throws", "waits", "pauses"]);
      if (habit) send(habit);
      pass(10 * MINUTE, "healthy", arrive);
      for (let phase = 0; phase < 3; phase++) {
        const fault = pick(FAULTS);
        const seconds = 5 * MINUTE + Math.floor(random() * 20 * MINUTE);
        const runs = [...pass(seconds, fault, arrive), ...pass(15 * MINUTE, "healthy", arrive)];
        const story = `seed ${seed}: ${fault} for ${seconds} s, ${habit}`;
        const ages = runs.flatMap(({ overtakenAges }) => overtakenAges);
        expect
          .soft(
            ages.filter((age) => age > late),
            story,
          )
          .toEqual([]);
        expect.soft(runs.at(-1)?.lag, story).toBeLessThanOrEqual(2 * MINUTE);
      }
    }
  });

  test.each<[Habit, number]>([
    ["throws", 3 * MINUTE],
    ["waits", 31],
    ["pauses", 31],
  ])("one event that %s for hours delays timers by at most %i seconds", (habit, seconds) => {
    for (const arrive of [perSecond(0), perSecond(1)]) {
      const { pass, send } = createSweptModel({ isFifo, requestedSeconds: 86_400 });
      pass(5 * MINUTE, "healthy", arrive);
      send(habit);
      expect(maxLag(pass(10 * MINUTE, "healthy", arrive))).toBeLessThanOrEqual(seconds);
      expect(maxLag(pass(HOUR, "healthy", arrive))).toBeLessThanOrEqual(31);
    }
  });
});

test.each<Habit | undefined>([undefined, "throws", "pauses"])(
  "timers follow a backlog that never ends, also beside an event that %s",
  (habit) => {
    // The consumer finishes ten events a second, and stays five minutes behind.
    const { pass, send, listOrders } = createSweptModel({
      concurrency: 1,
      requestedSeconds: 86_400,
    });
    if (habit) send(habit);
    pass(5 * MINUTE, "healthy");
    const runs = [
      ...pass(5 * MINUTE, "disabled", perSecond(10)),
      ...pass(40 * MINUTE, "healthy", perSecond(10)),
    ];
    expect(listOrders().length).toBeGreaterThan(2_900);
    expect(maxLag(runs)).toBeLessThanOrEqual(11 * MINUTE);
    expect(runs.at(-1)?.reason).toBe("consumer_behind");
    expect(runs.flatMap(({ overtakenAges }) => overtakenAges)).toEqual([]);
  },
);

test("beside a blocked FIFO group, timers follow the backlog of the other groups", () => {
  const { pass, send, listOrders } = createSweptModel({ isFifo: true, concurrency: 1 });
  for (let count = 0; count < 1_000; count++) send("throws", "blocked");
  pass(10 * MINUTE, "healthy");
  // The consumer finishes one batch a second, and each of these orders has a group of its own.
  const runs = Array.from({ length: 20 * MINUTE }, (_, second) => {
    for (let count = second < 3 * MINUTE ? 2 : 1; count > 0; count--)
      send(undefined, `${second}/${count}`);
    return pass(1, "healthy");
  }).flat();
  expect(listOrders().length).toBeGreaterThan(170);
  expect(maxLag(runs)).toBeLessThanOrEqual(5 * MINUTE);
  expect(runs.flatMap(({ overtakenAges }) => overtakenAges)).toEqual([]);
});

describe("an outage that only the failures of one type show", () => {
  test.each([7, 50])(
    "holds timers until its last event is retried, with one each %i s",
    (seconds) => {
      const { pass } = createSweptModel();
      pass(5 * MINUTE, "healthy", every(seconds));
      const runs = [
        ...pass(40 * MINUTE, "load throws", every(seconds)),
        ...pass(6 * MINUTE, "healthy", every(seconds)),
      ];
      expect(runs.flatMap(({ overtakenAges }) => overtakenAges)).toEqual([]);
      expect(runs.at(-1)?.lag).toBeLessThanOrEqual(MINUTE);
    },
  );

  test("holds them for an hour at most, also if no event succeeds", () => {
    const { pass } = createSweptModel();
    expect(maxLag(pass(3 * HOUR, "load throws", every(50)))).toBeLessThanOrEqual(HOUR + MINUTE);
  });

  test("is not assumed if other events of the type succeed", () => {
    const asOrders = changeRows((row) => ({ ...row, event_type: "order" }));
    const { pass, send } = createSweptModel({ changeFacts: asOrders });
    for (let count = 0; count < 5; count++) send("throws");
    expect(maxLag(pass(20 * MINUTE, "healthy", perSecond(1)))).toBeLessThanOrEqual(3 * MINUTE);
  });
});

test.each(["throttled", "row_changed", "out_of_time"] as const)(
  "timers wait an hour for an event that keeps meeting %s, and no longer",
  (reason) => {
    const { pass, send } = createSweptModel({
      changeFacts: changeRows((row) => ({ ...row, reason })),
    });
    send("throws");
    const runs = pass(70 * MINUTE, "healthy", perSecond(1));
    expect(maxLag(runs)).toBeGreaterThan(58 * MINUTE);
    expect(runs.at(-1)?.lag).toBe(30);
  },
);

test("a backlog that came slowly is followed by its own times, beside a delayed event", () => {
  const { pass, send } = createSweptModel({ concurrency: 1, requestedSeconds: 86_400 });
  send("pauses");
  pass(10, "healthy");
  const runs = [
    ...pass(HOUR, "disabled", perSecond(1)),
    ...pass(20 * MINUTE, "healthy", perSecond(10)),
  ];
  expect(runs.flatMap(({ overtakenAges }) => overtakenAges)).toEqual([]);
  expect(runs.at(-1)?.lag).toBeLessThanOrEqual(7 * MINUTE);
});

test.each([false, true])("a poison message among others costs minutes (fifo: %s)", (isFifo) => {
  const { pass, send } = createSweptModel({ isFifo });
  pass(5 * MINUTE, "healthy", every(2));
  send("exits");
  const lag = maxLag(pass(30 * MINUTE, "healthy", every(2)));
  // CloudWatch shows it, so timers wait for its first retries.
  expect(lag).toBeGreaterThan(5 * MINUTE);
  expect(lag).toBeLessThanOrEqual(10 * MINUTE);
});

test("a failed read of SQS, or a throttled probe, does not count as an outage", () => {
  const failure = { source: "lambda", since: "", failed_at: "", error: "Throttled" } as const;
  function changeFacts(facts: Facts): Facts {
    const [queue] = facts.queues;
    const isUnread = facts.now % 300_000 === 0;
    return {
      ...facts,
      queues: [isUnread ? { ...queue, content: undefined } : queue],
      probed: { ...NOT_PROBED, failing: [failure] },
    };
  }
  const { pass } = createSweptModel({ changeFacts });
  expect(maxLag(pass(20 * MINUTE, "healthy", perSecond(1)))).toBe(90);
});

test("after a gap in the sweeper's runs, timers wait for the messages that may have crashed", () => {
  let lastRunAt: number | undefined;
  function changeFacts(facts: Facts): Facts {
    const runs = [buildSweepRun(lastRunAt ?? facts.now)];
    return { ...facts, sweeper: { ...facts.sweeper, runs } };
  }
  const { pass, truth } = createSweptModel({ changeFacts });
  pass(5 * MINUTE, "healthy", perSecond(1));
  lastRunAt = (truth.now - 2 * MINUTE) * 1_000;
  expect(pass(MINUTE, "healthy", perSecond(1))).toMatchObject([{ reason: "consumer_recovering" }]);
  lastRunAt = undefined;
  expect(pass(4 * MINUTE, "healthy", perSecond(1)).map(({ lag }) => lag)).toEqual([
    150, 210, 270, 30,
  ]);
});

test("timers wait after a pause that no run has seen", () => {
  const resumed = (facts: Facts): Facts => ({
    ...facts,
    consumer: { state: "running", resumed_at: isoTime(facts.now - 5_000) },
  });
  const { pass } = createSweptModel({ changeFacts: resumed });
  expect(pass(MINUTE, "healthy", perSecond(1))).toMatchObject([{ reason: "consumer_recovering" }]);
});

test.each<[number, Mode]>([
  [1, "throws"],
  [3, "load throws"],
])("after an outage, timers wait for the retry of each of %i events (%s)", (count, fault) => {
  for (let seconds = 10 * MINUTE; seconds < 14 * MINUTE; seconds += 20) {
    const { pass } = createSweptModel();
    const runs = [
      ...pass(seconds, fault, (second) => Number(second % 25 === 0 && second < count * 25)),
      ...pass(5 * MINUTE, "healthy"),
    ];
    expect(runs.flatMap(({ overtakenAges }) => overtakenAges)).toEqual([]);
    expect(runs.at(-1)?.lag).toBe(0);
  }
});

test("timers wait for an event whose Postgres transaction cannot begin, however long that takes", () => {
  const error_facts = { outage: true, text_hash: "" } as const;
  const { pass, send } = createSweptModel({
    changeFacts: changeRows((row) => ({ ...row, error_facts })),
  });
  send("throws");
  expect(pass(2 * HOUR, "healthy", every(5)).at(-1)).toMatchObject({
    lag: 2 * HOUR,
    reason: "consumer_failing",
  });
});

test("an outage of Postgres stays the reason if CloudWatch's oldest message is older than its retry row", () => {
  const error_facts = { outage: true, text_hash: "" } as const;
  const { pass, send, truth } = createSweptModel({
    isFifo: true,
    changeFacts: changeRows((row) => ({ ...row, error_facts, first_at: sentAt, sent_at: sentAt })),
  });
  const sentAt = isoTime(truth.now * 1_000 + 1_500);
  send("throws");
  const reasons = pass(12 * MINUTE, "healthy", perSecond(1)).map(({ reason }) => reason);
  expect(new Set(reasons)).toEqual(new Set(["consumer_failing"]));
});

test("timers move on while only bad events arrive", () => {
  const withOwnTypes = changeRows((row) => ({ ...row, event_type: row.id }));
  const { pass, send } = createSweptModel({ changeFacts: withOwnTypes });
  const runs = Array.from({ length: 30 }, () => {
    send("throws");
    return pass(MINUTE, "healthy");
  }).flat();
  expect(maxLag(runs)).toBeLessThanOrEqual(3 * MINUTE);
});

test("timers move on while only waits arrive, and some are always in their first attempt", () => {
  const { pass, send } = createSweptModel();
  const runs = Array.from({ length: 20 * MINUTE }, () => {
    send("waits");
    return pass(1, "slow");
  }).flat();
  expect(maxLag(runs)).toBeLessThanOrEqual(2 * MINUTE);
});

test("a crash holds timers back one run before the overview can prove the stall", () => {
  const { pass } = createSweptModel();
  pass(5 * MINUTE + 20, "healthy", perSecond(1));
  const reasons = pass(2 * MINUTE, "exits", perSecond(1)).map(({ reason }) => reason);
  expect(reasons).toEqual(["consumer_behind", "consumer_failing"]);
});

test("a crashed event holds timers beside a few waits, also if the counts are late", () => {
  const { pass, send } = createSweptModel({ isQuick: false, lateSeconds: () => 20 });
  const runs = Array.from({ length: 12 * MINUTE }, (_, index) => {
    const second = index + 1;
    if (second % 20 === 0) send("waits");
    return pass(1, second < 150 ? "healthy" : "exits", () =>
      Number(second <= 150 && second % 10 === 0),
    );
  }).flat();
  expect(runs.flatMap(({ overtakenAges }) => overtakenAges)).toEqual([]);
});
