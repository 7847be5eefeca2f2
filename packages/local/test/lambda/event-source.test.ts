import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { SendMessageCommand } from "@aws-sdk/client-sqs";
import { describe, expect, onTestFinished, test } from "vitest";
import { createClients } from "../../src/base/clients.ts";
import { startMessaging } from "../../src/engines/messaging.ts";
import {
  type EventSourceOptions,
  readOutcome,
  startEventSource,
} from "../../src/lambda/event-source.ts";
import { createPool, createWorker, type InvocationOutcome } from "../../src/lambda/lambda.ts";
import { sendMessages } from "../../src/system/producer.ts";
import { testDirectory } from "../system/command.ts";

/** One line that the handler wrote: the bodies of a batch, and their receive counts. */
type Batch = readonly (readonly [body: string, receiveCount: string])[];

/** A queue with a handler behind it, in real processes, that logs each batch it gets. */
async function serve(
  source: string,
  options: Partial<EventSourceOptions> & { readonly fifo?: boolean; readonly size?: number } = {},
) {
  const { fifo = false, size = 2, ...others } = options;
  const directory = await testDirectory();
  const bundle = join(directory, "handler.mjs");
  writeFileSync(
    bundle,
    `const handle = ${source};
    export const handler = async (event) => {
      const { Records } = event;
      console.log(JSON.stringify(Records.map(({ body, attributes }) => [body, attributes.ApproximateReceiveCount])));
      return handle(Records);
    }`,
  );
  const messaging = await startMessaging({ fifo, visibilitySeconds: 60, maxReceives: 100 });
  const { sqs, destroy } = createClients(messaging.address);
  const batches: Batch[] = [];
  const create = () =>
    createWorker({
      name: "consumer",
      bundle,
      environment: {},
      timeoutMilliseconds: 5_000,
      onLog: (line) => batches.push(JSON.parse(line)),
    });
  const problems: string[] = [];
  const poller = startEventSource({
    sqs,
    queueUrl: messaging.events.url,
    queueArn: messaging.events.arn,
    batchSize: 10,
    batchWindowSeconds: 0,
    redeliverySeconds: 0,
    pool: createPool({ size, create }),
    onProblem: (problem) => problems.push(problem),
    ...others,
  });
  onTestFinished(async () => {
    await messaging.withShortPolls(poller.stop());
    destroy();
    await messaging.stop();
    expect(problems).toEqual([]);
  });
  return {
    batches,
    bodies: () => batches.flat().map(([body]) => body),
    /** The first letter of a body is its message group. */
    send(...bodies: string[]) {
      const messages = bodies.map((body) => ({ body, group: body.charAt(0) }));
      return sendMessages(sqs, messaging.events.url, messages);
    },
    /** As a function does whose chain has invoked the consumer this often. */
    sendInChain(MessageBody: string, invocations: number) {
      const command = new SendMessageCommand({
        QueueUrl: messaging.events.url,
        MessageBody,
        ...(fifo && { MessageGroupId: MessageBody.charAt(0), MessageDeduplicationId: MessageBody }),
      });
      const addHeader = <Args extends { request: unknown }>(args: Args) => {
        Object(args.request).headers["x-amzn-trace-id"] = `Lineage=consumer:${invocations}`;
        return args;
      };
      command.middlewareStack.add((next) => (args) => next(addHeader(args)), { step: "build" });
      return sqs.send(command);
    },
    resume: poller.resume,
    drained: () =>
      expect
        .poll(() => messaging.inspect(messaging.events))
        .toEqual({ ready: 0, delayed: 0, inflight: 0 }),
  };
}

const FAIL_FIRST_TIME = `(records) => ({
  batchItemFailures: records
    .filter(({ body, attributes }) => body.endsWith("!") && attributes.ApproximateReceiveCount === "1")
    .map(({ messageId }) => ({ itemIdentifier: messageId })),
})`;

test("only the messages that the handler reports are redelivered", async () => {
  const { send, drained, batches } = await serve(FAIL_FIRST_TIME);
  await send("a", "b!", "c", "d!");
  await drained();
  const receives = batches.flat().map((receive) => receive.join(" "));
  expect(receives.toSorted()).toEqual(["a 1", "b! 1", "b! 2", "c 1", "d! 1", "d! 2"]);
});

