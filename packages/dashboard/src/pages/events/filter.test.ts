import { expect, test } from "vitest";
import { parseEventFilter, toEventListPath, toEventQuery, toJobFilter } from "./filter.ts";

const at = "2026-05-20T00:00:00.000Z";

test("a filter is written to the URL in a fixed order and read back", () => {
  const filter = { to: at, event_type: "order placed & paid" };
  const search = "?event_type=order+placed+%26+paid&to=2026-05-20T00%3A00%3A00.000Z";
  expect(toEventListPath(filter)).toBe(`/events${search}`);
  expect(parseEventFilter(search)).toEqual(filter);
});

test.each([
  ["?state=stale&from=yesterday&page=2", { state: "stale" }],
  ["?state=lost", {}],
  ["?state=stale&sent_by=sweeper", { state: "stale" }],
  ["?state=parked&expires_within=day", { state: "parked" }],
  ["?expires_within=month", {}],
  ["?event_type=%20", {}],
  [`?event_type=${"x".repeat(201)}`, {}],
  ["?%", {}],
])("invalid values in %s are ignored", (address, filter) => {
  expect(parseEventFilter(address)).toEqual(filter);
});

test("Pending leaves out overdue events, also in a job", () => {
  const filter = parseEventFilter("?state=pending");
  expect([toEventQuery(filter), toJobFilter(filter)]).toEqual([
    { state: "on_time" },
    { state: "on_time" },
  ]);
});

test("with a sender, times are those of sending, and no job takes the filter", () => {
  const filter = parseEventFilter(`?state=sent&sent_by=sweeper&from=${at}`);
  expect(toEventQuery(filter)).toEqual({ state: "sent", sent_by: "sweeper", sent_from: at });
  expect(toJobFilter(filter)).toBeUndefined();
});

test("no job takes a filter by expiry", () => {
  const filter = parseEventFilter("?expires_within=day&event_type=paid");
  expect(toEventQuery(filter)).toEqual({ expires_within: "day", event_type: "paid" });
  expect(toJobFilter(filter)).toBeUndefined();
});
