// Opens the data that version 0.8 has stored, with an app that has its event types. README.md lists it.

import { afterAll, beforeAll, expect, test } from "vitest";
import { named } from "../0.6/producers.ts";
import { useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { frozenJson, type Json } from "../harness/frozen.ts";
import { expectLetters } from "../harness/read.ts";
import { unpackState } from "../harness/stored.ts";
import { until } from "../harness/until.ts";
import { APRIL, createClub, DECIMAL, MAY, readClub, reading, reason } from "./producers.ts";

const app = useApp("0.8");
const carrier = useCarrier(app);
const club = createClub(app, carrier);
const { get, post, send, reaches, rowOf, resultOf, causesOf, alertsNaming, afterSweeps } = club;
const { isHandled, passMinutes, sendDueTimers, countMails } = club;
const { Club: expected } = frozenJson("0.8", "expected.json");

beforeAll(async () => {
  await unpackState(app);
  await club.start();
});
afterAll(club.stop);

test("events, dead letters, jobs, lost work and both pauses are shown", async () => {
  const { letters, ...others } = expected;
  // 0.8 shows when the sweeper has found it. A later version may show when it was sent.
  for (const letter of Object.values<Json>(letters))
    if (letter.reason === "missed") delete letter.sent_at;
  const now = await readClub(club);
  expect(now).toHaveFields(others);
  expectLetters(now.letters, letters);
  expect(await causesOf("checking_missed")).toMatchObject([{ subscriber: "Mail" }]);
});

test("a running job continues after its last result", async () => {
  const job_id = Object.keys(expected.jobs).find((id) => expected.jobs[id].state === undefined);
  const job = await until(
    "it is done",
    () => get("/jobs/{job_id}", { path: { job_id } }),
    ({ state }) => state === "done",
  );
  expect(job.outcomes).toHaveItems([
    { outcome: "sent", count: 2 },
    { outcome: "not_found", count: 1 },
  ]);
  expect(await resultOf("Mail", "job-waits")).toMatchObject({ outcome: "skipped" });
});

test("the work behind each pause is done after it", async () => {
  await post("/consumer/resume", { reason });
  await isHandled("reminder/queued/1");
  expect(countMails("pending")).toBe(0);
  await post("/sweeper/resume", { reason });
  // Only one move of the clock, because the next test needs an alert that has not ended yet.
  await passMinutes(2);
  await isHandled("pending");
  expect(carrier.bodiesOf("mail/pending")).toMatchObject([{ value: DECIMAL }]);
});

test("the alert for a missed notification ends when the check has passed its resend", async () => {
  expect(alertsNaming("order.placed")).toEqual([]);
  await passMinutes(21);
  await afterSweeps("its end is reported", () => alertsNaming("order.placed").length);
  expect(await causesOf("checking_missed")).toEqual([]);
  expect(countMails("missed")).toBe(0);
});

test("each waiting timer is sent at its time, and one that was sent before a crash is skipped", async () => {
  await sendDueTimers(APRIL);
  await isHandled("reminder/kept/1");
  for (const id of ["moved", "cancelled"]) await reaches(`reminder/${id}/1`, "no_notification");
  expect(await resultOf("consumer", "reminder/crashed/1")).toMatchObject({ outcome: "skipped" });
  expect(await club.readTimers()).toHaveLength(1);

  await sendDueTimers(MAY);
  await isHandled("reminder/moved/2");
  const ids = ["kept/1", "moved/2", "queued/1", "crashed/1"];
  expect(ids.map((id) => countMails(`reminder/${id}`))).toEqual([1, 1, 1, 0]);
  expect(await club.readTimers()).toEqual([]);
});

test("a copy of an event with a long decimal is skipped, also with other spacing", async () => {
  await send(JSON.stringify(reading("decimal"), undefined, 2));
  expect(await resultOf("consumer", "decimal")).toMatchObject({ outcome: "skipped" });
  expect(await rowOf("count#decimal")).toMatchObject({ times: 1 });
});

test("a dead letter that names its failed write can be redriven, which closes its group", async () => {
  await club.dynamodb("DeleteItem", { TableName: "Rows", Key: { pk: { S: "seat#A" } } });
  await club.actOn("dead_letters.redrive", await club.letterOf("refused"));
  await reaches("refused", "no_notification");
  await until(
    "no group is open",
    () => get("/dead-letters/groups"),
    ({ items }) => items.length === 0,
  );
});

test("lost work stays after two days, gets no second alert, and keeps its list of events", async () => {
  await passMinutes(3 * 24 * 60);
  await afterSweeps("the sweeper has run", async () => {
    const { last_run } = await get("/sweeper");
    return last_run.status === "done" && last_run.started_at > expected.lostWork.deadline;
  });
  expect(await causesOf("lost_work")).toMatchObject([expected.lostWork]);
  expect(alertsNaming("coupon.asked")).toEqual([]);
  await send(...named("coupon.asked", "coupon-3"));
  // A `send` after `once` works now, so it adds no warning.
  await club.isHandled("coupon-3");
  expect(await causesOf("lost_work")).toMatchObject([
    { count: 2, event_ids: ["coupon-1", "coupon-2"] },
  ]);
});
