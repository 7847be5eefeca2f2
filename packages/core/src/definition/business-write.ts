// The forms in which an app gives its writes. write.ts converts them for DynamoDB.
import type { Entity, Schema, TransactWriteEntity } from "electrodb";
import { DefinitionFault } from "../base/errors.ts";
import { isJsonObject } from "../base/json.ts";
import { asObject } from "../base/object.ts";
import { markAsOwnError } from "../base/quoting.ts";
import { noteTransactionUsed } from "../hooks/unused-transactions.ts";
import { classifyValue } from "../values/plain-data.ts";

/**
 * A business write, as an ElectroDB entity makes it: `create`, `update`, `patch`, `upsert`,
 * `remove`, `delete`, `put`.
 */
export interface BusinessWrite {
  /** The DynamoDB parameters. Called with no options. */
  params(): unknown;
}

// Every field allows undefined, as in the SDK's types, so that the SDK's items can be passed.
interface ItemFields {
  readonly TableName: string | undefined;
  readonly ConditionExpression?: string | undefined;
  readonly ExpressionAttributeNames?: Readonly<Record<string, string>> | undefined;
  readonly ExpressionAttributeValues?: object | undefined;
  readonly ReturnValuesOnConditionCheckFailure?: string | undefined;
}

interface KeyFields extends ItemFields {
  readonly Key: object | undefined;
}

/** One item of DynamoDB's `TransactWriteItems`, with plain values. Set exactly one field. */
export interface TransactItem {
  readonly Put?: (ItemFields & { readonly Item: object | undefined }) | undefined;
  readonly Update?: (KeyFields & { readonly UpdateExpression?: string | undefined }) | undefined;
  readonly Delete?: KeyFields | undefined;
  readonly ConditionCheck?:
    | (KeyFields & { readonly ConditionExpression: string | undefined })
    | undefined;
}

export type Action = keyof TransactItem;

/** ElectroDB's types for its own transactions, before and after `commit()`. */
type ElectroItem = { [Name in Action]: Record<Name, object> }[Action];
type ElectroWrite =
  | { commit(): ElectroItem }
  | ReturnType<
      ReturnType<TransactWriteEntity<string, string, string, AnySchema>["check"]>["commit"]
    >;
type AnySchema = Schema<string, string, string>;

/** All that `write` and `once` accept. */
export type WriteInput = BusinessWrite | TransactItem | ElectroWrite;

/** Marks the parameters of a {@link TransactItem} with its action. */
export const ACTION = Symbol("action");

/** Marks the parameters of a write that is wrapped in {@link unlessSuperseded}. */
export const SUPERSEDABLE = Symbol("unlessSuperseded");

/** Marks a write that is wrapped in {@link mergeable}. */
const MERGEABLE = Symbol("mergeable");

/**
 * ElectroDB's `check()`, which its types offer only inside its own transactions. The event is
 * recorded only if the row matches `where()`. The row is not changed.
 *
 * @example
 * write: ({ customerId, yen }) => [
 *   check(Balance, { customerId }).where((balance, { gte }) => gte(balance.yen, yen)),
 * ],
 */
export function check<
  A extends string,
  F extends string,
  C extends string,
  S extends Schema<A, F, C>,
>(
  entity: Entity<A, F, C, S>,
  key: Parameters<TransactWriteEntity<A, F, C, S>["check"]>[0],
): Pick<ReturnType<TransactWriteEntity<A, F, C, S>["check"]>, "where"> {
  // Inside a transaction, ElectroDB passes this same object under that type.
  return (entity as unknown as TransactWriteEntity<A, F, C, S>).check(key);
}

/**
 * Allows that a later event has already changed the row. If the row exists and the write's
 * condition fails, the event is superseded: it is counted and remembered, no row is written, nothing
 * is published, and it does not become a dead letter.
 *
 * All writes of a superseded event are skipped. If one of them adds to a number, the event becomes a
 * dead letter instead.
 *
 * If the row differs from what ElectroDB's `composite()` states for an index key, the event becomes a
 * dead letter. It may be the newest one.
 *
 * With `lt` instead of `lte`, the second of two events with the same time would be dropped. That
 * happens with Stripe, whose times are whole seconds.
 *
 * @example
 * write: ({ customerId, name, renamedAt }) => [
 *   unlessSuperseded(
 *     Customer.update({ customerId })
 *       .set({ name, renamedAt })
 *       .where((row, { notExists, lte }) => `${notExists(row.renamedAt)} OR ${lte(row.renamedAt, renamedAt)}`),
 *   ),
 * ],
 */
