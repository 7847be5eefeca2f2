import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { notificationEvent } from "@todoke/lambda/create-subscriber";
import { bundleHandler } from "@todoke/local/lambda/bundle";
import { buildHandlerEnvironment } from "@todoke/local/lambda/environment";
import { createWorker } from "@todoke/local/lambda/lambda";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";

const world = useWorld(() => startWorld({ tables: { RatesInbox: subscriberInbox } }));
const directory = await createScratchDirectory();
afterAll(directory.remove);
const entry = join(import.meta.dirname, "cached-connection.ts");
const bundle = await bundleHandler({ entry, outDirectory: directory.path });

const recordsOf = {
  subscriber: (eventId: string) =>
    notificationEvent({ eventId, eventType: "rate.asked", body: {} }).Records,
  consumer: (id: string) => [createQueueRecord({ type: "rate.asked", id }, { messageId: id })],
};

/** One instance of a function, and the server that it connects to. */
async function startInstance(handler: keyof typeof recordsOf) {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const accepted = new Promise<Socket>((resolve) => server.once("connection", resolve));
  let log = "";
  const worker = createWorker({
    name: handler,
    handler,
    bundle: bundle.file,
    timeoutMilliseconds: 30_000,
    environment: {
      ...buildHandlerEnvironment(world.messaging, world.gateway.endpointFor("rates")),
      RATES_PORT: String(Object(server.address()).port),
    },
    onLog: (line) => {
      log += line;
    },
  });
  onTestFinished(async () => {
    await worker.stop();
    server.close();
  });
  await worker.start();
  return {
    worker,
    log: () => log,
    async breakConnection() {
      (await accepted).resetAndDestroy();
      await expect.poll(() => log).toContain("ECONNRESET");
    },
    /** @returns how many messages have failed, or how the invocation has ended */
    async deliver(...ids: string[]) {
      const Records = ids.flatMap((id): object[] => recordsOf[handler](id));
      const outcome = await worker.invoke({ Records });
      return outcome.kind === "returned"
        ? Object(outcome.value).batchItemFailures.length
        : outcome.kind;
    },
  };
}

const newId = (start = "rate") => `${start}-${randomUUID()}`;

describe.each(["subscriber", "consumer"] as const)("a %s", (handler) => {
  test("gets a new process after its cached connection has broken", async () => {
    const instance = await startInstance(handler);
    expect(await instance.deliver(newId())).toBe(0);
    await instance.breakConnection();
    const id = newId();
    expect(await instance.deliver(id)).toBe("crashed");
    await expect.poll(instance.log).toContain("Todoke restarts this instance");
    expect(await (await startInstance(handler)).deliver(id)).toBe(0);
  });

  test("keeps its process after failures alone, and after an exception that breaks nothing", async () => {
    const instance = await startInstance(handler);
    expect(await instance.deliver(newId("throws"))).toBe(1);
    expect(await instance.deliver(newId("throws"), newId("timer"))).toBeGreaterThan(0);
    expect(instance.log()).toContain("No statistics");
    expect(await instance.deliver(newId())).toBe(0);
  });
});

test("a consumer also gets a new process if the broken connection causes a dead letter", async () => {
  const instance = await startInstance("consumer");
  await instance.deliver(newId());
  await instance.breakConnection();
  expect(await instance.deliver(newId("write"))).toBe("crashed");
});

test("a subscriber that SNS invokes directly also gets a new process", async () => {
  const instance = await startInstance("subscriber");
  await instance.deliver(newId());
  await instance.breakConnection();
  const MessageAttributes = { event_id: { Value: newId() }, event_type: { Value: "rate.asked" } };
  const Records = [{ Sns: { Message: "{}", MessageAttributes } }];
  expect(await instance.worker.invoke({ Records })).toEqual({ kind: "crashed" });
});
