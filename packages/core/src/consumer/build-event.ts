import { isDeepStrictEqual } from "node:util";
import { DefinitionFault, type Refusal } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { isoTime } from "../base/time.ts";
import type { EventType } from "../definition/event.ts";
import type { Guard } from "../definition/guard.ts";
import {
  buildNotification,
  type Notification,
  type NotificationContent,
  preflight,
} from "../definition/notification.ts";
import type { EventContext } from "../definition/options.ts";
import { keepCatching } from "../hooks/background-errors.ts";
import { watchPromises } from "../hooks/promises.ts";
import { watchTransactions } from "../hooks/unused-transactions.ts";
import { receivedAtOf, shardOf } from "../inbox/row.ts";
import { allFields, type FieldReads, failedOnProxy, watchReads } from "../messages/field-reads.ts";
import type { Fingerprinted } from "../messages/fingerprint.ts";
import { receiveCount } from "../messages/message.ts";
import type { NotRecorded, PreparedEvent } from "../recording/record.ts";
import { type SqlNotification, type SqlWrite, splitWrites } from "../recording/sql.ts";
import { copyOf } from "../values/copy.ts";
import {
  type Delivery,
  describe,
  type EventContent,
  type Identified,
  type Prepared,
  type RefusedEvent,
  type Run,
  refuse,
  refuseAfter,
  toOutcome,
  unavailable,
  warnerOf,
} from "./run.ts";
import { topicOutcome } from "./topic-limit.ts";

interface Building {
  /** Builds the event anew into the same object, for another run of its SQL function. */
  readonly again: (target: object, watch: boolean) => EventContent;
  readonly loaded?: Loaded;
}

/** The result of `load()`, and what it has read. */
export interface Loaded {
  readonly value: unknown;
  readonly guards: readonly Guard[];
  readonly reads: FieldReads;
}

/**
 * Runs `notify()` and `write()`, and plans the transaction: inbox row, receipt and business rows.
 *
 * @throws what the app's code throws. `run.step` names the function.
 */
export function buildEvent(
  type: EventType,
  identified: Identified,
  run: Run,
  { again, loaded }: Building,
): Prepared | RefusedEvent {
  const [content, hasStarted] = watchPromises(() => {
    const built = build(type, identified, run, loaded);
    return built.kind === "refused" ? built : planTransaction(type, identified, built, run, again);
  });
  if (hasStarted && content.kind === "prepared") warnerOf(run)({ code: "started_work" });
  return content;
}

/** The context for the app's functions. `reads` grows whenever they read another field of the message. */
export function contextOf(
  eventId: string,
  { reading, delivery, watch }: Run,
  earlier?: FieldReads,
): { readonly context: EventContext; readonly reads: FieldReads } {
  const reads: FieldReads = watch ? (earlier ?? new Map()) : allFields(reading);
  const message = watch ? watchReads(reading, reads) : reading.message;
  return { context: { eventId, recordedAt: isoTime(delivery.now), message }, reads };
}

// The notification and the writes

interface Notified {
  readonly kind: "notified";
  readonly notification: Notification | undefined;
}

interface Built extends ReturnType<typeof splitWrites>, Pick<Loaded, "guards" | "reads"> {
  readonly kind: "built";
  readonly notification: Notification | undefined;
  /** Set if the payload alone does not determine the notification. It gets the SQL function's result. */
  readonly notifyAfter: ((result: unknown) => Notified | RefusedEvent) | undefined;
}

function build(
  type: EventType,
  { eventId, notify, notifyAfter, write }: Identified,
  run: Run,
  loaded: Loaded | undefined,
): Built | RefusedEvent {
  const warn = warnerOf(run);
  const { context, reads } = contextOf(eventId, run, loaded?.reads);
  let usesLoaded = false;
  const ownContext = (value = copyOf(loaded?.value)): EventContext => {
    if (loaded === undefined) return context;
    return Object.defineProperty({ ...context }, "loaded", {
      enumerable: true,
      get() {
        usesLoaded = true;
        return value;
      },
    });
  };
  const toNotification = (content: NotificationContent | null): Notified | RefusedEvent => {
    const eventName = { eventId, eventType: type.type };
    const notification = content === null ? undefined : buildNotification(eventName, content, warn);
    const refusal = notification && preflight(eventName, notification);
    return refusal
      ? refuse(refusal.reason, refusal.detail, run)
      : { kind: "notified", notification };
  };

  run.step = "notify()";
  const notified = toNotification(notify(ownContext()));
  if (notified.kind === "refused") return notified;
  const loadedOfWrite = copyOf(loaded?.value);
  const later = (result: unknown) => {
    if (!isDeepStrictEqual(loadedOfWrite, loaded?.value)) warn({ code: "loaded_changed" });
    return notifyAfter ? toNotification(notifyAfter(result, ownContext())) : notified;
  };
  const isStored = notifyAfter !== undefined || usesLoaded;

  run.step = "write()";
  const unused = new Set<SqlWrite>();
  const writes = watchTransactions(unused, () =>
    splitWrites(write(ownContext(loadedOfWrite), warn), (error) => describe(error, run)),
  );
  if (unused.size > 0) warn({ code: "unused_transaction" });
  const guards = loaded?.guards ?? [];
  if (writes.sql && guards.length > 0) throw new DefinitionFault(GET_WITH_SQL);
  if (!writes.sql && notifyAfter) throw new DefinitionFault(NOTIFY_AFTER_WITHOUT_SQL);
  if (loaded && isSometimesSql(type, writes.sql !== undefined)) warn({ code: "sometimes_sql" });
  return {
    ...notified,
    kind: "built",
    notifyAfter: isStored ? later : undefined,
    guards,
    reads,
    ...writes,
  };
}

