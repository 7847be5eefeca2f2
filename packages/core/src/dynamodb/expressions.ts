// Pieces of the DynamoDB updates that are built by hand, without ElectroDB. The callers give the
// columns a type.
import { toItem } from "./attribute-value.ts";

/** Adds to `count`, and sets the columns that are defined. */
export function addToCount(delta: number, columns: object) {
  const defined = Object.entries(columns).filter(([, value]) => value !== undefined);
  const assignments = defined.map(([name]) => `#${name} = :${name}`).join(", ");
  return {
    UpdateExpression: `ADD #count :count SET ${assignments}`,
    ...bindPlaceholders({ ...Object.fromEntries(defined), count: delta }),
  };
}

export function bindPlaceholders(values: Readonly<Record<string, unknown>>) {
  const entries = Object.entries(values);
  return {
    ExpressionAttributeNames: Object.fromEntries(entries.map(([name]) => [`#${name}`, name])),
    ExpressionAttributeValues: toItem(
      Object.fromEntries(entries.map(([name, value]) => [`:${name}`, value])),
      "values",
    ),
  };
}
