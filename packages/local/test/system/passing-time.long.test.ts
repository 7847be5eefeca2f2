import { app, appFile } from "@todoke/testing/app/app";
import type { Wait } from "@todoke/testing/app/dunning";
import { startWhole } from "@todoke/testing/app/whole";
import { useWorld } from "@todoke/testing/use-world";
import { beforeEach, expect, test } from "vitest";

const [HOUR, DAY] = [3_600, 86_400];
const module = appFile("dunning.ts");
// The retries are those of `todoke start`.
const whole = useWorld(() =>
  startWhole({
    app: {
      ...app,
      consumer: { module, export: "consumer" },
      subscribers: { Collector: { module, export: "collector" } },
    },
    quickRetries: true,
    onProblem() {},
  }),
);
beforeEach(() => ask("POST", "/sandbox/reset", {}));

async function ask(method: string, path: string, body?: object) {
  const response = await fetch(`${whole.web.url}/api/v1${path}`, {
    method,
    headers: { "content-type": "application/json" },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  expect(response.status, text).toBe(200);
  return JSON.parse(text);
}

const start = (id: string, ...waits: readonly Wait[]) =>
  ask("POST", "/sandbox/messages", {
    messages: [JSON.stringify({ type: "step.due", data: { id, step: 0, waits } })],
  });
const afterDays = (days: number): Wait => ({ by: "timer", seconds: days * DAY });

async function pass(seconds: number): Promise<void> {
  for (let left = seconds; left; ) {
    left = (await ask("POST", "/sandbox/clock", { seconds: left, mode: "pass" })).seconds_left;
  }
}

/** The time of each step after the first, in quarters of an hour. Real time passes too. */
async function readHours(id: string): Promise<number[]> {
  const { items }: { items: Record<string, string>[] } = await ask("GET", "/events");
  const [first = 0, ...later] = items
    .filter(({ event_id }) => event_id?.startsWith(`${id}/`))
    .map(({ recorded_at = "" }) => Date.parse(recorded_at))
    .toSorted((a, b) => a - b);
  return later.map((time) => Math.round((time - first) / 900_000) / 4);
}

test("one step of 19 days runs each timer, delay and retry at its own time", async () => {
  await start("dunning", ...[1, 3, 7, 9].map(afterDays));
  const retry: Wait = { by: "retry", seconds: DAY };
  await start("card", retry, { by: "delay", seconds: 900 }, afterDays(2), retry);
  await pass(19 * DAY);
  expect(await readHours("dunning")).toEqual([24, 96, 264]);
  expect(await readHours("card")).toEqual([24, 24.25, 72.25, 96.25]);
  expect(await ask("GET", "/sandbox")).toMatchObject({ clock_ahead_seconds: 19 * DAY });
  expect((await ask("GET", "/sweeper/timers")).items).toMatchObject([{ event_id: "dunning/4" }]);
  expect((await ask("GET", "/overview")).causes).toEqual([]);
});

test("short delays and timers of the past do not make the steps grow", async () => {
  await start("delayed", ...Array(7).fill({ by: "delay", seconds: 30 }));
  await start("past", ...Array(7).fill({ by: "timer", seconds: -DAY }));
  await pass(DAY);
  // The machine's own time adds a few seconds to each step.
  for (const id of ["delayed", "past"]) expect(await readHours(id)).toEqual(Array(7).fill(0));
});

test("a jump runs only the first timer, at its end", async () => {
  await start("dunning", ...[1, 3].map(afterDays));
  await expect.poll(async () => (await ask("GET", "/sweeper/timers")).total.count).toBe(1);
  await ask("POST", "/sandbox/clock", { seconds: 19 * DAY });
  await expect.poll(() => readHours("dunning")).toEqual([19 * 24]);
});

test("time passes although a paused sweeper holds a timer back, and a subscriber fails", async () => {
  await ask("POST", "/sweeper/pause", { reason: "Maintenance" });
  await ask("PUT", "/sandbox", { failing_subscriber: "Collector" });
  await start("held", { by: "timer", seconds: HOUR }, afterDays(1));
  await pass(2 * DAY);
  expect(await readHours("held")).toEqual([]);
  await ask("PUT", "/sandbox", { failing_subscriber: "" });
  await ask("POST", "/sweeper/resume", { reason: "It is over" });
  await pass(2 * DAY);
  expect(await readHours("held")).toEqual([48, 72]);
});
