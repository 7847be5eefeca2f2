import type { Write } from "../definition/write.ts";
import type { Warning } from "../diagnostics/warnings.ts";
import type { Item } from "../dynamodb/attribute-value.ts";

/**
 * An event whose inbox row expired under version 0.1 has no receipt. One business row with its id
 * is proof enough that it was applied: all its rows were written together, and later events may
 * have replaced the others.
 *
 * @param failed the event's writes whose condition failed
 * @returns a warning if the event counts as applied, because a row that the app has imported looks
 * the same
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
