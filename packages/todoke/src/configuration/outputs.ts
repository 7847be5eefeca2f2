// Pulumi's `Output`, without an engine. A callback of `apply` runs only when a function needs its
// result: other callbacks may migrate a database or call AWS.
import { setTimeout as wait } from "node:timers/promises";
import { asObject } from "@todoke/core/base/object";
import type { Template } from "@todoke/local/base/late-values";
import { isPlain, type WhenResolved } from "../args/function-args.ts";
import { isStandIn, UNKNOWN_TEXT } from "./stand-ins.ts";

interface UnknownFacts {
  /** How the local system can make the value when it runs. */
  readonly template?: Template | undefined;
  /** What a function gets otherwise. */
  readonly placeholder?: unknown;
  /** It has a warning of its own. */
  readonly isReported?: boolean;
  /** It is the JSON of this value, of which some parts are known. */
  readonly json?: unknown;
}

/** The place of a value that is not known without AWS. */
export class Unknown {
  readonly facts: UnknownFacts;
  constructor(facts: UnknownFacts = {}) {
    this.facts = facts;
  }
}

export function unknownsIn(value: unknown): Unknown[] {
  if (value instanceof Unknown) return [value];
  return Array.isArray(value) || isPlain(value) ? Object.values(value).flatMap(unknownsIn) : [];
}

const originals = new WeakMap<object, Unknown>();

/** For a callback of the app, which may pass an unknown value on. Any other use of it throws. */
function guarded(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(guarded);
  if (isPlain(value))
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, guarded(one)]));
  if (!(value instanceof Unknown)) return value;
  const refuse = (): never => {
    throw new TypeError("This value is not known without AWS");
  };
  const guard = new Proxy(value, {
    get: (_, key) => (key === "then" ? undefined : refuse()),
    ownKeys: refuse,
  });
  originals.set(guard, value);
  return guard;
}

/** A Postgres URL with an unknown part names a database on AWS, for which the local one stands in. */
const databaseUrlIf = (start: unknown): Template | undefined =>
  typeof start === "string" && /^postgres(ql)?:\/\//.test(start)
    ? [{ source: "database.url" }]
    : undefined;

function joinTexts(parts: readonly unknown[]): string | Unknown {
  if (unknownsIn(parts).length === 0) return parts.map(String).join("");
  const templates = parts
    .filter((part) => part !== "")
    .map((part) => {
      if (part instanceof Unknown) return part.facts.template;
      return unknownsIn(part).length === 0 ? [String(part)] : undefined;
    });
  // The empty text keeps a lone number from staying a number.
  const whole = templates.every((one) => one !== undefined) ? ["", ...templates.flat()] : undefined;
  return new Unknown({ template: databaseUrlIf(templates[0]?.[0]) ?? whole });
}

/** A callback may wait for a service that is not there. */
export const APPLY_MILLISECONDS = 10_000;

export interface OutputHooks {
  /** @param at has the stack of the configuration's call */
  warn(text: string, at: unknown): void;
  isResource(value: unknown): boolean;
}

export type Outputs = ReturnType<typeof createOutputs>;

export function createOutputs({ warn, isResource }: OutputHooks) {
  const results = new WeakMap<object, () => Promise<unknown>>();
  const isOutput = (value: unknown): boolean => results.has(asObject(value));

  /** @returns plain data, resources and {@link Unknown}s */
  async function resolve(value: unknown): Promise<unknown> {
    if (originals.has(asObject(value))) return originals.get(asObject(value));
    const result = results.get(asObject(value));
    if (result) return result();
    if (isResource(value)) return value;
    if (isStandIn(value) || Number.isNaN(value)) return new Unknown();
    // It may wait for a callback of `apply` that never runs.
    if (value instanceof Promise) return inTime(value).then(resolve, () => new Unknown());
    if (Array.isArray(value)) return Promise.all(value.map(resolve));
    if (isPlain(value)) {
      const entries = Object.entries(value).map(async ([key, one]) => [key, await resolve(one)]);
      return Object.fromEntries(await Promise.all(entries));
    }
    if (typeof value !== "string") return value;
    const known = value
      .replaceAll(UNKNOWN_TEXT, "")
      .replaceAll(encodeURIComponent(UNKNOWN_TEXT), "");
    if (known === value) return value;
    return new Unknown({ placeholder: known, template: databaseUrlIf(known) });
  }

  /** @param text what it is inside a text, where SST puts an error message */
  function lazy(compute: () => unknown, text = UNKNOWN_TEXT): object {
    const toText = () => {
      warn(
        "An output is used as text. In a deploy, that text is an error message. Use $interpolate or apply",
        new Error(),
      );
      return text;
    };
    const output: object = new Proxy(Object.create(null), {
      get(_, key) {
        if (key === "apply") return (callback: Callback) => apply(output, callback);
        if (key === Symbol.toPrimitive || key === "toString" || key === "toJSON") return toText;
        if (key === "then" || typeof key === "symbol") return undefined;
        return lazy(async () => {
          const whole = await resolve(output);
          return whole instanceof Unknown ? new Unknown() : asObject(whole)[key];
        });
      },
    });
    let result: Promise<unknown> | undefined;
    results.set(output, () => {
      result ??= Promise.resolve().then(compute).then(resolve);
      return result;
    });
    return output;
  }

  type Callback = (value: unknown) => unknown;

  function apply(input: unknown, callback: Callback): object {
    const at = new Error();
    return lazy(async () => {
      const value = await resolve(input);
      if (value instanceof Unknown) return new Unknown();
      const unknowns = unknownsIn(value);
      try {
        const result = await inTime(Promise.resolve(callback(guarded(value))).then(resolve));
        // `(others) => ({ ...others, STAGE })` only passes unknown values on. If one is missing in the
        // result, the callback may have decided something by it.
        const kept = unknownsIn(result);
        return unknowns.every((one) => kept.includes(one)) ? result : new Unknown();
      } catch (error) {
        if (unknowns.length === 0) warn(`A callback of apply has failed: ${error}`, at);
        return new Unknown();
      }
    });
  }

  const output = (value: unknown): object => lazy(() => value);
  const concat = (...parts: unknown[]): object =>
    lazy(async () => joinTexts(await Promise.all(parts.map(resolve))));
  // A resolved list is a list.
  const whenResolved: WhenResolved = (values, combine) => apply(values, combine as Callback);
  return {
    resolve,
    lazy,
    whenResolved,
    /** Those of `@pulumi/pulumi`. */
    functions: {
      output,
      all: output,
      secret: output,
      unsecret: output,
      concat,
      interpolate: (texts: readonly string[], ...values: unknown[]): object =>
        concat(...texts.flatMap((text, index) => [text, ...values.slice(index, index + 1)])),
      jsonParse: (text: unknown, reviver?: never): object =>
        apply(text, (json) => JSON.parse(String(json), reviver)),
      jsonStringify: (value: unknown, replacer?: never, space?: never): object =>
        apply(value, (json) => JSON.stringify(json, replacer, space)),
      Output: { isInstance: isOutput, create: output, [Symbol.hasInstance]: isOutput },
    },
  };
}

async function inTime(work: Promise<unknown>): Promise<unknown> {
  const finished = new AbortController();
  const late = wait(APPLY_MILLISECONDS, undefined, { signal: finished.signal }).then(() => {
    throw new Error(`It has not finished in ${APPLY_MILLISECONDS / 1_000} seconds`);
  });
  return Promise.race([work, late]).finally(() => finished.abort());
}
