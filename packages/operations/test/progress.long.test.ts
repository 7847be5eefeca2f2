import { knownReasons, undeliveredReasons } from "@todoke/core/base/reasons";
import { observeSample } from "@todoke/operations/health/rules/part-memory";
import { judgeProgress } from "@todoke/operations/health/rules/progress";
import { countRetryMessages } from "@todoke/operations/health/rules/retries";
import {
  buildQueueLimits,
  buildQueueSample,
  NO_ROWS,
} from "@todoke/operations/health/rules/samples";
import { buildQueueFacts, buildWaitRow } from "@todoke/testing/facts";
import { describe, expect, test, vi } from "vitest";
import { createSeededRandom } from "../../lab/src/explore/random.ts";
import { createModel, FAULTS, type Mode, type Options, RETRY, TIMEOUT } from "./pipeline-model.ts";

// local/test/system/progress.long.test.ts does the same with real processes.

/** For a longer search: `SEEDS=500 npm test -- packages/operations/test/progress.long.test.ts`. */
const FIRST_SEEDS = Array.from({ length: Number(process.env.SEEDS ?? 12) }, (_, seed) => seed);
/** In 79 and 94, slow waits look like a stall. In 145 and 400, waits can hide a stall. */
const SEEDS = [...new Set([...FIRST_SEEDS, 79, 94, 145, 400])];

vi.setConfig({ testTimeout: SEEDS.length * 5_000 });

const WATCHERS = [
  { watcher: "an open page", pollSeconds: 5, withinSeconds: 60 + 2 * TIMEOUT + 25 },
  { watcher: "the sweeper alone", pollSeconds: 60, withinSeconds: 240 },
];

function createRandomModel(seed: number, pollSeconds: number, options: Options = {}) {
  const random = createSeededRandom(seed);
  const pick = <T>(all: readonly T[]) => all[Math.floor(random() * all.length)] as T;
  const never = () => 0;
  const lateSeconds = pick([never, () => 60, () => Math.floor(random() * 61)]);
  const isQuick = random() < 0.7;
  const model = createModel({ ...options, pollSeconds, isQuick, lateSeconds });
  return { ...model, random, pick, areCountsLate: lateSeconds !== never };
}

const isFault = (mode: Mode): boolean => FAULTS.some((fault) => fault === mode);

test.each(WATCHERS)("random faults and recoveries, seen by $watcher", (watcher) => {
  let stalls = 0;
  for (const seed of SEEDS) {
    const { step, send, release, truth, random, pick, areCountsLate } = createRandomModel(
      seed,
      watcher.pollSeconds,
    );
    let busyAt = 0;
    for (let phase = 0; phase < 8; phase++) {
      const mode = pick<Mode>(random() < 0.5 ? FAULTS : ["healthy", "slow", "hot row", "recurs"]);
      const everySeconds = pick([1, 2, 50, Infinity]);
      const waitShare = pick([0, 0.02, 0.3]);
      // Waits get rows while orders crash. A late count lacks the waits of the last minute, so as
      // many orders look like waits. The sweeper's limit has room for that.
      const hidesOrders = areCountsLate && waitShare > 0.1 && /exits|loops/.test(mode);
      const hiddenSeconds = hidesOrders && watcher.pollSeconds < 60 ? 60 : 0;
      if (random() < 0.3) release("waits");
      const begun = truth.now;
      for (let left = 20 + Math.floor(random() * 300); left > 0; left--) {
        if (random() < waitShare) send("waits");
        const seen = step(mode, Number(left % everySeconds === 0));
        const { now, finishedAt, oldestAt } = truth;
        if (oldestAt < Infinity) busyAt = now;
        if (seen === undefined) continue;
        const { state, activity } = seen;
        const fail = (what: string) =>
          expect.fail(`${what}: seed ${seed}, phase ${phase}, ${mode} for ${now - begun} s`);
        // Batches from before the fault can still finish.
        const quietSeconds = now - Math.max(begun, finishedAt);
        const isLong = quietSeconds > watcher.withinSeconds + hiddenSeconds;
        if (isFault(mode) && everySeconds <= 2 && isLong) {
          if (state !== "stalled") fail(state);
          stalls += 1;
        }
        if (now - finishedAt <= TIMEOUT && state === "stalled") fail(state);
        if (now - busyAt > 60 && !/idle|flowing/.test(state)) fail(state);
        if (now - finishedAt > 120 && activity.includes("being recorded and sent")) fail(activity);
      }
    }
  }
  expect(stalls).toBeGreaterThan(3);
});

