import { DeleteTableCommand, ScanCommand } from "@aws-sdk/client-dynamodb";
import { isoTime } from "@todoke/core/base/time";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { stoppedPartition } from "@todoke/core/inbox/row";
import { listLateRows } from "@todoke/core/ops/late-rows";
import { sweep } from "@todoke/core/sweeper/sweep";
import { createTables } from "@todoke/local/engines/tables";
import { pass } from "@todoke/local/faults/gateway";
import { createErrorResponse } from "@todoke/local/faults/wire";
import type { Event } from "@todoke/operations/contract";
import { noteLateRows } from "@todoke/operations/events/late-rows";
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

async function empty(TableName: "ProcessedEvents" | "Ops"): Promise<void> {
  await world.direct.send(new DeleteTableCommand({ TableName }));
  await createTables(world.direct, { [TableName]: ownTables[TableName] });
}
/** Also waits until no figure is cached. */
async function startAgain(): Promise<void> {
  await Promise.all([empty("ProcessedEvents"), empty("Ops")]);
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

const denial = { status: 400, code: "AccessDeniedException", message: "Denied" };
const deny = { kind: "answer", answer: createErrorResponse("dynamodb", denial) } as const;

const timeLeft = () => 60_000;
const noteLate = (retentionDays = 30) =>
  noteLateRows(timeLeft, { ...world.context, retentionDays });

async function sendAgain(id: string): Promise<void> {
  const body = { reason: "A test", force: true };
  const answer = await world.ask(`POST /events/${id}/republish`, { body, as: "admin" });
  expect(answer.body).toEqual({ outcome: "sent" });
}

/** Expects these events in the list of the next day, and their number as its count and its figure. */
async function expectExpiring(ids: readonly string[]): Promise<void> {
  expect(await listed("expires_within=day&limit=50")).toEqual(ids);
  expect((await world.get("/event-count?expires_within=day")).count).toBe(ids.length);
  expect(await readFigure()).toEqual({ count: ids.length, exact: true });
}

test("133 stopped events that are restarted after two days are listed 29 days later", async () => {
  const rows = many(133, (index) => stopped(expiringIn(`late-${index}`, 28 * DAY + index)));
  await put(rows);
  for (const { event_id } of rows) {
    await world.ask(`POST /events/${event_id}/unpark`, { body: { reason: "SNS works again" } });
  }
  world.time.ahead += MINUTE;
  expect((await sweep(world.context, timeLeft, { trigger: "schedule" })).run.sent).toBe(133);
  world.time.ahead += 29 * DAY + HOUR;
  const ids = rows.map(({ event_id }) => event_id);
  await expectExpiring(ids);
  await noteLate();
  world.time.ahead += HOUR;
  await expectExpiring(ids);
});

test("a cached figure has its time, and is counted again when its events are sent again", async () => {
  const rows = many(3, (index) => expiringIn(`order-${index}`, HOUR + index));
  await put([...rows, ...many(101, (index) => kept(expiringIn(`kept-${index}`, HOUR)))]);
  const first = await world.get("/event-expiry");
  expect(first).toMatchObject({ next_day: { count: 3 }, counted_at: isoTime(world.clock()) });
  world.time.ahead += MINUTE;
  expect(await world.get("/event-expiry")).toEqual(first);
  await sendAgain("order-0");
  await expectExpiring(["order-1", "order-2"]);
  await sendAgain("order-1");
  await expectExpiring(["order-2"]);
});

test("old rows that are kept forever do not hide an expiring one, before the sweeper has seen them", async () => {
  const old = many(1_500, (index) => kept(expiringIn(`kept-${index}`, index - 100 * DAY)));
  await put([...old, ...many(2, (index) => expiringIn(`soon-${index}`, HOUR))]);
  expect(await readFigure()).toEqual({ count: 2, exact: false });
});

test("a figure that was expensive is not counted again after Send again, and is no longer exact", async () => {
  await put([
    expiringIn("one", HOUR),
    ...many(400, (index) => kept(expiringIn(`k-${index}`, HOUR))),
  ]);
  const first = await world.get("/event-expiry");
  expect(first).toMatchObject({ next_day: { count: 1 }, exact: true });
  await sendAgain("one");
  expect(await world.get("/event-expiry")).toEqual({ ...first, exact: false });
});

test("Send again works although the writes that correct the figures are refused", async () => {
  await put([expiringIn("order", HOUR)]);
  const stop = world.gateway.onCall(({ operation }) => (operation === "PutItem" ? deny : pass));
  await sendAgain("order").finally(stop);
  expect(world.fallbacks).toContain("figures not corrected");
  await expectExpiring([]);
});

test("an event that the sweeper has sent and an operator sends again leaves the recovered ones", async () => {
  const due = ({ parked_at, ...row }: ReturnType<typeof stopped>) => ({
    ...row,
    pending_shard: row.shard,
  });
  await put(many(12, (index) => due(stopped(expiringIn(`stuck-${index}`, 29 * DAY)))));
  await sweep(world.context, timeLeft, { trigger: "schedule" });
  world.time.ahead += 10 * MINUTE;
  for (const id of ["stuck-1", "stuck-1", "stuck-11"]) await sendAgain(id);
  const { recovered, recovered_last_hour } = await world.get("/event-summary");
  expect([recovered.count, recovered_last_hour]).toEqual([10, 12]);
  expect(await listed(`sent_by=sweeper&sent_from=${recovered.from}`)).toHaveLength(10);
});

test("an expired event that is sent again before DynamoDB deletes it is listed when it expires again", async () => {
  await put([expiringIn("expired", -2 * DAY)]);
  await noteLate();
  await sendAgain("expired");
  world.time.ahead += 29.5 * DAY;
  await noteLate();
  await expectExpiring(["expired"]);
});

test("rows that were sent under another retention are listed", async () => {
  const under = (days: number, id: string) => ({
    ...expiringIn(id, HOUR),
    recorded_at: isoTime(world.clock() + HOUR - days * DAY),
  });
  await put([under(90, "longer"), under(7, "shorter")]);
  await noteLate(7);
  await expectExpiring(["longer", "shorter"]);
  await noteLate(30);
  await expectExpiring(["longer", "shorter"]);
});

test("the pages of a list have each event once, although the sweeper notes them in between", async () => {
  const rows = many(40, (index) => sentLate(expiringIn(`late-${index + 10}`, HOUR), 3 * DAY));
  await put(rows);
  const first = await world.get("/events?expires_within=day&limit=15");
  await noteLate();
  const rest = await world.get(`/events?expires_within=day&cursor=${first.next_cursor}`);
  expect([...first.items, ...rest.items].map(({ event_id }: Event) => event_id)).toEqual(
    rows.map(({ event_id }) => event_id),
  );
});

test("in any history, the list has the rows whose TTL is near, and the notes end with the rows", async () => {
  const ids = ["sent", "stopped", "late", "kept", "expired"];
  const step = fc.oneof(
    fc.record({ hours: fc.constantFrom(2, 20, 50, 23 * 24, 29 * 24) }),
    fc.record({ resend: fc.constantFrom(...ids) }),
    // The task makes this many calls, and is then killed.
    {
      weight: 2,
      arbitrary: fc.record({ calls: fc.constantFrom(17, 18, 19, 20, 21, 22, 23, 999) }),
    },
  );
  const histories = fc.array(step, { minLength: 25, maxLength: 25 });
  const property = fc.asyncProperty(histories, async (history) => {
    await startAgain();
    await put([
      expiringIn("sent", 3.3 * HOUR),
      stopped(expiringIn("stopped", -3 * DAY)),
      sentLate(expiringIn("late", 27.3 * HOUR), 5 * DAY),
      kept(expiringIn("kept", -3 * DAY)),
      expiringIn("expired", -3 * DAY),
    ]);
    for (const next of history) {
      if ("hours" in next) world.time.ahead += next.hours * HOUR;
      else if ("resend" in next) await sendAgain(next.resend);
      else {
        let calls = 0;
        const stop = world.gateway.onCall(({ phase }) =>
          phase === "request" && ++calls > next.calls ? deny : pass,
        );
        await noteLate().then(stop, stop);
      }
      const { Items = [] } = await world.direct.send(
        new ScanCommand({ TableName: "ProcessedEvents" }),
      );
      const expected = Items.filter(({ ttl }) => {
        const left = Number(ttl?.N) * 1_000 - world.clock();
        return left > 0 && left < 7 * DAY;
      }).map(({ event_id }) => event_id?.S);
      expect((await listed("expires_within=week")).toSorted()).toEqual(expected.toSorted());
    }
    await sendAgain("stopped");
    world.time.ahead += 32 * DAY;
    // One run checks at most ten notes.
    for (const _ of [1, 2]) await noteLate();
    expect(await listLateRows(world.clock() + 400 * DAY, world.owner)).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 3, endOnFailure: true });
});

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

test("an event that was sent days late is counted beside thousands of older ones", async () => {
  await put([
    ...many(2_000, (index) => kept(expiringIn(`kept-${index}`, index - 100 * DAY))),
    sentLate(expiringIn("sent late", HOUR), 3 * DAY),
  ]);
  await noteLate();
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
  await empty("ProcessedEvents");
  await put([expiringIn("left", HOUR)]);
  expect((await readFigure()).count).toBe(1);
});

test("the list, its count and the figure have the events that expire, and no others", async () => {
  const kinds = {
    sent: (row: Row) => row,
    withoutNotification,
    late: (row: Row) => sentLate(row, 23 * HOUR),
    later: (row: Row) => sentLate(row, 9 * DAY),
    kept,
    stopped,
  };
  const events = fc.record({
    kind: fc.constantFrom("sent", "withoutNotification", "late", "later", "kept", "stopped"),
    // Half an hour off each limit, because the clock runs.
    hours: fc.constantFrom(-30.5, -0.5, 0.5, 1.5, 23.5, 24.5, 167.5, 168.5),
  });
  const mixes = fc.array(events, { maxLength: 160, size: "max" });
  const property = fc.asyncProperty(mixes, fc.boolean(), async (mix, isNoted) => {
    await startAgain();
    const rows = mix.map(({ kind, hours }, index) =>
      kinds[kind](expiringIn(`e-${index}`, hours * HOUR + index * 1_000)),
    );
    await put(rows);
    if (isNoted) await noteLate();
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
  await noteLate();
  let rows = 0;
  const stop = world.gateway.onCall((call) => {
    rows += countRowsRead(call);
    return pass;
  });
  expect(await listed("expires_within=hour").finally(stop)).toEqual(["soon"]);
  // The sweeper's progress, and the event's key and row.
  expect(rows).toBe(3);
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
