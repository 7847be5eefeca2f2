// Checks an app's write, and converts it to an item of a DynamoDB transaction.
import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { DefinitionFault } from "../base/errors.ts";
import { isJsonObject } from "../base/json.ts";
import { markAsOwnError } from "../base/quoting.ts";
import type { Warn } from "../diagnostics/warnings.ts";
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
import { callCommit, findEntityKeyNames, getEntitySchema } from "./entity-schema.ts";
import { assertCanBeSuperseded, type Composite, findComposites } from "./superseding.ts";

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
  /** For a supersedable write: the conditions that ElectroDB's `composite()` may have added. */
  readonly composites?: readonly Composite[];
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
  const action = params[ACTION] ?? detectAction(params, business);
  checkFields(action, params);
  assertPlainValues(action, params, business);
  const keyNames =
    action === "Put" ? (tableKeys[params.TableName] ?? findEntityKeyNames(business)) : undefined;
  const write = toWrite({ ...params, [ACTION]: action }, keyNames, warn);
  if (!write.supersedable) return write;
  assertCanBeSuperseded(write.item, Object.keys(write.key ?? {}), business);
  const { Update } = write.item;
  return Update ? { ...write, composites: findComposites(Update, business) } : write;
}

function detectAction(params: Params, business: BusinessWrite): Action {
  if (params.Item) return "Put";
  if (params.UpdateExpression !== undefined) return "Update";
  // ElectroDB gives get(), check() and delete() the same parameters. Only commit() tells them apart.
  const [action] = Object.keys(callCommit(business));
  if (isAction(action)) return action;
  if (action !== undefined) throw new DefinitionFault("A write is a get(), which writes nothing");
  throw new DefinitionFault(
    `A write on ${params.TableName} has a Key and no action. Use an item with Update, Delete or ConditionCheck`,
  );
}

const REQUIRED_FIELDS: Readonly<Record<Action, readonly (keyof Params & string)[]>> = {
  Put: ["Item"],
  Update: ["Key", "UpdateExpression"],
  Delete: ["Key"],
  ConditionCheck: ["Key", "ConditionExpression"],
};

/** The fields that every action may have. `Return…` only changes DynamoDB's response. */
const COMMON_FIELD =
  /^(TableName|ConditionExpression|ExpressionAttribute(Names|Values)|Return\w+)$/;

function checkFields(action: Action, params: Params): void {
  const table = params.TableName;
  const required: readonly string[] = REQUIRED_FIELDS[action];
  for (const [field, value] of Object.entries(params)) {
    if (value === undefined || required.includes(field) || COMMON_FIELD.test(field)) continue;
    const text = `The ${action} on ${table} has the field ${field}, which is not sent. Correct or remove it`;
    throw markAsOwnError(new DefinitionFault(text), field);
  }
  const missing = REQUIRED_FIELDS[action].find((field) => params[field] === undefined);
  if (missing !== undefined) {
    const advice = missing === "ConditionExpression" ? "Add it, or add where()" : "Add it";
    throw new DefinitionFault(`The ${action} on ${table} has no ${missing}. ${advice}`);
  }
}

/** Finds `{ S: "a" }` where `"a"` belongs. It would be stored as a map, and would equal no text. */
function assertPlainValues(action: Action, params: Params, business: BusinessWrite): void {
  const { Item, Key, ExpressionAttributeValues, TableName } = params;
  if (![Item ?? Key, ExpressionAttributeValues].some(isMarshalled)) return;
  // ElectroDB has checked its values against the entity, so they really are such maps.
  if (getEntitySchema(business).indexes) return;
  throw new DefinitionFault(
    `The ${action} on ${TableName} has values in DynamoDB's own format, with S or N. Use plain values. If you mean such a map, pass it as a Map`,
  );
}

const isMarshalled = (values: Values | undefined): boolean =>
  isJsonObject(values) && Object.keys(values).length > 0 && Object.values(values).every(isTagged);

/** Whether a value is valid in DynamoDB's own format. `{ N: 1 }` and `{ M: "sold out" }` are not. */
function isTagged(value: unknown): boolean {
  const [[tag, content] = [], other] = isJsonObject(value) ? Object.entries(value) : [];
  if (other !== undefined) return false;
  switch (tag) {
    case "S":
      return typeof content === "string";
    case "N":
      return typeof content === "string" && Number.isFinite(Number.parseFloat(content));
    case "B":
      return ArrayBuffer.isView(content);
    case "BOOL":
    case "NULL":
      return typeof content === "boolean";
    case "SS":
    case "NS":
    case "BS":
      return Array.isArray(content);
    case "L":
      return Array.isArray(content) && content.every(isTagged);
    case "M":
      return isJsonObject(content) && Object.values(content).every(isTagged);
    default:
      return false;
  }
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
      return [name, isSet ? toSet(value, place) : toValue(value, place, warn)];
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