/** With a sample every 30 seconds, as on a page that shows only badges. */
const OTHER_QUEUES = [
  { pollSeconds: 30, isFifo: true },
  { pollSeconds: 30, isSubscriber: true },
  { pollSeconds: 60, isFifo: true, isSubscriber: true },
];

test.each([{ pollSeconds: 5 }, { pollSeconds: 60 }, ...OTHER_QUEUES])(
  "what works never needs action: %o",
  (options) => {
    for (const seed of SEEDS) {
      const { step, send, release, random, pick } = createRandomModel(
        seed,
        options.pollSeconds,
        options,
      );
      const mode = pick<Mode>(["healthy", "healthy", "slow"]);
      const share = pick([0, 0.003, 0.02, 0.5]);
      const waitShare = pick([0, 0.003, 0.3]);
      for (let second = 0; second < 1_500; second++) {
        if (random() < waitShare) send("waits");
        if (random() < 0.001) release("waits");
        const burst = random() < 0.003 ? 300 : 0;
        const seen = step(mode, burst + Number(random() < share));
        const urgent = seen?.causes.find(({ severity }) => severity !== "info");
        if (urgent) expect.fail(`${urgent.code}: seed ${seed}, second ${second}`);
      }
    }
  },
);

test.each(WATCHERS)("each fault has one alert and one end, seen by $watcher", ({ pollSeconds }) => {
  for (const seed of SEEDS) {
    const { step, send, random, pick } = createRandomModel(seed, pollSeconds);
    const waitShare = pick([0, 0.002, 0.05]);
    /** @returns the alerts of this time, and the last causes */
    const pass = (minutes: number, mode: Mode, everySeconds: number) => {
      const samples = Array.from({ length: minutes * 60 }, (_, second) => {
        if (random() < waitShare) send("waits");
        return step(mode, Number((second + 1) % everySeconds === 0)) ?? [];
      }).flat();
      const alerts = samples.flatMap((one) => one.alerts);
      return { alerts, kinds: alerts.map(({ kind }) => kind), causes: samples.at(-1)?.causes };
    };
    // Another problem stays open the whole time.
    const hasOpen = random() < 0.4;
    if (hasOpen) send("throws");
    expect(pass(11, "healthy", 5).kinds, `seed ${seed}`).toEqual(hasOpen ? ["problem"] : []);

    for (let episode = 0; episode < 3; episode++) {
      const mode = pick<Mode>([...FAULTS, "hot row", "recurs"]);
      const where = `seed ${seed}, episode ${episode}, ${mode}`;
      const during = pass(mode === "hot row" || mode === "recurs" ? 10 : 6, mode, 2);
      expect(during.kinds, where).toEqual(["problem"]);
      if (mode === "hot row")
        expect(during.causes, where).toContainEqual(
          expect.objectContaining({ reason: "row_changed" }),
        );
      expect(pass(12, "healthy", 5).kinds, where).toEqual(["over"]);
      if (random() < 0.3) expect(pass(10, "healthy", Infinity).kinds, where).toEqual([]);
    }
  }
});

test.each(OTHER_QUEUES)("each fault has one alert and one end: %o", (options) => {
  const subject = options.isSubscriber ? "subscriber Mail" : "consumer";
  for (const seed of SEEDS) {
    const { step, pick } = createRandomModel(seed, options.pollSeconds, options);
    const pass = (minutes: number, mode: Mode) =>
      Array.from({ length: minutes * 60 }, (_, second) => step(mode, second % 2)?.alerts ?? [])
        .flat()
        .map((alert) => `${alert.kind} ${alert.subject.replace(/#.*/, "")}`);
    const mode = pick(FAULTS);
    expect(
      [pass(3, "healthy"), pass(6, mode), pass(12, "healthy")],
      `seed ${seed}, ${mode}`,
    ).toEqual([[], [`problem ${subject}`], [`over ${subject}`]]);
  }
});

