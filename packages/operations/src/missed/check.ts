// The sweeper's check for missed notifications: it compares the sent events with each subscriber's
// receipts. rule.ts decides what is missed. Each subscriber has one stored check, which says how
// far it has come (`checked_to`), and why it cannot go on at present (`hold`).
//
// One run does this for each subscriber:
// 1. It notes changes of the handlers, and up to when the queue has been emptied.
// 2. If the check has stopped because of the subscription's filter, it reads that filter again.
// 3. It checks the notifications that an operator has sent again, or that a job has reopened.
// 4. It reads the events after `checked_to` in pages, and stores each missed one as undelivered.
// 5. It saves the check.
import { isDeepStrictEqual } from "node:util";
import { isoTime } from "@todoke/core/base/time";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { findRows } from "@todoke/core/inbox/reads";
import {
  type MissedCheck as Check,
  deleteMissedCheck,
  missedCheckId,
  readMissedChecks,
  saveMissedCheck,
} from "@todoke/core/ops/missed-checks";
import { deleteReopened } from "@todoke/core/ops/reopened";
import type { SweepRun } from "@todoke/core/ops/sweeper-runs";
import { withDeadline } from "../base/deadline.ts";
import type * as c from "../contract.ts";
import { readTimeline, sortInRecordedOrder } from "../events/timeline.ts";
import type { MessagingFacts } from "../retrying/queue-facts.ts";
import { lookAtQueue } from "./left-queue.ts";
import { checkReopened, readReopened } from "./reopened.ts";
import { hasTime, type Run, reportMissed } from "./report.ts";
import { checkResent } from "./resent.ts";
import {
  type CheckedEvent,
  createMissedCheck,
  isCheckDue,
  MISSED_AFTER_MILLISECONDS,
  toCheckedEvent,
} from "./rule.ts";
import {
  type CheckedSubscriber,
  findSubscriberQueue,
  readAttempted,
  readFilterHold,
  toCheckedSubscriber,
} from "./subscriber.ts";
import { judgeEvents, needsReceipts, noteOwnFilterRemoved, trackHandlers } from "./wanted.ts";

/** A page has up to 4,000 events, without their notifications. Only one is in memory at a time. */
const KEYS_PER_SHARD = 250;
/** A check that waits for one event reads the same page again in each run, so that page is small. */
const KEYS_WHILE_WAITING = 5;
const COLUMNS = [
  ...["event_id", "event_type", "status", "recorded_at", "sent_at", "parked_at"],
  ...["source", "no_notification", "erased_at"],
];
const SAVE_MILLISECONDS = 2_500;
const FILTER_REREAD_MILLISECONDS = 10 * 60_000;

/** What the overview of this run has read. The queues must be read before the receipts. */
export interface Reading {
  readonly overview: c.Overview;
  readonly facts: MessagingFacts & { readonly sweeper: { readonly runs: readonly SweepRun[] } };
}

/** One subscriber in one run. */
interface Turn<Subscriber = CheckedSubscriber> {
  readonly subscriber: Subscriber;
  check: Check;
  error?: unknown;
}

/**
 * Call it after the import of the undelivered queue. Two calls at once are harmless.
 *
 * @returns an error, if a check cannot go on without a permission
 * @throws the first error, after the other subscribers have had their turn
 */
export async function findMissedNotifications(
  { overview, facts }: Reading,
  run: Run,
): Promise<string | undefined> {
  const { topic, queues, sweeper } = facts;
  if (topic === undefined) return undefined;
  const now = run.startedAt;
  const [saved, reopened] = await Promise.all([readMissedChecks(run), readReopened(run)]);
  // A check is deleted with its inbox, but not when only the subscription is gone. That loses
  // notifications, and the check finds them once the subscription is back.
  for (const [id, { inbox }] of saved)
    if (!topic.inboxes.includes(inbox)) await deleteMissedCheck(id, run);
  // Removing a subscriber deletes all its waiting notifications, so its list of reopened ones is
  // deleted too. A subscriber that is still subscribed keeps its list, also if a restore has given
  // its inbox another name.
  for (const [name, batches] of reopened) {
    if (topic.subscriptions.some((subscription) => subscription.name === name)) continue;
    const gone = batches.filter(({ inbox }) => !topic.inboxes.includes(inbox));
    await Promise.all(gone.map((batch) => deleteReopened(batch, run)));
  }

  async function save(name: string, check: Check): Promise<void> {
    const before = saved.get(missedCheckId(name, check.inbox));
    if (hasChanged(before, check, reopened.has(name))) await saveMissedCheck(name, check, run);
  }
  // A new subscriber's check begins at the previous run of the sweeper.
  const lastSweepAt = sweeper.runs
    .map((sweep) => Date.parse(sweep.started_at))
    .find((at) => at < now);
  const turns: Turn[] = [];
  /** Subscribers that cannot be checked in full. Only their reopened notifications are checked. */
  const reopenedOnlyTurns: Turn<{ readonly name: string }>[] = [];
  for (const subscription of topic.subscriptions) {
    const { name, inbox } = subscription;
    if (inbox === undefined || !topic.inboxes.includes(inbox)) continue;
    const before =
      saved.get(missedCheckId(name, inbox)) ?? createMissedCheck(inbox, now, lastSweepAt ?? 0);
    const subscriberOrReason = toCheckedSubscriber(subscription, queues);
    const { progress } = overview.subscribers?.find((listed) => listed.name === name) ?? {};
    if (typeof subscriberOrReason === "string") {
      // The subscriber cannot be checked, but its queue is still watched: a subscriber that has only
      // failed so far is later checked from here.
      const queue = findSubscriberQueue(subscription, queues);
      const check = queue ? lookAtQueue(before, queue, progress, now) : before;
      reopenedOnlyTurns.push({ subscriber: { name }, check });
      continue;
    }
    const tracked = trackHandlers(before, subscriberOrReason, now);
    turns.push({
      subscriber: subscriberOrReason,
      check: lookAtQueue(tracked, subscriberOrReason.queue, progress, now),
    });
  }

  for (const step of [recheckFilter, checkResent])
    await advanceTurns(turns, run, ({ check, subscriber }) => step(check, subscriber, run));
  const allTurns = [...turns, ...reopenedOnlyTurns];
  await advanceTurns(allTurns, run, async ({ check, subscriber }) => {
    await checkReopened(reopened.get(subscriber.name) ?? [], check, run);
    return check;
  });
  const lastEventAt = Date.parse(overview.pipeline.last_event_at ?? "");
  const isDue = ({ check, error }: Turn) =>
    error === undefined && !isHeldByFilter(check) && isCheckDue(check, lastEventAt, now);
  await checkEvents(turns.filter(isDue), run);
  await Promise.all(allTurns.map(({ subscriber, check }) => save(subscriber.name, check)));
  for (const { error } of allTurns) if (error !== undefined) throw error;
  const isDenied = turns.some(({ check }) => check.hold === "filter_denied");
  return isDenied ? "The sweeper's role lacks sns:GetSubscriptionAttributes" : undefined;
}

