// From CloudWatch's sums by minute, which come late, to the overview and its alerts.
import type { WebhooksColumns } from "@todoke/core/ops/columns";
import type * as c from "@todoke/operations/contract";
import type { Facts } from "@todoke/operations/health/facts";
import { judgeOverview } from "@todoke/operations/health/rules/judge";
import type { Memory } from "@todoke/operations/health/rules/parts";
import {
  type RequestPoint,
  readRefusals,
  type WebhookCounts,
} from "@todoke/sweeper/tasks/webhooks";
import {
  buildFacts,
  buildMinute,
  buildQueueFacts,
  buildWaitRow,
  createAlerts,
} from "@todoke/testing/facts";
import * as fc from "fast-check";
import { expect, test } from "vitest";

const MINUTE = 60_000;
const HOUR = 60;
const PROBLEM = "problem webhook#refused stripe wrong_signature";
const OVER = "over webhook#refused stripe wrong_signature";

function start() {
  let now = Date.parse("2026-05-20T09:00:30Z");
  let webhooks: WebhooksColumns | undefined;
  let memory: Memory = {};
  const alert = createAlerts();
  const metrics: Record<keyof WebhookCounts, (RequestPoint & { from: number })[]> = {
    refused: [],
    requests: [],
  };
  const read = (name: keyof WebhookCounts) => async (from: number, to: number) => {
    world.calls[name] += 1;
    if (world.failing === name || to - from > 1_440 * MINUTE) throw new Error("AccessDenied");
    const points = metrics[name].filter((one) => one.from <= now && from <= one.at && one.at < to);
    const sums = Map.groupBy(points, ({ at, webhook, result }) => [at, webhook, result].join());
    return [...sums.values()].map((same) => ({
      ...Object(same[0]),
      count: same.reduce((sum, one) => sum + one.count, 0),
    }));
  };
  const world = {
    calls: { refused: 0, requests: 0 },
    failing: "",
    causes: [] as c.Cause[],
    /** `late` is in minutes. */
    request(result: string, { webhook = "stripe", count = 1, late = 0, nameLate = 0 } = {}) {
      const point = { at: now - (now % MINUTE), count, from: now + late * MINUTE };
      if (result !== "accepted") metrics.refused.push({ ...point, webhook: "", result: "" });
      metrics.requests.push({ ...point, webhook, result, from: point.from + nameLate * MINUTE });
    },
    /** No sweeper runs meanwhile. */
    skip(minutes: number) {
      now += minutes * MINUTE;
    },
    async minutes(count: number, facts: (now: number) => Facts = buildFacts): Promise<string[]> {
      const alerts = [];
      for (let run = 0; run < count; run++) {
        now += MINUTE;
        webhooks = await readRefusals(
          webhooks,
          { refused: read("refused"), requests: read("requests") },
          now,
        );
        const judged = judgeOverview({ ...facts(now), webhooks }, memory);
        memory = judged.memory;
        world.causes = judged.overview.causes;
        alerts.push(...alert(judged.overview, now));
      }
      return alerts.map(({ kind, subject }) => `${kind} ${subject}`);
    },
  };
  return world;
}

test("a wrong secret is a problem until that webhook accepts an event", async () => {
  const world = start();
  world.request("accepted");
  world.request("wrong_signature", { count: 12 });
  expect(await world.minutes(2)).toEqual([PROBLEM]);
  world.request("accepted", { webhook: "github" });
  expect(await world.minutes(5 * HOUR)).toEqual([]);
  expect(world.causes).toMatchObject([{ webhook: "stripe", reason: "wrong_signature", count: 12 }]);
  world.request("accepted");
  expect(await world.minutes(2)).toEqual([OVER]);
  world.calls.requests = 0;
  await world.minutes(5);
  expect(world.calls.requests).toBe(0);
});

test("a webhook that gets no more requests is dropped after three days", async () => {
  const world = start();
  world.request("wrong_signature");
  await world.minutes(2);
  world.skip(71 * HOUR);
  expect([await world.minutes(30), await world.minutes(HOUR)]).toEqual([[], [OVER]]);
});

test("a webhook that accepts only some requests has no alert for each retry", async () => {
  const world = start();
  const alerts = [];
  for (let minute = 0; minute < 4 * HOUR; minute++) {
    world.request("accepted");
    if ([0, 3, 20, 60, 110].includes(minute)) world.request("wrong_signature");
    alerts.push(...(await world.minutes(1)));
  }
  expect(alerts).toEqual([PROBLEM, OVER]);
});

test("a refusal has its alert although it was fixed while the sweeper was down", async () => {
  const world = start();
  await world.minutes(1);
  world.request("wrong_signature");
  world.skip(2);
  world.request("accepted");
  world.skip(10 * HOUR);
  expect(await world.minutes(5)).toEqual([PROBLEM, OVER]);
});

test.each([
  ["wrong_provider", 1],
  ["wrong_signature", 12],
])("an old stray request does not hide a wrong secret: %s", async (reason, count) => {
  const world = start();
  world.request(reason);
  await world.minutes(2);
  world.skip(48 * HOUR);
  world.request("wrong_signature", { count });
  expect(await world.minutes(30)).toEqual([PROBLEM]);
});

