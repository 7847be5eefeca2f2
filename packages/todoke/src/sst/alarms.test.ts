import { runInNewContext } from "node:vm";
import { limits } from "@todoke/core/base/limits";
import { afterAll, describe, expect, test, vi } from "vitest";
import { createAlarms } from "./alarms.ts";

// Evaluates the alarms as CloudWatch does, with the settings that the component gives them.
// https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/alarms-and-missing-data.html

interface Settings {
  readonly name: string;
  readonly alarmDescription: string;
  readonly namespace: string;
  readonly metricName: string;
  readonly statistic: "Sum" | "Maximum";
  readonly period: number;
  readonly evaluationPeriods: number;
  readonly datapointsToAlarm: number;
  readonly comparisonOperator: string;
  readonly threshold: number;
  readonly treatMissingData: string;
  readonly metricQueries?: readonly {
    readonly id: string;
    readonly expression?: string;
    readonly metric?: { metricName: string; stat: "Maximum"; period: number };
  }[];
}

afterAll(() => void vi.unstubAllGlobals());

/** @param retrySeconds the visibility timeout of the event queue, and of the subscriber's */
function settingsOf(
  alarm: string,
  retrySeconds: number = limits.visibilitySeconds,
  hasQuickRetries = true,
): Settings {
  const created: Settings[] = [];
  const output = (value: unknown) => ({ apply: (map: (one: unknown) => unknown) => map(value) });
  class MetricAlarm {
    constructor(_: string, settings: Settings) {
      created.push(settings);
    }
  }
  vi.stubGlobal("aws", { cloudwatch: { MetricAlarm, Dashboard: class {} } });
  vi.stubGlobal("$app", { name: "a", stage: "b" });
  vi.stubGlobal("$output", output);
  vi.stubGlobal("$jsonStringify", JSON.stringify);
  const queue = { nodes: { queue: { visibilityTimeoutSeconds: output(retrySeconds) } } };
  // Only what the alarms read.
  const component = Object({
    queue,
    url: "https://events.example.com",
    nodes: { inbox: {}, consumer: {} },
  });
  createAlarms("C", component, Object({}), hasQuickRetries).watchSubscriber(
    "Mail",
    Object({ function: {}, queue, retrySeconds }),
  );
  const settings = created.find(({ name }) => name === `a-b-C-${alarm}`);
  if (settings === undefined) throw new Error(`There is no alarm ${alarm}`);
  return settings;
}

type Sample = readonly [second: number, value: number];

/**
 * Evaluates once a minute, over periods that end then. AWS does not say how many earlier periods it
 * reads if data is missing. None is the worst case for an alarm that must last.
 *
 * @returns the states that the alarm enters
 */
function statesOf(alarm: Settings, samples: readonly Sample[], untilSecond: number): string[] {
  const byMinute = Map.groupBy(samples, ([second]) => Math.floor(second / 60));
  const minutes = alarm.period / 60;
  const states = ["OK"];
  for (let now = minutes * alarm.evaluationPeriods; now <= untilSecond / 60; now++) {
    const periods = Array.from({ length: alarm.evaluationPeriods }, (_, index) =>
      Array.from({ length: minutes }, (_, at) => byMinute.get(now - 1 - index * minutes - at) ?? [])
        .flat()
        .map(([, value]) => value),
    );
    if (alarm.treatMissingData === "ignore" && periods.flat().length === 0) continue;
    const breaching = periods.filter((values) => {
      if (values.length === 0) return alarm.treatMissingData === "breaching";
      const value =
        alarm.statistic === "Sum" ? values.reduce((a, b) => a + b) : Math.max(...values);
      const isAbove = alarm.comparisonOperator === "GreaterThanThreshold";
      return isAbove ? value > alarm.threshold : value < alarm.threshold;
    });
    const state = breaching.length >= alarm.datapointsToAlarm ? "ALARM" : "OK";
    if (state !== states.at(-1)) states.push(state);
  }
  return states.slice(1);
}

const DAY = 86_400;

/** Samples at an interval, each up to 20 seconds late. */
const every = (seconds: number, count: number, valueAt: (index: number) => number): Sample[] =>
  Array.from({ length: count }, (_, index) => [
    index * seconds + ((index * 7) % 21),
    valueAt(index),
  ]);

describe.each([200, 920, 5_420])("one message that fails every %i seconds", (seconds) => {
  const receives = 15;
  const end = (receives + 2) * seconds + 900;
  const statesWith = (alarm: string, samples: readonly Sample[]) =>
    statesOf(settingsOf(alarm, seconds), samples, end);

  test("fires KeepsFailing once, with and without other events", () => {
    const stuck = every(seconds, receives, (index) => index + 1);
    const others = every(60, end / 60, () => 1);
    expect(statesWith("KeepsFailing", stuck)).toEqual(["ALARM", "OK"]);
    expect(statesWith("KeepsFailing", [...stuck, ...others])).toEqual(["ALARM", "OK"]);
  });

  test.each(["ConsumerErrors", "ChainStopped", "ChainStopped-Mail"])("fires %s once", (alarm) => {
    const failures = every(seconds, receives, () => 1);
    expect(statesWith(alarm, failures)).toEqual(["ALARM", "OK"]);
  });
});

