import { isoTime } from "@todoke/core/base/time";
import { type FailedMessage, storeFailures } from "@todoke/core/dead-letters/store";
import type { DeadLetterGroup } from "@todoke/operations/contract";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildFailure, buildRetry, putRetries, putRows } from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

const world = useWorld(startDeadLetterWorld);

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
let days = 0;

/** Starts at noon of a day of its own, so that no test reads the counters that another has cached. */
function startDay() {
  const noon = Math.ceil(Date.now() / DAY) * DAY + 3 * ++days * DAY + DAY / 2;
  const time = (minute: number) => isoTime(noon + minute * MINUTE);
  const put = (...rows: Record<string, unknown>[]) => putRows(world.owner.dynamodb, "Ops", rows);
  return {
    time,
    deploy: (minute: number, code_sha256 = `code of ${minute}`) =>
      put({ kind: "deploy", id: time(minute), at: time(minute), code_sha256 }),
    /** Counts orders as the consumer does. Call it once per hour. */
    succeed(minute: number, sent: number, recorded = sent) {
      const row = (kind: string, length: number) => {
        return { kind, id: `${time(minute).slice(0, length)}#order.placed`, r1: sent, recorded };
      };
      return put(row("minute", 16), row("hour", 13));
    },
    async fail(minute: number, ...changes: Partial<FailedMessage>[]) {
      const at = noon + minute * MINUTE;
      const failures = changes.map((change) => ({ ...buildFailure("O-1"), at, ...change }));
      await storeFailures(failures, () => 60_000, { ...world.context, random: () => 0 });
    },
    async groups(minute: number, as: "viewer" | "operator" = "operator") {
      world.time.ahead = noon + minute * MINUTE - Date.now();
      const items: DeadLetterGroup[] = (await world.get("/dead-letters/groups", as)).items;
      return items;
    },
  };
}

const thrown = (name = "Sato", line = 12): Partial<FailedMessage> => ({
  reason: "definition_failed",
  detail: `notify() failed: Error: no address for ${name} (at src/events.ts:${line})`,
});
const SCHEMA: Partial<FailedMessage> = { detail: "currency: is not an ISO 4217 code" };
const NOT_JSON: Partial<FailedMessage> = { reason: "not_json", detail: "", eventType: undefined };

test("a group is quiet after a later deploy, unless only the producer can fix it", async () => {
  const { time, deploy, fail, groups } = startDay();
  await fail(0, thrown(), thrown(), NOT_JSON);
  await deploy(1);
  await deploy(2);
  expect((await groups(3)).map((one) => [one.ongoing, one.quiet_since_deploy_at])).toEqual([
    [false, time(1)],
    [true, undefined],
  ]);
  await fail(3, thrown());
  expect((await groups(4))[0]).toMatchObject({ count: 3, ongoing: true });
});

test("a deploy that only moves a throw to another line neither fixes nor causes it", async () => {
  const { deploy, fail, groups } = startDay();
  await fail(0, thrown("Sato", 12));
  await deploy(1);
  await fail(2, thrown("Ito", 14));
  const deploys = (await groups(3)).map((one) => one.quiet_since_deploy_at ?? one.deployed_at);
  expect(deploys).toEqual([undefined, undefined]);
});

test.each([
  ["with other words", "No definition has the type order.placed", { unknown_type: "order.placed" }],
  ["of 0.6", '"order.placed" is not registered. Registered types: none', undefined],
])("a group %s names a type that a deploy has removed", async (_, detail, facts) => {
  const { fail, succeed, groups } = startDay();
  await succeed(0, 5);
  await fail(2, { reason: "unknown_type", eventType: undefined, detail, facts });
  expect(await groups(3, "viewer")).toMatchObject([{ event_type: "order.placed" }]);
});

test("a failure during the rollout is of the old code, once the type has succeeded", async () => {
  const { time, deploy, fail, succeed, groups } = startDay();
  await fail(0, thrown());
  await deploy(1);
  await fail(1.05, thrown());
  expect((await groups(3))[0]?.ongoing).toBe(true);
  await succeed(3, 20);
  expect(await groups(4)).toMatchObject([{ ongoing: false, quiet_since_deploy_at: time(1) }]);
});

test("one bad order is one of 2,000, and later polls read the counters no more", async () => {
  const { fail, succeed, groups } = startDay();
  await succeed(8, 1_999);
  await fail(10, SCHEMA);
  expect(await groups(30)).toMatchObject([{ count: 1, out_of: 2_000 }]);
  await succeed(8, 5);
  expect(await groups(31)).toMatchObject([{ out_of: 2_000 }]);
});

test("groups of one type and one moment have the same total", async () => {
  const { fail, succeed, groups } = startDay();
  await succeed(6, 100);
  await succeed(10, 50);
  await fail(10, thrown(), thrown(), SCHEMA);
  expect((await groups(30)).map(({ out_of }) => out_of)).toEqual([53, 53]);
});

