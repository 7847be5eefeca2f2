// Whether a handler has called `once` or `remember` for a notification, in any attempt. An admin
// may run it again only if it has called neither. The notification's item has two columns for that.
//
// `used_step` names the step that was called, or is `none`, which allows another run. `none` is
// written only with the receipt, and not while the item is a claim. So a stored receipt with `none`
// is never from an attempt that has called `once` without writing the column.
//
// `plain_attempts` counts the attempts that are known to have called neither. An attempt that
// crashes, or that was stored without these columns, only adds to `attempts`. The two then differ,
// and the answer is unknown.
import type { Item } from "../dynamodb/attribute-value.ts";
import { findStoredRows, STORED_ROWS_COLUMNS } from "./stored-rows.ts";

export const usedSteps = ["none", "once", "remember", "unknown"] as const;
export type UsedStep = (typeof usedSteps)[number];

export const USED_STEP_COLUMNS = [
  "used_step",
  "attempts",
  "plain_attempts",
  ...STORED_ROWS_COLUMNS,
];

/**
 * Part of a condition, which needs the value `:none`. It is true if {@link findUsedStep} returns
 * `none`.
 */
export const USED_NO_STEP = "used_step = :none AND plain_attempts = attempts";

/**
 * Returns `none` only if all attempts are known to have called neither step, and the receipt says
 * `none` too.
 *
 * @param receipt an item with `done_at`
 */
export function findUsedStep(receipt: Item): UsedStep {
  const used = findStepUsedBefore(receipt, Number(receipt.attempts?.N));
  return used === "none" && receipt.used_step?.S !== "none" ? "unknown" : used;
}

/**
 * What the item's ended attempts have called. A stored refusal or committed rows also show a `once`,
 * and a stored result a `remember`.
 *
 * @param attempts how many have ended. NaN for an item of a version that did not count them.
 */
export function findStepUsedBefore(item: Item, attempts: number): UsedStep {
  if (item.used_step?.S === "once" || item.refusals || findStoredRows(item)) return "once";
  if (item.used_step?.S === "remember" || item.remembered) return "remember";
  return Number(item.plain_attempts?.N ?? 0) === attempts ? "none" : "unknown";
}

/**
 * The columns to store at the end of an attempt.
 *
 * @param attempts how many have ended, including the one that ends now
 * @param write whether the attempt ends with the receipt, or releases its claim
 */
export function buildUsedStepColumns(
  used: UsedStep,
  attempts: number,
  write: "receipt" | "release",
) {
  if (used === "unknown") return {};
  if (used !== "none") return { used_step: used };
  return { plain_attempts: attempts, used_step: write === "receipt" ? used : undefined };
}
