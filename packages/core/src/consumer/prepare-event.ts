import { AsyncLocalStorage } from "node:async_hooks";
import { type DeadLetterReason, type Refusal, WriteRefused } from "../base/errors.ts";
import type { Json } from "../base/json.ts";
import { limits } from "../base/limits.ts";
import { printable } from "../base/text.ts";
import { isoTime } from "../base/time.ts";
import type { EventType, ReadPayload, Registry } from "../definition/event.ts";
import { eventIdFault, toEventId } from "../definition/event-id.ts";
import { identityWarnings } from "../definition/identity-warnings.ts";
import {
  buildNotification,
  type EventName,
  type Notification,
  preflight,
} from "../definition/notification.ts";
import { watchPromises } from "../diagnostics/background.ts";
import { opaqueKind } from "../diagnostics/opaque.ts";
import { definitionErrorText } from "../diagnostics/redact.ts";
import type { Warn, Warnings } from "../diagnostics/warnings.ts";
import { receivedAtOf, shardOf } from "../inbox/row.ts";
import { allFields, type FieldReads, failedOnProxy, watchReads } from "../messages/field-reads.ts";
import {
  type Fingerprinted,
  fingerprint,
  fingerprinted,
  payloadFingerprints,
  withoutTracing,
} from "../messages/fingerprint.ts";
import {
  type QueueRecord,
  type Reading,
  receiveCount,
  type UnwrappedEvent,
} from "../messages/message.ts";
import type { PreparedEvent, Recorder } from "../recording/record.ts";
import {
  type SqlWrite,
  splitWrites,
  UNUSED_TRANSACTION,
  unusedTransactions,
} from "../recording/sql.ts";
import type { IdentifiedEvent } from "../recording/verdict.ts";

export type EventContent =
  | { readonly kind: "prepared"; readonly event: PreparedEvent }
  | RefusedEvent
  | { readonly kind: "ignored"; readonly why: string }
  /** An outage prevents the decision. SQS must redeliver the message. */
  | ({ readonly kind: "retry"; readonly error: string } & EventName);

export interface Preparing {
  readonly registry: Registry;
  readonly recorder: Pick<Recorder, "plan">;
  readonly warn?: Warnings;
}

export interface RefusedEvent extends Partial<EventName>, Refusal {
  readonly kind: "refused";
  /** Set if an earlier version of the definition may have recorded it. It is then a duplicate. */
  readonly identified?: IdentifiedEvent | undefined;
}

interface Delivery {
  readonly record: QueueRecord;
  /** Of the event in its message, from 0. */
  readonly position: number;
  /** Epoch milliseconds. */
  readonly now: number;
  /** Parses the event again from its message. */
  readonly reread: () => UnwrappedEvent;
  /** The recorder knows an event as one object, so a rebuild changes that object. */
  readonly target?: object;
}

/** Runs the app's functions on one event. It never throws. */
export function prepareEvent(
  event: UnwrappedEvent,
  delivery: Delivery,
  preparing: Preparing,
  watch = true,
): EventContent {
  const attempt = (unwrapped: UnwrappedEvent) =>
    trySteps({ ...preparing, unwrapped, delivery, watch });
  const asSent = attempt(event);
  if (event.parsed === undefined || !isUnread(asSent)) return asSent;
  const parsed = attempt({ ...event, ...event.parsed });
  if (!isUnread(parsed) || parsed.detail === asSent.detail) return parsed;
  const detail = `With data parsed as JSON: ${parsed.detail}. As sent: ${asSent.detail}`;
  return { ...asSent, detail, identified: asSent.identified ?? parsed.identified };
}

/** The type is known, but the schema or `eventId()` failed. */
const isUnread = (content: EventContent): content is RefusedEvent =>
  content.kind === "refused" && content.eventType !== undefined && content.eventId === undefined;

interface Input extends Preparing {
  readonly unwrapped: UnwrappedEvent;
  readonly delivery: Delivery;
  /** False: the definition gets the plain `message.body`, and all its fields count. */
  readonly watch: boolean;
}

