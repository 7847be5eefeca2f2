// Checks what an app's `identity()` has returned. A part that the fingerprint cannot see is equal
// for all events, so an event with the same id and other content would be skipped.
import { DefinitionFault } from "../base/errors.ts";
import { type Json, stringifyJson } from "../base/json.ts";
import { asObject } from "../base/object.ts";
import { explainOverflow } from "../values/nesting.ts";
import { classifyValue, describeOpaqueValue, hasPrivateFields } from "../values/plain-data.ts";

/** @throws DefinitionFault if the identity, or a part of it, cannot be compared */
export function assertIsComparable(identity: Json | undefined, payload: Json): void {
  const what =
    describeEmpty(identity, payload) ??
    explainOverflow(identity, "its result", () => findUncomparedPart(identity));
  if (what === undefined) return;
  throw new DefinitionFault(
    `It returned ${what}, which is equal for all events. Return the fields to compare, as plain values. Write an optional one as { name: value ?? null }`,
  );
}

function describeEmpty(identity: Json | undefined, payload: Json): string | undefined {
  // Such a payload has nothing to compare either.
  if (payload === null || (typeof payload === "object" && Object.keys(payload).length === 0))
    return undefined;
  if (identity === undefined || identity === null) return String(identity);
  const values = typeof identity === "object" ? Object.values(identity) : [];
  const isMissing = values.length > 0 && values.every((value) => value === undefined);
  return isMissing ? "only missing fields" : undefined;
}

/** The fingerprint covers only an object's own fields. For bytes, those are the whole content. */
function findUncomparedPart(identity: Json | undefined): string | undefined {
  let found: string | undefined;
  stringifyJson(identity, ({ original }) => {
    const kind = classifyValue(original);
    if (kind === "bytes") return;
    found ??= typeof original === "function" ? "a function" : describeOpaqueValue(original);
    if (kind === "instance" && hasPrivateFields(asObject(original)))
      found ??= "an object with private fields";
  });
  return found;
}
