// An opaque value keeps its content outside its own fields. JSON and DynamoDB would store it as {}.
import { types } from "node:util";
import { DefinitionFault } from "../base/errors.ts";
import { stringifyJson } from "../base/json.ts";
import { printable } from "../base/text.ts";
import type { Warn } from "./warnings.ts";

/** @returns e.g. `a Set` or `a promise`; undefined if the value is not opaque */
export function opaqueKind(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
  // Each read of the watched `message.body` would count as a read by the definition.
  if (tag === "Object" && types.isProxy(value)) return undefined;
  if ("then" in value && typeof value.then === "function") return "a promise";
  if (tag === "Object")
    return hasOnlyPrivateFields(value) ? "an object with only private fields" : undefined;
  if (types.isBoxedPrimitive(value)) return undefined;
  const isOpaque = tag === "Set" || tag === "Map" || Object.keys(value).length === 0;
  return isOpaque ? `${/^[AEIO]/.test(tag) ? "an" : "a"} ${tag}` : undefined;
}

/** Only the source of its class tells it from an object that is really empty. */
const hasOnlyPrivateFields = (value: object): boolean =>
  Object.keys(value).length === 0 && String(value.constructor).includes("this.#");

/** @param kind from {@link opaqueKind} */
export function opaqueFault(place: string, kind: string): DefinitionFault {
  const advice =
    kind === "a promise"
      ? "Remove async: this code must be synchronous"
      : "Convert it to a plain object, an array or a text";
  return new DefinitionFault(`${place} is ${kind}, and its content would be lost. ${advice}`);
}

/**
 * Writes a value of the app as JSON.
 *
 * @param name what messages call the value
 * @throws DefinitionFault if it holds an opaque value
 */
export const toJsonText = (value: unknown, name: string, warn?: Warn): string =>
  stringifyJson(value, (key, one, original) => {
    const place = () => (key === "" ? name : `"${printable(key, 50)}" in ${name}`);
    const kind = opaqueKind(one);
    if (kind !== undefined) throw opaqueFault(place(), kind);
    if (typeof one === "function") warn?.(`${place()} is a function, and is left out. Call it`);
    if (typeof one === "number" ? !Number.isFinite(one) : one === null && types.isDate(original)) {
      warn?.(`${place()} is ${original}, and is sent as null. Check how it is calculated`);
    }
  });
