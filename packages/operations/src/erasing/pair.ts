import { ApiProblem } from "../base/problem.ts";

/** Two names as one id or cursor, such as a table and a key. The first has no line break. */
export const writePair = (first: string, second: string): string => `${first}\n${second}`;

/** @throws ApiProblem `invalid_request` if {@link writePair} did not write the text */
export function readPair(text: string): readonly [string, string] {
  const [, first, second] = /^([^\n]+)\n(.+)$/s.exec(text) ?? [];
  if (first !== undefined && second !== undefined) return [first, second];
  const detail = "An id or the cursor is not from the search.";
  throw new ApiProblem("invalid_request", { detail });
}
