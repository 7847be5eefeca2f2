import type { StoredFacts } from "../base/error-facts.ts";
import { daysToSeconds, limits } from "../base/limits.ts";
import { type DeadLetterType, readDeadLetterType } from "./type-filter.ts";

/** An event that cannot be recorded as it is, or a notification that a subscriber did not get. */
export const deadLetterKinds = ["dead_letter", "undelivered"] as const;
export type DeadLetterKind = (typeof deadLetterKinds)[number];

/** A redriven dead letter stays `open` until the consumer has processed it. */
export const deadLetterStatuses = ["open", "resolved", "discarded"] as const;
export type DeadLetterStatus = (typeof deadLetterStatuses)[number];

/** How a dead letter was resolved. `split`: some of its events are now dead letters of their own. */
export const resolutions = [
  "recorded",
  "already_recorded",
  "superseded",
  "ignored",
  "split",
  "sent",
] as const;
export type Resolution = (typeof resolutions)[number];

export const historyActions = [
  "failed",
  "redriven",
  "corrected",
  "discarded",
  "restored",
  "erased",
  // The subscriber has a receipt for the event of an undelivered notification.
  "handled",
  ...resolutions,
] as const;

export interface HistoryEntry {
  readonly at: string;
  readonly action: (typeof historyActions)[number];
  readonly actor?: string | undefined;
  /** The reason code of a failure, or the reason that the operator gave. */
  readonly reason?: string | undefined;
  /** The error of a failure, or the fields that a correction changed. */
  readonly detail?: string | undefined;
  readonly version?: string | undefined;
  readonly job_id?: string | undefined;
}

/** Refers to the items that hold a message. */
export interface StoredBody {
  /** SHA-256 of the body. */
  readonly hash: string;
  /** Compressed, with the attributes. */
  readonly bytes: number;
}

/** What the latest job did with a dead letter. The table copies it to the job's results. */
export interface JobResult {
  readonly id: string;
  readonly action: string;
  readonly actor: string;
  /** Set if the request named the dead letter by the id of a copy. */
  readonly copy_id?: string | undefined;
  /** When the job took this dead letter. */
  readonly at: string;
  /**
   * `moved`: the job redrives it, and waits for the consumer's result. It is set before the message
   * is sent to the event queue.
   *
   * `came_back`: the redriven dead letter has failed again.
   *
   * `needs_force`: a discard has left it open, because its rows are probably in Postgres.
   */
  readonly outcome:
    | Resolution
    | "moved"
    | "came_back"
    | "conflict"
    | "discarded"
    | "needs_force"
    | "restored"
    | "expired"
    | "not_found"
    | "not_sent";
  readonly detail?: string | undefined;
  /** With `conflict`: the job that has the result. */
  readonly other_job_id?: string | undefined;
}

/** Times are ISO 8601 in UTC. */
export interface DeadLetterRow {
  /** The id of the SQS message, with a suffix if the dead letter is one of several events in it. */
  readonly message_id: string;
  readonly kind: DeadLetterKind;
  readonly status: DeadLetterStatus;
  /** Sorts by `sent_at`, then by order in the queue. It never changes, so it serves as a cursor. */
  readonly position: string;
  readonly shard: number;
  /** Counts the writes. Each write requires the value that it has read. */
  readonly revision: number;

  /** A hash of kind, event type, subscriber or sender, reason, and the error or the place that threw it. */
  readonly group: string;
  readonly reason: string;
  readonly detail?: string | undefined;
  /** `detail` without ids and numbers. */
  readonly error?: string | undefined;
  /** The facts of `detail`. A stored row can lack them, and `parseRow` then adds them. */
  readonly error_facts?: StoredFacts | undefined;
  readonly event_id?: string | undefined;
  /** The id was taken from an unchecked body. It is payload: hidden from viewers, and erased. */
  readonly event_id_guessed: boolean;
  /**
   * With `event_id_guessed`: the definition's `eventId()` took the id from the unchecked body, so
   * it is not a guess.
   */
  readonly event_id_by_definition?: true | undefined;
  readonly event_type?: string | undefined;
  readonly subscriber?: string | undefined;
  readonly version?: string | undefined;
  readonly receive_count: number;
  /** Set if the event was sent with `tx` and the consumer has seen its commit: the key of its stamp. */
  readonly committed_stamp?: string | undefined;

  /** The SQS messages of the first and of the latest failure. */
  readonly source_message_id: string;
  readonly last_message_id: string;
  readonly message_group_id?: string | undefined;

  /** When the message first became a dead letter or undelivered, and when it last did. */
  readonly sent_at: string;
  readonly failed_at: string;
  /** Of a message that SQS has given up on: its first failed attempt, if a retry row had it. */
  readonly first_failed_at?: string | undefined;
  readonly closed_at?: string | undefined;
  /** An admin has deleted its bodies and all other content. It is `resolved`. */
  readonly erased_at?: string | undefined;

  readonly original: StoredBody;
  readonly corrected?: StoredBody | undefined;
  /**
   * The dead letter was resolved by a copy that the app has edited in the dead-letter queue. That
   * body is not stored.
   */
  readonly corrected_in_sqs?: true | undefined;
  /** The beginning of the body's values, for the index. Only open rows have it. */
  readonly search_text?: string | undefined;
  /** The body has more values than `search_text` holds. */
  readonly search_partial?: true | undefined;

