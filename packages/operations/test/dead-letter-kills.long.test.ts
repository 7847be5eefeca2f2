import { GetItemCommand, ScanCommand } from "@aws-sdk/client-dynamodb";
import {
  ChangeMessageVisibilityCommand,
  type Message,
  PurgeQueueCommand,
} from "@aws-sdk/client-sqs";
import { storeFailures } from "@todoke/core/dead-letters/store";
import { countMessagesInQueue } from "@todoke/local/commands/once";
import type { Call } from "@todoke/local/faults/wire";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import type { System } from "@todoke/local/system/system";
import { createOperationsContext } from "@todoke/local/web/web";
import type { OperationsContext } from "@todoke/operations/base/context";
import { countDeadLetters } from "@todoke/operations/dead-letters/groups";
import { createJob } from "@todoke/operations/jobs/jobs";
import { loadJob } from "@todoke/operations/jobs/view";
import { startWhole } from "@todoke/testing/app/whole";
import { buildCountedBody } from "@todoke/testing/domain";
import { beforeAll, expect, test } from "vitest";

// Real processes and SIGKILL. Only writes change what the next process finds, so a kill before the
// first write and one after each write cover every point at which a process can die.

let system: System;
let context: OperationsContext;
beforeAll(async () => {
  const whole = await startWhole({ sweepIntervalSeconds: 3_600, redeliverySeconds: 0 });
  system = whole.system;
  context = createOperationsContext(system);
  return whole.stop;
});

const admin = { name: "test", role: "admin" } as const;

/** Counters and the sweep's own records have nothing to do with dead letters. */
const isWrite = ({ operation, body }: Call): boolean =>
  /^(TransactWrite|SendMessage|ReceiveMessage|DeleteMessage|ChangeMessage|Publish|BatchExecute)/.test(
    operation,
  ) ||
  (/^(Update|Put)Item/.test(operation) && /"(job|import dead_letter)"/.test(body.toString()));

let hidden: Message[] = [];
let runs = 0;

/** Repeats a scenario with a kill one write later each time. @returns the number of kills */
async function killAtEveryPoint(victim: string, scenario: (name: string) => Promise<void>) {
  for (let point = 0; ; point++) {
    await system.clients.sqs.send(new PurgeQueueCommand({ QueueUrl: context.queues.deadLetters }));
    let writes = 0;
    let killed: string | undefined;
    const remove = system.gateway.onCall((call) => {
      if (killed || !call.caller.startsWith(victim) || !isWrite(call)) return { kind: "pass" };
      if (call.phase === "response") writes += 1;
      if (call.phase === "response" && call.operation === "ReceiveMessage") {
        hidden.push(...(JSON.parse(call.responseBody.toString()).Messages ?? []));
      }
      if (writes < point) return { kind: "pass" };
      killed = call.caller;
      system.kill(killed);
      return { kind: "dropConnection" };
    });
    runs += 1;
    await scenario(`run-${runs}`).finally(remove);
    const open = (await rowsOf("")).filter(([, status]) => status === "open");
    expect((await countDeadLetters(context)).count, `the count after point ${point}`).toBe(
      open.length,
    );
    if (killed === undefined) return point;
  }
}

const depthOf = (queue: "events" | "deadLetters") =>
  countMessagesInQueue(system, system.messaging[queue]);
const untilProcessed = () => expect.poll(() => depthOf("events")).toBe(0);

/** Runs the sweeper until one run ends by itself. Leases and visibility timeouts pass in between. */
async function sweep(): Promise<void> {
  for (;;) {
    hidden = [];
    const kills = system.killed;
    system.clock.advance(16 * 60_000);
    const { kind } = await system.sweeper.run();
    if (kind === "returned") return;
    expect(system.killed).toBe(kills + 1);
    for (const { ReceiptHandle } of hidden) {
      const show = { QueueUrl: context.queues.deadLetters, ReceiptHandle, VisibilityTimeout: 0 };
      // Fails for a message that is already deleted or visible.
      await system.clients.sqs
        .send(new ChangeMessageVisibilityCommand(show))
        .catch(() => undefined);
    }
  }
}

/** Event id, status and history of each row, read without an index or a counter. */
async function rowsOf(name: string) {
  const { Items = [] } = await system.clients.dynamodb.send(
    new ScanCommand({ TableName: "TodokeDeadLetters" }),
  );
  return Items.filter(({ event_id }) => event_id?.S?.endsWith(name))
    .map(({ event_id, status, history }) => [
      event_id?.S?.split(" ")[0],
      status?.S,
      history?.L?.map(({ M }) => M?.action?.S).join(),
    ])
    .toSorted();
}

