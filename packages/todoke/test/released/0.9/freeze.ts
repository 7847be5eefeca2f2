// Records the files of `frozen` with today's package. ../README.md says how to use it for a new release.

import { describe, expect, test } from "vitest";
import { expectStatus, useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { useClone } from "../harness/clone.ts";
import { countReservedTea, teaOrder } from "../harness/example.ts";
import type { Json } from "../harness/frozen.ts";
import { createProcess } from "../harness/process.ts";
import { readEvent } from "../harness/read.ts";
import {
  recordClone,
  recordJson,
  recordManual,
  recordOpenapi,
  recordPostgres,
  recordState,
} from "../harness/record.ts";
import { useStage } from "../harness/stage.ts";
import { createSystem, event, type System, WITH_DATABASE } from "../harness/system.ts";
import { until } from "../harness/until.ts";
import { createClub, hold, MARCH_5, MARCH_10, readClub, reason } from "./club.ts";

const RELEASE = "0.9";
const SCHEMA = "create table plans (id text not null);";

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

describe("interfaces", () => {
  const app = useApp(RELEASE);
  useCarrier(app);
  const stage = useStage(app);

  test("clone", () => recordClone(app));

  test("manual.tar.gz", () => recordManual(app));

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

  test("state.tar.gz, postgres.sql and expected.json", async () => {
    const club = createClub(app);
    const { get, post, send, reaches, change, dynamodb, query, moveClockTo, hasExpired } = club;
    async function place(id: string, times: string[], eventId = `placed/${id}`) {
      await send(hold(id, times, eventId));
      await reaches(eventId, "no_notification");
    }
    await club.start(...WITH_DATABASE);
    await query(expectStatus(0, await app.todoke(["sql"])) + SCHEMA);
    await moveFarAhead(club);

    // A timer that outlives the event that has set it.
    await moveClockTo("2050-01-01T00:00:00Z");
    await place("orphan", [MARCH_10]);
    await moveClockTo("2050-03-01T00:00:00Z");

    // Timers that have fired. One is put back later, as if the sweeper had crashed before its delete.
    carrier.faults.set("expire", "closed");
    const soon = "2050-03-01T01:00:00Z";
    for (const id of ["fired", "crashed", "refused"]) await place(id, [soon]);
    const inbox = { TableName: "ProcessedEvents" };
    const { Items } = await dynamodb("Scan", { ...inbox, ConsistentRead: true });
    const Item = Items.find((item: Json) => item.event_id.S.startsWith("timer\texpired/crashed/"));
    await moveClockTo(soon);
    for (const id of ["fired", "crashed"]) {
      await hasExpired(id);
      await club.resultOf("Mail", `expired/${id}/${soon}`);
    }
    await club.letterOf(`expired/refused/${soon}`);

    // Timers that wait: two of one event, the same one of two events, and one that repeats.
    await place("twice", [MARCH_5, MARCH_10]);
    for (const eventId of ["twin-1", "twin-2"]) await place("twin", [MARCH_5], eventId);
    await send(event("day.passed", { id: "trial", at: "2050-03-01T12:00:00.000Z", daysLeft: 2 }));
    await send(event("plan.started", { id: "committed", at: MARCH_5 }));
    await reaches("committed", "no_notification");

    // An erased timer.
    await place("erased", [MARCH_5]);
    const { kind, id } = (await club.search("erased")).find((hit) => hit.kind === "timer");
    await post("/erase", { items: [{ kind, id, force: true }], reason });

    // A notification that is unfinished, after a call that must not be repeated.
    carrier.faults.set("ship/parcel", "closed");
    await send(event("parcel.packed", { id: "parcel" }));
    const shipment = await until("it has failed", () => carrier.bodiesOf("ship/parcel")[0]);

    // Postgres has committed this event, and DynamoDB has neither its row nor its timer.
    const later = "2050-03-01T02:00:00Z";
    await place("queued", [later]);
    await change({ dynamodb_refuses: true });
    await send(event("plan.started", { id: "half", at: MARCH_5 }));
    await club.isLogged({ event_id: "half", outcome: "given-back" });
    await pauseConsumer(club);
    await change({ dynamodb_refuses: false });
    expect(await query("select id from plans")).toHaveLength(2);

    // A due event that waits behind the pause.
    await moveClockTo(later);
    await club.afterSweeps(
      "it has fired",
      async () => (await club.eventOf("placed/queued")).timers[0].state === "fired",
    );

    const expected = await readClub(club);
    expect(expected.events.half).toBeUndefined();
    expect(expected.waiting).toHaveLength(7);
    expect(Object.keys(expected.retrying)).toContain("parcel");
    await recordPostgres(club, SCHEMA, ["todoke_receipts", "plans"]);

    // The sweeper would send this timer, so it is put back just after a run.
    const readLastRun = async () => (await get("/sweeper")).last_run;
    const { id: lastRun } = await readLastRun();
    await until(
      "the sweeper has run",
      readLastRun,
      (run) => run.id !== lastRun && run.status !== "running",
    );
    await dynamodb("PutItem", { ...inbox, Item });
    await recordState(club, { Club: expected, shipment });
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
