import { errorText, type Refusal, type RetryReason } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { type Clock, isoTime, type TimeLeft } from "../base/time.ts";
import {
  type DeadLetter,
  type DeadLetters,
  type EventInMessage,
  mayHaveDeadLetter,
} from "../dead-letters/send.ts";
import { withoutRefusedValues } from "../diagnostics/redact.ts";
import type { Warning } from "../diagnostics/warnings.ts";
import { type InboxRow, receivedAtOf } from "../inbox/row.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import { before, isFifo, messageGroupOf } from "../messages/message-group.ts";
import type { PendingNotification, Publisher, PublishOutcome } from "../publishing/publisher.ts";
import type { NotRecorded, PreparedEvent, Recorder } from "../recording/record.ts";
import type { IdentifiedEvent } from "../recording/verdict.ts";
import { type Crashes, withQuarantine } from "./crashes.ts";
import type { MissingRows } from "./missing-rows.ts";
import { checkTopicLimit, type Preparing, prepare, type ReceivedEvent } from "./prepare.ts";
import { RESERVE_MILLISECONDS, type Recording, type Result, recordInRounds } from "./rounds.ts";
import type { Prepared, Unloaded } from "./run.ts";
import type { SqlCommits } from "./sql-commits.ts";
import { askOnce, type SizeLimit } from "./topic-limit.ts";

export interface Processor extends Preparing, Omit<Recording, "timeLeft"> {
  readonly recorder: Recorder;
  readonly publisher: Publisher;
  readonly deadLetters: DeadLetters;
  readonly crashes: Crashes;
  readonly missingRows: MissingRows;
  readonly openSqlCommits?: (timeLeft: TimeLeft) => SqlCommits;
  readonly clock: Clock;
}

/** The result of one delivery of an event, as it is logged. Only `given-back` causes a redelivery. */
export type Outcome =
  /** This delivery recorded it, published it and marked it as sent. */
  | { readonly kind: "sent" }
  /** This delivery recorded it. It has no notification. */
  | { readonly kind: "recorded" }
  /** An earlier delivery recorded it. This one published it and marked it as sent. */
  | { readonly kind: "published-only" }
  /** A duplicate. Nothing was written or published. */
  | { readonly kind: "skipped"; readonly warning?: Warning }
  /** A later event was applied first (`unlessSuperseded`). Nothing was written or published. */
  | { readonly kind: "superseded" }
  | ({ readonly kind: "dead-lettered" } & Refusal)
  /** It is recorded but not sent. The sweeper publishes it. */
  | ({ readonly kind: "left-pending" } & Unfinished)
  /** SQS redelivers it. If it is already recorded, the next delivery only publishes it. */
  | ({ readonly kind: "given-back" } & Unfinished)
  | { readonly kind: "ignored"; readonly why: string };

interface Unfinished {
  readonly why: RetryReason;
  /** This delivery recorded it. */
  readonly recorded: boolean;
  readonly error?: string;
  /** Of `not_yet`, until the wait is counted. */
  readonly waitSeconds?: number;
}

/** What happened to one event, for logs and metrics. It holds no payload. */
export interface EventResult {
  readonly messageId: string;
  readonly receiveCount: number;
  readonly eventId: string | undefined;
  readonly eventType: string | undefined;
  readonly outcome: Outcome;
}

export interface BatchResult {
  /** One per event, in the order of the messages. */
  readonly events: readonly EventResult[];
  /** The messages that SQS must redeliver. */
  readonly failedMessageIds: readonly string[];
}

/** Whether this delivery recorded the event. */
export const wasRecorded = (outcome: Outcome): boolean =>
  outcome.kind === "sent" ||
  outcome.kind === "recorded" ||
  ("recorded" in outcome && outcome.recorded);

/**
 * Processes one batch of SQS messages.
 *
 * @returns the outcome of every event. Failures of AWS services are outcomes, not exceptions.
 */
