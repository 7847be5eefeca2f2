// The task "paused queue" on real queues and tables, with a clock that stands still.
// postgres/test/long-pause.system.rehearsals.test.ts tells the whole story with real processes.
import { randomBytes } from "node:crypto";
import { LambdaClient } from "@aws-sdk/client-lambda";
import { SendMessageCommand, type SendMessageRequest } from "@aws-sdk/client-sqs";
import { DAY_MILLISECONDS as DAY } from "@todoke/core/base/durations";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { storeFailures } from "@todoke/core/dead-letters/store";
import { originalMessage, toQueueAttributes } from "@todoke/core/messages/attributes";
import { pass } from "@todoke/local/faults/gateway";
import { createErrorResponse } from "@todoke/local/faults/wire";
import type { OldestMessage } from "@todoke/operations/base/context";
import { JobBody } from "@todoke/operations/contract";
import { setConsumerPaused } from "@todoke/operations/health/consumer";
import { createJob } from "@todoke/operations/jobs/jobs";
import { createScheduledOverview, type OverviewReading } from "@todoke/sweeper/tasks/overview";
import { watchPausedQueue } from "@todoke/sweeper/tasks/paused-queue/watch";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildOrder } from "@todoke/testing/domain";
import { buildWaitRow } from "@todoke/testing/facts";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, onTestFinished, test } from "vitest";

type World = Awaited<ReturnType<typeof startDeadLetterWorld>>;

const listIds = (name: string, length: number): string[] =>
  Array.from({ length }, (_, index) => `${name}-${index}`);

/** Disables the event source mapping. @param oldest CloudWatch's value */
function startPause(world: World, oldest?: OldestMessage | Error) {
  const mapping = { State: "Disabled", LastModified: new Date(world.clock()) };
  const lambda = Object.assign(new LambdaClient(), {
    send: async () => ({ ...mapping }),
  });
  const consumer = { lambda, name: "consumer", mapping: "mapping" };
  const operations = { ...world.context, ...world.owner, consumer };
  const { events } = world.messaging;
  return {
    mapping,
    api: { ...world.context, consumer },
    sweep: (timeLeft: TimeLeft = () => 50_000, reading?: OverviewReading) =>
      watchPausedQueue(reading, timeLeft, {
        operations,
        oldestMessage: () =>
          oldest instanceof Error ? Promise.reject(oldest) : Promise.resolve(oldest),
        log() {},
      }),
    async send(ids: readonly string[], fields: Partial<SendMessageRequest> = {}): Promise<void> {
      for (const id of ids) {
        const MessageBody = JSON.stringify(buildOrder(id));
        const fifo = fields.MessageGroupId && { MessageDeduplicationId: id };
        const input = { QueueUrl: events.url, MessageBody, ...fifo, ...fields };
        await world.owner.sqs.send(new SendMessageCommand(input));
      }
    },
    countQueued(): number {
      const { ready, inflight } = world.messaging.inspect(events);
      return ready + inflight;
    },
    countDeadLetters: async (): Promise<number> => (await world.get("/dead-letters")).count,
    endVisibilityTimeouts(): void {
      for (const message of world.messaging.hiddenIn(events)) message.shorten(60_000);
    },
  };
}

/** Calls `act` when the first batch is deleted. */
function duringFirstDelete(world: World, act: () => unknown): void {
  let isFirst = true;
  const remove = world.gateway.onCall(async ({ phase, operation }) => {
    if (phase !== "request" || operation !== "DeleteMessageBatch" || !isFirst) return pass;
    isFirst = false;
    await act();
    return pass;
  });
  onTestFinished(() => void remove());
}

/**
 * No consumer runs, so the messages stay in the queue. The API would end the work after 25 seconds of
 * real time, so the job is created without it.
 */
async function redrive(
  world: World,
  letters: object = { reason: "paused_too_long" },
): Promise<void> {
  const action = "dead_letters.redrive";
  const request = JobBody.parse({ action, letters, reason: "a test", rate_per_second: 200 });
  const end = world.clock() + 15_000;
  const caller = { name: "hanako", role: "operator" } as const;
  const job = await createJob(request, caller, undefined, () => end - world.clock(), world.context);
  expect(job.state).toBe("watching");
}

