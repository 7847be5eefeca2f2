// Checks an app's write, and converts it to an item of a DynamoDB transaction.
import type { TransactWriteItem, Update } from "@aws-sdk/client-dynamodb";
import { DefinitionFault } from "../base/errors.ts";
import { isJsonObject } from "../base/json.ts";
import { markAsOwnError } from "../base/quoting.ts";
import { formatWarning, type Warn, type Warning } from "../diagnostics/warnings.ts";
import {
  faultAt,
  type Item,
  itemBytes,
  toItem,
  toSet,
  toValue,
} from "../dynamodb/attribute-value.ts";
import { computeRowId } from "../dynamodb/row-id.ts";
import type { TableKeys } from "../dynamodb/tables.ts";
import {
  ACTION,
  type Action,
  type BusinessWrite,
  isAction,
  NOT_A_WRITE,
  SUPERSEDABLE,
} from "./business-write.ts";

/** One item of a transaction. */
export interface Write {
  readonly item: TransactWriteItem;
  /** The deployed name. */
  readonly table: string;
  /** Undefined only for a hand-written put to a table whose key schema is not known. */
  readonly key: Values | undefined;
  /** Equal for two writes of the same row. A transaction may write each row only once. */
  readonly rowId: string;
  readonly bytes: number;
  /** It is wrapped in `unlessSuperseded`. */
  readonly supersedable: boolean;
  /** For a supersedable write: the conditions that ElectroDB's `composite()` has added. */
  readonly composites?: readonly Composite[];
}

/** An index key is built from this attribute, so the row must have one of these values in it. */
export interface Composite {
  readonly field: string;
  readonly values: readonly Item[string][];
}

type Values = Readonly<Record<string, unknown>>;

interface Params {
  readonly TableName: string;
  readonly Item?: Values;
  readonly Key?: Values;
  readonly ConditionExpression?: string;
  readonly UpdateExpression?: string;
  readonly ExpressionAttributeNames?: Record<string, string>;
  readonly ExpressionAttributeValues?: Values;
  /** Set if the app has stated the action, with an item such as `{ Put: … }`. */
  readonly [ACTION]?: Action;
  /** Set by `unlessSuperseded()`. */
  readonly [SUPERSEDABLE]?: true;
}

/**
 * Converts one write of an event definition or of a subscriber.
 *
 * @throws DefinitionFault if it is not a write, or has a value that DynamoDB cannot store
 */
export function fromBusinessWrite(
  business: BusinessWrite,
  tableKeys: TableKeys = {},
  warn?: Warn,
): Write {
  const params = business.params();
  assertParams(params);
  const action = params[ACTION] ?? detectAction(params, business, warn);
  checkFields(action, params, warn);
  const keyNames =
    action === "Put" ? (tableKeys[params.TableName] ?? findEntityKeyNames(business)) : undefined;
  const write = toWrite({ ...params, [ACTION]: action }, keyNames, warn);
  const update = write.supersedable && write.item.Update;
  return update ? { ...write, composites: findComposites(update, business) } : write;
}

function detectAction(params: Params, business: BusinessWrite, warn: Warn | undefined): Action {
  if (params.Item) return "Put";
  if (params.UpdateExpression !== undefined) return "Update";
  // ElectroDB gives get(), check() and delete() the same parameters. Only commit() tells them apart.
  const [action] = Object.keys(callCommit(business));
  if (isAction(action)) return action;
  if (action !== undefined) throw new DefinitionFault("A write is a get(), which writes nothing");
  const other = NEVER_IN_A_DELETE.find((name) => name in params);
  if (other !== undefined) {
    throw new DefinitionFault(`A write has ${other}. Use an item with Update or ConditionCheck`);
  }
  warn?.({ code: "implicit_delete", table: params.TableName });
  return "Delete";
}

const NEVER_IN_A_DELETE = ["AttributeUpdates", "ProjectionExpression", "ConsistentRead"];

const REQUIRED_FIELDS: Readonly<Record<Action, readonly (keyof Params & string)[]>> = {
  Put: ["Item"],
  Update: ["Key", "UpdateExpression"],
  Delete: ["Key"],
  ConditionCheck: ["Key", "ConditionExpression"],
};

/** The fields that every action may have. `Return…` only changes DynamoDB's response. */
const COMMON_FIELD =
  /^(TableName|ConditionExpression|ExpressionAttribute(Names|Values)|Return\w+)$/;