export async function processBatch(
  records: readonly QueueRecord[],
  timeLeft: TimeLeft,
  processor: Processor,
): Promise<BatchResult> {
  const { results, blocked } = await withQuarantine(
    records,
    timeLeft,
    processor.crashes,
    (some, crashCount) =>
      processTogether(some, crashCount >= limits.maxCrashes ? refuseUnparsed : prepare, {
        ...processor,
        timeLeft,
        hasCrashed: crashCount > 0,
        now: processor.clock(),
        sizeLimit: askOnce(processor.publisher, timeLeft),
        sqlCommits: processor.openSqlCommits?.(timeLeft),
      }),
  );
  // The quarantine may have split and reordered the batch.
  const all = [...results, ...blocked.map(returnToQueue)];
  const byMessage = Map.groupBy(
    all.flatMap(({ events }) => events),
    ({ messageId }) => messageId,
  );
  const failed = new Set(all.flatMap(({ failedMessageIds }) => failedMessageIds));
  const messageIds = [...new Set(records.map(({ messageId }) => messageId))];
  return {
    events: messageIds.flatMap((id) => byMessage.get(id) ?? []),
    failedMessageIds: messageIds.filter((id) => failed.has(id)),
  };
}

/**
 * Takes messages through all steps. The order of the steps gives the guarantees: only recorded events
 * are published, and SQS deletes a message only after its events are recorded or dead-lettered.
 */
async function processTogether(
  records: readonly QueueRecord[],
  read: typeof prepare,
  batch: Batch,
): Promise<BatchResult> {
  // 1. Unwrap the envelopes, parse each event, and build its writes and its notification.
  const received = records.flatMap((record) => read(record, batch.now, batch));
  const entries = (await checkTopicLimit(received, batch.sizeLimit)).map(toEntry);
  const groups = [...Map.groupBy(entries, (one) => messageGroupOf(one.record) ?? one).values()];
  await keepEarlierRefusals(entries, batch);
  if (batch.hasCrashed) await noteProgress(entries, batch);
  await findDuplicates(entries, batch);

  // 2. Record inbox rows, receipts and business rows: one TransactWriteItems. Before that, events
  // with load() are looked up and loaded: one BatchGetItem each.
  await recordEvents(groups, batch);
  await findDuplicates(entries, batch);
  skipPendingCopies(entries);
  await countWaits(entries, batch);
  await deadLetter(blockingRefusals(groups), batch);

  // 3. Publish, then mark what SNS acknowledged: one PublishBatch, one BatchExecuteStatement.
  await publishAndMark(groups, batch);

  // 4. Store the remaining invalid events as dead letters.
  await deadLetter(finalRefusals(groups), batch);
  await storeForRedelivery(groups, batch);

  // 5. Tell SQS which messages to redeliver.
  return { events: entries.map(toResult), failedMessageIds: [...messageIdsToRetry(groups)] };
}

interface Batch extends Processor {
  readonly timeLeft: TimeLeft;
  /** It is one message, during which an earlier process has crashed. */
  readonly hasCrashed: boolean;
  /** Epoch milliseconds: the `recorded_at` of all its events. */
  readonly now: number;
  readonly sizeLimit: SizeLimit;
}

/** One event of the batch. The steps change its `state`. */
interface Entry extends EventInMessage, Pick<EventResult, "eventType"> {
  eventId: string | undefined;
  state: State;
}

/** The step that an event waits for, or its outcome. */
type State = Prepared | Unloaded | Invalid | Pending | Refused | Outcome;

const isValid = (state: State): state is Prepared | Unloaded =>
  state.kind === "prepared" || state.kind === "unloaded";

/** Today's definition refuses it. If an earlier one has recorded it, it is a duplicate. */
interface Invalid extends Refusal {
  readonly kind: "invalid";
  readonly event: IdentifiedEvent;
}

