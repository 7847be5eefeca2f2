import type { TypeFilter } from "@todoke/core/dead-letters/type-filter";
import { ApiProblem } from "../base/problem.ts";
import { type Caller, hasRole } from "../contract/caller.ts";

/**
 * The conditions on the type, as they apply to this caller. The name of an unknown type is payload,
 * so a viewer must not be able to test a guess about it.
 *
 * @throws ApiProblem `forbidden` if a viewer passes `except_types`
 */
export function toCallersTypeFilter(
  { event_type, type_is, except_types }: TypeFilter,
  caller: Caller,
): TypeFilter {
  const hidesUnknownTypes = !hasRole(caller, "operator");
  if (hidesUnknownTypes && except_types !== undefined)
    throw new ApiProblem("forbidden", { role: "operator" });
  return { event_type, type_is, except_types, hidesUnknownTypes };
}
