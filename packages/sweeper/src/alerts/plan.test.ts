import { buildCards } from "@todoke/i18n/format/cards";
import type { Overview } from "@todoke/operations/contract";
import { expect, test } from "vitest";
import { createAlertFormat } from "./message.ts";
import { type KnownCauses, planAlerts, withSent } from "./plan.ts";

const at = (minute: number) => new Date(minute * 60_000).toISOString();

/** @returns a function for each run of the sweeper, which returns the alerts of that run */
function createRuns(stored: KnownCauses = {}) {
  let problems = stored;
  return (change: object, hiddenGroups: Overview["groups"] = []): string[] => {
    // Only what the cards and the plan read.
    const overview = Object({
      causes: [],
      unanswered: [],
      groups: [],
      subscribers: [],
      sweeper: {},
      pipeline: {
        consumer: { state: "flowing", finished_at: at(1) },
        publishing: { state: "idle" },
      },
      backlog: { pending: { count: 0 } },
      ...change,
    }) as Overview;
    const cards = buildCards(
      overview,
      createAlertFormat({ name: "" }, () => 0),
    );
    const openGroups = new Map([...overview.groups, ...hiddenGroups].map((one) => [one.id, one]));
    const plan = planAlerts(problems, {
      overview,
      cards,
      openGroups,
      closedGroups: new Map(),
      missedGroups: new Map(),
      marked: [],
      unread: { dead_letter: false, undelivered: false },
      now: 0,
    });
    problems = plan.alerts.reduce(withSent, plan.problems);
    return plan.alerts.map(({ kind, subject }) => `${kind} ${subject}`);
  };
}

const consumer = (state: string, code?: string, severity?: string) => ({
  causes: code ? [{ code, severity }] : [],
  pipeline: { consumer: { state }, publishing: { state: "idle" } },
});
const stalled = consumer("stalled", "not_recording", "critical");
const behind = consumer("behind", "consumer_behind", "warning");

const letters = (lastMinute: number) => ({
  causes: [{ code: "dead_letters", severity: "warning" }],
  groups: [
    {
      id: "g",
      kind: "dead_letter",
      reason: "not_json",
      count: 1,
      first_at: at(0),
      last_at: at(lastMinute),
    },
  ],
});

test("what a single run sees, or does not see, sends nothing", () => {
  const run = createRuns();
  const runs = [stalled, {}, stalled, stalled, {}, stalled, stalled, {}, {}, {}];
  expect(runs.map((one) => run(one).join())).toEqual([
    ...["", "", "", "problem consumer", "", "", "", "", "over consumer", ""],
  ]);
});

test("a problem that gets worse is reported once more, if two runs agree", () => {
  const run = createRuns();
  const runs = [behind, behind, stalled, behind, stalled, stalled, behind, stalled, stalled];
  expect(runs.map((one) => run(one).length)).toEqual([0, 1, 0, 0, 0, 1, 0, 0, 0]);
});

test("a problem is not over without progress", () => {
  const run = createRuns();
  const waits = consumer("stalled", "awaiting_retry", "info");
  const runs = [stalled, stalled, waits, waits, consumer("unknown"), consumer("unknown")];
  expect(runs.flatMap((one) => run(one))).toEqual(["problem consumer"]);
});

test.each([
  { subject: "consumer", cause: { code: "not_recording", source: "dynamodb" } },
  { subject: "consumer", cause: { code: "load_failing", event_types: ["order.placed"] } },
  { subject: "consumer", cause: { code: "consumer_behind" } },
  { subject: "consumer", cause: { code: "consumer_paused" } },
  { subject: "subscriber Mail", cause: { code: "subscriber_failing", subscriber: "Mail" } },
  { subject: "subscriber Mail", cause: { code: "subscriber_missing", subscriber: "Mail" } },
])("$cause.code, which version 0.3 has reported, gets only its end", ({ subject, cause }) => {
  const severity = "warning";
  const run = createRuns({
    [subject]: { state: "reported", severity, title: "Of 0.3", href: "/", since: 0 },
  });
  const lasts = { causes: [{ ...cause, severity }] };
  expect([lasts, lasts, lasts, lasts].flatMap((one) => run(one))).toEqual([]);
  expect([run({}), run({}), run({})].flat()).toEqual([expect.stringMatching(`^over ${subject}`)]);
});

test("a group is over when it is resolved, not when others take its place on the overview", () => {
  const run = createRuns();
  expect([run(letters(0)), run(letters(1))].flat()).toEqual(["problem group g"]);
  const hidden = Object(letters(1).groups);
  expect([run({}, hidden), run({}, hidden), run(letters(1))].flat()).toEqual([]);
  expect([run({}), run({})].flat()).toEqual(["over group g"]);
});

test("failures are not over while a group has them that the overview has no room for", () => {
  const run = createRuns();
  const fails = consumer("behind", "load_failing", "warning");
  const hidden = Object(letters(1).groups);
  expect([run(fails), run(fails)].flat()).toEqual(["problem consumer#load"]);
  expect([run({}, hidden), run({}, hidden), run({}, hidden)].flat()).toEqual([]);
  expect([run({}), run({})].flat()).toEqual(["over consumer#load"]);
});

test("a stall is not over while an older group has its work, also after a pause of the consumer", () => {
  const run = createRuns();
  const paused = consumer("stalled", "consumer_paused", "warning");
  const older = Object([{ ...letters(1).groups[0], first_at: at(-600) }]);
  expect([stalled, stalled, paused, paused].flatMap((one) => run(one))).toEqual([
    "problem consumer",
  ]);
  expect([run({}, older), run({}, older), run({}, older)].flat()).toEqual([]);
  expect([run({}), run({})].flat()).toEqual(["over consumer#paused"]);
});

test.each([{ first_at: at(-600) }, { event_type: "other" }, { kind: "undelivered" }])(
  "the failures of one type do not wait for a group with %o",
  (change) => {
    const run = createRuns();
    const fails = {
      causes: [{ code: "load_failing", severity: "warning", event_types: ["paid"] }],
    };
    const others = Object([{ ...letters(1).groups[0], ...change }]);
    expect([fails, fails, {}, {}].flatMap((one) => run(one, others))).toEqual([
      "problem consumer#load paid",
      "over consumer#load paid",
    ]);
  },
);

test("new dead letters of an open group are reported again only after a pause of an hour", () => {
  const run = createRuns();
  const minutes = [0, 1, 50, 100, 150, 211, 212];
  expect(minutes.map((minute) => run(letters(minute)).length)).toEqual([0, 1, 0, 0, 0, 1, 0]);
});

test("a consumer that finds no commit gets one alert, and one when that is over", () => {
  const run = createRuns();
  const drops = consumer("flowing", "all_rolled_back", "warning");
  const runs = [drops, drops, drops, {}, {}];
  expect(runs.flatMap((one) => run(one))).toEqual(["problem rollbacks", "over rollbacks"]);
});

test("a dropped result is over only after a deploy, because a new sweeper does not probe for it", () => {
  const run = createRuns();
  const drops = consumer("flowing", "result_dropped", "critical");
  const [sameCode, deployed] = [{ deployed_at: at(-5) }, { deployed_at: at(5) }];
  const runs = [drops, drops, sameCode, sameCode, sameCode];
  expect(runs.flatMap((one) => run(one))).toEqual(["problem wrapper"]);
  expect([deployed, deployed].flatMap((one) => run(one))).toEqual(["over wrapper"]);
});
