import type { Sender } from "@todoke/core/inbox/row";
import type { Publisher } from "@todoke/core/publishing/publisher";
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
      counters.add({ recorded, sent_consumer: recorded, sent_redelivery: redelivered });
      await counters.flushIfDue(timeLeft);
    }),
});
