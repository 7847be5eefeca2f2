// Finds the ids in a text of lines: a plain list, CSV, TSV, or a table as psql or mysql prints it.
import { CsvError, type Options, parse } from "csv-parse/sync";
import { type Cell, LineFault, quoted } from "./cell.ts";

const DELIMITERS = [",", "\t", ";", "|"];
/** A title can stand above the header. */
const HEADER_LINES = 20;
/** `-----+-----`, below the header of a printed table. */
const RULE = /^[+|]?-{3,}[-+|]*\s*$/;
/** `(3 rows)` or `(3 行)`, and mysql's `3 rows in set (0.01 sec)`. */
const FOOTER = /^(\(\d+ ?\p{L}+\)|\d+ rows? in set.*)\s*$/u;

/**
 * @param column the name in the header. Without it, the text must have one column.
 * @throws LineFault
 */
export function cellsOfTable(text: string, column: string | undefined): Cell[] {
  const all = withAsciiBorders(text).split("\n");
  const record = all.findIndex((line) => line.startsWith("-[ RECORD"));
  if (record >= 0) throw new LineFault(record + 1, "this is psql's expanded display. Use --csv");
  // They become empty lines, so that the other lines keep their numbers.
  const lines = all.map((line) => (RULE.test(line) || FOOTER.test(line) ? "" : line));
  const isPrinted = all.slice(0, HEADER_LINES).some((line) => RULE.test(line));
  // A printed table has no quoting: a quote in it is part of the value.
  const formats: Options[] = isPrinted
    ? [{ delimiter: "|", quote: false }]
    : DELIMITERS.map((delimiter) => ({ delimiter }));
  const rows = isPrinted ? lines.map((line) => line.replace(/^\|(.*)\|\s*$/, "$1")) : lines;
  const first = rows.findIndex((line) => line.trim() !== "");
  if (first < 0) return [];
  if (column !== undefined) return cellsOfColumn(rows, column, formats);

  const names = headersIn(rows, first, formats)[0]?.names ?? [];
  if (names.filter(Boolean).length > 1) {
    throw new LineFault(
      first + 1,
      `this line has several columns: ${names.map(quoted).join(", ")}. Name the one with the ids, as in its header: --column NAME. If the whole line is an id, add --exact`,
    );
  }
  // psql prints the header above the rule, and mysql between two rules.
  const hasHeader = isPrinted && RULE.test(all[first + 1] ?? "") && first + 2 < all.length;
  if (hasHeader && names[0]) return cellsOfColumn(rows, names[0], formats);
  return cellsOfList(rows, formats[0] ?? {});
}

/** For psql's `linestyle unicode`. */
const withAsciiBorders = (text: string): string =>
  /^[┌├]?─{3}/m.test(text) ? text.replaceAll("│", "|").replace(/[─┌┬┐├┼┤└┴┘]/g, "-") : text;

function cellsOfList(lines: readonly string[], format: Options): Cell[] {
  const cells = rowsOf(lines, 0, format).map(({ line, values: [text = "", ...others] }) => {
    if (others.some((value) => value.trim() !== "") || /[;|\t]/.test(text.trim())) {
      throw new LineFault(
        line,
        "this line has several columns. Name the one with the ids, as in its header: --column NAME. If the whole line is an id, add --exact",
      );
    }
    return { line, text };
  });
  const [first, ...others] = cells;
  if (first && looksLikeHeader(first.text.trim(), others)) {
    throw new LineFault(
      first.line,
      `${quoted(first.text.trim())} looks like a header. If it is, name it with --column. If it is an id, add --exact`,
    );
  }
  return cells;
}

const looksLikeHeader = (text: string, others: readonly Cell[]): boolean =>
  !/\d/.test(text) &&
  (/id$/i.test(text) || (others.length > 0 && others.every((one) => /\d/.test(one.text))));

function cellsOfColumn(lines: readonly string[], column: string, formats: Options[]): Cell[] {
  const headers = lines.slice(0, HEADER_LINES).flatMap((_, at) => headersIn(lines, at, formats));
  const isColumn = (name: string) => name.toLowerCase() === column.trim().toLowerCase();
  const header = headers.find(({ names }) => names.some(isColumn));
  if (header === undefined) {
    const [widest] = headers.toSorted((a, b) => b.names.length - a.names.length);
    throw new LineFault(
      (widest?.at ?? 0) + 1,
      `there is no column ${quoted(column)}. This line has: ${widest?.names.map(quoted).join(", ") ?? "nothing"}. Correct --column, or add a header`,
    );
  }
  const { names, format, at } = header;
  if (names.filter(isColumn).length > 1) {
    throw new LineFault(at + 1, `two columns are named ${quoted(column)}. Rename one`);
  }
  const index = names.findIndex(isColumn);
  const width = names.findLastIndex(Boolean) + 1;
  // The header is left out wherever it stands: files that were joined repeat it.
  return rowsOf(lines, at, format)
    .filter(({ values }) => !names.every((name, place) => name === (values[place] ?? "").trim()))
    .map(({ line, values }) => {
      // A delimiter inside a value moves the later values into other columns.
      if (values.length < width || values.slice(names.length).some((value) => value.trim())) {
        throw new LineFault(
          line,
          `the header has ${names.length} columns, and this line has ${values.length}. Fix the line, or export only the ids`,
        );
      }
      const text = values[index] ?? "";
      // A printed table fills its cells with spaces.
      return { line, text: format.quote === false ? text.trim() : text };
    });
}

/** The ways to read one line as a header. The one with the most columns comes first. */
function headersIn(lines: readonly string[], at: number, formats: readonly Options[]) {
  if (!lines[at]?.trim()) return [];
  // A quoted name can have a line break.
  const start = lines.slice(at, at + HEADER_LINES).join("\n");
  const headers = formats.flatMap((format) => {
    try {
      const [values = []] = parse(start, { ...optionsOf(format), to: 1 });
      return [{ at, format, names: values.map((value) => value.trim()) }];
    } catch (error) {
      // With a wrong delimiter, quotes stand in the middle of a value.
      if (error instanceof CsvError) return [];
      throw error;
    }
  });
  return headers.toSorted((a, b) => b.names.length - a.names.length);
}

/** Quotes are strict. Otherwise one stray quote could hide the ids of the next lines in a value. */
const optionsOf = (format: Options): Options => ({
  ...format,
  record_delimiter: "\n",
  relax_column_count: true,
  // For `"a", "b"`. It would take a tab between two values for a space.
  trim: format.delimiter !== "\t",
});

/** The rows that are not empty, from the line with the index `from` on. */
function rowsOf(lines: readonly string[], from: number, format: Options) {
  const rows: { line: number; values: string[] }[] = [];
  let line = from + 1;
  try {
    parse(lines.slice(from).join("\n"), {
      ...optionsOf(format),
      on_record(values, context) {
        if (values.some((value) => value.trim() !== "")) rows.push({ line, values });
        line = from + context.lines + 1;
        return null;
      },
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw new LineFault(
      line,
      "a quote is not closed, or stands inside a value. Fix the line, or export only the ids",
    );
  }
  return rows;
}
