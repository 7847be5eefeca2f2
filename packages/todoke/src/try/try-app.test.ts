import { defineEvent, GiveUp, NotYet, RetryAfter, timer } from "@todoke/core";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import { send } from "@todoke/lambda/send";
import { Entity } from "electrodb";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import * as z from "zod";
import { EventRefused } from "./tried-event.ts";
import { type RunningApp, tryApp } from "./try-app.ts";

const Row = new Entity(
  {
    model: { service: "test", entity: "row", version: "1" },
    attributes: { id: { type: "string", required: true }, count: { type: "number" } },
    indexes: { byId: { pk: { field: "pk", composite: ["id"] } } },
  },
  { table: "Rows" },
);

const now = new Date("2030-01-01T00:00:00Z");
const [MINUTE, HOUR, DAY] = [60, 3_600, 86_400];
const timeIn = (seconds: number) => new Date(now.getTime() + seconds * 1_000);
const Id = z.object({ id: z.string() });

const noted = defineEvent({
  type: "noted",
  schema: Id,
  eventId: ({ id }) => id,
  write: ({ id }) => [Row.create({ id, count: 0 })],
  notify: (body) => ({ body }),
});
const counted = defineEvent({
  type: "counted",
  schema: Id,
  eventId: ({ id }) => `counted/${id}`,
  write: ({ id }) => [Row.patch({ id }).add({ count: 1 })],
});
const Step = Id.extend({ gaps: z.array(z.number()) });
const stepShape = {
  type: "step",
  schema: Step,
  eventId: ({ id, gaps }: z.infer<typeof Step>) => `${id}/${gaps.length}`,
};
/** Each step sets the next one, counted from its own time. */
const step = defineEvent({
  ...stepShape,
  write: ({ id, gaps: [gap, ...gaps] }, { recordedAt }) =>
    gap === undefined
      ? []
      : [timer(new Date(Date.parse(recordedAt) + gap * 1_000), stepShape, { id, gaps })],
});
const events = [noted, counted, step];

/** Each event as `ID OUTCOME SECONDS`. */
const log = ({ events: tried }: RunningApp) =>
  tried.map((event) => {
    const seconds = (event.at.getTime() - now.getTime()) / 1_000;
    return `${"eventId" in event ? event.eventId : "-"} ${event.outcome} ${seconds}`;
  });

type Handlers = Parameters<typeof createSubscriber<[typeof noted]>>[0]["on"];
const subscribe = (on: Handlers, name = "mail") =>
  createSubscriber<[typeof noted]>({ name, inbox: "Inbox", on });

describe("the clock", () => {
  test("visits each timer at its own time, also those that are set on the way", () =>
    tryApp({ events }, { now }, async (app) => {
      await app.send(step, [
        { id: "a", gaps: [100, 300, 700] },
        { id: "b", gaps: [200, 150] },
      ]);
      await app.advanceTo(new Date(timeIn(400).getTime() - 1));
      expect(log(app).slice(2)).toEqual([
        "a/2 recorded 100",
        "b/1 recorded 200",
        "b/0 recorded 350",
      ]);
      await app.advanceTo(timeIn(400));
      expect(log(app).at(-1)).toBe("a/1 recorded 400");
      expect(app.timers).toMatchObject([{ eventId: "a/0", at: timeIn(1_100) }]);
      expect(app.now).toEqual(timeIn(400));
    }));

  test("runs a timer of the past at once, after the events that are queued", () =>
    tryApp({ events }, { now }, async (app) => {
      await app.send(step, [
        { id: "a", gaps: [-DAY] },
        { id: "b", gaps: [] },
      ]);
      expect(log(app)).toEqual(["a/1 recorded 0", "b/0 recorded 0", "a/0 recorded 0"]);
    }));

  test("does not go back, and takes only a date", () =>
    tryApp({ events }, { now }, async (app) => {
      await expect(app.advanceTo(timeIn(-1))).rejects.toThrow("cannot go back");
      await expect(app.advanceTo(new Date("soon"))).rejects.toThrow("must be a valid Date");
    }));

  test("a duplicate sets no timer and is not published", async () => {
    const handle = vi.fn(async () => {});
    await tryApp({ events, subscribers: [subscribe(handle)] }, { now }, async (app) => {
      for (const _ of [1, 2]) {
        await app.send(noted, { id: "n" });
        await app.send(step, { id: "a", gaps: [5] });
      }
      expect(log(app).slice(2)).toEqual(["n duplicate 0", "a/1 duplicate 0"]);
      expect(app.timers).toHaveLength(1);
    });
    expect(handle).toHaveBeenCalledOnce();
  });
});

