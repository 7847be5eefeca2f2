// The rows that a trial returns, and how they become the rows of the next trial.
import { asObject } from "@todoke/core/base/object";
import { toBusinessWrites, type WriteInput } from "@todoke/core/definition/business-write";
import { fromBusinessWrite, type Write } from "@todoke/core/definition/write";
import { type Item, toUnrounded } from "@todoke/core/dynamodb/attribute-value";
import type { TableKeys } from "@todoke/core/dynamodb/tables";

/** ElectroDB ignores a row that lacks these attributes. */
type EntityMarkers = {
  readonly __edb_e__?: unknown;
  readonly __edb_v__?: unknown;
};

/**
 * A row as DynamoDB stores it. An integer beyond 2^53 is a bigint. A decimal with more digits than a
 * double has is the AWS SDK's `NumberValue`. ElectroDB's two markers are not enumerable, so `toEqual`,
 * snapshots and copies leave them out.
 */
export type Row = Readonly<Record<string, unknown>> & EntityMarkers;

/**
 * A write, or a row of an earlier result. The second type is not `Row`, because any object would fit
 * that, also a write with a mistake. TypeScript requires that a value has a field in common with a
 * type whose fields are all optional.
 */
export type RowInput = WriteInput | EntityMarkers;

/** The table that a returned row was read from. */
interface RowSource {
  readonly table: string;
  readonly keyNames: readonly string[];
}

const sources = new WeakMap<object, RowSource>();

/** Converts a stored item to a row of a result, and remembers its table for {@link toSeedWrites}. */
export function createRow(item: Item, source: RowSource): Row {
  const row = toUnrounded(item);
  // Apps' tests compare whole rows with `toEqual` or a snapshot, and list only their own attributes.
  for (const name of ["__edb_e__", "__edb_v__"]) {
    if (name in row) Object.defineProperty(row, name, { enumerable: false });
  }
  sources.set(row, source);
  return row;
}

/**
 * Converts the option `rows`.
 *
 * @param declaredKeys the keys of the tables in the option `tables`
 * @throws TypeError for a copy of a row, and DefinitionFault for an invalid write
 */
export function toSeedWrites(inputs: readonly RowInput[], declaredKeys: TableKeys): Write[] {
  if (!Array.isArray(inputs)) throw new TypeError("The option rows must be an array.");
  return inputs.flat().flatMap((input) => {
    const { write, tableKeys } = restoreRow(input);
    return toBusinessWrites([write]).map((businessWrite) =>
      fromBusinessWrite(businessWrite, { ...tableKeys, ...declaredKeys }),
    );
  });
}

/**
 * Gives a returned row its table and its markers back, if the input is such a row or a Put of one.
 * Any other input is unchanged.
 */
function restoreRow(input: RowInput): { write: WriteInput; tableKeys: TableKeys } {
  const ownSource = sources.get(input);
  const write = ownSource ? { Put: { TableName: ownSource.table, Item: input } } : input;
  assertWrite(write);
  const put = asObject(asObject(write).Put);
  const row = asObject(put.Item);
  const source = sources.get(row);
  if (source === undefined) return { write, tableKeys: {} };
  const Item = { ...row, __edb_e__: row.__edb_e__, __edb_v__: row.__edb_v__ };
  return {
    write: { ...write, Put: { TableName: undefined, ...put, Item } },
    tableKeys: { [source.table]: source.keyNames },
  };
}

/** `then` is that of a promise, for which core has its own advice. */
const WRITE_FIELDS = ["params", "commit", "then", "Put", "Update", "Delete", "ConditionCheck"];

/** Finds only the mistake of passing a row's values. Core checks the rest of a write. */
function assertWrite(input: RowInput): asserts input is WriteInput {
  if (WRITE_FIELDS.some((field) => field in asObject(input))) return;
  throw new TypeError(
    "An entry of the option rows is not a write, such as Balance.put({ … }), and not a row of an earlier result. A copy of a row does not know its table. To change a row, pass it unchanged, and then a write that changes it.",
  );
}
