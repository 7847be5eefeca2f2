import { randomUUID } from "node:crypto";
import { ReceiveMessageCommand, SendMessageCommand } from "@aws-sdk/client-sqs";
import { defineEvent, GiveUp, NotYet, RetryAfter } from "@todoke/core";
import { createWaits } from "@todoke/core/consumer/waits";
import { createRegistry } from "@todoke/core/definition/event";
import type { QueueRecord } from "@todoke/core/messages/message";
import { retryLater } from "@todoke/core/retrying/retry-later";
import { toRetryRow } from "@todoke/core/retrying/rows";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { createClients } from "@todoke/local/base/clients";
import { toRecord } from "@todoke/local/lambda/event-source";
import { now } from "@todoke/testing/domain";
import { startLoadWorld, summarizeOutcomes } from "@todoke/testing/load-world";
import { createQueueRecord, type RecordOptions } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { beforeEach, describe, expect, test, vi } from "vitest";
import * as z from "zod";

// Its topic and its dead-letter queue accept messages with and without a group.
const world = useWorld(() => startLoadWorld({ fifo: true }));

/** What `load` does for an id. Without an entry it succeeds. */
const plans = new Map<string, () => unknown>();
const fail = () => {
  throw new Error("503 for Yamada");
};
const wait = (waitSeconds?: number) => () => {
  throw new NotYet("Yamada has no account", waitSeconds === undefined ? {} : { waitSeconds });
};
const NEEDS_ROW = "needs a row";

const asked = defineEvent({
  type: "asked",
  schema: z.object({ id: z.string(), name: z.string() }),
  eventId: ({ id }) => id,
  load: async ({ id }) => plans.get(id)?.(),
  write: ({ id }, { loaded }) => [
    loaded === NEEDS_ROW
      ? {
          Update: {
            TableName: "Rows",
            Key: { pk: "missing" },
            UpdateExpression: "REMOVE note",
            ConditionExpression: "attribute_exists(pk)",
          },
        }
      : { Put: { TableName: "Rows", Item: { pk: id } } },
  ],
});

/** The entries of each ChangeMessageVisibilityBatch, as `MESSAGE SECONDS`. */
let changes: string[] = [];
/** SQS refuses to change these messages. */
let unchangeable: string[] = [];
const warn = vi.fn();
beforeEach(async () => {
  plans.clear();
  warn.mockClear();
  changes = [];
  unchangeable = [];
  await world.rows.clear("ProcessedEvents", "Ops", "TodokeDeadLetters");
});

async function changeVisibility(command: { input: { Entries: Record<string, unknown>[] } }) {
  const { Entries } = command.input;
  changes.push(...Entries.map((one) => `${one.ReceiptHandle} ${one.VisibilityTimeout}`));
  const isRefused = (one: Record<string, unknown>) => unchangeable.includes(`${one.ReceiptHandle}`);
  return {
    Successful: Entries.filter((one) => !isRefused(one)),
    Failed: Entries.filter(isRefused),
  };
}

function startConsumer({
  isQuick = true,
  change = changeVisibility,
  random = 0.5,
  events = [asked],
  clockAhead = (): number => 0,
  settings = {},
  policy = {},
} = {}) {
  const send = (command: never, options: never) => {
    const { name } = Object(command).constructor;
    if (name.startsWith("ChangeMessage")) return change(command);
    if (name.startsWith("GetQueueAttributes") && "RedrivePolicy" in settings)
      return Promise.resolve({ Attributes: settings });
    return world.host.sqs.send(command, options);
  };
  const consumer = wireConsumer({
    ...world.host,
    sqs: Object.create(world.host.sqs, { send: { value: send } }),
    registry: createRegistry(events),
    clockAhead,
    clock: () => world.time.now,
    random: () => random,
    retryPolicy: { isQuick, pauseSeconds: 200, maxAttempts: 1_000, ...policy },
    warn,
  });
  return async (...records: QueueRecord[]) => {
    const { events } = await consumer.process(records, () => 30_000);
    // Outcomes are logged.
    for (const { outcome } of events) expect(outcome).not.toHaveProperty("thrown");
    return summarizeOutcomes(events.map(({ outcome }) => outcome));
  };
}

const bodyOf = (id: string) => ({ type: "asked", data: { id, name: "Yamada" } });
const message = (id: string, options: RecordOptions = {}, body: object = bodyOf(id)) => ({
  ...createQueueRecord(body, { messageId: `m-${id}`, ...options }),
  receiptHandle: `m-${id}`,
});
const at = (seconds: number) => new Date(now + seconds * 1_000).toISOString();
const retryRows = async () =>
  (await world.rows.all("Ops"))
    .filter(({ kind }) => /^retry \d$/.test(`${kind}`))
    .toSorted((a, b) => `${a.event_id}`.localeCompare(`${b.event_id}`));

const deadLetters = async () =>
  (await world.rows.all("TodokeDeadLetters")).filter(({ sk }) => sk === "row");

/**
 * Delivers one message as SQS would, until it is finished.
 *
 * @param before is called with the seconds since the first attempt
 * @returns those seconds for each attempt, and the last outcome
 */
async function follow(deliver = startConsumer(), before: (seconds: number) => void = () => {}) {
  const seconds: number[] = [];
  for (let receiveCount = 1; receiveCount <= 100; receiveCount++) {
    seconds.push((world.time.now - now) / 1_000);
    before(seconds.at(-1) ?? 0);
    changes = [];
    const [outcome] = await deliver(message("a", { receiveCount }));
    const isDead = (await deadLetters()).length > 0;
    if (outcome === "recorded" || isDead) return { seconds, outcome };
    world.time.now += Number(changes[0]?.split(" ")[1] ?? 200) * 1_000;
  }
  throw new Error("It never ends");
}

