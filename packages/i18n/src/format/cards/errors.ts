import type { Cause } from "@todoke/operations/contract";
import { shortError } from "@todoke/operations/contract/causes";

/** The message can quote a payload. Without it, viewers and alerts may get only "write() failed: Error". */
export function saysNothing(
  fields: Pick<Cause, "error" | "error_function" | "error_class">,
): boolean {
  const { error, error_class = "Error" } = fields;
  return error_class === "Error" && (error === error_class || error === shortError(fields));
}
