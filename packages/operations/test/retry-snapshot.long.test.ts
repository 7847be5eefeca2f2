import { hash } from "node:crypto";
import { gunzipSync } from "node:zlib";
import type { RetryColumns } from "@todoke/core/ops/columns";
import { flags, kinds } from "@todoke/core/ops/kinds";
import { deleteOpsRow, getOpsRow, putOpsItem, toOpsItem } from "@todoke/core/ops/store";
import { toOpsTable } from "@todoke/core/ops/table";
import { listRetryKinds, type RetryUpdate } from "@todoke/core/retrying/rows";
import { pass } from "@todoke/local/faults/gateway";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { createCache, noCache } from "@todoke/operations/base/cache";
import { judgeOverview } from "@todoke/operations/health/rules/judge";
import { readRecentRetries } from "@todoke/operations/retrying/recent";
import { readAllRetries } from "@todoke/operations/retrying/rows";
import { createScheduledOverview } from "@todoke/sweeper/tasks/overview";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import { buildFacts, buildQueueFacts } from "@todoke/testing/facts";
import { buildRetry, putManyRetries, putRetries } from "@todoke/testing/fill";
import { countRowsRead } from "@todoke/testing/rows-read";
import { useWorld } from "@todoke/testing/use-world";
import { beforeEach, expect, test } from "vitest";
import { createSeededRandom } from "../../lab/src/explore/random.ts";

const world = useWorld(startErasingWorld);
let tests = 0;
let messages = 0;
beforeEach(async () => {
  await world.reset();
  messages = 0;
  // The API's caches and samples expire.
  world.time.ahead = ++tests * 600_000;
  await putInFlight(1);
});

const WAIT = { reason: "not_yet", waits_for: "No invoice for Yamada" } as const;
const PARTS = listRetryKinds("consumer").map(kinds.retrySnapshot);

const seconds = (count: number) => {
  world.time.ahead += count * 1_000;
};
const sweep = async () => (await createScheduledOverview(world.context)()).overview;
const overview = () => world.get("/overview?counts=cached");
const counts = async () =>
  (await overview()).causes.map(({ code, count }: Record<string, string>) => `${code} ${count}`);

async function putInFlight(count: number): Promise<void> {
  const { url } = world.messaging.events;
  await sendMessages(
    world.owner.sqs,
    url,
    Array.from({ length: count }, () => "{}").map(toMessage),
  );
  while ((await world.receive(url, 3_600)).length > 0);
}

/** The ids decide which rows a request reads again as examples, so each run has the same. */
const nextMessageId = () => hash("md5", String(messages++));

/** @returns the oldest first */
async function add(length: number, columns: Partial<RetryColumns>, secondsAgo = 120) {
  const at = world.clock() - secondsAgo * 1_000 - length;
  const retries = Array.from({ length }, (_, index) =>
    buildRetry(`event-${index}`, { message_id: nextMessageId(), ...columns }, { at: at + index }),
  );
  await putManyRetries(world.direct, retries);
  return retries;
}

/** Not with the consumer's own code, which gives up after two seconds. */
async function finish(retries: readonly RetryUpdate[]): Promise<void> {
  for (const { row } of retries) await deleteOpsRow(row, toOpsTable(world.direct, "Ops"));
}

async function rowsReadBy(path: string): Promise<number> {
  let rows = 0;
  const stop = world.gateway.onCall((call) => {
    rows += countRowsRead(call);
    return pass;
  });
  await world.get(path).finally(stop);
  return rows;
}

test("a request reads 300 rows at most, and says how old its counts are", async () => {
  await add(600, WAIT);
  await add(600, {});
  const { counted_at } = await sweep();
  expect(counted_at).toBeDefined();
  for (const path of ["/overview", "/retrying", "/type-figures"]) {
    seconds(5);
    expect(await rowsReadBy(path), path).toBeLessThanOrEqual(300);
    expect((await world.get(path)).counted_at, path).toBe(counted_at);
  }
  expect(await counts()).toEqual(["load_failing 600", "not_yet 600"]);
});

