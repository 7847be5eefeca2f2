import { isoTime } from "@todoke/core/base/time";
import { timerKey } from "@todoke/core/inbox/timer";
import { sendDueTimers, type TimerSender } from "@todoke/core/sweeper/timers";
import { createFunctionClients } from "@todoke/local/base/clients";
import { pass } from "@todoke/local/faults/gateway";
import { createJsonResponse, type RequestCall } from "@todoke/local/faults/wire";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import { buildManyReminders, buildReminders, reminderRegistry } from "@todoke/testing/reminders";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, onTestFinished, test } from "vitest";

const world = useWorld(() => startErasingWorld({ registry: reminderRegistry }));

const MINUTE = 60_000;
const inMinutes = (minutes: number) => world.clock() + minutes * MINUTE;

/** With the sweeper's permissions. */
const createSender = (): TimerSender => ({
  ...world.owner,
  ...createFunctionClients(world.gateway.endpointFor("sweeper"), 1),
});
const send = (sender = createSender(), timeLeft = () => 45_000) => sendDueTimers(sender, timeLeft);
const takeSentIds = async () =>
  (await world.take(world.messaging.events.url))
    .map(({ Body = "" }) => JSON.parse(Body).data.id)
    .sort();
const countWaiting = async () => (await world.get("/sweeper/timers")).total.count;

/** Answers these calls of the sweeper in place of DynamoDB. */
function answer(operation: string, times: number, buildBody: (call: RequestCall) => object): void {
  let left = times;
  const remove = world.gateway.onCall((call) =>
    call.phase === "request" && call.operation === operation && left-- > 0
      ? { kind: "answer", answer: createJsonResponse(200, buildBody(call)) }
      : pass,
  );
  onTestFinished(remove);
}

describe("the sweeper", () => {
  test("sends a timer in its very millisecond, and not before", async () => {
    const at = inMinutes(5);
    await world.process(buildReminders("set", { id: "due", at }, { id: "next", at: at + 1 }));
    expect(await send({ ...createSender(), clock: () => at - 1 })).toEqual({ sent: 0 });
    expect(await send({ ...createSender(), clock: () => at })).toEqual({ sent: 1 });
    expect(await takeSentIds()).toEqual(["due"]);
    expect(await countWaiting()).toBe(1);
  });

  test("does not trust an index that is out of date", async () => {
    const reminders = ["erased", "later"].map((id) => ({ id, at: inMinutes(5) }));
    await world.process(buildReminders("set", ...reminders));
    await world.erase([{ kind: "timer", id: timerKey("erased", "set"), force: true }]);
    const Items = ["deleted", "erased", "later"].map((id) => ({
      event_id: { S: timerKey(id, "set") },
    }));
    answer("Query", 4, () => ({ Items }));
    expect(await send()).toEqual({ sent: 0 });
  });

  test("keeps the timers that SQS refuses, and they block no others", async () => {
    // More than a page in each partition.
    await world.process(...buildManyReminders("long", 500, inMinutes(-2)));
    await world.process(...buildManyReminders("valid", 10, inMinutes(-1)));
    const entries = ({ message }: { message: string }) => message.includes('"long-');
    world.faults.add({
      operation: "SendMessageBatch",
      fault: { kind: "fail-entries", entries, code: "InvalidParameterValue" },
    });
    expect(await send()).toEqual({ sent: 10, error: expect.stringMatching(/^InvalidParameter/) });
    expect(await countWaiting()).toBe(500);

    // In an outage, it stops after the first page of each partition.
    world.faults.clear();
    let calls = 0;
    const onHit = () => void calls++;
    world.faults.add({ operation: "SendMessageBatch", fault: { kind: "refuse" }, onHit });
    expect(await send()).toEqual({ sent: 0, error: expect.any(String) });
    expect(calls).toBe(40);

    world.faults.clear();
    expect(await send()).toEqual({ sent: 500 });
    expect(new Set(await takeSentIds()).size).toBe(510);
    expect(await countWaiting()).toBe(0);
  });

  test("fails for lack of time only if a timer is due", async () => {
    const at = inMinutes(5);
    await world.process(buildReminders("set", { id: "due", at }));
    expect(await send(createSender(), () => 5_000)).toEqual({ sent: 0 });
    world.time.ahead += 6 * MINUTE;
    expect(await send(createSender(), () => 5_000)).toEqual({
      sent: 0,
      error: `The run had no time for the timers that are due since ${isoTime(at)}`,
    });
    expect(await countWaiting()).toBe(1);
  });

  test("repeats the deletes that DynamoDB leaves unprocessed", async () => {
    await world.process(buildReminders("set", { id: "due", at: inMinutes(-1) }));
    answer("BatchWriteItem", 2, ({ parsed }) => ({ UnprocessedItems: parsed.RequestItems }));
    expect(await send()).toEqual({ sent: 1 });
    expect(await countWaiting()).toBe(0);
  });
});

