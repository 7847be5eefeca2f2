// For `todoke mark-applied`: finds the event ids in a plain list, in CSV or TSV, or in a table as
// psql or mysql prints it. A printed table is tried first. Otherwise the text is CSV if the user
// has named a column, and else a plain list.
//
// A line that may be misread is refused with a `LineFault`.
import { CsvError, type Options, parse } from "csv-parse/sync";
import { type Cell, Doubt, LineFault, quoteForMessage, type Row } from "./cell.ts";
import { isClientText, type PrintedTable, parsePrintedTables } from "./printed.ts";

const FORMATS: readonly Options[] = [",", "\t", ";", "|"].map((delimiter) => ({ delimiter }));
/** The header is looked for in this many lines, because a title can stand above it. */
const HEADER_LINES = 20;

const NAME_THE_COLUMN = "Name the one with the ids, as in its header: --column NAME";
const AS_JSON = "If it is an id, write the list as a JSON array";

/**
 * @param column the name in the header. Without it, the text must have one column.
 * @param exact in a plain list, each whole line is an id
 * @throws LineFault
 */
export function parseTableCells(text: string, column: string | undefined, exact: boolean): Cell[] {
  const tables = parsePrintedTables(text, HEADER_LINES);
  if (tables) return tables.flatMap((table) => selectPrintedCells(table, column));

  const lines = text.split("\n");
  if (lines.every((line) => line.trim() === "")) return [];
  const cells = column === undefined ? parseListCells(lines, exact) : parseCsvCells(lines, column);
  const stray = cells.find((cell) => isClientText(cell.text));
  if (stray) {
    throw new LineFault(
      stray.line,
      `${quoteForMessage(stray.text.trim())} is a line of psql or mysql. Check that the list is complete, and remove the line. ${AS_JSON}`,
    );
  }
  return cells;
}

function selectPrintedCells({ header, rows }: PrintedTable, column: string | undefined): Cell[] {
  const top = header ?? rows[0];
  if (top === undefined) return [];
  if (column !== undefined) return selectColumn(top, header ? rows : rows.slice(1), column);
  if (top.values.length > 1) throw new LineFault(top.line, describeSeveralColumns(top.values));
  return rows.map(({ line, values: [text = ""] }) => ({ line, text }));
}

const describeSeveralColumns = (names: readonly string[]): string =>
  `this line has several columns: ${names.map(quoteForMessage).join(", ")}. ${NAME_THE_COLUMN}`;

function parseListCells(lines: readonly string[], exact: boolean): Cell[] {
  const cells = exact ? parseWholeLines(lines) : parseSingleValues(lines);
  const [first, ...others] = cells;
  // With --exact, a header of one column is accepted: it only adds one wrong id. A header of
  // several columns is still refused, because then no whole line is an id.
  if (
    first &&
    (!exact || /[,;|\t]/.test(first.text)) &&
    looksLikeHeader(first.text.trim(), others)
  ) {
    throw new LineFault(
      first.line,
      `${quoteForMessage(first.text.trim())} looks like a header. If it is, name it with --column. ${AS_JSON}`,
    );
  }
  return cells;
}

/** A header has no digit. It also ends in "id", or each of the other lines has a digit. */
const looksLikeHeader = (text: string, others: readonly Cell[]): boolean =>
  !/\d/.test(text) &&
  (/id$/i.test(text) || (others.length > 0 && others.every((cell) => /\d/.test(cell.text))));

function parseWholeLines(lines: readonly string[]): Cell[] {
  // `psql -Ax` prints the column's name before each id, and an empty line after it.
  if (/^\w*id\|/i.test(lines[0] ?? "") && lines[1] === "") {
    throw new LineFault(1, `this is psql's expanded display. Use --csv. ${AS_JSON}`);
  }
  const cells = lines.flatMap((text, index) => (text.trim() ? { line: index + 1, text } : []));
  const rows = looksLikeHeader(cells[0]?.text ?? "", cells.slice(1)) ? cells.slice(1) : cells;
  const padded = rows.find(({ text }) => text !== text.trim());
  // `psql -t` begins each line with a space, and a column of the type char(n) fills each to one length.
  const isAligned =
    cells.every(({ text }) => text.startsWith(" ")) ||
    (rows.length > 1 && rows.every(({ text }) => text.length === padded?.text.length));
  if (padded && isAligned) {
    throw new LineFault(
      padded.line,
      `${quoteForMessage(padded.text)} is padded with spaces. Remove them, or export with psql --csv. ${AS_JSON}`,
    );
  }
  return cells;
}

