// Decodes JSON escapes, percent-encoding and base64 in a stored text, so that the search for
// content to erase also finds an encoded value.
import { utf8Bytes } from "@todoke/core/base/text";

/** A message can be base64 in JSON, in an envelope of SNS, in another envelope. */
const MAX_LEVELS = 4;

/** Hashes, ids and words also look like base64. By chance they decode to many shorter texts. */
const MIN_DECODED_BYTES = 4;

/** Yields the text, and then the result of each decoding. */
export function* generateDecodings(text: string, base64Levels = 0): Generator<string> {
  yield text;
  // Base64 comes last, because its `/` and `+` can be escaped.
  let plain = text;
  for (let level = 0; level < MAX_LEVELS; level += 1) {
    const unescaped = withoutEscapes(plain);
    if (unescaped === plain) break;
    plain = unescaped;
    yield plain;
  }
  const decoded = base64Levels < MAX_LEVELS ? decodeBase64Texts(plain) : "";
  if (decoded !== "") yield* generateDecodings(decoded, base64Levels + 1);
}

const withoutEscapes = (text: string): string =>
  text
    .replace(/\\(u[\da-fA-F]{4}|["\\/nrt])/g, (sequence) => JSON.parse(`"${sequence}"`))
    .replace(/(%[\da-f]{2})+/gi, (bytes) =>
      Buffer.from(bytes.replaceAll("%", ""), "hex").toString(),
    );

/**
 * Nothing shows where base64 begins: in `/users/YUBiLmpw`, the path is made of its characters too.
 * Base64 has groups of four characters, so this decodes everything from each of four offsets, and
 * keeps what is text. Node reads both alphabets, that with `+/` and that with `-_`.
 */
function decodeBase64Texts(text: string): string {
  // Mail breaks base64 into lines. Six characters are the fewest that hold four bytes.
  const runs = text.replace(/[\r\n]/g, "").match(/[\w+/-]{6,}/g) ?? [];
  // `AAAA` decodes to bytes of value zero, which keep two texts apart.
  const digits = runs.join("AAAA");
  return [0, 1, 2, 3]
    .flatMap((offset) => Buffer.from(digits.slice(offset), "base64").toString().match(TEXT) ?? [])
    .filter((piece) => utf8Bytes(piece) >= MIN_DECODED_BYTES)
    .join(" | ");
}

/** U+FFFD stands for bytes that are not UTF-8. */
const TEXT = /[[^\p{Cc}\ufffd][\t\r\n]]{2,}/gv;
