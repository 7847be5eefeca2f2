import type { TimeLeft } from "@todoke/core/base/time";
import type { Sender } from "@todoke/core/inbox/row";
import type { Publisher } from "@todoke/core/publishing/publisher";
import type { Counts, TypedEvent } from "@todoke/core/telemetry/counters";
import type { Publishing } from "@todoke/core/wiring/publishing";

/**
 * Counts the consumer's events when SNS has acknowledged them, and saves the counts while the rows
 * are marked. After the batch, saving would be a fourth sequential call. `countBatch` counts the
 * other outcomes.
 */
export const countingPublisher = ({ publisher, counters }: Publishing): Publisher => ({
  ...publisher,
  publish: (groups, timeLeft) =>
    publisher.publish(groups, timeLeft, async (acknowledged) => {
      const count = (sender: Sender) => acknowledged.filter((one) => one.sentBy === sender).length;
      const [recorded, redelivered] = [count("consumer"), count("redelivery")];
      // The sweeper and the API count at the end of their work.
      if (recorded + redelivered === 0) return;
      const counts = { recorded, sent_consumer: recorded, sent_redelivery: redelivered };
      const typed = acknowledged
        .filter(({ sentBy }) => sentBy === "consumer")
        .map(({ eventType }): TypedEvent => ({ eventType, as: "recorded" }));
      counters.add(counts, { isProgress: true, typed });
      await counters.flushIfDue(timeLeft);
    }),
});

const SEQUENTIAL_SAVE_MILLISECONDS = 60_000;
/** Such a batch must report its progress at once, or the overview could take the next one for a stall. */
const SLOW_MILLISECONDS = 5_000;

interface CountedBatch {
  /** It has finished messages. */
  readonly isProgress: boolean;
  readonly milliseconds: number;
  readonly typed?: readonly TypedEvent[];
}

/**
 * For counts that have no marking to be saved with, such as those of duplicates and of events
 * without a notification. Saving them now is a sequential call, so that happens only for failures,
 * for slow batches, and once a minute. Otherwise the next invocation saves them, in parallel with its batch.
 *
 * @returns the function that adds the counts of one batch; it never throws
 */
export function createBatchCounter({ counters, clock }: Publishing) {
  let savedAt = Number.NEGATIVE_INFINITY;
  return async (
    counts: Counts,
    { isProgress, milliseconds, typed }: CountedBatch,
    timeLeft: TimeLeft,
  ): Promise<void> => {
    counters.add(counts, { isProgress, typed });
    const hasFailure = counts.dead_lettered || counts.given_back || counts.left_pending;
    const isDue =
      Object.values(counts).some(Boolean) &&
      (milliseconds >= SLOW_MILLISECONDS || clock() - savedAt >= SEQUENTIAL_SAVE_MILLISECONDS);
    if (!hasFailure && !isDue) return;
    savedAt = clock();
    await counters.flushIfDue(timeLeft);
  };
}
