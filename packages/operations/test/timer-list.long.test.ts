import { isoTime } from "@todoke/core/base/time";
import { toTimerItem } from "@todoke/core/inbox/timer";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import { putRows } from "@todoke/testing/fill";
import { buildReminders, reminderRegistry } from "@todoke/testing/reminders";
import { useWorld } from "@todoke/testing/use-world";
import * as fc from "fast-check";
import { expect, test } from "vitest";

const world = useWorld(() => startErasingWorld({ registry: reminderRegistry }));

const DAY = 86_400_000;
const inDays = (days: number) => world.clock() + days * DAY;

interface Listed {
  readonly event_id: string;
  readonly due_at: string;
}

async function readPages(path: string, query: Record<string, string>): Promise<Listed[][]> {
  const pages: Listed[][] = [];
  let cursor = "";
  do {
    const page = await world.get(`${path}?${new URLSearchParams({ ...query, cursor })}`, "viewer");
    pages.push(page.items);
    cursor = page.next_cursor;
  } while (cursor);
  return pages;
}
const listIds = async (query: Record<string, string>, path = "/sweeper/timers") =>
  (await readPages(path, query)).flat().map(({ event_id }) => event_id);

test("an id is found whole, by its beginning and by a part, after its setting event has expired", async () => {
  const ids = ["invoice/C-7", "invoice/C-70", "請求/c-7", "invoice/C-8"];
  const reminders = ids.map((id, index) => ({ id, at: inDays(60 + index), note: "secret" }));
  await world.process(buildReminders("set", ...reminders));
  await world.process(buildReminders("again", { id: "invoice/C-7", at: inDays(90) }));
  await world.rows.expire("set");

  expect(await listIds({ id_prefix: "invoice/C-7" })).toEqual([ids[0], ids[1], ids[0]]);
  expect(await listIds({ id_prefix: "C-7" })).toEqual([]);
  expect(await listIds({ text: "Ｃ-7" }, "/search/timers")).toEqual([...ids.slice(0, 3), ids[0]]);
  // Each key also has the word `timer`, and a hash.
  expect(await listIds({ text: "timer" }, "/search/timers")).toEqual([]);
  const first = {
    event_id: "invoice/C-7",
    event_type: "reminder.due",
    due_at: isoTime(reminders[0]?.at ?? 0),
    state: "scheduled",
    set_by: "set",
  };
  const byId = "/sweeper/timers?event_id=invoice%2FC-7";
  expect((await world.get(byId, "viewer")).items).toEqual([
    first,
    expect.objectContaining({ set_by: "again" }),
  ]);
  expect((await world.get(byId)).items[0]).toEqual({
    ...first,
    body: expect.stringMatching(/secret/),
  });
  expect((await world.get("/search?text=invoice%2FC-7")).timers[0]).toEqual(first);
  expect((await world.ask("GET /events/invoice%2FC-7")).status).toBe(404);
});

test("a timer that is set for a past time is late only two minutes after it was set", async () => {
  await world.process(buildReminders("set", { id: "past", at: Date.parse("2001-01-01") }));
  const read = async () => [
    (await world.get("/sweeper/timers")).items[0],
    (await world.get("/events/set")).timers[0],
  ];
  const timer = { due_at: "2001-01-01T00:00:00.000Z", set_at: expect.any(String) };
  expect(await read()).toMatchObject(Array(2).fill({ ...timer, state: "scheduled" }));
  world.time.ahead += 180_000;
  expect(await read()).toMatchObject(Array(2).fill({ ...timer, state: "late" }));
});

test.for(["cursor=nonsense", "limit=0", "event_id=a&id_prefix=a", "type="])(
  "%s is refused",
  async (query) => {
    expect((await world.ask(`GET /sweeper/timers?${query}`)).status).toBe(400);
  },
);

test("each filter and page size lists its timers once, in the order of their times", async () => {
  // One partition gets most timers. Their long ids fill DynamoDB's megabyte, so its query stops early.
  const upTo = (max: number) => fc.noBias(fc.nat(max));
  const draws = await fc.sample(fc.tuple(upTo(19), upTo(29), upTo(40)), {
    seed: Number(process.env.TODOKE_TEST_SEED ?? 1),
    numRuns: 3_000,
  });
  const timers = draws.map(([id, type, days], index) => ({
    eventId: `${id === 0 ? "rare" : "usual"}/${index}/${"x".repeat(950)}`,
    eventType: type === 0 ? "yearly" : "monthly",
    // Many have the same time.
    dueAt: isoTime(inDays(days)),
    body: "{}",
    group: "",
  }));
  await putRows(
    world.direct,
    "ProcessedEvents",
    timers.map((timer, index) => ({
      ...toTimerItem(timer, { event_id: "set", event_type: "set" }),
      ...(index % 2 === 0 && { pending_shard: "timer-0" }),
    })),
  );
  const queries = [
    { limit: "200" },
    { limit: "200", id_prefix: "rare/" },
    { limit: "37", id_prefix: "rare/1" },
    { limit: "7", type: "yearly" },
    { limit: "200", type: "monthly", id_prefix: "usual/4" },
    { limit: "200", type: "yearly", id_prefix: "usual/" },
    { limit: "1", id_prefix: "none" },
  ];
  for (const { limit, ...filter } of queries) {
    const expected = timers.filter(
      ({ eventId, eventType }) =>
        eventId.startsWith(filter.id_prefix ?? "") && eventType === (filter.type ?? eventType),
    );
    const pages = await readPages("/sweeper/timers", { limit, ...filter });
    const listed = pages.flat();
    expect(listed.map(({ due_at }) => due_at)).toEqual(expected.map(({ dueAt }) => dueAt).sort());
    expect(listed.map(({ event_id }) => event_id).sort()).toEqual(
      expected.map(({ eventId }) => eventId).sort(),
    );
    expect(pages.length).toBeGreaterThan(1);
    expect(Math.max(...pages.map(({ length }) => length))).toBeLessThanOrEqual(Number(limit));
  }
});