/**
 * Each run notes in the check up to when the queue has been emptied (`look` and `clear_to`). That
 * change alone is worth a write only if the check waits for the queue: for reopened notifications,
 * for those that were sent again (`resend`), or for its next event (the hold `queue`).
 */
function hasChanged(before: Check | undefined, after: Check, hasReopened: boolean): boolean {
  const isWaiting = hasReopened || after.hold === "queue" || after.resend !== undefined;
  const toStoredItem = (check = {}) =>
    toItem(isWaiting ? check : { ...check, look: undefined, clear_to: undefined }, "Ops");
  return !isDeepStrictEqual(toStoredItem(before), toStoredItem(after));
}

/**
 * Runs a step for all turns in parallel, and stores each result in its turn. An error is kept in
 * the turn too, because one inbox that fails must not stop the other subscribers.
 */
async function advanceTurns<AnyTurn extends Turn<unknown>>(
  turns: readonly AnyTurn[],
  run: Run,
  step: (turn: AnyTurn) => Promise<Check>,
) {
  const steps = turns.map(async (turn) => {
    try {
      turn.check = await withDeadline(run.timeLeft() - SAVE_MILLISECONDS, "AWS", step(turn));
    } catch (error) {
      turn.error = error;
      if (!isHeldByFilter(turn.check)) turn.check = { ...turn.check, hold: "failed" };
    }
  });
  await Promise.all(steps);
}

const isHeldByFilter = ({ hold }: Check): boolean =>
  hold === "own_filter" || hold === "filter_denied";

async function recheckFilter(
  check: Check,
  subscriber: CheckedSubscriber,
  run: Run,
): Promise<Check> {
  const now = run.startedAt;
  const isDue = now - (check.filter_read_at ?? 0) >= FILTER_REREAD_MILLISECONDS;
  if (!isHeldByFilter(check) || !isDue) return check;
  const hold = await readFilterHold(subscriber, run);
  if (hold === undefined && check.hold === "own_filter") return noteOwnFilterRemoved(check, now);
  return { ...check, hold, filter_read_at: now };
}

/**
 * Step 4. Subscribers whose checks have come equally far share their pages. A subscriber that is
 * far behind goes last. A check that this run has no time to finish gets the hold `behind`.
 */
async function checkEvents(turns: readonly Turn[], run: Run): Promise<void> {
  const to = run.startedAt - MISSED_AFTER_MILLISECONDS;
  let openTurns = turns;
  while (openTurns.length > 0 && hasTime(run)) {
    const from = Math.max(...openTurns.map(({ check }) => check.checked_to));
    const group = openTurns.filter(({ check }) => check.checked_to === from);
    const keys = group.every(({ check }) => check.hold) ? KEYS_WHILE_WAITING : KEYS_PER_SHARD;
    const page = readPage(from, to, keys, run);
    await advanceTurns(group, run, async (turn) => checkPage(await page, turn, run));
    const ended = group.filter(({ check }) => check.hold || check.checked_to > to);
    openTurns = openTurns.filter((turn) => !ended.includes(turn));
  }
  for (const turn of openTurns) turn.check = { ...turn.check, hold: "behind" };
}

interface Page {
  readonly events: readonly CheckedEvent[];
  /** Where the next page begins, in epoch milliseconds. After the last page, it is past the range. */
  readonly next: number;
}

async function readPage(from: number, to: number, keysPerShard: number, run: Run): Promise<Page> {
  const range = { from: isoTime(from), to: isoTime(to) };
  const { ids, next } = await readTimeline(range, keysPerShard, run);
  const rows = await findRows(run, ids, { columns: COLUMNS, isConsistent: false });
  const events = sortInRecordedOrder(rows.values()).flatMap(({ row }) => toCheckedEvent(row));
  return { events, next: next ? Date.parse(next) : to + 1 };
}

async function checkPage({ events, next }: Page, turn: Turn, run: Run): Promise<Check> {
  const { subscriber, check: before } = turn;
  const needed = events.filter(({ eventType }) => needsReceipts(before, eventType));
  const attempted = await readAttempted(needed, subscriber, run, { isConsistent: false });
  const { check, unhandled } = judgeEvents(before, events, attempted);
  const stop = await reportMissed(unhandled, check, subscriber, run);
  return { ...check, checked_to: next, hold: undefined, ...stop };
}
