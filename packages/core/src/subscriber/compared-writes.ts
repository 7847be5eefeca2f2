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

/** The writes of one kind. It holds only hashes, because a key can be personal data. */
interface WriteGroup {
  /** ElectroDB's entity. For a plain write, the attributes that it sets. */
  readonly kind: readonly string[];
  readonly rows: readonly string[];
}

/** The claim must also have room for the result of `remember`. */
const MAX_DIGEST_CHARACTERS = 2_000;

/**
 * @param rows what `fromBusinessWrite` has made of each write
 * @returns the JSON of the groups. Undefined if there is nothing to compare, or if a row's key is not known.
 */
export function digestWrites(
  writes: readonly BusinessWrite[],
  rows: readonly Write[],
): string | undefined {
  if (rows.some(({ key }) => key === undefined)) return undefined;
  const hashed = rows.flatMap((row, index) =>
    row.item.ConditionCheck
      ? []
      : { kind: listKindNames(row, writes[index]).map(hash).sort(), row: hash(row.rowId) },
  );
  const groups = [...Map.groupBy(hashed, ({ kind }) => kind.join())]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(
      ([, same]): WriteGroup => ({
        kind: same[0]?.kind ?? [],
        rows: same.map(({ row }) => row).sort(),
      }),
    );
  const digest = JSON.stringify(groups);
  return groups.length > 0 && digest.length <= MAX_DIGEST_CHARACTERS ? digest : undefined;
}

export type WriteComparison =
  /** The same rows, with the same kinds of write. */
  | "same"
  /** The retry leaves out a committed write, and has a new one. */
  | "replaced"
  /** Correct code gives this too: a deploy adds a write, or a retry skips a row that it has found. */
  | "unclear";

/** It takes two results of {@link digestWrites}. */
export function compareWrites(
  committedDigest: string | undefined,
  retryDigest: string | undefined,
): WriteComparison {
  if (committedDigest === undefined || retryDigest === undefined) return "unclear";
  if (committedDigest === retryDigest) return "same";
  const [committed, retry] = [JSON.parse(committedDigest), JSON.parse(retryDigest)];
  return hasUnmatched(committed, retry) && hasUnmatched(retry, committed) ? "replaced" : "unclear";
}

function hasUnmatched(groups: readonly WriteGroup[], others: readonly WriteGroup[]): boolean {
  const otherRows = new Set(others.flatMap(({ rows }) => rows));
  return groups.some(
    ({ kind, rows }) =>
      !others.some((other) => isSameKind(kind, other.kind)) &&
      rows.some((row) => !otherRows.has(row)),
  );
}

/** One of them may have more attributes, because an attribute can be optional or new. */
const isSameKind = (a: readonly string[], b: readonly string[]): boolean =>
  a.every((name) => b.includes(name)) || b.every((name) => a.includes(name));

function listKindNames({ item }: Write, write: BusinessWrite | undefined): readonly string[] {
  const entity = write && getEntitySchema(write).model?.entity;
  if (entity !== undefined) return [`entity ${entity}`];
  if (item.Put) return Object.keys(item.Put.Item ?? {});
  if (item.Update === undefined) return ["a delete"];
  const { UpdateExpression = "", ExpressionAttributeNames: names = {} } = item.Update;
  // Each word except the values, which start with a colon. Keywords such as SET count too.
  const words = UpdateExpression.match(/(?<![:\w])#?\w+/g) ?? [];
  return words.map((word) => (word.startsWith("#") ? (names[word] ?? word) : word));
}

const hash = (text: string): string =>
  createHash("sha256").update(text).digest("base64url").slice(0, 6);