test("the alarms have the dashboard's URL, and the limits of its overview", () => {
  expect(settingsOf("Parked").alarmDescription).toContain("Dashboard: https://events.example.com ");
  const alarms = [settingsOf("QueueAge"), settingsOf("OldestPending")];
  expect(alarms.map(({ threshold }) => threshold)).toEqual([400, 300]);
  expect(settingsOf("SubscriberBehind-Mail")).toMatchObject({ metricName: "SubscriberBehind" });
});

describe("QueueAge", () => {
  /** @param queueAt the age and the number of delayed messages, for each minute of half an hour */
  function statesWith(queueAt: (minute: number) => [age: number, delayed: number]): string[] {
    const settings = settingsOf("QueueAge");
    const [{ expression = "" } = {}, ...inputs] = settings.metricQueries ?? [];
    const samples = every(60, 30, (minute) => {
      const [ApproximateAgeOfOldestMessage, ApproximateNumberOfMessagesDelayed] = queueAt(minute);
      const values = Object({ ApproximateAgeOfOldestMessage, ApproximateNumberOfMessagesDelayed });
      const named = inputs.map(({ id, metric }) => [id, values[metric?.metricName ?? ""]]);
      const IF = (condition: boolean, yes: number, no: number) => (condition ? yes : no);
      return runInNewContext(expression, { IF, ...Object.fromEntries(named) });
    });
    const { stat: statistic = "Sum", period = 0 } = inputs[0]?.metric ?? {};
    return statesOf({ ...settings, statistic, period }, samples, 3_600);
  }

  test("does not fire for a message that is delayed for 900 seconds", () => {
    const queueAt = (minute: number): [number, number] =>
      minute < 15 ? [60 * minute, 1] : [minute < 17 ? 905 : 0, 0];
    expect(statesWith(queueAt)).toEqual([]);
  });

  test("fires for ten minutes of waiting, and later if there are always delayed messages", () => {
    expect(statesWith((minute) => [minute < 10 ? 60 * minute : 0, 0])).toEqual(["ALARM", "OK"]);
    expect(statesWith((minute) => [60 * minute, 5])).toEqual(["ALARM", "OK"]);
  });
});

test("KeepsFailing allows four more receives for the quick retries", () => {
  const alarms = [true, false].map((isQuick) => settingsOf("KeepsFailing", 200, isQuick));
  expect(alarms.map(({ threshold }) => threshold)).toEqual([14, 10]);
});

test("WebhooksRefused fires for one request, and once for retries within an hour", () => {
  const settings = settingsOf("WebhooksRefused");
  expect(settings).toMatchObject({
    metricName: "WebhooksRefused",
    dimensions: { service: "webhook" },
  });
  expect(statesOf(settings, [[4_000, 1]], DAY)).toEqual(["ALARM", "OK"]);
  expect(
    statesOf(
      settings,
      every(3_000, 10, () => 1),
      DAY,
    ),
  ).toEqual(["ALARM", "OK"]);
});

test("OldestPending fires once for an event that the sweeper reads every 12.5 minutes", () => {
  const runs = every(60, 1_440, (run) => (run < 600 && run % 13 === 0 ? 60 * run : 0));
  expect(statesOf(settingsOf("OldestPending"), runs, DAY)).toEqual(["ALARM", "OK"]);
});

describe("a sweeper that skips a run now and then", () => {
  const runs = (valueAt: (run: number) => number) =>
    every(60, 1_440, valueAt).filter((_, run) => run % 7 !== 0);

  test.each(["OpenDeadLetters", "OpenUndelivered", "Parked"])("fires %s once", (alarm) => {
    const samples = runs((run) => Number(run < 600));
    expect(statesOf(settingsOf(alarm), samples, DAY)).toEqual(["ALARM", "OK"]);
  });

  test.each(["SubscriberStalled-Mail", "LostWork", "TaskFailing", "ActionNeeded"])(
    "fires %s once, although its metric exists only during the problem",
    (alarm) => {
      const samples = runs(() => 1).filter(([second]) => second > 600 && second < 6_000);
      expect(statesOf(settingsOf(alarm), samples, DAY)).toEqual(["ALARM", "OK"]);
    },
  );

  test("does not fire SweeperMissed until it stops", () => {
    const samples = runs(() => 1);
    expect(statesOf(settingsOf("SweeperMissed"), samples, DAY)).toEqual([]);
    expect(statesOf(settingsOf("SweeperMissed"), samples, 2 * DAY)).toEqual(["ALARM"]);
  });

  test.each(["DeadLetters", "Undelivered"])("fires %s once for each burst", (alarm) => {
    const settings = settingsOf(alarm);
    expect(settings).toMatchObject({ namespace: "Todoke", metricName: `New${alarm}` });
    const samples = runs((run) => Number(run % 720 < 15));
    expect(statesOf(settings, samples, DAY)).toEqual(["ALARM", "OK", "ALARM", "OK"]);
  });
});