test.each([{ pollSeconds: 60 }, ...OTHER_QUEUES])(
  "giving up is not done, no stall, and ends no alert: %o",
  (options) => {
    for (const seed of SEEDS) {
      const { step, pick } = createRandomModel(seed, options.pollSeconds, options);
      const pass = (minutes: number, mode: Mode, everySeconds = pick([2, 5])) => {
        const samples = Array.from(
          { length: minutes * 60 },
          (_, second) => step(mode, Number((second + 1) % everySeconds === 0)) ?? [],
        ).flat();
        const alerts = samples.flatMap((one) => one.alerts).map(({ kind }) => kind);
        return { alerts, ...samples.at(-1)?.progress };
      };
      const givingUp = { alerts: [], giving_up: true, finished_per_minute: 0 };
      const where = `seed ${seed}`;
      pass(2, "healthy");
      expect(pass(4, "gives up"), where).toMatchObject(givingUp);
      expect(pass(6, pick(FAULTS), 2).alerts, where).toEqual(["problem"]);
      expect(pass(10, "gives up"), where).toMatchObject(givingUp);
      expect(pass(14, "healthy", Infinity), where).toMatchObject({ alerts: [], state: "idle" });
      expect(pass(4, "healthy").alerts, where).toEqual(["over"]);
    }
  },
);

test.each([false, true])(
  "the messages behind a wait in its FIFO group are no stall; subscriber: %s",
  (isSubscriber) => {
    const { send, run, step } = createModel({ isFifo: true, isSubscriber });
    send("waits", "K-1");
    for (let index = 0; index < 50; index++) send(undefined, "K-1");
    expect(run(904, "healthy")).toEqual(["idle"]);
    expect(step("healthy", 0)?.causes).toMatchObject([
      { code: "not_yet", message_group_id: "K-1" },
    ]);
  },
);

test.each([...knownReasons, "of_a_newer_version"].map((reason, seed) => ({ reason, seed })))(
  "failures that end as $reason are over only when those are closed",
  ({ reason, seed }) => {
    const isSubscriber = undeliveredReasons.includes(reason);
    // With traffic, some events fail. Without it, the function is stalled.
    for (const [habit, everySeconds] of [
      ["throws", 20],
      ["throws", Infinity],
      ["exits", Infinity],
    ] as const) {
      const { step, send, giveUp, pick } = createRandomModel(seed, 60, { isSubscriber });
      const pass = (minutes: number, every = 20) =>
        Array.from(
          { length: minutes * 60 },
          (_, second) => step("healthy", Number((second + 1) % every === 0))?.alerts ?? [],
        )
          .flat()
          .map(({ kind, subject }) =>
            subject.startsWith("group") ? `${kind} of the group` : kind,
          );
      for (let count = 0; count < 3; count++) send(habit);
      const failing = pass(11, everySeconds);
      const close = giveUp(habit, reason, pick([0, 60, 360]));
      const open = pass(10);
      close();
      expect([failing, open, pass(3).toSorted()], `${habit}, ${everySeconds}`).toEqual([
        ["problem"],
        ["problem of the group"],
        ["over", "over of the group"],
      ]);
    }
  },
);

test("after a burst, late counts are no stall", () => {
  const { step, run } = createModel({ concurrency: 5, lateSeconds: () => 60 });
  step("healthy", 2_500);
  expect(run(300, "healthy")).not.toContain("stalled");
});

test("a stall is not over while the function is then too slow", () => {
  const { step } = createModel({ concurrency: 1, isQuick: true });
  const alerts = Array.from({ length: 1_800 }, (_, second) =>
    step(second < 240 ? "disabled" : "slow", 1),
  ).flatMap((seen) => seen?.alerts ?? []);
  expect(alerts.map(({ kind }) => kind)).toEqual(["problem"]);
});

test("an event that has waited for long needs no action when its load fails once", () => {
  const { step, run } = createModel({ isQuick: true });
  step("healthy", 1, "waits");
  run(460, "healthy", 5);
  run(20, "throws");
  expect(run(600, "healthy", 5)).toEqual(["flowing"]);
});