/** The valid event adds 1 to a row, which shows how often it was applied. */
const bodiesOf = (name: string) =>
  [
    buildCountedBody(`valid ${name}`, name, 1),
    { type: "counted", data: { id: `invalid ${name}` } },
  ].map((body) => JSON.stringify(body));

async function timesApplied(name: string): Promise<number> {
  const get = new GetItemCommand({ TableName: "Orders", Key: { order_id: { S: name } } });
  return Number((await system.clients.dynamodb.send(get)).Item?.total?.N ?? 0);
}

const send = (url: string, name: string) =>
  sendMessages(system.clients.sqs, url, bodiesOf(name).map(toMessage));

/** Stores two dead letters, and lets the sweeper run a job on them. @returns its outcomes */
async function runJob(action: "dead_letters.redrive" | "dead_letters.discard", name: string) {
  const failures = bodiesOf(name).map((body, index) => ({
    id: `${name}-${index}`,
    sourceMessageId: `${name}-${index}`,
    receiveCount: 1,
    kind: "dead_letter" as const,
    reason: "unknown_type",
    at: context.clock(),
    message: { body, messageAttributes: {} },
  }));
  const letters = {
    message_ids: [...(await storeFailures(failures, () => 60_000, context)).keys()],
  };
  // Enough time to store the job, and too little to start it.
  const { id } = await createJob(
    { action, letters, force: false, reason: "kills", rate_per_second: 50 },
    admin,
    undefined,
    () => 4_999,
    context,
  );
  await sweep();
  await untilProcessed();
  const job = await loadJob(id, context);
  expect(job.state).toBe("done");
  return job.outcomes
    .map(({ outcome, count }) => `${count} ${outcome.replace("already_", "")}`)
    .toSorted();
}

test("a consumer that is killed while it stores a dead letter leaves exactly one", async () => {
  const kills = await killAtEveryPoint("consumer", async (name) => {
    await send(context.queues.events, name);
    await untilProcessed();
    expect(depthOf("deadLetters")).toBeGreaterThan(0);
    await sweep();
    expect(await rowsOf(name)).toEqual([["invalid", "open", "failed"]]);
    expect(await timesApplied(name)).toBe(1);
  });
  expect(kills).toBeGreaterThanOrEqual(6);
});

test("a sweeper that is killed while it imports messages leaves one row for each", async () => {
  const kills = await killAtEveryPoint("sweeper", async (name) => {
    await send(context.queues.deadLetters, name);
    await sweep();
    await sweep();
    expect(depthOf("deadLetters")).toBe(2);
    expect(await rowsOf(name)).toEqual([
      ["invalid", "open", "failed"],
      ["valid", "open", "failed"],
    ]);
  });
  expect(kills).toBeGreaterThanOrEqual(8);
});

test.each(["sweeper", "consumer"])(
  "a %s that is killed during a redrive loses nothing and applies nothing twice",
  async (victim) => {
    const kills = await killAtEveryPoint(victim, async (name) => {
      expect(await runJob("dead_letters.redrive", name)).toEqual(["1 came_back", "1 recorded"]);
      expect(await rowsOf(name)).toEqual([
        ["invalid", "open", "failed,redriven,failed"],
        ["valid", "resolved", expect.stringMatching(/^failed,redriven,(already_)?recorded$/)],
      ]);
      expect(await timesApplied(name)).toBe(1);
    });
    expect(kills).toBeGreaterThanOrEqual(7);
  },
);

test("a sweeper that is killed during a discard discards each dead letter once", async () => {
  const kills = await killAtEveryPoint("sweeper", async (name) => {
    expect(await runJob("dead_letters.discard", name)).toEqual(["2 discarded"]);
    expect(await rowsOf(name)).toEqual([
      ["invalid", "discarded", "failed,discarded"],
      ["valid", "discarded", "failed,discarded"],
    ]);
    expect(await timesApplied(name)).toBe(0);
  });
  expect(kills).toBeGreaterThanOrEqual(5);
});

test("the sweeper asks the consumer's process about moved messages that the app has redriven", async () => {
  await system.clients.sqs.send(new PurgeQueueCommand({ QueueUrl: context.queues.deadLetters }));
  await send(context.queues.deadLetters, "by-sqs");
  await sweep();
  await system.clients.sqs.send(new PurgeQueueCommand({ QueueUrl: context.queues.deadLetters }));
  await send(context.queues.events, "by-sqs");
  await untilProcessed();
  await sweep();
  expect(await rowsOf("by-sqs")).toEqual([
    ["invalid", "open", "failed"],
    ["invalid", "open", "failed"],
    ["valid", "resolved", "failed,already_recorded"],
  ]);
});