describe("subscribers", () => {
  test("each writes its rows once, and their follow-ups run, also with todoke/send or a delay", async () => {
    const keys = new Set<string>();
    const count = createSubscriber<[typeof noted]>({
      on: {
        noted: async ({ body }, context) => {
          keys.add(context.idempotencyKey);
          await context.once([Row.patch({ id: body.id }).add({ count: 10 })]);
          await context.send(counted, body, { delaySeconds: 60 });
        },
      },
    });
    const other = createSubscriber<[typeof noted]>({
      on: {
        noted: async (_, { idempotencyKey }) => {
          keys.add(idempotencyKey);
          await send(step, { id: "s", gaps: [] });
        },
      },
    });
    await tryApp({ events, subscribers: [count, other] }, { now }, async (app) => {
      await app.send(noted, { id: "n" });
      expect(await app.rows()).toMatchObject([{ id: "n", count: 10 }]);
      await app.advanceTo(timeIn(HOUR));
      expect(log(app)).toEqual(["n recorded 0", "s/0 recorded 0", "counted/n recorded 60"]);
      expect(await app.rows()).toMatchObject([{ id: "n", count: 11 }]);
    });
    expect(keys.size).toBe(2);
  });

  test("a mock can send an event from inside a handler, and a route can call send", async () => {
    let running: RunningApp | undefined;
    const subscribers = [subscribe({ noted: async ({ body }) => running?.send(counted, body) })];
    await tryApp({ events, subscribers }, { now }, async (app) => {
      running = app;
      await send(noted, { id: "n" });
      expect(await app.rows()).toMatchObject([{ id: "n", count: 1 }]);
    });
    await expect(running?.send(noted, { id: "late" })).rejects.toThrow("tryApp has ended");
  });

  test("a definition cannot send to its own component, as on AWS", async () => {
    const sends = defineEvent({ ...stepShape, load: () => send(noted, { id: "n" }) });
    const trial = tryApp({ events: [noted, sends] }, { now }, (app) =>
      app.send(sends, { id: "a", gaps: [] }),
    );
    await expect(trial).rejects.toThrow("A definition cannot send to its own component");
  });

  test("a definition can send to another component", async () => {
    const sends = defineEvent({
      ...stepShape,
      load: () => send(noted, { id: "n" }, { to: "Other" }),
    });
    await tryApp({ events: [noted, sends] }, { now }, async (app) => {
      await app.send(sends, { id: "a", gaps: [] });
      expect(log(app)).toEqual(["a/0 recorded 0", "n recorded 0"]);
    });
  });

  test("two apps at once keep their own rows and clocks", async () => {
    const subscribers = [subscribe({ noted: ({ body }) => send(counted, body) })];
    const run = (id: string) =>
      tryApp({ events, subscribers }, { now }, async (app) => {
        await app.send(noted, { id });
        return app.rows();
      });
    expect(await Promise.all([run("a"), run("b")])).toMatchObject([
      [{ id: "a", count: 1 }],
      [{ id: "b", count: 1 }],
    ]);
  });
});

