// An app's `$transform` may read an argument that one of Todoke's functions lacks, such as
// `args.link`. Code that tests the argument needs undefined, so that its default applies. Code that
// uses it needs an empty list or object. This file tells the two apart by the text of the line in
// the bundled sst.config.ts. missing-args.ts then gives the line one or the other.
import type { CallingLine } from "./calling-line.ts";

/**
 * - `tested`: `args.link ??= …`, `!args.link`, `args.link === …`, `{ link = … }`
 * - `used`: `...args.link`, `args.link.length`, `Object.keys(args.link)`. No default can follow.
 * - `passed on`: `const { link } = args`, `merge(args.link, more)`, `args.link?.map(…)`. The line
 *   does not show whether a default follows.
 */
export type Use = "tested" | "used" | "passed on";

/** The text around one `OBJECT.name`. */
interface Read {
  readonly object: string;
  readonly before: string;
  readonly after: string;
  /** The index in the line at which the read ends. */
  readonly end: number;
}

export function classifyArgUse(name: string, line: CallingLine): Use {
  const key = findKeyAtColumn(name, line);
  if (key !== undefined) return key.endsWith(" = ") ? "tested" : "passed on";
  const reads = findReads(name, line.text);
  // A line can read the argument several times, so the column picks the current read. It points at
  // the read, at its statement, or at a `??=` just behind it, for which the 2 is added.
  const read = reads.find(({ end }) => end + 2 >= line.column);
  if (read === undefined) {
    // A destructuring with a default, such as `{ link = … }`.
    const hasDefault = new RegExp(`[{,] ${name}(: [\\w$]+)? = `).test(line.text);
    return hasDefault || reads.some(isTested) ? "tested" : "passed on";
  }
  if (isTested(read)) return "tested";
  // These methods do not return undefined for an empty value, so `args.link?.map(…) ?? [mine]`
  // loses its default.
  if (/^\?\.(apply|concat|filter|flat|flatMap|map|reduce|slice|to[A-Z]\w+)\(/.test(read.after))
    return "passed on";
  // A member of it is read, or it is spread or iterated.
  if (/^(\?\.|[.[])/.test(read.after) || /(\.\.\.| of | in )$/.test(read.before)) return "used";
  // Another read in the line may test it: `Array.isArray(args.link) ? … : args.link ?? [mine]`.
  // A test of another object does not count:
  // `Object.assign(args.environment, config.environment ?? {})`.
  if (reads.some((other) => other.object === read.object && isTested(other))) return "tested";
  return isPassedToBuiltIn(read) ? "used" : "passed on";
}

/** `Object.assign({}, args.environment)`, `{ ...structuredClone(args.nodejs), … }` */
const isPassedToBuiltIn = ({ before, after }: Read): boolean =>
  /\bObject\.(assign|entries|getPrototypeOf|keys|values)\([^()]*$/.test(before) ||
  (before.endsWith("...structuredClone(") && /^\)(,|]| }|$)/.test(after));

/** The key of a destructuring that is at the column, such as `link,` or `link = `. */
function findKeyAtColumn(name: string, { text, column }: CallingLine): string | undefined {
  const keys = text.matchAll(new RegExp(`(?<=[{,] |^ +)${name}(: [\\w$]+)?( = |,| }|$)`, "g"));
  return [...keys].find(({ index, 0: key }) => index < column && column <= index + key.length)?.[0];
}

/**
 * Finds each `OBJECT.name`, `OBJECT?.name` and `OBJECT["name"]` that is not the target of a plain
 * assignment.
 */
function findReads(name: string, text: string): Read[] {
  const pattern = `((?:[\\w$]+\\??\\.)*?[\\w$]*)\\??(?:(?<!\\.)\\.${name}\\b|\\["${name}"\\])(?! = )`;
  return Array.from(text.matchAll(new RegExp(pattern, "g")), ({ index, 0: read, 1: object }) => {
    const end = index + read.length;
    return { object: object ?? "", before: text.slice(0, index), after: text.slice(end), end };
  });
}

/**
 * The read is followed by `?`, `??`, `||`, `&&` or a comparison, or is negated, or is the whole
 * condition of an `if`.
 */
const isTested = ({ before, after }: Read): boolean =>
  /^\s*(\?(?!\.)|\|\||&&|[!=]=)/.test(after) ||
  (before.endsWith("!") && !/^[.[]/.test(after)) ||
  (before.endsWith("if (") && after.startsWith(")"));
