import { AsyncLocalStorage } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import { defineEvent, type LoadContext, NotYet } from "@todoke/core";
import { dryRun } from "@todoke/core/consumer/dry-run";
import { startLoadWorld, summarizeOutcomes } from "@todoke/testing/load-world";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, test, vi } from "vitest";
import * as z from "zod";

const world = useWorld(startLoadWorld);

/** Todoke stops each write that belongs to a call of `load`. */
const asAnotherWriter = AsyncLocalStorage.snapshot();

const Payload = z.object({ id: z.string(), mode: z.string().optional() });
type Load = (payload: z.infer<typeof Payload>, context: LoadContext) => unknown;

/** Stores and publishes what `load` returns. */
const storing = (load: Load) =>
  defineEvent({
    type: "t",
    schema: Payload,
    eventId: ({ id }) => id,
    load,
    write: ({ id }, { loaded }) => [{ Put: { TableName: "Rows", Item: { pk: id, loaded } } }],
    notify: (_, { loaded }) => ({ body: { loaded } }),
  });
const event = (mode?: string) => ({ id: randomUUID(), mode });

describe("a duplicate", () => {
  test("is not loaded: in its batch, later, or after its inbox row has expired", async () => {
    const load = vi.fn(() => "first");
    const deliver = world.consumer([storing(load)]);
    const one = event();
    expect(summarizeOutcomes(await deliver([one, one, one]))).toEqual([
      "sent",
      "skipped",
      "skipped",
    ]);
    expect(summarizeOutcomes(await deliver([one, { ...one, mode: "other" }]))).toEqual([
      "skipped",
      "payload_mismatch",
    ]);
    await world.rows.expire(one.id);
    expect(summarizeOutcomes(await deliver([one]))).toEqual(["skipped"]);
    expect(load).toHaveBeenCalledOnce();
  });

  test("publishes the stored notification", async () => {
    const deliver = world.consumer([storing(() => randomUUID())]);
    const one = event();
    world.faults.add({ service: "sns", fault: { kind: "refuse" } });
    await deliver([one]);
    world.faults.clear();
    expect(summarizeOutcomes(await deliver([one]))).toEqual(["published-only"]);
    expect(await world.bodies()).toMatchObject([{ loaded: (await world.row(one.id))?.loaded }]);
  });

  test.each<[string, () => unknown]>([
    ["another result", () => "second"],
    ["a result that cannot be written", () => new Date()],
    ["NotYet", () => Promise.reject(new NotYet("gone"))],
  ])("that is recorded while it loads is skipped, although it gets %s", async (_, result) => {
    const one = event();
    const late = storing(async () => {
      await asAnotherWriter(() => world.consumer([storing(() => "first")])([one]));
      return result();
    });
    expect(summarizeOutcomes(await world.consumer([late])([one]))).toEqual(["skipped"]);
    expect(await world.row(one.id)).toMatchObject({ loaded: "first" });
  });

  test("is published if its lookup has seen the receipt before the pending row", async () => {
    const one = event();
    world.faults.add({ service: "sns", fault: { kind: "refuse" } });
    await world.consumer([storing(() => 1)])([one]);
    world.faults.clear();
    const { dynamodb } = world.host;
    const send = vi.fn(dynamodb.send.bind(dynamodb)).mockImplementationOnce(async (...call) => {
      const answer = Object(await dynamodb.send(...call));
      answer.Responses.ProcessedEvents = answer.Responses.ProcessedEvents.filter(
        (item: object) => !("status" in item),
      );
      return answer;
    });
    const deliver = world.consumer([storing(() => 1)], { dynamodb: Object({ send }) });
    expect(summarizeOutcomes(await deliver([one]))).toEqual(["published-only"]);
  });

  test("differs if load() reads a field beside the payload that differs", async () => {
    const deliver = world.consumer([storing((_, { message }) => message.body.shop)]);
    const [a, b] = [{ data: event() }, { data: event() }];
    const sent = [
      { ...a, shop: "A" },
      { ...a, shop: "A", retry: 1 },
      { ...a, shop: "B" },
    ];
    expect(summarizeOutcomes(await deliver(sent))).toEqual(["sent", "skipped", "payload_mismatch"]);
    const cloning = world.consumer([
      storing((_, { message }) => structuredClone(message.body).shop),
    ]);
    expect(
      summarizeOutcomes(
        await cloning([
          { ...b, shop: "A" },
          { ...b, shop: "B" },
        ]),
      ),
    ).toEqual(["sent", "payload_mismatch"]);
  });
});

