import { expect, test } from "vitest";
import { type DeadLetterRow, listingAt, withFormer } from "./row.ts";

// Only these columns are read.
const row = {
  status: "open",
  group: "g",
  reason: "unknown_type",
  event_type: "Sato",
} as DeadLetterRow;

test("a row knows its earlier status, but nothing from before the changes that it keeps", () => {
  let current = withFormer(undefined, row, "10");
  for (let change = 1; change <= 8; change++) {
    const status = change % 2 ? "discarded" : "open";
    current = withFormer(current, { ...current, status }, `1${change}`);
  }
  const statuses = ["09", "12", "13", "17", "18"].map((time) => listingAt(current, time)?.status);
  expect(statuses).toEqual([undefined, undefined, "discarded", "discarded", "open"]);
});

test("an erased row keeps no earlier event type", () => {
  const erased = { ...row, status: "resolved", event_type: undefined, erased_at: "11" } as const;
  expect(JSON.stringify(withFormer(row, erased, "11"))).not.toContain("Sato");
});
