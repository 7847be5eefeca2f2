import { createHash } from "node:crypto";
import { LambdaClient } from "@aws-sdk/client-lambda";
import { SetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildCountedBody, buildOrder, buildProbeBody } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";

// What a program sees that works with the dead-letter queue itself.

const world = useWorld(startDeadLetterWorld);

const copyIds = async () =>
  (await world.receive(world.messaging.deadLetters.url)).map(({ MessageId = "" }) => MessageId);
const statuses = async (status: string) => (await world.list(`status=${status}`)).length;

test("when a discard ends, its copies have left the queue and the others are visible", async () => {
  await world.refuse("gone", 3);
  const message_ids = (await world.list()).slice(1).map(({ message_id }) => message_id);
  expect(await world.job("dead_letters.discard", { message_ids })).toMatchObject({ state: "done" });
  expect(await world.take(world.messaging.deadLetters.url)).toMatchObject([
    { Body: expect.stringContaining("gone-2") },
  ]);
});

test("a redrive or a correction leaves one copy if it fails again, and none if it succeeds", async () => {
  await world.refuse("again", 1);
  const [{ message_id } = { message_id: "" }] = await world.list();
  const correct = (currency: string) =>
    world.post(`/dead-letters/${message_id}/correct`, {
      body: JSON.stringify(buildOrder("again-0", { currency })),
    });
  await world.job("dead_letters.redrive", {});
  expect(world.copies()).toBe(1);
  for (const currency of ["euro", "dollar"]) await correct(currency);
  await world.runImport();
  expect(await world.receive(world.messaging.deadLetters.url)).toMatchObject([
    { Body: expect.stringContaining("dollar") },
  ]);
  expect(await correct("JPY")).toMatchObject({ outcomes: [{ outcome: "recorded" }] });
  expect([world.copies(), await statuses("open")]).toEqual([0, 0]);
});

test("every route finds a dead letter by the MessageId of its copy", async () => {
  await world.refuse("named", 1);
  const [{ message_id } = { message_id: "" }] = await world.list();
  const [copyId = ""] = await copyIds();
  expect(copyId).not.toBe(message_id);
  const body = expect.stringContaining("named-0");
  expect(await world.get(`/dead-letters/${copyId}`)).toMatchObject({ message_id, body });
  expect(await world.get(`/dead-letters/${copyId}/original`)).toEqual({ body });
  expect(await world.get(`/search/dead-letters?text=${copyId}`)).toMatchObject({
    items: [{ message_id }],
  });
  expect(await world.post("/dead-letters/look", { message_ids: [copyId] })).toMatchObject({
    letters: [{ message_id: copyId, body }],
  });

  const message_ids = [copyId, message_id];
  const job = await world.job("dead_letters.discard", { message_ids });
  expect(job).toMatchObject({ total: 1, outcomes: [{ outcome: "discarded", count: 1 }] });
  expect((await world.get(`/jobs/${job.id}/results`)).items).toMatchObject([
    { message_id: copyId },
  ]);
  for (const [action, outcome] of Object.entries({ restore: "restored", redrive: "came_back" })) {
    const { outcomes } = await world.job(`dead_letters.${action}`, { message_ids: [copyId] });
    expect(outcomes).toMatchObject([{ outcome }]);
  }
  const valid = { body: JSON.stringify(buildOrder("named-0")) };
  expect(await world.post(`/dead-letters/${copyId}/correct`, valid)).toMatchObject({
    outcomes: [{ outcome: "recorded" }],
  });
});

test("the sweeper saves the id of a copy if the consumer has not", async () => {
  world.faults.add({ operation: "PutItem", caller: "consumer", fault: { kind: "refuse" } });
  expect(await world.process("not JSON")).toMatchObject([{ outcome: { kind: "dead-lettered" } }]);
  const path = `GET /dead-letters/${await copyIds()}`;
  expect((await world.ask(path)).status).toBe(404);
  await world.runImport();
  expect((await world.ask(path)).status).toBe(200);
});

test("a copy that the app corrects and redrives with SQS resolves its dead letter", async () => {
  await world.refuse("by-hand", 1);
  await world.redriveWithSqs();
  await world.process();
  expect([world.copies(), await statuses("open")]).toEqual([1, 1]);
  await world.redriveWithSqs((body) => body.replace("yen", "JPY"));
  await world.process();
  expect(await world.list("status=resolved")).toMatchObject([{ event_id: "by-hand-0" }]);
  expect([world.copies(), await statuses("open")]).toEqual([0, 0]);
});

