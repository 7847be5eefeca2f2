import { readFileSync } from "node:fs";
import { messageOf, UsageError } from "../base/usage-error.ts";
import { findJsonValues, type Span } from "./json-values.ts";
import { type DecodeOptions, decodeFile, findLineNumber } from "./text-file.ts";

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
 * @throws UsageError with the line and the cause
 */
export function parseJsonFile(file: string, bytes: Buffer, options: DecodeOptions): JsonFile {
  const text = decodeFile(file, bytes, options);
  const placeOf = (offset: number) => `${file}:${findLineNumber(text, offset)}`;
  const invalid = (offset: number, cause: string) => new UsageError(`${placeOf(offset)}: ${cause}`);
  const values = findJsonValues(text);
  if ("cause" in values) {
    const firstLine = findLineNumber(text, values.valueStart);
    const within =
      firstLine < findLineNumber(text, values.offset)
        ? `, in the value from line ${firstLine}`
        : "";
    throw invalid(values.offset, `not valid JSON: ${values.cause}${within}. Fix the file.`);
  }
  const entries = (values.length === 1 && values[0]?.elements) || values;
  return { text, entries, placeOf, invalid };
}

export function readBytes(flag: string, file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new UsageError(`${flag} ${file} cannot be read: ${messageOf(error)}`);
  }
}
