// A follow-up is an event that a subscriber's handler sends. One batch can hold the same follow-up
// twice, from two attempts of that handler. Suppose that the batch has a payment, a deposit, and
// both again. The payment is refused. Its copy would succeed after the deposit, while the dead
// letter is open. So only one copy is tried. An `Entry` is one event of the batch, with its outcome
// so far.
import { computeFollowUpHash, decidesForCopies } from "../dead-letters/follow-ups.ts";
import { receiveCount } from "../messages/message.ts";
import { messageGroupOf } from "../messages/message-group.ts";
import type { Entry } from "./entry.ts";

/** For each copy that is not tried, the entry that is. */
export type SkippedCopies = ReadonlyMap<Entry, Entry>;

/**
 * Chooses the copy of each follow-up that is tried, and sets the outcome of the others to
 * "already-applied".
 */
export function skipFollowUpCopies(entries: readonly Entry[]): SkippedCopies {
  // `decidesForCopies` keeps the follow-ups, except those that were sent with `tx` and have no
  // commit.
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
    for (const copy of copies.filter((entry) => entry !== tried)) {
      copy.outcome = { kind: "already-applied" };
      skipped.set(copy, tried);
    }
  }
  return skipped;
}

/**
 * On FIFO the first copy is tried, and otherwise the one with more receives. A standard queue
 * changes the order, and the same copy must be tried each time, or no wait would end.
 */
function chooseOlder(first: Entry, second: Entry): Entry {
  if (messageGroupOf(first.record) !== undefined) return first;
  return receiveCount(second.record) > receiveCount(first.record) ? second : first;
}

/**
 * If the copy that was tried is retried, its skipped copies are retried too. Otherwise two
 * consumers that got the same two messages could each keep one and delete the other.
 */
export function retryUnfinishedCopies(skipped: SkippedCopies): void {
  for (const [copy, { outcome }] of skipped)
    if (outcome?.kind === "given-back") copy.outcome = { ...outcome, thrown: undefined };
}
