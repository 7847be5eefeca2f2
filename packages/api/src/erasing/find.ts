import { foldText } from "@todoke/core/dead-letters/text";

/** @returns the text around the value, from the first text that holds it */
export type Find = (...texts: readonly (string | undefined)[]) => string | undefined;

const EXCERPT_MARGIN = 40;

/** A message can be base64 in JSON, in an envelope of SNS, in another envelope. */
const MAX_DECODINGS = 4;

/**
 * Finds a value in stored texts, whatever its case, character width and spacing. It also looks
 * behind JSON escapes, percent-encoding and base64. It does not parse, so it finds the value in
 * keys and in broken JSON too.
 */
export function finderOf(value: string | undefined): Find {
  const sought = fold(value ?? "").trim();
  if (sought === "") return () => undefined;
  // Any space may be missing or added, as in 田中 太郎. A form encodes it as `+`.
  const characters = Array.from(sought.replaceAll(" ", ""), (one) =>
    one.replace(/[\\^$.*+?()[\]{}|]/, "\\$&"),
  );
  const pattern = new RegExp(characters.join("[ +]?"));

  function search(text: string, decodings: number): string | undefined {
    const folded = fold(text);
    const match = pattern.exec(folded);
    if (match) {
      const end = match.index + match[0].length + EXCERPT_MARGIN;
      return folded.slice(Math.max(0, match.index - EXCERPT_MARGIN), end).toWellFormed();
    }
    const decoded = decodings < MAX_DECODINGS ? decode(text) : text;
    return decoded === text ? undefined : search(decoded, decodings + 1);
  }
  return (...texts) =>
    texts
      .values()
      .map((text) => search(text ?? "", 0))
      .find((excerpt) => excerpt !== undefined);
}

const fold = (text: string): string => foldText(text).replace(/\s+/g, " ");

/** Removes one level of encoding. Base64 comes last, because its `/` and `+` can be escaped. */
function decode(text: string): string {
  const unescaped = text
    .replace(/\\(u[\da-fA-F]{4}|["\\/nrt])/g, (sequence) => JSON.parse(`"${sequence}"`))
    .replace(/(%[\da-f]{2})+/gi, (bytes) =>
      Buffer.from(bytes.replaceAll("%", ""), "hex").toString(),
    );
  if (unescaped !== text) return unescaped;
  return text.replace(/[A-Za-z\d+/]{16,}={0,2}/g, (run) => {
    const plain = Buffer.from(run, "base64").toString();
    // Hashes and ids also look like base64, but do not decode to text.
    return plain.includes("\ufffd") ? run : plain;
  });
}
