import { isoTime } from "@todoke/core/base/time";
import { deadLetterKinds, deadLetterStatuses } from "@todoke/core/dead-letters/row";
import { allShards } from "@todoke/core/inbox/row";
import { encodeCursor } from "@todoke/operations/base/cursor";
import { startApiWorld } from "@todoke/testing/api-world";
import { buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { beforeAll, expect, test } from "vitest";

// The gateway refuses a start key outside the key condition, and the API then answers 500.

const world = useWorld(startApiWorld);

/** A time before the first event, between each two, and after the last. */
const times: string[] = [];
beforeAll(async () => {
  const passMinute = () => {
    times.push(isoTime(world.clock() + 30_000));
    world.time.ahead += 60_000;
  };
  for (const id of ["first", "second", "third"]) {
    passMinute();
    await world.process(buildOrder(id));
  }
  passMinute();
  await world.ask("POST /events/first/republish", { body: { reason: "a test", force: true } });
});

test.each([
  ...["/activity?", "/jobs?", "/sweeper/runs?", "/events?", "/event-count?", "/retrying?"],
  ...["/dead-letters/list?", "/dead-letters/groups?"],
  ...["/search/events?text=first&", "/search/dead-letters?text=first&"],
])("an empty cursor is the first page of %s", async (path) => {
  const { items, count, total } = await world.get(path);
  const { status, body } = await world.ask(`GET ${path}cursor=`);
  expect([status, body.items, body.count, body.total]).toEqual([200, items, count, total]);
});

test.each(["/activity", "/jobs", "/sweeper/runs", "/jobs/any/results"])(
  "%s refuses a cursor that is too long for a key",
  async (path) => {
    const { status, body } = await world.ask(`GET ${path}?cursor=${encodeURI("あ".repeat(342))}`);
    expect([status, body.issues]).toMatchObject([400, [{ path: "cursor" }]]);
  },
);

test.each(["/activity", "/jobs", "/sweeper/runs"])("%s takes any shorter cursor", async (path) => {
  for (const cursor of ["!", "x".repeat(1_024)])
    expect((await world.ask(`GET ${path}?cursor=${cursor}`)).status).toBe(200);
});

async function listEvents(query: string) {
  const { status, body } = await world.ask(`GET /events?${query}`);
  return status === 200 ? body.items.map(({ event_id }: { event_id: string }) => event_id) : status;
}

test("a cursor of events continues inside another filter", async () => {
  const { next_cursor } = await world.get("/events?limit=2");
  const afterSecond = (filter: string) => listEvents(`cursor=${next_cursor}&${filter}`);
  expect(await afterSecond(`from=${times[0]}`)).toEqual(["first"]);
  expect(await afterSecond(`from=${times[3]}`)).toEqual([]);
  expect(await afterSecond(`to=${times[1]}`)).toEqual(["first"]);
  expect(await afterSecond(`from=${times[3]}&to=${times[0]}`)).toEqual([]);
  for (const state of ["pending", "on_time", "stale", "parked"])
    expect(await afterSecond(`state=${state}`)).toEqual([]);
});

test("an edited cursor of events never becomes an invalid start key", async () => {
  const listAfter = (id: string, time: string) => {
    const positions = Object.fromEntries(allShards().map((shard) => [shard, [id, time]]));
    return listEvents(`cursor=${encodeCursor(positions)}`);
  };
  expect(await listAfter("a", "!")).toEqual([]);
  expect(await listAfter("a", "あ")).toEqual(["third", "second", "first"]);
  expect(await listAfter("あ".repeat(683), "2")).toBe(400);
});

test("a cursor of dead letters does not widen the period of the filter", async () => {
  await world.process("the oldest");
  const to = isoTime(world.clock() + 30_000);
  for (const body of ["a later one", "the newest"]) {
    world.time.ahead += 60_000;
    await world.process(body);
  }
  const { next_cursor } = await world.get("/dead-letters/list?limit=1");
  const cursor = encodeURIComponent(next_cursor);
  expect((await world.get(`/dead-letters/list?cursor=${cursor}`)).items).toHaveLength(2);
  expect((await world.get(`/dead-letters/list?cursor=${cursor}&to=${to}`)).items).toHaveLength(1);
});

test("the search for content starts with an empty cursor, and refuses a key that is too long", async () => {
  const search = async (cursor: string) =>
    (await world.ask("POST /erase/search", { as: "admin", body: { value: "a", cursor } })).status;
  const notes = deadLetterKinds.length * deadLetterStatuses.length + 1;
  const timers = notes + 1;
  const subscriberInboxes = timers + 1;
  const searchTimersAfter = (id: string) => {
    const last = { id, time: "2030-01-01T00:00:00.000Z" };
    return search(
      encodeCursor({ step: timers, cursor: encodeCursor([{ partition: "timer-0", last }]) }),
    );
  };
  const searchAfter = (step: number, first: string, second: string) =>
    search(encodeCursor({ step, cursor: `${first}\n${second}` }));
  expect([
    await search(""),
    await searchAfter(notes, "audit", "x".repeat(1_024)),
    await searchAfter(notes, "audit", "x".repeat(1_025)),
    await searchAfter(notes, "x".repeat(2_049), "a"),
    await searchAfter(subscriberInboxes, "Inbox", "x".repeat(2_048)),
    await searchAfter(subscriberInboxes, "Inbox", "x".repeat(2_049)),
    await searchTimersAfter("timer\t".padEnd(2_048, "x")),
    await searchTimersAfter("timer\t".padEnd(2_049, "x")),
  ]).toEqual([200, 200, 400, 400, 200, 400, 200, 400]);
});