interface Pending {
  readonly kind: "pending";
  readonly notification: PendingNotification;
  /** This delivery recorded it. */
  readonly recorded: boolean;
  /** The sweeper can find and publish it. That may be false for a row that another program wrote. */
  readonly sweepable: boolean;
}

interface Refused extends Refusal {
  readonly kind: "refused";
  /** An earlier delivery of its message has stored its dead letter. */
  readonly isStored?: true;
}

/** Message groups. On a standard queue, each event is a group of its own. */
type Groups = readonly (readonly Entry[])[];

const BLOCKED: Outcome = { kind: "given-back", why: "behind_a_failure", recorded: false };
const OUT_OF_TIME: Outcome = { kind: "given-back", why: "out_of_time", recorded: false };

/** The events of a group that may continue: none may overtake one that SQS must redeliver. */
const unblocked = (group: readonly Entry[]): readonly Entry[] =>
  before(group, ({ state }) => state.kind === "given-back");

// Step 1: read

/** The message is not parsed, because parsing may be what crashes the process. */
function refuseUnparsed(record: QueueRecord): ReceivedEvent[] {
  const detail = `The consumer crashed ${limits.maxCrashes} times on this message. It probably ran out of memory or time.`;
  return [
    { record, body: record.body, content: { kind: "refused", reason: "ended_process", detail } },
  ];
}

function toEntry({ content, ...place }: ReceivedEvent): Entry {
  if (content.kind === "ignored") return { ...place, ...UNNAMED, state: content };
  const { eventId, eventType } = "event" in content ? content.event : content;
  const entry = (state: State): Entry => ({ ...place, eventId, eventType, state });
  if ("event" in content) return entry(content);
  if (content.kind === "retry") return entry(outage(content));
  const { reason, detail, identified: event } = content;
  return entry(
    event ? { kind: "invalid", reason, detail, event } : { kind: "refused", reason, detail },
  );
}

const outage = ({ error }: { readonly error: string }): Outcome => ({
  kind: "given-back",
  why: "unavailable",
  recorded: false,
  error,
});

const UNNAMED = { eventId: undefined, eventType: undefined };

/**
 * A dead letter stays one when its message is redelivered. For example, a payment is refused, a
 * deposit after it is recorded, and both are redelivered because SNS is down. Tried again, the
 * payment would succeed: after the deposit, and with an open dead letter.
 */
async function keepEarlierRefusals(entries: readonly Entry[], batch: Batch): Promise<void> {
  const redelivered = entries.filter(mayHaveDeadLetter);
  if (redelivered.length === 0) return;
  try {
    const refusals = await batch.deadLetters.find(redelivered, batch.timeLeft);
    for (const [index, entry] of redelivered.entries()) {
      const refusal = refusals[index];
      if (refusal) entry.state = { kind: "refused", ...refusal, isStored: true };
    }
  } catch (cause) {
    // Any of them may be a dead letter, so none is tried.
    const error = `Dead letters could not be read: ${errorText(cause)}`;
    for (const entry of redelivered) if (isValid(entry.state)) entry.state = outage({ error });
  }
}

/**
 * A long message meets more crashes than a short one. While each delivery finishes some of its events,
 * it is not their cause. As a dead letter it would be half applied, and its group would go on.
 */
async function noteProgress(entries: readonly Entry[], batch: Batch): Promise<void> {
  const [first, second] = entries;
  if (first === undefined || second === undefined) return;
  const valid = entries.flatMap(({ state }) => (isValid(state) ? state.event : []));
  const found = await batch.recorder.findDuplicates(valid, batch.timeLeft);
  const recorded = [...found.values()].filter(({ kind }) => kind !== "given-back");
  const stored = entries.filter(({ state }) => state.kind === "refused" && state.isStored);
  const finished = recorded.length + stored.length;
  if (finished > 0)
    await batch.crashes.restartAfterProgress(first.record.messageId, finished, batch.timeLeft);
}

