// What the steps of one event share: prepare-event.ts, load-event.ts and build-event.ts.
import { type DeadLetterReason, errorText, type Refusal, WriteRefused } from "../base/errors.ts";
import type { Json } from "../base/json.ts";
import type { EventType, ReadPayload, Registry } from "../definition/event.ts";
import { eventIdFault, toEventId } from "../definition/event-id.ts";
import type { Guard } from "../definition/guard.ts";
import type { EventName } from "../definition/notification.ts";
import { definitionErrorText } from "../diagnostics/redact.ts";
import type { Warn, Warnings } from "../diagnostics/warnings.ts";
import type { ReadRow } from "../dynamodb/read-row.ts";
import type { FieldReads } from "../messages/field-reads.ts";
import { type Fingerprinted, fingerprinted, payloadFingerprints } from "../messages/fingerprint.ts";
import type { QueueRecord, Reading, UnwrappedEvent } from "../messages/message.ts";
import type { NotRecorded, PreparedEvent, Recorder } from "../recording/record.ts";
import type { IdentifiedEvent } from "../recording/verdict.ts";
import type { SqlCommits } from "./sql-commits.ts";
import type { SizeLimit } from "./topic-limit.ts";

export type EventContent =
  | Prepared
  | Unloaded
  | RefusedEvent
  | { readonly kind: "ignored"; readonly why: string }
  /** An outage prevents the decision. SQS must redeliver the message. */
  | ({ readonly kind: "retry"; readonly error: string } & EventName);

export interface Prepared {
  readonly kind: "prepared";
  readonly event: PreparedEvent;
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
  /** The rows that it is based on. */
  readonly guards: readonly Guard[];
  readonly result: Prepared | NotRecorded;
}

export interface Preparing {
  readonly registry: Registry;
  readonly recorder: Pick<Recorder, "plan">;
  readonly warn?: Warnings;
  /** For notifications that are built after a `load()` or a SQL function. */
  readonly sizeLimit?: SizeLimit;
  readonly sqlCommits?: SqlCommits | undefined;
}

export interface RefusedEvent extends Partial<EventName>, Refusal {
  readonly kind: "refused";
  /** Set if an earlier version of the definition may have recorded it. It is then a duplicate. */
  readonly identified?: IdentifiedEvent | undefined;
}

export interface Delivery {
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

export interface Input extends Preparing {
  readonly unwrapped: UnwrappedEvent;
  readonly delivery: Delivery;
  /** False: the definition gets the plain `message.body`, and all its fields count. */
  readonly watch: boolean;
}

/** What the steps have found so far. A refusal reports it. */
export interface Run extends Input {
  /** The function of the app that is running, in case it throws. */
  step: string;
  reading: Reading;
  type?: EventType;
  eventId?: string;
  compare?: Compare;
}

type Compare = (reads: FieldReads, readsLater: boolean) => Fingerprinted;

export interface Identified extends Extract<ReadPayload, { kind: "read" }> {
  readonly eventId: string;
  readonly compare: Compare;
}

/** Each warning names the event's definition. */
export const warnerOf =
  (run: Run): Warn =>
  (warning) =>
    run.warn?.(warning, run.type);

export function comparerOf(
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

export function describe(error: unknown, { unwrapped, type }: Run): string {
  const { type: _, ...body } = unwrapped.message.body;
  const { event_type: __, ...attributes } = unwrapped.message.attributes;
  return definitionErrorText(error, [unwrapped.payload, body, attributes], type?.definedAt);
}

/** For an exception of the app's synchronous code. It gets the same input on each delivery. */
export const refuseAfter = (error: unknown, run: Run): RefusedEvent =>
  refuse(
    error instanceof WriteRefused ? "write_refused" : "definition_failed",
    `${run.step} failed: ${describe(error, run)}`,
    run,
  );

/** For an error of DynamoDB. */
export const unavailable = (error: unknown): NotRecorded => ({
  kind: "given-back",
  why: "unavailable",
  error: errorText(error),
});

/** Only the reason and the detail. The other fields must not reach the log. */
export const toOutcome = ({ reason, detail }: Refusal): NotRecorded => ({
  kind: "refused",
  reason,
  detail,
});

export const refuse = (reason: DeadLetterReason, detail: string, run: Run): RefusedEvent => ({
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
