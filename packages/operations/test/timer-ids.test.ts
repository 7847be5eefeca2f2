// A timer whose id another timer has used, from the setting event to the operator's repair.
import { defineEvent, timer } from "@todoke/core";
import { createRegistry } from "@todoke/core/definition/event";
import { transact } from "@todoke/core/dynamodb/transaction";
import { markApplied } from "@todoke/core/inbox/changes";
import { timerKey } from "@todoke/core/inbox/timer";
import { sendDueTimers } from "@todoke/core/sweeper/timers";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";
import * as z from "zod";

/** As the advice leaves it. The timers below do not pass `until`. */
const expired = defineEvent({
  type: "expired",
  schema: z.object({ hold: z.string(), until: z.string().optional() }),
  eventId: ({ hold, until }) => (until ? `expired/${hold}/${until}` : `expired/${hold}`),
  notify: ({ hold }) => ({ body: { hold } }),
});
const placed = defineEvent({
  type: "placed",
  schema: z.object({ id: z.string(), day: z.int() }),
  eventId: ({ id }) => id,
  write: ({ day }) => [timer(new Date(Date.UTC(2001, 0, day)), expired, { hold: "H" })],
});

const world = useWorld(() => startErasingWorld({ registry: createRegistry([placed, expired]) }));

const place = (id: string, day: number) => world.process({ type: "placed", data: { id, day } });
async function runTimers() {
  await sendDueTimers(world.owner, () => 45_000);
  await world.process();
}
async function placeAndRun(id: string, day: number) {
  await place(id, day);
  await runTimers();
}
const REFUSED = { event_id: "expired/H", reason: "payload_mismatch", error_case: "other_timer" };

test("a plain redrive of the second timer is refused again, and the advised correction runs it", async () => {
  await placeAndRun("first", 1);
  await placeAndRun("second", 2);
  const deadLetters = await world.list();
  expect(deadLetters).toMatchObject([REFUSED]);
  const { message_id, detail = "" } = deadLetters[0] ?? {};
  // SQS's copy of a dead letter has only this much.
  expect(detail.length).toBeLessThanOrEqual(500);

  await world.job("dead_letters.redrive", { message_ids: [message_id] });
  await world.redriveWithSqs().then(() => world.process());
  expect(await world.list()).toMatchObject([{ ...REFUSED, message_id, status: "open" }]);

  const body = JSON.stringify({ type: "expired", data: { hold: "H", until: "2001-01-02" } });
  await world.post(`/dead-letters/${message_id}/correct`, { body });
  await world.process();
  expect(await world.list()).toEqual([]);
  expect(world.acknowledged.all.map(({ attributes }) => attributes.event_id)).toEqual([
    "expired/H",
    "expired/H/2001-01-02",
  ]);
});

test("two timers in one batch", async () => {
  await place("first", 1);
  await placeAndRun("second", 2);
  expect(await world.list()).toMatchObject([REFUSED]);
});

test.each([
  ["is stored", async () => undefined],
  ["has expired", () => world.rows.delete("ProcessedEvents", { event_id: "expired/H" })],
  ["is erased", () => world.erase([{ kind: "event", id: "expired/H" }])],
])("if the first timer's row %s, only another time is refused", async (_, change) => {
  await placeAndRun("first", 1);
  await change();
  await placeAndRun("twin", 1);
  await world.process({ type: "expired", data: { hold: "H" } });
  expect(await world.list()).toEqual([]);
  await placeAndRun("second", 2);
  expect(await world.list()).toMatchObject([REFUSED]);
});

test("an id that is marked as applied has no time, so each timer is skipped", async () => {
  const { dynamodb, tables } = world.owner;
  await transact(
    dynamodb,
    markApplied(tables, "expired/H", "2001-01-01T00:00:00.000Z"),
    () => 45_000,
  );
  await placeAndRun("first", 1);
  await placeAndRun("second", 2);
  expect([await world.list(), world.acknowledged.all]).toEqual([[], []]);
});

test.each(["first", "second"])(
  "if the %s timer is stored without its time, none is refused",
  async (old) => {
    for (const [index, id] of ["first", "second"].entries()) {
      await place(id, index + 1);
      const item = await world.rows.inbox(timerKey("expired/H", id));
      const caused_by = JSON.stringify({ event_id: id, event_type: "placed", depth: 1 });
      if (id === old) await world.rows.put("ProcessedEvents", { ...item, caused_by });
      await runTimers();
    }
    expect(await world.list()).toEqual([]);
    expect(world.acknowledged.all).toHaveLength(1);
  },
);
