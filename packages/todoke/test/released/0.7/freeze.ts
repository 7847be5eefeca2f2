// Records the files of `frozen` with today's package. ../README.md says how to use it for a new release.

import { describe, expect, test } from "vitest";
import { named, retryOf, topUp, undeliveredOf } from "../0.6/producers.ts";
import { useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { useClone } from "../harness/clone.ts";
import type { Json } from "../harness/frozen.ts";
import { createProcess } from "../harness/process.ts";
import { pick, readEvent } from "../harness/read.ts";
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
import {
  countReservedTea,
  createClub,
  readClub,
  reason,
  rerun,
  SWEEPER_DENIALS,
  teaOrder,
  WITH_KEY,
} from "./producers.ts";

const RELEASE = "0.7";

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
    const { get, post, send, reaches, letterOf, causesOf, alertsNaming, afterSweeps } = club;
    const { isHandled, actOn, loseMessages, findMissed, passMinutes } = club;
    const readFlag = async (name: string) =>
      (await readOps(club, "flag")).find(({ id }) => id.S === name);
    await club.start();
    await moveFarAhead(club);

    // Receipts with each step. One notification was run again, by a request with an idempotency key.
    for (const id of ["handled", "repeated", "rerun-done", "rerun-lost", "rerun-waits"]) {
      await send(...named("order.placed", id));
      await isHandled(id);
    }
    await send(...named("label.asked", "label"), ...named("coupon.asked", "coupon-1", "coupon-2"));
    await post("/jobs", { ...rerun("repeated"), reason }, WITH_KEY);

    // The coupons are lost work that stays open. This one is marked as fixed.
    await send(...named("stock.counted", "stock"));
    const fixed = await until("it is lost work", async () =>
      (await causesOf("lost_work")).find(({ event_id }) => event_id === "stock"),
    );
    await club.markFixed(fixed);

    // The dead letter of a long chain, discarded and restored.
    await send(...named("loop.turned", "turn-1"));
    const tooDeep = await letterOf("turn-17");
    await actOn("dead_letters.discard", tooDeep);
    await actOn("dead_letters.restore", tooDeep);

    // Two stored refusals, of which one is erased. Both writes could succeed now.
    for (const id of ["charge-kept", "charge-erased"]) {
      carrier.faults.set(`declined/${id}`, "gives up");
      await send(...named("charge.due", id));
      await undeliveredOf(club, id, "subscriber_gave_up");
      await topUp(club, id);
    }
    const hit = (await club.search("charge-erased")).find(({ kind }) => kind === "refusal");
    await post("/erase", { items: [{ kind: hit.kind, id: hit.id, force: true }], reason });

    // One run compares 500 undelivered notifications with their receipts. With more, it stores its position.
    const sales = Array.from({ length: 520 }, (_, n) => `sale-${n}`);
    for (const ids of [["sale-oldest"], sales, ["sale-newest"]])
      await loseMessages(ids.length, () => send(...named("sale.made", ...ids)));
    await loseMessages(2, () => send(...named("order.placed", "missed", "resent")));
    await passMinutes(20);
    await findMissed("missed");
    const resent = await findMissed("resent");
    await afterSweeps(
      "the position is stored",
      async () => (await readFlag("handled check"))?.cursor,
    );

    // From now on a task of the sweeper fails. It closes neither these two sales nor the redriven dead letter.
    for (const path of SWEEPER_DENIALS) carrier.faults.set(path, "denied");
    const replay = { action: "subscriber.replay", subscriber: "Mail", reason };
    await post("/jobs", { ...replay, events: { event_ids: ["sale-oldest", "sale-newest"] } });
    for (const id of ["sale-oldest", "sale-newest"]) await isHandled(id);
    carrier.faults.set("load/redriven", "gives up");
    await send(...named("quote.asked", "redriven"));
    const redriven = await letterOf("redriven");
    carrier.faults.delete("load/redriven");
    carrier.faults.set("denied/TodokeDeadLetters", "denied");
    // A job would take the result itself, so it must end before the consumer gets the message.
    await pauseConsumer(club);
    const redriving = actOn("dead_letters.redrive", redriven);
    await until(
      "the job watches",
      () => get("/jobs"),
      ({ items }) => items[0].state === "watching",
    );
    await passMinutes(3);
    await redriving;
    await afterSweeps(
      "the job is done",
      async () => (await get("/jobs")).items[0].state === "done",
    );
    await post("/consumer/resume", { reason });
    await until("the result waits", async () => (await readOps(club, "redrive_result")).length);
    carrier.faults.delete("denied/TodokeDeadLetters");
    await passMinutes(5);
    for (const text of ["coupon.asked", "/sweeper"])
      await afterSweeps(`an alert has ${text}`, () => alertsNaming(text).length);

    // A stopped job. At this rate, a request has the time for two events.
    const slow = { rate_per_second: 0.1, reason };
    const events = { event_ids: ["turn-1", "turn-2", "turn-3"] };
    const { id: job_id } = await post("/jobs", {
      action: "event.republish",
      events,
      force: true,
      ...slow,
    });
    await post("/jobs/{job_id}/stop", { reason }, { path: { job_id } });
    await until(
      "Mail has both",
      () =>
        club.log().filter(({ service, outcome }) => service === "Mail" && outcome === "skipped")
          .length >= 2,
    );

    // Two losses that the check has not found yet, and a notification that waits after RetryAfter.
    await loseMessages(1, () => send(...named("order.placed", "unchecked")));
    await loseMessages(1, () => actOn("undelivered.resend", resent));
    carrier.faults.set("mail/paused", "pauses");
    await send(...named("order.placed", "paused"));
    await retryOf(club, "paused");
    await passMinutes(1);

    // A message stays in the queue after four of its five crashes. One of its two events is recorded.
    await send(...named("quote.asked", "recorded"));
    await reaches("recorded", "no_notification");
    carrier.faults.set("load/crashing", "crashes");
    await send(named("quote.asked", "recorded", "crashing"));
    await until(
      "it has four crashes",
      () => readOps(club, "crash"),
      ([row]) => row?.crashes.N === "4",
    );
    await pauseConsumer(club);

    // A job that still runs. It has reopened two of three receipts, and the second message is lost.
    // The sweeper would continue the job, so it starts just after a run.
    const readLastRun = async () => (await get("/sweeper")).last_run;
    const { id: lastRun } = await readLastRun();
    await until(
      "the sweeper has run",
      readLastRun,
      ({ id, status }) => id !== lastRun && status === "done",
    );
    const running = post("/jobs", { ...rerun("rerun-done", "rerun-lost", "rerun-waits"), ...slow });
    await until("the first has run", () => carrier.requestsTo("mail/rerun-done").length === 2);
    await loseMessages(1, () => running);

    for (const kind of ["request", "missed_check", "reopened", "redrive_result", "crash_progress"])
      expect(await readOps(club, kind), kind).not.toEqual([]);
    expect(await readOps(club, "crash")).toMatchObject([{ crashes: { N: "4" } }]);
    expect(await readFlag("handled check")).toHaveProperty("cursor");
    expect(await readFlag("probe")).toMatchObject({ needs_record: { BOOL: true } });
    await recordState(club, {
      Club: await readClub(club),
      fixed: pick(fixed, "reason event_types failed_at"),
    });
    expect(carrier.requestsTo("mail/rerun-waits")).toHaveLength(1);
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
