import { readFileSync } from "node:fs";
import { messageOf, UsageError } from "../base/usage-error.ts";
import { findJsonValues, type Span } from "./json-values.ts";

export interface JsonFile {
  readonly text: string;
  /** Its values, or the elements of its only value if that is an array. */
  readonly entries: readonly Span[];
  /** `FILE:LINE` */
  placeOf(offset: number): string;
  invalid(offset: number, cause: string): UsageError;
}

/**
 * Reads a file as people save it: JSON lines, formatted objects, or one array.
 *
 * @param encoding by default it is detected
 * @param onNote is called if the encoding was inferred from the text
 * @throws UsageError with the line and the cause
 */
export function parseJsonFile(
  file: string,
  bytes: Buffer,
  encoding: string | undefined,
  onNote: (note: string) => void,
): JsonFile {
  const text = decode(file, bytes, encoding, onNote);
  const placeOf = (offset: number) => `${file}:${lineAt(text, offset)}`;
  const invalid = (offset: number, cause: string) => new UsageError(`${placeOf(offset)}: ${cause}`);
  const values = findJsonValues(text);
  if ("cause" in values) {
    const first = lineAt(text, values.valueStart);
    const within = first < lineAt(text, values.offset) ? `, in the value from line ${first}` : "";
    throw invalid(values.offset, `not valid JSON: ${values.cause}${within}. Fix the file.`);
  }
  const entries = (values.length === 1 && values[0]?.elements) || values;
  return { text, entries, placeOf, invalid };
}

const lineAt = (text: string, offset: number): number =>
  text.slice(0, offset).split(/\r\n?|\n/).length;

/** Never replaces a character: an event must arrive as it was written. */
function decode(
  file: string,
  bytes: Buffer,
  given: string | undefined,
  onNote: (note: string) => void,
): string {
  const encoding = given ?? unicodeEncodingOf(bytes);
  const text = decodeStrictly(bytes, encoding);
  if (text !== undefined) return text;
  const lossy = new TextDecoder(encoding).decode(bytes);
  // Many byte sequences are valid Shift_JIS. It is assumed only if the text has kana in Shift_JIS,
  // and none in UTF-8, which would mean a damaged UTF-8 file.
  const japanese = given === undefined ? decodeStrictly(bytes, "shift_jis") : undefined;
  if (japanese && KANA.test(japanese) && !KANA.test(lossy)) {
    onNote(`${file} is read as Shift_JIS. For another encoding, use --encoding NAME.`);
    return japanese;
  }
  throw new UsageError(
    `${file}:${lineAt(lossy, lossy.indexOf("\u{fffd}"))}: not valid ${encoding}. Save the file as UTF-8, or name its encoding: --encoding shift_jis, euc-jp or windows-1252.`,
  );
}

const KANA = /[ぁ-ヶー]{2}/;

/** By the byte order mark. Without one, by the zero byte of the first character, which is ASCII. */
function unicodeEncodingOf([first, second]: Buffer): string {
  if ((first === 0xff && second === 0xfe) || second === 0) return "UTF-16LE";
  if ((first === 0xfe && second === 0xff) || first === 0) return "UTF-16BE";
  return "UTF-8";
}

function decodeStrictly(bytes: Buffer, encoding: string): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    if (!(error instanceof RangeError)) return undefined;
    throw new UsageError(`--encoding takes a name such as shift_jis or euc-jp, not "${encoding}"`);
  }
}

export function readBytes(flag: string, file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new UsageError(`${flag} ${file} cannot be read: ${messageOf(error)}`);
  }
}
