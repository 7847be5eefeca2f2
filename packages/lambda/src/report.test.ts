import { countBatch } from "@todoke/core/consumer/counting";
import type { EventResult, Outcome } from "@todoke/core/consumer/result";
import type { SweepRun } from "@todoke/core/ops/sweeper-runs";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import {
  reportBatch,
  reportDeadLetters,
  reportProblems,
  reportSubscribers,
  reportSweep,
  reportTasks,
} from "./report.ts";

let written: string;
beforeEach(() => {
  written = "";
  for (const stream of [process.stdout, process.stderr]) {
    vi.spyOn(stream, "write").mockImplementation((chunk) => {
      written += String(chunk);
      return true;
    });
  }
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

/** Every line is JSON: CloudWatch cannot query any other. */
function linesWritten() {
  const lines = written
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  return {
    log: lines.filter(({ _aws }) => _aws === undefined),
    metrics: lines.filter(({ _aws }) => _aws !== undefined),
  };
}

const resultOf = (outcome: Outcome, index: number): EventResult => ({
  messageId: `m-${index}`,
  receiveCount: 1,
  eventId: `e-${index}`,
  eventType: "order.placed",
  outcome,
});

const invalid = { kind: "dead-lettered", reason: "not_json", detail: "because" } as const;

test("a failing load counts for the alarm, and NotYet does not", () => {
  const events = (["load_failed", "not_yet", "behind_a_failure"] as const).map((why, index) => ({
    ...resultOf({ kind: "given-back", why, recorded: false, error: "text" }, index),
    receiveCount: 10 + index,
  }));
  const result = { events, failedMessageIds: [] };
  expect(countBatch(result).given_back).toBe(2);
  reportBatch(result, "r-1", 1);
  expect(linesWritten().metrics).toMatchObject([{ MostReceives: 10 }]);
});

test("an event that succeeds after a long wait does not count for the alarm", () => {
  const events = [{ ...resultOf({ kind: "sent" }, 0), receiveCount: 40 }];
  reportBatch({ events, failedMessageIds: [] }, "r-1", 1);
  expect(linesWritten().metrics).toMatchObject([{ MostReceives: 1 }]);
});

test("only a subscriber that is stalled or behind has the metric of an alarm", () => {
  const subscribers = ["stalled", "behind", "flowing"].map((state) => ({
    name: state,
    progress: { state },
  }));
  reportSubscribers(Object({ subscribers }));
  const Dimensions = [["service", "inbox", "subscriber"]];
  expect(linesWritten().metrics).toMatchObject([
    {
      service: "sweeper",
      subscriber: "stalled",
      SubscriberStalled: 1,
      _aws: { CloudWatchMetrics: [{ Dimensions }] },
    },
    { subscriber: "behind", SubscriberBehind: 1 },
  ]);
});

test("logs the outcome of every event, and counts the outcomes for the alarms", () => {
  const outcomes: Outcome[] = [
    { kind: "sent" },
    { kind: "skipped" },
    { kind: "superseded" },
    invalid,
    { kind: "given-back", why: "not_marked", recorded: true, error: "InternalError: later" },
    invalid,
    { kind: "ignored", why: "ping" },
  ];
  reportBatch({ events: outcomes.map(resultOf), failedMessageIds: ["m-4"] }, "r-1", 12.6);
  const { log, metrics } = linesWritten();
  expect(log).toMatchObject([
    { level: "INFO", outcome: "sent", event_id: "e-0", message_id: "m-0", duration_ms: 13 },
    { level: "INFO", outcome: "skipped" },
    { level: "INFO", outcome: "superseded" },
    { level: "WARN", outcome: "dead-lettered", reason: "not_json", detail: "because" },
    { level: "WARN", outcome: "given-back", why: "not_marked", error: "InternalError: later" },
    { level: "WARN", outcome: "dead-lettered" },
    { level: "INFO", outcome: "ignored", version: "development" },
  ]);
  expect(metrics).toMatchObject([
    {
      service: "consumer",
      inbox: "ProcessedEvents",
      Recorded: 2,
      DuplicatesSkipped: 1,
      Superseded: 1,
      Ignored: 1,
    },
    { service: "consumer", reason: "not_json", DeadLettered: 2 },
  ]);
  expect(metrics[1]._aws.CloudWatchMetrics[0].Dimensions).toEqual([["service", "inbox", "reason"]]);
});

const run: SweepRun = {
  id: "2026-05-20T00:00:00.000Z#a",
  trigger: "schedule",
  status: "done",
  started_at: "2026-05-20T00:00:00.000Z",
  duration_ms: 10,
  scanned: 3,
  claimed: 3,
  sent: 2,
  failed: 0,
  parked: 1,
  remaining: 0,
  oldest_pending_seconds: 0,
};

test("counts each run of the sweeper, and reports no figures for a paused one", () => {
  reportSweep({ run, stoppedNow: 4 });
  reportSweep({ run: { ...run, status: "paused", parked: 0 }, stoppedNow: 0 });
  const { log, metrics } = linesWritten();
  expect(log).toMatchObject([
    { level: "WARN", parked_now: 4 },
    { level: "INFO", status: "paused" },
  ]);
  expect(metrics[0]).toMatchObject({ SweepRuns: 1, SweepSent: 2, Parked: 4, PendingDue: 0 });
  expect(metrics[1]).toMatchObject({ SweepRuns: 1 });
  expect(metrics[1]).not.toHaveProperty("Parked");
});

test.each([
  ...["true", "TRUE", " on ", "1", "y", "yes", "t"].map((value) => [value, 0] as const),
  ...["false", "0", "off", "", "maybe"].map((value) => [value, 4] as const),
])("POWERTOOLS_METRICS_DISABLED=%j leaves %i metric lines, and every log line", (value, lines) => {
  vi.stubEnv("POWERTOOLS_METRICS_DISABLED", value);
  reportBatch({ events: [resultOf(invalid, 0)], failedMessageIds: [] }, "r-1", 1);
  reportSweep({ run, stoppedNow: 0 });
  reportDeadLetters({ open: 1 });
  const { log, metrics } = linesWritten();
  expect([log.length, metrics.length]).toEqual([2, lines]);
});

test("open and new dead letters have their metrics, and so do undelivered notifications", () => {
  reportDeadLetters({ open: 3, undelivered: 2, hasNew: { deadLetters: false, undelivered: true } });
  expect(linesWritten().metrics).toMatchObject([
    {
      service: "sweeper",
      OpenDeadLetters: 3,
      OpenUndelivered: 2,
      NewDeadLetters: 0,
      NewUndelivered: 1,
    },
  ]);
});

test("lost work, a failing task and any other need for action each have a metric, only while they last", () => {
  const now = Date.parse("2027-01-15T08:00:00Z");
  const report = (severity: string, row: object) => {
    const overview = { causes: [{ code: "type_missed", severity }] };
    reportProblems(Object({ overview, facts: { now, lostWork: [{ ...row, ttl: Infinity }] } }));
  };
  const last_at = "2027-01-15T06:00:00.000Z";
  report("info", { last_at });
  reportTasks(false);
  expect(written).toBe("");
  report("warning", { last_at, first_saved_at: "2027-01-15T07:59:00.000Z" });
  reportTasks(true);
  expect(linesWritten().metrics).toMatchObject([
    { service: "sweeper", LostWork: 1, ActionNeeded: 1 },
    { service: "sweeper", TaskFailing: 1 },
  ]);
});
