// What an app's `$transform` sees of an argument that the app has not given to one of Todoke's functions.
//
// Two kinds of transform must both work. `args.permissions ??= [mine]` needs undefined. And
// `args.environment.STAGE = "a"` needs an object, as does `(all) => [...all, mine]`: apps could rely on
// Todoke's functions having one. No value is both, and a transform cannot be tried twice, because it may
// create resources. So the line of code that reads the argument decides. That line does not show a
// test of a variable, as in `const { link } = args; if (!link) …`. Such a default gets a warning.
import { type CallingLine, lineThatCalled } from "./calling-line.ts";
import { emptyArgs, isData, type WhenResolved } from "./function-args.ts";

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
  const settle = Object.entries(emptyArgs()).flatMap(([name, empty]) => {
    const given: unknown = Reflect.get(args, name);
    addApply(given ?? empty, host);
    return given === undefined ? provide(args, name, empty, host) : [];
  });
  return () => {
    for (const one of settle) one();
  };
}

/** Apps could also rely on an `Output`, and call `args.permissions.apply(…)`. */
function addApply(value: unknown, { whenResolved }: Host): void {
  if (!isData(value) || Object.hasOwn(value, "apply")) return;
  const apply = (callback: (resolved: unknown) => unknown) =>
    whenResolved([value], ([resolved]) => callback(resolved));
  Object.defineProperty(value, "apply", { value: apply, writable: true, configurable: true });
}

const isEmpty = (value: unknown): boolean => isData(value) && Object.keys(value).length === 0;

function provide(args: object, name: string, empty: object, host: Host): () => void {
  /** The lines that have got the empty value and passed it on, so that other code may test it. */
  const passedOn = new Map<string, CallingLine>();
  const ifFilled = () => (isEmpty(empty) ? undefined : empty);

  function get(): object | undefined {
    if (!isEmpty(empty)) return empty;
    const line = lineThatCalled(get);
    // Undefined is what any other function would have. If that is wrong, the deploy fails and says so.
    if (line === undefined || isTested(name, line.text)) return undefined;
    passedOn.set(line.place, line);
    // A line that looks into the value, such as `args.link?.includes(db)`, has no default to lose.
    return watched(empty, (user) => user?.place === line.place && passedOn.delete(line.place));
  }
  const set = (value: unknown) =>
    Object.defineProperty(args, name, { value, writable: true, enumerable: true });
  Object.defineProperty(args, name, { get, set, enumerable: false, configurable: true });

  return () => {
    const isAssigned = Object.getOwnPropertyDescriptor(args, name)?.get !== get;
    const result: unknown = isAssigned ? Reflect.get(args, name) : empty;
    if (!isAssigned) set(ifFilled());
    const [line] = passedOn.values();
    if (line === undefined || result === undefined) return;
    const check = ([value]: unknown[]) => {
      if (isEmpty(value)) host.warn(lostDefaultWarning(name, line.text));
      return value;
    };
    if (isData(result)) check([result]);
    else set(host.whenResolved([result], check));
  };
}

/** Reports each line that reads a property of the value, or its keys. */
function watched(value: object, onUse: (line: CallingLine | undefined) => void): object {
  function get(target: object, key: string | symbol): unknown {
    onUse(lineThatCalled(get));
    return Reflect.get(target, key);
  }
  function ownKeys(target: object): (string | symbol)[] {
    onUse(lineThatCalled(ownKeys));
    return Reflect.ownKeys(target);
  }
  return new Proxy(value, { get, ownKeys });
}

/** Finds `.link ??= …`, `.link || …`, `.link === …`, `.link ? …`, `!args.link`, `if (args.link)` and `{ link = … }`. */
function isTested(name: string, line: string): boolean {
  const read = `(?:\\.${name}\\b|\\["${name}"\\])`;
  const tests = [
    `${read}\\s*(\\?(?!\\.)|\\|\\||&&|[!=]=)`,
    `![\\w$?]+${read}(?![.[])`,
    `if \\([\\w$?]+${read}\\)`,
    `[{,] ${name}(: [\\w$]+)? = `,
  ];
  return new RegExp(tests.join("|")).test(line);
}

const lostDefaultWarning = (name: string, line: string): string =>
  `$transform has left ${name} empty in a function of Todoke. If it sets a default, that was not applied, because "${line.trim()}" gets an empty value and not undefined. Test the argument itself, as in args.${name} ??= …`;
