import { readFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";

/**
 * Reads a user's text file, or stdin for `-`. It never replaces a character.
 *
 * @param name for messages
 * @param given by default the encoding is detected
 * @param onNote is called if the encoding was inferred from the text
 * @throws UsageError
 */
export async function readText(
  file: string,
  name: string,
  given: string | undefined,
  onNote: (note: string) => void,
): Promise<string> {
  const bytes = await (file === "-" ? buffer(process.stdin) : readFile(file)).catch((error) => {
    throw new UsageError(`${name} cannot be read: ${messageOf(error)}`);
  });
  if (PACKED.some((start) => bytes.toString("hex", 0, 4).startsWith(start))) {
    throw new UsageError(`${name} is a workbook or is compressed. Export it as CSV, or unpack it.`);
  }
  const encoding = given ?? unicodeEncodingOf(bytes);
  const text = decodeStrictly(bytes, encoding);
  if (text !== undefined) return text;
  const lossy = new TextDecoder(encoding).decode(bytes);
  // Many byte sequences are valid Shift_JIS. It is assumed only if the text has kana in Shift_JIS,
  // and none in UTF-8, which would mean a damaged UTF-8 file.
  const japanese = given === undefined ? decodeStrictly(bytes, "shift_jis") : undefined;
  if (japanese && KANA.test(japanese) && !KANA.test(lossy)) {
    onNote(`${name} is read as Shift_JIS. For another encoding, use --encoding NAME.`);
    return japanese;
  }
  const line = lossy.slice(0, lossy.indexOf("\u{fffd}")).split(/\r\n?|\n/).length;
  throw new UsageError(
    `${name}:${line}: not valid ${encoding}. Save the file as UTF-8, or name its encoding: --encoding shift_jis, euc-jp or windows-1252.`,
  );
}

/** The first bytes of xlsx or zip, of xls, and of gzip. */
const PACKED = ["504b0304", "d0cf11e0", "1f8b"];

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