describe("standard queue", () => {
  const world = useWorld(startDeadLetterWorld);

  test("a pause uses up no retry before the move", async () => {
    const pause = startPause(world);
    await pause.send(["early"]);
    await pause.sweep();
    world.time.ahead += 10 * DAY;
    await pause.sweep();
    expect(await world.take(world.messaging.events.url)).toMatchObject([
      { Attributes: { ApproximateReceiveCount: "1" } },
    ]);
  });

  test.each([
    ["TransactWriteItems", 0],
    ["DeleteMessageBatch", 3],
  ])("a run that ends at %s loses no event, and stores none twice", async (operation, stored) => {
    const pause = startPause(world);
    await pause.send(listIds(operation, 3));
    world.time.ahead += 11 * DAY;
    const fault = world.faults.add({ operation, fault: { kind: "refuse" } });
    await expect(pause.sweep()).rejects.toThrow();
    fault.remove();
    expect([await pause.countDeadLetters(), pause.countQueued()]).toEqual([stored, 3]);

    pause.endVisibilityTimeouts();
    await pause.sweep();
    expect([await pause.countDeadLetters(), pause.countQueued()]).toEqual([3, 0]);
  });

  test("an event that was stored but not deleted is applied once after the resume", async () => {
    const pause = startPause(world);
    await pause.send(["both"]);
    world.time.ahead += 11 * DAY;
    const fault = world.faults.add({ operation: "DeleteMessageBatch", fault: { kind: "refuse" } });
    await expect(pause.sweep()).rejects.toThrow();
    fault.remove();
    pause.endVisibilityTimeouts();
    await world.process();
    expect(await world.job("dead_letters.redrive", {})).toMatchObject({
      outcomes: [{ outcome: "already_recorded", count: 1 }],
    });
  });

  test("the move stops at a resume outside the API, and when the time is over", async () => {
    const pause = startPause(world);
    await pause.send(listIds("stop", 30));
    world.time.ahead += 11 * DAY;
    let milliseconds = 50_000;
    duringFirstDelete(world, () => {
      milliseconds = 7_000;
    });
    await pause.sweep(() => milliseconds);
    expect(pause.countQueued()).toBe(20);

    milliseconds = 50_000;
    duringFirstDelete(world, () => {
      pause.mapping.State = "Enabling";
      milliseconds -= 1_000;
    });
    await pause.sweep(() => milliseconds);
    expect([await pause.countDeadLetters(), pause.countQueued()]).toEqual([20, 10]);
  });

  test("the move stops at once at a resume through the API", async () => {
    const pause = startPause(world);
    await pause.send(listIds("resume", 20));
    world.time.ahead += 11 * DAY;
    const by = { name: "hanako", role: "operator", reason: "Fixed" } as const;
    duringFirstDelete(world, () => setConsumerPaused(false, by, () => 20_000, pause.api));
    await pause.sweep();
    expect([await pause.countDeadLetters(), pause.countQueued()]).toEqual([10, 10]);
  });

  test("a deploy keeps the age of a pause, and a resume ends it", async () => {
    const pause = startPause(world);
    const sweepIn = (State: string) => {
      Object.assign(pause.mapping, { State, LastModified: new Date(world.clock()) });
      return pause.sweep();
    };
    await pause.send(["deployed"]);
    await pause.sweep();
    world.time.ahead += 11 * DAY;
    await sweepIn("Updating");
    await sweepIn("Disabled");
    expect(pause.countQueued()).toBe(0);

    await sweepIn("Enabled");
    await pause.send(["next-pause"]);
    await sweepIn("Disabled");
    expect(pause.countQueued()).toBe(1);
  });

  test("a message that was old when the pause began is moved by its own age", async () => {
    const pause = startPause(world, { at: world.clock() - 10 * DAY, ageSeconds: 864_000 });
    await pause.send(["old"]);
    world.time.ahead += DAY;
    await pause.sweep();
    expect(pause.countQueued()).toBe(0);
  });

  test("without CloudWatch, the task fails, and still moves the messages by the pause's age", async () => {
    const pause = startPause(world, new Error("AccessDenied"));
    await pause.send(["unmeasured"]);
    await expect(pause.sweep()).rejects.toThrow("AccessDenied");
    world.time.ahead += 11 * DAY;
    await pause.sweep();
    expect(pause.countQueued()).toBe(0);
  });

  test("a dead letter that is redriven during the pause keeps its cause and its group", async () => {
    const pause = startPause(world);
    const message = { body: JSON.stringify(buildOrder("committed")), messageAttributes: {} };
    const cause = {
      reason: "not_yet",
      detail: "No order",
      facts: { case: "may_be_committed" },
    } as const;
    const ids = { id: "committed", sourceMessageId: "committed", kind: "dead_letter" } as const;
    const failure = { ...ids, ...cause, message, receiveCount: 1, at: world.clock() };
    await storeFailures([failure], () => 50_000, world.context);
    const [{ group } = expect.unreachable()] = await world.list();
    await redrive(world, { message_ids: ["committed"] });
    world.time.ahead += 11 * DAY;
    await pause.sweep();
    expect(pause.countQueued()).toBe(0);
    expect(await world.list()).toMatchObject([
      { group, reason: "not_yet", error_case: "may_be_committed" },
    ]);
  });

  test.each(["retry row", "stall"])(
    "a message that CloudWatch leaves out is moved by the age of its %s",
    async (evidence) => {
      const pause = startPause(world);
      await pause.send([evidence]);
      const sentAt = world.clock() - 10 * DAY;
      const reading = await createScheduledOverview(pause.api)();
      if (evidence === "stall") reading.overview.pipeline.consumer.since = isoTime(sentAt);
      else {
        const rows = [buildWaitRow(world.clock(), "old", sentAt)];
        const { content = expect.unreachable() } = reading.facts.queues[0];
        Object.assign(content, { retries: { ...content.retries, rows } });
      }
      await pause.sweep(undefined, reading);
      expect(pause.countQueued()).toBe(1);
      world.time.ahead += DAY;
      await pause.sweep();
      expect(pause.countQueued()).toBe(0);
    },
  );

  test("a message of 1 MiB with ten attributes is redriven unchanged", async () => {
    const pause = startPause(world);
    const padding = randomBytes(780_000).toString("base64");
    const MessageBody = JSON.stringify({ ...buildOrder("large"), padding });
    const texts = listIds("text", 9).map((name) => [
      name,
      { DataType: "String", StringValue: "あ" },
    ]);
    const bytes = { DataType: "Binary", BinaryValue: Uint8Array.of(0, 255) };
    const MessageAttributes = { ...Object.fromEntries(texts), bytes };
    await pause.send(["large"], { MessageBody, MessageAttributes });
    world.time.ahead += 11 * DAY;
    await pause.sweep();
    await redrive(world);
    const [{ Body = "", MessageAttributes: redriven = {} } = {}] = await world.take(
      world.messaging.events.url,
    );
    const original = originalMessage({
      body: Body,
      messageAttributes: toQueueAttributes(redriven),
    });
    expect(original.body === MessageBody).toBe(true);
    expect(original.messageAttributes).toEqual(toQueueAttributes(MessageAttributes));
  });

  test.each(["ReceiveMessage", "DeleteMessageBatch"])(
    "without the permission for %s, the task fails from the start of the pause",
    async (denied) => {
      const error = { status: 403, code: "AccessDenied", message: `${denied} is denied` };
      const allow = world.gateway.onCall(({ phase, operation }) =>
        phase === "request" && operation === denied
          ? { kind: "answer", answer: createErrorResponse("sqs", error) }
          : pass,
      );
      onTestFinished(() => void allow());
      await expect(startPause(world).sweep()).rejects.toThrow(`${denied} is denied`);
    },
  );
});

