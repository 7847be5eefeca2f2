import { isoTime } from "@todoke/core/base/time";
import { readJobRequest } from "@todoke/core/ops/jobs";
import { toOpsTable } from "@todoke/core/ops/table";
import { createCounters } from "@todoke/core/telemetry/counters";
import { readKnownTypes } from "@todoke/operations/stats/known-types";
import { createTypeSummary } from "@todoke/sweeper/tasks/known-types";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import {
  buildFailure,
  buildRetry,
  buildSentRow,
  buildUndelivered,
  putCounters,
  putFailures,
  putRetries,
  putRows,
} from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { beforeEach, expect, onTestFinished, test } from "vitest";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const NONE = {
  recorded: 0,
  duplicates: 0,
  dead_letters: 0,
  retrying: 0,
  undelivered: 0,
  ignored: 0,
  ignored_by_wildcard: 0,
};

const world = useWorld(startErasingWorld);
/** Half past an hour, so that no test meets the end of one. */
const now = Date.parse("2026-05-20T01:30:00Z");
beforeEach(async () => {
  await world.reset();
  world.time.ahead += now - world.clock();
});

const figures = (range = "day") => world.get(`/type-figures?range=${range}`, "viewer");
const hourOf = (time: number) => isoTime(time).slice(0, 13);
const many = <T>(length: number, make: (index: number) => T) =>
  Array.from({ length }, (_, index) => make(index));

/** One save of events that publish nothing. */
async function count(at: number, as: "recorded" | "duplicates", eventTypes: readonly string[]) {
  const counters = createCounters({ ...toOpsTable(world.direct, "Ops"), clock: () => at });
  if (as === "duplicates")
    counters.add({ duplicates: eventTypes.length }, { duplicateTypes: eventTypes });
  else
    for (const eventType of eventTypes)
      counters.addRecorded({ eventType, recordedAt: at, hasNotification: false });
  expect(await counters.save(() => 10_000)).toBeUndefined();
}

/** Four of them fill a page of a query. */
const largeHour = (time: number, type: string) => ({
  kind: "hour",
  id: `${hourOf(time)}#${type}`,
  [`r#${type}`]: 1,
  [`t#${type}`]: time,
  filler: "x".repeat(340_000),
});

test("each range counts its own events, and a quiet type keeps its time", async () => {
  await putCounters(world.direct, now - 5 * MINUTE, ["order.placed", "注文#確定"], 2);
  await count(now - 4 * MINUTE, "recorded", ["stock.counted"]);
  await count(now - MINUTE, "duplicates", ["order.placed", "stock.counted", "stock.counted"]);
  await putCounters(world.direct, now - 3 * HOUR, ["order.placed"], 10);
  await count(now - 3 * DAY, "recorded", ["order.placed", "invoice.monthly"]);
  await count(now - 89 * DAY, "recorded", ["invoice.yearly"]);
  await count(now - 91 * DAY, "recorded", ["removed"]);

  const last = (ago: number) => ({ ...NONE, last_recorded_at: isoTime(now - ago) });
  expect(await figures()).toMatchObject({ from: isoTime(now - 24.5 * HOUR), gaps: [] });
  expect((await figures()).items).toEqual([
    { ...last(3 * DAY), event_type: "invoice.monthly" },
    { ...last(89 * DAY), event_type: "invoice.yearly" },
    { ...last(5 * MINUTE), event_type: "order.placed", recorded: 12, duplicates: 1 },
    { ...last(4 * MINUTE), event_type: "stock.counted", recorded: 1, duplicates: 2 },
    { ...last(5 * MINUTE), event_type: "注文#確定", recorded: 2 },
  ]);
  const recorded = async (range: string) =>
    (await figures(range)).items.map((one: typeof NONE) => one.recorded);
  expect(await recorded("hour")).toEqual([0, 0, 2, 1, 2]);
  expect(await recorded("week")).toEqual([1, 0, 13, 1, 2]);
  expect((await world.get("/metrics")).total).toMatchObject({ recorded: 5, duplicates: 3 });
});

