// Opens the data that version 0.1 has stored, with the example app. README.md lists it.

import { DatabaseSync } from "node:sqlite";
import { afterAll, beforeAll, expect, test } from "vitest";
import { useFolder } from "../harness/app.ts";
import { frozenJson, type Json } from "../harness/frozen.ts";
import { moveQueuedMessages, unpackState } from "../harness/stored.ts";
import { createSystem } from "../harness/system.ts";
import { until } from "../harness/until.ts";

const app = useFolder("0.1");
const system = createSystem(app);
const { call, get, listAll, change } = system;
const expected = frozenJson("0.1", "expected.json");
const reason = "opened by a later version";

/** Each wanted row is found by its `key`, and has the same values in the named fields. */
function expectRows(rows: Json[], wanted: Json[], key: string, names = Object.keys(wanted[0])) {
  const byKey = new Map(rows.map((one) => [one[key], one]));
  for (const one of wanted) {
    const fields = Object.fromEntries(names.map((name) => [name, one[name]]));
    expect(byKey.get(one[key]), one[key]).toHaveFields(fields);
  }
}

/** All that the dashboard shows of the stored data. */
async function readAll() {
  const events = await listAll("/events");
  for (const state of ["pending", "parked"]) {
    const ids = new Set(events.map(({ event_id }) => event_id));
    const others = await listAll("/events", { state });
    events.push(...others.filter(({ event_id }) => !ids.has(event_id)));
  }
  return {
    events,
    letters: (await call("POST /api/v1/dead-letters/look", { body: {} })).letters,
    jobs: await listAll("/jobs"),
    activity: await listAll("/activity"),
  };
}

/** This data was stored without a moved clock, and would expire. The copy's expiry times move on. */
function postponeExpiry() {
  const passedSeconds = Math.round((Date.now() - Date.parse(expected.activity[0].at)) / 1_000);
  moveQueuedMessages(app, passedSeconds * 1_000);
  const database = new DatabaseSync(app.path("state/dynoxide.db"));
  const tables = "select name from sqlite_master where type = 'table' and sql like '%item_json%'";
  for (const { name } of database.prepare(tables).all()) {
    database.exec(`update "${name}"
      set item_json = json_set(item_json, '$.ttl.N', cast((item_json ->> '$.ttl.N') + ${passedSeconds} as text))
      where item_json ->> '$.ttl.N' is not null`);
  }
  database.close();
  for (const one of expected.events) one.ttl &&= one.ttl + passedSeconds;
}

let kept: Awaited<ReturnType<typeof readAll>>;

beforeAll(async () => {
  await unpackState(app);
  postponeExpiry();
  await system.startExample();
  await change({ demo_events: false });
  kept = await readAll();
});
afterAll(system.stop);

const eventOf = (event_id: string) => get("/events/{event_id}", { path: { event_id } });
const inState = (...states: string[]) =>
  expected.events.filter(({ state }: Json) => states.includes(state));

test(`${expected.events.length} events`, async () => {
  const lasting = ["event_id", "event_type", "recorded_at", "keep"];
  expectRows(kept.events, expected.events, "event_id", lasting);
  const sending = ["state", "sent_at", "sent_by", "message_id", "ttl", "parked_at"];
  expectRows(kept.events, inState("sent", "parked"), "event_id", sending);
  for (const [id, notification] of Object.entries<Json>(expected.notifications)) {
    expect((await eventOf(id)).payload.notification, id).toHaveFields(notification);
  }
});

test(`${expected.letters.length} dead letters`, () => {
  expectRows(kept.letters, expected.letters, "message_id", [
    "reason",
    "detail",
    "event_id",
    "event_type",
    "body",
  ]);
});

test(`${expected.jobs.length} jobs`, () => {
  expectRows(kept.jobs, expected.jobs, "id");
});

test(`${expected.activity.length} entries of Activity`, () => {
  expectRows(kept.activity, expected.activity, "id", [
    "at",
    "action",
    "actor",
    "reason",
    "event_id",
  ]);
});

test("a stored event that is sent again is a duplicate", async () => {
  const letters = kept.letters.length;
  await call("POST /api/v1/sandbox/messages", { body: { messages: expected.messages } });
  const queue = async () => (await get("/overview")).event_queue;
  await until("the queue is empty", queue, ({ waiting, in_flight }) => waiting + in_flight === 0);
  const now = await readAll();
  expect(now.letters, `new dead letters, such as ${now.letters[0]?.reason}`).toHaveLength(letters);
  expectRows(now.events, expected.events, "event_id", ["recorded_at"]);
});

test("the sweeper is still paused, and publishes the pending events when it resumes", async () => {
  expect(await get("/sweeper")).toMatchObject({ state: "paused", pause: { by: "local" } });
  await call("POST /api/v1/sweeper/resume", { body: { reason } });
  await call("POST /api/v1/sandbox/clock", { body: { seconds: 120 } });
  await call("POST /api/v1/sweeper/run", { body: { reason } });
  const left = () => get("/event-count", { query: { state: "pending" } });
  await until("no event is pending", left, ({ count }) => count === 0);
  for (const { event_id } of inState("pending", "stale")) {
    const { event } = await eventOf(event_id);
    expect(event.state, event_id).toBe("sent");
  }
});

test("a stopped event can be published", async () => {
  const [{ event_id }] = inState("parked");
  await call("POST /api/v1/events/{event_id}/unpark", { path: { event_id }, body: { reason } });
  await call("POST /api/v1/sweeper/run", { body: { reason } });
  await until(
    "it is sent",
    () => eventOf(event_id),
    ({ event }) => event.state === "sent",
  );
});