test("a few failures among many waits show and end at once, also of an event that had waited", async () => {
  const waits = await add(2_000, WAIT);
  const earlier = await add(9, {});
  await sweep();
  seconds(15);
  const changed = waits
    .slice(300, 303)
    .map(({ row }) => buildRetry("changed", { message_id: row.id }, { at: world.clock() }));
  await putRetries(world.direct, changed);
  await add(4, {}, 0);
  await finish(earlier.slice(1, 7));
  expect(await counts()).toEqual(["load_failing 10", "not_yet 1997"]);
  expect(await rowsReadBy("/overview")).toBeLessThan(300);
});

test("the snapshot knows the pauses of RetryAfter, so they are no stall and are not read again", async () => {
  const paused_until = new Date(world.clock() + 300_000).toISOString();
  await add(1_000, { next_at: paused_until, paused_until });
  await putInFlight(999);
  await sweep();
  seconds(50);
  expect(await rowsReadBy("/overview")).toBeLessThan(300);
  expect((await overview()).causes).toMatchObject([
    { code: "load_failing", severity: "info", count: 1_000, paused_until },
  ]);
});

test("new waits are no stall, and messages without a row are one", async () => {
  await add(1_000, WAIT);
  await putInFlight(999);
  const statesUntilNextSweep = async (arrive: () => Promise<unknown>) => {
    await sweep();
    await putInFlight(30);
    await arrive();
    const states = [];
    for (let poll = 0; poll < 6; poll++, seconds(9))
      states.push((await overview()).pipeline.consumer.state);
    return states;
  };
  expect(await statesUntilNextSweep(() => add(30, WAIT, 0))).not.toContain("stalled");
  seconds(60);
  expect((await statesUntilNextSweep(async () => {})).at(-1)).toBe("stalled");
});

test.each([
  { outcome: "stalled", hasProgress: true, stuck: 20, sweeps: 3 },
  { outcome: "flowing", hasProgress: false, stuck: 1, sweeps: 1 },
])(
  "a page that has missed new waits leaves the sweeper's verdict $outcome",
  async ({ outcome, hasProgress, stuck, sweeps }) => {
    await add(1_000, WAIT);
    await putInFlight(999);
    await sweep();
    await putInFlight(100);
    await add(100, WAIT, 0);
    for (let poll = 0; poll < 3; poll++) {
      seconds(3);
      const report = toOpsItem(flags.consumerProgress, { finished_at: world.clock() }, 0);
      if (hasProgress) await putOpsItem(report, world.owner);
      await overview();
    }
    await putInFlight(stuck);
    let state = "";
    for (let run = 0; run < sweeps; run++) {
      seconds(55);
      state = (await sweep()).pipeline.consumer.state;
    }
    expect(state).toBe(outcome);
  },
);

test("a conflict that turns into an error shows at once", async () => {
  const conflicts = await add(1_000, { reason: "row_changed" });
  await sweep();
  const ids = conflicts.slice(500, 503).map(({ row }) => row.id);
  await putRetries(
    world.direct,
    ids.map((message_id) => buildRetry("changed", { message_id }, { at: world.clock() })),
  );
  expect(await counts()).toEqual(["load_failing 3"]);
});

test("a count that has become small is exact", async () => {
  await add(1_000, WAIT);
  const failures = await add(70, {});
  await sweep();
  await finish(failures.slice(1));
  expect(await counts()).toEqual(["load_failing 1", "not_yet 1000"]);
});

test.each<[string, () => unknown]>([
  ["the sweeper has stopped", () => seconds(71)],
  [
    "a part is of another run",
    async () => {
      const part = kinds.retrySnapshot(kinds.retry("consumer", 2));
      const stored = (await getOpsRow(part, world.owner)) ?? expect.fail("no part");
      await putOpsItem(toOpsItem(part, { ...stored, read_at: 1 }, world.clock()), world.owner);
    },
  ],
  ["many events have begun to fail", () => add(500, {}, 0)],
])("all rows are read if %s", async (_, change) => {
  await add(1_000, WAIT);
  await sweep();
  await add(50, WAIT, 0);
  await change();
  expect(await counts()).toContain("not_yet 1050");
});

