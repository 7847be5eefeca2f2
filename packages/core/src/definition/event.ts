import type { StandardSchemaV1 } from "@standard-schema/spec";
import { DefinitionFault, errorText } from "../base/errors.ts";
import type { Json } from "../base/json.ts";
import { describeIssues } from "../diagnostics/redact.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import type { Decode } from "../messages/decode.ts";
import type { Message, Split } from "../messages/message.ts";
import { type BusinessWrite, toBusinessWrites, type WriteInput } from "./business-write.ts";
import type { NotificationContent } from "./notification.ts";

export { type BusinessWrite, unlessSuperseded } from "./business-write.ts";

/** The second argument of `write()` and `notify()`. */
export interface EventContext {
  readonly eventId: string;
  /** ISO 8601, UTC: when the row is written, the same for the inbox row and the business rows. */
  readonly recordedAt: string;
  readonly message: Message;
}

export interface EventDefinition<
  Schema extends StandardSchemaV1,
  Type extends string = string,
  Content extends NotificationContent = NotificationContent,
  Write extends WriteInput = BusinessWrite,
> {
  /** As producers state it, e.g. `order.placed`, or an EventBridge detail-type. */
  readonly type: Type;
  /**
   * Former names of this type. Messages that state one are handled by this definition, and events
   * recorded under one are recognised as duplicates.
   *
   * @default []
   */
  readonly aliases?: readonly string[];
  /** Any Standard Schema: zod, Valibot, ArkType. It must not be asynchronous. */
  readonly schema: Schema;
  /**
   * Returns the producer's id, which must be the same for every delivery and resend of one event.
   * Take it from the payload or the envelope (`(_, message) => message.id`). A text or an integer.
   */
  readonly eventId: (
    payload: StandardSchemaV1.InferOutput<Schema>,
    message: Message,
  ) => Json | undefined;
  /**
   * Returns the business writes. They are committed together with the event's receipt, at most
   * once per event id.
   *
   * @default no writes: the event is only published
   */
  readonly write?: (
    payload: StandardSchemaV1.InferOutput<Schema>,
    context: EventContext,
  ) => readonly Write[];
  /** Returns the notification that is published for the event. */
  readonly notify: (
    payload: StandardSchemaV1.InferOutput<Schema>,
    context: EventContext,
  ) => Content;
  /**
   * Returns what must be equal for two events with one id to be duplicates. Use it to leave out
   * what a producer changes on each retry. It gets the payload as sent, not the schema's output.
   *
   * @default the payload, and the fields of `message.body` that `write` and `notify` read
   */
  readonly identity?: (payload: Json, message: Message) => Json;
  /**
   * Keeps the inbox row, so that the event can always be viewed and republished. Duplicates are
   * recognised without it, by the receipt.
   *
   * @default false
   */
  readonly keepForever?: boolean;
}

/** What a subscriber gets: the text from `notify()`, or its object with the event's id and type. */
type BodyOf<Content extends NotificationContent> = Content["body"] extends string
  ? string
  : Sent<Content["body"]> & { readonly event_id: string; readonly event_type: string };

/** A value after a round trip through JSON: a date becomes a string. */
type Sent<Value> = Value extends { toJSON(): infer Text }
  ? Text
  : Value extends object
    ? { [Name in keyof Value]: Sent<Value[Name]> }
    : Value;

/** An event type with its payload's type hidden behind {@link read}. */
export interface EventType<Type extends string = string, Body = unknown, Payload = unknown> {
  readonly type: Type;
  /** Never set at run time. It gives subscribers the type of the notification's body. */
  readonly body?: Body;
  /** Never set at run time. It gives `send` the type of the payload. */
  readonly payload?: Payload;
  readonly keepForever: boolean;
  readonly aliases?: readonly string[];
  /** True if the definition has its own `identity`. */
  readonly hasIdentity?: boolean;
  /** Keys of the definition that have no effect. One may be a misspelled `write`. */
  readonly unknownKeys?: readonly string[];
  /** Its stack points to the call of `defineEvent`. It is never thrown. */
  readonly definedAt?: Error;
  /**
   * @returns the parsed event, or why the schema refuses the payload
   * @throws what the schema or `eventId()` throw
   */
  read(payload: Json, message: Message): ReadPayload;
  /**
   * Calls `eventId()` without the schema, to find an event that an earlier schema accepted.
   *
   * @throws what `eventId()` throws
   */
  uncheckedId?(payload: Json, message: Message): Json | undefined;
}

export type ReadPayload =
  | {
      readonly kind: "read";
      readonly eventId: Json | undefined;
      readonly identity: () => Json;
      readonly notify: (context: EventContext) => NotificationContent;
      readonly write: (context: EventContext, warn?: Warn) => readonly BusinessWrite[];
    }
  | { readonly kind: "invalid"; readonly detail: string };

/**
 * Defines an event type: its schema, its id, its business writes and its notification.
 *
 * @example
 * export const invoicePaid = defineEvent({
 *   type: "invoice.paid",
 *   schema: z.object({ invoiceId: z.string(), customerId: z.string(), yen: z.int() }),
 *   eventId: (invoice) => invoice.invoiceId,
 *   write: ({ customerId, yen }) => [Balance.update({ customerId }).add({ yen })],
 *   notify: ({ invoiceId }) => ({ subject: "Invoice paid", body: { invoice_id: invoiceId } }),
 * });
 */