describe("a failure fails the test with its cause", () => {
  const cause = new RangeError("No address");

  const fail = () => {
    throw cause;
  };

  test("a due event that is refused, at its time", async () => {
    const due = defineEvent({ type: "due", schema: Id, eventId: ({ id }) => id, write: fail });
    const sets = defineEvent({ ...stepShape, write: () => [timer(timeIn(DAY), due, { id: "d" })] });
    await tryApp({ events: [sets, due] }, { now }, async (app) => {
      await app.send(sets, { id: "a", gaps: [] });
      const error = await app.advanceTo(timeIn(9 * DAY)).catch((thrown) => thrown);
      expect(error).toBeInstanceOf(EventRefused);
      expect(error).toMatchObject({ reason: "definition_failed", cause });
      expect(error.message).toMatch(/^The event d \(due\) at 2030-01-02T00:00:00.000Z is refused/);
      expect(app.now).toEqual(timeIn(DAY));
    });
  });

  test("a second timer with a used id", async () => {
    const due = defineEvent({ type: "due", schema: Id, eventId: ({ id }) => id });
    const sets = defineEvent({
      ...stepShape,
      write: ({ gaps }) => [timer(timeIn(gaps.length), due, { id: "same" })],
    });
    const trial = tryApp({ events: [sets, due] }, { now }, async (app) => {
      await app.send(
        sets,
        [[1], [1, 1]].map((gaps) => ({ id: "a", gaps })),
      );
      await app.advanceTo(timeIn(DAY));
    });
    await expect(trial).rejects.toMatchObject({ reason: "payload_mismatch" });
  });

  test("a load that throws", async () => {
    const loads = defineEvent({ ...stepShape, load: fail });
    const trial = tryApp({ events: [loads] }, { now }, (app) =>
      app.send(loads, { id: "a", gaps: [] }),
    );
    await expect(trial).rejects.toThrow(/^The event a\/0 .* fails: /);
    await expect(trial).rejects.toMatchObject({ cause });
  });

  test.for([cause, new GiveUp("No such user"), new RetryAfter(null), new RetryAfter(20 * DAY)])(
    "a handler that throws %s",
    async (error) => {
      const subscribers = [subscribe(() => Promise.reject(error))];
      const trial = tryApp({ events, subscribers }, { now }, (app) => app.send(noted, { id: "n" }));
      await expect(trial).rejects.toThrow(/^The subscriber mail (fails|gives up) on n \(noted\)/);
      await expect(trial).rejects.toMatchObject({ cause: error });
    },
  );

  test("after a caught error, the next call retries the load and the handler", async () => {
    const [load, handle] = [vi.fn(async () => {}), vi.fn(async () => {})];
    for (const mock of [load, handle]) mock.mockRejectedValueOnce(cause);
    const loads = defineEvent({ ...stepShape, load, notify: () => ({ body: {} }) });
    await tryApp({ events: [loads], subscribers: [subscribe(handle)] }, { now }, async (app) => {
      await expect(app.send(loads, { id: "a", gaps: [] })).rejects.toMatchObject({ cause });
      await expect(app.advanceTo(timeIn(DAY))).rejects.toThrow("The subscriber mail fails");
      await app.advanceTo(timeIn(DAY));
      expect(log(app)).toEqual(["a/0 recorded 2"]);
    });
    expect(handle).toHaveBeenCalledTimes(2);
  });

  test("a call that is not awaited", async () => {
    const trial = tryApp({ events }, { now }, (app) => void app.send(noted, { id: "n" }));
    await expect(trial).rejects.toThrow("Await app.send");
  });

  test("an event of a route that the test has not waited for", async () => {
    const trial = tryApp({ events: [counted] }, { now }, () => send(noted, { id: "n" }));
    await expect(trial).rejects.toMatchObject({ reason: "unknown_type" });
  });

  test("a loop of follow-ups", async () => {
    const again = subscribe({
      noted: ({ body }, context) => context.send(noted, { id: `${body.id}+` }),
    });
    const trial = tryApp({ events, subscribers: [again] }, { now }, (app) =>
      app.send(noted, { id: "n" }),
    );
    await expect(trial).rejects.toMatchObject({ reason: "chain_too_long" });
  });

  test("a misspelled option, and a wrapped subscriber", async () => {
    const misspelled = { events, subscriber: [] };
    await expect(tryApp(misspelled, {}, () => {})).rejects.toThrow(/subscriber.*subscribers/);
    const subscribers = [async () => ({ batchItemFailures: [] })];
    await expect(tryApp({ events, subscribers }, {}, () => {})).rejects.toThrow(
      "without a wrapper",
    );
  });
});