function checkFields(action: Action, params: Params, warn: Warn | undefined): void {
  const table = params.TableName;
  const required: readonly string[] = REQUIRED_FIELDS[action];
  const isTransactItem = params[ACTION] !== undefined;
  for (const [field, value] of Object.entries(params)) {
    if (value === undefined || required.includes(field) || COMMON_FIELD.test(field)) continue;
    const unknownField: Warning = { code: "unknown_write_field", action, table, field };
    // An item is refused. Released versions accept an app's own params() with such a field, so
    // those only get a warning.
    if (isTransactItem)
      throw markAsOwnError(new DefinitionFault(formatWarning(unknownField)), field);
    warn?.(unknownField);
  }
  const missing = REQUIRED_FIELDS[action].find((field) => params[field] === undefined);
  if (missing !== undefined) {
    const advice = missing === "ConditionExpression" ? "Add it, or add where()" : "Add it";
    throw new DefinitionFault(`The ${action} on ${table} has no ${missing}. ${advice}`);
  }
  if (params[SUPERSEDABLE] && params.ConditionExpression === undefined) {
    warn?.({ code: "superseded_without_condition", action, table });
  }
  if (!isTransactItem) return;
  const marshalled: Warning = { code: "marshalled_values", action, table };
  // The app has written { S: "a" } where "a" belongs. In a key or a whole item that is always a
  // mistake, because a key is never a map. An expression's value may really be such a map.
  if (isMarshalled(params.Item ?? params.Key)) throw new DefinitionFault(formatWarning(marshalled));
  if (!isMarshalled(params.ExpressionAttributeValues)) return;
  // With marshalled values the condition would always fail. In unlessSuperseded(), each event would
  // then get a receipt as superseded, and could not be applied after the fix.
  if (params[SUPERSEDABLE]) throw new DefinitionFault(formatWarning(marshalled));
  warn?.(marshalled);
}

/**
 * Whether all values look like DynamoDB's own format, such as `{ S: "a" }`. That format writes
 * numbers as texts, so `{ N: 1 }` is an ordinary map.
 */
function isMarshalled(values: Values = {}): boolean {
  const isTagged = (value: unknown) =>
    isJsonObject(value) &&
    /^([SNB]S?|BOOL|NULL|L|M)$/.test(Object.keys(value).join()) &&
    typeof Object.values(value)[0] !== "number";
  return Object.keys(values).length > 0 && Object.values(values).every(isTagged);
}

/** What ElectroDB would pass to a transaction of its own. Empty for hand-written parameters. */
const callCommit = (business: BusinessWrite): object =>
  "commit" in business && typeof business.commit === "function" ? business.commit() : {};

interface EntityKey {
  readonly field: string;
  readonly composite?: readonly string[];
}

interface EntityIndex {
  readonly index?: string;
  readonly pk: EntityKey;
  readonly sk?: EntityKey;
  /** Decides whether a row is in the index. */
  readonly condition?: unknown;
}

interface EntitySchema {
  readonly attributes?: Readonly<Record<string, { readonly field?: string }>>;
  readonly indexes?: Readonly<Record<string, EntityIndex>>;
}

/** ElectroDB attaches the entity to the result of commit(), under a symbol that it does not export. */
function getEntitySchema(business: BusinessWrite): EntitySchema {
  const commit = callCommit(business);
  const [symbol] = Object.getOwnPropertySymbols(commit);
  return (symbol && Reflect.get(commit, symbol)?.()?.entity?.schema) ?? {};
}

/** The key attributes that the write's entity declares. */
function findEntityKeyNames(business: BusinessWrite): readonly string[] | undefined {
  const { indexes = {} } = getEntitySchema(business);
  const primary = Object.values(indexes).find(({ index }) => !index);
  return primary && [primary.pk.field, ...(primary.sk ? [primary.sk.field] : [])];
}

/**
 * Finds the conditions of an update that come from ElectroDB's `composite()`, and not from the
 * app's `where()`. In `unlessSuperseded`, a failed condition skips the event. If one of these has
 * failed, the event may be the newest, and must not be skipped (see recording/verdict.ts).
 *
 * `composite()` adds the same text as `where()` with `eq`, and leaves no other mark. But ElectroDB
 * can rebuild an index key only from attributes that the update sets, or that `composite()` states.
 * So a condition on any other attribute of a rebuilt key is from `composite()`. An index with a
 * `condition` needs these attributes also to remove its keys.
 */
