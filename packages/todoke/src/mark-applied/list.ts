// Turns the file that a user gives to `todoke mark-applied` into event ids. If an id is wrong, the
// real event is not marked, and is applied a second time. So a value that may be damaged is
// refused, and never repaired.
import { findEventIdFault } from "@todoke/core/definition/event-id";
import { UsageError } from "@todoke/local/base/usage-error";
import { findLineNumber } from "@todoke/local/commands/text-file";
import { type Cell, Doubt, LineFault, quoteForMessage } from "./cell.ts";
import { parseJsonCells } from "./json.ts";
import { parseTableCells } from "./table.ts";

export interface ListOptions {
  readonly column?: string | undefined;
  /** Goes before each id. */
  readonly prefix?: string | undefined;
  /** Accepts values that look damaged. In a plain list, each whole line is then an id. */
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
    const cells = parseCells(text, options);
    if (cells.length === 0) throw new UsageError(`${name} has no ids. Check the export.`);
    const idsWithRepeats = cells.map((cell) => toId(cell, options));
    if (!options.exact) refuseRounded(cells);
    const ids = [...new Set(idsWithRepeats)];
    return { ids, repeats: idsWithRepeats.length - ids.length };
  } catch (error) {
    if (!(error instanceof LineFault)) throw error;
    const caution = error instanceof Doubt ? describeExactCaution(text, options) : "";
    throw new UsageError(`${name}:${error.line}: ${error.message}${caution}. Nothing was marked.`);
  }
}

/**
 * A user who adds `--exact` for one id does not expect that it also keeps the spaces and quotes
 * around other ids.
 *
 * @returns a sentence that says so, or "" if the file has no such id
 */
function describeExactCaution(text: string, options: ListOptions): string {
  try {
    const changed = parseCells(text, { ...options, exact: true }).find((cell) =>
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

function parseCells(rawText: string, { column, exact }: ListOptions): Cell[] {
  // Files that were joined have a byte order mark each.
  const text = rawText.replace(/\r\n?/g, "\n").replace(/^\u{feff}/gmu, "");
  if (text.trimStart().startsWith("```")) {
    const line = findLineNumber(text, text.indexOf("```"));
    throw new LineFault(
      line,
      "this line begins a code block of Markdown. Remove both lines with ```",
    );
  }
  // A leading brace alone does not mean JSON: Windows writes a GUID in braces. JSON below a comment
  // counts, so that the error names the comment.
  if (/^\s*(\/\/.*\n\s*)*(\[|\{\s*["}])/.test(text)) return parseJsonCells(text, column);
  return parseTableCells(text, column, exact ?? false);
}

const EXPORT_AGAIN = "Export the list again, and do not open it in a spreadsheet";

const DOUBTS: readonly (readonly [RegExp, string])[] = [
  // This must not match `123e4567`, which is hexadecimal.
  [
    /^-?\d([.,]\d+e[+-]?|e[+-])\d+$/i,
    `is a number that a spreadsheet has rounded. ${EXPORT_AGAIN}`,
  ],
  [/^-?(\d{1,3}([,.']\d{3})+|\d+[.,]0+)$/, `is a formatted number. ${EXPORT_AGAIN}`],
  [
    /^(#+|#[A-Z/0]+[!?]|#N\/A)$|^[=']/,
    `is a spreadsheet's formula, mark or error. ${EXPORT_AGAIN}`,
  ],
  [/^(null|none|nan|n\/a|\\N|-)$/i, "stands for a missing value. Fix or remove the line"],
  [/^((sub)?totals?|sum|合計|小計|総計|計):?$/i, "labels a row of totals. Remove the line"],
  [/(…|\.\.\.)$/, "was shortened for display. Export the whole ids"],
  [/^[“”‘’"]|\\/, "has a quote or an escape. Remove it"],
  [/[\p{Cf}\u{fffd}]/u, "has an invisible or damaged character. Remove it"],
  [/[！-～]/, "has full-width letters or digits. Write them as the producer does"],
  [/\s/, "has a space, so it may be a title, a note or another column. Check the line"],
];

function toId({ line, text }: Cell, { prefix = "", exact }: ListOptions): string {
  const value = exact ? text : text.trim();
  if (value === "") throw new LineFault(line, "the id is empty. Fix or remove the line");
  const doubt = exact ? undefined : findDoubt(value, prefix);
  if (doubt !== undefined) {
    throw new Doubt(line, `${quoteForMessage(value)} ${doubt}. If it is the id, add --exact`);
  }
  const fault = findEventIdFault(value) ?? findEventIdFault(prefix + value);
  if (fault !== undefined)
    throw new LineFault(line, `${quoteForMessage(value)} is not valid. ${fault}`);
  return prefix + value;
}

function findDoubt(value: string, prefix: string): string | undefined {
  if (prefix !== "" && value.startsWith(prefix)) return "has the prefix already. Omit --prefix";
  return DOUBTS.find(([pattern]) => pattern.test(value))?.[1];
}

/**
 * A spreadsheet keeps 15 digits of a number, and writes zeros for the rest. But one real id in ten
 * also ends in a zero. So the file is refused only if all long numbers look rounded, and there are
 * at least three such zeros in total.
 */
function refuseRounded(cells: readonly Cell[]): void {
  const long = cells.filter(({ text }) => /^[1-9]\d{15,}$/.test(text.trim()));
  const digitsAfter15 = long.map(({ text }) => text.trim().slice(15)).join("");
  const [first] = long;
  if (first === undefined || digitsAfter15.length < 3 || /[1-9]/.test(digitsAfter15)) return;
  throw new Doubt(
    first.line,
    `${quoteForMessage(first.text.trim())} and every other long number has only zeros after 15 digits, so a spreadsheet has rounded them. ${EXPORT_AGAIN}. If these are the ids, add --exact`,
  );
}
