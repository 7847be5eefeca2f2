import { printable } from "../base/text.ts";
import type { EventType, Registry } from "../definition/event.ts";
import { eventIdFault, toEventId } from "../definition/event-id.ts";
import { identityWarnings } from "../definition/identity-warnings.ts";
import { failedOnProxy } from "../messages/field-reads.ts";
import { fingerprint, withoutTracing } from "../messages/fingerprint.ts";
import type { Reading, UnwrappedEvent } from "../messages/message.ts";
import { kindOf } from "../values/plain-data.ts";
import { buildEvent } from "./build-event.ts";
import { toUnloaded } from "./load-event.ts";
import {
  comparerOf,
  type Delivery,
  type EventContent,
  type Identified,
  type Input,
  type Preparing,
  type RefusedEvent,
  type Run,
  refuse,
  refuseAfter,
  warnerOf,
} from "./run.ts";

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

/** Takes one event through all steps. Each step can refuse it. */
function runSteps(run: Run): EventContent {
  // 1. Find its definition: ignore(), overrideType() and typeOf().
  const type = findType(run);
  if (!("read" in type)) return type;
  run.type = type;

  // 2. Validate it and name it: the schema, eventId() and identity().
  const identified = identify(type, run);
  if (identified.kind === "refused") return identified;

  // 3. With load(), the rest waits until the event is known to be new.
  if (identified.load) return toUnloaded(type, identified, run);

  // 4. Build its notification, its writes and its transaction: notify() and write().
  const { delivery } = run;
  return buildEvent(type, identified, run, {
    again: (target, watch) => prepareEvent(delivery.reread(), { ...delivery, target }, run, watch),
  });
}

/** Turns an exception of the app's code into a refusal. */
function trySteps(input: Input): EventContent {
  const run: Run = { ...input, step: "ignore()", reading: input.unwrapped };
  try {
    return runSteps(run);
  } catch (error) {
    if (input.watch && failedOnProxy(error)) return trySteps({ ...input, watch: false });
    return refuseAfter(error, run);
  }
}

// Step 1: the type

function findType(run: Run): EventType | EventContent {
  const { registry, unwrapped } = run;
  const { ignore = [], overrideType, typeOf } = registry;
  const isIgnored: unknown =
    typeof ignore === "function" && ignore(unwrapped.payload, unwrapped.message);
  if (isIgnored === true) return { kind: "ignored", why: "ignore() returned true" };
  if (isIgnored) run.warn?.({ code: "ignore_not_boolean" });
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
  if (kindOf(type) === "promise")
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

function identify(type: EventType, run: Run): Identified | RefusedEvent {
  const warn = warnerOf(run);
  if (type.unknownKeys?.length) {
    warn({ code: "unknown_definition_keys", keys: type.unknownKeys.join(", ") });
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

  if (run.warn) {
    for (const warning of identityWarnings(type, run, eventId, identity)) warn(warning);
  }
  return { ...read, eventId, compare: run.compare };
}
