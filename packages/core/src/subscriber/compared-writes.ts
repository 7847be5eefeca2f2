// Compares the DynamoDB writes that a retry passes to `once` with the committed ones. A retry that
// has read its own charge can pass a decline instead, and `once` must not report that as written.
//
// Correct code does not repeat its writes exactly: it has timestamps and random keys, or it updates
// the row that the first attempt has created. So two writes match if they have the same row or the
// same kind. The kind has no table name, because a restore changes that.
import { createHash } from "node:crypto";
import type { BusinessWrite } from "../definition/business-write.ts";
import { getEntitySchema } from "../definition/entity-schema.ts";
import type { Write } from "../definition/write.ts";

/** The writes of one kind. Names, keys and words are hashed, because they can be personal data. */
interface WriteGroup {
  /** `Put`, `Update` or `Delete`. */
  readonly action: string;
  /** ElectroDB's entity. For a plain write, the attributes that it sets. */
  readonly kind: readonly string[];
  /** By row: the words that are written to it, such as a status. */
  readonly rows: Readonly<Record<string, string>>;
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
  const hashed = rows
    .flatMap((row, index) => (row.item.ConditionCheck ? [] : hashWrite(row, writes[index])))
    .sort((a, b) => (a.row < b.row ? -1 : 1));
  const groups = new Map<string, WriteGroup>();
  for (const { action, kind, row, words } of hashed) {
    const name = [action, ...kind].join();
    groups.set(name, { action, kind, rows: { ...groups.get(name)?.rows, [row]: words } });
  }
  const digest = JSON.stringify([...groups.values()]);
  return groups.size > 0 && digest.length <= MAX_DIGEST_CHARACTERS ? digest : undefined;
}

export type WriteComparison =
  /** The same rows, kinds and words. */
  | "same"
  /** The retry leaves out a committed write, and has a new one or changes a word in another. */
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
  if (!hasUnmatched(committed, retry)) return "unclear";
  return hasUnmatched(retry, committed) || hasOtherWords(committed, retry) ? "replaced" : "unclear";
}

function hasUnmatched(groups: readonly WriteGroup[], others: readonly WriteGroup[]): boolean {
  const otherRows = new Set(others.flatMap(({ rows }) => Object.keys(rows)));
  return groups.some(
    ({ kind, rows }) =>
      !others.some((other) => isSameKind(kind, other.kind)) &&
      Object.keys(rows).some((row) => !otherRows.has(row)),
  );
}

/** A put has more words than an update of the same row, so only equal actions are compared. */
const hasOtherWords = (groups: readonly WriteGroup[], others: readonly WriteGroup[]): boolean =>
  groups.some(({ action, rows }) =>
    others
      .filter((other) => other.action === action)
      .flatMap((other) => Object.entries(other.rows))
      .some(([row, words]) => Object.hasOwn(rows, row) && rows[row] !== words),
  );

/** One of them may have more attributes, because an attribute can be optional or new. */
const isSameKind = (a: readonly string[], b: readonly string[]): boolean =>
  a.every((name) => b.includes(name)) || b.every((name) => a.includes(name));

function hashWrite(row: Write, write: BusinessWrite | undefined) {
  return {
    action: Object.keys(row.item).join(),
    kind: listKindNames(row, write).map(hash).sort(),
    row: hash(row.rowId),
    words: hash(JSON.stringify(listWords(row).sort())),
  };
}

/** Booleans, and texts without a digit. Other values differ in correct code: times, ids and counts. */
function listWords({ item: { Put, Update } }: Write): (string | boolean)[] {
  const values = Object.values(Put?.Item ?? Update?.ExpressionAttributeValues ?? {});
  return values.flatMap(({ S, BOOL }) => BOOL ?? (S === undefined || /\d/.test(S) ? [] : S));
}

function listKindNames({ item }: Write, write: BusinessWrite | undefined): readonly string[] {
  const entity = write && getEntitySchema(write).model?.entity;
  if (entity !== undefined) return [`entity ${entity}`];
  if (item.Put) return Object.keys(item.Put.Item ?? {});
  if (item.Update === undefined) return ["a delete"];
  const { UpdateExpression = "", ExpressionAttributeNames: names = {} } = item.Update;
  // Each token except the values, which start with a colon. Keywords such as SET count too.
  const tokens = UpdateExpression.match(/(?<![:\w])#?\w+/g) ?? [];
  return tokens.map((token) => (token.startsWith("#") ? (names[token] ?? token) : token));
}

const hash = (text: string): string =>
  createHash("sha256").update(text).digest("base64url").slice(0, 6);