describe("an operator", () => {
  test("sees each timer of an event with its state, and the chain of a due event", async () => {
    const times = { fired: inMinutes(-9), late: inMinutes(1), erased: inMinutes(2) };
    const scheduled = { id: "scheduled", at: inMinutes(3) };
    const others = Object.entries(times).map(([id, at]) => ({ id, at }));
    await world.process(buildReminders("set", scheduled, ...others));
    await send();
    await world.process();
    await world.erase([{ kind: "timer", id: timerKey("erased", "set"), force: true }]);
    world.time.ahead += 4 * MINUTE;

    const { timers, payload } = await world.get("/events/set");
    const toTimer = (state: string, at: number) => ({
      event_id: state,
      event_type: "reminder.due",
      due_at: isoTime(at),
      state,
      set_by: "set",
    });
    const late = toTimer("late", times.late);
    expect(timers).toEqual([
      toTimer("fired", times.fired),
      { ...late, body: expect.stringContaining('"id":"late"') },
      toTimer("erased", times.erased),
      { ...toTimer("scheduled", scheduled.at), body: expect.any(String) },
    ]);
    expect(payload.rows).toEqual([]);
    expect(await world.get("/sweeper/timers", "viewer")).toEqual({
      items: [late, toTimer("scheduled", scheduled.at)],
      total: { count: 2, capped: false },
    });
    const { items: chain } = await world.get("/events/fired/chain");
    expect(chain).toMatchObject([{ event_id: "set" }, { event_id: "fired", state: "sent" }]);
    const { items: hits } = await world.get("/search/events?text=scheduled");
    expect(hits).toMatchObject([{ event_id: "set" }]);
  });

  test("gets the page of an event with the most and largest timers", async () => {
    const note = '"'.repeat(16_000);
    const reminders = Array.from({ length: 99 }, (_, index) => `due-${index}`);
    // SQS's limit for the setting event's message allows only 30 of that size.
    const at = inMinutes(5);
    await world.process(
      buildReminders(
        "set",
        ...reminders.map((id, index) => ({ id, at, ...(index < 30 && { note }) })),
      ),
    );
    const { timers, event } = await world.get("/events/set");
    expect(event.keep).toBe(true);
    expect(timers).toHaveLength(99);
    expect(timers.filter(({ body }: { body?: string }) => body)).toEqual([]);
  });

  test("does not get timers among the events, however many wait", async () => {
    const count = async () => {
      const { backlog } = await world.get("/overview");
      const pending = await world.get("/event-count?state=pending");
      return [backlog.pending.count, pending.count, (await world.get("/event-count")).count];
    };
    await world.process(buildReminders("set", { id: "first", at: inMinutes(-5) }));
    expect(await count()).toEqual([0, 0, 1]);
    const path = `/events/${encodeURIComponent(timerKey("first", "set"))}`;
    expect((await world.ask(`GET ${path}`)).status).toBeOneOf([400, 404]);

    await world.process(...buildManyReminders("many", 1_200, inMinutes(5)));
    world.time.ahead += MINUTE;
    expect(await count()).toEqual([0, 0, 25]);
    const { items, total } = await world.get("/sweeper/timers");
    expect([items.length, items[0].event_id]).toEqual([10, "first"]);
    expect(total).toEqual({ count: 1_000, capped: true });
  });
});

describe("erasing", () => {
  const EMAIL = "Hanako@Example.com";

  test("finds a timer's payload, needs force, and the timer never fires", async () => {
    await world.process(
      ...buildManyReminders("other", 450, inMinutes(1)),
      buildReminders("set", { id: "hers", at: inMinutes(2), note: EMAIL }),
    );
    const hits = await world.search(EMAIL);
    expect(hits).toMatchObject([
      { kind: "timer", event_id: "hers", state: "unfinished", in_event_id: false },
    ]);
    expect(await world.erase(hits)).toEqual(["unfinished"]);
    const forced = hits.map((hit) => ({ ...hit, force: true }));
    expect(await world.erase(forced)).toEqual(["erased"]);
    expect(await world.erase(forced)).toEqual(["already_erased"]);
    expect((await world.scanTables()).join()).not.toContain(EMAIL.toLowerCase());
    expect(await world.erasures()).toMatchObject([{ action: "timer.erase", event_id: "set" }]);

    world.time.ahead += 5 * MINUTE;
    expect(await send()).toEqual({ sent: 450 });
    expect(await takeSentIds()).not.toContain("hers");
  });

  test("changes nothing if the timer fires meanwhile, or the id is not a timer's", async () => {
    await world.process(buildReminders("set", { id: "hers", at: inMinutes(-1), note: EMAIL }));
    const [hit] = await world.search(EMAIL);
    world.beforeNextCommit(send);
    const ids = [hit?.id ?? "", "set", "receipt\tset", `timer\t${"x".repeat(3_000)}`];
    const outcomes = await world.erase(ids.map((id) => ({ kind: "timer", id, force: true })));
    expect(outcomes).toEqual(ids.map(() => "not_found"));
    expect((await world.get("/events/set")).timers).toMatchObject([{ state: "fired" }]);
    expect(await world.erasures()).toEqual([]);
  });

  test("of the setting event removes its list, and its timer still fires", async () => {
    await world.process(buildReminders("set", { id: `for ${EMAIL}`, at: inMinutes(-1) }));
    expect(await world.search(EMAIL)).toMatchObject([
      { kind: "event", id: "set" },
      { kind: "timer", in_event_id: true },
    ]);
    expect(await world.erase([{ kind: "event", id: "set" }])).toEqual(["erased"]);
    expect((await world.get("/events/set")).timers).toBeUndefined();
    expect(await send()).toEqual({ sent: 1 });
  });
});
