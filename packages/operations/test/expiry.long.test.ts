import { DeleteTableCommand } from "@aws-sdk/client-dynamodb";
import { isoTime } from "@todoke/core/base/time";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { stoppedPartition } from "@todoke/core/inbox/row";
import { createTables } from "@todoke/local/engines/tables";
import { pass } from "@todoke/local/faults/gateway";
import type { Event } from "@todoke/operations/contract";
import { startApiWorld } from "@todoke/testing/api-world";
import { buildSentRow, putRows } from "@todoke/testing/fill";
import { countRowsRead } from "@todoke/testing/rows-read";
import { useWorld } from "@todoke/testing/use-world";
import * as fc from "fast-check";
import { beforeEach, expect, test } from "vitest";

// How many events expire soon, and which.

const world = useWorld(startApiWorld);

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

async function emptyInbox(): Promise<void> {
  await world.direct.send(new DeleteTableCommand({ TableName: "ProcessedEvents" }));
  await createTables(world.direct, { ProcessedEvents: ownTables.ProcessedEvents });
}
/** Also waits until no figure is cached. */
async function startAgain(): Promise<void> {
  await emptyInbox();
  world.time.ahead += HOUR;
}
beforeEach(startAgain);

const put = (rows: Record<string, unknown>[]) => putRows(world.direct, "ProcessedEvents", rows);
const many = <T>(length: number, make: (index: number) => T) =>
  Array.from({ length }, (_, index) => make(index));

/** A sent row that expires after this time. */
const expiringIn = (id: string, milliseconds: number) =>
  buildSentRow(id, "C-42", world.clock() - 30 * DAY + milliseconds);
type Row = ReturnType<typeof expiringIn>;
const kept = (row: Row) => ({ ...row, keep: true, ttl: undefined });
const stopped = ({ sent_at, sent_by, message_id, ttl, ...row }: Row) => ({
  ...row,
  status: "pending",
  pending_shard: stoppedPartition(row.shard),
  due_at: sent_at,
  parked_at: sent_at,
});
const withoutNotification = ({ notification, sent_at, sent_by, message_id, ...row }: Row) => ({
  ...row,
  no_notification: true,
});
const sentLate = (row: Row, milliseconds: number) => ({
  ...row,
  recorded_at: isoTime(Date.parse(row.recorded_at) - milliseconds),
});

async function readFigure() {
  const { next_day, exact } = await world.get("/event-expiry", "viewer");
  return { count: next_day.count, exact };
}

async function listed(query: string): Promise<string[]> {
  const pages = await world.allPages(`/events?${query}`);
  return pages.flatMap(({ items }) => items.map(({ event_id }: Event) => event_id));
}

test("only rows whose TTL is within a day count as expiring", async () => {
  await put([
    expiringIn("soon", HOUR),
    expiringIn("tonight", 23 * HOUR),
    expiringIn("later", 25 * HOUR),
    expiringIn("expired", -HOUR),
    sentLate(expiringIn("sent late", 12 * HOUR), 3.5 * DAY),
    kept(expiringIn("kept", 12 * HOUR)),
    stopped(expiringIn("stopped", 12 * HOUR)),
    sentLate(expiringIn("sent again", 30 * DAY), 29.5 * DAY),
  ]);
  expect(await world.get("/event-expiry", "viewer")).toEqual({
    retention_days: 30,
    next_day: { count: 3, capped: false },
    exact: true,
  });
});

test.each([
  ["are kept forever", 1_150, kept],
  ["are stopped", 2_500, stopped],
  ["have expired", 1_150, (row: Row) => expiringIn(row.event_id, -HOUR)],
])("100 expiring events are counted exactly, beside many that %s", async (_, count, change) => {
  await put([
    ...many(count, (index) => change(expiringIn(`other-${index}`, HOUR + index * 1_000))),
    ...many(99, (index) => expiringIn(`order-${index}`, HOUR + index * 10_000)),
    sentLate(expiringIn("sent late", HOUR), 5 * HOUR),
  ]);
  expect(await readFigure()).toEqual({ count: 100, exact: true });
});

test("an event that was sent days late is counted beside hundreds of older ones", async () => {
  await put([
    ...many(500, (index) => kept(expiringIn(`kept-${index}`, -100 * DAY))),
    sentLate(expiringIn("sent late", HOUR), 3 * DAY),
  ]);
  expect(await readFigure()).toEqual({ count: 1, exact: true });
});

test("a shard with more than its share does not lift the estimate", async () => {
  const rows = many(8_000, (index) => expiringIn(`order-${index}`, HOUR));
  const uneven = rows.filter(({ shard }, index) => shard === "00" || index < 1_600);
  await put(uneven);
  expect((await readFigure()).count).toBeLessThanOrEqual(uneven.length);
});

test.each([
  [807, 7, 810],
  [796, 0, 790],
  [1_960, 0, 1_900],
])("if %i events expire and %i do not, the estimate is at most %i", async (count, others, most) => {
  await put([
    ...many(count, (index) => expiringIn(`order-${index}`, HOUR + index * 1_000)),
    ...many(others, (index) => expiringIn(`new-${index}`, 30 * DAY)),
  ]);
  const figure = await readFigure();
  expect(figure).toEqual({ count: expect.toSatisfy((it) => it % 10 === 0), exact: false });
  expect(figure.count).toBeLessThanOrEqual(most);
  expect(figure.count).toBeGreaterThan(0.85 * count);
  expect(figure.count).toBeLessThanOrEqual((await world.get("/event-summary")).inbox.sent.count);
});

