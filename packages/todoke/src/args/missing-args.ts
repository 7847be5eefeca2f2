// What an app's `$transform` sees of an argument that the app has not given to one of Todoke's functions.
//
// Two kinds of transform must both work. `args.permissions ??= [mine]` needs undefined. And
// `args.environment.STAGE = "a"` needs an object, as does `(all) => [...all, mine]`: apps could rely on
// Todoke's functions having one. No value is both, and a transform cannot be tried twice, because it may
// create resources. So the line of code that reads the argument decides.
import { existsSync, readFileSync } from "node:fs";
import { emptyArgs } from "./function-args.ts";

/**
 * Makes each missing argument undefined for code that tests it, and empty for all other code.
 *
 * @returns the function that makes them ordinary properties again
 */
export function provideMissingArgs(args: object): () => void {
  const missing = Object.entries(emptyArgs()).filter(
    ([name]) => Reflect.get(args, name) === undefined,
  );
  const settle = missing.map(([name, empty]) => {
    const ifFilled = () => (Object.keys(empty).length > 0 ? empty : undefined);
    const get = () => ifFilled() ?? (isTested(name, lineThatCalled(get)) ? undefined : empty);
    const set = (value: unknown) =>
      Object.defineProperty(args, name, { value, writable: true, enumerable: true });
    Object.defineProperty(args, name, { get, set, enumerable: false, configurable: true });
    return () => Object.getOwnPropertyDescriptor(args, name)?.get === get && set(ifFilled());
  });
  return () => {
    for (const one of settle) one();
  };
}

/** Finds `.link ??= …`, `.link || …`, `.link === …`, `.link ? …`, `!args.link`, `if (args.link)` and `{ link = … }`. */
function isTested(name: string, line: string | undefined): boolean {
  // Undefined is what any other function would have. If that is wrong, the deploy fails and says so.
  if (line === undefined) return true;
  const read = `(?:\\.${name}\\b|\\["${name}"\\])`;
  const tests = [
    `${read}\\s*(\\?(?!\\.)|\\|\\||&&|[!=]=)`,
    `![\\w$?]+${read}(?![.[])`,
    `if \\([\\w$?]+${read}\\)`,
    `[{,] ${name}(: [\\w$]+)? = `,
  ];
  return new RegExp(tests.join("|")).test(line);
}

const linesByFile = new Map<string, readonly string[]>();

/** SST and the local system both run the configuration from a bundle with such a name. */
const FRAME = /(file:\/\/\S*sst\.config\.\d+\.mjs)[^:]*:(\d+):\d+/;

/** @returns undefined if that line of the bundled configuration cannot be found */
function lineThatCalled(getter: () => unknown): string | undefined {
  const trace = { stack: "" };
  Error.captureStackTrace(trace, getter);
  const [, url, line] = FRAME.exec(trace.stack.split("\n")[1] ?? "") ?? [];
  if (url === undefined || !existsSync(new URL(url))) return undefined;
  const lines = linesByFile.get(url) ?? readFileSync(new URL(url), "utf8").split("\n");
  linesByFile.set(url, lines);
  return lines[Number(line) - 1];
}
