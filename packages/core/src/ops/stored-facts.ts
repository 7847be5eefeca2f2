import type { ErrorFacts, StoredFacts } from "../base/error-facts.ts";
import { sha256Hex } from "../messages/fingerprint.ts";

export const hashErrorText = (text: string): string => sha256Hex(text).slice(0, 8);

/**
 * The column `error_facts` of a retry row, a dead letter or the counter of a group.
 *
 * @param text exactly as the row stores it
 */
export const toStoredFacts = (
  facts: ErrorFacts | undefined,
  text: string | undefined,
): StoredFacts | undefined =>
  facts && text ? { ...facts, text_hash: hashErrorText(text) } : undefined;
