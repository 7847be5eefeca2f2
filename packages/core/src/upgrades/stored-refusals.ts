// Format 6 stores a refusal of `once` without its reason and its row, so these must be found by its
// wording. The patterns here are for the words of that format. Do not adapt them when a message
// changes.
import type { Write } from "../definition/write.ts";

const MISSING_ROW = /^The row of (\S+) that this event would (?:change|check) does not exist$/;
const MISSING_IN_PRISMA = ["P2025", "RUNTIME.NO_ROWS", "ORM.RELATION_ROW_MISSING"];

/**
 * @param code the code of the refusal's cause
 * @returns undefined for a rule in the app's own SQL function
 */
export function parseOldRefusalReason(message: string, code = ""): string | undefined {
  if (MISSING_ROW.test(message) || message.startsWith("Postgres 23503: ")) return "row_missing";
  if (message === "Error: no result" || MISSING_IN_PRISMA.includes(code)) return "row_missing";
  if (/^(The row of \S+ that this event would |Postgres 23505: )/.test(message))
    return "business_conflict";
  return /^Postgres \w{5}: /.test(message) ? "write_refused" : undefined;
}

/**
 * The text names only the table. That identifies the row if the call has one condition on that
 * table.
 *
 * @param writesOfCall the writes that the refused call has in this attempt
 */
export function findOldMissingWrite(
  message: string,
  writesOfCall: () => readonly Write[],
): Write | undefined {
  const name = MISSING_ROW.exec(message)?.[1];
  if (name === undefined) return undefined;
  const candidates = writesOfCall().filter(({ table, item }) => {
    const action = item.Update ?? item.Put ?? item.Delete ?? item.ConditionCheck;
    return table === name && action?.ConditionExpression !== undefined;
  });
  return candidates.length === 1 ? candidates[0] : undefined;
}
