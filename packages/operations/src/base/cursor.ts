import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { z } from "zod";
import { ApiProblem } from "./problem.ts";

export interface PageRequest {
  readonly limit: number;
  readonly cursor?: string | undefined;
}

/**
 * Encodes the `next_cursor` of a page. It is compressed, because a cursor can hold sixteen similar
 * event ids and must fit in a URL.
 */
export const encodeCursor = (value: object): string =>
  deflateRawSync(JSON.stringify(value)).toString("base64url");

/**
 * @throws ApiProblem `invalid_request` if the cursor is not one that {@link encodeCursor} made for
 * this schema
 */
export function decodeCursor<Value>(
  cursor: string | undefined,
  schema: z.ZodType<Value>,
): Value | undefined {
  if (cursor === undefined) return undefined;
  try {
    const json = inflateRawSync(Buffer.from(cursor, "base64url"), { maxOutputLength: 64 * 1_024 });
    return schema.parse(JSON.parse(json.toString()));
  } catch {
    const issues = [{ path: "cursor", message: "must be a next_cursor of this route" }];
    throw new ApiProblem("invalid_request", { issues });
  }
}