test("dead letters and retrying events are the totals of their lists, however old", async () => {
  const long = "長".repeat(300);
  const cut = `${"長".repeat(199)}…`;
  await count(now, "recorded", [long]);
  await putFailures(world.direct, [
    { ...buildFailure("A"), at: now - 20 * DAY },
    { ...buildFailure("B"), detail: "Another cause" },
    { ...buildFailure("C"), eventType: undefined, reason: "unknown_type" },
    { ...buildFailure("D"), eventType: long },
    buildUndelivered("E"),
  ]);
  const mailer = { queueArn: world.messaging.events.arn.replace(/[^:]+$/, "mailer") };
  await putRetries(world.direct, [
    buildRetry("F", { event_type: "only.retrying" }, { at: now }),
    buildRetry("G", { event_type: "only.retrying" }, { at: now, reader: mailer }),
    buildRetry("H", { event_type: undefined }, { at: now }),
    buildRetry("expired", {}, { at: now - HOUR }),
  ]);
  expect((await figures("hour")).items).toEqual([
    { ...NONE, event_type: "only.retrying", retrying: 2 },
    { ...NONE, event_type: "order.placed", dead_letters: 2, undelivered: 1 },
    { ...NONE, event_type: cut, recorded: 1, dead_letters: 1, last_recorded_at: isoTime(now) },
    { ...NONE, dead_letters: 1, retrying: 1 },
  ]);
  expect((await world.get("/dead-letters/list?event_type=order.placed")).total).toBe(2);
  expect((await world.get("/retrying?type=only.retrying")).total).toBe(2);
  expect((await world.get("/dead-letters/list?type_is=missing")).total).toBe(1);
  expect((await world.get("/retrying?type_is=missing")).items).toMatchObject([{ event_id: "H" }]);
});

/** Without facts, as the oldest versions have stored it. Later ones differ only in having them. */
const buildUnknown = (type: string, id = type) => ({
  ...buildFailure(id),
  at: now - MINUTE,
  eventType: undefined,
  reason: "unknown_type",
  detail: `"${type}" is not registered. Registered types: order.placed`,
});
const totalOf = async (query: string, as: "viewer" | "operator" = "operator") => {
  const { total, items } = await world.get(`/dead-letters/list?limit=200&${query}`, as);
  expect(items).toHaveLength(total);
  return total;
};

test("operators get 20 unknown types and each removed one by name, and viewers get their sum", async () => {
  await count(now, "recorded", ["removed"]);
  await putFailures(world.direct, [
    ...many(50, (index) => buildUnknown(`random.${10 + index}`)),
    ...many(2, (index) => buildUnknown("order.lost", `lost-${index}`)),
    buildUnknown("removed"),
    { ...buildFailure("cut"), eventType: undefined, reason: "not_json" },
    buildFailure("invalid"),
  ]);
  const { items, other_unknown_types: others } = await world.get("/type-figures", "operator");
  expect(items.filter((item: { is_unknown?: true }) => item.is_unknown)).toHaveLength(20);
  expect(items.slice(-2)).toMatchObject([
    { event_type: "removed", dead_letters: 1 },
    { dead_letters: 32 },
  ]);
  expect(others.dead_letters).toBe(31);
  const rest = `except_types=${others.except_types}`;
  for (const period of ["", `&to=${isoTime(now)}`]) {
    const queries = ["event_type=order.lost", "event_type=removed", rest, "type_is=unknown"];
    const totals = await Promise.all(queries.map((query) => totalOf(query + period)));
    expect(totals).toEqual([2, 1, 31, 53]);
  }
  expect((await figures()).other_unknown_types).toEqual({ dead_letters: 53 });
  expect(await totalOf("type_is=unknown", "viewer")).toBe(53);
  expect((await world.ask(`GET /dead-letters/list?${rest}`, { as: "viewer" })).status).toBe(403);
});

