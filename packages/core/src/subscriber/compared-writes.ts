// Compares the DynamoDB writes that a retry passes to `once` with the committed ones. A retry that
// has read its own charge can pass a decline instead, and `once` must not report that as written.
//
// Correct code does not repeat its writes exactly: it has timestamps and random keys, or it updates
// the row that the first attempt has created. So two writes match if they have the same row or the
// same kind, and values are not compared. The kind has no table name, because a restore changes that.
import { createHash } from "node:crypto";
import type { BusinessWrite } from "../definition/business-write.ts";
import { getEntitySchema } from "../definition/entity-schema.ts";
import type { Write } from "../definition/write.ts";

/**
 * @param rows what `fromBusinessWrite` has made of each write
 * @returns `ROW.KIND` for each write, as short hashes with spaces between them. It is empty if a
 * row's key is not known, because nothing can be compared then.
 */
export function digestWrites(writes: readonly BusinessWrite[], rows: readonly Write[]): string {
  if (rows.some(({ key }) => key === undefined)) return "";
  return rows
    .flatMap((row, index) =>
      row.item.ConditionCheck ? [] : `${hash(row.rowId)}.${hash(describeKind(row, writes[index]))}`,
    )
    .join(" ");
}

/**
 * Whether the retry leaves out a committed write, and has a new one. One of the two alone is
 * harmless: a deploy can add a write, and a retry can skip a row that it has found.
 */
export const hasReplacedWrite = (committedDigest: string, retryDigest: string): boolean =>
  hasUnmatched(committedDigest, retryDigest) && hasUnmatched(retryDigest, committedDigest);

function hasUnmatched(digest: string, otherDigest: string): boolean {
  const otherHashes = new Set(otherDigest.split(/[ .]/));
  const isMatched = (write: string) => write.split(".").some((part) => otherHashes.has(part));
  return digest !== "" && !digest.split(" ").every(isMatched);
}

/** ElectroDB's entity. For a plain write, the attributes that it sets. */
function describeKind({ item: { Put, Update } }: Write, write: BusinessWrite | undefined): string {
  const entity = write && getEntitySchema(write).model?.entity;
  if (entity !== undefined) return entity;
  if (Put) return JSON.stringify(Object.keys(Put.Item ?? {}).sort());
  return JSON.stringify([Update?.UpdateExpression, Update?.ExpressionAttributeNames]);
}

const hash = (text: string): string =>
  createHash("sha256").update(text).digest("base64url").slice(0, 6);
