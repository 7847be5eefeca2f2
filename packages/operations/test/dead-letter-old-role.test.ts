import { createHash } from "node:crypto";
import { createErrorResponse } from "@todoke/local/faults/wire";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildMessage, buildOrder, buildProbeBody } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { beforeAll, expect, test } from "vitest";

// A consumer with a role of the app's own, which has the rights that version 0.1 needed.

const world = useWorld(startDeadLetterWorld);

beforeAll(() => {
  world.gateway.onCall(({ phase, caller, service, operation, body }) => {
    const isDenied =
      body.includes("TodokeDeadLetters") && service === "dynamodb"
        ? true
        : operation === "GetTopicAttributes" ||
          (/^(BatchGetItem|GetItem|Query)$/.test(operation) && !body.includes('"Ops"'));
    if (phase !== "request" || caller !== "consumer" || !isDenied) return { kind: "pass" };
    const code = service === "sns" ? "AuthorizationError" : "AccessDeniedException";
    const answer = createErrorResponse(service, { status: 403, code, message: "not authorized" });
    return { kind: "answer", answer };
  });
});

const outcomes = async (...bodies: readonly (string | object)[]) =>
  (await world.process(...bodies)).map(({ outcome }) => outcome.kind);

test("invalid events reach the dead-letter queue, and become one row each from there", async () => {
  const invalid = [
    buildProbeBody({ id: "thrown", breaks: "notify" }),
    [{ type: "a" }, { type: "a" }],
  ];
  expect(await outcomes("not JSON", ...invalid)).toEqual(Array(4).fill("dead-lettered"));
  expect([world.copies(), await world.list()]).toEqual([4, []]);
  const queues = { ...world.context.queues, deadLettersSupplied: true };
  const messages = await world.receive(world.messaging.deadLetters.url);
  for (const _ of [1, 2]) {
    expect(await world.runImport({ queues })).toMatchObject({ open: 4, error: undefined });
    world.time.ahead += 3_600_000;
  }
  expect((await world.list()).map(({ reason }) => reason).toSorted()).toEqual([
    "definition_failed",
    "not_json",
    "unknown_type",
    "unknown_type",
  ]);
  expect(world.copies()).toBe(4);
  expect((await world.ask(`GET /dead-letters/${messages[0]?.MessageId}`)).status).toBe(200);
});

test("the facts of an error reach its row through the queue", async () => {
  await world.process(buildProbeBody({ id: "thrown", breaks: "notify" }));
  await world.runImport();
  const rows = (await world.rows.all("TodokeDeadLetters")).filter(({ sk }) => sk === "row");
  expect(rows).toMatchObject([{ error_facts: { function: "notify()", class: "Error" } }]);
});

test("a redelivery sends a second copy, but there is one row", async () => {
  const record = buildMessage("not JSON");
  for (const _ of [1, 2]) await world.processor.process([record], () => 30_000);
  expect(world.copies()).toBe(2);
  expect(await world.runImport()).toMatchObject({ open: 1 });
});

test("a redelivered event does not wait for the table that its role cannot read", async () => {
  const record = buildMessage(buildOrder("second-receive"), { receiveCount: 2 });
  const { events } = await world.processor.process([record], () => 30_000);
  expect(events).toMatchObject([{ outcome: { kind: "sent" } }]);
});

test("a job gets the results of its redrives", async () => {
  await world.process(buildOrder("taken"));
  await world.process(buildProbeBody({ id: "waits", orderId: "taken" }), "not JSON");
  await world.runImport();
  await world.rows.delete("Orders", { order_id: "taken" });
  const { id } = await world.job("dead_letters.redrive", {});
  await world.runImport();
  expect(await world.get(`/jobs/${id}`)).toMatchObject({
    state: "done",
    outcomes: expect.arrayContaining([
      { outcome: "recorded", count: 1 },
      { outcome: "came_back", detail: "not_json", count: 1 },
    ]),
  });
  expect(await world.list()).toMatchObject([{ reason: "not_json" }]);
  expect([world.copies(), world.messaging.inspect(world.messaging.events).inflight]).toEqual([
    1, 0,
  ]);
});

test("a redrive with SQS resolves its row", async () => {
  await world.refuse("by-hand", 1);
  await world.runImport();
  await world.redriveWithSqs((body) => body.replace("yen", "JPY"));
  expect(await outcomes()).toEqual(["sent"]);
  expect(await world.runImport()).toMatchObject({ open: 0 });
});

test("events that need a look at the inbox or the topic are recorded once", async () => {
  const many = Array.from({ length: 101 }, (_, index) => buildOrder(`many-${index}`));
  await world.put(world.messaging.events.url, JSON.stringify(many));
  // A redelivered batch of this size is looked up first.
  await world.receive(world.messaging.events.url);
  expect(new Set(await outcomes())).toEqual(new Set(["sent"]));
  await world.put(world.messaging.events.url, JSON.stringify(many));
  await world.receive(world.messaging.events.url);
  world.gateway.resetCounts();
  expect(new Set(await outcomes())).toEqual(new Set(["skipped"]));
  // Two requests of 100 keys and one of two. None is a recording.
  expect(world.gateway.counts().TransactWriteItems).toBe(3);
  expect(await outcomes(buildProbeBody({ id: "long", note: "n".repeat(2_000) }))).toEqual(["sent"]);
});

test("a message that fits the queue only without its body is not deleted", async () => {
  const bytes = createHash("shake256", { outputLength: 1_048_576 }).update("seed").digest();
  const body = Buffer.from(bytes.map((byte) => 35 + (byte % 91))).toString();
  expect(await outcomes(body)).toEqual(["given-back"]);
  expect(world.copies()).toBe(0);
});