test("a job names its filter by type, and the last release would find nothing with it", async () => {
  const invalid = (id: string) => ({ ...buildFailure(id), at: now - 2 * MINUTE });
  await putFailures(world.direct, [invalid("invalid"), buildUnknown("order.placed", "early")]);
  const filter = { event_type: "order.placed", type_is: "unknown" };
  const { id } = await world.job("dead_letters.discard", filter);
  expect(await world.eventIds("status=discarded")).toEqual(["early"]);
  expect(await readJobRequest(id, world.context)).toMatchObject({ letters: { event_type: "" } });

  await putFailures(world.direct, [buildUnknown("order.placed", "later")]);
  const { selection } = await world.job("dead_letters.discard", { event_type: "order.placed" });
  expect(selection).toEqual({
    kind: "dead_letter",
    event_type: "order.placed",
    matched_at: expect.any(String),
  });
});

test("a job leaves out a dead letter that was corrected to its unknown type after the count", async () => {
  const envelope = (type: string, id: string) => ({
    id,
    source: "shop",
    "detail-type": type,
    detail: { id },
  });
  await world.process(envelope("ordr.placed", "older"));
  await world.process(envelope("order.plced", "counted"));
  const [counted] = await world.list("event_type=order.plced");
  const [older] = await world.list("event_type=ordr.placed");
  world.time.ahead += 1_000;
  const confirmed = { at: isoTime(world.clock()), count: 1 };
  world.time.ahead += 1_000;
  const body = JSON.stringify(envelope("order.plced", "older"));
  await world.post(`/dead-letters/${older?.message_id}/correct`, { body });
  const letters = { event_type: "order.plced" };
  await world.post("/jobs", { action: "dead_letters.discard", letters, confirmed });
  expect(await world.list("status=discarded")).toMatchObject([{ message_id: counted?.message_id }]);
});

test("a job takes only the types of its filter, and closed dead letters keep their type", async () => {
  const cut = {
    ...buildFailure("cut"),
    at: now - MINUTE,
    eventType: undefined,
    reason: "not_json",
  };
  await putFailures(world.direct, [
    ...many(3, (index) => buildUnknown("order.lost", `lost-${index}`)),
    buildUnknown("order.found"),
    cut,
  ]);
  const { id } = await world.job("dead_letters.discard", { type_is: "missing" });
  expect(await world.eventIds("status=discarded")).toEqual(["cut"]);
  // The last release ignores `type_is`, and finds no dead letter with this type.
  expect(await readJobRequest(id, world.context)).toMatchObject({ letters: { event_type: "" } });

  await world.job("dead_letters.discard", { event_type: "order.lost" });
  expect(await world.eventIds()).toEqual(["order.found"]);
  expect(await totalOf("status=discarded&event_type=order.lost")).toBe(3);
  expect(await totalOf("status=discarded&event_type=order.lost", "viewer")).toBe(0);
  await world.job("dead_letters.restore", { event_type: "order.lost" });
  expect(await world.eventIds("status=discarded")).toEqual(["cut"]);
});

test("counters of older versions give a rough time, and their counts go to no type", async () => {
  await putRows(world.direct, "Ops", [
    { kind: "hour", id: hourOf(now - 5 * HOUR), recorded: 5, l1: 5 },
    // The totals of all types are in the row of one.
    { kind: "hour", id: `${hourOf(now)}#order.placed`, recorded: 7, duplicates: 2, r3: 4 },
    { kind: "hour", id: `${hourOf(now - 2 * DAY)}#order.paid`, recorded: 1, r3: 1 },
  ]);
  await putCounters(world.direct, now, ["order.placed"]);
  expect((await figures()).items).toEqual([
    {
      ...NONE,
      event_type: "order.paid",
      last_recorded_at: isoTime(now - 48.5 * HOUR),
      last_is_rough: true,
    },
    { ...NONE, event_type: "order.placed", recorded: 1, last_recorded_at: isoTime(now) },
    { ...NONE, recorded: 12, duplicates: 2 },
  ]);
});