test("a copy that the app has turned into another event leaves its dead letter open", async () => {
  await world.process(buildOrder("first"));
  await world.process(buildProbeBody({ id: "conflict", orderId: "first" }));
  await world.redriveWithSqs(() => JSON.stringify(buildOrder("another")));
  await world.process();
  expect(await world.eventIds()).toEqual(["conflict"]);
});

test("the sweeper resolves a redrive without a label, only if that very event is recorded", async () => {
  const { events, deadLetters } = world.messaging;
  const moved = [
    buildCountedBody("same", "sum", 1),
    buildCountedBody("other", "sum", 1),
    buildOrder("lost"),
  ];
  for (const event of moved) await world.put(events.url, JSON.stringify(event));
  await world.useUpReceives();
  const consumer = world.consumerFunction;
  await world.runImport({ consumer });
  world.time.ahead += 24 * 3_600_000;
  await world.take(deadLetters.url);
  await world.process(buildCountedBody("same", "sum", 1), buildCountedBody("other", "sum", 2));
  expect(await world.runImport({ consumer })).toMatchObject({ open: 2, error: undefined });
  expect(await world.eventIds("status=resolved")).toEqual(["same"]);
  // An event that was still in the event queue is found by the next reading.
  await world.process(buildOrder("lost"));
  world.time.ahead += 16 * 60_000;
  await world.runImport({ consumer });
  expect(await world.eventIds()).toEqual(["other"]);
});

test("if the consumer cannot check such a redrive, the dead letter stays open until a job resolves it", async () => {
  const { events, deadLetters } = world.messaging;
  await world.put(events.url, JSON.stringify(buildOrder("unchecked")));
  await world.useUpReceives();
  await world.runImport();
  await world.take(deadLetters.url);
  await world.process(buildOrder("unchecked"));
  const send = () => Promise.reject(new Error("Denied"));
  const consumer = {
    ...world.consumerFunction,
    lambda: Object.assign(new LambdaClient(), { send }),
  };
  expect(await world.runImport({ consumer })).toMatchObject({ open: 1, error: expect.any(String) });
  expect((await world.get("/overview")).causes).toContainEqual(
    expect.objectContaining({ code: "dead_letters", severity: "warning" }),
  );
  await world.post("/jobs", { action: "dead_letters.redrive", letters: {} });
  await world.process();
  expect(await world.eventIds("status=resolved")).toEqual(["unchecked"]);
});

async function limitSize(QueueUrl: string, bytes: number): Promise<void> {
  const set = (size: number) =>
    world.owner.sqs.send(
      new SetQueueAttributesCommand({ QueueUrl, Attributes: { MaximumMessageSize: String(size) } }),
    );
  await set(bytes);
  onTestFinished(async () => void (await set(1_048_576)));
}

const noise = (length: number) =>
  createHash("shake256", { outputLength: length }).update("seed").digest("base64").slice(0, length);

test.each([
  ["can be compressed", 262_144, "x".repeat(300_000)],
  ["cannot be compressed", 262_144, noise(300_000)],
  ["leaves no room for its error", 1_024, noise(2_000)],
])(
  "a dead letter that exceeds its queue's size and %s is not retried",
  async (name, bytes, text) => {
    await limitSize(world.messaging.deadLetters.url, bytes);
    await world.process(buildOrder(name));
    const id = `${name} ${"i".repeat(900)}`;
    const body = JSON.stringify({ type: "probe", data: { id, orderId: name, noise: text } });
    expect(await world.process(body, "not JSON")).toMatchObject(
      Array(2).fill({ outcome: { kind: "dead-lettered" } }),
    );
    expect(world.copies()).toBe(2);
    // Its copy can still be redriven with SQS.
    await world.rows.delete("Orders", { order_id: name });
    await world.redriveWithSqs();
    await world.process();
    expect(await world.eventIds("status=resolved")).toEqual([id]);
  },
);

test("a redrive fits an event queue that its label would exceed", async () => {
  const body = JSON.stringify(buildOrder("tight", { currency: "yen", noise: noise(2_000) }));
  await limitSize(world.messaging.events.url, Buffer.byteLength(body));
  await world.process(body);
  expect((await world.job("dead_letters.redrive", {})).outcomes).toEqual([
    { outcome: "came_back", detail: "schema_failed", count: 1 },
  ]);
});
