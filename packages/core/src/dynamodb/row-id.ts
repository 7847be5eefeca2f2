import { normalizeNumber } from "../base/decimal.ts";
import type { Item } from "./attribute-value.ts";

/**
 * A text that is equal for two reads or writes of the same row.
 *
 * Without key names the whole row is compared. Different rows then still never look equal, and
 * DynamoDB itself refuses two different writes of one row.
 */
export function computeRowId(
  table: string,
  row: Item,
  names: readonly string[] = Object.keys(row),
): string {
  const values = names.toSorted().map((name) => {
    const value = row[name];
    // JavaScript writes 2.5e-7, and DynamoDB answers with 0.00000025.
    if (value?.N !== undefined) return [name, { N: normalizeNumber(value.N) }];
    // A Buffer and a Uint8Array with the same bytes have different JSON forms.
    return [name, value?.B ? Buffer.from(value.B).toString("base64") : value];
  });
  return JSON.stringify([table, values]);
}
