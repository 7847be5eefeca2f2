import { expect, test } from "vitest";
import { readFilter, writeFilter } from "./filter.ts";

test("a filter is written to the URL in a fixed order and read back", () => {
  const filter = { to: "2026-05-20T00:00:00.000Z", event_type: "order placed & paid" };
  const address = "?event_type=order+placed+%26+paid&to=2026-05-20T00%3A00%3A00.000Z";
  expect(writeFilter(filter)).toBe(address);
  expect(readFilter(address)).toEqual(filter);
});

test.each([
  ["?state=stale&from=yesterday&page=2", { state: "stale" }],
  ["?state=lost", {}],
  ["?event_type=%20", {}],
  [`?event_type=${"x".repeat(201)}`, {}],
  ["?%", {}],
])("invalid values in %s are ignored", (address, filter) => {
  expect(readFilter(address)).toEqual(filter);
});