describe("a retry that the app asks for", () => {
  const needsRow = defineEvent({
    type: "needs",
    schema: Id,
    eventId: ({ id }) => `needs/${id}`,
    async load({ id }, { get }) {
      if (!(await get(Row, { id }))) throw new NotYet("No row yet", { waitSeconds: DAY });
    },
  });
  const waiting = { events: [...events, needsRow] };

  test("NotYet and a missing row wait for the other event", () =>
    tryApp(waiting, { now }, async (app) => {
      await app.send(needsRow, { id: "n" });
      await app.advanceTo(timeIn(23 * HOUR));
      await app.send(counted, { id: "n" });
      await app.send(noted, { id: "n" });
      expect(log(app)).toEqual(["n", "needs/n", "counted/n"].map((id) => `${id} recorded 82800`));
    }));

  test.for([
    [needsRow, "not_yet", DAY],
    [counted, "row_missing", 400],
  ] as const)("a wait ends in a refusal: %#", ([event, reason, seconds]) =>
    tryApp(waiting, { now }, async (app) => {
      await app.send(event, { id: "n" });
      await expect(app.advanceTo(timeIn(9 * DAY))).rejects.toMatchObject({ reason });
      expect(app.now).toEqual(timeIn(seconds));
    }),
  );

  test("an event that still waits at the end fails the test, and explains a failed assertion", async () => {
    const start = (app: RunningApp) => app.send(needsRow, { id: "n" });
    await expect(tryApp(waiting, { now }, start)).rejects.toThrow(
      /needs\/n .* still waits.*No row/,
    );
    const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    onTestFinished(() => stderr.mockRestore());
    const trial = tryApp(waiting, { now }, (app) => start(app).then(() => expect(1).toBe(2)));
    await expect(trial).rejects.toThrow("expected 1 to be 2");
    expect(stderr.mock.calls).toEqual([[expect.stringContaining("No row yet")]]);
  });

  test("a subscriber's NotYet waits for a later event", async () => {
    let isReady = false;
    const subscribers = [
      subscribe({
        noted: async ({ body }, context) => {
          isReady ||= body.id === "second";
          if (!isReady) throw new NotYet("Not ready");
          await context.send(counted, body);
        },
      }),
    ];
    await tryApp({ events, subscribers }, { now }, async (app) => {
      await app.send(noted, { id: "first" });
      await app.advanceTo(timeIn(10 * MINUTE));
      await app.send(noted, { id: "second" });
      expect(await app.rows()).toMatchObject([{ count: 1 }, { count: 1 }]);
    });
  });

  test("a subscriber's missing row waits too, and an early try uses up no attempt", async () => {
    const attempts = new Set<number | undefined>();
    const subscribers = [
      subscribe({
        noted: async ({ body }, { once, attempt }) => {
          if (body.id !== "first") return;
          attempts.add(attempt);
          await once([Row.patch({ id: "last" }).add({ count: 1 })]);
        },
      }),
    ];
    await tryApp({ events, subscribers }, { now }, async (app) => {
      for (const id of ["first", "a", "b", "c", "last"]) await app.send(noted, { id });
      expect(await app.rows()).toContainEqual(expect.objectContaining({ id: "last", count: 1 }));
    });
    expect([...attempts]).toEqual([1, 2]);
  });

  test("RetryAfter runs load and a handler again at that time", async () => {
    const loads = defineEvent({
      type: "noted",
      schema: Id,
      eventId: ({ id }) => id,
      load(_, { attempt }) {
        if (attempt === 1) throw new RetryAfter(HOUR);
      },
      notify: (body) => ({ body }),
    });
    const subscribers = [
      subscribe(async (_, context) => {
        if ((context.attempt ?? 1) < 3) throw new RetryAfter(DAY);
        await send(step, { id: "charged", gaps: [] });
      }),
    ];
    await tryApp({ events: [loads, step], subscribers }, { now }, async (app) => {
      await app.send(loads, { id: "n" });
      await app.advanceTo(timeIn(9 * DAY));
      expect(log(app)).toEqual(["n recorded 3600", `charged/0 recorded ${2 * DAY + HOUR}`]);
    });
  });
});
