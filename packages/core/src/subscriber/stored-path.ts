// What an item with committed rows says about the events of earlier attempts, beside their list in
// `sent`. compared-follow-ups.ts compares a retry with it.
import type { Item } from "../dynamodb/attribute-value.ts";
import type { HandlerPart } from "./position.ts";

export interface StoredPath {
  /** The last part of the handler whose events are all listed. */
  readonly completePart?: HandlerPart | undefined;
  /** The type of an event that was to follow `once` directly, and whose `send` has failed. */
  readonly failedType?: string | undefined;
}

export const PATH_COLUMNS = ["sent_complete", "send_failed"];

export const buildPathColumns = ({ completePart, failedType }: StoredPath) => ({
  sent_complete: completePart ?? "none",
  send_failed: failedType,
});

/** @returns undefined if an operator has removed `sent_complete`, to let a refused retry go on */
export function readStoredPath({ sent_complete, send_failed }: Item): StoredPath | undefined {
  if (sent_complete === undefined) return undefined;
  const part = sent_complete.S;
  return {
    completePart: part === "before_once" || part === "after_once" ? part : undefined,
    failedType: send_failed?.S,
  };
}
