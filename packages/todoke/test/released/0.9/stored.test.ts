// Opens the data that version 0.9 has stored, with the app that wrote it. README.md lists it.

import { afterAll, beforeAll, expect, test } from "vitest";
import { useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { frozenJson } from "../harness/frozen.ts";
import { expectLetters } from "../harness/read.ts";
import { loadPostgres, unpackState } from "../harness/stored.ts";
import { event, WITH_DATABASE } from "../harness/system.ts";
import { until } from "../harness/until.ts";
import { createClub, hold, MARCH_5, MARCH_10, readClub, reason } from "./club.ts";

const app = useApp("0.9");
const carrier = useCarrier(app);
const club = createClub(app);
const { get, post, send, resultOf, countOf, hasExpired, moveClockTo, afterSweeps } = club;
const { Club: expected, shipment } = frozenJson("0.9", "expected.json");

const countExpired = (...ids: string[]) => Promise.all(ids.map((id) => countOf(`expired#${id}`)));
const countMails = (...ids: string[]) => ids.map((id) => carrier.requestsTo(`mail/${id}`).length);
const listPlans = async () =>
  (await club.query("select id from plans order by id")).map(({ id }) => id);

beforeAll(async () => {
  carrier.faults.set("ship/parcel", "closed");
  await unpackState(app);
  await club.start(...WITH_DATABASE);
  await loadPostgres(club);
});
afterAll(club.stop);

test("events, their timers, the waiting timers, retries and dead letters are shown", async () => {
  const { letters, ...others } = expected;
  const now = await readClub(club);
  expect(now).toHaveFields(others);
  expectLetters(now.letters, letters);
});

test("an unfinished notification keeps its remembered result and its idempotency keys", async () => {
  carrier.faults.delete("ship/parcel");
  await afterSweeps("it is shipped", () => countOf("shipped#parcel"));
  expect(carrier.bodiesOf("ship/parcel").at(-1)).toEqual(shipment);
});

test("after the pause, a queued due event runs, and a timer that was sent before a crash is skipped", async () => {
  await post("/consumer/resume", { reason });
  await hasExpired("queued");
  const crashed = "expired/crashed/2050-03-01T01:00:00Z";
  await afterSweeps("its copy has arrived", () =>
    club.log().some(({ event_id }) => event_id === crashed),
  );
  expect(await resultOf("consumer", crashed)).toMatchObject({ outcome: "skipped" });
  expect(await countExpired("queued", "crashed")).toEqual([1, 1]);
});

test("an event that only Postgres has committed gets its timer, and no second row", async () => {
  const { timers } = await afterSweeps("it is recorded", async () => {
    const found = await club.eventOf("half");
    return found.event && found;
  });
  expect(timers).toMatchObject([{ event_id: `expired/half/${MARCH_5}`, state: "scheduled" }]);
  expect(await listPlans()).toEqual(["committed", "half"]);
});

test("the dead letter of a due event can be redriven", async () => {
  const { message_id } = await club.letterOf("expired/refused/2050-03-01T01:00:00Z");
  await post("/jobs", {
    action: "dead_letters.redrive",
    letters: { message_ids: [message_id] },
    reason,
  });
  await hasExpired("refused");
});

test("a copy of a setting event is skipped, also if its row has expired", async () => {
  await send(hold("orphan", [MARCH_10]), event("plan.started", { id: "committed", at: MARCH_5 }));
  for (const id of ["placed/orphan", "committed"])
    expect(await resultOf("consumer", id)).toMatchObject({ outcome: "skipped" });
  expect(await countOf("placed#orphan")).toBe(1);
  expect(await listPlans()).toEqual(["committed", "half"]);
});

test("each waiting timer runs once at its time, and an erased one never", async () => {
  const holds = ["twice", "twin", "committed", "half", "orphan", "erased"];
  expect(await countExpired(...holds)).toEqual([0, 0, 0, 0, 0, 0]);

  await moveClockTo(MARCH_5);
  for (const id of holds.slice(0, 4)) await hasExpired(id);
  await afterSweeps(
    "the repeating timer has ended",
    async () => (await countOf("days#trial")) >= 3,
  );
  await club.isIdle();
  expect(await countExpired(...holds)).toEqual([1, 1, 1, 1, 0, 0]);

  await moveClockTo(MARCH_10);
  await hasExpired("twice", 2);
  await hasExpired("orphan");
  await until("Mail has both", () => countMails("twice", "orphan").join() === "2,1");
  await club.isIdle();
  expect(await countExpired(...holds)).toEqual([2, 1, 1, 1, 1, 0]);
  expect(countMails(...holds)).toEqual([2, 1, 1, 1, 1, 0]);
  expect(await countOf("days#trial")).toBe(3);
  expect(await get("/sweeper/timers")).toMatchObject({ items: [] });
  expect(await club.letters()).toEqual([]);
});

test("OpenAPI: every route, parameter and field", async () => {
  // No answer of 0.9 has this field.
  const losses = (await club.losses()).filter((loss) => !loss.endsWith(".lost_from is gone"));
  expect(losses).toEqual([]);
});
