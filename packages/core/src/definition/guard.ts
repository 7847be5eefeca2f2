// A guard is the condition that a row is still as `load()` has read it.
import { isDeepStrictEqual } from "node:util";
import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { unmarshall } from "@aws-sdk/util-dynamodb";
import { DefinitionFault } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { utf8Bytes } from "../base/text.ts";
import { type Item, itemBytes, toPlain } from "../dynamodb/attribute-value.ts";
import { countOperators } from "../dynamodb/operators.ts";
import { computeRowId } from "../dynamodb/row-id.ts";
import type { Write } from "./write.ts";

/** A row that was read with `get`. */
export interface Guard {
  /** The deployed name. */
  readonly table: string;
  readonly key: Item;
  readonly rowId: string;
  /** Undefined if there was no row. */
  readonly stored: Item | undefined;
  /**
   * The attributes of the row's entity or schema. `load()` may see no `closed_at`, and another
   * event then adds it. A condition cannot say "no new attribute", so the guard names each of these
   * that was missing, and checks that it still is.
   */
  readonly declared: ReadonlySet<string>;
  /** The attributes of `stored`, with all their digits, in which the app got a rounded number. */
  readonly rounded?: Item;
  /** The row was not read. It must not exist, because its key is built from `recordedAt`. */
  readonly isKeyedByTime?: true;
}

export interface GuardedWrite extends Write {
  readonly guard?: Guard & {
    /** The write has a condition of the app too. */
    readonly isJoined: boolean;
    /** What the guard adds to the transaction. */
    readonly bytes: number;
  };
}

/**
 * Adds each guard to the write of its row. A row without a write gets a ConditionCheck.
 *
 * @throws DefinitionFault if a condition becomes too long
 */
export function withGuards(writes: readonly Write[], guards: readonly Guard[]): GuardedWrite[] {
  const unused = new Set(guards);
  const guarded = writes.map((write) => {
    const guard = guards.find((candidate) => isSameRow(write, candidate));
    if (guard === undefined) return write;
    unused.delete(guard);
    return addGuard(write, guard);
  });
  return [...guarded, ...[...unused].map((guard) => addGuard(toConditionCheck(guard), guard))];
}

/**
 * A put has only an item. If its table's key is unknown, its `rowId` is not made from that key. So
 * the item is compared by the key attributes that `get` has used.
 */
function isSameRow({ table, item, rowId }: Write, guard: Guard): boolean {
  const put = item.Put?.Item;
  return (put ? computeRowId(table, put, Object.keys(guard.key)) : rowId) === guard.rowId;
}

function toConditionCheck({ table, key, rowId }: Guard): Write {
  const item = { ConditionCheck: { TableName: table, Key: key, ConditionExpression: undefined } };
  return { item, table, key: toPlain(key), rowId, bytes: itemBytes(key), supersedable: false };
}

function addGuard(write: Write, guard: Guard): GuardedWrite {
  // The item has one field, such as `Put` or `Update`.
  const [[action = "", params] = []] = Object.entries(write.item);
  const taken = { ...params.ExpressionAttributeNames, ...params.ExpressionAttributeValues };
  const { tests, names, values } = buildCondition(guard, generatePlaceholders(taken));
  const appCondition: string | undefined = params.ConditionExpression;
  const ConditionExpression = [
    ...(appCondition ? [parenthesize(appCondition)] : []),
    ...tests,
  ].join(" AND ");
  if (
    countOperators(ConditionExpression) > limits.expressionOperators ||
    utf8Bytes(ConditionExpression) > limits.expressionBytes
  ) {
    throw new DefinitionFault(
      `A row of ${guard.table} has too many attributes for get(): ${tests.length}. Its guard exceeds DynamoDB's ${limits.expressionOperators} operators or ${limits.expressionBytes} bytes for a condition. Move attributes into a map, or into another row`,
    );
  }
  const allValues = { ...params.ExpressionAttributeValues, ...values };
  const item: TransactWriteItem = {
    [action]: {
      ...params,
      ConditionExpression,
      ExpressionAttributeNames: { ...params.ExpressionAttributeNames, ...names },
      // DynamoDB refuses an empty map.
      ExpressionAttributeValues: Object.keys(allValues).length > 0 ? allValues : undefined,
      ReturnValuesOnConditionCheckFailure: "ALL_OLD",
    },
  };
  const added = { isJoined: appCondition !== undefined, bytes: itemBytes(values) };
  return {
    ...write,
    item,
    key: write.key ?? toPlain(guard.key),
    rowId: guard.rowId,
    guard: { ...guard, ...added },
  };
}

/**
 * The attributes that the guard checks. For a missing row, one key attribute that does not exist is
 * enough.
 */
const listGuardedNames = ({ key, stored, declared }: Guard): string[] =>
  stored ? [...new Set([...Object.keys(stored), ...declared])] : Object.keys(key).slice(0, 1);

/**
 * Placeholders that the write does not use. ElectroDB takes its own from the attributes' names, so any
 * may be taken: `__v` becomes `#__v`. They are short, because a condition's length is limited.
 */
function* generatePlaceholders(taken: object): Generator<string, never> {
  for (let index = 0; ; index++) {
    const placeholder = `__${index.toString(36)}`;
    if (!(`#${placeholder}` in taken || `:${placeholder}` in taken)) yield placeholder;
  }
}

function buildCondition(guard: Guard, placeholders: Generator<string, never>) {
  const names: Record<string, string> = {};
  const values: Item = {};
  const tests = listGuardedNames(guard).map((name) => {
    const placeholder = placeholders.next().value;
    const value = attributeOf(guard.stored, name);
    names[`#${placeholder}`] = name;
    if (value === undefined) return `attribute_not_exists(#${placeholder})`;
    values[`:${placeholder}`] = value;
    return `#${placeholder} = :${placeholder}`;
  });
  return { tests, names, values };
}

const attributeOf = (item: Item | undefined, name: string): Item[string] | undefined =>
  item && Object.hasOwn(item, name) ? item[name] : undefined;

/** DynamoDB refuses two pairs of parentheses around one expression. */
function parenthesize(condition: string): string {
  const text = condition.trim();
  let depth = 0;
  for (const character of text.slice(0, -1)) {
    if (character === "(") depth += 1;
    if (character === ")") depth -= 1;
    if (depth === 0) return `(${text})`;
  }
  return text;
}

/** Whether the guard fails for this row. Undefined means that there is no row. */
export function hasRowChanged(guard: Guard, current: Item | undefined): boolean {
  // Sets become Sets, whose order does not count. Numbers keep all their digits.
  const toComparable = (item: Item | undefined, name: string) => {
    const value = attributeOf(item, name);
    return value && unmarshall({ value }, { wrapNumbers: true });
  };
  return listGuardedNames(guard).some(
    (name) => !isDeepStrictEqual(toComparable(guard.stored, name), toComparable(current, name)),
  );
}