describe("pauses", () => {
  test("a failed event is retried after 2, 5, 15 and 45 seconds, and then less often", async () => {
    const failsUntil = (seconds: number) => (seconds < 400 ? plans.set("a", fail) : plans.clear());
    expect(await follow(startConsumer(), failsUntil)).toEqual({
      seconds: [0, 2, 7, 22, 67, 267, 467],
      outcome: "recorded",
    });
    expect(await retryRows()).toEqual([]);
  });

  test.each([
    [0, "m-a 36"],
    [0.999, "m-a 54"],
  ])("the pause varies by a fifth", async (random, change) => {
    plans.set("a", fail);
    await startConsumer({ random })(message("a", { receiveCount: 4 }));
    expect(changes).toEqual([change]);
  });

  test("a real queue delivers the message again early", async () => {
    const { sqs } = createClients(world.messaging.address);
    const { url: QueueUrl, arn } = world.messaging.events;
    const MessageBody = JSON.stringify(bodyOf("a"));
    const ids = { MessageGroupId: "g", MessageDeduplicationId: randomUUID() };
    await sqs.send(new SendMessageCommand({ QueueUrl, MessageBody, ...ids }));
    const receive = async (WaitTimeSeconds: number) => {
      const input = { QueueUrl, WaitTimeSeconds, MessageSystemAttributeNames: ["All" as const] };
      const { Messages = [] } = await sqs.send(new ReceiveMessageCommand(input));
      return Messages.map((one) => toRecord(one, arn) as unknown as QueueRecord);
    };
    plans.set("a", fail);
    const change = (command: never) => world.host.sqs.send(command, { abortSignal: signal() });
    await startConsumer({ change: change as never })(...(await receive(1)));
    // The queue's own pause is 30 seconds.
    expect(await receive(15)).toMatchObject([{ attributes: { ApproximateReceiveCount: "2" } }]);
    sqs.destroy();
  });
  const signal = () => AbortSignal.timeout(5_000);

  test("an ordinary batch changes no visibility, and writes no row", async () => {
    world.gateway.resetCounts();
    expect(await startConsumer()(message("a"), message("b"))).toEqual(["recorded", "recorded"]);
    expect(world.gateway.counts()).toEqual({ BatchGetItem: 2, TransactWriteItems: 1 });
    expect(changes).toEqual([]);
  });

  test("without quick retries, the event has its row and waits 200 seconds", async () => {
    plans.set("a", fail);
    await startConsumer({ isQuick: false })(message("a"));
    expect(changes).toEqual([]);
    expect(await retryRows()).toMatchObject([{ next_at: at(200), deadline: at(200_000) }]);
  });

  test("if SQS refuses one entry, only that row says 200 seconds", async () => {
    plans.set("a", fail).set("b", fail);
    unchangeable = ["m-a"];
    await startConsumer()(message("a"), message("b"), message("c"));
    expect(changes).toEqual(["m-a 2", "m-b 2"]);
    expect(await retryRows()).toMatchObject([{ next_at: at(200) }, { next_at: at(2) }]);
  });

  test("on FIFO, the messages behind a failure get its pause, and the whole group counts", async () => {
    plans.set("b", fail).set("x", fail);
    unchangeable = ["m-y"];
    const [first, second] = [{ groupId: "first" }, { groupId: "second" }];
    await startConsumer()(
      message("a", { ...first, receiveCount: 2 }),
      message("b", { ...first, receiveCount: 2 }),
      message("c", first),
      message("x", second),
      message("y", second),
    );
    expect(changes).toEqual(["m-b 5", "m-c 5", "m-x 2", "m-y 2"]);
    expect(await retryRows()).toMatchObject([
      { event_id: "b", reason: "load_failed", message_group_id: "first", next_at: at(5) },
      { event_id: "c", reason: "behind_a_failure", message_group_id: "first", next_at: at(5) },
      { event_id: "x", next_at: at(200) },
      { event_id: "y", next_at: at(200) },
    ]);
  });

  test("a role that may not change the visibility gets a warning, and waits 200 seconds", async () => {
    plans.set("a", fail);
    const change = () => Promise.reject(Object.assign(new Error(), { name: "AccessDenied" }));
    expect(await startConsumer({ change })(message("a"))).toEqual(["load_failed"]);
    expect(warn.mock.calls).toEqual([[{ code: "quick_retry_denied" }]]);
    expect(await retryRows()).toMatchObject([{ next_at: at(200) }]);
  });

  test("while DynamoDB is down, events are retried quickly without rows", async () => {
    world.faults.add({ service: "dynamodb", fault: { kind: "refuse" } });
    expect(await startConsumer()(message("a"))).toEqual(["unavailable"]);
    expect(changes).toEqual(["m-a 2"]);
    expect(await retryRows()).toEqual([]);
  });
});

test("the row of a load() that hangs says so, also if the payload has these words", async () => {
  const started = Promise.withResolvers<void>();
  plans.set("finish", () => new Promise(() => started.resolve()));
  const timers = vi.spyOn(globalThis, "setTimeout");
  const outcomes = startConsumer()(message("finish"));
  await started.promise;
  timers.mock.calls.findLast(([, milliseconds]) => milliseconds === 10_000)?.[0]();
  timers.mockRestore();
  await outcomes;
  expect((await retryRows())[0]).toMatchObject({
    error: expect.stringContaining("load() failed: It did not finish within 10 s"),
    error_facts: { case: "timed_out", function: "load()" },
  });
});