function findComposites(update: Update, business: BusinessWrite): Composite[] {
  const { ExpressionAttributeNames: names = {}, ExpressionAttributeValues: values = {} } = update;
  // Finds each `#name = :value`: a comparison in a condition, or an assignment in an update.
  const parseEquations = (expression = "") =>
    Array.from(expression.matchAll(/(?<!\.)(#\w+) = (:\w+)?/g), ([, name = "", value = ""]) => ({
      field: names[name],
      value: values[value],
    }));
  const conditionEquations = parseEquations(update.ConditionExpression);
  if (conditionEquations.length === 0) return [];
  const assigned = new Set(parseEquations(update.UpdateExpression).map(({ field }) => field));
  const [, removal = ""] = /\bREMOVE ((?:#[^\s,]+,? ?)+)/.exec(update.UpdateExpression ?? "") ?? [];
  const removed = new Set(removal.split(/[, ]+/).flatMap((name) => names[name] ?? []));
  const findRebuiltKeys = ({ pk, sk, condition }: EntityIndex) =>
    (sk ? [pk, sk] : [pk]).filter(
      ({ field }) => assigned.has(field) || (condition !== undefined && removed.has(field)),
    );
  const { attributes = {}, indexes = {} } = getEntitySchema(business);
  // From the keys that the update rebuilds to the attributes that they are built from. Of those, it
  // keeps the ones that the condition compares, and that the update neither sets nor removes.
  return Object.values(indexes)
    .flatMap(findRebuiltKeys)
    .flatMap(({ composite = [] }) => composite)
    .map((name) => attributes[name]?.field ?? name)
    .map((field) => ({
      field,
      values: conditionEquations.flatMap((test) =>
        test.field === field && test.value ? [test.value] : [],
      ),
    }))
    .filter(
      ({ field, values }) => !assigned.has(field) && !removed.has(field) && values.length > 0,
    );
}

/**
 * Converts the parameters of a write, in the document client's form. A delete and a check must be
 * marked with their {@link ACTION}.
 *
 * @param keyNames the table's key attributes. Only a put needs them: the others have a `Key`.
 * @throws DefinitionFault for a value that DynamoDB cannot store
 */
export function toWrite(params: unknown, keyNames?: readonly string[], warn?: Warn): Write {
  assertParams(params);
  const { TableName: table, Item, ConditionExpression, UpdateExpression } = params;
  const common = {
    TableName: table,
    ConditionExpression,
    ExpressionAttributeNames: params.ExpressionAttributeNames,
    ExpressionAttributeValues: toExpressionValues(params, warn),
    // A failed condition returns the stored row, so a duplicate costs no read.
    ReturnValuesOnConditionCheckFailure: "ALL_OLD",
  } as const;
  const supersedable = params[SUPERSEDABLE] === true;
  if (Item) {
    const row = toItem(Item, table, warn);
    const key = keyNames && Object.fromEntries(keyNames.map((name) => [name, Item[name]]));
    const item = { Put: { ...common, Item: row } };
    const rowId = computeRowId(table, row, keyNames);
    return { item, table, key, rowId, bytes: itemBytes(row), supersedable };
  }
  const Key = toItem(params.Key ?? {}, table, warn);
  let item: TransactWriteItem;
  if (UpdateExpression !== undefined) item = { Update: { ...common, Key, UpdateExpression } };
  else if (params[ACTION] === "Delete") item = { Delete: { ...common, Key } };
  else if (params[ACTION] === "ConditionCheck") item = { ConditionCheck: { ...common, Key } };
  else throw new DefinitionFault(NOT_A_WRITE);
  const bytes = itemBytes({ ...Key, ...common.ExpressionAttributeValues });
  return { item, table, key: params.Key, rowId: computeRowId(table, Key), bytes, supersedable };
}

function assertParams(value: unknown): asserts value is Params {
  if (!isJsonObject(value)) throw new DefinitionFault(NOT_A_WRITE);
  if (!isJsonObject(value.Item) && !isJsonObject(value.Key)) {
    throw new DefinitionFault(ACTION in value ? "A write has no Item and no Key" : NOT_A_WRITE);
  }
  if (typeof value.TableName !== "string") throw new DefinitionFault("A write has no TableName");
}

function toExpressionValues(params: Params, warn: Warn | undefined): Item | undefined {
  const { TableName, ExpressionAttributeValues: values, UpdateExpression = "" } = params;
  if (values === undefined) return undefined;
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => {
      // For error messages only: ElectroDB calls a value of `paid_at` `:paid_at_u0`.
      const place = `${TableName}.${name.slice(1).replace(/_?u?\d+$/, "")}`;
      if (value === undefined) {
        throw faultAt(place, "is undefined. Leave it out of the write, or use null");
      }
      const isSet = Array.isArray(value) && findSetOperands(UpdateExpression).includes(name);
      return [name, isSet ? toSet(value, place, warn) : toValue(value, place, warn)];
    }),
  );
}

/**
 * The operands of ADD and DELETE: in DynamoDB's grammar, the only values that directly follow a path.
 * DynamoDB always refuses a list there, so sending it as a set changes no valid write. Apps rely on
 * this for `add({ tags: ["a"] })` on an attribute of type `any`, which ElectroDB leaves a list.
 */
const findSetOperands = (update: string): readonly string[] =>
  update.match(/(?<=[\w\]] ):\w+/g) ?? [];