/** Decides the invalid events. One that follows a valid event with its id waits until that is recorded. */
async function findDuplicates(entries: readonly Entry[], batch: Batch): Promise<void> {
  const unrecorded = new Set<string>();
  const invalid = entries.flatMap((entry) => {
    const { state } = entry;
    if (isValid(state)) unrecorded.add(state.event.eventId);
    return state.kind === "invalid" && !unrecorded.has(state.event.eventId)
      ? { ...state, entry }
      : [];
  });
  if (invalid.length === 0) return;
  const outcomes = await batch.recorder.findDuplicates(
    invalid.map(({ event }) => event),
    batch.timeLeft,
  );
  for (const { entry, event, reason, detail } of invalid) {
    const outcome = outcomes.get(event);
    // With other content it is no duplicate, and keeps its own reason.
    const state =
      outcome && outcome.kind !== "refused" ? afterLookup(outcome, entry.record) : undefined;
    if (state) entry.eventId = event.eventId;
    entry.state = state ?? { kind: "refused", reason, detail };
  }
}

// Step 2: record

/** A long message can have many refusals. The rest of it is not looked up again after each one. */
const EVENTS_AFTER_A_REFUSAL = 50;

/** A refusal stops its FIFO group. The group continues when that dead letter is stored. */
async function recordEvents(groups: Groups, batch: Batch): Promise<void> {
  for (let isFirst = true; ; isFirst = false) {
    await deadLetter(blockingRefusals(groups), batch);
    const open = groups
      .map((group) => unblocked(group).filter(({ state }) => isValid(state)))
      .map((group) => (isFirst ? group : group.slice(0, EVENTS_AFTER_A_REFUSAL)))
      .filter((group) => group.length > 0);
    if (open.length === 0) break;
    if (isFirst || batch.timeLeft() > RESERVE_MILLISECONDS) await recordUntilRefusal(open, batch);
    else for (const [first] of open) if (first) first.state = OUT_OF_TIME;
  }
  for (const entry of groups.flat()) if (isValid(entry.state)) entry.state = BLOCKED;
}

/** Gives each event a new state, except those that only wait behind a refusal. */
async function recordUntilRefusal(groups: Groups, batch: Batch): Promise<void> {
  const valid = groups.map((group) => group.map(({ state }) => state).filter(isValid));
  const results = await recordInRounds(valid, batch);
  for (const group of groups) {
    let hasRefusal = false;
    for (const entry of group) {
      const result = isValid(entry.state) ? results.get(entry.state) : undefined;
      const state = stateOf(result, entry.record, batch.now);
      const isBehind = state.kind === "given-back" && state.why === "behind_a_failure";
      if (!(isBehind && hasRefusal)) entry.state = state;
      hasRefusal ||= state.kind === "refused";
    }
  }
}

function stateOf(result: Result | undefined, message: QueueRecord, now: number): State {
  if (result === undefined) return BLOCKED;
  if (result.kind === "recorded") return afterRecording(result.event, message, now);
  return afterLookup(result.outcome, message, result.event) ?? { kind: "skipped" };
}

function afterRecording(event: PreparedEvent, message: QueueRecord, now: number): State {
  if (event.notification === undefined) return { kind: "recorded" };
  const notification: PendingNotification = {
    ...event,
    notification: event.notification,
    groupId: message.attributes.MessageGroupId,
    receivedAt: receivedAtOf(message),
    recordedAt: isoTime(now),
    attempts: 1,
    sentBy: "consumer",
  };
  return { kind: "pending", notification, recorded: true, sweepable: true };
}

/** @returns undefined if a notification must be published, and there is none */
function afterLookup(
  outcome: NotRecorded,
  message: QueueRecord,
  rebuilt?: PreparedEvent,
): State | undefined {
  switch (outcome.kind) {
    case "duplicate":
      if (outcome.stored.status === "sent") return { kind: "skipped" };
      return stillPending(outcome.stored, message, rebuilt);
    case "already-applied":
      return { ...outcome, kind: "skipped" };
    case "superseded":
      return outcome;
    case "refused":
      return { ...outcome, detail: withoutRefusedValues(outcome.detail, message.body) };
    case "given-back":
      return { ...outcome, recorded: false };
  }
}

