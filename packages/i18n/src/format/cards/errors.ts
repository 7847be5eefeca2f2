import type { Cause } from "@todoke/operations/contract";
import { formatShortError } from "@todoke/operations/contract/causes";

/**
 * Whether an error's text tells the reader nothing, so that a card shows a hint instead. An error's
 * message can quote a payload, so viewers and alerts do not get it. They may then get only "write()
 * failed: Error".
 */
export function isEmptyError(
  fields: Pick<Cause, "error" | "error_function" | "error_class">,
): boolean {
  const { error, error_class = "Error" } = fields;
  return error_class === "Error" && (error === error_class || error === formatShortError(fields));
}
