// Records events whose rows are in Postgres: first one SQL transaction for each event, then the
// inbox rows in DynamoDB. After a crash in between, SQS redelivers the event. Its receipt exists,
// so its rows are not written again, but it must still go on to DynamoDB and be published.
import { assertNotReturned, errorText, NotYet, type RetryReason } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";
import { backoffMilliseconds, type TimeLeft } from "@todoke/core/base/time";
import { getItems } from "@todoke/core/dynamodb/get-items";
import { receiptKey } from "@todoke/core/inbox/receipt";
import { readRow } from "@todoke/core/inbox/row";
import { before } from "@todoke/core/messages/message-group";
import {
  type NotRecorded,
  type Recorder,
  type RecordOutcome,
  type RecordOutcomes,
  stopsGroup,
} from "@todoke/core/recording/record";
import type { SqlEvent, SqlOptions, SqlRecorder, SqlWrite } from "@todoke/core/recording/sql";
import type { Database, IsolationLevel, Work, WriteRows } from "./database.ts";
import type { Failure } from "./failure.ts";
import type { Notifications } from "./notifications.ts";
import { type Cleaner, createCleaner } from "./old-notifications.ts";
import type { Receipt } from "./receipts.ts";

export interface PostgresWrite extends SqlWrite {
  readonly database: Database;
  readonly writeRows: WriteRows;
  readonly isolationLevel: IsolationLevel | undefined;
}

/** sqlWrite() creates every SqlWrite. Undefined for an event whose rows are in DynamoDB. */
const writeOf = (event: SqlEvent) => event.sql?.write as PostgresWrite | undefined;

/** Events that keep their order. */
type Group = readonly SqlEvent[];

/** Their inbox rows and receipts fit one DynamoDB call. */
const EVENTS_PER_ROUND = 50;
/** One failure may be a stale connection or a lost answer to COMMIT. */
const FAILURES_OF_AN_OUTAGE = 2;
const MIN_TRANSACTION_MILLISECONDS = 500;
/** Retries end early enough to publish the other events of the batch. */
const CONFLICT_RESERVE_MILLISECONDS =
  limits.stopStartingMilliseconds + limits.publishReserveMilliseconds;
const MIN_RETRY_MILLISECONDS = limits.publishReserveMilliseconds + MIN_TRANSACTION_MILLISECONDS;
const CONFLICT_BACKOFF = { baseMilliseconds: 20, capMilliseconds: 400 };

/** What a function instance remembers between batches. */
interface Instance {
  readonly inbox: Omit<Recorder, "plan">;
  readonly options: SqlOptions;
  readonly unavailable: Set<Database>;
  readonly cleaner: Cleaner;
  /** Events whose function has run. After a refusal, `record` gets the rest of the group again. */
  readonly started: WeakSet<SqlEvent>;
}

/** The state of one call of `record`. */
interface Recording {
  readonly instance: Instance;
  readonly timeLeft: TimeLeft;
  readonly outcomes: Map<SqlEvent, RecordOutcome>;
  readonly lookedUp: Set<SqlEvent>;
  /** Events whose rows are committed, by this delivery or an earlier one. */
  readonly applied: Set<SqlEvent>;
  /** The errors of each event's conflicts. */
  readonly conflicts: Map<SqlEvent, readonly string[]>;
  /** The error of each database that is down. Its other events do not try it again. */
  readonly outages: Map<Database, string>;
}

