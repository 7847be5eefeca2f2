// Stores refused events as dead letters, each at the point of its batch that keeps its group in
// order.
import { type ErrorFacts, parseThrownFacts } from "../base/error-facts.ts";
import { DefinitionFault, type Refusal } from "../base/errors.ts";
import type { TimeLeft } from "../base/time.ts";
import type { DeadLetter, DeadLetters } from "../dead-letters/send.ts";
import { type Groups, isOpen, takeUntilFailure } from "../recording/order.ts";
import { createRetry } from "../recording/outcome.ts";
import { type Entry, findMessageIdsToRetry, findThrownError, toPendingEvent } from "./entry.ts";

interface Context {
  readonly deadLetters: DeadLetters;
  readonly timeLeft: TimeLeft;
  /** Epoch milliseconds. */
  readonly now: number;
}

const isUnstored = ({ outcome }: Entry): boolean => outcome?.kind === "refused";

/** Whether the event's copy is still to be sent to the dead-letter queue. Its row may exist already. */
const isUnsent = (entry: Entry): boolean =>
  isUnstored(entry) || (entry.outcome?.kind === "dead-letter" && !entry.outcome.isSent);

/**
 * Stores the refusals of FIFO groups that have later events to record or to publish. If that fails,
 * the refused event is redelivered, and those events must not have overtaken it.
 */
export function storeBlockingRefusals(groups: Groups<Entry>, context: Context): Promise<void> {
  const blocking = groups.map(takeUntilFailure).flatMap((group) => {
    if (!group.some(isUnstored)) return [];
    const lastUnfinishedIndex = group.findLastIndex(
      (entry) => isOpen(entry) || toPendingEvent(entry, context.now),
    );
    return group.slice(0, lastUnfinishedIndex + 1).filter(isUnstored);
  });
  return sendDeadLetters(blocking, context);
}

/**
 * A refusal in a message that SQS redelivers anyway gets only its row, which the next delivery finds.
 * The copy for the dead-letter queue waits for the last delivery. Otherwise each delivery would
 * send a copy.
 */
export async function storeOtherRefusals(groups: Groups<Entry>, context: Context): Promise<void> {
  const retried = findMessageIdsToRetry(groups);
  const needsCopyNow = (entry: Entry) => isUnsent(entry) && !retried.has(entry.record.messageId);
  await sendDeadLetters(groups.flat().filter(needsCopyNow), context);
  const unstored = groups.flatMap(takeUntilFailure).filter(isUnstored).flatMap(toDeadLetters);
  if (unstored.length > 0) await context.deadLetters.store(unstored, context.timeLeft);
}

/** An event whose dead letter could not be stored is redelivered. */
async function sendDeadLetters(
  entries: readonly Entry[],
  { deadLetters, timeLeft }: Context,
): Promise<void> {
  const outgoing = entries.flatMap((entry) =>
    toDeadLetters(entry).map((deadLetter) => ({ entry, deadLetter })),
  );
  if (outgoing.length === 0) return;
  const outcomes = await deadLetters.send(
    outgoing.map(({ deadLetter }) => deadLetter),
    timeLeft,
  );
  for (const [index, { entry, deadLetter }] of outgoing.entries()) {
    const { reason, detail } = deadLetter;
    const thrown = findThrownError(entry);
    const outcome = outcomes[index];
    const error = outcome?.kind === "unsent" ? outcome.error : "not stored";
    entry.outcome =
      outcome?.kind === "sent"
        ? { kind: "dead-letter", reason, detail, thrown, isSent: true }
        : { ...createRetry("not_dead_lettered", `${reason}; ${error}`), thrown };
  }
}

/** @returns the entry's dead letter, or an empty list if its event was not refused */
function toDeadLetters(entry: Entry): DeadLetter[] {
  const { record, body, idBody, occurrence, eventId, eventType, content, committedStamp } = entry;
  const refusal = refusalOf(entry);
  if (refusal === undefined) return [];
  const eventInMessage = { record, body, idBody, ...(occurrence !== undefined && { occurrence }) };
  const uncheckedId = content.kind === "refused" ? content.identified?.eventId : undefined;
  const { reason, detail } = refusal;
  const facts = entry.outcome?.kind === "refused" ? markMistake(refusal) : refusal.facts;
  return [
    { ...eventInMessage, eventId, uncheckedId, eventType, committedStamp, reason, detail, facts },
  ];
}

const refusalOf = ({ outcome }: Entry): Refusal | undefined =>
  outcome?.kind === "dead-letter" || outcome?.kind === "refused" ? outcome : undefined;

/** An error that the app has thrown itself is no mistake: it can be the app's way to refuse an event. */
function markMistake({ reason, detail, facts, thrown }: Refusal): ErrorFacts | undefined {
  const isFoundByTodoke = thrown === undefined || thrown.error instanceof DefinitionFault;
  const isMistake =
    reason === "notification_refused" || (reason === "definition_failed" && isFoundByTodoke);
  return isMistake ? { ...(facts ?? parseThrownFacts(detail)), mistake: true } : facts;
}
