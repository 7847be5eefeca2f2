import { printable } from "../base/text.ts";
import type { EventType, Registry } from "../definition/event.ts";
import { toEventId } from "../definition/event-id.ts";
import { findDueTime } from "../messages/caused-by.ts";
import {
  EVENT_TYPE_ATTRIBUTE,
  type Message,
  type Reading,
  type UnwrappedEvent,
} from "../messages/message.ts";
import { describeUnreadableWebhook } from "../messages/unreadable-webhook.ts";
import { copyValue } from "../values/copy.ts";
import { classifyValue } from "../values/plain-data.ts";
import type { EventContent } from "./content.ts";
import { type Run, refuseEvent } from "./definition-run.ts";
import { findSimilarType, ignoreByWildcard, isIgnoredOnlyByWildcard } from "./wildcard.ts";

/**
 * Finds an event's type: from `overrideType()`, or else from the message, or else from `typeOf()`.
 * It runs `ignore()` first. It also sets `run.reading`, the payload and message that the definition
 * gets, and `run.step`, the function that an error is reported for.
 *
 * @returns the event's definition, or why it has none
 * @throws what these functions throw
 */
export function findEventType(run: Run): EventType | EventContent {
  const { registry, unwrapped } = run;
  // This check runs before the app's functions, because `ignore` must not drop a signed webhook
  // request that could not be read.
  const unreadable = describeUnreadableWebhook(unwrapped);
  if (unreadable !== undefined) return refuseEvent("unreadable_envelope", unreadable, run);
  const { ignore = [], overrideType, typeOf } = registry;
  const isIgnored: unknown =
    typeof ignore === "function" && ignore(unwrapped.payload, unwrapped.message);
  if (isIgnored === true) {
    // overrideType() and typeOf() may rely on never seeing an ignored event, so they are not
    // called. The event is counted under the type that its message states. It is counted without a
    // type if that text does not look like a name, or if the app has overrideType(): the field can
    // then be any value of the payload.
    const { type = "" } = unwrapped.message;
    return toIgnoredByApp("ignore() returned true", !overrideType && TYPE_NAME.test(type) && type);
  }
  run.isIgnoreUnclear = Boolean(isIgnored);
  run.step = "overrideType()";
  const overriddenType = overrideType?.(unwrapped.payload, unwrapped.message);
  run.reading = findAcceptedUndecoded(unwrapped, overriddenType, registry) ?? unwrapped;
  const { payload, message } = run.reading;
  run.step = "typeOf()";
  const stated = chooseStatedType(message, registry);
  const typeName = overriddenType ?? stated ?? typeOf?.(payload, message);
  if (typeName !== undefined && typeof ignore !== "function" && ignore.includes(typeName)) {
    return toIgnoredByApp(typeName, typeName);
  }
  const type = registry.find(typeName ?? "");
  if (type) return type;
  if (run.isIgnoreUnclear) return refuseEvent("definition_failed", UNCLEAR_IGNORE, run);
  const facts = {
    unknown_type: typeof typeName === "string" ? printable(typeName, 100) : undefined,
  };
  if (typeof typeName === "string" && isIgnoredOnlyByWildcard(typeName, registry)) {
    const similar = findSimilarType(typeName, registry);
    if (similar === undefined) return ignoreByWildcard(typeName, registry);
    const detail = `"${facts.unknown_type}" is not registered, but "${similar}" is. A wildcard in ignore would delete this event. Correct the definition's type or add an alias. If you do not want these events, list their whole type in ignore`;
    return { ...refuseEvent("unknown_type", detail, run), facts: { ...facts, mistake: true } };
  }
  return {
    ...refuseEvent("unknown_type", describeUnknownType(typeName, typeName === stated, run), run),
    facts,
  };
}

export const UNCLEAR_IGNORE =
  "ignore() returned a promise or another value that is not a boolean. Return true or false, without async";

/**
 * The type that the message itself states. That is usually `message.type`, which holds the
 * attribute `event_type`, or else the type in the body.
 *
 * An S3 record can have two types: S3's own in `message.type`, and that attribute. In this order:
 * 1. S3's type, if it has a definition. Released versions have recorded such records under it.
 *    Under another definition, a copy of a recorded event would be written again.
 * 2. The attribute, if it has a definition.
 * 3. S3's type, if the app ignores it. Otherwise the attribute.
 *
 * `message.type` itself is not changed, because apps may build ids from it.
 */
