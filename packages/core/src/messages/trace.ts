// W3C Trace Context. Todoke passes it on unchanged, and creates no spans.
// https://www.w3.org/TR/trace-context/
import { isJsonObject } from "../base/json.ts";
import { asObject } from "../base/object.ts";

/** The trace of an event. It is a carrier for OpenTelemetry's `propagation.extract`. */
export type Trace = { readonly traceparent: string; readonly tracestate?: string };

/** Version, trace id, parent id and flags. Only a later version than 00 may have more fields. */
const TRACEPARENT =
  /^(?!ff)(?!00-.{53})[\da-f]{2}-(?!0{32})[\da-f]{32}-(?!0{16})[\da-f]{16}-[\da-f]{2}(-[!-~]{1,200})?$/;

/** The standard allows dropping a longer `tracestate`. SNS and SQS accept all these characters. */
const TRACESTATE = /^[ -~]{1,512}$/;

/**
 * Ignores the case of the name: HTTP libraries write `Traceparent`, and some producers copy their
 * headers.
 */
function findTraceField(carrier: object, name: keyof Trace): string {
  const matchingKey = Object.keys(carrier).find(
    (key) => key.length === name.length && key.toLowerCase() === name,
  );
  const value = matchingKey && asObject(carrier)[matchingKey];
  return typeof value === "string" ? value.trim() : "";
}

/** @returns the trace of the first carrier that has a valid `traceparent` */
export function parseTrace(...carriers: readonly unknown[]): Trace | undefined {
  for (const carrier of carriers.filter(isJsonObject)) {
    const traceparent = findTraceField(carrier, "traceparent");
    if (!TRACEPARENT.test(traceparent)) continue;
    const tracestate = findTraceField(carrier, "tracestate");
    return TRACESTATE.test(tracestate) ? { traceparent, tracestate } : { traceparent };
  }
  return undefined;
}

export const parseTraceId = (carrier: unknown): string | undefined =>
  parseTrace(carrier)?.traceparent.split("-")[1];

/**
 * @param attributes what the app has set. If it has set a part of a trace, that stays.
 * @param room how many more attributes the message can have
 * @returns the attributes to add
 */
export function buildTraceAttributes(
  trace: Trace | undefined,
  attributes: object,
  room: number,
): Readonly<Record<string, string>> {
  const takenNames = Object.keys(attributes).map((name) => name.toLowerCase());
  if (trace === undefined || takenNames.includes("traceparent")) return {};
  const missing = Object.entries(trace).filter(([name]) => !takenNames.includes(name));
  return Object.fromEntries(missing.slice(0, Math.max(0, room)));
}