/** What the steps have found so far. A refusal reports it. */
interface Run extends Input {
  /** The function of the app that is running, in case it throws. */
  step: string;
  reading: Reading;
  type?: EventType;
  eventId?: string;
  compare?: Compare;
}

type Compare = (reads: FieldReads, readsLater: boolean) => Fingerprinted;

/** Takes one event through all steps. Each step can refuse it. */
function runSteps(run: Run): EventContent {
  // 1. Find its definition: ignore(), overrideType() and typeOf().
  const type = findType(run);
  if (!("read" in type)) return type;
  run.type = type;

  // 2. Validate it and name it: the schema, eventId() and identity().
  const identified = identify(type, run);
  if (identified.kind === "refused") return identified;

  return warnIfAsynchronous(run, () => {
    // 3. Build its notification and its writes: notify() and write().
    const built = build(type, identified, run);
    if (built.kind === "refused") return built;

    // 4. Plan its transaction: inbox row, receipt and business rows.
    return planTransaction(type, identified, built, run);
  });
}

/** Turns an exception of the app's code into a refusal. */
function trySteps(input: Input): EventContent {
  const run: Run = { ...input, step: "ignore()", reading: input.unwrapped };
  try {
    return runSteps(run);
  } catch (error) {
    if (input.watch && failedOnProxy(error)) return trySteps({ ...input, watch: false });
    // A definition gets the same input on each delivery, so a retry would throw again.
    const reason = error instanceof WriteRefused ? "write_refused" : "definition_failed";
    return refuse(reason, `${run.step} failed: ${describe(error, run)}`, run);
  }
}

/** Each warning names the event's definition. */
const warnerOf =
  (run: Run): Warn =>
  (text) =>
    run.warn?.(text, run.type);

function warnIfAsynchronous(run: Run, steps: () => EventContent): EventContent {
  const [content, hasStarted] = watchPromises(steps);
  if (hasStarted && content.kind === "prepared") warnerOf(run)(STARTED_WORK);
  return content;
}

const STARTED_WORK =
  "write() or notify() starts asynchronous work, such as go() or fetch(). It is outside the transaction, and runs again for each duplicate. Return writes, and make calls in a subscriber";

// Step 1: the type

function findType(run: Run): EventType | EventContent {
  const { registry, unwrapped } = run;
  const { ignore = [], overrideType, typeOf } = registry;
  const isIgnored: unknown =
    typeof ignore === "function" && ignore(unwrapped.payload, unwrapped.message);
  if (isIgnored === true) return { kind: "ignored", why: "ignore() returned true" };
  if (isIgnored)
    run.warn?.(
      "ignore() returned a promise or another value that is not a boolean. Only true ignores an event",
    );
  run.step = "overrideType()";
  const chosen = overrideType?.(unwrapped.payload, unwrapped.message);
  run.reading = acceptedUndecoded(unwrapped, chosen, registry) ?? unwrapped;
  const { payload, message } = run.reading;
  run.step = "typeOf()";
  const name = chosen ?? message.type ?? typeOf?.(payload, message);
  if (name !== undefined && typeof ignore !== "function" && ignore.includes(name)) {
    return { kind: "ignored", why: name };
  }
  return (
    registry.find(name ?? "") ??
    refuse("unknown_type", unknownType(name, name === message.type, registry), run)
  );
}

/** A definition whose schema accepts the undecoded text gets that text, as in version 0.1. */
function acceptedUndecoded(
  { undecoded }: UnwrappedEvent,
  chosenType: string | undefined,
  registry: Registry,
): Reading | undefined {
  if (undecoded === undefined) return undefined;
  const { payload, message } = undecoded;
  if (chosenType !== undefined && message.envelope !== "cloudevents") return undefined;
  try {
    const name = chosenType ?? message.type ?? registry.typeOf?.(payload, message);
    const read = registry.find(name ?? "")?.read(payload, message);
    return read?.kind === "read" && toEventId(read.eventId) !== "" ? undecoded : undefined;
  } catch {
    return undefined;
  }
}