export function defineEvent<
  Schema extends StandardSchemaV1,
  const Type extends string,
  Content extends NotificationContent,
>(
  definition: EventDefinition<Schema, Type, Content, WriteInput>,
): EventType<Type, BodyOf<Content>, StandardSchemaV1.InferInput<Schema>> {
  const {
    type,
    schema,
    eventId,
    identity,
    write,
    notify,
    keepForever = false,
    aliases,
    ...unknown
  } = definition;
  const definedAt = new Error();
  Error.captureStackTrace(definedAt, defineEvent);
  return {
    type,
    definedAt,
    keepForever,
    aliases: aliases ?? [],
    unknownKeys: Object.keys(unknown),
    hasIdentity: identity !== undefined,
    uncheckedId: eventId,
    read(payload, message) {
      const result = schema["~standard"].validate(payload);
      if ("then" in result) {
        result.then(undefined, () => {});
        rethrowZodError(schema, payload);
        throw new DefinitionFault(`The schema of ${type} is asynchronous; make it synchronous`);
      }
      if (result.issues) return { kind: "invalid", detail: describeIssues(result.issues, payload) };
      const { value } = result;
      return {
        kind: "read",
        eventId: eventId(value, message),
        identity: () => (identity ? identity(payload, message) : payload),
        // A copy, so that write() does not see changes that notify() makes.
        notify: (context) => notify(copyOf(value), context),
        write(context, warn) {
          const writes = write ? write(value, context) : [];
          if (writes === undefined) warn?.(NO_RETURN);
          return toBusinessWrites(writes ?? []);
        },
      };
    },
  };
}

const NO_RETURN =
  "write() returned nothing, so no row is written. Return the writes, or an empty array";

/** If a transform throws, zod's Standard Schema returns a promise. Its own method throws the error. */
function rethrowZodError(schema: StandardSchemaV1, payload: Json): void {
  if (!("safeParse" in schema) || typeof schema.safeParse !== "function") return;
  try {
    schema.safeParse(payload);
  } catch (error) {
    if (!errorText(error).includes("during synchronous parse")) throw error;
  }
}

/** How a consumer finds the events of a message, and their types. */
export interface RegistryOptions {
  /** Returns the type of an event that states none. It is not called if the event states one. */
  readonly typeOf?: ((payload: Json, message: Message) => string | undefined) | undefined;
  /**
   * Returns the type of an event, whatever the event states. Use it if the payload has a field
   * `type` that is not the event type. Return undefined for all other events.
   *
   * @example
   * overrideType: (_, { attributes }) => attributes["x-wc-webhook-topic"]
   */
  readonly overrideType?: ((payload: Json, message: Message) => string | undefined) | undefined;
  /**
   * Returns an array if the message holds several events. Each element is then read like a message
   * body of its own. Any other result leaves the message as one event. A body that is an array is
   * split without this function. It gets every producer's messages, so test for yours.
   *
   * @example
   * split: (_, { body }) => (body.type === "batch" ? body.events : undefined)
   */
  readonly split?: Split | undefined;
  /**
   * Reads a body that is not JSON, such as a form, base64 or gzip. Return an object or an array, or
   * JSON as text or bytes, of at most 4 MiB. The result is read like a message body. Return
   * undefined for a body that you do not know: it becomes a dead letter.
   *
   * @example
   * decode: (text, { gunzip }) => (text.startsWith("H4sI") ? gunzip(Buffer.from(atob(text), "latin1")) : undefined)
   */
  readonly decode?: Decode | undefined;
  /**
   * Events that are counted and deleted, with no dead letter: a list of types, or a function.
   *
   * @example
   * ignore: ["ping", "url_verification"]
   */
  readonly ignore?: readonly string[] | ((payload: Json, message: Message) => boolean) | undefined;
}

/** The event types of one consumer. */
export interface Registry extends RegistryOptions {
  /** @returns the definition with this type or alias */
  find(type: string): EventType | undefined;
  readonly types: readonly string[];
}

/** @throws TypeError if a type is defined twice, or is both defined and ignored */
export function createRegistry(
  events: readonly EventType[],
  { typeOf, overrideType, split, decode, ignore }: RegistryOptions = {},
): Registry {
  const byType = new Map<string, EventType>();
  for (const event of events) {
    for (const type of new Set([event.type, ...(event.aliases ?? [])])) {
      if (byType.has(type)) {
        throw new TypeError(`Two event definitions share one type: "${type}". Rename one of them.`);
      }
      if (typeof ignore === "object" && ignore.includes(type)) {
        throw new TypeError(`"${type}" is in both events and ignore. Remove it from one of them.`);
      }
      byType.set(type, event);
    }
  }
  const types = events.map(({ type }) => type);
  return { find: (type) => byType.get(type), types, typeOf, overrideType, split, decode, ignore };
}

/** Copies plain objects, arrays, dates, maps and sets. Instances of other classes are shared. */
function copyOf<Value>(value: Value): Value {
  // Each branch returns what it was given, of the same type.
  const as = (copy: unknown) => copy as Value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return as(value.map(copyOf));
  if (value instanceof Date) return as(new Date(value));
  if (value instanceof Map) return as(new Map([...value].map(([key, one]) => [key, copyOf(one)])));
  if (value instanceof Set) return as(new Set([...value].map(copyOf)));
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return value;
  return as(Object.fromEntries(Object.entries(value).map(([key, one]) => [key, copyOf(one)])));
}
