// For `todoke mark-applied`: parses the tables that psql and mysql print. Only their rows hold ids.
// A table that is cut off is refused.
//
// The text is split into sections at each footer, such as `(3 rows)`. A rule is a line of dashes. A
// section has a table with a rule below its header, a table without a rule, or tables in frames.
// The footer's count must match the rows of the table before it.
import { LineFault, quoteForMessage, type Row } from "./cell.ts";

/** `-----+-----`, below a header or around a table. */
const RULE = /^\s*[+|]?-{3,}[-+|]*\s*$/;
/** `(3 rows)` in psql's languages, and mysql's `3 rows in set (0.01 sec)` or `Empty set`. */
const FOOTER = /^\s*(?:\((\d+)\s?\p{L}[\p{L}\s]*\)\s*$|(\d+)\srows?\sin\sset\b|Empty\sset\b)/u;
/** What the clients print around a result. */
const CHATTER = [
  /^(Time|時間): [\d.,]+ ?(ms|ミリ秒)/,
  /^(Timing|Pager usage|Output format|Border style|Line style|Tuples only) is /,
  /^(SET|BEGIN|COMMIT|ROLLBACK|Bye|Database changed)\s*$/,
  /^(mysql: \[Warning\]|mysql>|MariaDB \[.*\]>|[\w-]+[=-]\*?[#>](\s|$))/,
];
const ERROR = /^(psql:|(ERROR|FATAL)(:| \d))/;
/** One field on each line: psql's `\x` and mysql's `\G`. */
const EXPANDED = /^[+┌]?[-─]\[ \p{L}+ \d+ \]|^\* Record \d+\s*$|^\*{3,} \d+\. row \*{3,}/u;

const EXPORT_AGAIN = "Export the list again, with psql --csv or mysql --batch";

const isChatter = (text: string): boolean => CHATTER.some((pattern) => pattern.test(text));
const isBlank = (text: string): boolean => text.trim() === "" || isChatter(text);

/** Whether psql or mysql prints this text beside the rows. */
export const isClientText = (text: string): boolean =>
  isChatter(text) || [RULE, FOOTER, ERROR].some((pattern) => pattern.test(text));

interface Line {
  /** Counts from 1. */
  readonly line: number;
  readonly text: string;
}

export interface PrintedTable {
  /** Missing with mysql's `--skip-column-names`. */
  readonly header: Row | undefined;
  readonly rows: readonly Row[];
}

/**
 * @param headerLines the first rule must be within this many lines. A later one may be part of a
 * value in a CSV file.
 * @returns one table for each query, or undefined if the text is not printed that way
 * @throws LineFault
 */
export function parsePrintedTables(text: string, headerLines: number): PrintedTable[] | undefined {
  const lines = withAsciiBorders(text)
    .split("\n")
    .map((lineText, index) => ({ line: index + 1, text: lineText }));
  const expanded = lines.find((line) => EXPANDED.test(line.text));
  if (expanded) {
    const display = expanded.text.startsWith("***") ? "mysql's vertical" : "psql's expanded";
    throw new LineFault(expanded.line, `this is ${display} display. ${EXPORT_AGAIN}`);
  }
  const nonBlankLines = lines.filter((line) => !isBlank(line.text));
  const hasRule = nonBlankLines.slice(0, headerLines).some((line) => RULE.test(line.text));
  if (!hasRule && !FOOTER.test(nonBlankLines.at(-1)?.text ?? "")) return undefined;
  const error = lines.find((line) => ERROR.test(line.text));
  if (error)
    throw new LineFault(
      error.line,
      `the query has failed: ${quoteForMessage(error.text)}. ${EXPORT_AGAIN}`,
    );
  const coloured = lines.find((line) => line.text.includes("\u001b["));
  if (coloured)
    throw new LineFault(coloured.line, `this line has a terminal's codes. ${EXPORT_AGAIN}`);

  const tables: PrintedTable[] = [];
  let section: Line[] = [];
  for (const line of lines) {
    // Inside a table, a line that looks like the client's chatter can be an id, so it is kept. The
    // footer's count shows whether that was right.
    if (line.text.trim() === "" || (section.length === 0 && isChatter(line.text))) continue;
    const footer = FOOTER.exec(line.text);
    if (footer === null) {
      section.push(line);
      continue;
    }
    const sectionTables = parseSection(section, true);
    assertCount(sectionTables.at(-1)?.rows.length ?? 0, Number(footer[1] ?? footer[2] ?? 0), line);
    tables.push(...sectionTables);
    section = [];
  }
  const tablesWithoutFooter = parseSection(section, false);
  // psql can be told to print no footers, but then no table has one. Here an earlier table had a
  // footer. So the last one needs one too, unless it ends with the border of its frame.
  if (
    tables.length > 0 &&
    tablesWithoutFooter.length > 0 &&
    !RULE.test(section.at(-1)?.text ?? "")
  ) {
    throw new LineFault(
      section.at(-1)?.line ?? 1,
      `the last table ends without a footer, so it may be cut off. ${EXPORT_AGAIN}`,
    );
  }
  return [...tables, ...tablesWithoutFooter];
}

/** For psql's `linestyle unicode`. U+2500 to U+256C are the characters that draw boxes. */
const withAsciiBorders = (text: string): string =>
  /^[\u2500-\u256c]{3}/m.test(text)
    ? text
        .replace(/^[\u2500-\u256c]{3,}$/gm, (rule) =>
          rule.replace(/[─═]/g, "-").replace(/[^-]/g, "+"),
        )
        .replace(/[│║]/g, "|")
    : text;

function assertCount(actual: number, stated: number, { line, text }: Line): void {
  if (actual === stated) return;
  const cause =
    actual < stated
      ? "The list is cut off, or an id is NULL"
      : "A value has a line break, or lines were added";
  throw new LineFault(
    line,
    `the footer says ${quoteForMessage(text.trim())}, but the table has ${actual}. ${cause}. ${EXPORT_AGAIN}`,
  );
}

/** @param lines those before a footer, or after the last one */
function parseSection(lines: readonly Line[], hasFooter: boolean): PrintedTable[] {
  const ruleIndex = lines.findIndex(({ text }) => RULE.test(text));
  const [first, rule] = [lines[0], lines[ruleIndex]];
  if (first === undefined) return [];
  // psql -A has no rule, and -F chooses its delimiter.
  if (rule === undefined && hasFooter)
    return [toTable(first, lines.slice(1), ["|", "\t", ",", ";"])];
  if (rule === undefined) throw createOutsideTableFault(first);
  if (rule.text.trim().startsWith("+")) return parseFramedTables(lines, ruleIndex);

  const header = lines[ruleIndex - 1];
  if (header === undefined)
    throw new LineFault(rule.line, `the header is missing. ${EXPORT_AGAIN}`);
  assertTitle(lines.slice(0, ruleIndex - 1));
  // If the header is indented, each row is too. So a line such as `COMMIT` is no id.
  const isIndented = header.text.startsWith(" ");
  const rows = lines.slice(ruleIndex + 1).filter(({ text }) => !(isIndented && isChatter(text)));
  const secondRule = rows.find(({ text }) => RULE.test(text));
  if (secondRule) throw createOutsideTableFault(secondRule);
  return [toTable(header, rows)];
}

/**
 * Parses mysql's tables, and psql's with `border 2`. Without a footer, the last rule shows that a
 * table is complete.
 */
function parseFramedTables(lines: readonly Line[], firstRule: number): PrintedTable[] {
  assertTitle(lines.slice(0, firstRule));
  const tables: PrintedTable[] = [];
  /**
   * For the table that is being read: the lines after each of its rules. A whole table is
   * `[header, rows, []]`, or `[rows, []]` without a header. The empty part follows its last border.
   */
  let parts: Line[][] = [];
  const closeTable = () => {
    const [top = [], body] = parts.slice(0, -1);
    // A single line is taken as a header, also if no rows follow it.
    const hasHeader = top.length === 1;
    if (parts.length > 3 || (body && !hasHeader))
      throw createOutsideTableFault(top[0] ?? lines[firstRule]);
    tables.push(hasHeader ? toTable(top[0], body ?? []) : toTable(undefined, top));
    parts = [];
  };
  for (const line of lines.slice(firstRule)) {
    const isAfterRule = parts.length > 1 && parts.at(-1)?.length === 0;
    if (RULE.test(line.text)) {
      // Two rules in a row: the next table begins.
      if (isAfterRule) closeTable();
      parts.push([]);
    } else if (line.text.trim().startsWith("|")) parts.at(-1)?.push(line);
    else if (!isChatter(line.text)) throw createOutsideTableFault(line);
  }
  // The table is cut off if it has only its first border, or if a line follows its last rule.
  const lineWithoutBorder = parts.length < 2 ? lines.at(-1) : parts.at(-1)?.at(-1);
  if (lineWithoutBorder) {
    throw new LineFault(
      lineWithoutBorder.line,
      `the table has no last border, so it is cut off. ${EXPORT_AGAIN}`,
    );
  }
  closeTable();
  return tables;
}

/**
 * Checks the lines above a table: each must be a title, which has several words. Any other line may
 * be an id, or a row whose header is cut off.
 */
function assertTitle(lines: readonly Line[]): void {
  const other = lines.find(({ text }) => !/\S\s+\S/.test(text) || text.includes("|"));
  if (other) throw createOutsideTableFault(other);
}

const createOutsideTableFault = ({ line, text }: Line = { line: 1, text: "" }) =>
  new LineFault(
    line,
    `${quoteForMessage(text.trim())} is not in a whole table, so the list is cut off or was edited. ${EXPORT_AGAIN}`,
  );

/** A printed table has no quoting: a quote in it is part of the value. */
function toTable(
  header: Line | undefined,
  rows: readonly Line[],
  delimiters = ["|"],
): PrintedTable {
  const first = (header ?? rows[0])?.text.trim() ?? "";
  const stripBorders = (text: string) =>
    first.startsWith("|") ? text.trim().replace(/^\||\|$/g, "") : text;
  // With one column, a delimiter is part of the id, as in `auth0|1`.
  const delimiter = delimiters.find((candidate) => stripBorders(first).includes(candidate));
  const toRow = ({ line, text }: Line): Row => {
    const values =
      delimiter === undefined ? [stripBorders(text)] : stripBorders(text).split(delimiter);
    return { line, values: values.map((value) => value.trim()) };
  };
  return { header: header && toRow(header), rows: rows.map(toRow) };
}
