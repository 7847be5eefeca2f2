// Stands in for Pulumi's `Output`, so that the local system can run `sst.config.ts` without a deploy.
//
// An output here is lazy: its value is computed only when a local function needs it. So most
// callbacks of `apply` never run, and they must not, because they may migrate a database or call
// AWS. `resolve` turns outputs into plain data. Where only a deploy would know a value, the result
// has an `Unknown`.

import { asObject } from "@todoke/core/base/object";
import { runWithTimeout } from "@todoke/core/base/timeout";
import type { Template } from "@todoke/local/base/late-values";
import { isPlain, type WhenResolved } from "../args/function-args.ts";
import { isStandIn, UNKNOWN_TEXT } from "./stand-ins.ts";

interface UnknownFacts {
  /**
   * The parts from which the local system can make the value when it runs: texts, and sources such
   * as `{ source: "database.url" }`.
   */
  readonly template?: Template | undefined;
  /** What a function gets if no template can be filled in. */
  readonly placeholder?: unknown;
  /** The user has already got a warning about this value. */
  readonly isReported?: boolean;
  /** Set if the unknown value is a JSON text: the data of that text, with its known and unknown parts. */
  readonly json?: unknown;
}

/** Stands for a value that is not known without AWS, such as the ARN of a bucket. */
export class Unknown {
  readonly facts: UnknownFacts;
  constructor(facts: UnknownFacts = {}) {
    this.facts = facts;
  }
}

export function findUnknowns(value: unknown): Unknown[] {
  if (value instanceof Unknown) return [value];
  return Array.isArray(value) || isPlain(value) ? Object.values(value).flatMap(findUnknowns) : [];
}

const unknownByGuard = new WeakMap<object, Unknown>();

/**
 * Copies the argument for a callback of `apply`, with a guard in place of each unknown value. The
 * callback may return a guard as it is. If it reads the guard, that throws, and its result then
 * counts as unknown.
 */
function guardUnknowns(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(guardUnknowns);
  if (isPlain(value))
    return Object.fromEntries(
      Object.entries(value).map(([key, child]) => [key, guardUnknowns(child)]),
    );
  if (!(value instanceof Unknown)) return value;
  const refuse = (): never => {
    throw new TypeError("This value is not known without AWS");
  };
  const guard = new Proxy(value, {
    get: (_, key) => (key === "then" ? undefined : refuse()),
    ownKeys: refuse,
  });
  unknownByGuard.set(guard, value);
  return guard;
}

/**
 * A Postgres URL with an unknown part names a database on AWS, for which the local one stands in.
 *
 * @returns the template of the local database's URL, if a text begins like a Postgres URL
 */
const findDatabaseTemplate = (start: unknown): Template | undefined =>
  typeof start === "string" && /^postgres(ql)?:\/\//.test(start)
    ? [{ source: "database.url" }]
    : undefined;

/** If a part is unknown, so is the text. The text has a template if each unknown part has one. */
function joinTexts(parts: readonly unknown[]): string | Unknown {
  if (findUnknowns(parts).length === 0) return parts.map(String).join("");
  const templates = parts
    .filter((part) => part !== "")
    .map((part) => {
      if (part instanceof Unknown) return part.facts.template;
      return findUnknowns(part).length === 0 ? [String(part)] : undefined;
    });
  const isComplete = templates.every((template) => template !== undefined);
  // If a template's only part is a source, the value keeps that source's type, such as number. The
  // empty first part makes sure that the result is a text.
  const joined = isComplete ? ["", ...templates.flat()] : undefined;
  return new Unknown({ template: findDatabaseTemplate(templates[0]?.[0]) ?? joined });
}

/** A text into which the app has put a stand-in is unknown. */
function resolveText(text: string): string | Unknown {
  const knownPart = text
    .replaceAll(UNKNOWN_TEXT, "")
    .replaceAll(encodeURIComponent(UNKNOWN_TEXT), "");
  if (knownPart === text) return text;
  return new Unknown({ placeholder: knownPart, template: findDatabaseTemplate(knownPart) });
}

