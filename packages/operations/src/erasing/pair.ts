import { limits } from "@todoke/core/base/limits";
import { utf8Bytes } from "@todoke/core/base/text";
import { ApiProblem } from "../base/problem.ts";

/**
 * Joins two names, such as a table and a key, into one id or cursor of the content search. The
 * first name must have no line break.
 */
export const formatPair = (first: string, second: string): string => `${first}\n${second}`;

/**
 * The names become a key or a start key, and DynamoDB refuses one that is too long.
 *
 * @param maxSecondBytes the limit of the key attribute that gets the second name
 * @throws ApiProblem `invalid_request` if the text is not from {@link formatPair}
 */
export function parsePair(
  text: string,
  maxSecondBytes: number = limits.partitionKeyBytes,
): readonly [string, string] {
  const [, first, second] = /^([^\n]+)\n(.+)$/s.exec(text) ?? [];
  const fits = (name: string | undefined, maxBytes: number): name is string =>
    name !== undefined && utf8Bytes(name) <= maxBytes;
  if (fits(first, limits.partitionKeyBytes) && fits(second, maxSecondBytes)) return [first, second];
  const detail = "An id or the cursor is not from the search.";
  throw new ApiProblem("invalid_request", { detail });
}