const GET_WITH_SQL =
  "A Postgres transaction cannot guard rows that get() has read from DynamoDB. Read inside transaction() instead, or write to DynamoDB";

const NOTIFY_AFTER_WITHOUT_SQL =
  "notifyAfter needs a Postgres transaction(), and write() returned none. Always return one, or use notify";

const firstUsedSql = new WeakMap<EventType, boolean>();

function isSometimesSql(type: EventType, usesSql: boolean): boolean {
  if (!firstUsedSql.has(type)) firstUsedSql.set(type, usesSql);
  return firstUsedSql.get(type) !== usesSql;
}

// The transaction

function planTransaction(
  type: EventType,
  identified: Identified,
  built: Built,
  run: Run,
  again: Building["again"],
): Prepared | RefusedEvent {
  const { eventId, compare, load } = identified;
  const { reading, delivery, recorder, watch } = run;
  const { reads, business, sql, guards, notifyAfter } = built;
  const warn = warnerOf(run);
  let { notification } = built;
  let storedDigest: string | undefined;
  const planEvent = () => {
    // With load(), a copy may read other fields, because it sees other rows.
    const content = compare(reads, sql !== undefined || load !== undefined);
    const event = { eventId, notification, ...content, digest: storedDigest ?? content.digest };
    const row = newRow(event, reading.message.envelope, delivery);
    return { event, plan: recorder.plan(row, business, type.keepForever, guards) };
  };
  const readCount = reads.size;
  const first = planEvent();
  // A write that stores an object of the body reads its fields only while it is planned.
  const { event, plan } = reads.size === readCount ? first : planEvent();
  if ("reason" in plan) return refuse(plan.reason, plan.detail, run);
  for (const warning of plan.warnings) warn(warning);
  // Before load(), the receipt was looked for.
  const redelivered = receiveCount(delivery.record) > 1 && load === undefined;
  const prepared = Object.assign(delivery.target ?? {}, { ...event, ...plan, redelivered });
  if (sql === undefined) return { kind: "prepared", event: prepared };

  function planAgain(): Refusal | undefined {
    const next = planEvent();
    if ("reason" in next.plan) return next.plan;
    Object.assign(prepared, next.event, next.plan);
    return undefined;
  }
  // Puts what the SQL callback has read, now or in an earlier delivery, into the inbox row.
  function updateDigest(stored?: string): void {
    if (stored === undefined && reads.size === readCount) return;
    storedDigest = stored;
    planAgain();
  }
  const setNotification = (next: Notification | undefined) => {
    notification = next;
    const refusal = planAgain();
    return refusal && toOutcome(refusal);
  };
  const sqlNotification: SqlNotification | undefined = notifyAfter && {
    build: keepCatching(async (result: unknown) => {
      const notified = tryNotifyAfter(() => notifyAfter(result), run);
      if (notified.kind === "refused") return toOutcome(notified);
      return (
        setNotification(notified.notification) ??
        (await topicOutcome(prepared, run.sizeLimit)) ??
        (await noteCommit(identified, run)) ??
        JSON.stringify(notification ?? null)
      );
    }),
    restore: (stored) => setNotification(JSON.parse(stored) ?? undefined),
  };
  const rebuild = keepCatching(
    (watches: boolean = watch): boolean => again(prepared, watches).kind === "prepared",
  );
  const rebuildAfter = (error: unknown): boolean => watch && failedOnProxy(error) && rebuild(false);
  const hooks = { warn, updateDigest, rebuild, rebuildAfter, notification: sqlNotification };
  return { kind: "prepared", event: Object.assign(prepared, { sql: { ...sql, ...hooks } }) };
}

/** Without `load()`, each delivery decides alike, and needs no note. */
async function noteCommit(
  { eventId, load }: Identified,
  { sqlCommits }: Run,
): Promise<NotRecorded | undefined> {
  return load && sqlCommits?.add(eventId).then(() => undefined, unavailable);
}

function tryNotifyAfter(notify: () => Notified | RefusedEvent, run: Run): Notified | RefusedEvent {
  try {
    return notify();
  } catch (error) {
    return refuseAfter(error, { ...run, step: "notifyAfter()" });
  }
}

/**
 * A new inbox row is pending, and the sweeper takes it only after this consumer must have ended.
 * Without a notification it is final at once.
 */
function newRow(
  event: Fingerprinted & Pick<PreparedEvent, "eventId" | "notification">,
  envelope: string,
  { record, position, now }: Delivery,
) {
  const received_at = receivedAtOf(record);
  const shard = shardOf(event.eventId);
  const { MessageGroupId, SequenceNumber, AWSTraceHeader } = record.attributes;
  return {
    event_id: event.eventId,
    event_type: event.eventType,
    fingerprint: event.fingerprint,
    digest: event.digest,
    recorded_at: isoTime(now),
    source: {
      envelope,
      message_id: record.messageId,
      receive_count: receiveCount(record),
      ...(received_at === undefined ? {} : { received_at }),
      ...(MessageGroupId === undefined ? {} : { group_id: MessageGroupId }),
      ...(SequenceNumber === undefined ? {} : { sequence: SequenceNumber }),
      ...(MessageGroupId === undefined || position === 0 ? {} : { position }),
      ...(AWSTraceHeader === undefined ? {} : { trace_id: AWSTraceHeader }),
    },
    shard,
    ...(event.notification
      ? {
          status: "pending" as const,
          notification: { ...event.notification },
          attempts: 1,
          due_at: isoTime(now + limits.sweepGraceSeconds * 1_000),
          pending_shard: shard,
        }
      : { status: "sent" as const, no_notification: true, attempts: 0 }),
  };
}
