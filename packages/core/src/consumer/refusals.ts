// What becomes of an event that is refused: a duplicate after all, a wait, or a dead letter.
import { errorText } from "../base/errors.ts";
import type { TimeLeft } from "../base/time.ts";
import { computeFollowUpHash } from "../dead-letters/follow-ups.ts";
import { type DeadLetters, mayHaveDeadLetter } from "../dead-letters/send.ts";
import { isFifo } from "../messages/message-group.ts";
import { isOpen } from "../recording/order.ts";
import { createRetry, toRefused } from "../recording/outcome.ts";
import type { Recorder } from "../recording/record.ts";
import { type Entry, type Finding, toPendingEvent, withOutcome } from "./entry.ts";
import type { Waits } from "./waits.ts";

interface Context {
  readonly recorder: Pick<Recorder, "findDuplicates">;
  readonly deadLetters: DeadLetters;
  readonly waits: Waits;
  readonly timeLeft: TimeLeft;
  /** Epoch milliseconds. */
  readonly now: number;
}

/**
 * An event that has a dead letter is not tried again when its message is redelivered. For example,
 * a payment is refused, a deposit after it is recorded, and both are redelivered because SNS is
 * down. Tried again, the payment would succeed: after the deposit, and with an open dead letter.
 * The same holds if a subscriber's retry sends both again.
 */
export async function findEarlierRefusals(
  entries: readonly Entry[],
  { deadLetters, timeLeft }: Context,
): Promise<Finding<"outcome" | "committedStamp">[]> {
  const redelivered = entries.filter(mayHaveDeadLetter);
  if (redelivered.length === 0) return [];
  try {
    const refusals = await deadLetters.find(redelivered, timeLeft);
    return redelivered.flatMap((entry, index): Finding<"outcome" | "committedStamp"> | [] => {
      const refusal = refusals[index];
      if (refusal === undefined) return [];
      if (refusal === "settled") return { entry, outcome: { kind: "already-applied" } };
      const { committedStamp, ...cause } = refusal;
      const outcome = { ...cause, kind: "dead-letter", isSent: false } as const;
      return { entry, outcome, ...(committedStamp === entry.stamp?.key && { committedStamp }) };
    });
  } catch (cause) {
    // Any of these events may have a dead letter, so the open ones are not tried, and SQS
    // redelivers them. It also redelivers a follow-up that is already refused (only follow-ups have
    // the hash). All copies of a follow-up share one dead letter. If that one is resolved, storing
    // this refusal under its id would hide the refusal.
    const error = `Dead letters could not be read: ${errorText(cause)}`;
    const undecided = redelivered.filter((entry) => isOpen(entry) || computeFollowUpHash(entry));
    return withOutcome(undecided, createRetry("unavailable", error));
  }
}

/**
 * After a deploy, the definition can refuse a copy of an event that the earlier definition has
 * recorded. That copy is a duplicate, and gets no dead letter. An invalid event stays undecided
 * while an earlier entry with its id has no outcome. So call this again after recording.
 */
export async function lookUpInvalid(
  entries: readonly Entry[],
  context: Context,
): Promise<Finding<"outcome" | "eventId">[]> {
  const openIds = new Set<string | undefined>();
  const invalid = entries.flatMap((entry) => {
    const { content, outcome } = entry;
    if (isOpen(entry)) openIds.add(entry.eventId);
    if (outcome?.kind !== "invalid" || content.kind !== "refused" || !content.identified) return [];
    const event = content.identified;
    return openIds.has(event.eventId) ? [] : { entry, event, refusal: toRefused(outcome) };
  });
  if (invalid.length === 0) return [];
  const events = invalid.map(({ event }) => event);
  const outcomes = await context.recorder.findDuplicates(events, context.timeLeft);
  return invalid.map(({ entry, event, refusal }, index) => {
    const outcome = outcomes[index];
    // The event keeps its refusal if its id is not recorded, or is recorded with other content. It
    // also keeps it if its row is pending, but `toPendingEvent` finds nothing to publish. Another
    // program has then left the row without a notification, and an invalid event cannot supply one.
    const isPending = outcome?.kind === "duplicate" && outcome.stored.status !== "sent";
    const cannotPublish = isPending && !toPendingEvent({ ...entry, outcome }, context.now);
    return outcome === undefined || outcome.kind === "refused" || cannotPublish
      ? { entry, outcome: refusal }
      : { entry, outcome, eventId: event.eventId };
  });
}

/**
 * Decides for each event that waits for another event, or for its commit, whether it waits longer
 * or becomes a dead letter.
 */
export async function countWaits(entries: readonly Entry[], context: Context): Promise<void> {
  const waiting = entries.flatMap((entry) => {
    const waitReason = findWaitReason(entry);
    return waitReason ? { ...waitReason, event: entry } : [];
  });
  if (waiting.length === 0) return;
  const waits = await context.waits.count(waiting, context.now, context.timeLeft);
  const hasRecorded = entries.some(({ outcome }) => outcome?.kind === "recorded");
  for (const [index, { event, reason, detail, facts, thrown }] of waiting.entries()) {
    event.wait = waits[index];
    // This batch may have recorded the awaited event after this try. So an event whose wait has
    // just ended gets one more try.
    const getsLastTry = hasRecorded && reason !== "commit_unknown" && !event.wait?.wasOver;
    if (event.wait?.isCutShort)
      event.outcome = toRefused({ reason, detail: `${CUT_SHORT}. ${detail}`, facts, thrown });
    else if (event.wait?.isOver && !getsLastTry)
      event.outcome = toRefused({ reason, detail, facts, thrown });
    else event.outcome = { ...createRetry(reason, detail), thrown };
  }
}

const CUT_SHORT =
  "The wait has ended early, because SQS cannot keep the message for all of waitSeconds";

function findWaitReason({ outcome, record }: Entry) {
  if (
    outcome?.kind === "given-back" &&
    (outcome.why === "not_yet" || outcome.why === "commit_unknown")
  ) {
    const { why: reason, error: detail = "", waitSeconds = 0, thrown } = outcome;
    const facts = reason === "not_yet" ? outcome.facts : undefined;
    return { reason, detail, waitSeconds, facts, thrown };
  }
  // On a standard queue, the event that creates a missing row may still be on its way.
  if (outcome?.kind === "refused" && outcome.reason === "row_missing" && !isFifo(record))
    return {
      reason: outcome.reason,
      detail: outcome.detail,
      waitSeconds: 0,
      thrown: outcome.thrown,
    };
  return undefined;
}