export function createSqlRecorder(inbox: Instance["inbox"], options: SqlOptions): SqlRecorder {
  const instance: Instance = {
    inbox,
    options,
    unavailable: new Set(),
    cleaner: createCleaner(options),
    started: new WeakSet(),
  };
  return {
    record: (groups, timeLeft) =>
      record(groups, {
        instance,
        timeLeft,
        outcomes: new Map(),
        lookedUp: new Set(),
        applied: new Set(),
        conflicts: new Map(),
        outages: new Map(),
      }),
    deleteOldNotifications: instance.cleaner.run,
    async recheckDatabases(timeLeft) {
      if (instance.unavailable.size === 0) return undefined;
      for (const database of instance.unavailable) {
        const time = Math.max(MIN_TRANSACTION_MILLISECONDS, Math.min(timeLeft() - 1_000, 3_000));
        const request = { component: options.component, receipt: undefined, milliseconds: time };
        const failure = await database.transact(request, async () => undefined);
        if (failure) return { error: String(failure.error) };
        instance.unavailable.delete(database);
      }
      return {};
    },
  };
}

/** Alternates between the databases, so that a message group with both kinds keeps its order. */
async function record(groups: readonly Group[], recording: Recording): Promise<RecordOutcomes> {
  const { instance, outcomes, lookedUp, timeLeft } = recording;
  for (
    let open = unsettled(groups, recording);
    open.length > 0;
    open = unsettled(groups, recording)
  ) {
    const ready = leading(open, (event) => !needsSql(event, recording));
    const unknown = open.flat().filter((event) => event.sql && !lookedUp.has(event));
    if (ready.length > 0) {
      for (const entry of await instance.inbox.record(ready, timeLeft)) outcomes.set(...entry);
    } else if (unknown.length > 0) await lookUp(unknown, recording);
    else await applyRound(open, recording);
  }
  for (const event of groups.flat()) {
    if (!outcomes.has(event)) outcomes.set(event, retryLater("behind_a_failure"));
  }
  return outcomes;
}

const needsSql = (event: SqlEvent, { applied }: Recording): boolean =>
  event.sql !== undefined && !applied.has(event);

const retryLater = (why: RetryReason, error?: string): RecordOutcome => ({
  kind: "given-back",
  why,
  ...(error && { error }),
});

/**
 * The events that have no outcome yet and may continue. An event waits behind a failure or a refusal
 * in its group. It also waits for an earlier event with its id that writes to another database: only the
 * inbox row of that event can keep both from writing.
 */
function unsettled(groups: readonly Group[], { outcomes }: Recording): Group[] {
  const databasesById = new Map<string, Set<Database | undefined>>();
  const waiting = new Set<SqlEvent>();
  for (const event of groups.flat()) {
    const outcome = outcomes.get(event);
    if (stopsGroup(outcome)) waiting.add(event);
    // After NotYet its transaction was rolled back. After any other retry it may have committed.
    if (outcome && (outcome.kind !== "given-back" || outcome.why === "not_yet")) continue;
    const databases = databasesById.get(event.eventId) ?? new Set();
    databasesById.set(event.eventId, databases.add(writeOf(event)?.database));
    if (databases.size > 1) waiting.add(event);
  }
  return groups
    .map((group) => before(group, (event) => waiting.has(event)))
    .map((group) => group.filter((event) => !outcomes.has(event)))
    .filter((group) => group.length > 0);
}

/** The first events of each group that pass the test. None overtakes an event with the same id. */
function leading(groups: readonly Group[], test: (event: SqlEvent) => boolean): Group[] {
  const idsLeft = new Set<string>();
  return groups.flatMap((group) => {
    const taken = before(group, (event) => idsLeft.has(event.eventId) || !test(event));
    for (const { eventId } of group.slice(taken.length)) idsLeft.add(eventId);
    return taken.length > 0 ? [taken] : [];
  });
}

/**
 * Events that DynamoDB knows get no SQL transaction. Such an id may have no receipt in Postgres: its
 * definition wrote to DynamoDB at the time, or an event of another type has the same id. And the
 * redelivery of a large message must have its time for the events that are left.
 */