function chooseStatedType(
  { envelope, type, attributes }: Message,
  registry: Registry,
): string | undefined {
  const attribute = attributes[EVENT_TYPE_ATTRIBUTE];
  if (envelope !== "s3" || attribute === undefined || type === undefined) return type;
  if (registry.find(type)) return type;
  const { ignore } = registry;
  const isIgnored =
    (Array.isArray(ignore) && ignore.includes(type)) || isIgnoredOnlyByWildcard(type, registry);
  return isIgnored && !registry.find(attribute) ? type : attribute;
}

/**
 * Viewers of the dashboard see an ignored type. In another program's message the field `type` can
 * hold any text, so it is shown only if it looks like a name.
 */
const TYPE_NAME = /^[\p{L}\p{N}_.:/ -]{1,100}$/u;

/** @param eventType the ignored event is counted under this type, if it is a text */
const toIgnoredByApp = (why: string, eventType: unknown): EventContent =>
  typeof eventType === "string" && eventType !== ""
    ? { kind: "ignored", why, counted: { eventType, byWildcard: false } }
    : { kind: "ignored", why };

/**
 * Todoke decodes some payloads, such as a CloudEvent's `data_base64`. But an app's schema may
 * expect the text and decode it itself, and its stored ids and fingerprints are then of that form.
 * The undecoded form is therefore tried first.
 *
 * @returns that form, if the schema accepts it and `eventId()` finds an id in it. But a CloudEvent
 * stays decoded if both forms give the same id.
 */
function findAcceptedUndecoded(
  unwrapped: UnwrappedEvent,
  chosenType: string | undefined,
  registry: Registry,
): Reading | undefined {
  const { undecoded } = unwrapped;
  if (undecoded === undefined) return undefined;
  const { payload, message } = undecoded;
  // `overrideType()` has chosen its type from the decoded form. A CloudEvent has the same `message`
  // in both forms, but the undecoded form of an EventBridge event is its whole body.
  if (chosenType !== undefined && message.envelope !== "cloudevents") return undefined;
  const readId = (reading: Reading): string => {
    try {
      const name = chosenType ?? message.type ?? registry.typeOf?.(payload, message);
      const read = registry.find(name ?? "")?.read(reading.payload, reading.message);
      return read?.kind === "read" ? toEventId(read.eventId) : "";
    } catch {
      return "";
    }
  };
  const id = readId(undecoded);
  if (id === "") return undefined;
  // On a copy, because a schema may change its input, and runs again.
  const readDecodedId = () => readId({ ...unwrapped, payload: copyValue(unwrapped.payload) });
  return message.envelope === "cloudevents" && readDecodedId() === id ? undefined : undecoded;
}

function describeUnknownType(
  type: string | undefined,
  isStated: boolean,
  { reading: { message }, registry, arrival }: Run,
): string {
  const registered = `Registered types: ${registry.types.join(", ") || "none"}`;
  if (classifyValue(type) === "promise")
    return "typeOf() or overrideType() is asynchronous. Make it synchronous";
  if (typeof type !== "string") {
    const cause = registry.typeOf ? "typeOf() returned none" : "the consumer has no typeOf()";
    return `The message states no event type, and ${cause}. Return its type from typeOf(). ${registered}`;
  }
  if (isStated && findDueTime(arrival.record) !== undefined)
    return `"${printable(type, 100)}" is not registered. A timer has sent it, so keep its definition in events, or its type in aliases, until no such timer waits. ${registered}`;
  const unprefixed = isStated ? removeWebhookPrefix(type, message) : undefined;
  if (unprefixed !== undefined && registry.find(unprefixed))
    return `"${printable(type, 100)}" is not registered, but "${unprefixed}" is. A webhook adds its name to each type, so define the type with that prefix. ${registered}`;
  const advice = isStated
    ? "If that value is not the event type, return the type from overrideType()."
    : "The type came from typeOf() or overrideType().";
  return `"${printable(type, 100)}" is not registered. ${WHOSE_TYPE} ${advice} ${registered}`;
}

/**
 * A webhook's name begins both the id and the type of its events: `stripe/evt_1` and
 * `stripe.invoice.paid`.
 *
 * @returns the provider's own type, or undefined for an event without such a name
 */
function removeWebhookPrefix(type: string, { id = "" }: Message): string | undefined {
  const [, name] = /^([^/]+)\//.exec(id) ?? [];
  return name !== undefined && type.startsWith(`${name}.`)
    ? type.slice(name.length + 1)
    : undefined;
}

/** The consumer does not know the types of other components, so it cannot tell the cases apart. */
const WHOSE_TYPE =
  "If it is for another component, fix the sender's `to` or queue, and send it again. If it is for this one, add it to events. Add it to ignore only if it may be deleted.";
