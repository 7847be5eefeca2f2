import { ApiProblem } from "../base/problem.ts";

/**
 * Joins two names, such as a table and a key, into one id or cursor of the content search. The
 * first name must have no line break.
 */
export const formatPair = (first: string, second: string): string => `${first}\n${second}`;

/** @throws ApiProblem `invalid_request` if the text is not from {@link formatPair} */
export function parsePair(text: string): readonly [string, string] {
  const [, first, second] = /^([^\n]+)\n(.+)$/s.exec(text) ?? [];
  if (first !== undefined && second !== undefined) return [first, second];
  const detail = "An id or the cursor is not from the search.";
  throw new ApiProblem("invalid_request", { detail });
}
