import { getBOMEncoding, TextDecoder } from "@exodus/bytes/encoding.js";
import { UsageError } from "../base/usage-error.ts";

export const findLineNumber = (text: string, offset: number): number =>
  text.slice(0, offset).split(/\r\n?|\n/).length;

export interface DecodeOptions {
  /** For a file without a byte order mark. By default UTF-8. */
  readonly encoding?: string | undefined;
  /** What to do if the file has another encoding. */
  readonly remedy?: string;
}

const NAME_THE_ENCODING =
  "Save it as UTF-8, or name its encoding: --encoding shift_jis, euc-jp, windows-1252, utf-16le or utf-16be.";

/**
 * Decodes a file that the user has named. It never guesses the encoding or replaces a character: an
 * event or an id must arrive as it was written.
 *
 * @throws UsageError
 */
export function decodeFile(
  file: string,
  bytes: Buffer,
  { encoding: chosenEncoding = "utf-8", remedy = NAME_THE_ENCODING }: DecodeOptions,
): string {
  const encoding = getBOMEncoding(bytes) ?? chosenEncoding;
  const text = decodeStrictly(bytes, encoding);
  // UTF-16 without a byte order mark can be valid UTF-8, and an archive is valid windows-1252. Both
  // then have NULs, which no text has.
  if (text !== undefined && !text.includes("\0")) return text;
  const lossy = new TextDecoder(encoding).decode(bytes);
  const offset = lossy.search(/[\0\u{fffd}]/u);
  const cause = lossy[offset] === "\0" ? ", because it has a NUL character" : "";
  throw new UsageError(
    `${file}:${findLineNumber(lossy, offset)}: not valid ${encoding.toUpperCase()} text${cause}. ${remedy} If it is a workbook or an archive, first export or unpack it.`,
  );
}

function decodeStrictly(bytes: Buffer, encoding: string): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    if (!(error instanceof RangeError)) return undefined;
    throw new UsageError(`--encoding takes a name such as shift_jis or euc-jp, not "${encoding}"`);
  }
}