function parseSingleValues(lines: readonly string[]): Cell[] {
  const exactAdvice = "If the whole line is an id, add --exact";
  const firstLineIndex = lines.findIndex((line) => line.trim() !== "");
  const names = parseHeaderCandidates(lines, firstLineIndex)[0]?.names ?? [];
  if (names.filter(Boolean).length > 1) {
    throw new Doubt(firstLineIndex + 1, `${describeSeveralColumns(names)}. ${exactAdvice}`);
  }
  return parseRows(lines, 0, { delimiter: "," }).map(({ line, values: [text = "", ...others] }) => {
    if (others.some((value) => value.trim() !== "") || /[;|\t]/.test(text.trim())) {
      throw new Doubt(line, `this line has several columns. ${NAME_THE_COLUMN}. ${exactAdvice}`);
    }
    return { line, text };
  });
}

function parseCsvCells(lines: readonly string[], column: string): Cell[] {
  const headers = lines.slice(0, HEADER_LINES).flatMap((_, at) => parseHeaderCandidates(lines, at));
  const header = headers.find(({ names }) => names.some(isNamed(column)));
  if (header === undefined) {
    const [widest] = headers.toSorted((a, b) => b.names.length - a.names.length);
    throw createNoColumnFault(column, { line: (widest?.at ?? 0) + 1, values: widest?.names ?? [] });
  }
  const { names, format, at } = header;
  const above = headers.filter((candidate) => candidate.at < at && candidate.format === format);
  const row = above.find((candidate) => looksLikeRow(candidate.names, names, column));
  if (row) {
    throw new LineFault(
      row.at + 1,
      `this line looks like a row, but the header is below it, on line ${at + 1}. Move the header to the top. If this is a title, remove it`,
    );
  }
  // The header is left out wherever it stands: files that were joined repeat it.
  const rows = parseRows(lines, at, format).filter(
    ({ values }) => !names.every((name, place) => name === (values[place] ?? "").trim()),
  );
  return selectColumn({ line: at + 1, values: names }, rows, column);
}

/**
 * Whether a line above the header is a row, and not a title. `sort` moves the header between the
 * rows, and those above it must not be skipped. A row has enough columns, and an id without spaces.
 * Also, none of its values is empty, or its id has a digit. Excel's line `sep=,` is no row.
 */
function looksLikeRow(values: readonly string[], names: readonly string[], column: string) {
  const id = values[names.findIndex(isNamed(column))] ?? "";
  const isFull = values.length === names.length && values.every(Boolean);
  return (
    values.length >= countColumns(names) &&
    /^\S+$/.test(id) &&
    (isFull || /\d/.test(id)) &&
    id !== "sep="
  );
}

const isNamed = (column: string) => (name: string) =>
  name.toLowerCase() === column.trim().toLowerCase();

/** Leaves out the empty columns at the end, which a spreadsheet can add. */
const countColumns = (names: readonly string[]): number => names.findLastIndex(Boolean) + 1;

const createNoColumnFault = (column: string, { line, values }: Row) =>
  new LineFault(
    line,
    `there is no column ${quoteForMessage(column)}. This line has: ${values.map(quoteForMessage).join(", ") || "nothing"}. Correct --column, or add a header`,
  );

function selectColumn(header: Row, rows: readonly Row[], column: string): Cell[] {
  const names = header.values;
  const index = names.findIndex(isNamed(column));
  if (index < 0) throw createNoColumnFault(column, header);
  if (names.filter(isNamed(column)).length > 1) {
    throw new LineFault(
      header.line,
      `two columns are named ${quoteForMessage(column)}. Rename one`,
    );
  }
  const width = countColumns(names);
  return rows.map(({ line, values }) => {
    // A delimiter inside a value moves the later values into other columns.
    if (values.length < width || values.slice(names.length).some((value) => value.trim())) {
      throw new LineFault(
        line,
        `the header has ${names.length} columns, and this line has ${values.length}. Fix the line, or export only the ids`,
      );
    }
    return { line, text: values[index] ?? "" };
  });
}

/**
 * The ways to read the line with the index `at` as a header, one for each delimiter. The one with
 * the most columns comes first.
 */
function parseHeaderCandidates(lines: readonly string[], at: number) {
  if (!lines[at]?.trim()) return [];
  // A quoted name can have a line break.
  const start = lines.slice(at, at + HEADER_LINES).join("\n");
  const headers = FORMATS.flatMap((format) => {
    try {
      const [values = []] = parse(start, { ...toParserOptions(format), to: 1 });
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
const toParserOptions = (format: Options): Options => ({
  ...format,
  record_delimiter: "\n",
  relax_column_count: true,
  // Trimming allows `"a", "b"`. It is off for TSV, where it would treat a tab between two values as
  // a space.
  trim: format.delimiter !== "\t",
});

/** The rows that are not empty, from the line with the index `from` on. */
function parseRows(lines: readonly string[], from: number, format: Options) {
  const rows: Row[] = [];
  let line = from + 1;
  try {
    parse(lines.slice(from).join("\n"), {
      ...toParserOptions(format),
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
