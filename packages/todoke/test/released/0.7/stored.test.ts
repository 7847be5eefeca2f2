// Opens the data that version 0.7 has stored, with an app that has its event types. README.md lists it.

import { afterAll, beforeAll, expect, test } from "vitest";
import { named, retryOf } from "../0.6/producers.ts";
import { useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { frozenJson, type Json } from "../harness/frozen.ts";
import { expectLetters } from "../harness/read.ts";
import { unpackState } from "../harness/stored.ts";
import { until } from "../harness/until.ts";
import { createClub, readClub, reason, rerun, SWEEPER_DENIALS, WITH_KEY } from "./producers.ts";

const app = useApp("0.7");
const carrier = useCarrier(app);
const club = createClub(app, carrier);
const { get, post, send, rowOf, causesOf, alertsNaming, afterSweeps } = club;
const { isHandled, actOn, findMissed, markFixed, passMinutes } = club;
const { Club: expected, fixed } = frozenJson("0.7", "expected.json");

/** A stored dead letter or undelivered notification, by the id of its event. */
const stored = (eventId: string) => ({
  message_id: Object.keys(expected.letters).find((id) => expected.letters[id].event_id === eventId),
});

const findResolved = (eventId: string) =>
  afterSweeps(`${eventId} is resolved`, async () => {
    const letter = await get("/dead-letters/{message_id}", { path: stored(eventId) });
    return letter.status === "resolved" && letter;
  });

beforeAll(async () => {
  // Otherwise the start would finish this work before a test has read it.
  for (const path of SWEEPER_DENIALS) carrier.faults.set(path, "denied");
  carrier.faults.set("mail/paused", "pauses");
  await unpackState(app);
  await club.start();
});
afterAll(club.stop);

test("events, dead letters, jobs, retries, lost work, a failing task and the pause are shown", async () => {
  const { letters, ...others } = expected;
  const now = await readClub(club);
  expect(now).toHaveFields(others);
  expectLetters(now.letters, letters);
  expect(Object.keys(now.warnings)).toEqual(["step_after_once"]);
});

test("a wrapper that needs a record gets no empty probe", async () => {
  await afterSweeps("the consumer is probed", () => carrier.requestsTo("probe").length);
  expect(carrier.requestsTo("empty-batch")).toEqual([]);
});

test("an idempotency key stays used", async () => {
  const answer = await post(
    "/jobs",
    { ...rerun("repeated"), reason },
    { ...WITH_KEY, orProblem: "repeated" },
  );
  expect(answer).toMatchObject({ code: "repeated" });
});

test("a job that runs handlers again continues after its last result", async () => {
  const job_id = Object.keys(expected.jobs).find((id) => expected.jobs[id].state === undefined);
  const job = await until(
    "it is done",
    () => get("/jobs/{job_id}", { path: { job_id } }),
    ({ state }) => state === "done",
  );
  expect(job).toMatchObject({
    kind: "subscriber.rerun",
    outcomes: [{ outcome: "sent", count: 3 }],
  });
  await isHandled("rerun-waits");
  expect(carrier.bodiesOf("mail/rerun-waits")).toEqual([{ idempotencyKey: "Mail/rerun-waits" }]);
  expect(carrier.requestsTo("mail/rerun-done")).toEqual([]);
  expect(await club.readDelivery("rerun-lost")).toMatchObject({
    state: "not_seen",
    reason: "reopened",
  });
});

test("receipts say which notifications can run again", async () => {
  const { items } = await post("/job-preview", rerun("handled", "repeated", "coupon-1", "label"));
  const forecasts = ["runs_again", "repeats_rerun", "used_once", "used_remember"];
  expect(items).toHaveItems(
    forecasts.map((forecast) => ({ subscriber: "Mail", forecast, count: 1 })),
  );
});

test("the count of a message's crashes continues", async () => {
  carrier.faults.set("load/crashing", "crashes");
  await post("/consumer/resume", { reason });
  await until(
    "it is a dead letter",
    async () => (await club.letters({ reason: "ended_process" })).length,
  );
  expect(carrier.requestsTo("load/crashing")).toHaveLength(1);
  expect(await rowOf("count#recorded")).toMatchObject({ times: 1 });
});

test("the failing task continues with its position and a waiting result, and its alert ends", async () => {
  expect(alertsNaming("/sweeper")).toEqual([]);
  carrier.faults.clear();
  await passMinutes(15);
  expect((await findResolved("redriven")).history).toHaveItems([{ action: "recorded" }]);
  expect(await rowOf("count#redriven")).toMatchObject({ times: 1 });
  // Without its position, it would begin with the newest.
  const [oldest, newest] = [await findResolved("sale-oldest"), await findResolved("sale-newest")];
  expect(Date.parse(oldest.closed_at)).toBeLessThan(Date.parse(newest.closed_at));
  await afterSweeps("the end is reported", () => alertsNaming("/sweeper").length);
  expect((await get("/sweeper")).failing_tasks ?? []).toEqual([]);
});

test("reported problems are not reported again", () => {
  for (const text of ["coupon.asked", "loop.turned", "sale.made"])
    expect(alertsNaming(text), text).toEqual([]);
});

test("the check finds what was lost before the upgrade, and each is sent again once", async () => {
  await isHandled("paused");
  await passMinutes(20);
  const cases = {
    missed: undefined,
    unchecked: undefined,
    resent: "missed_again",
    "rerun-lost": "rerun_missed",
  };
  const letters: Json[] = [];
  for (const id of Object.keys(cases)) letters.push(await findMissed(id));
  expect(letters.map(({ error_case }) => error_case)).toEqual(Object.values(cases));
  // Two sales were closed, and three orders were found.
  expect(await get("/dead-letters/groups", { query: { kind: "undelivered" } })).toMatchObject({
    count: expected.status.undelivered - 2 + 3,
  });
  for (const letter of letters) {
    await actOn("undelivered.resend", letter);
    await isHandled(letter.event_id);
    expect(carrier.requestsTo(`mail/${letter.event_id}`)).toHaveLength(1);
  }
});

test("lost work keeps its count and its mark", async () => {
  await markFixed(fixed, { problem: "conflict" });
  await send(...named("coupon.asked", "coupon-3"));
  // A `send` after `once` works now, so it adds no warning.
  await isHandled("coupon-3");
  expect(await causesOf("lost_work")).toHaveItems([
    { subscriber: "Mail", count: 2, since: expected.warnings.step_after_once.since },
  ]);
  expect(await markFixed(expected.warnings.step_after_once)).toMatchObject({ still_open: false });
});

test("a mistake that was lost work is now a dead letter, and its mark stays closed", async () => {
  await send(...named("stock.counted", "stock-2"));
  await club.isLogged({
    event_id: "stock-2",
    outcome: "dead-lettered",
    reason: "definition_failed",
  });
  expect(await causesOf("lost_work")).toEqual([]);
});

test("a chain that was too long continues after a redrive", async () => {
  await actOn("dead_letters.redrive", stored("turn-17"));
  expect(await club.resultOf("Mail", "turn-18")).toMatchObject({ outcome: "done" });
});

test("a refusal keeps its reason, and an erased one still blocks its rows", async () => {
  const ids = ["charge-kept", "charge-erased"];
  for (const id of ids) await actOn("undelivered.resend", stored(id));
  await isHandled("charge-kept");
  expect(carrier.bodiesOf("declined/charge-kept")).toEqual([{ reason: "row_missing" }]);
  expect(await retryOf(club, "charge-erased")).toMatchObject({ stored_refusal: "erased" });
  for (const id of ids) expect(await rowOf(`wallet#${id}`), id).toMatchObject({ yen: 100 });
});