export function unlessSuperseded(input: WriteInput): BusinessWrite;
export function unlessSuperseded(input: WriteInput, second?: unknown): BusinessWrite {
  const write = toSingleWrite("unlessSuperseded", input, second);
  return { ...write, params: () => ({ ...asObject(write.params()), [SUPERSEDABLE]: true }) };
}

/**
 * Lets the consumer merge this update with those of other events in its batch. Use it for a
 * row that many events change, such as a daily total. Ten events then take one transaction instead
 * of ten, and each is still applied exactly once.
 *
 * A stream on the table gets one record for the merged update, and not one for each event.
 *
 * The update may add to numbers and set values. Its only condition can be `attribute_exists`, as in
 * `patch()`. Any other write gets the warning `not_mergeable`, and is written without merging.
 *
 * @example
 * write: ({ day, yen }) => [mergeable(Total.update({ day }).add({ yen }))],
 */
export function mergeable(input: WriteInput): BusinessWrite;
export function mergeable(input: WriteInput, second?: unknown): BusinessWrite {
  const write = toSingleWrite("mergeable", input, second);
  // Todoke watches for a `transaction()` for Postgres that the app builds and does not return. If
  // this write is one, the app returns the copy below in its place. So the original is noted as
  // used.
  noteTransactionUsed(write);
  const marked = { ...write, params: () => write.params(), [MERGEABLE]: true };
  return marked;
}

export const isMarkedMergeable = (write: BusinessWrite): boolean => MERGEABLE in write;

/**
 * @param second the app's second argument, if any. An object there is a second write, which is a
 * mistake.
 */
function toSingleWrite(name: string, input: WriteInput, second: unknown): BusinessWrite {
  if (Array.isArray(input) || isJsonObject(second)) {
    throw new DefinitionFault(`${name}() takes one write. Call it for each`);
  }
  return toBusinessWrite(input);
}

/** @throws DefinitionFault if it is not an array of writes */
export function toBusinessWrites(inputs: readonly WriteInput[]): readonly BusinessWrite[] {
  if (Array.isArray(inputs)) return inputs.flat().map(toBusinessWrite);
  throw new DefinitionFault(
    classifyValue(inputs) === "promise"
      ? "The writes are a promise. The function that builds them must not be async"
      : "The writes are not an array. Put a single write in brackets",
  );
}

function toBusinessWrite(input: WriteInput): BusinessWrite {
  if (classifyValue(input) === "promise") {
    throw new DefinitionFault(
      "A write is a promise. Remove go(), send() or async, and pass the write itself",
    );
  }
  if (typeof input !== "object" || input === null) {
    throw new DefinitionFault(
      `A write is ${input ? `a ${typeof input}` : input}. Leave it out of the array, or add a missing return`,
    );
  }
  if ("params" in input) return input;
  const item = "commit" in input ? input.commit() : input;
  const [[action, params] = [], ...otherFields] = Object.entries(item).filter(([, value]) => value);
  if (!isAction(action) || !isJsonObject(params)) throw new DefinitionFault(NOT_A_WRITE);
  if (otherFields.length > 0) {
    const field = otherFields[0]?.[0] ?? "";
    throw markAsOwnError(
      new DefinitionFault(`A write has ${field} beside ${action}. It takes one field`),
      field,
    );
  }
  const write = { params: () => ({ ...params, [ACTION]: action }), commit: () => item };
  return write;
}

export const isAction = (name: unknown): name is Action =>
  name === "Put" || name === "Update" || name === "Delete" || name === "ConditionCheck";

export const NOT_A_WRITE =
  "A write is not an ElectroDB write of one row, and not an object with Put, Update, Delete or ConditionCheck";
