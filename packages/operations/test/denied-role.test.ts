import { createErrorResponse } from "@todoke/local/faults/wire";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildMessage, buildOrder, buildProbeBody } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";

// The consumer has a role of the app's own, which lacks a permission.

const world = useWorld(startDeadLetterWorld);

const MESSAGE = "User: consumer is not authorized";
const DENIED = {
  kind: "given-back",
  error: expect.stringContaining(`AccessDeniedException: ${MESSAGE}`),
};

/** @returns the function that grants the permission */
function deny(table: string, operations = /./) {
  const allow = world.gateway.onCall(({ phase, caller, operation, body }) => {
    const isDenied = caller === "consumer" && operations.test(operation) && body.includes(table);
    if (phase !== "request" || !isDenied) return { kind: "pass" };
    const error = { status: 400, code: "AccessDeniedException", message: MESSAGE };
    return { kind: "answer", answer: createErrorResponse("dynamodb", error) };
  });
  onTestFinished(() => void allow());
  return allow;
}

async function deliver(record: ReturnType<typeof buildMessage>, receiveCount: number) {
  const attributes = { ...record.attributes, ApproximateReceiveCount: String(receiveCount) };
  const result = await world.processor.process([{ ...record, attributes }], () => 30_000);
  const isKept = result.failedMessageIds.includes(record.messageId);
  return { isKept, outcomes: result.events.map(({ outcome }) => outcome) };
}

test("an invalid event stays in the queue until its dead letter can be stored", async () => {
  const record = buildMessage("not JSON");
  const allow = deny("TodokeDeadLetters");
  expect(await deliver(record, 1)).toMatchObject({ isKept: true, outcomes: [DENIED] });
  expect([world.copies(), await world.list()]).toEqual([0, []]);

  allow();
  expect(await deliver(record, 2)).toMatchObject({ isKept: false });
  expect([world.copies(), await world.list()]).toMatchObject([1, [{ reason: "not_json" }]]);
});

test("a redelivered event is retried if its dead letter cannot be looked up", async () => {
  const record = buildMessage(buildOrder("O-1"));
  const allow = deny("TodokeDeadLetters");
  expect(await deliver(record, 2)).toMatchObject({ isKept: true, outcomes: [DENIED] });
  expect(await world.rows.all("ProcessedEvents")).toEqual([]);

  allow();
  expect(await deliver(record, 3)).toMatchObject({ isKept: false, outcomes: [{ kind: "sent" }] });
});

test("a redrive stays in the queue until it can resolve its dead letter", async () => {
  await world.process(buildOrder("taken"));
  await world.process(buildProbeBody({ id: "waits", orderId: "taken" }));
  await world.rows.delete("Orders", { order_id: "taken" });
  const [copy] = await world.take(world.messaging.deadLetters.url);
  const stringValue = copy?.MessageAttributes?.letter?.StringValue ?? "";
  const messageAttributes = { letter: { dataType: "String", stringValue } };
  const record = { ...buildMessage(copy?.Body ?? ""), messageAttributes };

  const allow = deny("TodokeDeadLetters");
  expect(await deliver(record, 1)).toMatchObject({ isKept: true });
  expect(await deliver(record, 2)).toMatchObject({ isKept: true, outcomes: [DENIED] });
  expect(await world.eventIds()).toEqual(["waits"]);

  allow();
  expect(await deliver(record, 3)).toMatchObject({ isKept: false });
  expect(await world.eventIds()).toEqual([]);
});

test("a large redelivered message is retried if the inbox cannot be read", async () => {
  const orders = Array.from({ length: 101 }, (_, index) => buildOrder(`many-${index}`));
  const record = buildMessage(JSON.stringify(orders));
  const allow = deny("ProcessedEvents", /BatchGetItem/);
  expect(await deliver(record, 2)).toMatchObject({
    isKept: true,
    outcomes: Array(101).fill(DENIED),
  });

  allow();
  expect(await deliver(record, 3)).toMatchObject({
    isKept: false,
    outcomes: Array(101).fill({ kind: "sent" }),
  });
});

test("a queued copy with store_in becomes a dead letter with the facts of its error", async () => {
  const error_facts = { function: "notify()", class: "Error" };
  const letter = JSON.stringify({
    source_message_id: "m",
    message_id: "m",
    store_in: "TodokeDeadLetters",
    error_facts: JSON.stringify(error_facts),
  });
  const attributes = { letter, reason: "definition_failed", detail: "notify() has thrown" };
  await world.put(world.messaging.deadLetters.url, JSON.stringify(buildOrder("O-1")), attributes);
  expect(await world.runImport()).toMatchObject({ open: 1, error: undefined });
  const rows = (await world.rows.all("TodokeDeadLetters")).filter(({ sk }) => sk === "row");
  expect(rows).toMatchObject([{ message_id: "m", reason: "definition_failed", error_facts }]);
});
