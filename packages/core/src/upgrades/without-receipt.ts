import type { Write } from "../definition/write.ts";
import type { Warning } from "../diagnostics/warnings.ts";
import type { Item } from "../dynamodb/attribute-value.ts";

/**
 * Recognizes a duplicate that has no receipt. Format 1 has no receipts, so an event whose inbox row
 * expired before the migration looks new when it arrives again. If one of its Puts then fails on a
 * stored row that has the event's id, it was applied before. One such row is proof enough: all its
 * rows were written together, and later events may have replaced the others.
 *
 * @param failed the event's writes whose condition failed, each with the row that is stored
 * @returns undefined if no row has the id. Otherwise the event counts as applied, and the result is
 * a warning, because a row that the app has imported looks the same.
 */
export function checkAppliedWithoutReceipt(
  eventId: string,
  failed: readonly { readonly write: Write; readonly stored: Item | undefined }[],
): Warning | undefined {
  const proof = failed.find(
    ({ write, stored }) =>
      write.item.Put && (stored?.event_id?.S === eventId || stored?.eventId?.S === eventId),
  );
  if (proof === undefined) return undefined;
  return { code: "skipped_without_receipt", table: proof.write.table };
}