test("waits that keep arriving are no stall, also if each first attempt is slow", () => {
  const { step } = createModel();
  const states = Array.from({ length: 600 }, (_, second) =>
    step("slow", Number(second % 3 === 0), "waits"),
  );
  expect(states.map((seen) => seen?.state)).not.toContain("stalled");
});

test.each([
  [5, 0],
  [5, 60],
  [60, 0],
  [60, 60],
])(
  "many slow waits after a burst are not behind or stalled: a sample every %i s, counts %i s late",
  (pollSeconds, late) => {
    const { step, send } = createModel({ pollSeconds, lateSeconds: () => late });
    const random = createSeededRandom(pollSeconds);
    step("slow", 300);
    const states = Array.from({ length: 1_800 }, () => {
      while (random() < 0.6) send("waits");
      return step("slow", 0)?.state ?? [];
    });
    expect(new Set(states.flat()).difference(new Set(["idle", "flowing"]))).toEqual(new Set());
  },
);

test("a stall goes on when its messages begin to fail with an error", () => {
  const { run } = createModel();
  expect(run(120, "disabled", 2).at(-1)).toBe("stalled");
  expect(run(120, "load throws", 2)).toEqual(["stalled"]);
});

test.each([{ pollSeconds: 5 }, { pollSeconds: 60 }, { isSubscriber: true, isQuick: true }])(
  "a burst of waits is at most behind, and stalled once no attempt ends: %o",
  (options) => {
    const { send, run } = createModel({ ...options, concurrency: 3 });
    for (let index = 0; index < 1_100; index++) send("waits");
    const states = run(900, "slow");
    expect(states).toContain("behind");
    expect(states).not.toContain("stalled");
    expect(run(240, "disabled").at(-1)).toBe("stalled");
  },
);

test.each([false, true])(
  "a failure names the FIFO group that it holds back; subscriber: %s",
  (isSubscriber) => {
    const { send, run, step } = createModel({ isFifo: true, isSubscriber });
    send("throws", "K-1");
    for (let index = 0; index < 20; index++) send(undefined, "K-1");
    run(14, "healthy");
    expect(step("healthy", 0)).toMatchObject({
      progress: { waiting: 21, retrying: 10 },
      causes: [{ message_group_id: "K-1", held_groups: 1, held_messages: 20 }],
    });
  },
);

test("orders that arrive during the slow first attempt of a wait have their own timeout", () => {
  const { step, run } = createModel();
  step("slow", 1, "waits");
  run(20, "slow");
  step("slow", 300);
  expect(run(60, "slow")).toEqual(["flowing"]);
});

test("a stall is not over when its first message turns out to be a wait", () => {
  const { step, run } = createModel();
  step("disabled", 1, "waits");
  run(10, "disabled");
  expect(run(60, "disabled", 2).at(-1)).toBe("stalled");
  expect(run(60, "exits", 2)).toEqual(["stalled"]);
});

test("a message that crashes its batch is no stall once another has finished", () => {
  const { step, run } = createModel();
  step("healthy", 10, "exits");
  expect(run(380, "healthy", 20)).toEqual(["flowing"]);
  expect(run(500, "healthy")).toEqual(["flowing", "behind"]);
});

test("one message that keeps failing is behind after two retries, also when SQS hides its age", () => {
  const { step, run } = createModel();
  step("healthy", 1, "throws");
  expect(run(3_000, "healthy", 10)).toEqual(["flowing", "behind"]);
});

test.each<[Options, string[]]>([
  [{}, ["idle: load_failing info"]],
  [{ isSubscriber: true }, ["idle: subscriber_failing info"]],
  [{ isFifo: true }, ["flowing: load_failing info", "behind: load_failing warning"]],
  [
    { isFifo: true, isSubscriber: true },
    ["flowing: subscriber_failing info", "behind: subscriber_failing warning"],
  ],
])("a long delay of RetryAfter is behind only on FIFO: %o", (options, expected) => {
  const { step } = createModel({ ...options, requestedSeconds: 900 });
  step("healthy", 1, "pauses");
  const seen = Array.from({ length: 3_000 }, () => step("healthy", 0)).flatMap((one) =>
    one ? `${one.state}: ${one.causes.map((cause) => `${cause.code} ${cause.severity}`)}` : [],
  );
  expect([...new Set(seen)]).toEqual(expected);
});

