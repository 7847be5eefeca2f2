// Records the files of `frozen` with today's package. ../README.md says how to use it for a new release.

import { describe, expect, test } from "vitest";
import { named } from "../0.6/producers.ts";
import { useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { useClone } from "../harness/clone.ts";
import { countReservedTea, teaOrder } from "../harness/example.ts";
import type { Json } from "../harness/frozen.ts";
import { createProcess } from "../harness/process.ts";
import { readEvent } from "../harness/read.ts";
import {
  recordClone,
  recordJson,
  recordOpenapi,
  recordState,
  recordWarningCodes,
} from "../harness/record.ts";
import { useStage } from "../harness/stage.ts";
import { createSystem, type System } from "../harness/system.ts";
import { until } from "../harness/until.ts";
import { APRIL, createClub, MARCH, MAY, readClub, reading, reason, seats } from "./producers.ts";

const RELEASE = "0.8";

/** The engine deletes expired rows by the machine's time. So the data is stored twenty years ahead. */
async function moveFarAhead({ post }: System) {
  for (let n = 0; n < 18; n++) await post("/sandbox/clock", { seconds: 400 * 86_400 });
}

async function pauseConsumer({ get, post }: System) {
  await post("/consumer/pause", { reason });
  await until(
    "the consumer is paused",
    () => get("/consumer"),
    ({ state }) => state === "paused",
  );
}

/** For the rows of Ops that the API does not show. */
async function readOps({ dynamodb }: System, kind: string): Promise<Json[]> {
  const { Items } = await dynamodb("Query", {
    TableName: "Ops",
    KeyConditionExpression: "kind = :kind",
    ExpressionAttributeValues: { ":kind": { S: kind } },
  });
  return Items;
}

describe("interfaces", () => {
  const app = useApp(RELEASE);
  useCarrier(app);
  const stage = useStage(app);

  test("warning-codes.txt", () => recordWarningCodes(app));

  test("clone and clone-imports.json", () => recordClone(app));

  test("openapi.json", async () => {
    const running = createProcess(app, "state");
    await running.start();
    await recordOpenapi(running);
    await running.stop();
  });

  test("deployed.json", async () => {
    await stage.deploy();
    recordJson(app, "deployed.json", stage.lasting(), 1);
  });
});

describe("data of the app", () => {
  const app = useApp(RELEASE);
  const carrier = useCarrier(app);

  test("state.tar.gz and expected.json", async () => {
    const club = createClub(app, carrier);
    const { get, post, send, change, dynamodb, causesOf, alertsNaming, afterSweeps } = club;
    const { isHandled, setReminder, sendDueTimers, readTimers } = club;
    await club.start();
    await moveFarAhead(club);

    // Receipts and notifications with a long decimal.
    for (const id of ["decimal", "job-done", "job-waits"]) {
      await send(reading(id));
      await isHandled(id);
    }

    // A dead letter that names the position of its failed write.
    await send(seats("first", "A"));
    await club.reaches("first", "no_notification");
    await send(seats("refused", "B", "A"));
    await club.letterOf("refused");

    // Lost work with its events and its alert.
    for (const id of ["coupon-1", "coupon-2"]) {
      await send(...named("coupon.asked", id));
      await isHandled(id);
    }
    await afterSweeps("it has an alert", () => alertsNaming("coupon.asked").length);

    // A timer that the cron has sent. It is put back, as if the cron had crashed before its delete.
    await setReminder("crashed", 1, MARCH);
    const [Item] = await readTimers();
    await sendDueTimers(MARCH);
    await isHandled("reminder/crashed/1");

    // Timers that wait.
    for (const id of ["kept", "moved", "cancelled"]) await setReminder(id, 1, APRIL);
    await setReminder("moved", 2, MAY);
    await setReminder("cancelled", 2, null);
    await setReminder("queued", 1, MARCH);

    // A missed notification that was sent again. Its alert waits until the check has passed that time.
    await club.loseMessages(1, () => send(...named("order.placed", "missed")));
    await club.passMinutes(21);
    const missed = await club.findMissed("missed");
    await afterSweeps("it has an alert", () => alertsNaming("order.placed").length);
    await club.actOn("undelivered.resend", missed);
    await isHandled("missed");
    await afterSweeps("the check goes on", async () => (await causesOf("checking_missed")).length);

    // Both pauses. An event is pending behind one, and a due reminder is queued behind the other.
    await post("/sweeper/pause", { reason });
    await change({ sns_refuses: true });
    await send(reading("pending"));
    await club.isLogged({ event_id: "pending", outcome: "left-pending" });
    await change({ sns_refuses: false });
    await pauseConsumer(club);
    await sendDueTimers(MARCH);
    await dynamodb("PutItem", { TableName: "Timers", Item });

    // A job that still runs. At this rate, a request has the time for two events.
    // The sweeper would continue the job, so it starts just after a run.
    const readLastRun = async () => (await get("/sweeper")).last_run;
    const { id: lastRun } = await readLastRun();
    await until(
      "the sweeper has run",
      readLastRun,
      ({ id, status }) => id !== lastRun && status !== "running",
    );
    const events = { event_ids: ["job-done", "unknown", "job-waits"] };
    const slow = { rate_per_second: 0.1, reason };
    await post("/jobs", { action: "event.republish", events, force: true, ...slow });

    const rows = [...(await readOps(club, "flag")), ...(await readOps(club, "job"))];
    const updated = rows.filter((row) => row.__edb_e__).map((row) => row.__edb_e__.S);
    expect(new Set(updated)).toEqual(new Set(["sweeper", "consumer_pause", "job", "open_jobs"]));
    expect(await readTimers()).toHaveLength(5);
    expect(alertsNaming("order.placed")).toHaveLength(1);
    const expected = await readClub(club);
    expect((await get("/jobs")).items[0]).toMatchObject({ state: "running" });
    await recordState(club, { Club: expected });
  });
});

describe("data of the clone", () => {
  const clone = useClone(RELEASE);
  const stage = useStage(clone);

  test("clone-state.tar.gz and clone-expected.json", async () => {
    const shop = createSystem(clone);
    const { get, send, change, dynamodb } = shop;
    await shop.startExample(clone.folder);
    await change({ demo_events: false });
    await moveFarAhead(shop);
    await send(teaOrder("handled", 1));
    await until("the subscriber has it", () => countReservedTea(shop));
    await change({ sns_refuses: true });

    // The sweeper stops a row whose notification was removed by hand. Then the row is repaired.
    await send(teaOrder("stopped", 1_000));
    await shop.isLogged({ event_id: "stopped", outcome: "left-pending" });
    const row = { TableName: "ProcessedEvents", Key: { event_id: { S: "stopped" } } };
    const { Item } = await dynamodb("GetItem", row);
    await dynamodb("UpdateItem", { ...row, UpdateExpression: "REMOVE notification" });
    await shop.afterSweeps(
      "it is stopped",
      async () => (await get("/sweeper")).last_run.parked_now,
    );
    await dynamodb("UpdateItem", {
      ...row,
      UpdateExpression: "SET notification = :notification",
      ExpressionAttributeValues: { ":notification": Item.notification },
    });

    await send(teaOrder("pending", 10));
    await shop.isLogged({ event_id: "pending", outcome: "left-pending" });
    await pauseConsumer(shop);
    await send(teaOrder("queued", 100));
    const events = {
      handled: await readEvent(shop, "handled"),
      stopped: await readEvent(shop, "stopped"),
    };
    await recordState(shop, { events }, "clone-");
  });

  test("clone-deployed.json", async () => {
    await stage.deploy();
    recordJson(clone, "clone-deployed.json", stage.allLasting(), 1);
  });
});