test("refusals that keep coming back stay one problem, and an outage then has its own alert", async () => {
  const world = start();
  const alerts = [];
  for (let minute = 0; minute < 12 * HOUR; minute++) {
    world.request("accepted");
    if (minute % 90 === 0) world.request("wrong_signature");
    alerts.push(...(await world.minutes(1)));
  }
  expect(alerts).toEqual([PROBLEM, OVER, PROBLEM, OVER, PROBLEM]);
  world.request("wrong_signature", { count: 50 });
  expect(await world.minutes(30)).toEqual([PROBLEM]);
});

test("each outage has an alert while the problem is open, also a slow one", async () => {
  const world = start();
  world.request("wrong_signature", { count: 12 });
  expect(await world.minutes(2)).toEqual([PROBLEM]);
  world.request("accepted");
  const alerts = await world.minutes(1);
  for (let refusal = 0; refusal < 20; refusal++) {
    world.request("wrong_signature");
    alerts.push(...(await world.minutes(3)));
  }
  expect(alerts).toEqual([PROBLEM]);
});

test("waves of refusals among accepted requests become one problem", async () => {
  const world = start();
  const alerts = [];
  for (let minute = 0; minute < 4 * HOUR; minute++) {
    world.request("accepted");
    if (minute % 20 === 0) world.request("wrong_signature", { count: 10 });
    alerts.push(...(await world.minutes(1)));
  }
  expect(alerts).toEqual([PROBLEM, OVER, PROBLEM, OVER, PROBLEM]);
});

test("a refusal without a name is not over while the role may not read the names", async () => {
  const world = start();
  world.failing = "requests";
  world.request("wrong_signature");
  expect(await world.minutes(2 * HOUR)).toEqual(["problem webhook#refused", "problem metrics"]);
});

test.each(["refused", "requests"])(
  "nothing ends while CloudWatch does not answer: %s",
  async (name) => {
    const world = start();
    world.request("wrong_signature");
    await world.minutes(2);
    world.failing = name;
    world.request("accepted");
    expect(await world.minutes(4)).toEqual([]);
    expect(await world.minutes(30)).toEqual(["problem metrics"]);
    world.failing = "";
    expect((await world.minutes(2)).toSorted()).toEqual(["over metrics", OVER]);
  },
);

test("a route that writes only the alarm's metric is reported without its name, for as long as the alarm", async () => {
  const world = start();
  world.request("wrong_signature", { count: 2, nameLate: Infinity });
  expect(await world.minutes(55)).toEqual(["problem webhook#refused"]);
  expect(world.causes).toMatchObject([{ webhook: undefined, count: 2 }]);
  expect(await world.minutes(10)).toEqual(["over webhook#refused"]);
});

test("a name that comes late does not end the alert without a name", async () => {
  const world = start();
  world.request("wrong_signature", { nameLate: 10 });
  expect(await world.minutes(2 * HOUR)).toEqual(["problem webhook#refused", PROBLEM]);
});

test("each refusal is counted once, however late it comes and whichever runs fail", async () => {
  const step = fc.record({
    webhook: fc.constantFrom("stripe", "github"),
    result: fc.constantFrom("wrong_signature", "wrong_token", "wrong_time"),
    count: fc.integer({ min: 1, max: 9 }),
    late: fc.nat(14),
    minutes: fc.nat(12),
    failing: fc.constantFrom("", "", "refused"),
  });
  const property = fc.asyncProperty(fc.array(step, { maxLength: 20 }), async (steps) => {
    const world = start();
    const sent: Record<string, number> = {};
    for (const one of steps) {
      world.failing = one.failing;
      world.request(one.result, one);
      sent[one.webhook + one.result] = (sent[one.webhook + one.result] ?? 0) + one.count;
      await world.minutes(one.minutes);
    }
    world.failing = "";
    await world.minutes(30);
    const shown = world.causes.map(({ webhook, reason, count }) => [`${webhook}${reason}`, count]);
    expect(Object.fromEntries(shown)).toEqual(sent);
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

// A scanner leaves no metric. todoke/test/entrance.test.ts has a day with real ones.
test("each minute of a day with ignored types and short waits has no alert, and one cheap call", async () => {
  const world = start();
  const waits = await fc.sample(fc.record({ from: fc.nat(24 * HOUR), minutes: fc.nat(25) }), {
    seed: 1,
    numRuns: 900,
  });
  let minute = 0;
  let mostWaiting = 0;
  const alerts = await world.minutes(24 * HOUR, (now) => {
    minute += 1;
    world.request("accepted");
    const rows = waits.flatMap(({ from, minutes }, id) =>
      from <= minute && minute <= from + minutes
        ? buildWaitRow(now, `m${id}`, now - (minute - from) * MINUTE)
        : [],
    );
    mostWaiting = Math.max(mostWaiting, rows.length);
    const minutes = [buildMinute(now, { recorded: minute % 3, ignored: 40 })];
    return { ...buildFacts(now, { consumer: buildQueueFacts(now, { rows }) }), minutes };
  });
  expect(mostWaiting).toBeGreaterThan(12);
  expect([alerts, world.calls]).toEqual([[], { refused: 1_440, requests: 0 }]);
});