test("an error after a long delay has its own time before it is behind", () => {
  const { send, run, release } = createModel({ isQuick: true, requestedSeconds: 3_600 });
  send("pauses");
  run(3_590, "healthy", 20);
  release("pauses", "throws");
  expect(run(300, "healthy", 20)).toEqual(["flowing"]);
  expect(run(400, "healthy", 20)).toEqual(["flowing", "behind"]);
});

describe.each<Options & { pollSeconds: number }>([
  { pollSeconds: 5 },
  { pollSeconds: 60 },
  ...OTHER_QUEUES,
])("RetryAfter: %o", (options) => {
  const failing = options.isSubscriber ? "subscriber_failing" : "load_failing";
  const stalled = options.isSubscriber ? "subscriber_stalled" : "not_recording";

  /** Some events have just been sent, and will ask for pauses. */
  function startPauses(seed: number, requestedSeconds = [1, 30, 120, 900][seed % 4]) {
    const model = createRandomModel(seed, options.pollSeconds, { ...options, requestedSeconds });
    const { step, send, run, pick } = model;
    run(120, "healthy", pick([10, Infinity]));
    for (let count = pick([1, 3, 40]); count > 0; count--) send("pauses", pick(["a", "b"]));
    const pass = (seconds: number, mode: Mode, everySeconds = Infinity, habit?: "pauses") => {
      const samples = Array.from(
        { length: seconds },
        (_, second) => step(mode, Number((second + 1) % everySeconds === 0), habit) ?? [],
      ).flat();
      const causes = samples.flatMap((one) => one.causes);
      const urgent = causes.filter(({ severity }) => severity !== "info");
      return {
        states: [...new Set(samples.map(({ state }) => state))],
        urgent: [...new Set(urgent.map(({ code, severity }) => `${code} ${severity}`))],
        alerts: samples.flatMap(({ alerts }) => alerts.map(({ kind }) => kind)),
        last: samples.at(-1),
      };
    };
    return { ...model, pass, where: `seed ${seed}` };
  }

  test("pauses without end are never a stall, and have at most one warning and one end", () => {
    for (const seed of SEEDS) {
      const { pass, pick, release, where } = startPauses(seed);
      const traffic = [
        pick<Mode>(["healthy", "slow"]),
        pick([7, 300, Infinity]),
        pick(["pauses", undefined] as const),
      ] as const;
      expect(pass(150, ...traffic).urgent, where).toEqual([]);
      // The other seeds ask for less than the usual backoff, so their events are simply failing.
      if (seed % 4 === 3 && !options.isFifo) {
        expect(pass(1_200, ...traffic), where).toMatchObject({ urgent: [], alerts: [] });
        continue;
      }
      expect(pass(1_200, ...traffic), where).toMatchObject({
        urgent: [`${failing} warning`],
        alerts: ["problem"],
        last: { state: "behind", causes: [{ paused_until: expect.any(String) }] },
      });
      release("pauses");
      const { alerts, states } = pass(1_500, "healthy");
      expect(states, where).not.toContain("stalled");
      expect(alerts, where).toEqual(["over"]);
    }
  });

  test("other messages stall beside them, and the pause is not the cause", () => {
    for (const seed of SEEDS) {
      const { pass, pick, where } = startPauses(seed);
      pass(100, "healthy", pick([40, Infinity]));
      pass(120, "healthy");
      const mode = pick<Mode>(["exits", "loops", "throws"]);
      pass(5, mode, 1);
      pass(240, mode);
      const { states, last } = pass(300, mode);
      expect(states, where).toEqual(["stalled"]);
      const critical = last?.causes.filter(({ severity }) => severity === "critical");
      expect(
        critical?.map((one) => [one.code, one.paused_until]),
        where,
      ).toEqual([[stalled, undefined]]);
    }
  });

  test("a function that is dead after the pause is stalled from then on", () => {
    for (const seed of SEEDS) {
      const { pass, pick, truth, where } = startPauses(seed, 300);
      const endsAt = (truth.now + 300) * 1_000;
      pass(100, "healthy", pick([40, Infinity]));
      const mode = pick<Mode>(["cannot start", "disabled"]);
      expect(pass(200 + TIMEOUT, mode).urgent, where).toEqual([]);
      expect(pass(TIMEOUT + 10 + 2 * options.pollSeconds, mode).last?.state, where).toBe("stalled");
      const { states, last } = pass(400, mode);
      expect(states, where).toEqual(["stalled"]);
      expect(Date.parse(last?.progress?.since ?? ""), where).toBeGreaterThan(endsAt);
    }
  });

  test("errors after a pause are a stall", () => {
    const { send, run, release } = createModel({ ...options, isQuick: true });
    for (let count = 0; count < 3; count++) send("pauses");
    expect(run(120, "healthy")).toEqual([options.isFifo ? "flowing" : "idle"]);
    release("pauses", "throws");
    expect(run(120, "healthy").at(-1)).toBe("stalled");
  });

  test("during other traffic, a long delay after errors is behind only on FIFO", () => {
    const { send, run, release } = createModel({
      ...options,
      isQuick: true,
      requestedSeconds: 900,
    });
    send("throws");
    run(15, "healthy", 5);
    release("throws", "pauses");
    expect(run(480, "healthy", 5)).toEqual(options.isFifo ? ["flowing", "behind"] : ["flowing"]);
  });

  test("a burst of pauses is no stall, although each attempt waits for its turn", () => {
    const { send, run } = createModel({ ...options, concurrency: 2, isQuick: true });
    for (let count = options.isFifo ? 30 : 300; count > 0; count--) send("pauses");
    expect(run(1_200, "slow")).toEqual(["flowing", "behind"]);
  });
});