test("a batch whose process dies is redelivered as a whole, although its work was done", async () => {
  let killed = 0;
  const { send, drained, batches } = await serve("() => undefined", {
    onAnswer: ({ worker }) => {
      killed += 1;
      if (killed > 1) return undefined;
      worker.kill();
      return "discard";
    },
  });
  await send("a", "b");
  await drained();
  const times = (body: string) => batches.flat().filter(([one]) => one === body).length;
  expect([times("a"), times("b")]).toEqual([2, 2]);
});

test("a FIFO group keeps its order through failures, and blocks no other group", async () => {
  // The handler itself must report every message of the group after the first failure.
  const { send, drained, bodies } = await serve(
    `(records) => {
      const failed = records.findIndex(({ body, attributes }) => body === "a2" && attributes.ApproximateReceiveCount === "1");
      const behind = records.filter(({ body }, index) => failed !== -1 && index >= failed && body.startsWith("a"));
      return { batchItemFailures: behind.map(({ messageId }) => ({ itemIdentifier: messageId })) };
    }`,
    { fifo: true },
  );
  await send("a1", "b1", "a2", "a3", "b2", "a4");
  await drained();
  const done = (group: string) =>
    [...new Set(bodies().toReversed())].toReversed().filter((one) => one.startsWith(group));
  expect(done("a")).toEqual(["a1", "a2", "a3", "a4"]);
  expect(done("b")).toEqual(["b1", "b2"]);
});

test.each([
  [15, [["a1", "a2", "a3"]], [], ["Lineage=consumer:16"]],
  [16, [], [["a1", "a2", "a3"]], []],
])("a whole batch has its highest count, which is %i", async (count, invoked, dropped, passed) => {
  const stopped: string[][] = [];
  const lineages: unknown[] = [];
  const queue = await serve("() => undefined", {
    fifo: true,
    startPaused: true,
    redeliverySeconds: undefined,
    onAnswer: ({ traceHeader }) => void lineages.push(traceHeader?.split(";").at(-1)),
    chains: {
      functionName: "consumer",
      onStopped: (records) => stopped.push(records.map(({ body }) => body)),
    },
  });
  await queue.send("a1");
  await queue.sendInChain("a2", count);
  await queue.sendInChain("a3", 1);
  queue.resume();
  const bodies = () => queue.batches.map((batch) => batch.map(([body]) => body));
  await expect.poll(() => [bodies(), stopped, lineages]).toEqual([invoked, dropped, passed]);
});

test("a batch waits for its window, and closes at once when it is full", async () => {
  const { send, drained, batches } = await serve("() => undefined", {
    batchSize: 12,
    batchWindowSeconds: 2,
    size: 1,
  });
  await send(...Array.from("abcdefgh"));
  await send(...Array.from("ijklmnop"));
  await drained();
  expect(batches.map((batch) => batch.length)).toEqual([12, 4]);
});

describe("which messages Lambda deletes after an answer", () => {
  const named = (...ids: unknown[]) => ({
    batchItemFailures: ids.map((itemIdentifier) => ({ itemIdentifier })),
  });
  const returned = (value: unknown): InvocationOutcome => ({
    kind: "returned",
    value,
    cpuMicroseconds: 0,
  });
  test.each<[string, InvocationOutcome, string]>([
    ["nothing", returned(null), "abc"],
    ["an empty list", returned(named()), "abc"],
    ["no list, or one by another name", returned({ batchItemFailure: ["a"] }), "abc"],
    ["one id, twice", returned(named("b", "b")), "ac"],
    ["an id that is not in the batch", returned(named("a", "x")), ""],
    ["an id that is empty", returned(named("")), ""],
    ["an entry without an id", returned(named(undefined)), ""],
    ["a text", returned("done"), ""],
    ["failures that are not a list", returned({ batchItemFailures: "a" }), ""],
    ["a crash", { kind: "crashed" }, ""],
    ["a timeout", { kind: "timed-out" }, ""],
  ])("%s", (_, outcome, deleted) => {
    expect(readOutcome(outcome, ["a", "b", "c"]).join("")).toBe(deleted);
  });
});