test("the successes beside a group stay the same when another group of its type grows", async () => {
  const { time, fail, succeed, groups } = startDay();
  await succeed(8, 68);
  await succeed(10, 43);
  await fail(10, SCHEMA);
  const succeeded = { count: 43, from: time(10), to: time(11) };
  expect(await groups(30)).toMatchObject([{ out_of: 112, succeeded }]);
  await fail(10, ...Array.from({ length: 5 }, () => thrown()));
  expect((await groups(31))[1]).toMatchObject({ count: 1, out_of: 49, succeeded });
});

test("out_of includes the type's other failures, and is unknown while SNS is down", async () => {
  const { fail, succeed, groups } = startDay();
  await fail(0, thrown(), thrown(), SCHEMA);
  expect((await groups(1)).map(({ out_of }) => out_of)).toEqual([3, 3]);
  await succeed(0, 0, 500);
  expect((await groups(2)).map(({ out_of }) => out_of)).toEqual([undefined, undefined]);
});

// The deploy is at minute 0. Orders succeed at the minutes of `worked`.
test.each([
  { is: true, of: "a throw soon after it", change: thrown(), at: 3, worked: [1] },
  { is: true, of: "a throw on the type's next event", change: thrown(), at: 300, worked: [-90] },
  { is: true, of: "a schema that refuses every event", change: SCHEMA, at: 9, worked: [-90] },
  { is: false, of: "invalid JSON", change: NOT_JSON, at: 1, worked: [-90] },
  { is: false, of: "a throw after the type worked", change: thrown(), at: 300, worked: [-90, 99] },
  { is: false, of: "one invalid order among valid ones", change: SCHEMA, at: 0.5, worked: [0] },
  { is: false, of: "a type that never worked", change: SCHEMA, at: 300, worked: [] },
])("a deploy is the likely cause of $of: $is", async ({ is, change, at, worked }) => {
  const { time, deploy, fail, succeed, groups } = startDay();
  await deploy(0);
  for (const minute of worked) await succeed(minute, 20);
  await fail(at, change);
  expect((await groups(at + 1)).map((one) => one.deployed_at)).toEqual([is ? time(0) : undefined]);
});

test("one throw is one group whatever its text, and another throw is another group", async () => {
  const { fail, groups } = startDay();
  await fail(0, thrown("Sato"), thrown("Ito"), thrown("Maria Anders"), thrown("Sato", 30));
  expect((await groups(1)).map(({ count }) => count)).toEqual([3, 1]);
});

test("a group's example is the real error of an open dead letter, and only for operators", async () => {
  const { fail, groups } = startDay();
  await fail(0, thrown("Sato"), SCHEMA);
  await fail(1, { ...thrown("Ito"), id: "latest" });
  expect((await groups(2)).map(({ example }) => example)).toEqual([
    "notify() failed: Error: no address for Ito (at src/events.ts:12)",
    "currency: is not an ISO 4217 code",
  ]);
  expect(JSON.stringify(await groups(2, "viewer"))).not.toMatch(/Sato|Ito|ISO/);

  await world.job("dead_letters.discard", { message_ids: ["latest"] });
  const after = JSON.stringify(await groups(3));
  expect([after.includes("Sato"), after.includes("Ito")]).toEqual([true, false]);
  const items = await world.rows.all("TodokeDeadLetters");
  expect(JSON.stringify(items.filter((item) => "count" in item))).not.toMatch(/Sato|Ito/);
});

test("a message that SQS has moved has the time of its first failure, if a retry row has it", async () => {
  const { time, groups } = startDay();
  await groups(0);
  const { url } = world.messaging.events;
  const { MessageId: message_id = "" } = await world.put(url, '{"id":"retried"}');
  await world.put(url, '{"id":"crashed"}');
  const retry = buildRetry("retried", { message_id }, { at: Date.parse(time(0)) });
  await putRetries(world.direct, [retry]);
  await world.useUpReceives();
  await groups(720);
  await world.runImport();
  const times = (await world.list()).map((one) => [one.event_id, one.first_failed_at]);
  expect(Object.fromEntries(times)).toEqual({ retried: time(0), crashed: undefined });
  expect(await groups(721)).toMatchObject([{ count: 2, first_failed_at: time(0) }]);
});

test("with a period, a group counts the same dead letters as the list", async () => {
  const day = startDay();
  const other = { eventType: "order.paid" };
  await day.fail(0, {}, {}, { eventType: "order.shipped" });
  await day.fail(10, {}, other, other);
  await day.fail(20, {});
  const period = `from=${day.time(5)}&to=${day.time(15)}`;
  expect(await world.get(`/dead-letters/groups?${period}`)).toMatchObject({
    items: [
      { event_type: "order.paid", count: 2 },
      { event_type: "order.placed", count: 1 },
    ],
    total: 2,
    count: 3,
  });
  expect((await world.get(`/dead-letters/list?${period}`)).total).toBe(3);
});