describe("FIFO queue", () => {
  const world = useWorld(() => startDeadLetterWorld({ fifo: true }));

  test("one redrive keeps each group's order, also after a failed run and a redrive during the pause", async () => {
    const pause = startPause(world);
    const groups = { long: listIds("long", 95), short: listIds("short", 12) };
    await pause.send(groups.long.slice(0, 50), { MessageGroupId: "long" });
    await pause.send(groups.short, { MessageGroupId: "short" });
    await pause.send(groups.long.slice(50, 90), { MessageGroupId: "long" });
    world.time.ahead += 11 * DAY;
    world.faults.add({ operation: "DeleteMessageBatch", times: 1, fault: { kind: "refuse" } });
    await expect(pause.sweep()).rejects.toThrow();
    pause.endVisibilityTimeouts();
    world.time.ahead += 60_000;
    await pause.sweep();

    // These are in the queue before the redriven ones, and must still end behind them.
    await pause.send(groups.long.slice(90), { MessageGroupId: "long" });
    world.time.ahead += 60_000;
    const some = (await world.list()).slice(0, 10);
    await redrive(world, { message_ids: some.map(({ message_id }) => message_id) });
    await pause.sweep();
    expect([await pause.countDeadLetters(), pause.countQueued()]).toEqual([107, 0]);
    expect((await world.get("/dead-letters/groups")).total).toBe(1);

    world.time.ahead += 60_000;
    await redrive(world);
    const messages = await world.take(world.messaging.events.url);
    for (const [group, ids] of Object.entries(groups)) {
      const ofGroup = messages.filter(({ Attributes }) => Attributes?.MessageGroupId === group);
      expect(ofGroup.map(({ Body = "" }) => /\b[a-z]+-\d+\b/.exec(Body)?.[0])).toEqual(ids);
    }
  });
});