test("in a FIFO group, an event is loaded after the previous one, and no later one overtakes it", async () => {
  const plain = defineEvent({
    type: "plain",
    schema: Payload,
    eventId: ({ id }) => id,
    write: ({ id }) => [{ Put: { TableName: "Rows", Item: { pk: id } } }],
  });
  const [first, last] = [event(), event()];
  // Not with get(), so that only the order of the group can help.
  const reading = storing(async () =>
    Promise.reject(new NotYet((await world.row(first.id)) ? "seen" : "too early")),
  );
  const batch = [{ ...first, type: "plain" }, event(), { ...last, type: "plain" }];
  expect(await world.consumer([reading, plain])(batch, { groupId: "g" })).toMatchObject([
    { kind: "recorded" },
    { error: expect.stringMatching(/^seen/) },
    { why: "behind_a_failure" },
  ]);
  expect(await world.row(last.id)).toBeUndefined();
});

test("a pending row of another program gets the notification of the loaded event", async () => {
  const one = event();
  await world.rows.putInbox({ event_id: one.id, status: "pending" });
  expect(summarizeOutcomes(await world.consumer([storing(() => 1)])([one]))).toEqual([
    "published-only",
  ]);
  expect(await world.row(one.id)).toBeUndefined();
});

test("no function sees what another one has changed in the payload or in loaded", async () => {
  const seen: unknown[] = [];
  const change = (payload: { tags: string[] }, loaded = ["loaded"]) => {
    seen.push([...payload.tags, ...loaded]);
    payload.tags.push("changed");
    loaded.push("changed");
    return null;
  };
  const changing = defineEvent({
    type: "t",
    schema: z.object({ id: z.string(), tags: z.array(z.string()) }),
    eventId: ({ id }) => id,
    load: (payload) => change(payload) ?? ["loaded"],
    write: (payload, { loaded }) => change(payload, loaded) ?? [],
    notify: (payload, { loaded }) => change(payload, loaded),
  });
  await world.consumer([changing])([{ ...event(), tags: ["sent"] }]);
  expect(seen).toEqual([1, 2, 3].map(() => ["sent", "loaded"]));
});

test.each<[string, Load]>([
  ["reads with its own client", ({ id }) => world.row(id).then(Boolean)],
  ["uses get()", ({ id }, { get }) => get("Rows", { pk: id }, z.object({}))],
  ["reads nothing", () => 1],
])("a load() that %s gets no warning", async (_, load) => {
  expect(summarizeOutcomes(await world.consumer([storing(load)])([event()]))).toEqual(["sent"]);
  expect(world.warnings).toEqual([]);
});

test("a load() that writes is a dead letter, and its write is stopped", async () => {
  const one = event();
  const writing = storing(({ id }) => world.put({ pk: id }).then(Boolean));
  expect(await world.consumer([writing])([one])).toMatchObject([
    { reason: "definition_failed", detail: expect.stringContaining("writes to DynamoDB") },
  ]);
  expect(await world.row(one.id)).toBeUndefined();
});

test("an event that runs out of time in a reload names the changed row as the cause", async () => {
  let timeLeft = 30_000;
  const { processor } = world.consumer([
    storing(async ({ id }, { get }) => {
      if (timeLeft < 30_000) {
        timeLeft = 5_000;
        return new Promise(() => {});
      }
      await get("Rows", { pk: id }, z.object({}));
      await asAnotherWriter(() => world.put({ pk: id }));
      timeLeft = 7_001;
      return 1;
    }),
  ]);
  const { events } = await processor.process(
    [createQueueRecord({ type: "t", ...event() })],
    () => timeLeft,
  );
  expect(events).toMatchObject([{ outcome: { why: "row_changed" } }]);
});

