// Test inputs for `judgeOverview`, which decides the overview's problems from facts about the system.
// `createAlerts` gives the alerts for such an overview.
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { SweepRun } from "@todoke/core/ops/sweeper-runs";
import { counterNames } from "@todoke/core/telemetry/counters";
import { buildCards } from "@todoke/i18n/format/cards";
import * as c from "@todoke/operations/contract";
import { filterForRole } from "@todoke/operations/contract/visibility";
import { type Facts, NOT_PROBED } from "@todoke/operations/health/facts";
import type { QueueContent, QueueFacts } from "@todoke/operations/retrying/queue-facts";
import type { RetryRow } from "@todoke/operations/retrying/rows";
import { createAlertFormat } from "@todoke/sweeper/alerts/message";
import { type KnownCauses, planAlerts, type Seen, withSent } from "@todoke/sweeper/alerts/plan";

const zeros = Object.fromEntries(counterNames.map((name) => [name, 0])) as c.Figures;

export const buildMinute = (time: number, counts: Partial<c.Figures> = {}) => ({
  at: isoTime(time - (time % 60_000)),
  ...zeros,
  ...counts,
});

export const buildSweepRun = (time: number, change: Partial<SweepRun> = {}): SweepRun => ({
  id: "run",
  trigger: "schedule",
  status: "done",
  started_at: isoTime(time),
  duration_ms: 1,
  scanned: 0,
  claimed: 0,
  sent: 0,
  failed: 0,
  parked: 0,
  remaining: 0,
  oldest_pending_seconds: 0,
  ...change,
});

/** An event that has just thrown `NotYet` again. It may wait an hour. */
export const buildWaitRow = (now: number, id: string, since: number): RetryRow => ({
  id,
  message_id: id,
  event_type: "order.paid",
  reason: "not_yet",
  attempts: 5,
  first_at: isoTime(since),
  last_at: isoTime(now),
  next_at: isoTime(now + 60_000),
  deadline: isoTime(since + 3_600_000),
});

export interface QueueState extends Partial<QueueContent> {
  readonly rows?: readonly RetryRow[];
}

/** By default the queue is empty, and its function has just finished something. */
export const buildQueueFacts = (
  now: number,
  { rows = [], ...content }: QueueState = {},
  change: Partial<QueueFacts> = {},
): QueueFacts => ({
  subscriber: undefined,
  isFifo: false,
  timeoutSeconds: limits.consumerTimeoutSeconds,
  visibilitySeconds: limits.visibilitySeconds,
  report: { finished_at: now },
  content: {
    readAt: now,
    waiting: 0,
    delayed: 0,
    in_flight: rows.length,
    oldest: undefined,
    retries: { rows, isCapped: false, scanned: rows.length, readAt: now, source: "table" },
    ...content,
  },
  ...change,
});

/** A pipeline with the subscriber Mail. Apart from the given queues, it works. */
export function buildFacts(
  now: number,
  { consumer = buildQueueFacts(now), mail = buildQueueFacts(now) } = {},
): Facts {
  const none = { count: 0, capped: false };
  const subscriber = { name: "Mail", queueArn: mail.isFifo ? "mail.fifo" : "mail" };
  const subscription = {
    ...subscriber,
    protocol: "sqs",
    isConfirmed: true,
    inbox: "MailInbox",
    waiting: mail.content && mail.content.waiting + mail.content.in_flight,
    undelivered: 0,
    groups: [],
  };
  return {
    now,
    unanswered: [],
    queues: [consumer, { ...mail, subscriber }],
    topic: { subscriptions: [subscription], inboxes: ["MailInbox"] },
    consumer: { state: "running" },
    deployedAt: undefined,
    logUrl: undefined,
    minutes: [buildMinute(now, { recorded: 1, sent_consumer: 1 })],
    minutesReadAt: now,
    lastRecorded: [],
    backlog: { pending: none, stale: none, parked: none },
    backlogCountedAt: undefined,
    sweeper: { flag: undefined, runs: [buildSweepRun(now)], intervalSeconds: 60 },
    deadLetters: { count: 0, reasons: [] },
    queuedDeadLetters: 0,
    undelivered: { stored: 0, queued: 0 },
    groups: [],
    ignoredTypes: [],
    lostWork: [],
    definitions: undefined,
    rolledBackSince: undefined,
    webhooks: undefined,
    alertError: undefined,
    probed: NOT_PROBED,
    publishFailure: undefined,
    newestRows: [],
    countedUntil: undefined,
    aroundDeploy: undefined,
    unfinishedChecks: [],
  };
}

/** @returns a function for each run of the sweeper, which returns the alerts of that run */
export function createAlerts(stored: KnownCauses = {}) {
  let knownCauses = stored;
  let time = 0;
  const format = createAlertFormat({ name: "" }, () => time);
  return (
    fullOverview: c.Overview,
    now: number,
    closedGroups: Seen["closedGroups"] = new Map(),
    unread = { dead_letter: false, undelivered: false },
  ) => {
    time = now;
    const overview = filterForRole(c.Overview, fullOverview, "viewer");
    const openGroups = new Map(overview.groups.map((group) => [group.id, group]));
    const cards = buildCards(overview, format);
    const plan = planAlerts(knownCauses, {
      overview,
      cards,
      openGroups,
      closedGroups,
      missedGroups: new Map(),
      marked: [],
      unread,
      now,
    });
    knownCauses = plan.alerts.reduce(withSent, plan.problems);
    return plan.alerts;
  };
}