test.each([
  ["this version", 120, { paused: 1, isFailing: false }],
  ["version 0.6", undefined, { paused: undefined, isFailing: true }],
  ["version 0.6, after a pause and a rollback", -5, { paused: undefined, isFailing: true }],
])("a message with two failed events, in rows of %s", (_, seconds, expected) => {
  const now = 1_800_000_000_000;
  const at = (offset: number) => new Date(now + offset * 1_000).toISOString();
  const failed = {
    ...buildWaitRow(now, "m", now - 100_000),
    reason: "load_failed",
    failing_since: at(-100),
    next_at: at(120),
  } as const;
  const rows = [failed, { ...failed, id: "m#2", paused_until: seconds ? at(seconds) : undefined }];
  const { content = expect.unreachable() } = buildQueueFacts(now, { rows, in_flight: 1 });
  const { open, isFailing } = buildQueueSample(content, {}, buildQueueLimits(TIMEOUT, RETRY));
  expect({ paused: countRetryMessages(open.pauses) || undefined, isFailing }).toEqual(expected);
});

test("a backlog that shrinks too slowly is behind, without a change of state in between", () => {
  const { step, run } = createModel({ concurrency: 1 });
  step("slow", 400);
  expect(run(1_400, "slow")).toEqual(["flowing", "flowing slowly", "behind", "flowing", "idle"]);
});

test("a function that crashes on half of its messages is behind, because its queue grows", () => {
  const { step } = createModel();
  const states = Array.from(
    { length: 700 },
    (_, second) => step("healthy", 1, second % 2 ? "exits" : undefined)?.state,
  );
  expect([...new Set(states.filter(Boolean))]).toEqual(["flowing", "behind"]);
});

test("a stall ends with progress, not with the fix", () => {
  const { step, run } = createModel();
  run(10, "healthy", 1);
  run(70, "healthy");
  step("exits", 30);
  expect(run(60, "exits").at(-1)).toBe("stalled");
  expect(run(130, "healthy")).toEqual(["stalled"]);
  expect(run(20, "healthy")).toEqual(["stalled", "flowing"]);
});

test("a function that has never reported is unknown until the queue's age shows the stall", () => {
  expect(createModel({ isSilent: true }).run(300, "cannot start", 1)).toEqual([
    "flowing",
    "unknown",
    "stalled",
  ]);
  expect(createModel({ isSilent: true, pollSeconds: 60 }).run(900, "slow", 1)).not.toContain(
    "stalled",
  );
});

