import type { AttributeValue } from "@aws-sdk/client-dynamodb";
import { normalizeNumber } from "@todoke/core/base/decimal";
import { isJsonObject, type Json, type JsonObject, parseForCopy } from "@todoke/core/base/json";
import { printable } from "@todoke/core/base/text";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import type { Table, Tables } from "@todoke/core/dynamodb/tables";
import { messageOf, UsageError } from "../base/usage-error.ts";
import type { GivenRow } from "../engines/rows.ts";
import { parseJsonFile, readBytes } from "./json-file.ts";
import type { Span } from "./json-values.ts";

/**
 * Reads the files of `--rows TABLE=FILE`. No number is rounded.
 *
 * @throws UsageError with the line and the cause. Nothing has been stored by then.
 */
export function readRows(rows: readonly string[], tables: Tables): readonly GivenRow[] {
  const byKey = new Map<string, GivenRow>();
  for (const argument of rows) {
    const { name, table, file } = parseArgument(argument, tables);
    // An export of AWS is UTF-8, whatever the encoding of the messages is. With --encoding, it could
    // be misread without an error.
    const json = parseJsonFile(file, readBytes("--rows", file), {
      remedy: "Save it as UTF-8, because --encoding applies only to --input.",
    });
    const spans = json.entries.flatMap((entry) => findRowSpans(entry, table));
    if (spans.length === 0) {
      throw new UsageError(`${file} has no rows. Write one JSON object per line.`);
    }
    for (const { start, end } of spans) {
      try {
        const item = toRow(parseForCopy(json.text.slice(start, end)), table);
        const key = JSON.stringify([name, extractKey(item, table)]);
        const earlier = byKey.get(key);
        if (earlier) throw new Error(`the row at ${earlier.place()} has the same key. Remove one.`);
        byKey.set(key, { table: name, item, place: () => json.placeOf(start) });
      } catch (error) {
        throw json.invalid(start, messageOf(error));
      }
    }
  }
  return [...byKey.values()];
}

function parseArgument(argument: string, tables: Tables) {
  const [, name = "", file = ""] = /^([^=]+)=(.+)$/.exec(argument) ?? [];
  const table = Object.hasOwn(tables, name) ? tables[name] : undefined;
  if (table) return { name, table, file };
  const names = Object.keys(tables).join(", ") || "none. For Postgres, use --migrate";
  const cause = name ? `there is no table "${name}"` : `write TABLE=FILE, not "${argument}"`;
  throw new UsageError(`--rows: ${cause}. The functions have these DynamoDB tables: ${names}`);
}

/** A scan has its rows in `Items`. An export to S3 and `get-item` have each in `Item`. */
function findRowSpans(entry: Span, { primaryIndex }: Table): readonly Span[] {
  const findField = (name: string) => entry.fields?.find((field) => field.name === name)?.value;
  if (findField(primaryIndex.hashKey)) return [entry];
  return findField("Items")?.elements ?? [findField("Item") ?? entry];
}

function toRow(row: Json | undefined, { primaryIndex }: Table): Item {
  if (!isObject(row)) throw new Error("not a JSON object. Fix or remove it.");
  // A key is never a map. So if it is an object, the whole row is in DynamoDB's format.
  return mapValues(row, isObject(row[primaryIndex.hashKey]) ? fromTyped : fromPlain);
}

const KEY_TYPES = { string: "S", number: "N", binary: "B" } as const;

function extractKey(item: Item, { fields, primaryIndex: { hashKey, rangeKey } }: Table): unknown[] {
  return [hashKey, ...(rangeKey ? [rangeKey] : [])].map((name) => {
    const type = fields[name] ?? "string";
    const value = item[name]?.[KEY_TYPES[type]];
    if (value === undefined) throw new Error(`the row needs the key "${name}", as a ${type}.`);
    return type === "number" ? normalizeNumber(String(value)) : value;
  });
}

/** `parseForCopy` keeps the digits of a long number in an object that has no prototype. */
const isLongNumber = (value: unknown): boolean =>
  isJsonObject(value) && Object.getPrototypeOf(value) === null;

const isObject = (value: unknown): value is JsonObject =>
  isJsonObject(value) && !isLongNumber(value);

const mapValues = (values: JsonObject, convert: (value: Json) => AttributeValue): Item =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, convert(value)]));

function fromPlain(value: Json): AttributeValue {
  if (value === null) return { NULL: true };
  if (typeof value === "string") return { S: value };
  if (typeof value === "boolean") return { BOOL: value };
  if (Array.isArray(value)) return { L: value.map(fromPlain) };
  return isObject(value) ? { M: mapValues(value, fromPlain) } : { N: JSON.stringify(value) };
}

const isText = (value: unknown): value is string => typeof value === "string";
const isBase64 = (value: unknown): value is string =>
  isText(value) && /^[A-Za-z0-9+/]*={0,2}$/.test(value);
const toBytes = (base64: string) => Buffer.from(base64, "base64");

function fromTyped(value: Json): AttributeValue {
  const { S, N, B, BOOL, NULL, L, M, SS, NS, BS }: JsonObject =
    isObject(value) && Object.keys(value).length === 1 ? value : {};
  if (isText(S)) return { S };
  if (isText(N)) return { N };
  if (isBase64(B)) return { B: toBytes(B) };
  if (typeof BOOL === "boolean") return { BOOL };
  if (NULL === true) return { NULL };
  if (Array.isArray(L)) return { L: L.map(fromTyped) };
  if (isObject(M)) return { M: mapValues(M, fromTyped) };
  if (Array.isArray(SS) && SS.every(isText)) return { SS };
  if (Array.isArray(NS) && NS.every(isText)) return { NS };
  if (Array.isArray(BS) && BS.every(isBase64)) return { BS: BS.map(toBytes) };
  throw new Error(
    `the key is in DynamoDB's format, but ${printable(JSON.stringify(value), 50)} is not. Use one format for the whole row, such as { "N": "5" } or 5.`,
  );
}
