import type { MissedCheck } from "@todoke/core/ops/missed-checks";
import { buildQueueFacts } from "@todoke/testing/facts";
import { expect, test } from "vitest";
import { lookAtQueue } from "./left-queue.ts";
import { createMissedCheck } from "./rule.ts";
import { judgeEvents, trackHandlers } from "./wanted.ts";

const MINUTE = 60_000;
const DAY = 24 * 60;

/** At each minute: the handlers that a sweep sees, or what became of a refund. */
type Story = Record<number, readonly string[] | "handled" | "claimed" | "skipped">;

/** @returns the minute and the guess of each unhandled refund */
function play(story: Story, hasFilter = false) {
  let check = createMissedCheck("Inbox", 0);
  const events = [];
  const attempted = new Map();
  const found = new Map();
  for (const [minute, step] of Object.entries(story)) {
    const at = Number(minute) * MINUTE;
    if (typeof step === "string") {
      const event = { eventId: minute, eventType: "refund", recordedAt: at, sentAt: at };
      events.push(event);
      if (step !== "skipped") attempted.set(event, { doneAt: step === "handled" ? at : undefined });
      continue;
    }
    const wanted = { handlers: step, reportedAt: at, types: hasFilter ? step : undefined };
    check = trackHandlers(check, wanted, at);
    const page = events.filter(({ recordedAt }) => recordedAt >= check.checked_to);
    const judged = judgeEvents(check, page, attempted);
    for (const { eventId, guess = "no guess" } of judged.unhandled) found.set(eventId, guess);
    check = { ...judged.check, checked_to: at };
  }
  return Object.fromEntries(found);
}

const [ON, OFF] = [["refund"], []];

test("a notification without a receipt is missed if its handler was running", () => {
  expect(play({ 0: ON, 1: "handled", 2: "skipped", 30: ON })).toEqual({ 2: "no guess" });
});

test("a claim or an earlier receipt shows a handler that no sweep had seen", () => {
  const story: Story = { 1: "skipped", 2: "claimed", 3: "handled", 5: "skipped", 30: ON };
  expect(play(story)).toEqual({ 2: "no guess", 5: "no guess" });
});

test.each([
  [60, { 100: "handler_late" }],
  [61, {}],
])("a handler that follows a new type after %i minutes", (minutes, expected) => {
  expect(play({ 100: "skipped", 130: OFF, [100 + minutes]: ON })).toEqual(expected);
});

test.each([
  [7 * DAY, { 500: "handler_back" }],
  [7 * DAY + 1, {}],
])("a handler that returns %i minutes after its first skipped event", (minutes, expected) => {
  const story: Story = { 0: ON, 1: "handled", 2: OFF, 500: "skipped", 530: OFF };
  expect(play({ ...story, [500 + minutes]: ON })).toEqual(expected);
});

test("a new handler for an old type begins after a minute, or with a filter after 15", () => {
  const story: Story = { 1: "skipped", 200: ON, 201: "skipped", 215: "skipped", 240: ON };
  expect(Object.keys(play(story))).toEqual(["201", "215"]);
  expect(Object.keys(play(story, true))).toEqual(["215"]);
});

test.each([
  ["no batch", 50, 105],
  ["a batch without the handler", 110, 180],
])("after a new filter and %s, a late report goes back to the right minute", (_, batch, back) => {
  const sweep = (check: MissedCheck, handlers: string[], reported: number, now: number) =>
    trackHandlers(check, { handlers, reportedAt: reported * MINUTE, types: ON }, now * MINUTE);
  const listed = sweep(sweep(createMissedCheck("Inbox", 0), OFF, 50, 100), OFF, batch, 120);
  const event = { eventId: "R", eventType: "refund", recordedAt: 105 * MINUTE, sentAt: 0 };
  const passed = {
    ...judgeEvents(listed, [event], new Map()).check,
    checked_to: 180 * MINUTE,
  };
  expect(sweep(passed, ON, 200, 200).checked_to).toBe(back * MINUTE);
});

test("a filter that is removed can still drop an old type for 15 minutes", () => {
  const all = { handlers: null, reportedAt: 0, types: undefined };
  const events = [1, 214, 215].map((minute) => {
    return { eventId: `${minute}`, eventType: "refund", recordedAt: minute * MINUTE, sentAt: 0 };
  });
  const filtered = trackHandlers(createMissedCheck("Inbox", 0), { ...all, types: ["order"] }, 0);
  const passed = judgeEvents(filtered, events.slice(0, 1), new Map()).check;
  const check = trackHandlers(passed, all, 200 * MINUTE);
  expect(judgeEvents(check, events, new Map()).unhandled).toMatchObject([{ eventId: "215" }]);
});

test.each([
  [true, "flowing", 10 * MINUTE],
  [true, "stalled", undefined],
  [false, "flowing", undefined],
] as const)("the age of a queue with waiting messages counts: FIFO %s, %s", (isFifo, state, to) => {
  const queue = buildQueueFacts(40 * MINUTE, { waiting: 5, noneBefore: 30 * MINUTE }, { isFifo });
  expect(lookAtQueue(createMissedCheck("Inbox", 0), queue, { state }, 40 * MINUTE).look?.to).toBe(
    to,
  );
});