  readonly history: readonly HistoryEntry[];
  readonly job?: JobResult | undefined;
  /** Its latest changes of status or group, the oldest first. Stored rows can lack this column. */
  readonly former?: readonly FormerListing[] | undefined;
}

export type IdColumns = Pick<
  DeadLetterRow,
  "event_id" | "event_id_guessed" | "event_id_by_definition"
>;

/** Whether the id is only a field of the body that looks like one. It may be a customer's. */
export const isGuess = (row: IdColumns): boolean =>
  row.event_id !== undefined && row.event_id_guessed && !row.event_id_by_definition;

/** An unknown type can be any text that a producer sent, so it counts as content. */
export const hasUnknownType = ({ reason }: Pick<DeadLetterRow, "reason">): boolean =>
  reason === "unknown_type";

/** What decides in which lists a dead letter is. */
export type Listing = Pick<DeadLetterRow, "status" | "group" | "reason" | "subscriber"> &
  DeadLetterType;

export function toListing(row: DeadLetterRow): Listing {
  const { status, group, reason, subscriber } = row;
  return { status, group, reason, subscriber, ...readDeadLetterType(row) };
}

interface FormerListing {
  /** When the change was written. */
  readonly until: string;
  /** Undefined before the row existed, and for changes that are no longer kept. */
  readonly was?: Omit<Listing, "unknown_type"> | undefined;
}

const MAX_FORMER_LISTINGS = 6;

/**
 * Adds to `former` if the status or the group changes, so that a job can tell what an operator saw
 * earlier.
 *
 * @param before undefined for a new row
 * @param until the time of this change
 */
export function withFormer(
  before: DeadLetterRow | undefined,
  after: DeadLetterRow,
  until: string,
): DeadLetterRow {
  if (before === undefined) return { ...after, former: [{ until }] };
  const { status, group, reason, event_type, subscriber, former = [] } = before;
  if (status === after.status && group === after.group) return after;
  const listings = [
    ...former,
    { until, was: { status, group, reason, event_type, subscriber } },
  ].map(
    // An unknown event type is a text from the producer, so erasing removes it here too.
    (listing) =>
      after.erased_at && listing.was
        ? { ...listing, was: { ...listing.was, event_type: after.event_type } }
        : listing,
  );
  if (listings.length <= MAX_FORMER_LISTINGS) return { ...after, former: listings };
  // The oldest entry that stays loses its `was`, because it now also stands for the dropped ones.
  const latest = listings.slice(-MAX_FORMER_LISTINGS);
  return {
    ...after,
    former: latest.map((listing, index) => (index > 0 ? listing : { until: listing.until })),
  };
}

/** @returns undefined if the row did not exist then, or has changed too often since */
export function listingAt(row: DeadLetterRow, time: string): Listing | undefined {
  const former = row.former?.find(({ until }) => until > time);
  const current = toListing(row);
  if (former === undefined) return current;
  const { was } = former;
  if (was?.reason !== "unknown_type" || was.event_type) return was;
  // The name of an unknown type is not kept in `former`. The message still states the same type,
  // which may have been registered since. After a correction, the name is lost, and an empty one
  // matches no filter by name.
  const isCorrected = row.history.some(({ action, at }) => action === "corrected" && at > time);
  return { ...was, unknown_type: isCorrected ? "" : (current.event_type ?? current.unknown_type) };
}

/** The body that a redrive sends. */
export const currentBody = (row: DeadLetterRow): StoredBody => row.corrected ?? row.original;

export const BODY_RETENTION_DAYS = 30;

const computeTtl = ({ closed_at }: DeadLetterRow, days: number): number | undefined =>
  closed_at === undefined
    ? undefined
    : Math.floor(Date.parse(closed_at) / 1_000) + daysToSeconds(days);

/** When the body expires, in epoch seconds. Undefined while the dead letter is open. */
export const bodyTtl = (row: DeadLetterRow): number | undefined =>
  computeTtl(row, BODY_RETENTION_DAYS);

/** When the row and its history expire, in epoch seconds. Undefined while it is open. */
export const rowTtl = (row: DeadLetterRow): number | undefined =>
  computeTtl(row, limits.auditTtlDays);

const MAX_HISTORY_ENTRIES = 40;

/** Adds to the history. A full history loses its oldest redrive or repeated failure first. */
export function withHistory(row: DeadLetterRow, entry: HistoryEntry): DeadLetterRow {
  const history = [...row.history, entry];
  if (history.length > MAX_HISTORY_ENTRIES) {
    const routine = row.history.findIndex(
      ({ action }, index) => index > 0 && (action === "failed" || action === "redriven"),
    );
    history.splice(Math.max(1, routine), 1);
  }
  return { ...row, history };
}

/**
 * Resolves or discards a dead letter. `search_text` is removed, because the row is kept longer than
 * the payload.
 */
export const closed = (row: DeadLetterRow, entry: HistoryEntry): DeadLetterRow => ({
  ...withHistory(row, entry),
  status: entry.action === "discarded" ? "discarded" : "resolved",
  closed_at: row.closed_at ?? entry.at,
  search_text: undefined,
  search_partial: undefined,
});

/** Gives the result to the job that waits for it, if there is one. */
export const withResult = (
  row: DeadLetterRow,
  outcome: JobResult["outcome"],
  detail?: string,
): DeadLetterRow =>
  row.job?.outcome === "moved" ? { ...row, job: { ...row.job, outcome, detail } } : row;