function unknownType(type: string | undefined, isStated: boolean, registry: Registry): string {
  const registered = `Registered types: ${registry.types.join(", ") || "none"}`;
  if (opaqueKind(type) === "a promise")
    return "typeOf() or overrideType() is asynchronous. Make it synchronous";
  if (typeof type !== "string") {
    const cause = registry.typeOf ? "typeOf() returned none" : "the consumer has no typeOf()";
    return `The message states no event type, and ${cause}. Return its type from typeOf(). ${registered}`;
  }
  const advice = isStated
    ? "If that value is not the event type, return the type from overrideType()."
    : "The type came from typeOf() or overrideType().";
  return `"${printable(type, 100)}" is not registered. Add it to events or to ignore. ${advice} ${registered}`;
}

// Step 2: the id, and what counts as a duplicate

interface Identified extends Extract<ReadPayload, { kind: "read" }> {
  readonly eventId: string;
  readonly compare: Compare;
}

function identify(type: EventType, run: Run): Identified | RefusedEvent {
  const warn = warnerOf(run);
  if (type.unknownKeys?.length) {
    warn(
      `The definition has keys that Todoke does not use: ${type.unknownKeys.join(", ")}. Check their spelling`,
    );
  }
  const { payload, message } = run.reading;
  run.step = "the schema or eventId()";
  const read = type.read(payload, message);
  if (read.kind === "invalid") return refuse("schema_failed", read.detail, run);
  const eventId = toEventId(read.eventId);
  const idFault = eventIdFault(eventId);
  if (idFault !== undefined) return refuse("invalid_event_id", idFault, run);
  run.eventId = eventId;

  run.step = "identity()";
  const identity = type.hasIdentity ? read.identity() : withoutTracing(read.identity());
  const hashed = fingerprint(identity);
  if (hashed.kind === "fault") return refuse("invalid_text", hashed.detail, run);
  run.compare = comparerOf(type, run, hashed.sha256, identity);

  if (run.warn) for (const text of identityWarnings(type, run, eventId, identity)) warn(text);
  return { ...read, eventId, compare: run.compare };
}

function comparerOf(
  type: EventType,
  { unwrapped, reading }: Run,
  sha256: string,
  identity?: Json,
): Compare {
  const { type: eventType, aliases = [], hasIdentity = false } = type;
  const readings = [unwrapped, unwrapped.undecoded, unwrapped.parsed].filter(
    (one) => one !== undefined,
  );
  const content = {
    ...{ eventType, aliases, hasIdentity, reading },
    fingerprint: sha256,
    // Now, because write() may change the payload.
    payloadFingerprints: payloadFingerprints(readings, [eventType, ...aliases], identity),
    json: unwrapped.json,
  };
  return (reads, readsLater) => fingerprinted({ ...content, reads, readsLater });
}

// Step 3: the notification and the writes

interface Built extends ReturnType<typeof splitWrites> {
  readonly kind: "built";
  readonly notification: Notification;
  /** It grows whenever the definition reads another field. */
  readonly reads: FieldReads;
}

function build(
  type: EventType,
  { eventId, notify, write }: Identified,
  run: Run,
): Built | RefusedEvent {
  const { reading, delivery, watch } = run;
  const warn = warnerOf(run);
  const reads: FieldReads = watch ? new Map() : allFields(reading);
  const message = watch ? watchReads(reading, reads) : reading.message;
  const context = { eventId, recordedAt: isoTime(delivery.now), message };
  run.step = "notify()";
  const eventName = { eventId, eventType: type.type };
  const notification = buildNotification(eventName, notify(context), warn);
  const refusal = preflight(eventName, notification);
  if (refusal) return refuse(refusal.reason, refusal.detail, run);

  run.step = "write()";
  const unused = new Set<SqlWrite>();
  const writes = unusedTransactions.run(unused, () =>
    splitWrites(write(context, warn), (error) => describe(error, run)),
  );
  if (unused.size > 0) warn(UNUSED_TRANSACTION);
  return { kind: "built", notification, reads, ...writes };
}

