// Notes which fields of a message's envelope a definition reads. fingerprint.ts compares those
// fields, as well as the payload, to decide whether a later message is a duplicate.
import { errorText } from "../base/errors.ts";
import type { Json } from "../base/json.ts";
import type { Message, Reading } from "./message.ts";

/**
 * The fields outside the payload that a definition has read: their values, by path. A path in the
 * body has one of three forms:
 *
 * - `."a"."b"`: a value was read.
 * - `."a"?"b"`: the definition has asked whether `b` exists.
 * - `."a"*`: it has listed the keys of `a`.
 */
export type FieldReads = Map<string, Json | undefined>;

/** These differ between deliveries of one event, so they never count. */
const DELIVERY_FIELDS = ["id", "time", "replay-name", "traceparent", "tracestate"];

/**
 * Returns the message with the same values, and adds to `reads` each field outside the payload that
 * is read from it. The body is a proxy, because reading a missing field must count too.
 */
export function watchReads({ message, payloadField }: Reading, reads: FieldReads): Message {
  if (payloadField === undefined) return message;
  const proxies = new WeakMap<object, object>();

  function watch<Target extends object>(target: Target, path: string, skipped: string[]): Target {
    const isCounted = (key: string | symbol): key is string =>
      typeof key === "string" && !skipped.includes(key);
    const notePresence = (key: string | symbol) => {
      if (isCounted(key))
        note(`${path}?${JSON.stringify(key)}`, Object.hasOwn(target, key) || undefined);
    };
    return new Proxy(target, {
      get(_, key) {
        // The target is JSON, and inherits methods.
        const value = Reflect.get(target, key) as Json | undefined | (() => unknown);
        if (!isCounted(key) || typeof value === "function") return value;
        const place = `${path}.${JSON.stringify(key)}`;
        if (typeof value !== "object" || value === null) return note(place, value);
        note(place, Array.isArray(value) ? [] : {});
        if (!proxies.has(value)) proxies.set(value, watch(value, place, []));
        return proxies.get(value);
      },
      has(_, key) {
        notePresence(key);
        return key in target;
      },
      getOwnPropertyDescriptor(_, key) {
        notePresence(key);
        return Reflect.getOwnPropertyDescriptor(target, key);
      },
      ownKeys() {
        note(`${path}*`, Object.keys(target).filter(isCounted).sort());
        return Reflect.ownKeys(target);
      },
    });
  }

  /** Keeps the first value: the definition may overwrite a field and read it again. */
  function note<Value extends Json | undefined>(path: string, value: Value): Value {
    if (!reads.has(path)) reads.set(path, value);
    return value;
  }

  return {
    ...message,
    body: watch(message.body, "", [payloadField, ...DELIVERY_FIELDS]),
    get source() {
      return note("source", message.source);
    },
    get type() {
      return note("type", message.type);
    },
  };
}

/**
 * Reads every field of the message, down to this depth. It stands in for `load()` or a SQL
 * function, which do not run for a duplicate: the fields that they read from the first copy are
 * looked up in the result.
 */
export function possibleReads(reading: Reading, maxDepth: number): FieldReads {
  const reads: FieldReads = new Map();
  const visit = (value: unknown, depth: number) => {
    if (typeof value !== "object" || value === null || depth > maxDepth) return;
    for (const key of Reflect.ownKeys(value)) {
      if (key in value) visit(Reflect.get(value, key), depth + 1);
    }
  };
  visit(watchReads(reading, reads), 0);
  return reads;
}

/**
 * Whether an error may come from the proxy of {@link watchReads}. `structuredClone` refuses a
 * proxy, and the proxy of a frozen object cannot return proxies.
 */
export const failedOnProxy = (error: unknown): boolean =>
  /could not be cloned|' on proxy:/.test(errorText(error));

/** Counts every field as read, for a definition that cannot work with a proxy. */
export function allFields({ message, payloadField }: Reading): FieldReads {
  const isCounted = (name: string) => name !== payloadField && !DELIVERY_FIELDS.includes(name);
  const fields = Object.entries(message.body).filter(([name]) => isCounted(name));
  return new Map([["", Object.fromEntries(fields)]]);
}
