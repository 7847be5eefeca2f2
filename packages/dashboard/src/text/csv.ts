export type Cell = string | number | boolean | undefined;

/** Without this mark, Excel reads the file in the system's encoding and garbles Japanese. */
const BYTE_ORDER_MARK = "\uFEFF";

/** Texts that a spreadsheet would run as a formula, or convert to a number, date or boolean. */
const CONVERTED = [
  /^[^\p{L}]/u,
  /^(true|false)\s*$/i,
  /^(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[\s./-]*\d[\d\s,./:-]*$/i,
  /^([mtshr]|明治|大正|昭和|平成|令和)\d+[./年-]\d/i,
];

/** ISO 8601 times and UUIDs often begin with a digit, but no spreadsheet loses anything of them. */
const SAFE = /^(\d{4}-\d\d-\d\dT[\d:.]+Z|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12})$/;

function toField(cell: Cell): string {
  if (typeof cell !== "string") return String(cell ?? "");
  // Japanese Excel also converts full-width characters.
  const normalized = cell.normalize("NFKC");
  const wouldConvert = CONVERTED.some((pattern) => pattern.test(normalized)) && !SAFE.test(cell);
  // Quotes alone do not stop the conversion. `="…"` would, but holds only 255 characters.
  return `"${wouldConvert ? "'" : ""}${cell.replaceAll('"', '""')}"`;
}

/**
 * Writes RFC 4180 CSV for spreadsheets. A text that would not stay text gets an apostrophe in front.
 * So does a text that begins with one: removing one leading apostrophe restores every value.
 */
export const toCsv = (rows: readonly (readonly Cell[])[]): string =>
  BYTE_ORDER_MARK + rows.map((row) => `${row.map(toField).join(",")}\r\n`).join("");
