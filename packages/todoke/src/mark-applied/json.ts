// For `todoke mark-applied`: finds the event ids in JSON. That is an array, one value on each line,
// or the pages of an API's response.
import { isJsonObject, type Json, type JsonObject } from "@todoke/core/base/json";
import { findJsonValues } from "@todoke/local/commands/json-values";
import { type Cell, LineFault, quoteForMessage } from "./cell.ts";

/**
 * @param column a field of each object, or a path such as `data.id`
 * @throws LineFault
 */
export function parseJsonCells(text: string, column: string | undefined): Cell[] {
  const lineAt = createLineCounter(text);
  const spans = findJsonValues(text);
  if ("cause" in spans) {
    throw new LineFault(lineAt(spans.offset), `not valid JSON: ${spans.cause}. Fix the file`);
  }
  const values = spans.flatMap((span) =>
    (span.elements ?? [span]).map(({ start, end }) => ({
      line: lineAt(start),
      value: parseWithDigits(text.slice(start, end)),
      isTop: span.elements === undefined,
    })),
  );
  return values.flatMap(({ line, value, isTop }, index) => {
    const items = isTop ? findPageItems(value, column) : undefined;
    if (items === undefined) return { line, text: extractId(value, column, line) };
    const nextPageField = NEXT_PAGE_FIELDS.find((name) => findField(value, name));
    if (nextPageField !== undefined && index === values.length - 1) {
      throw new LineFault(
        line,
        `the last page has ${nextPageField}, so ids are missing. Export all pages`,
      );
    }
    return items.map((item) => ({ line, text: extractId(item, column, line) }));
  });
}

/**
 * The fields that say that another page follows: those of DynamoDB, the AWS CLI and Stripe, and the
 * usual names in other APIs.
 */
const NEXT_PAGE_FIELDS = [
  "LastEvaluatedKey",
  "NextToken",
  "has_more",
  "hasMore",
  "nextToken",
  "next_token",
  "nextCursor",
  "next_cursor",
  "nextPageToken",
  "next_page",
  "next",
  "links.next",
  "paging.next",
];

/**
 * Keeps each number as the text that the file has. Parsed to a number, 1.23E+15 would look like a
 * valid id.
 */
const parseWithDigits = (text: string): Json =>
  JSON.parse(text, (_, value: unknown, context?: { source: string }) =>
    typeof value === "number" ? context?.source : value,
  );

/** @returns the list in an object such as `{ "Items": [...], "Count": 2 }` */
function findPageItems(value: Json, column: string | undefined): readonly Json[] | undefined {
  if (!isJsonObject(value) || column === undefined) return undefined;
  const list = PAGE_FIELDS.map((name) => value[name]).find(Array.isArray);
  return findField(value, column) === undefined ? list : undefined;
}

/**
 * Only an array with one of these names makes an object a page. Otherwise an event that lacks its
 * id could be mistaken for a page of its order lines.
 */
const PAGE_FIELDS = ["Items", "data", "events", "rows"];

function extractId(value: Json, column: string | undefined, line: number): string {
  if (column === undefined && isJsonObject(value)) {
    throw new LineFault(
      line,
      `this object has ${formatFieldNames(value)}. Name the field with the id: --column NAME`,
    );
  }
  const field = column === undefined ? value : findField(value, column);
  if (field === undefined) {
    const has = isJsonObject(value) ? `It has ${formatFieldNames(value)}` : "It is not an object";
    throw new LineFault(
      line,
      `a value has no field ${quoteForMessage(column ?? "")}. ${has}. Correct --column or the file`,
    );
  }
  // DynamoDB writes a value as `{ "S": "text" }` or `{ "N": "1" }`.
  const id = isJsonObject(field) ? (field.S ?? field.N) : field;
  if (typeof id === "string") return id;
  throw new LineFault(line, "the id is not a text or a number. Correct --column or the file");
}

function findField(value: Json | undefined, path: string): Json | undefined {
  if (!isJsonObject(value)) return undefined;
  if (Object.hasOwn(value, path)) return value[path];
  const [name = "", ...rest] = path.split(".");
  return rest.length > 0 ? findField(value[name], rest.join(".")) : undefined;
}

const formatFieldNames = (object: JsonObject): string =>
  Object.keys(object).map(quoteForMessage).join(", ") || "no fields";

/** Gives the line of an offset. The offsets must rise, so that a long file is read only once. */
function createLineCounter(text: string): (offset: number) => number {
  let [line, position] = [1, 0];
  return (offset) => {
    for (; position < offset; position++) if (text[position] === "\n") line += 1;
    return line;
  };
}
