import { limits } from "@todoke/core/base/limits";
import { utf8Bytes } from "@todoke/core/base/text";

/** Ways in which people put a label or quotes around a value. The first group is the value. */
const LABELLED = [
  // "10532", 「10532」
  /^["'“「]([^"]+?)["'”」],?$/u,
  // #10532, order #10532, customer: vinet, "orderId": "10532", id=10532
  /^[\p{L}_"'\s.]*(?:[#=]|":|:\s)\s*"?(.+?)"?,?$/u,
  // order 10532, invoice no. I-7, customer VINET, but not the name Taro Yamada
  /^[\p{L}_'\s.]+\s(\S*\d\S*|[A-Z-]{2,})$/u,
  // No.10532
  /^no\.(\d+)$/i,
  // 注文10532, 注文ID:A-7, 10532番
  /^(?:[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}]+(?:\s?ID:|\s?No\.|:)?)?([!-~]+)番?$/u,
];

/**
 * What to look for: the text as typed, which may be an id, then its form without full-width
 * characters, then its value without a label.
 */
export function toSearchTerms(text: string): string[] {
  const plain = text.normalize("NFKC");
  const value = LABELLED.map((pattern) => pattern.exec(plain)?.[1]?.trim()).find(Boolean);
  return [...new Set([text, plain, value ?? text])].filter(
    (term) => utf8Bytes(term) <= limits.eventIdBytes,
  );
}