// Step 4: the transaction

function planTransaction(
  type: EventType,
  { eventId, compare }: Identified,
  { notification, reads, business, sql }: Built,
  run: Run,
): EventContent {
  const { reading, delivery, recorder, watch } = run;
  const warn = warnerOf(run);
  const planEvent = (digest?: string) => {
    const content = compare(reads, sql !== undefined);
    const event = { eventId, notification, ...content, digest: digest ?? content.digest };
    const row = newRow(event, reading.message.envelope, delivery);
    return { event, plan: recorder.plan(row, business, type.keepForever) };
  };
  const readCount = reads.size;
  const first = planEvent();
  // A write that stores an object of the body reads its fields only while it is planned.
  const { event, plan } = reads.size === readCount ? first : planEvent();
  if ("reason" in plan) return refuse(plan.reason, plan.detail, run);
  for (const text of plan.warnings) warn(text);
  const redelivered = receiveCount(delivery.record) > 1;
  const prepared = Object.assign(delivery.target ?? {}, { ...event, ...plan, redelivered });
  if (sql === undefined) return { kind: "prepared", event: prepared };

  // Puts what the SQL callback has read, now or in an earlier delivery, into the inbox row.
  function updateDigest(stored?: string): void {
    if (stored === undefined && reads.size === readCount) return;
    const next = planEvent(stored);
    if (!("reason" in next.plan)) Object.assign(prepared, next.event, next.plan);
  }
  // Bound, so that background errors of the definition are caught as in its first run.
  const rebuild = AsyncLocalStorage.bind((watches = watch): boolean => {
    const again = { ...delivery, target: prepared };
    return prepareEvent(delivery.reread(), again, run, watches).kind === "prepared";
  });
  const rebuildAfter = (error: unknown): boolean => watch && failedOnProxy(error) && rebuild(false);
  return {
    kind: "prepared",
    event: Object.assign(prepared, { sql: { ...sql, warn, updateDigest, rebuild, rebuildAfter } }),
  };
}

/** A new inbox row is pending. The sweeper takes it only after this consumer must have ended. */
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
    status: "pending" as const,
    event_type: event.eventType,
    fingerprint: event.fingerprint,
    digest: event.digest,
    notification: { ...event.notification },
    recorded_at: isoTime(now),
    due_at: isoTime(now + limits.sweepGraceSeconds * 1_000),
    attempts: 1,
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
    pending_shard: shard,
  };
}

// Refusals

function describe(error: unknown, { unwrapped, type }: Run): string {
  const { type: _, ...body } = unwrapped.message.body;
  return definitionErrorText(error, [unwrapped.payload, body], type?.definedAt);
}

const refuse = (reason: DeadLetterReason, detail: string, run: Run): RefusedEvent => ({
  ...{ kind: "refused", reason, detail },
  ...(run.eventId !== undefined && { eventId: run.eventId }),
  ...(run.type && { eventType: run.type.type, identified: identifyRefused(run.type, run) }),
});

/** An id from an unchecked payload may be wrong. That is safe, because the content must match too. */
function identifyRefused(type: EventType, run: Run): IdentifiedEvent | undefined {
  const { payload, message } = run.reading;
  try {
    const eventId = run.eventId ?? toEventId(type.uncheckedId?.(payload, message));
    if (eventIdFault(eventId) !== undefined) return undefined;
    const { mismatch } = (run.compare ?? comparerOf(type, run, ""))(new Map(), true);
    return {
      eventId,
      mismatch: (stored) => (stored.fingerprint ? mismatch(stored) : "Nothing can be compared"),
    };
  } catch {
    return undefined;
  }
}
