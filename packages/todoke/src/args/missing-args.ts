// What an app's `$transform` sees of an argument that the app has not given to one of Todoke's
// functions.
//
// Two kinds of transform must both work. `args.permissions ??= [mine]` needs undefined. And
// `args.environment.STAGE = "a"` needs an object, as does `(all) => [...all, mine]`: apps could rely on
// Todoke's functions having one. No value is both, and a transform cannot be tried twice, because it may
// create resources. So the line of code that reads the argument decides. That line does not show a
// test of a variable, as in `const { link } = args; if (!link) …`. For that reason, a line that
// passes the empty value on gets a warning.
//
// The empty value must stay an ordinary list or object, so nothing can watch how it is used.
// `structuredClone` throws for a Proxy, and libraries do not merge an object with another prototype.
import { type CallingLine, findCallingLine } from "./calling-line.ts";
import { createEmptyArgs, isArrayOrPlain, type WhenResolved } from "./function-args.ts";
import { classifyArgUse } from "./read-in-line.ts";

interface Host {
  readonly whenResolved: WhenResolved;
  warn(text: string): void;
}

/**
 * Makes each missing argument undefined for code that tests it, and empty for all other code.
 *
 * @returns the function that makes them ordinary properties again, after the transforms
 */
export function provideMissingArgs(args: object, host: Host): () => void {
  const missing = new Map<string | symbol, MissingArg>();
  for (const [name, empty] of Object.entries(createEmptyArgs())) {
    const value: unknown = Reflect.get(args, name);
    addApply(value ?? empty, host);
    if (value !== undefined) continue;
    Reflect.deleteProperty(args, name);
    missing.set(name, createMissingArg(args, name, empty, host));
  }
  function get(target: object, key: string | symbol, receiver: unknown): unknown {
    const missingArg = missing.get(key);
    return missingArg
      ? missingArg.readBy(findCallingLine(get))
      : Reflect.get(target, key, receiver);
  }
  // A proxy as the prototype, and not getters, because `"link" in args` must be false.
  Object.setPrototypeOf(args, new Proxy({}, { get }));
  return () => {
    Object.setPrototypeOf(args, Object.prototype);
    for (const missingArg of missing.values()) missingArg.settle();
  };
}

interface MissingArg {
  readBy(line: CallingLine | undefined): object | undefined;
  /** Keeps what a transform has put into the empty value. */
  settle(): void;
}

/** Apps could also rely on an `Output`, and call `args.permissions.apply(…)`. */
function addApply(value: unknown, { whenResolved }: Host): void {
  if (!isArrayOrPlain(value) || Object.hasOwn(value, "apply")) return;
  const apply = (callback: (resolved: unknown) => unknown) =>
    whenResolved([value], ([resolved]) => callback(resolved));
  Object.defineProperty(value, "apply", { value: apply, writable: true, configurable: true });
}

const isEmpty = (value: unknown): boolean =>
  isArrayOrPlain(value) && Object.keys(value).length === 0;

function createMissingArg(args: object, name: string, empty: object, host: Host): MissingArg {
  function readBy(line: CallingLine | undefined): object | undefined {
    // An earlier transform has put something into the value, so the argument is no longer missing.
    if (!isEmpty(empty)) return empty;
    // Undefined is what any other function would have. If that is wrong, the deploy fails and says so.
    if (line === undefined) return undefined;
    const use = classifyArgUse(name, line);
    if (use === "tested") return undefined;
    if (use === "passed on") host.warn(formatLostDefaultWarning(name, line.text, empty));
    return empty;
  }

  function settle(): void {
    if (!isEmpty(empty) && !Object.hasOwn(args, name)) Reflect.set(args, name, empty);
  }

  return { readBy, settle };
}

const formatLostDefaultWarning = (name: string, line: string, empty: object): string =>
  `Todoke's functions may lack a default that $transform sets for ${name}. The line "${line.trim()}" gets an empty value instead of undefined. Read the argument as args.${name} ?? DEFAULT. If you set no default, write args.${name} ?? ${JSON.stringify(empty)} to end this warning.`;
