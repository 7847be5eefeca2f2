import { DeleteTableCommand } from "@aws-sdk/client-dynamodb";
import { isoTime } from "@todoke/core/base/time";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { stoppedPartition } from "@todoke/core/inbox/row";
import { createNoNotificationFlag } from "@todoke/core/telemetry/no-notification";
import { createTables } from "@todoke/local/engines/tables";
import { pass } from "@todoke/local/faults/gateway";
import type { Event } from "@todoke/operations/contract";
import { startApiWorld } from "@todoke/testing/api-world";
import { buildRowWithoutNotification, buildSentRow, putRows } from "@todoke/testing/fill";
import { countRowsRead } from "@todoke/testing/rows-read";
import { useWorld } from "@todoke/testing/use-world";
import * as fc from "fast-check";
import { beforeEach, expect, test } from "vitest";

// The counts of the inbox, and the lists that they lead to.

const world = useWorld(startApiWorld);

async function emptyTables(): Promise<void> {
  const { ProcessedEvents, Ops } = ownTables;
  for (const TableName of ["ProcessedEvents", "Ops"]) {
    await world.direct.send(new DeleteTableCommand({ TableName }));
  }
  await createTables(world.direct, { ProcessedEvents, Ops });
}
beforeEach(emptyTables);

const HOUR = 3_600_000;
const STATES = ["on_time", "stale", "parked", "sent", "no_notification"] as const;
type State = (typeof STATES)[number];

function rowIn(state: State, id: string): Record<string, unknown> {
  const sent = buildSentRow(id, "C-42", world.clock() - 2 * HOUR);
  const { sent_at, sent_by, message_id, ttl, ...row } = sent;
  const due = (inMilliseconds: number) => ({
    ...row,
    status: "pending",
    pending_shard: row.shard,
    due_at: isoTime(world.clock() + inMilliseconds),
  });
  return {
    on_time: due(HOUR),
    stale: due(-1),
    parked: { ...due(-HOUR), pending_shard: stoppedPartition(row.shard), parked_at: sent_at },
    sent,
    no_notification: buildRowWithoutNotification(id),
  }[state];
}

const put = (rows: Record<string, unknown>[]) => putRows(world.direct, "ProcessedEvents", rows);

async function record(states: readonly State[]): Promise<void> {
  if (states.includes("no_notification")) {
    await createNoNotificationFlag({ ...world.context, dynamodb: world.direct })(() => 60_000);
  }
  await put(states.map((state, index) => rowIn(state, `${state}-${index}`)));
}

const times = (length: number, state: State): State[] => Array.from({ length }, () => state);

async function listed(query: string): Promise<string[]> {
  const pages = await world.allPages(`/events?${query}`);
  return pages.flatMap(({ items }) => items.map(({ event_id }: Event) => event_id)).toSorted();
}

/** As the dashboard shows them. */
async function readCounts() {
  const { backlog } = await world.get("/overview");
  const { inbox } = await world.get("/event-summary");
  return {
    exact: inbox.exact,
    recorded: inbox.recorded.count,
    on_time: backlog.pending.count - backlog.stale.count,
    stale: backlog.stale.count,
    parked: backlog.parked.count,
    sent: inbox.sent?.count,
    no_notification: inbox.no_notification?.count,
  };
}

