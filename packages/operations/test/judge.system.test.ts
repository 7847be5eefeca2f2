// From plain facts to the page's first sentence and the alerts, without a browser or a server.

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { behindSeconds, limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { ProgressColumns } from "@todoke/core/ops/columns";
import { buildCards } from "@todoke/i18n/format/cards";
import { chooseOverviewHeading } from "@todoke/i18n/format/heading";
import { firesActionNeeded } from "@todoke/lambda/alarmed-causes";
import { Overview } from "@todoke/operations/contract";
import { type CauseCode, causeTable } from "@todoke/operations/contract/causes";
import { filterForRole } from "@todoke/operations/contract/visibility";
import { type Facts, NOT_PROBED } from "@todoke/operations/health/facts";
import { judgeOverview } from "@todoke/operations/health/rules/judge";
import { hasRecentLoss } from "@todoke/operations/health/rules/lost-work";
import type { Memory } from "@todoke/operations/health/rules/parts";
import type { RetryRow } from "@todoke/operations/retrying/rows";
import { buildAlertMessage, createAlertFormat } from "@todoke/sweeper/alerts/message";
import {
  buildFacts,
  buildMinute,
  buildQueueFacts,
  buildSweepRun,
  buildWaitRow,
  createAlerts,
} from "@todoke/testing/facts";
import { describe, expect, test } from "vitest";

const MINUTE = 60_000;
const BEGAN = Date.parse("2026-05-20T09:00:00Z");
const NOW = BEGAN + 10 * MINUTE;
const began = isoTime(BEGAN);

type Change = (now: number) => Partial<Facts>;
type Queue = typeof buildQueueFacts;

const inConsumer =
  (queue: Queue): Change =>
  (now) =>
    buildFacts(now, { consumer: queue(now) });
const inMail =
  (queue: Queue): Change =>
  (now) =>
    buildFacts(now, { mail: queue(now) });

const aged =
  (seconds: number): Queue =>
  (now) =>
    buildQueueFacts(now, {
      waiting: 50,
      oldest: { at: now - seconds * 1_000, ageSeconds: seconds },
    });
const stalled: Queue = (now) => ({ ...aged(600)(now), report: { finished_at: 1 } });
const retrying =
  (reason: RetryRow["reason"]): Queue =>
  (now) => {
    const row: RetryRow = {
      id: "m",
      message_id: "m",
      event_type: "order.placed",
      reason,
      error: "TypeError: no price",
      attempts: 5,
      first_at: began,
      failing_since: reason === "not_yet" ? undefined : began,
      last_at: isoTime(now),
      next_at: isoTime(now + MINUTE),
      deadline: isoTime(now + 60 * MINUTE),
    };
    return buildQueueFacts(now, { rows: [row] });
  };

const pausing =
  (reason: RetryRow["reason"]): Queue =>
  (now) => {
    const rows = retrying(reason)(now).content?.retries.rows ?? [];
    return buildQueueFacts(now, {
      rows: rows.map((row) => ({ ...row, paused_until: row.next_at })),
    });
  };

/** At `NOW`, they have waited so many of their 60 minutes. */
const waiting =
  (length: number, minutes: number, change: Partial<RetryRow> = {}): Queue =>
  (now) => {
    const rows = Array.from({ length }, (_, index) =>
      buildWaitRow(now, `m${index}`, NOW - minutes * MINUTE + index * 1_000),
    );
    return buildQueueFacts(now, { rows: rows.map((row) => ({ ...row, ...change })) });
  };

const refusals = {
  webhook: "stripe",
  reason: "wrong_signature",
  count: 12,
  since: BEGAN,
  last_at: BEGAN,
  accepted_at: 0,
  since_accepted: 12,
  is_mixed: false,
  is_over: false,
  returns: 0,
  sweeps_left: 0,
  minutes: [],
};
const count = (count: number) => ({ count, capped: false });
const backlog = { pending: count(3), stale: count(3), parked: count(0), oldest_at: began };
const sweeper = (change: Partial<Facts["sweeper"]>) => ({
  sweeper: { flag: undefined, runs: [], intervalSeconds: 60, ...change },
});
const group = {
  id: "g",
  reason: "not_json",
  count: 2,
  first_at: began,
  last_at: began,
  latest_message_id: "m",
  ongoing: false,
};
const tenMinutes = (now: number, counts: object) =>
  Array.from({ length: 10 }, (_, index) => buildMinute(now - (9 - index) * MINUTE, counts));

const lostRows = {
  code: "late_write",
  text: "load() has started a write to DynamoDB that it does not await",
  event_type: "order.paid",
  first_at: began,
  last_at: began,
  ttl: NOW / 1_000 + 31 * 86_400,
};
const definitions = {
  reported_at: began,
  types: [{ type: "order.paid", aliases: ["order.settled"], has_notification: true, since: began }],
};
/** Mail's last report. It is newer than the definition. */
const mailReports =
  (report: ProgressColumns): Change =>
  (now) => {
    const usual = { handlers: ["order.settled"], handlers_at: now };
    const mail = buildQueueFacts(now, {}, { report: { finished_at: now, ...usual, ...report } });
    return { ...buildFacts(now, { mail }), definitions };
  };
const mailFilters: Change = (now) => {
  const mail = buildQueueFacts(
    now,
    {},
    { report: { finished_at: now, handlers: ["order.settled"] } },
  );
  const { topic, ...facts } = buildFacts(now, { mail });
  const subscriptions = topic?.subscriptions.map((one) => ({ ...one, types: ["order.settled"] }));
  return {
    ...facts,
    definitions,
    topic: { inboxes: ["MailInbox"], subscriptions: subscriptions ?? [] },
  };
};

/** The subjects are stored, so they must not change. Without one, there is no alert. */
const examples: [code: CauseCode, change: Change, title: string, subject?: string][] = [
  ["not_recording", inConsumer(stalled), "The consumer is stalled", "consumer"],
  [
    "not_recording",
    inConsumer(retrying("throttled")),
    "DynamoDB has refused writes since 09:00:00",
    "consumer#dynamodb",
  ],
  [
    "not_recording",
    (now) => ({ minutes: tenMinutes(now, { recorded: 9, failed_postgres: 1 }) }),
    "Postgres fails again and again",
    "consumer#postgres",
  ],
  [
    "consumer_paused",
    () => ({ consumer: { state: "paused", pause: { by: "Aoi", at: began, reason: "" } } }),
    "Aoi paused the consumer at 09:00:00",
    "consumer#paused",
  ],
  [
    "dev_not_running",
    () => ({ probed: { ...NOT_PROBED, isDevStopped: true } }),
    "sst dev is not running",
    "consumer#paused",
  ],
  [
    "result_dropped",
    () => ({ probed: { ...NOT_PROBED, dropsResult: true } }),
    "A wrapper drops the consumer's result",
    "wrapper",
  ],
  [
    "all_ignored",
    (now) => ({
      deployedAt: began,
      minutes: tenMinutes(now, { ignored: 5 }),
      aroundDeploy: { hourBefore: { recorded: 50, ignored: 50 }, lastRecordedAt: began },
    }),
    "All events are ignored",
    "ignored",
  ],
  [
    "all_rolled_back",
    () => ({ rolledBackSince: began }),
    "All events sent with tx are dropped as rolled back",
    "rollbacks",
  ],
  [
    "no_database",
    inConsumer(retrying("no_database")),
    "The consumer cannot check events that were sent with tx",
    "consumer#database",
  ],
  [
    "commit_unknown",
    inConsumer(retrying("commit_unknown")),
    "Events wait because their producer has another database or schema",
    "consumer#commits",
  ],
  [
    "awaiting_retry",
    (now) => ({
      ...inConsumer(stalled)(now),
      probed: { ...NOT_PROBED, recovered: { dynamodb: isoTime(now) } },
    }),
    "Events can be recorded again",
  ],
  [
    "not_announcing",
    (now) => ({
      backlog,
      publishFailure: { since: began, failed_at: isoTime(now), error: "KMSDisabled" },
    }),
    "SNS has refused notifications since 09:00:00",
    "publishing",
  ],
  [
    "subscriber_missing",
    (now) => ({
      queues: [buildQueueFacts(now)],
      topic: { subscriptions: [], inboxes: ["shop-dev-MailInboxTable-abc"] },
    }),
    "Mail has lost its subscription",
    "subscriber Mail#missing",
  ],
  ["subscriber_stalled", inMail(stalled), "Mail is stalled", "subscriber Mail"],
  ["consumer_behind", inConsumer(aged(600)), "The consumer is behind by 10m", "consumer#behind"],
  [
    "sweeper_failing",
    (now) => sweeper({ runs: [buildSweepRun(now, { status: "failed" })] }),
    "The sweeper fails",
    "sweeper",
  ],
  [
    "sweeper_late",
    () => sweeper({ runs: [buildSweepRun(BEGAN)] }),
    "The sweeper has not run since 09:00:00",
  ],
  [
    "sweeper_paused",
    () => sweeper({ flag: { paused: true, paused_by: "Aoi", paused_at: began } }),
    "Aoi paused the sweeper at 09:00:00",
    "sweeper",
  ],
  [
    "catching_up",
    (now) => ({ backlog, newestRows: [{ sent_at: isoTime(now) }] }),
    "Catching up: 3 notifications left, about 1m",
  ],
  ["subscriber_behind", inMail(aged(600)), "Mail is behind by 10m", "subscriber Mail#behind"],
  [
    "load_failing",
    inConsumer(retrying("load_failed")),
    "load() of order.placed has been failing since 09:00:00",
    "consumer#load order.placed",
  ],
  [
    "subscriber_failing",
    inMail(retrying("handler_failed")),
    "Mail has been failing since 09:00:00",
    "subscriber Mail#failing",
  ],
  [
    "parked",
    () => ({ backlog: { pending: count(0), stale: count(0), parked: count(2) } }),
    "Publishing has stopped for 2 events",
    "stopped",
  ],
  [
    "dead_letters",
    () => ({ deadLetters: { count: 2, reasons: [] }, groups: [{ ...group, kind: "dead_letter" }] }),
    "2 messages failed",
    "group g",
  ],
  [
    "undelivered",
    () => ({
      undelivered: { stored: 2, queued: 1 },
      groups: [{ ...group, kind: "undelivered", subscriber: "Mail" }],
    }),
    "Mail has not handled 2 notifications",
    "group g",
  ],
  [
    "webhook_refused",
    (now) => ({ webhooks: { read_at: now, refusals: [refusals] } }),
    "The webhook stripe refuses requests: wrong signature",
    "webhook#refused stripe wrong_signature",
  ],
  [
    "webhooks_unknown",
    () => ({
      webhooks: { read_at: BEGAN, refusals: [], failure: { since: BEGAN, error: "AccessDenied" } },
    }),
    "Refused webhooks cannot be checked",
    "metrics",
  ],
  [
    "type_ignored",
    () => ({
      ignoredTypes: [
        {
          event_type: "stripe.invoice.paid",
          count: 15,
          since: BEGAN,
          last_at: BEGAN,
          handled_at: 1,
        },
      ],
    }),
    "Events of type stripe.invoice.paid are no longer recorded",
    "type#ignored stripe.invoice.paid",
  ],
  [
    "not_yet",
    inConsumer(waiting(12, 58)),
    "12 order.paid events have used over half of the waiting time",
    "wait#late order.paid",
  ],
  [
    "not_yet",
    inMail(waiting(3, 31)),
    "3 order.paid events have used over half of the waiting time in Mail",
    "wait Mail#late order.paid",
  ],
  [
    "lost_work",
    () => ({ lostWork: [lostRows] }),
    "The consumer has doubled work for order.paid",
    "warning#lost late_write order.paid",
  ],
  [
    "lost_work",
    () => ({ lostWork: [{ ...lostRows, code: "once_repeated", subscriber: "Mail" }] }),
    "Mail has lost work for order.paid",
    "warning Mail#lost once_repeated order.paid",
  ],
  [
    "subscriber_failing",
    inMail(pausing("handler_failed")),
    "Mail has asked for a pause",
    "subscriber Mail#failing",
  ],
  [
    "load_failing",
    inConsumer(pausing("load_failed")),
    "load() of order.placed has asked for a pause",
    "consumer#load order.placed",
  ],
  [
    "timers_waiting",
    (now) => {
      const timers = { waiting: { reason: "consumer_behind", since: began } } as const;
      return { sweeper: { ...buildFacts(now).sweeper, flag: { timers } } };
    },
    "Timers are waiting",
  ],
  [
    "timers_broken",
    (now) => {
      const times = {
        first_due_at: isoTime(now + 86_400_000),
        found_at: began,
        checked_at: isoTime(now),
      };
      const broken = [{ event_type: "invoice.due", reason: "schema_failed", count: 6, ...times }];
      const timer_check = { deployed_at: began, broken };
      return { sweeper: { ...buildFacts(now).sweeper, flag: { timer_check } } };
    },
    "Waiting timers of invoice.due will become dead letters",
    "timers#broken schema_failed invoice.due",
  ],
  [
    "task_failing",
    (now) => {
      const jobs = { since: began, failed_at: isoTime(now), error: "AccessDeniedException: No" };
      return { sweeper: { ...buildFacts(now).sweeper, flag: { failed_tasks: { jobs } } } };
    },
    "The sweeper's task “jobs” keeps failing",
    "task#failing jobs",
  ],
  ["type_missed", mailFilters, "Mail misses order.paid events", "handlers Mail#missed order.paid"],
  [
    "checking_missed",
    () => ({ unfinishedChecks: ["Mail"] }),
    "Mail may have missed more notifications",
  ],
  [
    "sent_again",
    inMail((now) =>
      buildQueueFacts(now, { in_flight: 2 }, { report: { finished_at: 1 }, resentAt: now }),
    ),
    "Notifications were sent to Mail again",
  ],
  ["alerts_failing", () => ({ alertError: "Slack answered 404" }), "Alerts cannot be sent"],
  ["consumer_slow", inConsumer(aged(120)), "Some events have waited 2m for the consumer"],
  ["subscriber_slow", inMail(aged(120)), "Some notifications have waited 2m for Mail"],
  [
    "not_yet",
    inConsumer(retrying("not_yet")),
    "Events of type order.placed wait for something that has not arrived",
  ],
];

const factsOf = (change: Change, now = NOW): Facts => ({ ...buildFacts(now), ...change(now) });

function pageOf(change: Change, language: "en" | "ja" = "en", memory: Memory = {}) {
  const { overview } = judgeOverview(factsOf(change), memory);
  const format = createAlertFormat({ name: "", language }, () => NOW);
  const cards = buildCards(overview, format);
  const { verdict, why } = chooseOverviewHeading(overview, cards, format);
  return { overview, cards, heading: why ? `${verdict} ${why}` : verdict };
}

/** Runs the sweeper three times for each change. @returns the alerts of each change */
function alertsOf(changes: readonly Change[], alert = createAlerts()): string[] {
  let memory: Memory = {};
  return changes.map((change, index) =>
    [0, 1, 2]
      .flatMap((run) => {
        const now = NOW + (3 * index + run) * MINUTE;
        const result = judgeOverview(factsOf(change, now), memory);
        memory = result.memory;
        return alert(result.overview, now).map(({ kind, subject }) => `${kind} ${subject}`);
      })
      .join(),
  );
}

const healthy: Change = () => ({});
const frozenCopy = <T>(value: T): T =>
  JSON.parse(JSON.stringify(value), (_, one) => Object.freeze(one));

describe.each(examples)("%s", (code, change, title, subject) => {
  test("has one card, in both languages", () => {
    expect(pageOf(change).cards).toMatchObject([{ cause: { code }, title }]);
    expect(pageOf(change, "ja").cards[0]?.title).toMatch(/\p{Script=Hiragana}/u);
  });

  test(subject ? "has one alert and one end, also across an upgrade" : "has no alert", () => {
    // Only a deploy fixes a wrapper.
    const fixed: Change =
      code === "result_dropped" ? (now) => ({ deployedAt: isoTime(now) }) : healthy;
    const alerts = alertsOf([change, fixed]);
    if (subject === undefined) return expect(alerts).toEqual(["", ""]);
    expect(alerts).toEqual([`problem ${subject}`, `over ${subject}`]);
    const open = createAlerts({
      [subject]: { state: "reported", severity: "critical", title, href: "/", since: BEGAN },
    });
    expect(alertsOf([change, fixed], open)).toEqual(["", `over ${subject}`]);
  });

  test("is judged the same from a frozen copy in JSON", () => {
    const { memory } = judgeOverview(factsOf(change), {});
    const later = factsOf(change, NOW + MINUTE);
    expect(judgeOverview(frozenCopy(later), frozenCopy(memory))).toEqual(
      judgeOverview(later, memory),
    );
  });
});

test.each<[string, Change, string[]]>([
  ["it has run since the rename", mailReports({}), ["type_missed"]],
  ["it may have been deployed since its report", mailReports({ handlers_at: BEGAN - MINUTE }), []],
  [
    "a deploy has removed both names from its types",
    (now) => {
      const { topic = expect.unreachable() } = buildFacts(now);
      const subscriptions = topic.subscriptions.map((one) => ({ ...one, types: ["other"] }));
      return { ...mailReports({})(now), topic: { ...topic, subscriptions } };
    },
    [],
  ],
  [
    "it filters out the type",
    (now) => ({ ...mailFilters(now), deployedAt: began }),
    ["type_missed"],
  ],
  [
    "the consumer has not run since the deploy of its filter",
    (now) => ({ ...mailFilters(now), deployedAt: new Date(BEGAN + 1).toISOString() }),
    [],
  ],
  [
    "only the subscriber has run since the deploy",
    (now) => ({
      ...mailReports({ handlers_at: BEGAN + 2 })(now),
      deployedAt: new Date(BEGAN + 1).toISOString(),
    }),
    [],
  ],
  [
    "neither has run since the deploy",
    (now) => ({
      ...mailReports({ handlers_at: BEGAN })(now),
      deployedAt: new Date(BEGAN + 1).toISOString(),
    }),
    ["type_missed"],
  ],
  ["its `on` is a function", mailReports({ handlers: null }), []],
  ["its function has several subscribers", mailReports({ created: ["I/a", "I/b"] }), []],
  [
    "the consumer has never run",
    (now) => ({ ...mailReports({})(now), definitions: undefined }),
    [],
  ],
  [
    "another component has a subscriber on the topic",
    (now) => {
      const { topic = expect.unreachable() } = buildFacts(now);
      return { ...mailReports({})(now), topic: { ...topic, hasOtherComponent: true } };
    },
    [],
  ],
])("a subscriber handles only an alias, and %s", (_, change, codes) => {
  expect(pageOf(change).overview.causes.map(({ code }) => code)).toEqual(codes);
});

test("each cause has an example, and so a rule", () => {
  expect(new Set(examples.map(([code]) => code))).toEqual(new Set(Object.keys(causeTable)));
});

test("only the causes that no alert can report need action without one", () => {
  const silent = examples.filter(
    ([, change, , subject]) => !subject && pageOf(change).heading.startsWith("Action needed"),
  );
  expect(silent.map(([code]) => code)).toEqual(["sweeper_late", "alerts_failing"]);
});

test("what needs action and has no alarm of its own fires ActionNeeded", () => {
  const firing = examples.filter(([, one]) => pageOf(one).overview.causes.some(firesActionNeeded));
  expect(new Set(firing.map(([code]) => code))).toEqual(
    new Set([
      ...["all_ignored", "type_ignored", "all_rolled_back", "no_database", "commit_unknown"],
      ...["type_missed", "subscriber_missing", "not_yet", "sweeper_paused"],
      ...["webhooks_unknown", "alerts_failing", "result_dropped", "timers_broken"],
      // Only the fault that recurs, and the pause.
      ...["not_recording", "load_failing"],
    ]),
  );
});

test("lost work alerts again, and fires its alarm again, only after a quiet hour or a mark", () => {
  const alert = createAlerts();
  const warnings = [0, 50, 100, 159, 230, 240];
  const [alerts, alarm]: [string[], number[]] = [[], []];
  let row: Facts["lostWork"][number] = lostRows;
  for (let minute = 0; minute < 260; minute++) {
    const now = NOW + minute * MINUTE;
    if (minute === 240 || minute === 250) row = { ...row, fixed_up_to: row.last_at };
    if (warnings.includes(minute)) row = { ...row, last_at: isoTime(now) };
    const facts = { ...buildFacts(now), lostWork: [row] };
    alerts.push(
      ...alert(judgeOverview(facts, {}).overview, now).map(({ kind }) => `${minute} ${kind}`),
    );
    if (hasRecentLoss(facts) !== (alarm.length % 2 === 1)) alarm.push(minute);
  }
  expect(alerts).toEqual(["1 problem", "230 problem", "240 problem", "251 over"]);
  // The minutes in which it fires and ends.
  expect(alarm).toEqual([0, 219, 230, 250]);
});

test("a stored subject leads to one part and one evidence of its end", () => {
  const rules = Object.values(causeTable).flatMap(({ part, alert }) =>
    alert === "never" || alert.about === "group" ? [] : { ...alert, part },
  );
  for (const [key, same] of Map.groupBy(rules, ({ about, name }) => `${about}#${name}`)) {
    expect(key).toMatch(/^\w+#\w+$/);
    for (const rule of same) expect(rule).toEqual(same[0]);
  }
});

const withoutQueue: Change = (now) => ({
  ...buildFacts(now, { consumer: buildQueueFacts(now, {}, { content: undefined }) }),
  unanswered: ["SQS"],
});
const withoutTopic: Change = (now) => ({
  queues: [buildQueueFacts(now)],
  topic: undefined,
  unanswered: ["SNS"],
});
const withoutProbe: Change = () => ({ probed: { ...NOT_PROBED, isKnown: false } });
const mailUnread = inMail((now) => buildQueueFacts(now, {}, { content: undefined }));

test.each([
  ["No problems.", healthy],
  ["State unknown. SQS does not answer.", withoutQueue],
  ["State unknown. SNS does not answer.", withoutTopic],
  ["State unknown. Lambda does not answer.", withoutProbe],
  ["State unknown. There are no current figures for Mail.", mailUnread],
])("the heading says: %s", (heading, change) => {
  expect(pageOf(change).heading).toBe(heading);
});

test("the heading says what to do about a subscriber that reports no progress", () => {
  const silent = inMail((now) => buildQueueFacts(now, { waiting: 5 }, { report: undefined }));
  let memory: Memory = {};
  for (let seconds = 120; seconds > 0; seconds -= 10)
    ({ memory } = judgeOverview(factsOf(silent, NOW - seconds * 1_000), memory));
  expect(pageOf(silent, "en", memory).heading).toBe(
    "State unknown. Notifications wait for Mail, and it reports no progress. Check its log.",
  );
});

test.each<[string, Change, Overview["retrying"]]>([
  ["none", healthy, { count: 0, capped: false }],
  ["twelve waits", inConsumer(waiting(12, 1)), { count: 12, capped: false }],
  ["no answer of SQS", withoutQueue, undefined],
  ["no answer of SNS", withoutTopic, undefined],
  ["no answer for a subscriber", mailUnread, undefined],
])("the count of retrying events with %s", (_, change, count) => {
  expect(pageOf(change).overview.retrying).toEqual(count);
});

test("the consumer's and the subscribers' retrying events are counted apart", () => {
  const countsOf = (change: Change) => {
    const { consumer, subscribers } = pageOf(change).overview.retrying_by ?? {};
    return [consumer?.count, subscribers?.count];
  };
  expect(countsOf(inConsumer(waiting(12, 1)))).toEqual([12, 0]);
  expect(countsOf(inMail(waiting(12, 1)))).toEqual([0, 12]);
  expect(countsOf(withoutTopic)).toEqual([0, undefined]);
});

test("a stall is not over while its part is unknown, or only its queue is empty", () => {
  const emptied: Queue = (now) => buildQueueFacts(now, {}, { report: { finished_at: 1 } });
  expect(
    alertsOf([inConsumer(stalled), withoutQueue, inConsumer(emptied), withoutProbe, healthy]),
  ).toEqual(["problem consumer", "", "", "", "over consumer"]);
  expect(alertsOf([inMail(stalled), withoutTopic, mailUnread, inMail(emptied), healthy])).toEqual([
    "problem subscriber Mail",
    "",
    "",
    "",
    "over subscriber Mail",
  ]);
});

test("a problem is not over while the same events still fail, although a healthy one has passed", () => {
  const failing =
    (finishedAt: (now: number) => number): Queue =>
    (now) => {
      const [row] = retrying("load_failed")(now).content?.retries.rows ?? [];
      const rows = ["a", "b", "c"].map((id) => ({
        ...Object(row),
        id,
        message_id: id,
        failing_since: isoTime(NOW),
      }));
      return buildQueueFacts(now, { rows }, { report: { finished_at: finishedAt(now) } });
    };
  const afterOne = inConsumer(failing((now) => now));
  expect(pageOf(afterOne).cards).toMatchObject([
    { effect: "3 events have failed and will be retried. " },
  ]);
  expect(alertsOf([inConsumer(failing(() => 0)), afterOne, healthy])).toEqual([
    "problem consumer#load order.placed",
    "",
    "over consumer#load order.placed",
  ]);
});

test("the same failures have one alert, although they need no action at times", () => {
  const failing = inConsumer(retrying("load_failed"));
  const calm = inConsumer(
    waiting(1, 10, {
      reason: "load_failed",
      event_type: "order.placed",
      failing_since: began,
      last_at: began,
    }),
  );
  expect(alertsOf([failing, ...Array(7).fill(calm), failing]).join("")).toBe(
    "problem consumer#load order.placed",
  );
});

test.each([
  ["consumer#load order.placed", inConsumer(retrying("load_failed")), "dead_letter"],
  ["subscriber Mail#failing", inMail(retrying("handler_failed")), "undelivered"],
] as const)("%s is not over when SQS has given up on its events", (subject, failing, kind) => {
  const moved = { ...group, kind, event_type: "order.placed" };
  const givenUp: Change = () => ({
    groups: [
      kind === "undelivered"
        ? { ...moved, reason: "subscriber_failed", subscriber: "Mail" }
        : { ...moved, reason: "too_many_receives" },
    ],
  });
  expect(alertsOf([failing, givenUp, healthy])).toEqual([
    `problem ${subject}`,
    "",
    `over ${subject}`,
  ]);
});

describe("one pending event, while others are sent", () => {
  const pending =
    (seconds: number, change: Partial<Facts> = {}, backlog = {}): Change =>
    (now) => ({
      backlog: {
        pending: count(1),
        stale: count(0),
        parked: count(0),
        oldest_at: isoTime(NOW - seconds * 1_000),
        ...backlog,
      },
      newestRows: [{ sent_at: isoTime(now) }],
      ...change,
    });
  const refused = (seconds: number) => {
    const at = isoTime(NOW - seconds * 1_000);
    return { publishFailure: { since: at, failed_at: at, error: "InternalError" } };
  };
  const [wait, fine] = ["No action needed yet.", "No problems."];

  test.each([
    ["SNS has just refused it", pending(2, refused(1)), wait],
    ["SNS has refused it a while ago", pending(40, refused(39)), wait],
    ["SNS has refused the sweeper", pending(90, {}, { last_error: "InternalError" }), wait],
    ["it is overdue", pending(70, {}, { stale: count(1) }), wait],
    ["it is being published", pending(1), fine],
    ["SNS has refused an earlier event", pending(1, refused(30)), fine],
  ])("%s", (_, change, heading) => {
    expect(pageOf(change).heading).toBe(heading);
  });

  test("a stopped event that is pending again is not over until it is sent", () => {
    const stopped: Change = () => ({
      backlog: { pending: count(0), stale: count(0), parked: count(1) },
    });
    const again = pending(-2 * 60, {}, { last_error: "InternalError" });
    expect(alertsOf([stopped, again, healthy])).toEqual(["problem stopped", "", "over stopped"]);
  });
});

describe("on FIFO, an event holds back 20 messages", () => {
  const holding =
    (reason: RetryRow["reason"]): Queue =>
    (now) => {
      const [row = expect.unreachable()] = retrying(reason)(now).content?.retries.rows ?? [];
      const first = { ...row, event_id: "O-1", message_group_id: "K-0815", error: "Error: 502" };
      const behind = Array.from({ length: 9 }, (_, index) => ({
        ...buildWaitRow(now, `m${index}`, BEGAN),
        reason: "behind_a_failure" as const,
        message_group_id: "K-0815",
      }));
      return buildQueueFacts(now, { rows: [first, ...behind], waiting: 11 }, { isFifo: true });
    };
  const counts =
    "Up to 20 later messages wait. Retrying lists 10 of the 21 in the queue: SQS has not delivered the others yet. ";

  test.each([
    ["load_failed", inConsumer],
    ["no_database", inConsumer],
    ["commit_unknown", inConsumer],
    ["throttled", inConsumer],
    ["not_yet", inConsumer],
    ["handler_failed", inMail],
  ] as const)("with %s, only operators are told the group", (reason, where) => {
    const { overview, cards } = pageOf(where(holding(reason)));
    expect(cards[0]?.effect).toContain(`Event O-1 holds back the message group K-0815. ${counts}`);
    expect(cards[0]?.advice).not.toContain("other events continue");
    const format = createAlertFormat({ name: "" }, () => NOW);
    const [card] = buildCards(filterForRole(Overview, overview, "viewer"), format);
    expect(card?.effect).toContain(`1 message group is held back. ${counts}`);
  });

  const LIMIT = behindSeconds(limits.visibilitySeconds);

  test.each([
    [LIMIT + 10, "load_failing"],
    [30, "consumer_behind"],
  ])("when the queue is behind, a failure of %i seconds gives the alert of %s", (seconds, code) => {
    const ageSeconds = LIMIT + 10;
    const failing_since = isoTime(NOW - seconds * 1_000);
    const row = {
      ...buildWaitRow(NOW - 20_000, "m", NOW - seconds * 1_000),
      reason: "load_failed" as const,
      message_group_id: "K-0815",
      failing_since,
    };
    const oldest = { at: NOW - ageSeconds * 1_000, ageSeconds };
    const queue = buildQueueFacts(NOW, { rows: [row], waiting: 20, oldest }, { isFifo: true });
    const { causes } = pageOf(inConsumer(() => queue)).overview;
    expect(causes.filter(({ severity }) => severity !== "info")).toMatchObject([{ code }]);
  });
});

test.each(examples)("the alert of %s has no line without content, and one start", (_, change) => {
  const alert = createAlerts();
  const format = createAlertFormat({ name: "" }, () => NOW);
  const { overview } = pageOf(change);
  const causes = overview.causes.map((cause) => ({ ...cause, error: "Error" }));
  for (const one of [NOW, NOW].flatMap((now) => alert({ ...overview, causes }, now))) {
    const { lines } = buildAlertMessage(one, { name: "" }, format);
    expect(lines).not.toContain("Error");
    expect(lines.at(-1)).not.toContain("Since");
  }
});

describe("a wait", () => {
  const late = inConsumer(waiting(12, 31));
  const [problem, over] = ["problem wait#late order.paid", "over wait#late order.paid"];

  test.each([
    [58, "Action needed.", "12 events wait. First deadline: 09:12:00 (in 2m). "],
    [29, "No action needed yet.", "12 events wait. First deadline: 09:41:00 (in 31m). "],
  ])("of %i minutes has its count and its first deadline", (minutes, verdict, effect) => {
    const { cards, heading } = pageOf(inConsumer(waiting(12, minutes)));
    expect([heading, cards[0]?.effect]).toEqual([verdict, effect]);
  });

  test.each([
    ["two events", waiting(2, 58), ["info"]],
    ["an outage, which does not count", waiting(12, 40, { waiting_since: began }), ["info"]],
    ["no attempt since half of the time", waiting(12, 31, { last_at: began }), ["info"]],
    ["a missing row, early", waiting(12, 1, { reason: "row_missing" }), []],
    ["a missing row, late", waiting(12, 31, { reason: "row_missing" }), ["warning"]],
    ["an open transaction", waiting(12, 31, { reason: "not_committed" }), ["warning"]],
  ])("with %s", (_, queue, severities) => {
    expect(pageOf(inConsumer(queue)).cards.map(({ cause }) => cause.severity)).toEqual(severities);
  });

  test("on FIFO counts the events that it holds back", () => {
    const holding =
      (message_group_id: string): Queue =>
      (now) => {
        const first = { ...buildWaitRow(now, "a", NOW - 31 * MINUTE), message_group_id: "G" };
        const behind = ["b", "c"].map(
          (id): RetryRow => ({
            ...first,
            id,
            message_id: id,
            message_group_id,
            reason: "behind_a_failure",
          }),
        );
        return buildQueueFacts(now, { rows: [first, ...behind] }, { isFifo: true });
      };
    expect(["G", "other"].flatMap((name) => alertsOf([inMail(holding(name))]))).toEqual([
      "problem wait Mail#late order.paid",
      "",
    ]);
  });

  test("is not over while a late one is left, or its queue is unknown", () => {
    const changes = [late, inConsumer(waiting(1, 31)), withoutQueue, inConsumer(waiting(5, 0))];
    expect(alertsOf(changes)).toEqual([problem, "", "", over]);
    expect(alertsOf([inMail(waiting(3, 31)), mailUnread]).at(-1)).toBe("");
  });

  const ended: Change = () => ({
    deadLetters: { count: 2, reasons: [] },
    groups: [{ ...group, kind: "dead_letter", reason: "not_yet", event_type: "order.paid" }],
  });

  test("that has ended as a dead letter is over only when that is closed", () => {
    expect(alertsOf([late, ended, healthy])).toEqual([
      problem,
      "problem group g",
      `over group g,${over}`,
    ]);
  });

  test("has an alert although one earlier wait is still late", () => {
    expect(alertsOf([late, ...Array(6).fill(inConsumer(waiting(1, 31))), late]).at(-1)).toBe(
      problem,
    );
  });

  test("has an alert although the dead letters of earlier ones are still open", () => {
    const again: Change = (now) => ({ ...late(now), ...ended(now) });
    expect(alertsOf([late, ...Array(6).fill(ended), again]).at(-1)).toBe(problem);
  });
});

describe("the heading and the picture say the same", () => {
  test.each([
    [2, "No action needed yet.", true],
    [6, "Action needed.", undefined],
  ])("when SNS has been down for %i minutes", (minutes, verdict, recovering) => {
    const since = isoTime(NOW - minutes * MINUTE);
    const down: Change = (now) => ({
      backlog: { ...backlog, oldest_at: since },
      publishFailure: { since, failed_at: isoTime(now), error: "ServiceUnavailable" },
    });
    const { memory } = judgeOverview(factsOf(down, NOW - MINUTE), {});
    const { overview, heading } = pageOf(down, "en", memory);
    const { publishing } = overview.pipeline;
    expect([heading, publishing.state, publishing.recovering]).toEqual([
      verdict,
      "stalled",
      recovering,
    ]);
  });

  test.each(examples)("with %s", (_, change) => {
    const { overview, heading } = pageOf(change);
    const { consumer, publishing } = overview.pipeline;
    const needAction = heading.startsWith("Action needed");
    for (const part of [consumer, publishing, overview.subscribers?.[0]?.progress]) {
      const isLate = part?.state === "stalled" || part?.state === "behind";
      expect(Boolean(part?.recovering)).toBe(isLate && !needAction);
    }
  });
});

test("no file of rules/ waits, reads a clock or has a client", () => {
  const files = globSync(join(import.meta.dirname, "../src/health/rules/*.ts"));
  expect(files.length).toBeGreaterThan(5);
  const impure =
    /\b(async|await|Promise|Date\.now|Math\.random|\w+Context)\b|new Date\(\)|@aws-sdk|\/read\//;
  expect(files.filter((file) => impure.test(readFileSync(file, "utf8")))).toEqual([]);
});