describe("RetryAfter", () => {
  const ask = (seconds: number) => () => {
    throw new RetryAfter(seconds);
  };
  /** In the real queue, whose settings allow a longer pause. */
  const queued = (id: string, body?: object) => {
    const record = message(id, {}, body);
    const attributes = { ...record.attributes, SentTimestamp: `${now}` };
    const eventSourceARN = world.messaging.events.arn;
    return { ...record, eventSourceARN, attributes: { ...attributes, MessageGroupId: id } };
  };

  test("in load() it lengthens the pause, and its row is that of a failure", async () => {
    plans.set("a", ask(600)).set("b", fail);
    expect(await startConsumer()(queued("a"), queued("b"))).toEqual(["load_failed", "load_failed"]);
    expect(changes).toEqual(["m-a 600", "m-b 2"]);
    expect((await retryRows())[0]).toMatchObject({
      error: expect.stringMatching(/^load\(\) failed: RetryAfter: .* 600 s \(at .*retries.test.ts/),
      failing_since: at(0),
      next_at: at(600),
      paused_until: at(600),
      expires_at: at(760),
    });
    expect((await retryRows())[1]).not.toHaveProperty("paused_until");
  });

  test.each([1, Number.NaN])(
    "a request for %d s is stored with the usual pause, until an error follows",
    async (seconds) => {
      const deliver = startConsumer();
      plans.set("a", ask(seconds));
      await deliver(queued("a"));
      expect(await retryRows()).toMatchObject([{ paused_until: at(2) }]);
      plans.set("a", fail);
      await deliver(queued("a"));
      expect((await retryRows()).map((row) => row.paused_until)).toEqual([undefined]);
    },
  );

  test.each<[string, object, RegExp]>([
    ["thrown in write()", { write: ask(600) }, /^write\(\) failed: RetryAfter has no effect here/],
    ["thrown in notify()", { notify: ask(600) }, /^notify\(\) failed: RetryAfter has no effect/],
    ["returned", { load: () => new RetryAfter(600) }, /It returned RetryAfter. Throw it instead/],
    ["the class", { load: () => Promise.reject(RetryAfter) }, /It threw the class RetryAfter/],
  ])("if it is %s, a dead letter says what to do", async (_, functions, detail) => {
    const schema = z.object({ id: z.string() });
    const event = defineEvent({
      type: "asked",
      schema,
      eventId: () => "a",
      load() {},
      ...functions,
    });
    await startConsumer({ events: [event as never] })(queued("a"));
    expect(await deadLetters()).toMatchObject([
      { reason: "definition_failed", detail: expect.stringMatching(detail) },
    ]);
    // With a class, its group would be that of the throw, and would not show the advice.
    expect((await deadLetters())[0]).not.toHaveProperty("error_facts.class");
    expect(changes).toEqual([]);
  });

  test("one from write() does not lengthen the pause of the rest of its message", async () => {
    const record = queued("a");
    const event = { row: toRetryRow("consumer", "a"), record, eventId: "a", eventType: "asked" };
    const refused = {
      ...event,
      reason: "behind_a_failure",
      thrown: { error: new RetryAfter(600) },
    } as const;
    const send = vi.fn(changeVisibility);
    await retryLater(
      { receivedAt: now, failed: [record], retrying: [refused], finishedRows: [] },
      () => 30_000,
      {
        ...world.host,
        sqs: Object({ send }),
        random: () => 0.5,
        retryPolicy: { isQuick: true, pauseSeconds: 200, maxAttempts: 1_000 },
        retryRows: undefined,
      },
    );
    expect([changes, send.mock.calls.length]).toEqual([["m-a 2"], 1]);
  });
});

describe("long delays and waits", () => {
  const DAY = 86_400;
  const settingsWith = (maxReceiveCount = 1_000) => ({
    VisibilityTimeout: "200",
    MessageRetentionPeriod: `${14 * DAY}`,
    RedrivePolicy: JSON.stringify({ maxReceiveCount }),
  });
  /** The seconds at which `load` has run, by id. */
  let loads: Record<string, number[]> = {};
  beforeEach(() => {
    loads = {};
  });
  const askOnce = (id: string, when: number | string) =>
    plans.set(id, () => {
      loads[id] = [...(loads[id] ?? []), (world.time.now - now) / 1_000];
      if (loads[id].length === 1) throw new RetryAfter(when);
    });
  /** All its messages were sent at the start of the test. */
  function start(options: Parameters<typeof startConsumer>[0] = {}, body?: object) {
    const deliver = startConsumer({ settings: settingsWith(), ...options });
    return (...records: QueueRecord[]) =>
      deliver(
        ...records.map((record) => ({
          ...record,
          ...(body && { body: JSON.stringify(body) }),
          attributes: { ...record.attributes, SentTimestamp: `${now}` },
        })),
      );
  }
  const again = (id: string, options: RecordOptions = {}) =>
    message(id, { receiveCount: 2, ...options });

  test("a delay of a day hides the message three times, and load() runs only after it", async () => {
    askOnce("a", DAY);
    expect(await follow(start())).toEqual({
      seconds: [0, 39_600, 79_200, DAY],
      outcome: "recorded",
    });
    expect(loads).toEqual({ a: [0, DAY] });
    expect(await retryRows()).toEqual([]);
  });

  test("an early delivery keeps the error in the row, and hides the message for the rest", async () => {
    askOnce("a", 600);
    await start()(message("a"));
    world.time.now += 599_000;
    expect(await start()(again("a"))).toEqual(["delayed"]);
    expect(changes).toEqual(["m-a 600", "m-a 5"]);
    expect(await retryRows()).toMatchObject([
      {
        reason: "load_failed",
        error: expect.stringContaining("600 s"),
        error_facts: { class: "RetryAfter" },
        not_before: at(600),
        granted_until: at(604),
        paused_until: at(604),
      },
    ]);
  });

  test("the delay holds if SQS refuses to hide the message", async () => {
    askOnce("a", 500);
    const change = () => Promise.reject(new Error("InternalError"));
    expect((await follow(start({ change }))).seconds).toEqual([0, 200, 400, 600]);
    expect(loads).toEqual({ a: [0, 600] });
  });

  test("the delay holds if the lookup after load() fails", async () => {
    plans.set("a", () => {
      world.faults.add({ operation: "BatchGetItem", fault: { kind: "refuse" } });
      throw new RetryAfter(600);
    });
    await start()(message("a"));
    world.faults.clear();
    expect(await start()(again("a"))).toEqual(["delayed"]);
  });

  test("each event of a message has its own delay", async () => {
    askOnce("a", DAY);
    askOnce("b", 3_600);
    await follow(start({}, ["a", "b"].map(bodyOf)));
    expect(loads).toEqual({ a: [0, DAY], b: [0, 39_600] });
  });

  test("on FIFO, the rest of the group waits through an early delivery", async () => {
    askOnce("a", DAY);
    const group = { groupId: "g" };
    await start()(message("a", group), message("b", group));
    world.time.now += 39_600_000;
    changes = [];
    expect(await start()(again("a", group), again("b", group))).toEqual([
      "delayed",
      "behind_a_failure",
    ]);
    expect(changes).toEqual(["m-a 39600", "m-b 39600"]);
  });

  test("if its row cannot be read, the event is not tried, and keeps its delay", async () => {
    askOnce("a", DAY);
    await start()(message("a"));
    const match = ({ parsed }: { parsed: object }) => JSON.stringify(parsed).includes("not_before");
    world.faults.add({ operation: "BatchGetItem", match, fault: { kind: "refuse" } });
    expect(await start()(again("a"))).toEqual(["unavailable"]);
    world.faults.clear();
    expect(await start()(again("a"))).toEqual(["delayed"]);
    expect(loads).toEqual({ a: [0] });
  });

  test("a new message, such as a redrive, is tried at once, and the delayed one is then a duplicate", async () => {
    askOnce("a", DAY);
    await start()(message("a"));
    expect(await start()(message("a", { messageId: "new" }))).toEqual(["recorded"]);
    expect(await start()(again("a"))).toEqual(["skipped"]);
    expect(await retryRows()).toEqual([]);
  });

  test("--once skips the delay", async () => {
    askOnce("a", DAY);
    const deliver = start({ policy: { skipsDelays: true } });
    await deliver(message("a"));
    expect(await deliver(again("a"))).toEqual(["recorded"]);
  });

  test.each([30 * DAY, "9".repeat(400), "Fri, 31 Dec 9999 23:59:59 GMT"])(
    "a delay that SQS cannot keep is a dead letter at once (%#), and its group goes on",
    async (when) => {
      askOnce("a", when);
      const group = { groupId: "g" };
      expect(await start()(message("a", group), message("b", group))).toEqual([
        "delay_too_long",
        "behind_a_failure",
      ]);
      expect(await deadLetters()).toMatchObject([
        {
          detail: expect.stringMatching(
            /SQS could delete .* Use a timer .* RetryAfter: .*retries.test.ts/,
          ),
        },
      ]);
      expect(await start()(again("b", group))).toEqual(["recorded"]);
    },
  );

  test("if that dead letter cannot be stored, load() still does not run again", async () => {
    askOnce("a", 30 * DAY);
    world.faults.add({ operation: "TransactWriteItems", fault: { kind: "refuse" } });
    expect(await start()(message("a"))).toEqual(["not_dead_lettered"]);
    world.faults.clear();
    expect(await start()(again("a"))).toEqual(["delay_too_long"]);
    expect(loads).toEqual({ a: [0] });
  });

  test("an early delivery that has too few receives left is a dead letter", async () => {
    askOnce("a", DAY);
    await start()(message("a"));
    expect(await start()(again("a", { receiveCount: 998 }))).toEqual(["delay_too_long"]);
    expect(await deadLetters()).toMatchObject([
      { detail: expect.stringContaining("too few receives") },
    ]);
    expect(loads).toEqual({ a: [0] });
  });

  const with100Receives = () =>
    start({ settings: settingsWith(100), policy: { maxAttempts: 100 } });

  test("NotYet waits for days although its receives would last only hours", async () => {
    plans.set("a", wait(5 * DAY));
    const { seconds, outcome } = await follow(with100Receives());
    expect([seconds.slice(0, 5), seconds.at(-1), outcome]).toEqual([
      [0, 2, 7, 22, 67],
      5 * DAY,
      "not_yet",
    ]);
    expect(await deadLetters()).toMatchObject([
      { detail: expect.stringMatching(/^… has no account/) },
    ]);
  });

  test("the row of a long wait has the end of that wait as its deadline", async () => {
    plans.set("a", wait(5 * DAY));
    await start()(message("a"));
    expect(await retryRows()).toMatchObject([{ next_at: at(2), deadline: at(5 * DAY) }]);
  });

  test.each([30 * DAY, Infinity, Number.NaN])(
    "NotYet for %d s waits as long as SQS can, and its dead letter says so",
    async (waitSeconds) => {
      plans.set("a", wait(waitSeconds));
      const { seconds } = await follow(with100Receives());
      expect(seconds.at(-1)).toBe(13 * DAY - 400);
      expect(await deadLetters()).toMatchObject([
        {
          reason: "not_yet",
          detail: expect.stringMatching(/SQS cannot keep the message .* has no account/),
        },
      ]);
    },
  );
});

test("load() gets the receive count as attempt, and write() and notify() do not", async () => {
  const seen: unknown[] = [];
  const event = defineEvent({
    type: "asked",
    schema: z.object({ id: z.string() }),
    eventId: ({ id }) => id,
    load: (_, { attempt }) => void seen.push(attempt satisfies number),
    notify(_, context) {
      seen.push("attempt" in context);
      return null;
    },
    write(_, context) {
      // @ts-expect-error Rows must be the same in each delivery.
      seen.push(context.attempt);
      return [];
    },
  });
  await startConsumer({ events: [event as never] })(message("a", { receiveCount: 2 }));
  expect(seen).toEqual([2, false, undefined]);
});

describe("rows", () => {
  test("a row says what has failed and when it is tried again, without the event's values", async () => {
    plans.set("a", fail);
    const deliver = startConsumer();
    await deliver(message("a"));
    world.time.now += 2_000;
    await deliver(message("a", { receiveCount: 2 }));
    expect(await retryRows()).toEqual([
      {
        kind: expect.any(String),
        id: "m-a",
        message_id: "m-a",
        event_id: "a",
        event_type: "asked",
        reason: "load_failed",
        error: expect.stringMatching(/^load\(\) failed: Error: 503 for … \(at /),
        error_facts: expect.objectContaining({ function: "load()", class: "Error" }),
        attempts: 2,
        first_at: at(0),
        failing_since: at(0),
        last_at: at(2),
        next_at: at(7),
        expires_at: at(167),
        // 15 and 45 seconds, and 996 pauses of 200.
        deadline: at(199_267),
        ttl: now / 1_000 + 2 + 15 * 86_400,
      },
    ]);
  });

  test("only `waits_for` has the text of NotYet, and a failure has its own start", async () => {
    const deliver = startConsumer();
    plans.set("a", wait());
    await deliver(message("a"));
    const [waiting] = await retryRows();
    expect(waiting).toMatchObject({ waits_for: "Yamada has no account", deadline: at(3_600) });
    expect(JSON.stringify({ ...waiting, waits_for: "" })).not.toMatch(/Yamada|failing_since/);

    world.time.now += 400_000;
    plans.set("a", fail);
    await deliver(message("a", { receiveCount: 2 }));
    const [failing] = await retryRows();
    expect(failing).toMatchObject({ first_at: at(0), failing_since: at(400), waits: 1 });
    expect(failing).not.toHaveProperty("waits_for");
  });

  test.each([Number.NaN, Number.POSITIVE_INFINITY, 1e15])(
    "with waitSeconds %d, the deadline is that of SQS",
    async (seconds) => {
      plans.set("a", wait(seconds));
      await startConsumer()(message("a"));
      expect(await retryRows()).toMatchObject([{ deadline: at(199_267) }]);
    },
  );

  test("each event of an array has its own row, which is removed once", async () => {
    const deliver = startConsumer();
    const array = (receiveCount: number) =>
      message("array", { receiveCount }, ["a", "b", "c"].map(bodyOf));
    plans.set("a", fail).set("b", wait());
    await deliver(array(1));
    expect(await retryRows()).toMatchObject([{ event_id: "a" }, { event_id: "b" }]);
    plans.delete("a");
    world.gateway.resetCounts();
    await deliver(array(2));
    expect(await retryRows()).toMatchObject([{ event_id: "b", attempts: 2 }]);
    expect(world.gateway.counts()).toMatchObject({ DeleteItem: 1 });
  });

  test("on FIFO, a long array has rows for its failure and the next ten events, and leaves none", async () => {
    const deliver = startConsumer();
    const ids = Array.from({ length: 40 }, (_, n) => String(10 + n));
    const array = (receiveCount: number) =>
      message("array", { receiveCount, groupId: "g" }, ids.map(bodyOf));
    const listed = async () => {
      const rows = (await retryRows()).map(({ event_id, reason }) => `${event_id} ${reason}`);
      return [rows.length, rows[0], rows.at(-1)];
    };
    plans.set("12", fail).set("30", wait());
    await deliver(array(1));
    expect(await listed()).toEqual([11, "12 load_failed", "22 behind_a_failure"]);
    plans.delete("12");
    await deliver(array(2));
    expect(await listed()).toEqual([11, "30 not_yet", "40 behind_a_failure"]);
    plans.clear();
    await deliver(array(3));
    expect(await retryRows()).toEqual([]);
  });

  test("on FIFO, the cause has a row also behind many dead letters of its array", async () => {
    const ids = Array.from({ length: 15 }, (_, n) => String(10 + n));
    for (const id of ids) plans.set(id, () => Promise.reject(new GiveUp("Unknown address")));
    plans.set("24", fail);
    const deliver = startConsumer();
    for (const receiveCount of [1, 2])
      await deliver(message("array", { receiveCount, groupId: "g" }, ids.map(bodyOf)));
    expect((await retryRows()).at(-1)).toMatchObject({ event_id: "24", attempts: 2 });
  });

  test("a row is removed if another copy has finished the event", async () => {
    const deliver = startConsumer();
    plans.set("a", fail);
    await deliver(message("a"));
    plans.clear();
    await deliver(message("a", { messageId: "copy" }));
    expect(await deliver(message("a", { receiveCount: 2 }))).toEqual(["skipped"]);
    expect(await retryRows()).toEqual([]);
  });
});

describe("no wait ends sooner because of quick retries", () => {
  test.each([
    ["a missing row", () => NEEDS_ROW, "row_missing", 467],
    ["NotYet for ten seconds", wait(10), "not_yet", 467],
    ["NotYet for an hour", wait(), "not_yet", 3_667],
  ])("%s", async (_, plan, outcome, endsAt) => {
    plans.set("a", plan);
    const followed = await follow();
    expect([followed.outcome, followed.seconds.at(-1)]).toEqual([outcome, endsAt]);
    expect(await retryRows()).toEqual([]);
  });

  test.each([
    ["are off", { isQuick: false }],
    ["are refused", { change: () => Promise.reject(new Error()) }],
  ])("if they %s, a missing row has three tries", async (_, options) => {
    plans.set("a", () => NEEDS_ROW);
    const deliver = startConsumer(options);
    expect(await follow(deliver)).toEqual({ seconds: [0, 200, 400], outcome: "row_missing" });
  });

  test("after an outage, an event gets its three tries again", async () => {
    const plan = (seconds: number) =>
      plans.set("a", seconds > 30 && seconds < 1_000 ? fail : () => NEEDS_ROW);
    expect((await follow(startConsumer(), plan)).seconds.slice(-3)).toEqual([1_067, 1_267, 1_467]);
  });

  test("after a long NotYet, a missing row still gets its three tries", async () => {
    const plan = (seconds: number) => plans.set("a", seconds < 1_000 ? wait() : () => NEEDS_ROW);
    expect((await follow(startConsumer(), plan)).seconds.at(-1)).toBe(1_467);
  });

  test("a wait that was counted in a row of its own goes on", async () => {
    await world.rows.put("Ops", {
      kind: "not_yet",
      id: "m-a",
      receives: 9,
      since: now - 3_590_000,
    });
    plans.set("a", wait());
    expect(await follow()).toEqual({ seconds: [0, 2, 7, 22, 67, 267, 467], outcome: "not_yet" });
  });

  test("if its row cannot be read, the event waits, and the count does not start again", async () => {
    const deliver = startConsumer();
    plans.set("a", wait(10));
    await deliver(message("a"));
    world.time.now += 400_000;
    const match = ({ parsed }: { parsed: object }) => JSON.stringify(parsed).includes('"not_yet"');
    world.faults.add({ operation: "BatchGetItem", match, fault: { kind: "refuse" } });
    expect(await deliver(message("a", { receiveCount: 2 }))).toEqual(["not_yet"]);
    expect(await retryRows()).toMatchObject([{ attempts: 2, waits: 1, waiting_since: at(0) }]);
  });
});

describe("a wait whose reason changes", () => {
  const missing = () => NEEDS_ROW;
  const endWith = async (planAt: (seconds: number) => () => string) => {
    const plan = (seconds: number) => plans.set("a", planAt(seconds));
    const { seconds, outcome } = await follow(startConsumer({ isQuick: false }), plan);
    return [seconds.at(-1), outcome];
  };

  test("it ends after its longest time, ten changes and its last tries", async () => {
    // The hour lasts from 200 to 3,800. The tenth change after that is at 5,600.
    const inTurns = (seconds: number) => (seconds % 400 === 0 ? missing : wait());
    expect(await endWith(inTurns)).toEqual([6_000, "row_missing"]);
  });

  test("its row keeps one start and one deadline, which the overview judges", async () => {
    const deliver = startConsumer({ isQuick: false });
    for (const [index, plan] of [missing, wait(), missing, wait(), missing].entries()) {
      plans.set("a", plan);
      await deliver(message("a", { receiveCount: index + 1 }));
      if (index > 0)
        expect(await retryRows()).toMatchObject([{ waiting_since: at(200), deadline: at(3_800) }]);
      world.time.now += 200_000;
    }
  });

  test("after a missing row, NotYet gets its whole time", async () => {
    const plan = (seconds: number) => (seconds < 400 ? missing : wait(800));
    expect(await endWith(plan)).toEqual([1_200, "not_yet"]);
  });

  test("a row that is missing again at the end of NotYet gets three new tries", async () => {
    const plan = (seconds: number) => (seconds < 400 || seconds >= 1_200 ? missing : wait(800));
    expect(await endWith(plan)).toEqual([1_600, "row_missing"]);
  });

  test("an outage between two reasons does not count", async () => {
    const first = [wait(1_000), missing, fail, fail, fail];
    const plan = (seconds: number) => first[seconds / 200] ?? wait(1_000);
    expect(await endWith(plan)).toEqual([1_800, "not_yet"]);
  });

  test("it also ends if an unchecked commit is one of three reasons", async () => {
    const policy = { isQuick: false, pauseSeconds: 200, maxAttempts: 1_000 };
    const waits = createWaits(world.host, policy);
    const event = { record: message("a"), body: "" };
    const { kind, id } = toRetryRow("consumer", "m-a");
    const round = [
      { event, reason: "not_yet", waitSeconds: 10 },
      { event, reason: "row_missing", waitSeconds: 0 },
      { event, reason: "commit_unknown", waitSeconds: 600 },
    ] as const;
    const tries = Array.from({ length: 6 }, () => round).flat();
    const areOver: unknown[] = [];
    for (const [index, one] of tries.entries()) {
      const [counted] = await waits.count([one], now + index * 200_000, () => 30_000);
      await world.rows.put("Ops", { kind, id, ...counted?.columns });
      areOver.push(counted?.isOver);
    }
    expect(areOver.indexOf(true) * 200).toBe(3_200);
  });
});

describe("a wait in a message that RetryAfter pauses", () => {
  const busy = () => Promise.reject(new RetryAfter(900));
  const settings = {
    VisibilityTimeout: "200",
    MessageRetentionPeriod: "1209600",
    RedrivePolicy: '{"maxReceiveCount":1000}',
  };
  async function endWith(before: (seconds: number) => unknown) {
    plans.set("a", wait()).set("b", busy);
    const deliver = startConsumer({ settings });
    const body = JSON.stringify(["a", "b"].map(bodyOf));
    const withOther = (record: QueueRecord) =>
      deliver({ ...record, body, attributes: { ...record.attributes, SentTimestamp: `${now}` } });
    await follow(withOther, before);
    return (world.time.now - now) / 1_000;
  }

  test("the pauses that another event asks for count", async () => {
    expect(await endWith(() => {})).toBe(3_600);
  });

  test("an outage after such a pause does not", async () => {
    const late = (seconds: number) => {
      if (seconds === 1_800) world.time.now += 300_000;
    };
    // Of the 1,200 seconds before the late try, 200 count.
    expect(await endWith(late)).toBe(4_800);
  });

  test("neither does the time in which its own load fails", async () => {
    const plan = (seconds: number) => {
      plans.set("a", seconds === 2 ? busy : wait());
      plans.set("b", seconds === 0 ? fail : busy);
    };
    expect(await endWith(plan)).toBe(4_502);
  });
});

describe("a pause or an outage does not end a wait", () => {
  /** Tries an event that waits an hour, at these seconds and then every 200. @returns when it ends */
  async function endOf(
    tries: number[],
    deliver = startConsumer({ isQuick: false }),
    plan: () => string = wait(),
  ) {
    plans.set("a", plan);
    for (let seconds = 0, count = 1; count < 60; count++) {
      seconds = tries.shift() ?? seconds + 200;
      world.time.now = now + seconds * 1_000;
      await deliver(message("a", { receiveCount: count }));
      if ((await deadLetters()).length > 0) return seconds;
    }
    return undefined;
  }

  test("the time in which it was not tried does not count", async () => {
    // It has waited 400 seconds, and one pause of the gap counts.
    expect(await endOf([0, 200, 400, 10_000])).toBe(13_000);
  });

  test("it gets three more tries if the gap comes just before its end", async () => {
    const tries = Array.from({ length: 18 }, (_, index) => index * 200);
    expect(await endOf([...tries, 10_000])).toBe(10_400);
  });

  test.each([1, 2, 3, 10])(
    "a missing row gets three tries after %i gaps in a row",
    async (gaps) => {
      const tries = Array.from({ length: gaps + 1 }, (_, index) => index * 3_600);
      expect(await endOf(tries, undefined, () => NEEDS_ROW)).toBe(gaps * 3_600 + 400);
    },
  );

  test("a missing row ends after the tenth gap if each try comes late", async () => {
    const tries = Array.from({ length: 40 }, (_, index) => index * 1_000);
    expect(await endOf(tries, undefined, () => NEEDS_ROW)).toBe(12_000);
  });

  test("a missing row ends if late and timely tries alternate", async () => {
    const tries = Array.from({ length: 60 }, (_, index) => index * 600 - (index % 2) * 400);
    expect(await endOf(tries, undefined, () => NEEDS_ROW)).toBe(13_200);
  });

  test("a missing row ends if each last try comes late", async () => {
    const deliver = startConsumer({ isQuick: false });
    plans.set("a", () => NEEDS_ROW);
    let tries = 0;
    for (; tries < 60 && (await deadLetters()).length === 0; tries++) {
      // A batch that records another event gives one more try after the third.
      await deliver(message("a", { receiveCount: tries + 1 }), message(`other-${tries}`));
      world.time.now += tries % 3 === 2 ? 450_000 : 200_000;
    }
    expect(tries).toBe(34);
  });

  test("a long wait still gets its three tries after many separate gaps", async () => {
    // Each round has three tries, and counts as 600 seconds.
    const rounds = Array.from({ length: 13 }, (_, round) => round * 10_000);
    const tries = rounds.flatMap((start) => [start, start + 200, start + 400]);
    expect(await endOf(tries, undefined, wait(12 * 600))).toBe(120_400);
  });

  test("an outage of the writes does not end a wait at the first try after it", async () => {
    const deliver = startConsumer({ isQuick: false });
    plans.set("a", wait(600));
    world.faults.add({ operation: "TransactWriteItems", fault: { kind: "refuse" } });
    const outcomes: unknown[] = [];
    for (let receiveCount = 1; receiveCount <= 5; receiveCount++) {
      if (receiveCount === 5) world.faults.clear();
      outcomes.push(...(await deliver(message("a", { receiveCount }))));
      world.time.now += 200_000;
    }
    expect(outcomes.slice(-2)).toEqual(["not_dead_lettered", "not_yet"]);
    expect(await deadLetters()).toEqual([]);
  });

  test("a batch that may have recorded the awaited event gives one more try, once", async () => {
    const deliver = startConsumer({ isQuick: false });
    plans.set("a", () => NEEDS_ROW);
    await deliver(message("a"));
    world.time.now += 200_000;
    await deliver(message("a", { receiveCount: 2 }));
    world.time.now += 360_000;
    await deliver(message("a", { receiveCount: 3 }), message("b"));
    expect(await deadLetters()).toEqual([]);
    world.time.now += 200_000;
    await deliver(message("a", { receiveCount: 4 }), message("c"));
    expect(await deadLetters()).toMatchObject([{ reason: "row_missing" }]);
  });

  test("it still ends if each try comes late", async () => {
    const tries = Array.from({ length: 40 }, (_, index) => index * 1_000);
    expect(await endOf(tries)).toBe(18_000);
  });

  test("the moved clock of the local sandbox counts, and leaves three tries", async () => {
    const clockAhead = () => (world.time.now - now < 10_000_000 ? 0 : 9_600_000);
    const deliver = startConsumer({ isQuick: false, clockAhead });
    expect(await endOf([0, 200, 400, 10_000], deliver)).toBe(10_400);
  });
});

describe("on FIFO, a deploy that no longer knows a recorded event keeps its place", () => {
  const typeOf = (type: string) =>
    defineEvent({
      type,
      schema: z.object({ id: z.string() }),
      eventId: ({ id }) => id,
      notify: ({ id }) => ({ body: { id } }),
    });
  const [added, old] = [typeOf("added"), typeOf("old")];
  const body = (type: string, id: string) => ({ type, data: { id } });
  const inGroup = (id: string, content: object, receiveCount: number) =>
    message(id, { groupId: "g", receiveCount }, content);
  async function recordWithoutSns(...records: QueueRecord[]) {
    world.faults.add({ operation: "PublishBatch", fault: { kind: "refuse" } });
    await startConsumer({ events: Object([added, old]) })(...records);
    world.faults.clear();
  }
  const afterDeploy = (...records: QueueRecord[]) =>
    startConsumer({ events: Object([old]) })(...records);

  test("its notification is published before the later one, and it is no dead letter", async () => {
    const batch = (count: number) => [
      inGroup("1", body("added", "first"), count),
      inGroup("2", body("old", "second"), count),
    ];
    await recordWithoutSns(...batch(1));
    expect(await afterDeploy(...batch(2))).toEqual(["published-only", "published-only"]);
    expect((await world.bodies()).map(({ id }) => id)).toEqual(["first", "second"]);
    expect(await deadLetters()).toEqual([]);
  });

  test("an event whose id another message has recorded is still a dead letter", async () => {
    await recordWithoutSns(inGroup("1", body("old", "same"), 1));
    await world.rows.clear("Ops");
    world.faults.add({ operation: "TransactWriteItems", fault: { kind: "refuse" } });
    await recordWithoutSns(inGroup("2", body("added", "same"), 1));
    expect(await retryRows()).toMatchObject([{ message_id: "m-2", event_id: "same" }]);
    expect(await afterDeploy(inGroup("2", body("added", "same"), 2))).toEqual(["unknown_type"]);
  });
});

test("on FIFO, the app's error is final only when the event has had its turn", async () => {
  const faulty = defineEvent({
    type: "faulty",
    schema: z.object({ id: z.string() }),
    eventId: ({ id }) => id,
    write: fail,
  });
  const { processor } = world.consumer([asked, faulty]);
  const options = { groupId: "g" };
  const records = [message("a", options), message("b", options, { type: "faulty", id: "b" })];
  const second = async () => (await processor.process(records, () => 30_000)).events[1];
  plans.set("a", wait());
  expect(await second()).toMatchObject({ thrown: {}, isRefused: false });
  plans.clear();
  expect(await second()).toMatchObject({ thrown: {}, isRefused: true });
});

describe("GiveUp", () => {
  test("in load, the event is a dead letter at once, and its group goes on", async () => {
    plans.set("a", () => {
      throw new GiveUp("400 for Yamada");
    });
    const records = ["a", "b"].map((id) => message(id, { groupId: "g" }));
    expect(await startConsumer()(...records)).toEqual(["given_up", "recorded"]);
    expect(await deadLetters()).toMatchObject([
      { event_id: "a", detail: expect.stringMatching(/^load\(\) failed: GiveUp: 400 for … \(at /) },
    ]);
    expect([changes, await retryRows()]).toEqual([[], []]);
  });

  test.each([
    ["returned", () => new GiveUp("400"), "It returned GiveUp. Throw it instead"],
    ["thrown as a class", () => Promise.reject(GiveUp), "It threw the class GiveUp"],
  ])("if it is %s, the dead letter says so", async (_, plan, text) => {
    plans.set("a", plan);
    expect(await startConsumer()(message("a"))).toEqual(["definition_failed"]);
    expect(await deadLetters()).toMatchObject([{ detail: expect.stringContaining(text) }]);
  });

  test("if notify returns it, the event is not recorded", async () => {
    const mistaken = defineEvent({
      type: "mistaken",
      schema: z.object({ id: z.string() }),
      eventId: ({ id }) => id,
      notify: () => new GiveUp("400") as never,
    });
    expect(await world.consumer([mistaken])([{ id: "a" }])).toMatchObject([
      { detail: expect.stringContaining("It returned GiveUp") },
    ]);
  });

  test("an outage in get() is retried, although load turns it into GiveUp", async () => {
    const careless = defineEvent({
      type: "careless",
      schema: z.object({ id: z.string() }),
      eventId: ({ id }) => id,
      load: (_, { get }) =>
        get("Rows", { pk: "x" }, z.object({})).catch(() => Promise.reject(new GiveUp("no"))),
    });
    const match = ({ parsed }: { parsed: object }) => JSON.stringify(parsed).includes('"Rows"');
    world.faults.add({ match, fault: { kind: "refuse" } });
    expect(summarizeOutcomes(await world.consumer([careless])([{ id: "a" }]))).toEqual([
      "unavailable",
    ]);
  });
});