test("each event is in one count, and each count equals its list", async () => {
  const mixes = fc.array(fc.constantFrom(...STATES), { maxLength: 40, size: "max" });
  const property = fc.asyncProperty(mixes, async (states) => {
    await emptyTables();
    await record(states);
    const counts = await readCounts();
    expect(counts).toMatchObject({ exact: true, recorded: states.length });
    const { on_time, stale, parked } = counts;
    expect((await world.get("/event-summary")).inbox.unsent).toEqual({ on_time, stale, parked });
    for (const state of STATES) {
      const ids = states.flatMap((one, index) => (one === state ? `${state}-${index}` : []));
      expect(await listed(`state=${state}`)).toEqual(ids.toSorted());
      expect(counts[state], state).toBe(ids.length);
      expect((await world.get(`/event-count?state=${state}`)).count, state).toBe(ids.length);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 8, endOnFailure: true });
});

test("state=pending still includes overdue events, and a job on state=on_time leaves them", async () => {
  await record(["on_time", "stale", "stale"]);
  expect(await listed("state=pending")).toEqual(["on_time-0", "stale-1", "stale-2"]);
  expect(await listed("state=on_time&event_type=order.placed")).toEqual(["on_time-0"]);
  const body = { action: "event.republish", events: { state: "on_time" }, reason: "SNS is back" };
  expect((await world.ask("POST /jobs", { body })).body.total).toBe(1);
  expect(await listed("state=sent")).toEqual(["on_time-0"]);
});

test("the next page of state=on_time works after the first page has become overdue", async () => {
  const later = { ...rowIn("on_time", "later"), due_at: isoTime(world.clock() + 3 * HOUR) };
  await record(["on_time"]);
  await put([later]);
  const { next_cursor } = await world.get("/events?state=on_time&limit=1");
  world.time.ahead += 2 * HOUR;
  // DynamoDB refuses a start key outside the key condition, which now begins after this time.
  const startTimes: string[] = [];
  const stop = world.gateway.onCall((call) => {
    const { ExclusiveStartKey } = JSON.parse(call.body.toString());
    if (ExclusiveStartKey) startTimes.push(ExclusiveStartKey.due_at.S);
    return pass;
  });
  const page = await world.get(`/events?state=on_time&cursor=${encodeURIComponent(next_cursor)}`);
  stop();
  expect(page).toMatchObject({ items: [{ event_id: "later" }] });
  expect(startTimes).toEqual([]);
});

test("a pending event that is erased is counted as one without a notification", async () => {
  await record(["no_notification", "stale"]);
  expect(await readCounts()).toMatchObject({ stale: 1, sent: 0, no_notification: 1 });
  const body = { items: [{ kind: "event", id: "stale-1", force: true }], reason: "Request 1042" };
  expect((await world.ask("POST /erase", { body, as: "admin" })).status).toBe(200);
  expect(await readCounts()).toMatchObject({ stale: 0, sent: 0, no_notification: 2 });
});

test("a few sent events are counted exactly beside a backlog, without any counter", async () => {
  await record([...times(250, "stale"), ...times(10, "sent")]);
  expect(await readCounts()).toMatchObject({ exact: true, recorded: 260, stale: 250, sent: 10 });
});

test("a small inbox takes one call, and is also counted if the scan ends early or is refused", async () => {
  await record(times(30, "sent"));
  const expected = { exact: true, recorded: 30, sent: 30 };
  async function callsWith(change: object): Promise<number> {
    let calls = 0;
    const stop = world.gateway.onCall(({ phase, parsed, operation }) => {
      if (phase !== "request" || parsed.IndexName !== "timeline") return pass;
      calls += 1;
      const body = Buffer.from(JSON.stringify({ ...parsed, ...change }));
      return operation === "Scan" ? { kind: "change", body, mapAnswer: (answer) => answer } : pass;
    });
    expect(await readCounts().finally(stop)).toMatchObject(expected);
    return calls;
  }
  expect(await callsWith({})).toBe(1);
  expect(await callsWith({ Limit: 10 })).toBe(17);
  world.faults.add({ operation: "Scan", fault: { kind: "refuse" } });
  expect(await readCounts()).toMatchObject(expected);
});

async function rowsOfSummary(): Promise<number> {
  let rows = 0;
  const stop = world.gateway.onCall((call) => {
    rows += countRowsRead(call);
    return pass;
  });
  await world.get("/event-summary");
  stop();
  return rows;
}

test("a poll does not read the same rows again to find those without a notification", async () => {
  await record([...times(50, "sent"), ...times(50, "no_notification")]);
  expect(await rowsOfSummary()).toBeGreaterThanOrEqual(200);
  expect(await rowsOfSummary()).toBeLessThan(110);
});

test("the sweeper's list has what it recovered in the last hour, also if that was recorded earlier", async () => {
  const earlier = { ...rowIn("sent", "recovered earlier"), sent_by: "sweeper" };
  await put([earlier, buildSentRow("by the consumer", "C-42", world.clock())]);
  await record(["stale", "stale"]);
  await world.ask("POST /sweeper/run", { body: { reason: "SNS is back" } });
  expect((await world.get("/event-summary")).recovered_last_hour).toBe(2);

  const hourAgo = isoTime(world.clock() - HOUR);
  const expected = {
    "": ["recovered earlier", "stale-0", "stale-1"],
    [`&sent_from=${hourAgo}`]: ["stale-0", "stale-1"],
    [`&sent_to=${hourAgo}`]: ["recovered earlier"],
  };
  for (const [time, ids] of Object.entries(expected)) {
    for (const query of [`state=sent&sent_by=sweeper${time}`, `sent_by=sweeper${time}`]) {
      expect(await listed(query), query).toEqual(ids);
      expect((await world.get(`/event-count?${query}`)).count, query).toBe(ids.length);
    }
  }
});

test.each([
  { action: "event.republish", force: true },
  { action: "subscriber.replay", subscriber: "Mailer" },
])("$action refuses a condition on sending or expiry, and does not ignore it", async (job) => {
  const at = isoTime(world.clock());
  for (const condition of [
    { sent_by: "sweeper" },
    { sent_from: at },
    { sent_to: at },
    { expires_within: "day" },
  ]) {
    const body = { ...job, events: { state: "sent", ...condition }, reason: "Lost" };
    for (const route of ["POST /jobs", "POST /job-preview"]) {
      expect((await world.ask(route, { body })).body.code, route).toBe("invalid_request");
    }
  }
});

// Last, because its estimate stays in the cache.
test("a large inbox is estimated, a rare state is left out, and the next poll reads no keys", async () => {
  await record([...times(2_000, "no_notification"), "sent"]);
  const counts = await readCounts();
  expect(counts).toMatchObject({ exact: false, sent: undefined });
  for (const count of [counts.recorded, counts.no_notification]) {
    expect(count).toBeGreaterThan(1_600);
    expect(count).toBeLessThan(2_400);
  }
  expect(await rowsOfSummary()).toBeLessThan(10);
});
