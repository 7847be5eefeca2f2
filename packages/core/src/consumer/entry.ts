// An entry is the state of one event on its way through a batch. process.ts creates one for each
// event.
import type { Thrown } from "../base/errors.ts";
import { isoTime } from "../base/time.ts";
import type { Guard } from "../definition/guard.ts";
import { type InboxRow, receivedAtOf } from "../inbox/row.ts";
import type { PendingNotification } from "../publishing/publisher.ts";
import { type Groups, type Slot, type SlotOutcome, takeUntilFailure } from "../recording/order.ts";
import { createRetry, toRefused } from "../recording/outcome.ts";
import type { Decision, EventContent, ReceivedEvent } from "./content.ts";
import type { Outcome, SentIn } from "./result.ts";
import type { Wait } from "./waits.ts";

/** The steps of a batch fill in these fields. */
export interface Entry extends Slot, ReceivedEvent {
  eventId: string | undefined;
  readonly eventType: string | undefined;

  /**
   * The result of the definition. Missing before `load()`, and after a row that `load()` has read
   * has changed.
   */
  decision: Decision | undefined;
  /** The rows of the decision that was dropped last. The next one will probably use the same. */
  earlierRowIds: readonly string[];
  /** A lookup has shown that its id is not recorded. */
  isNew: boolean;
  /**
   * For each run of `load()` that has refused the event, the rows that it has read. Rows are not
   * read at one moment, so loop.ts can load the event again to confirm a refusal.
   */
  refusedWith: readonly (readonly Guard[])[];
  /** How often another process has changed its rows. */
  reloads: number;

  /** The state in Postgres of the transaction that sent it, for the count of rollbacks. */
  sentIn: SentIn | undefined;
  /**
   * For an event that was sent with `tx`: the key of its stamp, if its transaction is known to be
   * committed.
   */
  committedStamp: string | undefined;
  /** Set if it waits for another event, and Ops has answered with its earlier waits. See waits.ts. */
  wait: Wait | undefined;
  /** Set if `RetryAfter` delays it, also if that delay is refused. See delays.ts. */
  notBefore: string | undefined;
  /** The result of publishing. Set if it had a notification to publish. */
  published: Outcome | undefined;
}

/** What a step has found out about an entry. `Field` names what the step can decide. */
export type Finding<Field extends keyof Entry> = { readonly entry: Entry } & Partial<
  Pick<Entry, Field>
>;

export const withOutcome = (
  entries: readonly Entry[],
  outcome: SlotOutcome,
): Finding<"outcome">[] => entries.map((entry) => ({ entry, outcome }));

export function applyFindings(findings: readonly Finding<keyof Entry>[]): void {
  for (const { entry, ...fields } of findings) Object.assign(entry, fields);
}

export function toEntry(received: ReceivedEvent): Entry {
  const { content } = received;
  const eventName =
    content.kind === "ignored" ? undefined : "event" in content ? content.event : content;
  return {
    ...received,
    eventId: eventName?.eventId,
    eventType: eventName?.eventType,
    prepared: undefined,
    isSqlDone: false,
    outcome: toInitialOutcome(content),
    decision: content.kind === "prepared" ? { guards: [], result: content } : undefined,
    earlierRowIds: [],
    isNew: false,
    refusedWith: [],
    reloads: 0,
    sentIn: undefined,
    committedStamp: undefined,
    wait: undefined,
    notBefore: undefined,
    published: undefined,
  };
}

function toInitialOutcome(content: EventContent): SlotOutcome | undefined {
  switch (content.kind) {
    case "prepared":
    case "unloaded":
      return undefined;
    case "ignored":
      return { kind: "ignored", why: content.why };
    case "given-back":
      return createRetry(content.why, content.error);
    case "refused":
      return content.identified ? { ...toRefused(content), kind: "invalid" } : toRefused(content);
  }
}

/**
 * Each group is redelivered from its first failure on, including later events that succeeded: on FIFO,
 * SQS must not delete a message while an earlier one of its group remains.
 */
export function findMessageIdsToRetry(groups: Groups<Entry>): ReadonlySet<string> {
  const retried = groups.flatMap((group) => group.slice(takeUntilFailure(group).length));
  return new Set(retried.map(({ record }) => record.messageId));
}

/** A recorded event whose notification is not sent yet. */
export interface Pending {
  readonly notification: PendingNotification;
  /** This delivery recorded it. */
  readonly recorded: boolean;
  /** The sweeper can find and publish it. That may be false for a row that another program wrote. */
  readonly sweepable: boolean;
}

/**
 * @param now epoch milliseconds: the `recorded_at` of the batch
 * @returns undefined if the entry has nothing to publish
 */
export function toPendingEvent(entry: Entry, now: number): Pending | undefined {
  const { outcome, prepared, record } = entry;
  if (outcome?.kind === "duplicate") return toPendingFromRow(outcome.stored, entry);
  if (outcome?.kind !== "recorded" || prepared?.notification === undefined) return undefined;
  const notification: PendingNotification = {
    eventId: prepared.eventId,
    eventType: prepared.eventType,
    notification: prepared.notification,
    groupId: record.attributes.MessageGroupId,
    receivedAt: receivedAtOf(record),
    recordedAt: isoTime(now),
    attempts: 1,
    keep: prepared.keep ?? false,
    sentBy: "consumer",
  };
  return { notification, recorded: true, sweepable: true };
}

/**
 * An earlier delivery has recorded the event and died. Its stored notification is published: a deploy
 * may have changed `notify()` since, and all copies must have the same bytes. Only a row that
 * another program wrote has no stored notification. Such a row gets the one that was just built.
 */
function toPendingFromRow(stored: InboxRow, { prepared, record }: Entry): Pending | undefined {
  const { notification = prepared?.notification, event_type: eventType = prepared?.eventType } =
    stored;
  if (stored.status === "sent" || notification === undefined || eventType === undefined)
    return undefined;
  return {
    notification: {
      eventId: stored.event_id,
      eventType,
      notification,
      groupId: record.attributes.MessageGroupId,
      earlierMessageId: stored.message_id,
      receivedAt: stored.source.received_at,
      recordedAt: stored.recorded_at,
      attempts: stored.attempts + 1,
      keep: stored.keep,
      sentBy: "redelivery",
    },
    recorded: false,
    sweepable: stored.notification !== undefined && stored.pending_shard !== undefined,
  };
}

/** The app's error that has led to the entry's outcome. */
export const findThrownError = ({ outcome }: Entry): Thrown | undefined =>
  outcome && "thrown" in outcome ? outcome.thrown : undefined;
