// Classifies what a line of the bundled sst.config.ts does with an argument that it reads.
// missing-args.ts uses that to give the line either undefined or an empty value.
import type { CallingLine } from "./calling-line.ts";

/**
 * - `tested`: `args.link ??= …`, `!args.link`, `args.link === …`, `{ link = … }`
 * - `used`: `...args.link`, `args.link.length`, `Object.keys(args.link)`. No default can follow.
 * - `passed on`: `const { link } = args`, `merge(args.link, more)`, `args.link?.map(…)`
 */
export type Use = "tested" | "used" | "passed on";

/** The text around one `OBJECT.name`. */
interface Read {
  readonly object: string;
  readonly before: string;
  readonly after: string;
  readonly end: number;
}

export function classifyArgUse(name: string, line: CallingLine): Use {
  const key = findKeyAtColumn(name, line);
  if (key !== undefined) return key.endsWith(" = ") ? "tested" : "passed on";
  const reads = findReads(name, line.text);
  // The column is that of the read, of its statement, or of a `??=` behind it.
  const read = reads.find(({ end }) => end + 2 >= line.column);
  if (read === undefined) {
    const hasDefault = new RegExp(`[{,] ${name}(: [\\w$]+)? = `).test(line.text);
    return hasDefault || reads.some(isTested) ? "tested" : "passed on";
  }
  if (isTested(read)) return "tested";
  // These methods do not return undefined for an empty value, so `args.link?.map(…) ?? [mine]`
  // loses its default.
  if (/^\?\.(apply|concat|filter|flat|flatMap|map|reduce|slice|to[A-Z]\w+)\(/.test(read.after))
    return "passed on";
  if (/^(\?\.|[.[])/.test(read.after) || /(\.\.\.| of | in )$/.test(read.before)) return "used";
  // As in `Array.isArray(args.link) ? … : args.link ?? [mine]`. A test of another object does not
  // count: `Object.assign(args.environment, config.environment ?? {})`.
  if (reads.some((other) => other.object === read.object && isTested(other))) return "tested";
  return isForBuiltIn(read) ? "used" : "passed on";
}

/** `Object.assign({}, args.environment)`, `{ ...structuredClone(args.nodejs), … }` */
const isForBuiltIn = ({ before, after }: Read): boolean =>
  /\bObject\.(assign|entries|getPrototypeOf|keys|values)\([^()]*$/.test(before) ||
  (before.endsWith("...structuredClone(") && /^\)(,|]| }|$)/.test(after));

/** The key of a destructuring that is at the column, such as `link,` or `link = `. */
function findKeyAtColumn(name: string, { text, column }: CallingLine): string | undefined {
  const keys = text.matchAll(new RegExp(`(?<=[{,] |^ +)${name}(: [\\w$]+)?( = |,| }|$)`, "g"));
  return [...keys].find(({ index, 0: key }) => index < column && column <= index + key.length)?.[0];
}

function findReads(name: string, text: string): Read[] {
  const pattern = `((?:[\\w$]+\\??\\.)*?[\\w$]*)\\??(?:(?<!\\.)\\.${name}\\b|\\["${name}"\\])(?! = )`;
  return Array.from(text.matchAll(new RegExp(pattern, "g")), ({ index, 0: read, 1: object }) => {
    const end = index + read.length;
    return { object: object ?? "", before: text.slice(0, index), after: text.slice(end), end };
  });
}

const isTested = ({ before, after }: Read): boolean =>
  /^\s*(\?(?!\.)|\|\||&&|[!=]=)/.test(after) ||
  (before.endsWith("!") && !/^[.[]/.test(after)) ||
  (before.endsWith("if (") && after.startsWith(")"));