/** The time limit of a callback of `apply`, which may wait for a service that is not there. */
export const APPLY_MILLISECONDS = 10_000;

export interface OutputHooks {
  /** @param origin an error whose stack has the line of the app's configuration */
  warn(text: string, origin: unknown, cause?: unknown): void;
  isResource(value: unknown): boolean;
}

export type Outputs = ReturnType<typeof createOutputs>;

export function createOutputs({ warn, isResource }: OutputHooks) {
  /** For each output, the function that computes its value. */
  const computations = new WeakMap<object, () => Promise<unknown>>();
  const isOutput = (value: unknown): boolean => computations.has(asObject(value));

  /** @returns plain data, resources and {@link Unknown}s */
  async function resolve(value: unknown): Promise<unknown> {
    if (unknownByGuard.has(asObject(value))) return unknownByGuard.get(asObject(value));
    const compute = computations.get(asObject(value));
    if (compute) return compute();
    if (isResource(value)) return value;
    // Arithmetic with a stand-in gives NaN.
    if (isStandIn(value) || Number.isNaN(value)) return new Unknown();
    // The app's promise may wait for a callback of `apply` that never runs.
    if (value instanceof Promise) return withTimeout(value).then(resolve, () => new Unknown());
    if (Array.isArray(value)) return Promise.all(value.map(resolve));
    if (isPlain(value)) {
      const entries = Object.entries(value).map(async ([key, child]) => [
        key,
        await resolve(child),
      ]);
      return Object.fromEntries(await Promise.all(entries));
    }
    return typeof value === "string" ? resolveText(value) : value;
  }

  /**
   * Creates an output. `compute` runs at most once, when the output is first resolved.
   *
   * @param text what the app gets if it uses the output as a text. In a deploy, it gets an error
   * message.
   */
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
        // As in Pulumi, each property of an output is another output.
        return lazy(async () => {
          const parent = await resolve(output);
          return parent instanceof Unknown ? new Unknown() : asObject(parent)[key];
        });
      },
    });
    let result: Promise<unknown> | undefined;
    computations.set(output, () => {
      result ??= Promise.resolve().then(compute).then(resolve);
      return result;
    });
    return output;
  }

  type Callback = (value: unknown) => unknown;

  function apply(input: unknown, callback: Callback): object {
    const origin = new Error();
    return lazy(async () => {
      const value = await resolve(input);
      if (value instanceof Unknown) return new Unknown();
      const unknowns = findUnknowns(value);
      try {
        const result = await withTimeout(
          Promise.resolve(callback(guardUnknowns(value))).then(resolve),
        );
        // A callback such as `(others) => ({ ...others, STAGE })` only passes unknown values on, so
        // its result can be used. If an unknown value is missing in the result, the callback may
        // have based a decision on it. Then the whole result is unknown.
        const passedOn = findUnknowns(result);
        return unknowns.every((unknown) => passedOn.includes(unknown)) ? result : new Unknown();
      } catch (error) {
        if (unknowns.length === 0) warn(`A callback of apply has failed: ${error}`, origin, error);
        return new Unknown();
      }
    });
  }

  const output = (value: unknown): object => lazy(() => value);
  const concat = (...parts: unknown[]): object =>
    lazy(async () => joinTexts(await Promise.all(parts.map(resolve))));
  // The cast is safe: `values` is a list, so `combine` gets a list.
  const whenResolved: WhenResolved = (values, combine) => apply(values, combine as Callback);
  return {
    resolve,
    lazy,
    whenResolved,
    /** The functions of `@pulumi/pulumi` that work with outputs. */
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

const withTimeout = (work: Promise<unknown>): Promise<unknown> =>
  runWithTimeout(
    APPLY_MILLISECONDS,
    () => work,
    () => {
      throw new Error(`It has not finished in ${APPLY_MILLISECONDS / 1_000} seconds`);
    },
  );