describe("a load() that fails", () => {
  const failing = storing(({ mode }) => (mode ? Promise.reject(new Error(`503 for ${mode}`)) : 1));

  test("is retried for days without a dead letter, and the other events continue", async () => {
    const outcomes = await world.consumer([failing])([event("secret"), event()], {
      receiveCount: 900,
    });
    expect(outcomes).toMatchObject([
      {
        kind: "given-back",
        why: "load_failed",
        error: expect.stringMatching(
          /^load\(\) failed: Error: 503 for … \(at .*load.test.ts:\d+\)$/,
        ),
      },
      { kind: "sent" },
    ]);
  });

  test("holds back the rest of its FIFO group", async () => {
    const outcomes = await world.consumer([failing])([event(), event("fail"), event()], {
      groupId: "g",
    });
    expect(summarizeOutcomes(outcomes)).toEqual(["sent", "load_failed", "behind_a_failure"]);
  });

  test("by hanging is aborted after ten seconds", async () => {
    const signals: AbortSignal[] = [];
    const hanging = storing(({ mode }, { signal }) => {
      if (!mode) return 1;
      signals.push(signal);
      return new Promise(() => {});
    });
    const timers = vi.spyOn(globalThis, "setTimeout");
    const outcomes = world.consumer([hanging])([event(), event("hang")]);
    await expect.poll(() => signals).toHaveLength(1);
    timers.mock.calls.findLast(([, milliseconds]) => milliseconds === 10_000)?.[0]();
    timers.mockRestore();
    expect(await outcomes).toMatchObject([
      { kind: "sent" },
      { why: "load_failed", error: expect.stringContaining("did not finish within 10 s") },
    ]);
    expect(signals[0]?.aborted).toBe(true);
  });

  test("near the end of the invocation leaves time to publish the others", async () => {
    const hanging = storing(({ mode }) => (mode ? new Promise(() => {}) : 1));
    const outcomes = await world.consumer([hanging], { milliseconds: 7_020 })([
      event(),
      event("hang"),
    ]);
    expect(summarizeOutcomes(outcomes)).toEqual(["sent", "out_of_time"]);
  });
});

test("a loaded notification that is too large for the topic is refused before the write", async () => {
  const one = event();
  expect(
    summarizeOutcomes(await world.consumer([storing(() => "x".repeat(300_000))])([one])),
  ).toEqual(["notification_too_large"]);
  expect(await world.row(one.id)).toBeUndefined();
});