/**
 * Decides whether an event that needs another one waits longer, or becomes a dead letter. Each gets
 * three tries, also if an outage has taken its time.
 */
async function countWaits(entries: readonly Entry[], batch: Batch): Promise<void> {
  const waiting = entries.flatMap((entry) => {
    const need = needOf(entry);
    return need ? { ...need, event: entry } : [];
  });
  if (waiting.length === 0) return;
  const waits = await batch.missingRows.count(waiting, batch.timeLeft);
  for (const [index, { event, reason, detail, waitSeconds }] of waiting.entries()) {
    const { receives = 0, seconds = 0 } = waits[index] ?? {};
    const isOver = receives >= limits.missingRowMaxReceives && seconds >= waitSeconds;
    event.state = isOver
      ? { kind: "refused", reason, detail }
      : { kind: "given-back", why: reason, recorded: false, error: detail };
  }
}

function needOf({ state, record }: Entry) {
  if (state.kind === "given-back" && state.why === "not_yet")
    return { reason: state.why, detail: state.error ?? "", waitSeconds: state.waitSeconds ?? 0 };
  // On a standard queue, the event that creates a missing row may still be on its way.
  if (
    state.kind === "refused" &&
    state.reason === "row_missing" &&
    !state.isStored &&
    !isFifo(record)
  )
    return { reason: state.reason, detail: state.detail, waitSeconds: 0 };
  return undefined;
}

