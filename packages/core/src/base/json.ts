/** A JSON value. Integers beyond 2^53 are bigints: see {@link parseJson}. */
export type Json = null | boolean | number | bigint | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json;
}

// ES2026's access to a number's digits. Node has it, but TypeScript does not declare it yet. A
// global declaration would change the type of `JSON.parse` in apps that install Todoke.
// https://tc39.es/proposal-json-parse-with-source/
export const { rawJSON, parse: parseWithSource } = JSON as unknown as {
  rawJSON(text: string): object;
  parse(
    text: string,
    reviver: (key: string, value: Json, context: { readonly source?: string }) => Json,
  ): Json;
};

export const isJsonObject = (value: unknown): value is JsonObject =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * Parses JSON without changing a number. `JSON.parse` alone rounds what a double cannot hold, and
 * producers send such numbers: two orders can become one.
 *
 * - an integer beyond 2^53 is a bigint: `z.bigint()` accepts it, `z.number()` refuses it
 * - a decimal of more digits than a double has, or a number of over 100 digits, is a string
 * - every other number is a number, and a byte order mark is skipped
 *
 * @returns undefined when the text is not JSON (JSON itself has no undefined)
 */
export const parseJson = (text: string): Json | undefined =>
  parse(text, (digits) => (WHOLE.test(digits) && digits.length <= 100 ? BigInt(digits) : digits));

/** As {@link parseJson}, for JSON that is written again: `JSON.stringify` returns every digit. */
export const parseForCopy = (text: string): Json | undefined =>
  // An opaque object, which JSON.stringify writes as its digits.
  parse(text, (digits) => rawJSON(digits) as JsonObject);

/** @returns the object or array in a JSON text; undefined for every other value */
export function parseStructure(text: Json | undefined): Json | undefined {
  const json = typeof text === "string" ? parseJson(text) : undefined;
  return typeof json === "object" && json !== null ? json : undefined;
}

/**
 * `JSON.stringify`, with bigints as numbers.
 *
 * @param inspect gets each value after its `toJSON()`, and before it
 */
export const stringifyJson = (
  value: unknown,
  inspect?: (key: string, value: unknown, original: unknown) => void,
): string =>
  JSON.stringify(value, function (this: Record<string, unknown>, key, one: unknown) {
    inspect?.(key, one, this[key]);
    return typeof one === "bigint" ? rawJSON(String(one)) : one;
  });

/** `JSON.stringify` does not escape these two characters, and SQS refuses them. */
export const escapeForQueue = (json: string): string =>
  json.replaceAll("\ufffe", "\\ufffe").replaceAll("\uffff", "\\uffff");

const WHOLE = /^-?\d+$/;

/** Only a text that matches can hold a number that a double would round. Others skip the check. */
const SUSPICIOUS = /[\d.]{16}|\d[eE][+-]?\d{3}/;

function parse(text: string, exact: (digits: string) => Json): Json | undefined {
  const json = text.startsWith("\u{feff}") ? text.slice(1) : text;
  try {
    // JSON.parse returns exactly the Json union.
    if (!SUSPICIOUS.test(json)) return JSON.parse(json) as Json;
    return parseWithSource(json, (_, value, { source = "" }) =>
      typeof value === "number" && !isHeld(value, source) ? exact(source) : value,
    );
  } catch {
    return undefined;
  }
}

/**
 * True if a double holds the number as written. Integers beyond 2^53 never count, even if they
 * fit, so that neighbouring ids have the same type. A decimal fits if the double prints the same
 * with as many digits: some producers write 0.1 as 0.10000000000000001.
 */
function isHeld(value: number, source: string): boolean {
  if (WHOLE.test(source)) return Number.isSafeInteger(value);
  if (!Number.isFinite(value) || source.length > 100) return false;
  const [digits, power] = significant(source);
  return (
    String(significant(value.toPrecision(Math.max(1, digits.length)))) === `${digits},${power}`
  );
}

/** @returns a number's digits without zeros at either end, and the power of ten of the last */
function significant(number: string): [digits: string, power: number] {
  const [mantissa = "", exponent = "0"] = number.toLowerCase().replace("-", "").split("e");
  const [whole = "", fraction = ""] = mantissa.split(".");
  const digits = `${whole}${fraction}`.replace(/^0+/, "");
  const kept = digits.replace(/0+$/, "");
  if (kept === "") return ["", 0];
  return [kept, Number(exponent) - fraction.length + digits.length - kept.length];
}
