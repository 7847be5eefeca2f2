// From a user's file to event ids. A wrong id marks nothing useful, and its event is applied a second
// time. So a value that may be damaged is refused, and never repaired.
import { eventIdFault } from "@todoke/core/definition/event-id";
import { UsageError } from "@todoke/local/base/usage-error";
import { type Cell, Doubt, LineFault, quoted } from "./cell.ts";
import { cellsOfJson } from "./json.ts";
import { cellsOfTable } from "./table.ts";

export interface ListOptions {
  readonly column?: string | undefined;
  /** Goes before each id. */
  readonly prefix?: string | undefined;
  /** Values that look damaged are ids too. In a plain list, so is each whole line. */
  readonly exact?: boolean | undefined;
}

export interface IdList {
  /** Each once, with the prefix, in the order of the file. */
  readonly ids: readonly string[];
  /** How many values repeat an earlier one. */
  readonly repeats: number;
}

/**
 * @param name of the file, for messages
 * @throws UsageError with the line and the cause
 */
export function parseList(text: string, name: string, options: ListOptions): IdList {
  try {
    const cells = cellsOf(text, options);
    if (cells.length === 0) throw new UsageError(`${name} has no ids. Check the export.`);
    const all = cells.map((cell) => toId(cell, options));
    if (!options.exact) refuseRounded(cells);
    const ids = [...new Set(all)];
    return { ids, repeats: all.length - ids.length };
  } catch (error) {
    if (!(error instanceof LineFault)) throw error;
    const caution = error instanceof Doubt ? cautionOf(text, options) : "";
    throw new UsageError(`${name}:${error.line}: ${error.message}${caution}. Nothing was marked.`);
  }
}

/** A user who adds `--exact` for one id does not expect that it changes others. */
function cautionOf(text: string, options: ListOptions): string {
  try {
    const changed = cellsOf(text, { ...options, exact: true }).find((cell) =>
      /^\s|\s$|^".*"$/.test(cell.text),
    );
    return changed
      ? `. But --exact keeps the spaces and quotes around an id, as on line ${changed.line}. Remove them first`
      : "";
  } catch (error) {
    // With --exact, the command will refuse the file and say why.
    if (error instanceof LineFault) return "";
    throw error;
  }
}

function cellsOf(given: string, { column, exact }: ListOptions): Cell[] {
  // Files that were joined have a byte order mark each.
  const text = given.replace(/\r\n?/g, "\n").replace(/^\u{feff}/gmu, "");
  // Not every brace: Windows writes a GUID in braces.
  if (/^\s*(\[|\{\s*["}])/.test(text)) return cellsOfJson(text, column);
  return cellsOfTable(text, column, exact ?? false);
}

const AGAIN = "Export the list again, and do not open it in a spreadsheet";

const DOUBTS: readonly (readonly [RegExp, string])[] = [
  // Not `123e4567`, which is hexadecimal.
  [/^-?\d([.,]\d+e[+-]?|e[+-])\d+$/i, `is a number that a spreadsheet has rounded. ${AGAIN}`],
  [/^-?(\d{1,3}([,.']\d{3})+|\d+[.,]0+)$/, `is a formatted number. ${AGAIN}`],
  [/^(#+|#[A-Z/0]+[!?]|#N\/A)$|^[=']/, `is a spreadsheet's formula, mark or error. ${AGAIN}`],
  [/^(null|none|nan|n\/a|\\N|-)$/i, "stands for a missing value. Fix or remove the line"],
  [/(…|\.\.\.)$/, "was shortened for display. Export the whole ids"],
  [/^[“”‘’"]|\\/, "has a quote or an escape. Remove it"],
  [/[\p{Cf}\u{fffd}]/u, "has an invisible or damaged character. Remove it"],
  [/[！-～]/, "has full-width letters or digits. Write them as the producer does"],
  [/\s/, "has a space, so it may be a title, a note or another column. Check the line"],
];

function toId({ line, text }: Cell, { prefix = "", exact }: ListOptions): string {
  const value = exact ? text : text.trim();
  if (value === "") throw new LineFault(line, "the id is empty. Fix or remove the line");
  const doubt = exact ? undefined : doubtOf(value, prefix);
  if (doubt !== undefined) {
    throw new Doubt(line, `${quoted(value)} ${doubt}. If it is the id, add --exact`);
  }
  const fault = eventIdFault(value) ?? eventIdFault(prefix + value);
  if (fault !== undefined) throw new LineFault(line, `${quoted(value)} is not valid. ${fault}`);
  return prefix + value;
}

function doubtOf(value: string, prefix: string): string | undefined {
  if (prefix !== "" && value.startsWith(prefix)) return "has the prefix already. Omit --prefix";
  return DOUBTS.find(([pattern]) => pattern.test(value))?.[1];
}

/**
 * A spreadsheet keeps 15 digits of a number, and writes zeros for the rest. One real id of ten ends
 * in a zero too. So all long numbers must look rounded, with at least three such zeros in the file.
 */
function refuseRounded(cells: readonly Cell[]): void {
  const long = cells.filter(({ text }) => /^[1-9]\d{15,}$/.test(text.trim()));
  const ends = long.map(({ text }) => text.trim().slice(15)).join("");
  const [first] = long;
  if (first === undefined || ends.length < 3 || /[1-9]/.test(ends)) return;
  throw new Doubt(
    first.line,
    `${quoted(first.text.trim())} and every other long number has only zeros after 15 digits, so a spreadsheet has rounded them. ${AGAIN}. If these are the ids, add --exact`,
  );
}
