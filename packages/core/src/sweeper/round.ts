// One round of a sweep: reads some due rows, claims them, publishes them, and stores each result.
// sweep.ts chooses the rows.
import { errorText } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { type Clock, isoTime, type Random, type TimeLeft } from "../base/time.ts";
import { preflight } from "../definition/notification.ts";
import type { InboxRow } from "../inbox/row.ts";
import type { Backlog, Claim, DueKey } from "../publishing/backlog.ts";
import type { PendingNotification, Publisher, PublishOutcome } from "../publishing/publisher.ts";
import { isOutage } from "../publishing/topic.ts";
import type { SweepRuns, Tally } from "./runs.ts";

export interface Sweeper {
  readonly backlog: Backlog;
  readonly publisher: Publisher;
  readonly runs: SweepRuns;
  readonly clock: Clock;
  readonly random: Random;
  /** Keep the order within each message group. */
  readonly fifo: boolean;
}

/** What the rounds of one run share. */
export interface RoundContext extends Sweeper {
  readonly timeLeft: TimeLeft;
  readonly tally: Tally;
  /** ISO 8601. Rows that are due later are left to the next run. */
  readonly until: string;
  /** ISO 8601: a day after the start of the run. See {@link isDue}. */
  readonly farFuture: string;
}

/** The first round is one request to SNS, so an outage of the topic touches few rows. */
export const PROBE_ROWS = limits.publishBatchEntries;

/**
 * A lease ends within minutes. A `due_at` in the far future, or one that is not a time, comes from
 * a wrong clock or a manual edit. Such a row counts as due, because it would never be published
 * otherwise.
 */
export const isDue = (dueAt: string, { until, farFuture }: RoundContext): boolean =>
  dueAt <= until || dueAt > farFuture;

interface RoundResult {
  /**
   * The topic counts as available: SNS has accepted an entry in this run, or has refused one
   * permanently.
   */
  readonly topicAccepts: boolean;
  /** The error, if nothing could be published because of the topic. */
  readonly topicFault: string | undefined;
  /** Claims were released because the time ran out. */
  readonly ranOutOfTime: boolean;
  /** The ids of the events that no longer block their group: published or stopped. */
  readonly cleared: ReadonlySet<string>;
  /** The events that must be published alone, with their attempts. See {@link isSuspect}. */
  readonly suspects: ReadonlyMap<string, number>;
}

/**
 * A row is claimed before it is published, so one that crashes the process is not retried at once.
 * A row that fails while others succeed uses up an attempt, or is stopped. During an outage the
 * claims are released instead; otherwise an hour of outage would use up the attempts of every row.
 *
 * @param round `isAlone`: the only row is a suspect. `topicAccepts`: the result of earlier rounds.
 */
