// A follow-up is an event that a subscriber's handler sends. One batch can hold two copies of it,
// from two attempts of that handler. Only one copy is tried.
//
// The reason: suppose that the batch has a payment, a deposit, and both again. The payment is
// refused and becomes a dead letter. Its copy would succeed after the deposit, while that dead
// letter is still open.
//
// The consumer calls `findFollowUpCopies` before it records the batch, and `retryUnfinishedCopies`
// at the end.
import { computeFollowUpHash, decidesForCopies } from "../dead-letters/follow-ups.ts";
import { receiveCount } from "../messages/message.ts";
import { messageGroupOf } from "../messages/message-group.ts";
import type { Entry } from "./entry.ts";

/** For each copy that is not tried, the entry that is. */
export type SkippedCopies = ReadonlyMap<Entry, Entry>;

/** Chooses the copy of each follow-up that is tried. The others are skipped like duplicates. */
export function findFollowUpCopies(entries: readonly Entry[]): SkippedCopies {
  const undecided = entries
    .filter(decidesForCopies)
    .filter(
      ({ outcome }) =>
        outcome === undefined || outcome.kind === "refused" || outcome.kind === "invalid",
    );
  const copiesByFollowUp = Map.groupBy(undecided, (entry) =>
    JSON.stringify([computeFollowUpHash(entry), messageGroupOf(entry.record)]),
  );
  const skipped = new Map<Entry, Entry>();
  for (const copies of copiesByFollowUp.values()) {
    const tried = copies.reduce(chooseOlder);
    for (const copy of copies.filter((entry) => entry !== tried)) skipped.set(copy, tried);
  }
  return skipped;
}

/**
 * On FIFO the first copy is tried. A standard queue changes the order, so there it is the copy with
 * more receives. The same copy must be tried in each delivery: an event that waits, as after
 * `NotYet`, has its tries counted by message, and its wait would otherwise not end.
 */
function chooseOlder(first: Entry, second: Entry): Entry {
  if (messageGroupOf(first.record) !== undefined) return first;
  return receiveCount(second.record) > receiveCount(first.record) ? second : first;
}

/**
 * If SQS will redeliver the copy that was tried, it must redeliver the skipped copies too. Two
 * consumers can get the same two messages, and try different ones. Each would delete the message
 * that the other wants to retry.
 */
export function retryUnfinishedCopies(skipped: SkippedCopies): void {
  // The app's error (`thrown`) stays with the tried copy, so that `onError` gets it once.
  for (const [copy, { outcome }] of skipped)
    if (outcome?.kind === "given-back") copy.outcome = { ...outcome, thrown: undefined };
}
