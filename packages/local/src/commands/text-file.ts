import { UsageError } from "../base/usage-error.ts";

export const findLineNumber = (text: string, offset: number): number =>
  text.slice(0, offset).split(/\r\n?|\n/).length;

/**
 * Decodes a file that the user has named. It never replaces a character: an event or an id must
 * arrive as it was written.
 *
 * @param chosenEncoding by default the encoding is detected
 * @param onNote is called if the encoding was inferred from the text
 * @throws UsageError
 */
export function decodeFile(
  file: string,
  bytes: Buffer,
  chosenEncoding: string | undefined,
  onNote: (note: string) => void,
): string {
  const encoding = chosenEncoding ?? detectUnicodeEncoding(bytes);
  const text = decodeStrictly(bytes, encoding);
  if (text !== undefined) return text;
  const lossy = new TextDecoder(encoding).decode(bytes);
  // Many byte sequences are valid Shift_JIS. It is assumed only if the text has kana in Shift_JIS,
  // and none in UTF-8, which would mean a damaged UTF-8 file.
  const japanese = chosenEncoding === undefined ? decodeStrictly(bytes, "shift_jis") : undefined;
  if (japanese && KANA.test(japanese) && !KANA.test(lossy)) {
    onNote(`${file} is read as Shift_JIS. For another encoding, use --encoding NAME.`);
    return japanese;
  }
  throw new UsageError(
    `${file}:${findLineNumber(lossy, lossy.indexOf("\u{fffd}"))}: not valid ${encoding}. Save the file as UTF-8, or name its encoding: --encoding shift_jis, euc-jp or windows-1252.`,
  );
}

const KANA = /[ぁ-ヶー]{2}/;

/** By the byte order mark. Without one, by the zero byte of the first character, which is ASCII. */
function detectUnicodeEncoding([first, second]: Buffer): string {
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