test("all rows are read while the index of failures is missing", async () => {
  await add(1_000, WAIT);
  await sweep();
  await add(20, {}, 0);
  const stop = world.gateway.onCall(({ phase, parsed }) => {
    if (phase !== "request" || parsed.IndexName !== "failing") return pass;
    const body = Buffer.from(JSON.stringify({ ...parsed, IndexName: "missing" }));
    return { kind: "change", body, mapAnswer: (answer) => answer };
  });
  expect(await counts().finally(stop)).toEqual(["load_failing 20", "not_yet 1000"]);
  expect(world.fallbacks.splice(0)).toEqual(["retry snapshot not read"]);
});

test("failures show that began just before the snapshot, and were written after it", async () => {
  await add(2_000, WAIT);
  await sweep();
  await add(20, {}, 5);
  expect(await counts()).toEqual(["load_failing 20", "not_yet 2000"]);
  expect(await rowsReadBy("/overview")).toBeLessThan(300);
});

test("a filter and an export have the new waits, and finished events leave no empty page", async () => {
  const waits = await add(1_000, WAIT);
  await sweep();
  const newer = await add(50, WAIT, 0);
  for (const query of ["reason=not_yet", "limit=200"])
    expect((await world.get(`/retrying?${query}`)).total).toBe(1_050);
  await finish(waits.slice(0, 60));
  seconds(3);
  expect((await world.get("/retrying?limit=50")).items[0].event_id).toBe("event-60");
  await finish([...waits.slice(60), ...newer.slice(5)]);
  expect(await counts()).toEqual(["not_yet 5"]);
  expect((await overview()).counted_at).toBeUndefined();
});

test("the snapshot has no event id, text or group, and operators still get them", async () => {
  const group = { message_group_id: "Yamada's group" };
  await add(1, { ...WAIT, ...group }, 130);
  await add(1_000, { reason: "behind_a_failure", ...group });
  await sweep();
  const parts = await Promise.all(PARTS.map((part) => getOpsRow(part, world.owner)));
  const stored = parts.map((part) => gunzipSync(part?.rows ?? "")).join();
  expect(stored).toContain("not_yet");
  expect(stored).not.toMatch(/Yamada|event-|price API/);
  expect((await overview()).causes).toMatchObject([
    { ...group, error: WAIT.waits_for, event_id: "event-0" },
  ]);
  const { items } = await world.get("/retrying");
  expect(items.slice(1)).toMatchObject(Array(99).fill({ behind_event_id: "event-0" }));
});

test.each([1, 2, 3, 4])(
  "the snapshot and all rows give the same overview: seed %i",
  async (seed) => {
    const random = createSeededRandom(seed);
    const pick = <T>(...all: T[]) => all[Math.floor(random() * all.length)] as T;
    const make = (index: number, at: number, reason: RetryColumns["reason"]) => {
      const message_group_id = seed % 2 ? `K-${index % 90}` : undefined;
      const texts = { error: `Error: ${index}`, waits_for: String(index) };
      return buildRetry(
        `event-${index}`,
        {
          message_id: `m-${index}`,
          reason,
          event_type: pick("a", "a", "b"),
          message_group_id,
          ...texts,
        },
        { at },
      );
    };
    const failure = () => pick<RetryColumns["reason"]>("load_failed", "throttled", "no_database");
    const start = world.clock();
    const old = Array.from({ length: 1_000 }, (_, index) =>
      make(
        index,
        start - 20_000 - index * 100,
        pick("not_yet", "row_missing", "behind_a_failure", failure()),
      ),
    );
    await putManyRetries(world.direct, old);
    await sweep();
    await putManyRetries(
      world.direct,
      [1_000, 1_001, 1_002].map((index) => make(index, start + index, failure())),
    );
    const recent = await readRecentRetries("consumer", createCache(world.clock), world.context);
    const all = await readAllRetries("consumer", noCache, world.context);
    expect(recent.source).toBe("snapshot");
    const now = recent.readAt;
    const [fromSnapshot, fromAll] = [recent, all].map(({ rows }) => {
      const { causes, pipeline } = judgeOverview(
        buildFacts(now, { consumer: buildQueueFacts(now, { rows }) }),
        {},
      ).overview;
      return { pipeline, causes };
    });
    expect(fromSnapshot).toEqual(fromAll);
  },
);
