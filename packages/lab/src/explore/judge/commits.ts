// The explorer's checks of the guarantee "sent with the commit", for `send` with `tx`. They look at
// how each producer's transaction has ended, and not at the stamps that Todoke itself relies on.
import type { Statement } from "../postgres.ts";
import type { SentEvent } from "../queue.ts";
import type { Process } from "../state.ts";
import type { Judge } from "./judge.ts";

/** Notes how a producer's transaction ends. At its commit, SQS must already have the event. */
export function checkProducerStatement(judge: Judge, { sql }: Statement, by: Process): void {
  const event = judge.eventOf(by);
  const sending = event && judge.sendings.get(event);
  if (!event || !sending || (sql.verb !== "commit" && sql.verb !== "rollback")) return;
  judge.sendings.set(event, { ...sending, end: sql.verb });
  if (sql.verb === "commit" && !judge.versionsOf(event.eventId).includes(event))
    judge.violate(
      "sent with the commit",
      `${by.name} has committed, but SQS lacks ${event.eventId}`,
    );
}

/** Checks an event whose rows were written, in either database. Its producer must have committed. */
export function checkApplied(judge: Judge, event: SentEvent): void {
  const state = judge.stateOf(event);
  if (state === "committed") return;
  judge.violate(
    "sent with the commit",
    `${event.eventId} was applied, but its transaction is ${state}`,
  );
}

/**
 * Checks an event that the consumer drops as rolled back. Its producer must really have rolled
 * back.
 */
export function checkDropped(judge: Judge, event: SentEvent): void {
  if (judge.isInOtherTable(event))
    judge.violate(
      "nothing is dropped on a guess",
      `${event.eventId} was dropped, but the consumer does not read its producer's table`,
    );
  const state = judge.stateOf(event);
  if (state === "rolled back") return;
  judge.violate(
    "sent with the commit",
    `${event.eventId} was dropped, but its transaction is ${state}`,
  );
}

/** Whether this consumer may have found the event's transaction open, or cannot see it. */
export function mayLackCommit(judge: Judge, event: SentEvent, consumer: Process): boolean {
  if (judge.isInOtherTable(event)) return true;
  const sending = judge.sendings.get(event);
  return sending !== undefined && (!sending.end || sending.by.endedAt > consumer.startedAt);
}
