// Formats 1 to 6 store an error only as a text, so its facts must be found by its wording. The
// patterns here are for the words of those formats. Do not adapt them when a message changes.
import { type ErrorFacts, parseThrownFacts, type StoredFacts } from "../base/error-facts.ts";
import { hashErrorText, toStoredFacts } from "../ops/stored-facts.ts";

/**
 * Call it where a row is read. Its `error_facts` are then those of its error, whatever its format.
 *
 * A writer of format 6 replaces the text of a row, and keeps the columns that it does not know. The
 * hash then shows that the stored facts are those of an earlier error.
 */
export function withErrorFacts<
  Row extends { readonly reason: string; readonly error_facts?: StoredFacts | undefined },
>(row: Row, text: string | undefined): Row {
  if (row.error_facts?.text_hash === (text ? hashErrorText(text) : undefined)) return row;
  const facts = text ? parseFactsFromOldText(row.reason, text) : undefined;
  return { ...row, error_facts: toStoredFacts(facts, text) };
}

// The ids of stored groups are hashes of these two texts, so current rows are grouped by them too.
export const OLD_MAY_BE_COMMITTED =
  "An earlier delivery has probably committed its rows in Postgres, so do not discard it. Decide inside transaction(), then redrive. ";
export const OLD_CRASHED =
  "ProcessEndedError: The function crashed or timed out during the last attempt. Read its last log lines";

/** Up to format 9, two errors say only in their text that an earlier delivery may have committed. */
export const mentionsEarlierCommit = (text = ""): boolean =>
  text.includes(OLD_MAY_BE_COMMITTED) ||
  text.startsWith("write() returned no transaction(), but it did for an earlier delivery");

const FUNCTION = /^(An earlier delivery [^:]* redrive\. )?([\w ]+\(\)) (?:failed|threw):? ?/;

function parseFactsFromOldText(reason: string, text: string): ErrorFacts {
  if (text === OLD_CRASHED) return { case: "crashed" };
  if (text.startsWith("SNS subscription is not confirmed"))
    return { case: "unconfirmed_subscription" };
  if (reason === "payload_mismatch" && text.startsWith("Postgres has a receipt"))
    return { case: "only_in_postgres" };
  if (reason === "commit_unknown" && text.startsWith("This event was sent more than"))
    return { case: "commit_too_old" };
  if (reason === "unknown_type")
    return { unknown_type: /^"([^"]+)" is not registered/.exec(text)?.[1] };
  // The text of `NotYet` is all the app's own, also if it looks like a function.
  const match = reason === "not_yet" ? null : FUNCTION.exec(text);
  if (match === null) return parseThrownFacts(text);
  const [prefix, earlierDelivery, appFunction] = match;
  const rest = text.slice(prefix.length);
  const facts = parseThrownFacts(rest, appFunction);
  return {
    ...facts,
    // The counter of a group has the class without a message.
    class: facts.class ?? /^\w*Error\b/.exec(rest)?.[0],
    case: earlierDelivery ? "may_be_committed" : undefined,
  };
}
