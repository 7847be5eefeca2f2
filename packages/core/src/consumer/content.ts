// The types of what prepare() finds in a message.
import type { Refusal } from "../base/errors.ts";
import type { EventInMessage } from "../dead-letters/send.ts";
import type { Guard } from "../definition/guard.ts";
import type { EventName } from "../definition/notification.ts";
import type { ReadRow } from "../dynamodb/read-row.ts";
import type { Stamp } from "../messages/stamp.ts";
import type { NotRecorded, Retry } from "../recording/outcome.ts";
import type { IdentifiedEvent, Prepared } from "../recording/prepared-event.ts";
import type { IgnoredEvent } from "../telemetry/ignored-columns.ts";

/** One event of a message, or a message that holds no event. */
export interface ReceivedEvent extends EventInMessage {
  readonly content: EventContent;
  /** Its index among the events of its message, from 0. Missing if the content is not an event. */
  readonly position?: number;
  /** Set if it was sent inside a Postgres transaction. */
  readonly stamp?: Stamp;
}

export type EventContent =
  | Decided
  | Unloaded
  | RefusedEvent
  /** `counted` is set if the ignored event is counted under its type. */
  | { readonly kind: "ignored"; readonly why: string; readonly counted?: IgnoredEvent }
  /** SNS is down, so it is unknown whether the notification fits the topic. */
  | (Retry & EventName);

/** A valid event whose writes and notification are known. */
export interface Decided extends Prepared {
  /**
   * Set if Todoke has added attributes to the notification, such as the trace. Builds the event
   * again without those that do not fit the topic's size limit.
   */
  readonly within?: (topicBytes: number) => EventContent;
  /**
   * Set if `notify()` or `write()` has started asynchronous work. Await it before the commit, because
   * it can still refuse the event. It never rejects.
   */
  readonly startedWork?: Promise<RefusedEvent | undefined>;
}

/** A valid event whose definition has `load`. Its writes and its notification are not known yet. */
export interface Unloaded {
  readonly kind: "unloaded";
  readonly event: EventName & IdentifiedEvent;
  /** Runs `load()`, `notify()` and `write()`. It never throws. */
  load(readRow: ReadRow, timeoutMilliseconds: number): Promise<Decision>;
}

/** What one run of `load()` has led to. */
export interface Decision {
  /** The rows that `load()` has read. The transaction checks that they are unchanged. */
  readonly guards: readonly Guard[];
  readonly result: Prepared | NotRecorded;
}

export interface RefusedEvent extends Partial<EventName>, Refusal {
  readonly kind: "refused";
  /**
   * Set if an earlier version of the definition may have recorded the event. It is used to look for
   * that record. If there is one and its content matches, the event is a duplicate.
   */
  readonly identified?: IdentifiedEvent | undefined;
}
