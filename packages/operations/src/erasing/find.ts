import { foldText } from "@todoke/core/dead-letters/text";
import { generateDecodings } from "./readings.ts";

/** @returns the text around the value, from the first text that holds it */
export type Find = (...texts: readonly (string | undefined)[]) => string | undefined;

const EXCERPT_MARGIN = 40;

/**
 * Finds a value in stored texts, whatever its case, character width and spacing. It also looks
 * behind JSON escapes, percent-encoding and base64. It does not parse, so it finds the value in
 * keys and in broken JSON too.
 *
 * It does not find hex, HTML entities, quoted-printable, or bytes that are not UTF-8. Nor does it
 * find base64 of fewer than four bytes, such as `Ito` or one kanji.
 */
export function createValueFinder(value: string | undefined): Find {
  const sought = fold(value ?? "").trim();
  if (sought === "") return () => undefined;
  // Any space may be missing or added, as in 田中 太郎. A form encodes it as `+`.
  const characters = Array.from(sought.replaceAll(" ", ""), (character) =>
    character.replace(/[\\^$.*+?()[\]{}|]/, "\\$&"),
  );
  const pattern = new RegExp(characters.join("[ +]?"));

  function search(text: string): string | undefined {
    const folded = fold(text);
    const match = pattern.exec(folded);
    if (!match) return undefined;
    const end = match.index + match[0].length + EXCERPT_MARGIN;
    return folded.slice(Math.max(0, match.index - EXCERPT_MARGIN), end).toWellFormed();
  }
  return (...texts) =>
    texts
      .values()
      .flatMap((text) => generateDecodings(text ?? ""))
      .map(search)
      .find((excerpt) => excerpt !== undefined);
}

const fold = (text: string): string => foldText(text).replace(/\s+/g, " ");
