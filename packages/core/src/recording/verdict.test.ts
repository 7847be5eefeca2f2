import { expect, test } from "vitest";
import { withGuards } from "../definition/guard.ts";
import { toWrite } from "../definition/write.ts";
import { rowIdOf } from "../dynamodb/row-id.ts";
import type { Reason } from "../dynamodb/transaction.ts";
import { verdictOf } from "./verdict.ts";

const key = { pk: { S: "read" } };
const guard = {
  table: "T",
  key,
  rowId: rowIdOf("T", key),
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
