import { processBatch } from "@todoke/core/consumer/process";
import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { handleNotification } from "@todoke/core/subscriber/subscriber";
import { jsonAnswer } from "@todoke/local/faults/wire";
import { message, tables } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, test } from "vitest";
import * as z from "zod";

// An outcome is what the functions log, and what a dead letter or a signal stores as its error.

const world = useWorld(() => startWorld({ tables: { ...tables, Inbox: subscriberInbox } }));

const Customer = z.object({ name: z.string(), email: z.string() });
const customer = { name: "田中", email: " Hanako@Example.com" };
const fail = ({ name, email }: z.infer<typeof Customer>): never => {
  throw new Error(`${name}さん has no account for ${email.trim().toLowerCase()}`);
};

async function outcomeOf(changes: object, data: object = customer) {
  const definition = { type: "e", schema: Customer, eventId: () => "e-1", notify: () => ({}) };
  const registry = createRegistry([defineEvent({ ...definition, ...changes })]);
  const records = [message({ type: "e", data })];
  const { events } = await processBatch(records, () => 60_000, { ...world.processor, registry });
  return JSON.stringify(events[0]?.outcome);
}

test.each(["eventId", "load", "write", "notify"])(
  "an error of %s() has neither a short name nor a lower-cased address",
  async (name) => {
    expect(await outcomeOf({ [name]: fail })).toContain("Error: …さん has no account for … (at ");
  },
);

test("a schema's error has no address that is a key", async () => {
  const schema = z.record(z.string(), z.number());
  expect(await outcomeOf({ schema }, { "hanako@example.com": "1" })).toContain(
    '"…: expected a number, got a string"',
  );
});

test("DynamoDB's error has no value that it quotes", async () => {
  const message = "Input collection [田中, 田中] contains duplicates";
  const remove = world.gateway.onCall((call) =>
    call.phase === "request" &&
    call.operation === "TransactWriteItems" &&
    call.body.includes("ProcessedEvents")
      ? { kind: "answer", answer: jsonAnswer(400, { __type: "ValidationException", message }) }
      : { kind: "pass" },
  );
  expect(await outcomeOf({}).finally(remove)).toContain("Input collection […, …] contains");
});

test("a subscriber's error has no value of the notification, but keeps the event id", async () => {
  const inbox = { ...world.host, tableName: "Inbox" };
  const body = { ...customer, event_id: "order-77" };
  const outcome = await handleNotification(
    { eventId: "order-77", eventType: "order.paid", subject: "Sato", body },
    async () => {
      throw new Error(`order-77: 田中 and SATO have no mailbox hanako%40example.com`);
    },
    () => 10_000,
    {
      ...inbox,
      name: "mail",
      recorder: withSql(createRecorder(inbox), { ...inbox, component: "test" }),
    },
  );
  expect({ ...outcome, thrown: undefined }).toEqual({
    kind: "given-back",
    why: "handler_failed",
    error: expect.stringMatching(/^Error: order-77: … and … have no mailbox … \(/),
  });
});
