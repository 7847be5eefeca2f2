import { type Json, stringifyJson } from "../base/json.ts";
import type { Reading } from "../messages/message.ts";
import { kindOf, opaqueName, partialLoss } from "../values/plain-data.ts";
import type { EventType, Registry } from "./event.ts";
import { eventIdWarning } from "./event-id.ts";

/** Finds signs that a definition takes new events for duplicates, or duplicates for new events. */
export function identityWarnings(
  type: EventType,
  { registry, reading }: { readonly registry: Registry; readonly reading: Reading },
  eventId: string,
  identity: Json | undefined,
): string[] {
  const uncompared = type.hasIdentity && uncomparedKind(identity);
  return [
    eventIdWarning(eventId),
    uncompared &&
      `identity() returned ${uncompared}. That is equal for all events, so an event with the same id and other content is skipped. Return the fields to compare, as plain values`,
    type.hasIdentity && !uncompared && partlyCompared(identity),
    isFirstEvent(type, registry) &&
      hasUnstableId(type, reading) &&
      "eventId() returns another id each time, so each redelivery is written again. Return the producer's id, and do not generate one",
  ].filter((text) => typeof text === "string");
}

function uncomparedKind(identity: Json | undefined): string | undefined {
  if (identity === undefined || identity === null) return String(identity);
  const values = typeof identity === "object" ? Object.values(identity) : [];
  if (values.length > 0 && values.every((value) => value === undefined))
    return "only missing fields";
  return firstOf(identity, opaqueName);
}

/** The fingerprint has only an object's own fields. Those of bytes are all their content. */
function partlyCompared(identity: Json | undefined): string | undefined {
  const loss = firstOf(identity, (part) =>
    kindOf(part) === "bytes" ? undefined : partialLoss(part),
  );
  return loss && `A value that identity() returned ${loss}`;
}

/** @returns the first text that `describe` returns for a part of the identity */
function firstOf(identity: Json | undefined, describe: (part: unknown) => string | undefined) {
  let text: string | undefined;
  stringifyJson(identity, ({ original }) => {
    text ??= describe(original);
  });
  return text;
}

const checkedTypes = new WeakMap<Registry, Set<EventType>>();

/** Running the schema again is too slow for every event. */
function isFirstEvent(type: EventType, registry: Registry): boolean {
  const checked = checkedTypes.get(registry) ?? new Set();
  if (checked.has(type)) return false;
  checkedTypes.set(registry, checked.add(type));
  return true;
}

function hasUnstableId(type: EventType, { payload, message }: Reading): boolean {
  // On copies, because a schema may change its input.
  const readId = () => {
    const read = type.read(...structuredClone([payload, message] as const));
    return read.kind === "read" ? read.eventId : undefined;
  };
  try {
    const first = readId();
    // Waits for the next millisecond, to notice Date.now() in the id.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    return readId() !== first;
  } catch {
    return false;
  }
}
