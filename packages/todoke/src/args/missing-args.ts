// What an app's `$transform` sees of an argument that the app has not given to one of Todoke's functions.
//
// Two kinds of transform must both work. `args.permissions ??= [mine]` needs undefined. And
// `args.environment.STAGE = "a"` needs an object, as does `(all) => [...all, mine]`: apps could rely on
// Todoke's functions having one. No value is both, and a transform cannot be tried twice, because it may
// create resources. So the line of code that reads the argument decides. That line does not show a
// test of a variable, as in `const { link } = args; if (!link) …`. Such a default gets a warning.
import { type CallingLine, lineThatCalled } from "./calling-line.ts";
import { emptyArgs, isData, type WhenResolved } from "./function-args.ts";
import { allowCloning, type Use, watched } from "./watched.ts";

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
  for (const [name, empty] of Object.entries(emptyArgs())) {
    const given: unknown = Reflect.get(args, name);
    addApply(given ?? empty, host);
    if (given !== undefined) continue;
    Reflect.deleteProperty(args, name);
    missing.set(name, createMissingArg(args, name, empty, host));
  }
  function get(target: object, key: string | symbol, receiver: unknown): unknown {
    const one = missing.get(key);
    return one ? one.readBy(lineThatCalled(get)) : Reflect.get(target, key, receiver);
  }
  // Not getters, because `"link" in args` must be false.
  Object.setPrototypeOf(args, new Proxy({}, { get }));
  allowCloning();
  return () => {
    Object.setPrototypeOf(args, Object.prototype);
    for (const one of missing.values()) one.settle();
  };
}

interface MissingArg {
  readBy(line: CallingLine | undefined): object | undefined;
  /** Keeps what a transform has put into the empty value, and warns of a lost default. */
  settle(): void;
}

/** Apps could also rely on an `Output`, and call `args.permissions.apply(…)`. */
function addApply(value: unknown, { whenResolved }: Host): void {
  if (!isData(value) || Object.hasOwn(value, "apply")) return;
  const apply = (callback: (resolved: unknown) => unknown) =>
    whenResolved([value], ([resolved]) => callback(resolved));
  Object.defineProperty(value, "apply", { value: apply, writable: true, configurable: true });
}

const isEmpty = (value: unknown): boolean => isData(value) && Object.keys(value).length === 0;

/** A line that has got the empty value. */
interface Read {
  readonly line: CallingLine;
  /** What that same line has done with it. Without a use, other code has it and may test it. */
  use?: Use;
}

function createMissingArg(args: object, name: string, empty: object, host: Host): MissingArg {
  const reads: Read[] = [];

  function readBy(line: CallingLine | undefined): object | undefined {
    if (!isEmpty(empty)) return empty;
    // Undefined is what any other function would have. If that is wrong, the deploy fails and says so.
    if (line === undefined || isTested(name, line)) return undefined;
    const read: Read = { line };
    reads.push(read);
    let isFirstUse = true;
    return watched(empty, (use, user) => {
      // `link?.length ? link : [mine]` is right in any line, because it also tests for an empty list.
      if (user?.place === line.place || (isFirstUse && use === "length")) read.use ??= use;
      isFirstUse = false;
    });
  }

  function warnOf(read: Read | undefined): void {
    if (read) host.warn(lostDefaultWarning(name, read.line.text, empty));
  }

  function settle(): void {
    if (!isEmpty(empty)) {
      if (!Object.hasOwn(args, name)) Reflect.set(args, name, empty);
      return;
    }
    const result: unknown = Reflect.get(args, name);
    const passedOn = reads.find(({ use }) => use === undefined);
    // `args.link?.map(…) ?? [mine]` uses a property, and still loses its default.
    const unsure = passedOn ?? reads.find(({ use }) => use !== "spread");
    if (result === undefined || isData(result)) {
      warnOf(isEmpty(result) ? unsure : passedOn);
    } else if (unsure) {
      // `$output(args.link).apply((all) => [...all, mine])` passes the value on, and is right.
      const check = ([resolved]: unknown[]) => {
        if (isEmpty(resolved)) warnOf(unsure);
        return resolved;
      };
      Reflect.set(args, name, host.whenResolved([result], check));
    }
  }

  return { readBy, settle };
}

/** Finds `.link ??= …`, `.link || …`, `.link === …`, `.link ? …`, `!args.link`, `if (args.link)` and `{ link = … }`. */
function isTested(name: string, { text, column }: CallingLine): boolean {
  const read = `(?:\\.${name}\\b|\\["${name}"\\])`;
  const tests = [
    `${read}\\s*(\\?(?!\\.)|\\|\\||&&|[!=]=)`,
    `![\\w$?]+${read}(?![.[])`,
    `if \\([\\w$?]+${read}\\)`,
    `[{,] ${name}(: [\\w$]+)? = `,
  ];
  const spansOf = (pattern: string) =>
    [...text.matchAll(new RegExp(pattern, "g"))].map((match) => ({
      start: match.index,
      end: match.index + match[0].length,
    }));
  // The line may also test another object, as in `args.environment.A = config.environment ?? "a"`.
  // The column is that of the read or of its statement, so the next read is the caller's.
  const own = spansOf(`${read}(?! = )`).find(({ end }) => end >= column);
  return spansOf(tests.join("|")).some(
    ({ start, end }) => own === undefined || (start <= own.start && own.end <= end),
  );
}

const lostDefaultWarning = (name: string, line: string, empty: object): string =>
  `Todoke's functions may lack a default that $transform sets for ${name}. The line "${line.trim()}" gets an empty value instead of undefined. Read the argument as args.${name} ?? DEFAULT. If you set no default, write args.${name} ?? ${JSON.stringify(empty)} to end this warning.`;
