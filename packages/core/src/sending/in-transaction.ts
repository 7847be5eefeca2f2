// The producer's half of `send` with `tx`: the events are handled only if the app's Postgres
// transaction commits. Each event gets a stamp, which names a row that the transaction inserts.
// consumer/commits.ts is the other half.
import { limits } from "../base/limits.ts";
import { messageBytes } from "../messages/attributes.ts";
import { type Stamp, type StampOrigin, withStamp } from "../messages/stamp.ts";
import { type OutgoingEvent, SendRefused } from "./outgoing-event.ts";

/** The app's open transaction. */
export interface SenderTransaction {
  /** @throws if the transaction has ended. The row must never commit on its own. */
  insertStamp(key: string, eventType: string): Promise<StampOrigin>;
  /** After this, the transaction can only roll back. It never throws. */
  abort(cause: unknown): Promise<void>;
}

/**
 * Inserts the stamp, and then sends. The app commits afterwards, so a committed stamp always has
 * its events in SQS. The consumer recognises a transaction that is still open by its lock on the
 * stamp's row. If the events were sent first, the consumer could find neither the row nor its lock.
 * It would take that for a rollback, and drop an event that is about to commit.
 *
 * @param key random. With the event's id as the key, the commit of a second attempt would also
 *   confirm the content of the first, which was rolled back.
 * @throws what its arguments throw
 */
export async function sendInTransaction(
  tx: SenderTransaction,
  key: string,
  toEvents: () => readonly OutgoingEvent[],
  send: (events: readonly OutgoingEvent[]) => Promise<void>,
): Promise<void> {
  try {
    const events = toEvents();
    if (events[0] === undefined) return;
    const origin = await tx.insertStamp(key, events[0].eventType);
    await send(events.map((event, index) => stampEvent(event, { key, origin }, index)));
  } catch (error) {
    // An app that catches the error must not commit its rows without the events.
    await tx.abort(error);
    throw error;
  }
}

function stampEvent(event: OutgoingEvent, stamp: Stamp, index: number): OutgoingEvent {
  const message = { ...event, body: withStamp(event.body, stamp), isStamped: true };
  const bytes = messageBytes(message);
  if (bytes <= limits.queueMessageBytes) return message;
  throw new SendRefused(
    `With tx, a message of ${event.eventType} is ${bytes} bytes, so nothing was sent. SQS accepts at most 1 MiB`,
    { indexes: [index] },
  );
}
