// What version 0.8 added. README.md lists it.

import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { named } from "../0.6/producers.ts";
import { expectStatus, summaryOf, useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { frozenJson, warningCodesOf } from "../harness/frozen.ts";
import { useStage } from "../harness/stage.ts";
import { configTypeErrors, typeErrors } from "../harness/types.ts";
import { until } from "../harness/until.ts";
import { APRIL, createClub, DECIMAL, MAY, reading, seats } from "./producers.ts";

const DAY_MILLISECONDS = 86_400_000;

const app = useApp("0.8");
const carrier = useCarrier(app);
const club = createClub(app, carrier);
const { send, reaches, causesOf, isHandled, setReminder, sendDueTimers, countMails } = club;

test("the app's own tests pass with todoke/test", async () => {
  expectStatus(0, await app.node(["src/events.test.ts"]));
});

test("the package names each code of a warning", () => {
  expect(app.packageCodes()).toHaveItems(warningCodesOf(app.release));
});

test("--once moves the clock to a delayed event", async () => {
  writeFileSync(app.path("hold.jsonl"), JSON.stringify(named("hold.placed", "H-1")[0]));
  const ended = await app.todoke(["start", "--once", "--json", "--input", "hold.jsonl"]);
  expect(summaryOf(expectStatus(0, ended))).toMatchObject({ recorded: 2, sentBySubscribers: 1 });
  // How far the clock is ahead. The delay is 15 minutes.
  expect(Number(app.read(".todoke/state/clock"))).toBeGreaterThan(10 * 60_000);
});

describe("todoke start", () => {
  beforeAll(() => club.start());
  afterAll(club.stop);

  test("the copied timers: a reminder comes at its last time, and not after a cancellation", async () => {
    for (const id of ["kept", "moved", "cancelled"]) await setReminder(id, 1, APRIL);
    await setReminder("moved", 2, MAY);
    await setReminder("cancelled", 2, null);

    await sendDueTimers(APRIL);
    await isHandled("reminder/kept/1");
    for (const id of ["moved", "cancelled"]) await reaches(`reminder/${id}/1`, "no_notification");
    expect(await club.readTimers()).toHaveLength(1);

    await sendDueTimers(MAY);
    await isHandled("reminder/moved/2");
    expect(["kept/1", "moved/2"].map((id) => countMails(`reminder/${id}`))).toEqual([1, 1]);
    expect(await club.readTimers()).toEqual([]);
  });

  test("the cron's handler sends a timer that is in the past", async () => {
    await setReminder("late", 1, "2020-01-01T00:00:00Z");
    await club.runCron();
    await isHandled("reminder/late/1");
    const codes = warningCodesOf(app.release);
    expect(club.log().filter((line) => codes.includes(line.warning_code))).toEqual([]);
  });

  test("a long decimal is a number in the consumer and in a subscriber", async () => {
    await send(reading("R-1"));
    await isHandled("R-1");
    expect(carrier.bodiesOf("mail/R-1")).toMatchObject([{ value: DECIMAL }]);
  });

  test("a subscriber runs at most `maximumConcurrency` batches at once", async () => {
    const ids = Array.from({ length: 60 }, (_, n) => `sale-${n}`);
    await send(...named("sale.made", ...ids));
    for (const id of ids) await isHandled(id);
    let running = 0;
    let most = 0;
    for (const { change } of carrier.bodiesOf("running")) {
      running += change;
      most = Math.max(most, running);
    }
    // On a busy machine, the second process can start too late for an overlap.
    expect(most).toBeOneOf([1, 2]);
  });

  test("dead letters share a group, whichever of their writes has failed", async () => {
    await send(seats("first", "A"));
    await reaches("first", "no_notification");
    await send(seats("B-1", "A", "B"), seats("B-2", "C", "A"));
    for (const id of ["B-1", "B-2"]) await club.letterOf(id);
    expect(await club.get("/dead-letters/groups")).toMatchObject({ items: [{ count: 2 }] });
  });

  test("the removal of a stored refusal is logged", async () => {
    await send(...named("stock.taken", "S-1"));
    await club.isLogged({ warning_code: "refusal_removed", event_id: "S-1" });
    // Wait for the retry and the follow-up, because a later test makes Mail drop every message.
    for (const id of ["S-1", "reorder-S-1"]) await isHandled(id);
  });

  test("lost work names its events, and is shown for 30 days", async () => {
    await send(...named("coupon.asked", "C-1"));
    const cause = await until("it is lost work", async () => (await causesOf("lost_work"))[0]);
    expect(cause.event_ids).toEqual(["C-1"]);
    const daysUntil = (time: string) =>
      (Date.parse(time) - Date.parse(cause.failed_at)) / DAY_MILLISECONDS;
    expect(daysUntil(cause.deadline)).toBe(1);
    expect(daysUntil(cause.shown_until)).toBeCloseTo(30, 1);
  });

  test("a missed notification has the time of its event, and the check goes on after a resend", async () => {
    await club.loseMessages(1, () => send(...named("order.placed", "O-1")));
    await reaches("O-1", "sent");
    await club.passMinutes(21);
    const letter = await club.findMissed("O-1");
    expect(letter.recorded_at).toBe((await club.eventOf("O-1")).event.recorded_at);
    await club.actOn("undelivered.resend", letter);
    await isHandled("O-1");
    const cause = await until("it is a cause", async () => (await causesOf("checking_missed"))[0]);
    expect(cause).toMatchObject({ severity: "info", subscriber: "Mail" });
  });

  test("OpenAPI: every route, parameter and field", async () => {
    expect(await club.losses()).toEqual([]);
  });
});

describe("sst deploy", () => {
  const stage = useStage(app);
  beforeAll(stage.deploy);

  test("no resource that holds data or an address is replaced", () => {
    expect(stage.lasting()).toHaveFields(frozenJson(app.release, "deployed.json"));
  });

  test("the cron of the timers may send events, and its alarm reaches the on-call topic", () => {
    expect(stage.actionsOf("SendTimersRole", stage.arnOf("ClubQueueQueue"))).toContain(
      "sqs:SendMessage",
    );
    const onCall = [stage.arnOf("ClubAlarmsTopic")];
    expect(stage.inputsOf("TimersFailing")).toMatchObject({
      alarmActions: onCall,
      okActions: onCall,
    });
  });

  test("the app compiles with the types that SST has written", async () => {
    expect(await typeErrors(app)).toEqual([]);
  });

  test("sst.config.ts compiles", async () => {
    expect(await configTypeErrors(app)).toEqual([]);
  });
});