describe("NotYet", () => {
  const waiting = (options?: { waitSeconds: number }) =>
    storing(({ mode }) =>
      mode ? Promise.reject(new NotYet("The user does not exist", options)) : 1,
    );

  /** @returns the outcome of one delivery at each of these times */
  async function deliverAt(seconds: readonly number[], options?: { waitSeconds: number }) {
    const [start, one, messageId] = [world.time.now, event("wait"), randomUUID()];
    const outcomes = [];
    for (const second of seconds) {
      world.time.now = start + second * 1_000;
      outcomes.push(...(await world.consumer([waiting(options)])([one], { messageId })));
    }
    return outcomes.map(({ kind }) => kind === "dead-lettered");
  }

  test("waits for an hour, then becomes a dead letter with the user's text", async () => {
    const tries = Array.from({ length: 9 }, (_, index) => index * 400);
    expect(await deliverAt([...tries, 3_599, 3_600])).toEqual([...Array(10).fill(false), true]);
    expect(await world.deadLetters()).toMatchObject([
      { reason: "not_yet", detail: expect.stringMatching(/^The user does not exist \(at /) },
    ]);
  });

  test("is refused if it is returned, or thrown as a class", async () => {
    expect(
      summarizeOutcomes(await world.consumer([storing(() => Promise.reject(NotYet))])([event()])),
    ).toEqual(["definition_failed"]);
    expect(await world.consumer([storing(() => new NotYet("No user"))])([event()])).toMatchObject([
      { detail: expect.stringContaining("Throw it instead") },
    ]);
  });

  test("waits for the time that it states", async () => {
    expect(await deliverAt([0, 200, 400, 600], { waitSeconds: 500 })).toEqual([
      false,
      false,
      false,
      true,
    ]);
  });

  test("gets three more tries after an outage", async () => {
    expect(await deliverAt([0, 90_000, 90_200, 90_400], { waitSeconds: 10 })).toEqual([
      false,
      false,
      false,
      true,
    ]);
  });

  test("gives each event of a message its own time and its own tries", async () => {
    const arrived = new Set<string>();
    const { processor } = world.consumer([
      storing(
        ({ id }) => arrived.has(id) || Promise.reject(new NotYet("No user", { waitSeconds: 600 })),
      ),
    ]);
    const [first, second] = [event(), event()];
    const body = [first, second].map((data) => ({ type: "t", data }));
    const start = world.time.now;
    const results = [];
    for (const [index, minutes] of [0, 5, 9, 10, 11, 17, 19].entries()) {
      world.time.now = start + minutes * 60_000;
      if (minutes === 9) arrived.add(first.id);
      const record = createQueueRecord(body, {
        groupId: "g",
        messageId: first.id,
        receiveCount: index + 1,
      });
      results.push((await processor.process([record], () => 30_000)).events[1]?.outcome.kind);
    }
    expect(results).toEqual([...Array(6).fill("given-back"), "dead-lettered"]);
  });

  test("holds back its FIFO group, which continues after the dead letter", async () => {
    const { processor } = world.consumer([waiting({ waitSeconds: 0 })]);
    // Two events in one message: it is redelivered after the first has become a dead letter.
    const body = [event("wait"), event()].map((data) => ({ type: "t", data }));
    const results = [];
    for (const receiveCount of [1, 2, 3, 4]) {
      const record = createQueueRecord(body, {
        groupId: "g",
        messageId: "fifo-wait",
        receiveCount,
      });
      const { events } = await processor.process([record], () => 30_000);
      results.push(summarizeOutcomes(events.map(({ outcome }) => outcome)));
    }
    expect(results[1]).toEqual(["not_yet", "behind_a_failure"]);
    expect(results[3]).toEqual(["not_yet", "sent"]);
    expect(await world.deadLetters()).toMatchObject([{ reason: "not_yet" }]);
  });
});

test("a missing row gives each event of a message its own three tries", async () => {
  let failing = "late";
  const { processor } = world.consumer([
    defineEvent({
      type: "t",
      schema: Payload,
      eventId: ({ id }) => id,
      load: ({ mode }) => mode === failing && Promise.reject(new Error("The API is down")),
      write: ({ id: pk }) => [
        {
          ConditionCheck: {
            TableName: "Rows",
            Key: { pk },
            ConditionExpression: "attribute_exists(pk)",
          },
        },
      ],
    }),
  ]);
  const body = [event("early"), event("late")].map((data) => ({ type: "t", data }));
  const results = [];
  for (const receiveCount of [1, 2, 3, 4, 5]) {
    if (receiveCount === 3) failing = "none";
    const record = createQueueRecord(body, { messageId: "own-tries", receiveCount });
    results.push((await processor.process([record], () => 30_000)).failedMessageIds.length);
  }
  expect(results).toEqual([1, 1, 1, 1, 0]);
});

test("the check of a correction loads the event, and commits nothing", async () => {
  const { processor } = world.consumer([storing(({ mode }) => (mode ? new Date() : 1))]);
  const [valid, invalid] = [event(), event("date")];
  const body = JSON.stringify([valid, invalid].map((data) => ({ type: "t", data })));
  const { events } = await dryRun(
    { todokeDryRun: { body, messageAttributes: {} } },
    () => 30_000,
    processor,
  );
  expect(events).toMatchObject([
    { result: "valid" },
    { result: "refused", reason: "definition_failed" },
  ]);
  expect(world.gateway.counts()).toEqual({});
});