/** The stored notification is published, not the rebuilt one: all copies must have the same bytes. */
function stillPending(
  stored: InboxRow,
  message: QueueRecord,
  rebuilt?: PreparedEvent,
): Pending | undefined {
  const { notification = rebuilt?.notification, event_type: eventType = rebuilt?.eventType } =
    stored;
  if (notification === undefined || eventType === undefined) return undefined;
  return {
    kind: "pending",
    notification: {
      eventId: stored.event_id,
      eventType,
      notification,
      groupId: message.attributes.MessageGroupId,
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

/** Of several copies of an event, only one publishes: the one that recorded it, or else the first. */
function skipPendingCopies(entries: readonly Entry[]): void {
  const pending = entries.filter(({ state }) => state.kind === "pending");
  for (const copies of Map.groupBy(pending, ({ eventId }) => eventId).values()) {
    const kept =
      copies.find(({ state }) => state.kind === "pending" && state.recorded) ?? copies[0];
    for (const copy of copies) if (copy !== kept) copy.state = { kind: "skipped" };
  }
}

// Step 3: publish and mark

async function publishAndMark(groups: Groups, { publisher, timeLeft }: Batch): Promise<void> {
  const notifications = groups.map((group) =>
    unblocked(group).flatMap(({ state }) => (state.kind === "pending" ? state.notification : [])),
  );
  const outcomes = await publisher.publish(notifications, timeLeft);
  for (const entry of groups.flat()) {
    if (entry.state.kind !== "pending") continue;
    const outcome = outcomes.get(entry.state.notification) ?? { kind: "behind" };
    entry.state = afterPublishing(entry.state, outcome, entry.record);
  }
}

/**
 * A recorded event that was not sent is left to the sweeper, and SQS deletes its message. On FIFO the
 * message is redelivered instead, so that it holds back the rest of its group.
 */
function afterPublishing(
  { recorded, sweepable }: Pending,
  outcome: PublishOutcome,
  message: QueueRecord,
): Outcome {
  const kind = sweepable && !isFifo(message) ? "left-pending" : "given-back";
  switch (outcome.kind) {
    case "sent":
      return { kind: recorded ? "sent" : "published-only" };
    case "unmarked":
      return { kind, why: "not_marked", recorded, error: outcome.error };
    case "refused":
    case "unknown":
      return { kind, why: "not_published", recorded, error: outcome.error };
    case "not-started":
      return { kind, why: "out_of_time", recorded };
    case "behind":
      return { kind, why: "behind_a_failure", recorded };
  }
}

// Step 4: dead letters

const isRefused = ({ state }: Entry): boolean => state.kind === "refused";
const isUnstored = ({ state }: Entry): boolean => state.kind === "refused" && !state.isStored;

const deadLetterOf = ({ state, ...event }: Entry): DeadLetter[] =>
  state.kind === "refused" ? [{ ...event, reason: state.reason, detail: state.detail }] : [];

/**
 * Invalid events that precede a valid one in a FIFO group. They are dead-lettered before the group
 * continues: if that fails they are redelivered, and must not have been overtaken.
 */
const blockingRefusals = (groups: Groups): Entry[] =>
  groups.map(unblocked).flatMap((group) => {
    const last = group.findLastIndex(({ state }) => isValid(state) || state.kind === "pending");
    return group.slice(0, last + 1).filter(isUnstored);
  });

/** Leaves out messages that are redelivered anyway: each delivery would report the failure again. */
function finalRefusals(groups: Groups): Entry[] {
  const retried = messageIdsToRetry(groups);
  return groups.flat().filter((entry) => isRefused(entry) && !retried.has(entry.record.messageId));
}

/** The refusals that are left are in messages that SQS redelivers. See {@link keepEarlierRefusals}. */
async function storeForRedelivery(groups: Groups, { deadLetters, timeLeft }: Batch): Promise<void> {
  const left = groups.flatMap(unblocked).filter(isUnstored).flatMap(deadLetterOf);
  if (left.length > 0) await deadLetters.store(left, timeLeft);
}

/** An event whose dead letter could not be stored is redelivered. */
async function deadLetter(
  entries: readonly Entry[],
  { deadLetters, timeLeft }: Batch,
): Promise<void> {
  const refused = entries.flatMap((entry) =>
    deadLetterOf(entry).map((deadLetter) => ({ entry, deadLetter })),
  );
  if (refused.length === 0) return;
  const outcomes = await deadLetters.send(
    refused.map(({ deadLetter }) => deadLetter),
    timeLeft,
  );
  for (const [index, { entry, deadLetter }] of refused.entries()) {
    const { reason, detail } = deadLetter;
    const outcome = outcomes[index];
    if (outcome?.kind === "sent") entry.state = { kind: "dead-lettered", reason, detail };
    else {
      const error = `${reason}; ${outcome?.kind === "unsent" ? outcome.error : "not stored"}`;
      entry.state = { kind: "given-back", why: "not_dead_lettered", recorded: false, error };
    }
  }
}

// Step 5: answer

/**
 * Each group is redelivered from its first failure on, including later events that succeeded: on FIFO,
 * SQS must not delete a message while an earlier one of its group remains.
 */
function messageIdsToRetry(groups: Groups): ReadonlySet<string> {
  const retried = groups.flatMap((group) => group.slice(unblocked(group).length));
  return new Set(retried.map((entry) => entry.record.messageId));
}

/** An event that still waits for a step was blocked by a failure in its group or its message. */
const isOutcome = (state: State): state is Outcome =>
  !["prepared", "unloaded", "invalid", "pending", "refused"].includes(state.kind);

const toResult = (entry: Omit<Entry, "body">): EventResult => ({
  messageId: entry.record.messageId,
  receiveCount: receiveCount(entry.record),
  eventId: entry.eventId,
  eventType: entry.eventType,
  outcome: isOutcome(entry.state) ? entry.state : BLOCKED,
});

const returnToQueue = (message: QueueRecord): BatchResult => ({
  events: [toResult({ ...UNNAMED, record: message, state: BLOCKED })],
  failedMessageIds: [message.messageId],
});
