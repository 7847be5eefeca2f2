import { type Json, stringifyJson } from "../base/json.ts";
import type { Warning } from "../diagnostics/warnings.ts";
import { waitOneMillisecond } from "../hooks/pause.ts";
import type { Reading } from "../messages/message.ts";
import { classifyValue, describeOpaqueValue, findPartialLoss } from "../values/plain-data.ts";
import type { EventType, Registry } from "./event.ts";
import { findEventIdWarning } from "./event-id.ts";

/** Finds signs that a definition takes new events for duplicates, or duplicates for new events. */
export function findIdentityWarnings(
  type: EventType,
  { registry, reading }: { readonly registry: Registry; readonly reading: Reading },
  eventId: string,
  identity: Json | undefined,
): Warning[] {
  const identityWarning = type.hasIdentity ? checkIdentity(identity) : undefined;
  const isUnstable = isWorthTesting(type, registry) && hasUnstableId(type, reading);
  if (isUnstable) stableTypes.get(registry)?.set(type, false);
  const warnings: (Warning | undefined)[] = [
    findEventIdWarning(eventId),
    identityWarning,
    isUnstable ? { code: "unstable_id" } : undefined,
  ];
  return warnings.filter((warning) => warning !== undefined);
}

function checkIdentity(identity: Json | undefined): Warning | undefined {
  const what = findUncomparedKind(identity);
  return what ? { code: "identity_not_compared", what } : findPartlyCompared(identity);
}

/**
 * @returns words for the warning, such as "a Set", if the identity is empty or has a part whose
 * content the fingerprint cannot see
 */
function findUncomparedKind(identity: Json | undefined): string | undefined {
  if (identity === undefined || identity === null) return String(identity);
  const values = typeof identity === "object" ? Object.values(identity) : [];
  if (values.length > 0 && values.every((value) => value === undefined))
    return "only missing fields";
  return findInIdentity(identity, describeOpaqueValue);
}

/**
 * The fingerprint covers only an object's own fields. Bytes need no warning, because their own
 * fields are their whole content.
 */
function findPartlyCompared(identity: Json | undefined): Warning | undefined {
  return findInIdentity(identity, (part) =>
    classifyValue(part) === "bytes"
      ? undefined
      : findPartialLoss(part, "A value that identity() returned"),
  );
}

/** @returns the first result that `check` returns for a part of the identity */
function findInIdentity<Found>(
  identity: Json | undefined,
  check: (part: unknown) => Found | undefined,
) {
  let found: Found | undefined;
  stringifyJson(identity, ({ original }) => {
    found ??= check(original);
  });
  return found;
}

/** For each type that was tested: whether the same event has given the same id twice. */
const stableTypes = new WeakMap<Registry, Map<EventType, boolean>>();

/**
 * Running the schema again is too slow for every event. So each type is tested once, and again only
 * if its id was unstable.
 */
function isWorthTesting(type: EventType, registry: Registry): boolean {
  const stable = stableTypes.get(registry) ?? new Map<EventType, boolean>();
  if (stable.has(type)) return !stable.get(type);
  stableTypes.set(registry, stable.set(type, true));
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
    waitOneMillisecond();
    return readId() !== first;
  } catch {
    return false;
  }
}