export async function publishRound(
  keys: readonly DueKey[],
  round: { readonly isAlone: boolean; readonly topicAccepts: boolean },
  context: RoundContext,
): Promise<RoundResult> {
  const { backlog, publisher, clock, random, tally, timeLeft } = context;
  const loaded = await backlog.load(keys, timeLeft);
  const due = loaded.filter((row) => isDue(row.due_at ?? "", context));
  tally.loaded(due);
  const dueIds = new Set(due.map((row) => row.event_id));
  tally.settled(keys.map(({ eventId }) => eventId).filter((id) => !dueIds.has(id)));
  const suspects = round.isAlone ? [] : due.filter(isSuspect);
  const preparedRows = due.filter((row) => !suspects.includes(row)).map(toNotificationOrReason);

  const now = clock();
  const wantedClaims = preparedRows.flatMap((candidate) => {
    if (!("notification" in candidate)) return [];
    const lease = chooseLeaseMilliseconds(candidate.row.attempts, random);
    return [{ ...candidate, nextDueAt: isoTime(now + lease) }];
  });
  const claimResults = await backlog.claim(wantedClaims, timeLeft);
  const claims = wantedClaims.filter((_, index) => claimResults[index]?.kind === "done");
  tally.claimed(claims.length);
  const takenByOthers = wantedClaims.filter(
    (_, index) => claimResults[index]?.kind === "condition-failed",
  );
  tally.settled(takenByOthers.map(({ row }) => row.event_id));
  const failedClaims = claimResults.filter((change) => change.kind === "failed");
  tally.failed(failedClaims.length, failedClaims[0]?.error ?? "");

  const outcomes = await publisher.publish(
    claims.map(({ notification }) => [notification]),
    timeLeft,
  );
  const attempts = claims.map((claim): Attempt => {
    return { claim, outcome: outcomes.get(claim.notification) ?? { kind: "not-started" } };
  });
  const withOutcome = (...kinds: PublishOutcome["kind"][]) =>
    attempts.filter(({ outcome }) => kinds.includes(outcome.kind));
  const toEventIds = (attemptList: readonly Attempt[]) =>
    attemptList.map(({ claim }) => claim.row.event_id);
  tally.sent(toEventIds(withOutcome("sent")));
  // An unmarked row is published a second time after its lease.
  tally.failed(withOutcome("unmarked").length, "Published, but not marked as sent");

  // Decides whether a failure is the row's fault or an outage. It can be the row's fault if the
  // topic works, which is assumed in two cases:
  // - SNS has accepted another entry of this round.
  // - The topic worked in an earlier round, and this round has fewer than ten rows
  //   (`PROBE_ROWS`). Ten failures without a success are an outage.
  const topicAccepts =
    withOutcome("sent", "unmarked").length > 0 ||
    (round.topicAccepts && claims.length < PROBE_ROWS);
  const withResult = (result: AttemptResult) =>
    attempts.filter(({ outcome }) => classifyAttempt(outcome, topicAccepts) === result);
  const [refused, released, failed] = [
    withResult("refused"),
    withResult("released"),
    withResult("failed"),
  ];
  const releaseError = findFirstError(released) ?? "The run ended before it could be published";
  await backlog.release(
    released.map(({ claim }) => claim),
    releaseError,
    timeLeft,
  );
  tally.failed(released.length, releaseError);
  const errors = new Map(failed.map((attempt) => [attempt.claim, findFirstError([attempt]) ?? ""]));
  await backlog.fail([...errors.keys()], (claim) => errors.get(claim) ?? "", timeLeft);
  tally.failed(failed.length, findFirstError(failed) ?? "");

  const stopped = await stopRows(
    [
      ...preparedRows.flatMap((candidate) => ("reason" in candidate ? candidate : [])),
      // The claim changed `due_at`, which the condition compares.
      ...refused.map(({ claim, outcome }) => ({
        row: { ...claim.row, due_at: claim.nextDueAt },
        reason: findFirstError([{ claim, outcome }]) ?? "",
      })),
    ],
    context,
  );
  return {
    topicAccepts: topicAccepts || refused.length > 0,
    topicFault: topicAccepts || refused.length > 0 ? undefined : findFirstError(released),
    ranOutOfTime: withOutcome("not-started").length > 0,
    cleared: new Set([...toEventIds(withOutcome("sent", "unmarked")), ...stopped]),
    suspects: new Map(suspects.map((row) => [row.event_id, row.attempts])),
  };
}

interface Attempt {
  readonly claim: Claim;
  readonly outcome: PublishOutcome;
}

/**
 * - `published`: SNS acknowledged it.
 * - `refused`: SNS will never accept it. The row is stopped.
 * - `released`: an outage or the deadline prevented it. The attempt does not count.
 * - `failed`: others were published and this one was not. The attempt counts.
 */
type AttemptResult = "published" | "refused" | "released" | "failed";

/** @param topicAccepts true if the topic works, so that a failure can be the row's fault */
function classifyAttempt(outcome: PublishOutcome, topicAccepts: boolean): AttemptResult {
  if (outcome.kind === "sent" || outcome.kind === "unmarked") return "published";
  if (outcome.kind === "refused" && outcome.permanent) return "refused";
  const isCausedByRow = "error" in outcome && topicAccepts && !isOutage(outcome.error);
  return isCausedByRow ? "failed" : "released";
}