async function lookUp(events: Group, recording: Recording): Promise<void> {
  const { instance, lookedUp, applied, outcomes, timeLeft } = recording;
  for (const event of events) lookedUp.add(event);
  if (instance.options.claimed) return;
  try {
    const keys = events.flatMap(({ eventId }) => [eventId, receiptKey(eventId)]);
    const items = await getItems(instance.options, keys, timeLeft);
    for (const event of events) {
      const item = items.get(event.eventId) ?? items.get(receiptKey(event.eventId));
      if (item === undefined) continue;
      const row = readRow(item);
      applied.add(event);
      // Copies in the batch are compared with this event, although its function does not run.
      if (!event.mismatch({ ...row, eventType: row.event_type }))
        event.sql?.updateDigest?.(row.digest);
    }
  } catch (error) {
    for (const event of events) outcomes.set(event, retryLater("unavailable", errorText(error)));
  }
}

/** Applies the next events in their order, until there are enough for a call to DynamoDB. */
async function applyRound(open: readonly Group[], recording: Recording): Promise<void> {
  const { applied, outcomes, conflicts } = recording;
  const next = leading(open, (event) => needsSql(event, recording));
  // Events without conflicts go first, so that a locked row cannot use up their time.
  const untried = leading(next, (event) => !conflicts.has(event));
  const full = applied.size + EVENTS_PER_ROUND;
  const idsLeft = new Set<string>();
  for (const group of untried.length > 0 ? untried : next) {
    let isBlocked = false;
    for (const event of group) {
      if (applied.size === full) return;
      if (!isBlocked && !idsLeft.has(event.eventId)) await apply(event, recording);
      isBlocked = !applied.has(event);
      if (!applied.has(event) && !outcomes.has(event)) idsLeft.add(event.eventId);
    }
  }
}

/** Applies one event or gives it an outcome. After a conflict it does neither: a later round retries. */
async function apply(event: SqlEvent, recording: Recording): Promise<void> {
  const { instance, timeLeft, outcomes, conflicts, outages } = recording;
  const settle = (outcome: RecordOutcome): void => void outcomes.set(event, outcome);
  const earlier = conflicts.get(event) ?? [];
  if (earlier.length > 0) {
    if (timeLeft() < CONFLICT_RESERVE_MILLISECONDS)
      return settle(retryLater("transaction_conflict", earlier.at(-1)));
    const { sleep, random } = instance.options;
    await sleep(backoffMilliseconds(CONFLICT_BACKOFF, earlier.length, random));
  }

  const errors: string[] = [];
  let mayBeRace = true;
  for (;;) {
    const [sql, write] = [event.sql, writeOf(event)];
    if (!sql || !write) return;
    const milliseconds = Math.min(
      timeLeft() - limits.publishReserveMilliseconds,
      limits.callTimeoutMilliseconds,
    );
    if (outages.has(write.database) || milliseconds < MIN_TRANSACTION_MILLISECONDS) {
      const error = outages.get(write.database) ?? errors.at(-1);
      return settle(retryLater(error ? "unavailable" : "out_of_time", error));
    }
    if (instance.started.has(event) && sql.hasChangedInput?.()) {
      return settle(retryLater("transaction_conflict", CHANGED_INPUT));
    }

    const { failure, hasBegun } = await commit(event, write, milliseconds, recording);
    switch (failure?.kind) {
      case undefined:
        return;
      case "repeat":
        continue;
      case "conflict":
        conflicts.set(event, [...earlier, sql.describeError(failure.error)]);
        return;
      case "waiting":
        return settle(retryLater("unavailable", sql.describeError(failure.error)));
      case "unavailable":
        errors.push(failure.error);
        if (errors.length < FAILURES_OF_AN_OUTAGE && timeLeft() > MIN_RETRY_MILLISECONDS) continue;
        // One function that always loses its connection must not make the other events wait.
        if (!hasBegun) outages.set(write.database, failure.error);
        return settle(retryLater("unavailable", failure.error));
      case "refused": {
        const { reason, error } = failure;
        if (error instanceof NotYet) {
          const { waitSeconds } = error;
          return settle({
            kind: "given-back",
            why: "not_yet",
            error: sql.describeError(error),
            waitSeconds,
          });
        }
        if (reason === "definition_failed" && sql.rebuildAfter?.(error)) continue;
        if (reason !== "business_conflict" || !mayBeRace || sql.hasChangedInput?.())
          return settle({ kind: "refused", reason, detail: sql.describeError(error) });
        // Another transaction may have created the row after the function looked for it.
        mayBeRace = false;
      }
    }
  }
}

