import { expect, test } from "vitest";
import { normalizeError } from "../dead-letters/text.ts";
import { withGuards } from "../definition/guard.ts";
import { toWrite } from "../definition/write.ts";
import { computeRowId } from "../dynamodb/row-id.ts";
import type { Reason } from "../dynamodb/transaction.ts";
import { verdictOf } from "./verdict.ts";

const key = { pk: { S: "read" } };
const guard = {
  table: "T",
  key,
  rowId: computeRowId("T", key),
  stored: key,
  declared: new Set<string>(),
};
const put = (pk: string) => toWrite({ TableName: "T", Item: { pk } }, ["pk"]);
const event = {
  eventId: "e",
  mismatch: () => undefined,
  writes: withGuards([put("inbox"), put("written")], [guard]),
};

const none: Reason = { kind: "none" };
const failed: Reason = { kind: "condition-failed", item: key };
const invalid: Reason = { kind: "invalid", error: "" };
const conflict: Reason = { kind: "contended", why: "transaction_conflict", error: "" };

test.each([
  [failed, none, { reason: "business_conflict" }],
  [failed, conflict, { why: "transaction_conflict" }],
  [failed, failed, { why: "row_changed" }],
  [invalid, conflict, { why: "transaction_conflict" }],
  [invalid, failed, { why: "row_changed" }],
])("a write is refused only if its guard is known to hold: %#", (written, read, verdict) => {
  expect(verdictOf(event, [none, written, read])).toMatchObject(verdict);
});

test.each([
  ["included", "newly-superseded"],
  [undefined, "superseded"],
] as const)(
  "a superseded event needs a receipt, unless it is a subscriber's: %s",
  (receipt, kind) => {
    const writes = [put("inbox"), put("receipt"), { ...put("written"), supersedable: true }];
    const verdict = verdictOf({ ...event, writes, ...(receipt && { receipt }) }, [
      none,
      none,
      failed,
    ]);
    expect(verdict).toEqual({ kind });
  },
);

const other = toWrite({ TableName: "Other", Item: { pk: "a" } }, ["pk"]);

test.each([
  ["included", [put("receipt"), put("a"), other], " (write number 3)"],
  ["no-room", [put("a")], " (write number 2)"],
  // The row that load() has read is no second write to its table.
  ["included", [put("receipt"), other], ""],
  [undefined, [put("a")], ""],
] as const)(
  "only the consumer says which of several writes to a table has failed: %#",
  (receipt, before, position) => {
    const last = put("last");
    const writes = withGuards([put("inbox"), ...before, last], [guard]);
    const verdictFor = (reason: Reason) =>
      verdictOf(
        { ...event, writes, ...(receipt && { receipt }) },
        writes.map((write) => (write === last ? reason : none)),
      );
    const missing = "The row of T that this event would change does not exist";
    expect(verdictFor({ ...failed, item: undefined })).toMatchObject({
      detail: missing + position,
    });
    expect(Object(verdictFor(failed)).detail.split("replacing it")[1]).toBe(position);
    expect(normalizeError("row_missing", missing + position)).toBe(missing);
  },
);
