// What a line of the bundled configuration does with an argument that it reads.
import type { CallingLine } from "./calling-line.ts";

/**
 * - `tested`: `args.link ??= …`, `!args.link`, `args.link === …`, `{ link = … }`
 * - `spread`: `...args.link`, `for (const one of args.link)`
 * - `property`: `args.link.length`, `args.link?.includes(db)`
 * - `variable`: `const all = args.link`, `const { link } = args`
 * - `other`: such as `merge(args.link, more)`
 */
export type Use = "tested" | "spread" | "property" | "variable" | "other";

/** The text around one `OBJECT.name`. */
interface Read {
  readonly object: string;
  readonly before: string;
  readonly after: string;
  readonly end: number;
}

export function useOf(name: string, line: CallingLine): Use {
  const key = keyAt(name, line);
  if (key !== undefined) return key.endsWith(" = ") ? "tested" : "variable";
  const reads = readsIn(name, line.text);
  // The column is that of the read, of its statement, or of a `??=` behind it.
  const own = reads.find(({ end }) => end + 2 >= line.column);
  if (own === undefined) {
    const hasDefault = new RegExp(`[{,] ${name}(: [\\w$]+)? = `).test(line.text);
    return hasDefault || reads.some(isTested) ? "tested" : "other";
  }
  if (isTested(own)) return "tested";
  if (/^(\?\.|[.[])/.test(own.after)) return "property";
  if (/(\.\.\.| of | in )$/.test(own.before)) return "spread";
  // As in `Array.isArray(args.link) ? … : args.link ?? [mine]`. A test of another object does not
  // count: `Object.assign(args.environment, config.environment ?? {})`.
  if (reads.some((one) => one.object === own.object && isTested(one))) return "tested";
  return own.before.endsWith("= ") && /^[;,]/.test(own.after) ? "variable" : "other";
}

/** The key of a destructuring that is at the column, such as `link,` or `link = `. */
function keyAt(name: string, { text, column }: CallingLine): string | undefined {
  const keys = text.matchAll(new RegExp(`(?<=[{,] |^ +)${name}(: [\\w$]+)?( = |,| }|$)`, "g"));
  return [...keys].find(({ index, 0: key }) => index < column && column <= index + key.length)?.[0];
}

function readsIn(name: string, text: string): Read[] {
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