test("a backlog whose trigger is disabled is stalled, although no more arrives", () => {
  const { step, run } = createModel({ concurrency: 1 });
  step("healthy", 400);
  run(12, "healthy");
  expect(run(105, "disabled").at(-1)).toBe("stalled");
});

test("a few messages that crash after the last progress are a stall once their age is known", () => {
  const { step, run } = createModel({ pollSeconds: 60 });
  step("healthy", 1);
  run(10, "healthy");
  step("exits", 3);
  expect(run(300, "exits")).toEqual(["flowing", "stalled"]);
});

test("many messages that fail with an error are no stall if others have finished after them", () => {
  const { step, run } = createModel({ pollSeconds: 60 });
  step("throws", 50);
  step("healthy", 1);
  expect(run(180, "healthy")).toEqual(["flowing"]);
});

test("after a fix, messages that still wait for their retry are no new stall", () => {
  const { step, run } = createModel();
  step("exits", 100);
  run(60, "exits");
  step("healthy", 1);
  expect(run(120, "healthy")).toEqual(["flowing"]);
});

test("CloudWatch's old age does not count after the queue has been empty", () => {
  const { step, run } = createModel();
  step("disabled", 5);
  run(700, "disabled");
  run(10, "healthy");
  expect(run(100, "slow", 10)).toEqual(["flowing"]);
});

test("a stalled part has no rate from before its stall", () => {
  const part = buildQueueLimits(TIMEOUT, RETRY);
  const measured = { waiting: 50, taken: 0, finishedAt: 1, isFailing: false, oldest: undefined };
  const sample = { ...measured, open: NO_ROWS, at: 101_000 };
  const first = observeSample(undefined, { ...sample, at: 61_000 }, part);
  const memory = observeSample(first, sample, part);
  expect(judgeProgress(memory, sample, part, 37)).toMatchObject({
    state: "stalled",
    finished_per_minute: 0,
  });
});

test("on FIFO, the messages behind waits do not hide the crashes of other groups", () => {
  const { send, run } = createModel({ isFifo: true });
  for (let index = 0; index < 500; index++) send(index === 0 ? "waits" : undefined, "K-1");
  // So the function answers for a wait every 20 seconds.
  for (let second = 0; second < RETRY; second += 20) {
    send("waits");
    run(20, "healthy");
  }
  expect(run(180, "exits", 2).at(-1)).toBe("stalled");
});

test("waits in their first attempt do not hide the orders that crash as traffic ends", () => {
  const { step, send } = createModel({ pollSeconds: 60 });
  const states = Array.from({ length: 360 }, (_, index) => {
    const second = index + 1;
    if (second % 20 === 0) send("waits");
    const orders = second === 150 ? 10 : Number(second < 150 && second % 10 === 0);
    return step(second < 150 ? "slow" : "exits", orders)?.state ?? [];
  });
  expect(states.flat().at(-1)).toBe("stalled");
});

test("the first sample shows an old stall, also beside an event that has long waited", () => {
  const now = 1_800_000_000_000;
  const rows = [{ ...buildWaitRow(now - 1_500_000, "m", now - 7_200_000), attempts: 5 }];
  const oldest = { at: now - 1_200_000, ageSeconds: 1_080 };
  const queue = buildQueueFacts(now, { waiting: 50, in_flight: 1, rows, oldest });
  const part = buildQueueLimits(900, 5_400);
  const content = queue.content ?? expect.unreachable();
  const sample = buildQueueSample(content, { finished_at: now - 1_300_000 }, part);
  expect(judgeProgress(observeSample(undefined, sample, part), sample, part).state).toBe("stalled");
});

test("a stall that the oldest message has shown goes on when the first error is reported", () => {
  const now = 1_800_000_000_000;
  const part = buildQueueLimits(TIMEOUT, RETRY);
  const oldest = { at: now - 40_000, ageSeconds: 40 };
  const measured = { waiting: 6, taken: 6, finishedAt: now - 45_000, oldest, open: NO_ROWS };
  const hung = observeSample(undefined, { ...measured, at: now, isFailing: false }, part);
  const failing = { ...measured, at: now + 5_000, isFailing: true };
  expect(judgeProgress(observeSample(hung, failing, part), failing, part).state).toBe("stalled");
});