test("a notification that is sent late does not move its type's time", async () => {
  await count(now - 5 * HOUR, "recorded", ["order.placed"]);
  await putRows(world.direct, "Ops", [
    { kind: "hour", id: `${hourOf(now)}#order.placed`, sent_sweeper: 1, r500: 1 },
  ]);
  expect((await figures()).items).toMatchObject([{ last_recorded_at: isoTime(now - 5 * HOUR) }]);
});

test("hundreds of types in one minute are each counted", async () => {
  await count(
    now,
    "recorded",
    many(300, (index) => `${"種".repeat(150)}.${index}`),
  );
  const { items } = await figures();
  expect(items.map((one: typeof NONE) => one.recorded)).toEqual(many(300, () => 1));
});

test("the sweeper sums up old hours, so that a request need not read them", async () => {
  await count(now - 60 * DAY, "recorded", ["quiet"]);
  await putRows(
    world.direct,
    "Ops",
    many(20, (index) => largeHour(now - (30 + index) * HOUR, "busy")),
  );
  await count(now - HOUR, "recorded", ["recent"]);
  expect(await figures()).toMatchObject({
    items: [{ event_type: "busy" }, { event_type: "recent" }],
    gaps: ["last_recorded"],
  });

  const step = createTypeSummary(world.context);
  for (let run = 0; run < 12; run++) expect(await step()).toBeUndefined();
  expect(await figures()).toMatchObject({
    items: [
      { event_type: "busy", last_recorded_at: isoTime(now - 30 * HOUR) },
      { event_type: "quiet", last_recorded_at: isoTime(now - 60 * DAY) },
      { event_type: "recent", recorded: 1 },
    ],
    gaps: [],
    scanned: 4,
  });

  // An hour that can still get counts is left for later.
  const summarised = async () => (await readKnownTypes(world.context)).types.length;
  expect(await summarised()).toBe(2);
  world.time.ahead += HOUR;
  await step();
  expect(await summarised()).toBe(3);
});

test("a range with too many counters begins later, and says so", async () => {
  await putRows(
    world.direct,
    "Ops",
    many(20, (index) => largeHour(now - index * HOUR, "busy")),
  );
  const { from, items, gaps } = await figures();
  expect(gaps).toEqual(["range"]);
  expect(items[0].recorded).toBeLessThan(20);
  expect(from).toBe(isoTime(now - (items[0].recorded - 0.5) * HOUR));
});

test("without SNS, the retrying events of subscribers are said to be missing", async () => {
  const fault = world.faults.add({
    operation: "ListSubscriptionsByTopic",
    fault: { kind: "refuse" },
  });
  onTestFinished(() => fault.remove());
  expect((await figures()).gaps).toEqual(["retrying"]);
});

test("with little traffic, an estimate is completed from the inbox rows", async () => {
  const ofType = (event_type: string, length: number) =>
    many(length, (index) => ({
      ...buildSentRow(`${event_type}-${index}`, "C-1", now - MINUTE),
      event_type,
    }));
  await putRows(world.direct, "ProcessedEvents", [
    ...ofType("crashed", 5),
    ...ofType("unsaved", 1),
    ...ofType("expired", 1),
  ]);
  await count(now - 5 * MINUTE, "recorded", [
    "crashed",
    "crashed",
    "expired",
    "expired",
    "expired",
  ]);
  await putRows(world.direct, "Ops", [{ kind: "hour", id: hourOf(now), sent_sweeper: 1 }]);
  const last = { ...NONE, last_recorded_at: isoTime(now - MINUTE) };
  expect((await figures()).items).toEqual([
    { ...last, event_type: "crashed", recorded: 5 },
    { ...last, event_type: "expired", recorded: 3 },
    { ...last, event_type: "unsaved", recorded: 1 },
  ]);

  await putRows(world.direct, "ProcessedEvents", ofType("crashed", 1_400));
  world.time.ahead += MINUTE;
  expect((await figures()).items.map((one: typeof NONE) => one.recorded)).toEqual([2, 3]);
});
