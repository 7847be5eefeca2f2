// A failed condition in `unlessSuperseded` skips the event for good. This file reads such a write's
// expressions, to find the cases in which that would be wrong. recording/verdict.ts uses the results.
import type { TransactWriteItem, Update } from "@aws-sdk/client-dynamodb";
import { DefinitionFault } from "../base/errors.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import type { BusinessWrite } from "./business-write.ts";
import { type EntityIndex, getEntitySchema } from "./entity-schema.ts";

/** An index key is built from this attribute, so the row must have one of these values in it. */
export interface Composite {
  readonly field: string;
  readonly values: readonly Item[string][];
}

/**
 * `patch()` and `remove()` add the condition that the row exists, and `composite()` adds that it has
 * certain values. Neither says whether the row is newer than the event.
 *
 * @throws DefinitionFault if the write has no other condition
 */
export function assertCanBeSuperseded(
  item: TransactWriteItem,
  keyNames: readonly string[],
  business: BusinessWrite,
): void {
  // The item has one field, such as `Put` or `Update`.
  const [[action, params] = []] = Object.entries(item);
  const { ConditionExpression: condition = "", ExpressionAttributeNames: names = {} } = params;
  const composites = new Set(item.Update ? findNeededComposites(item.Update, business) : []);
  const isImplied = (term: string) => {
    const [, existing, compared] = /^(?:attribute_exists(#?\w+)|(#\w+)=:\w+)$/.exec(term) ?? [];
    // `composite()` compares each attribute once, so a second comparison is the app's own.
    return existing
      ? keyNames.includes(names[existing] ?? existing)
      : composites.delete(names[compared ?? ""]);
  };
  const terms = String(condition)
    .split(/\bAND\b/i)
    .map((term) => term.replace(/[()\s]/g, ""));
  if (!terms.every((term) => term === "" || isImplied(term))) return;
  throw new DefinitionFault(
    `The ${action} on ${params.TableName} is in unlessSuperseded() but has no condition of yours, so an older event would overwrite a newer one. Compare a time or a version in where() or ConditionExpression`,
  );
}

/**
 * Finds the conditions of an update that may come from ElectroDB's `composite()`, and not from the
 * app's `where()`. If one of these has failed, the event may be the newest, and must not be skipped.
 *
 * `composite()` adds the same text as `where()` with `eq`, and leaves no other mark.
 */
export function findComposites(update: Update, business: BusinessWrite): Composite[] {
  const equations = parseEquations(update.ConditionExpression, update);
  if (equations.length === 0) return [];
  const fields = [
    ...findNeededComposites(update, business),
    ...findLeadingComposites(update, business),
  ];
  return [...new Set(fields)].flatMap((field) => {
    const values = equations.flatMap((test) => (test.field === field && test.value) || []);
    return values.length > 0 ? { field, values } : [];
  });
}

/** Finds each `#name = :value`: a comparison in a condition, or an assignment in an update. */
const parseEquations = (expression: string | undefined, update: Update) =>
  Array.from(
    (expression ?? "").matchAll(/(?<!\.)(#\w+) = (:\w+)?/g),
    ([, name = "", value = ""]) => ({
      field: update.ExpressionAttributeNames?.[name],
      value: update.ExpressionAttributeValues?.[value],
    }),
  );

/**
 * ElectroDB can rebuild an index key only from attributes that the update sets, or that
 * `composite()` states. So `composite()` has stated each other attribute of a rebuilt key. An index
 * with a `condition` needs these attributes also to remove its keys.
 */
function findNeededComposites(update: Update, business: BusinessWrite): string[] {
  const { UpdateExpression = "", ExpressionAttributeNames: names = {} } = update;
  const assigned = new Set(parseEquations(UpdateExpression, update).map(({ field }) => field));
  const [, removal = ""] = /\bREMOVE ((?:#[^\s,]+,? ?)+)/.exec(UpdateExpression) ?? [];
  const removed = new Set(removal.split(/[, ]+/).flatMap((name) => names[name] ?? []));
  const isRebuilt = (field: string, { condition }: EntityIndex) =>
    assigned.has(field) || (condition !== undefined && removed.has(field));
  return listKeyParts(business, isRebuilt).filter(
    (field) => !assigned.has(field) && !removed.has(field),
  );
}

/**
 * `composite()` can also state attributes that no key needs. It must be called before `where()`, and
 * ElectroDB puts a bracket after the first comparison when it adds another. So they come first:
 *
 *     (attribute_exists(#pk) AND #shop = :shop0) AND #region = :region0 AND #at < :at0
 *
 * A single `where()` gives that bracket only if the app writes it.
 */
const LEADING_EQUATIONS =
  /^\((?:attribute_exists\(#\w+\) AND )*#\w+ = :\w+\) AND (?:#\w+ = :\w+(?: AND |$))*/;

function findLeadingComposites(update: Update, business: BusinessWrite): string[] {
  const [leading] = LEADING_EQUATIONS.exec(update.ConditionExpression ?? "") ?? [];
  if (leading === undefined) return [];
  const compared = parseEquations(leading, update).map(({ field }) => field);
  // `composite()` ignores an attribute that is in no key.
  return listKeyParts(business, () => true).filter((field) => compared.includes(field));
}

/** The stored names of the attributes from which the chosen keys are built. */
function listKeyParts(
  business: BusinessWrite,
  isChosen: (keyField: string, index: EntityIndex) => boolean,
): string[] {
  const { attributes = {}, indexes = {} } = getEntitySchema(business);
  return Object.values(indexes)
    .flatMap((index) => [index.pk, index.sk].filter((key) => key && isChosen(key.field, index)))
    .flatMap((key) => key?.composite ?? [])
    .map((name) => attributes[name]?.field ?? name);
}

/** `a :a` in an `ADD`. In a `DELETE`, the value is a set. */
const ADDED_VALUE = /(?<=[\w\]]\s*):\w+/g;

/** An assignment in a `SET`. Its right side ends at the next comma or clause. */
const ASSIGNMENT =
  /([^\s,=]+)\s*=((?:if_not_exists\s*\([^()]*\)|(?!\s(?:ADD|REMOVE|DELETE)\s)[^,])+)/gi;

/** Whether the write adds to a number or subtracts from it. A later event does not make up for that. */
export function changesAmount({ Update }: TransactWriteItem): boolean {
  const { UpdateExpression = "", ExpressionAttributeNames: names = {} } = Update ?? {};
  const readNumber = (name: string) => Number(Update?.ExpressionAttributeValues?.[name]?.N ?? 0);
  const isAdded = UpdateExpression.match(ADDED_VALUE)?.some((name) => readNumber(name) !== 0);
  if (isAdded) return true;
  const resolve = (path: string) => path.replace(/#\w+/g, (name) => names[name] ?? name);
  return [...UpdateExpression.matchAll(ASSIGNMENT)].some(([, target = "", value = ""]) => {
    const operands = value
      .split(/[+-]/)
      .map((operand) => operand.replace(/if_not_exists|,.*|[()\s]/g, ""));
    const others = operands.filter((operand) => resolve(operand) !== resolve(target));
    const isZero = (operand: string) => operand.startsWith(":") && readNumber(operand) === 0;
    return operands.length === 2 && others.length < 2 && !others.some(isZero);
  });
}