const findFirstError = (attempts: readonly Attempt[]): string | undefined =>
  attempts.flatMap(({ outcome }) => ("error" in outcome ? outcome.error : []))[0];

/**
 * `attempts` counts the consumer's attempt, and then each claim. A claim removes `last_error`, and
 * a failed attempt stores a new one. So a row with three attempts and no error was claimed at least
 * twice, and the last of those runs stored no result. The row may have crashed that run.
 */
const isSuspect = ({ attempts, last_error }: InboxRow): boolean =>
  last_error === undefined && attempts > 2 && attempts < limits.maxAttempts;

/**
 * How long other runs leave a claimed row alone. The first lease is longer than a run. It doubles
 * with each attempt, up to ten minutes, so a fix takes effect soon. Up to 25 % of jitter separates
 * rows that failed together.
 *
 * @param attempts publish attempts before this claim; the consumer's is the first
 */
function chooseLeaseMilliseconds(attempts: number, random: Random): number {
  const lease = limits.sweepLeaseSeconds * 1_000 * 2 ** Math.max(0, Math.min(attempts - 1, 10));
  return Math.min(lease, limits.sweepBackoffCapSeconds * 1_000) * (1 + random() / 4);
}

/** The row's notification, or the reason why the row must be stopped. */
function toNotificationOrReason(
  row: InboxRow,
): { readonly row: InboxRow } & (
  | { readonly notification: PendingNotification }
  | { readonly reason: string }
) {
  const { event_id: eventId, event_type: eventType, notification, attempts, last_error } = row;
  if (attempts >= limits.maxAttempts) {
    const last = last_error ?? "no result, it may have crashed the sweeper";
    return { row, reason: `${attempts} publish attempts failed; the last: ${last}` };
  }
  if (eventType === undefined || notification === undefined) {
    return { row, reason: "The row has no event_type, or no notification that could be published" };
  }
  const snsWouldRefuse = preflight({ eventId, eventType }, notification);
  if (snsWouldRefuse) return { row, reason: snsWouldRefuse.detail };
  const pending: PendingNotification = {
    eventId,
    eventType,
    notification,
    groupId: row.source.group_id,
    earlierMessageId: row.message_id,
    recordedAt: row.recorded_at,
    receivedAt: row.source.received_at,
    attempts: attempts + 1,
    keep: row.keep,
    sentBy: "sweeper",
  };
  return { row, notification: pending };
}

/**
 * Stops rows, after it has set the flag `mayHaveStopped`. Later runs count stopped rows, and raise
 * the alarm, only if that flag is set.
 *
 * @returns the ids of the events that were stopped
 */
async function stopRows(
  unpublishable: readonly { readonly row: InboxRow; readonly reason: string }[],
  { backlog, runs, clock, tally, timeLeft }: RoundContext,
): Promise<readonly string[]> {
  const [first] = unpublishable;
  if (first === undefined) return [];
  try {
    if (tally.counts().parked === 0) await runs.setStoppedFlag(timeLeft, clock());
  } catch (error) {
    tally.failed(
      unpublishable.length,
      `Not stopped, because the flag could not be set: ${errorText(error)}`,
    );
    return [];
  }
  const reasons = new Map(unpublishable.map(({ row, reason }) => [row, reason]));
  const rows = [...reasons.keys()];
  const changes = await backlog.stop(rows, (row) => reasons.get(row) ?? "", timeLeft);
  const filterIdsByChange = (kind: string) =>
    rows.filter((_, index) => changes[index]?.kind === kind).map((row) => row.event_id);
  tally.stopped(filterIdsByChange("done"), first.reason);
  tally.settled(filterIdsByChange("condition-failed"));
  tally.failed(filterIdsByChange("failed").length, "A row could not be stopped");
  return filterIdsByChange("done");
}
