// What a line of the bundled configuration does with an argument that it reads.
import type { CallingLine } from "./calling-line.ts";

/**
 * - `spread`: `...args.link`
 * - `property`: `args.link.length`, `args.link?.includes(db)`
 * - `variable`: `const all = args.link`, `const { link } = args`
 * - `other`: such as `merge(args.link, more)`
 */
export type Use = "spread" | "property" | "variable" | "other";

const readOf = (name: string): string => `(?:\\.${name}\\b|\\["${name}"\\])`;

/** Finds `.link ??= …`, `.link || …`, `.link === …`, `.link ? …`, `!args.link`, `if (args.link)` and `{ link = … }`. */
export function isTested(name: string, line: CallingLine): boolean {
  const read = readOf(name);
  return isPartOf(name, line, [
    `${read}\\s*(\\?(?!\\.)|\\|\\||&&|[!=]=)`,
    `![\\w$?]+${read}(?![.[])`,
    `if \\([\\w$?]+${read}\\)`,
    `[{,] ${name}(: [\\w$]+)? = `,
  ]);
}

/** It only chooses whether to warn. It never changes the value that the line gets. */
export function useOf(name: string, line: CallingLine): Use {
  const read = readOf(name);
  if (isPartOf(name, line, [`${read}(\\?\\.|[.[])`])) return "property";
  if (isPartOf(name, line, [`\\.\\.\\.[\\w$?]+${read}`])) return "spread";
  const variables = [`= [\\w$?]+${read}[;,]`, `[{,] ${name}\\b[^{}]*\\} = `];
  return isPartOf(name, line, variables) ? "variable" : "other";
}

/** Whether the caller's read of the argument is inside a match of one of the patterns. */
function isPartOf(name: string, { text, column }: CallingLine, patterns: string[]): boolean {
  const spansOf = (pattern: string) =>
    [...text.matchAll(new RegExp(pattern, "g"))].map((match) => ({
      start: match.index,
      end: match.index + match[0].length,
    }));
  // The line may also test another object, as in `args.environment.A = config.environment ?? "a"`.
  // The column is that of the read or of its statement, so the next read is the caller's.
  const own = spansOf(`${readOf(name)}(?! = )`).find(({ end }) => end >= column);
  return spansOf(patterns.join("|")).some(
    ({ start, end }) => own === undefined || (start <= own.start && own.end <= end),
  );
}
