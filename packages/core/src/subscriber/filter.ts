// A subscriber's `types`, as the filter policy of its SNS subscription. The component, the local
// system, the subscriber's function and the API all use this.
import { unescape as percentDecode } from "node:querystring";
import { isJsonObject, parseJson } from "../base/json.ts";
import { lineFault } from "../base/text.ts";
import { asAttribute } from "../definition/notification.ts";
import { sha256Hex } from "../messages/fingerprint.ts";

/** @see https://docs.aws.amazon.com/sns/latest/dg/subscription-filter-policy-constraints.html */
const MAX_TYPES = 150;

/**
 * Checks the argument of `subscribe`. SNS accepts a filter that matches nothing, and then drops
 * every notification without an error.
 *
 * @returns the types, sorted and each once, or an error message
 */
export function parseSubscriberTypes(types: unknown): readonly string[] | undefined | string {
  if (types === undefined) return undefined;
  const example = 'Use a list of event types, such as ["invoice.paid"].';
  if (!Array.isArray(types)) return `types is not a list. ${example}`;
  if (types.length === 0) return "types is empty. Name an event type, or leave types out for all.";
  for (const [index, type] of types.entries()) {
    if (typeof type !== "string") return `types[${index}] is not a text. ${example}`;
    const fault = type === "" ? "is empty" : lineFault(type);
    if (fault) return `types[${index}] ${fault}. ${example}`;
    // The consumer's `ignore` accepts such patterns, but `types` does not.
    if (type === "*" || type.endsWith(".*"))
      return `types[${index}] is "${type}", but types has no wildcards. Name each event type.`;
  }
  // Sorted, so that another order in the configuration changes no resource.
  const sorted = [...new Set<string>(types)].sort();
  if (sorted.length <= MAX_TYPES) return sorted;
  return `types has ${sorted.length} event types, and SNS allows ${MAX_TYPES} in a filter. Use two subscribers, or leave types out for all.`;
}

// SNS's documentation says that a filter needs `\` and `"` escaped twice: once more than JSON does.
// https://docs.aws.amazon.com/sns/latest/dg/subscription-filter-policy-constraints.html
const escapeForFilter = (attribute: string): string => attribute.replace(/[\\"]/g, "\\$&");
const unescapeFromFilter = (value: string): string => value.replace(/\\([\\"])/g, "$1");
const isEscaped = (value: string): boolean => escapeForFilter(unescapeFromFilter(value)) === value;

/**
 * Builds the filter policy. SNS compares its values with the attribute as it was published, so each
 * type is first encoded as that attribute is.
 *
 * AWS gives no example of the second escape, and a filter that does not match drops notifications
 * without an error. So a type such as `App\Paid` is listed twice, if the filter has room: with the
 * second escape, and without it. `App\\Paid` is listed only with it. Without it, SNS would read
 * that as `App\Paid`, which is another type.
 */
export function buildFilterPolicy(types: readonly string[]): string {
  const attributes = types.map(asAttribute);
  const values = [
    ...attributes.map(escapeForFilter),
    ...attributes.filter((attribute) => !isEscaped(attribute)),
  ];
  return JSON.stringify({ event_type: values.slice(0, MAX_TYPES) });
}

/**
 * @param attributes of a subscription
 * @returns the only types that pass its filter, or undefined if the filter does not list them
 */
export function parseFilterPolicyTypes(
  attributes: Readonly<Record<string, string>>,
): readonly string[] | undefined {
  if (attributes.FilterPolicyScope === "MessageBody") return undefined;
  const policy = parseJson(attributes.FilterPolicy ?? "");
  const values = isJsonObject(policy) ? policy.event_type : undefined;
  // An app's `$transform` can set any filter, such as one with a prefix.
  if (!Array.isArray(values) || !values.every((value) => typeof value === "string"))
    return undefined;
  // A value without the second escape may match too, so a replay must not skip its type.
  const types = values.map((value) =>
    percentDecode(isEscaped(value) ? unescapeFromFilter(value) : value),
  );
  return [...new Set(types)].sort();
}

/** Whether a subscription has exactly the filter that a deploy gives to the types of this tag. */
export function isFilterForTypesTag(
  attributes: Readonly<Record<string, string>>,
  typesTag: string,
): boolean {
  const types = parseFilterPolicyTypes(attributes);
  if (types === undefined || computeTypesTag(types) !== typesTag) return false;
  const normalizePolicy = (policy = "") =>
    JSON.stringify(parseJson(policy), (_, value) =>
      Array.isArray(value) ? value.toSorted() : value,
    );
  return normalizePolicy(attributes.FilterPolicy) === normalizePolicy(buildFilterPolicy(types));
}

const shortHash = (text: string): string => sha256Hex(text).slice(0, 8);

/** The value of the queue's tag `todoke:types`. A tag cannot hold the list, or every character. */
export const computeTypesTag = (types: readonly string[]): string =>
  shortHash(JSON.stringify(types));

/**
 * The function's `TODOKE_TYPES`. It has hashes, because all variables together may have 4 KB.
 *
 * @param inbox its deployed name. It tells which subscriber is meant, if one file creates several.
 */
export const formatTypesVariable = (inbox: string, types: readonly string[]): string =>
  [inbox, ...types.map(shortHash)].join(" ");

/** @param variable a result of {@link formatTypesVariable}, or undefined without a filter */
export function isFilteredOut(type: string, inbox: string, variable = ""): boolean {
  const [filteredInbox, ...hashes] = variable.split(" ");
  return hashes.length > 0 && inbox === filteredInbox && !hashes.includes(shortHash(type));
}