const CHANGED_INPUT =
  "Postgres needs another run of the function, but the function has changed the notification's body. It runs after the redelivery";

/** Rolls back a transaction whose notification cannot be used. */
const ROLL_BACK = new Error("Roll back");

const NOTIFICATION_MISSING: NotRecorded = {
  kind: "refused",
  reason: "notification_missing",
  detail:
    "Postgres has this event's rows, but todoke_notifications has no notification for it, and it cannot be built again. Discard this dead letter, or deploy a notify that uses only the payload and redrive it",
};

/** Runs one SQL transaction. Unless it fails, the event is then applied or has an outcome. */
async function commit(
  event: SqlEvent,
  { database, writeRows, isolationLevel }: PostgresWrite,
  milliseconds: number,
  { instance, outcomes, applied, timeLeft }: Recording,
): Promise<{ readonly failure: Failure | undefined; readonly hasBegun: boolean }> {
  const { eventId, eventType, fingerprint, digest, sql } = event;
  let hasBegun = false;
  // The cast keeps TypeScript from assuming that `work` never sets it.
  let outcome = undefined as NotRecorded | undefined;
  const work: Work = async (existing, run, notifications) => {
    hasBegun = true;
    if (existing) {
      outcome = await takeOver(event, existing, notifications);
      return undefined;
    }
    if (instance.started.has(event)) sql?.rebuild?.();
    instance.started.add(event);
    const result = await run(writeOf(event)?.writeRows ?? writeRows);
    assertNotReturned(result);
    const notification = await event.sql?.notification?.build(result);
    if (typeof notification === "object") {
      outcome = notification;
      throw ROLL_BACK;
    }
    if (notification !== undefined) await notifications.save(eventId, notification);
    event.sql?.updateDigest?.();
    return event.digest === digest ? undefined : event.digest;
  };
  const { component } = instance.options;
  const receipt = { eventId, eventType, fingerprint, digest };
  const request = { component, receipt, milliseconds, isolationLevel, warn: sql?.warn };
  const failure = await database.transact(request, work);

  if (failure?.kind === "unavailable") instance.unavailable.add(database);
  else instance.unavailable.delete(database);
  if (failure && failure.error !== ROLL_BACK) return { failure, hasBegun };
  // A copy may have been recorded since the lookup, and its row deleted.
  if (outcome === NOTIFICATION_MISSING)
    outcome = (await instance.inbox.findDuplicates([event], timeLeft)).get(event) ?? outcome;
  if (failure && outcome?.kind === "refused" && event.sql?.rebuildAfter?.(outcome.detail))
    return { failure: { kind: "repeat", error: outcome.detail }, hasBegun };
  if (outcome) outcomes.set(event, outcome);
  else applied.add(event);
  if (!outcome && sql?.notification) instance.cleaner.add(database);
  return { failure: undefined, hasBegun };
}

/**
 * Continues with what an earlier delivery has committed.
 *
 * @returns why the event cannot go on to DynamoDB, if so
 */
async function takeOver(
  event: SqlEvent,
  existing: Receipt,
  notifications: Notifications,
): Promise<NotRecorded | undefined> {
  const detail = event.mismatch(existing);
  if (detail !== undefined) return { kind: "refused", reason: "payload_mismatch", detail };
  event.sql?.updateDigest?.(existing.digest);
  if (!event.sql?.notification) return undefined;
  const stored = await notifications.read(event.eventId);
  return stored === undefined ? NOTIFICATION_MISSING : event.sql.notification.restore(stored);
}
