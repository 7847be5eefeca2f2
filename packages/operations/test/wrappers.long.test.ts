import { flags } from "@todoke/core/ops/kinds";
import { getOpsRow } from "@todoke/core/ops/store";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { createOperationsContext } from "@todoke/local/web/web";
import { createProber } from "@todoke/operations/health/read/prober";
import { app, appFile, giftsApp } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { buildOrder } from "@todoke/testing/domain";
import { expect, onTestFinished, test } from "vitest";

const module = appFile("wrapped.ts");

async function start(wrapper: string, subscribers = {}) {
  const whole = await startWhole({
    app: { ...app, subscribers, consumer: { module, export: wrapper } },
    concurrency: 1,
    sweepIntervalSeconds: 600,
  });
  onTestFinished(whole.stop);
  const batchSizes: number[] = [];
  whole.system.onWarning(({ warning }) => batchSizes.push(Number(warning)));
  const ask = async (path: string, body?: object) => {
    const headers = { "content-type": "application/json" };
    const init = body && { method: "POST", headers, body: JSON.stringify(body) };
    return Object(await (await fetch(`${whole.web.url}/api/v1${path}`, init)).json());
  };
  return { ...whole, batchSizes, ask };
}

const waiting = { hasMessages: true, deployedAt: "2026-01-01T00:00:00.000Z" };

test.each(["readsFirst", "passesRecords"])(
  "a wrapper that reads Records[0] causes no problem, and fails only on the first probe: %s",
  async (wrapper) => {
    const { system, ask, batchSizes } = await start(wrapper);
    expect(await ask("/overview")).toMatchObject({ causes: [], dead_letters: { count: 0 } });
    await expect.poll(() => batchSizes).toEqual([0, 0, 1]);

    // Another instance of the API. Its probe reaches the handler, which tries DynamoDB.
    system.faults.add({ operation: "TransactWriteItems", fault: { kind: "unavailable" } });
    const { failing } = await createProber(createOperationsContext(system))(waiting);
    expect(failing.map(({ source }) => source)).toEqual(["dynamodb"]);
    expect(batchSizes.slice(3)).not.toContain(0);
  },
);

test("the sweeper does not invoke a healthy consumer, and the definitions are stored", async () => {
  const { system, batchSizes } = await start("readsFirst", giftsApp.subscribers);
  const message = toMessage(JSON.stringify(buildOrder("O-1")));
  await sendMessages(system.clients.sqs, system.messaging.events.url, [message]);
  await expect.poll(() => system.notifications.count).toBe(1);
  for (let run = 0; run < 3; run++) {
    system.clock.advance(60_000);
    expect(await system.sweeper.run()).toMatchObject({ kind: "returned" });
  }
  expect(batchSizes).toEqual([1]);
  const stored = await getOpsRow(flags.definitions, createOperationsContext(system));
  expect(stored?.types).toContainEqual(expect.objectContaining({ type: "order.placed" }));
});

test("a correction is checked through a wrapper that reads Records[0]", async () => {
  const { system, ask } = await start("readsFirst");
  await sendMessages(system.clients.sqs, system.messaging.events.url, [toMessage("{}")]);
  await expect.poll(async () => (await ask("/dead-letters/list")).items).toHaveLength(1);
  const [{ message_id }] = (await ask("/dead-letters/list")).items;
  const body = JSON.stringify(buildOrder("O-1"));
  expect(await ask(`/dead-letters/${message_id}/check`, { body })).toMatchObject({
    events: [{ result: "valid" }],
  });
});

test("a wrapper that accepts an empty batch never gets an invented message", async () => {
  const { ask, batchSizes } = await start("readsAll");
  expect(await ask("/overview")).toMatchObject({ causes: [] });
  await expect.poll(() => batchSizes).toEqual([0]);
});

test("a wrapper that accepts no probe causes no problem, and is not probed again", async () => {
  const { system, batchSizes } = await start("needsCity");
  const probe = createProber(createOperationsContext(system));
  expect((await probe(waiting)).failing.length).toBe(0);
  system.clock.advance(60_000);
  await probe(waiting);
  await expect.poll(() => batchSizes).toEqual([0, 0, 1]);
});

test.each(["dropsResult", "readsFirstAndDrops"])(
  "the overview names a wrapper that drops the result: %s",
  async (wrapper) => {
    const { ask } = await start(wrapper);
    expect((await ask("/overview")).causes).toEqual([
      { code: "result_dropped", severity: "critical" },
    ]);
  },
);

test("a wrapper that returns early for an empty batch causes no problem", async () => {
  const { ask } = await start("skipsEmpty");
  expect(await ask("/overview")).toMatchObject({ causes: [] });
});