test("many expiring rows are estimated from the whole day", async () => {
  // The oldest third is an import that is kept forever.
  const rows = many(1_500, (index) => expiringIn(`order-${index}`, HOUR + index * 50_000));
  await put(rows.map((row, index) => (index < 500 ? kept(row) : row)));
  const figure = await readFigure();
  expect(figure.exact).toBe(false);
  expect(Math.abs(figure.count - 1_000)).toBeLessThan(50);
});

test("a summary that has seen only the newest events does not limit the figure", async () => {
  const inFirstShard = (name: string, count: number, milliseconds: number) =>
    many(count, (index) => ({ ...expiringIn(`${name}-${index}`, milliseconds), shard: "00" }));
  await put([
    ...inFirstShard("old", 450, HOUR),
    ...inFirstShard("new", 5_001, 30 * DAY).map(stopped),
  ]);
  expect(await readFigure()).toEqual({ count: 450, exact: false });
});

test("a cached figure does not exceed the events that are left", async () => {
  await put(many(300, (index) => expiringIn(`order-${index}`, HOUR)));
  expect(await readFigure()).toEqual({ count: 300, exact: false });
  await emptyInbox();
  await put([expiringIn("left", HOUR)]);
  expect((await readFigure()).count).toBe(1);
});

test("the list, its count and the figure have the events that expire, and no others", async () => {
  const kinds = {
    sent: (row: Row) => row,
    withoutNotification,
    late: (row: Row) => sentLate(row, 23 * HOUR),
    kept,
    stopped,
  };
  const events = fc.record({
    kind: fc.constantFrom("sent", "withoutNotification", "late", "kept", "stopped"),
    // Half an hour off each limit, because the clock runs.
    hours: fc.constantFrom(-30.5, -0.5, 0.5, 1.5, 23.5, 24.5, 167.5, 168.5),
  });
  const mixes = fc.array(events, { maxLength: 160, size: "max" });
  const property = fc.asyncProperty(mixes, async (mix) => {
    await startAgain();
    const rows = mix.map(({ kind, hours }, index) =>
      kinds[kind](expiringIn(`e-${index}`, hours * HOUR + index * 1_000)),
    );
    await put(rows);
    for (const [within, limit] of Object.entries({ hour: 1, day: 24, week: 168 })) {
      const expires = ({ kind, hours }: (typeof mix)[number]) =>
        kind !== "kept" && kind !== "stopped" && hours > 0 && hours < limit;
      const expected = rows
        .filter((_, index) => expires(mix[index] ?? expect.unreachable()))
        .toSorted((a, b) => a.recorded_at.localeCompare(b.recorded_at))
        .map(({ event_id }) => event_id);
      expect(await listed(`expires_within=${within}&limit=7`)).toEqual(expected);
      const { count } = await world.get(`/event-count?expires_within=${within}`);
      expect(count).toBe(expected.length);
      if (within === "day") expect(await readFigure()).toEqual({ count, exact: true });
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 6, endOnFailure: true });
});

test("expiry combines with the other filters", async () => {
  await put([
    expiringIn("first", HOUR),
    withoutNotification(expiringIn("silent", 2 * HOUR)),
    { ...expiringIn("paid", 3 * HOUR), event_type: "order.paid" },
  ]);
  const middle = isoTime(world.clock() - 30 * DAY + 1.5 * HOUR);
  const expected = {
    "state=sent": ["first", "paid"],
    "state=no_notification": ["silent"],
    "event_type=order.paid": ["paid"],
    [`from=${middle}`]: ["silent", "paid"],
    [`to=${middle}`]: ["first"],
    [`from=${isoTime(world.clock())}`]: [],
  };
  for (const [query, ids] of Object.entries(expected)) {
    expect(await listed(`expires_within=day&${query}`), query).toEqual(ids);
  }
});

test("the list reads only its window of the timeline", async () => {
  await put([
    ...many(200, (index) => kept(expiringIn(`old-${index}`, -25 * HOUR))),
    expiringIn("soon", 30 * MINUTE),
    ...many(200, (index) => expiringIn(`new-${index}`, 2 * HOUR)),
  ]);
  let rows = 0;
  const stop = world.gateway.onCall((call) => {
    rows += countRowsRead(call);
    return pass;
  });
  expect(await listed("expires_within=hour").finally(stop)).toEqual(["soon"]);
  // Its key, and its row.
  expect(rows).toBe(2);
});

test.each([
  { days: 3, firstInDays: 1, ids: ["later"] },
  { days: -3, firstInDays: 5, ids: [] },
])("a cursor works after the clock has moved by $days days", async ({ days, firstInDays, ids }) => {
  await put([expiringIn("first", firstInDays * DAY), expiringIn("later", 6.5 * DAY)]);
  const { next_cursor } = await world.get("/events?expires_within=week&limit=1");
  world.time.ahead += days * DAY;
  // DynamoDB refuses a start key outside the key condition.
  const startKeys: unknown[] = [];
  const stop = world.gateway.onCall(({ parsed }) => {
    if (parsed.ExclusiveStartKey) startKeys.push(parsed.ExclusiveStartKey);
    return pass;
  });
  const page = await world.get(`/events?expires_within=week&cursor=${next_cursor}`).finally(stop);
  expect([page.items.map(({ event_id }: Event) => event_id), startKeys]).toEqual([ids, []]);
});

test.each(["month", "24h", "", "day&state=parked", "day&state=pending"])(
  "expires_within=%s is refused by name",
  async (value) => {
    for (const route of ["/events", "/event-count"]) {
      const { status, body } = await world.ask(`GET ${route}?expires_within=${value}`);
      expect([status, body.issues]).toMatchObject([400, [{ path: "expires_within" }]]);
    }
  },
);
