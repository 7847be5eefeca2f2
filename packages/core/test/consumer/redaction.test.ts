import { GiveUp, RetryAfter, WriteRefused } from "@todoke/core/base/errors";
import { dryRun } from "@todoke/core/consumer/dry-run";
import { processBatch } from "@todoke/core/consumer/process";
import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { handleNotification, type SubscriberContext } from "@todoke/core/subscriber/subscriber";
import { createJsonResponse } from "@todoke/local/faults/wire";
import { buildMessage, tables } from "@todoke/testing/domain";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { describe, expect, test } from "vitest";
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
  const records = [buildMessage({ type: "e", data })];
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
      ? {
          kind: "answer",
          answer: createJsonResponse(400, { __type: "ValidationException", message }),
        }
      : { kind: "pass" },
  );
  expect(await outcomeOf({}).finally(remove)).toContain("Input collection […, …] contains");
});

describe("a planted secret", () => {
  const secret = "Zebulon";
  // The other values are words of Todoke's own sentences.
  const data = { secret, words: ["row", "table", "DynamoDB", "Date", "attribute", "levels"] };
  const put = (Item: object) => ({
    Put: { TableName: "Orders", Item: { order_id: "1", ...Item } },
  });
  const nested = (depth: number): object => (depth === 0 ? {} : { a: nested(depth - 1) });
  const throws = (error: Error) => () => {
    throw error;
  };
  const registryOf = (changes: object) =>
    createRegistry([
      defineEvent({ type: "e", schema: z.any(), eventId: () => "planted", ...changes }),
    ]);

  /** @returns the details that are logged, after it has checked all that is stored */
  async function refuse(changes: object, body: string | object, options = {}) {
    const record = createQueueRecord(body, { messageId: crypto.randomUUID(), ...options });
    const registry = registryOf(changes);
    const { events } = await processBatch([record], () => 60_000, { ...world.processor, registry });
    const rows = await world.rows.all("TodokeDeadLetters");
    const stored = rows.map(({ detail, error, history }) => [detail, error, history]);
    const copies = (await world.deadLetters()).map(({ detail }) => detail);
    expect(JSON.stringify([stored, copies])).not.toMatch(/zebulon/i);
    return events.map(({ outcome }) =>
      "detail" in outcome
        ? `${outcome.reason}: ${outcome.detail}`
        : "error" in outcome && outcome.error,
    );
  }

  /** Lets DynamoDB refuse an operation on the app's table with a text that quotes the secret. */
  const quotedBy = (operation: string) =>
    world.gateway.onCall((call) => {
      const error = { __type: "ValidationException", message: `Invalid value ${secret}` };
      return call.phase === "request" &&
        call.operation === operation &&
        call.body.includes('"Orders"')
        ? { kind: "answer", answer: createJsonResponse(400, error) }
        : { kind: "pass" };
    });

  const twice = put({ order_id: `guest#${secret.toLowerCase()}` });
  test.each<[string, object, string]>([
    [
      "the key of a row that is written twice",
      { write: () => [twice, twice] },
      'definition_failed: The event writes one row twice: table Orders, order_id "guest#…". DynamoDB refuses that',
    ],
    [
      "the same after load()",
      { load: () => 1, write: () => [twice, twice] },
      'definition_failed: The event writes one row twice: table Orders, order_id "guest#…". DynamoDB refuses that',
    ],
    [
      "the place of a value that DynamoDB cannot store",
      { write: () => [put({ guests: { [secret]: new Date() } })] },
      "definition_failed: write() failed: Orders.guests.… is a Date; store",
    ],
    [
      "the place of a value that is nested too deeply",
      { write: () => [put({ [secret]: nested(40) })] },
      "write_refused: write() failed: Orders.… is nested deeper than DynamoDB's 32 levels",
    ],
    [
      "the app's own WriteRefused",
      { write: throws(new WriteRefused(`${secret} is banned`)) },
      "write_refused: write() failed: WriteRefused: … is banned",
    ],
    [
      "GiveUp",
      { load: throws(new GiveUp(`${secret} is banned`)) },
      "given_up: load() failed: GiveUp: … is banned",
    ],
    [
      "a schema's message",
      { schema: z.any().refine(() => false, `${secret} is banned`) },
      "schema_failed: the payload: … is banned",
    ],
    [
      "the name of a notification's attribute",
      { notify: () => ({ attributes: { [`to ${secret}`]: "yes" } }) },
      'notification_refused: The message attribute "to …" has a name that SNS refuses',
    ],
    [
      "DynamoDB's answer to get()",
      {
        load: (_: unknown, { get }: { get: (...given: unknown[]) => unknown }) =>
          get("Orders", { order_id: secret }, z.any()),
      },
      "definition_failed: load() failed: DynamoDB refuses the key of a get() on Orders. ValidationException: Invalid value …",
    ],
  ])("is not logged, stored or returned by a dry run: %s", async (_, changes, expected) => {
    const remove = quotedBy("BatchGetItem");
    const body = JSON.stringify({ type: "e", data });
    const consumer = { ...world.processor, registry: registryOf(changes) };
    const request = { todokeDryRun: { body, messageAttributes: {} } };
    const [logged, { events }] = await Promise.all([
      refuse(changes, body),
      dryRun(request, () => 60_000, consumer),
    ]).finally(remove);
    const returned = events?.map((one) => "detail" in one && `${one.reason}: ${one.detail}`);
    expect(logged).toEqual([expect.stringContaining(expected)]);
    expect(returned).toEqual(logged);
  });

  test.each<[string, object]>([
    ["a Map in a notification", { notify: () => ({ body: { [secret]: new Map([[1, 2]]) } }) }],
    ["a Map in a row", { write: () => [put({ g: { [secret]: new Map([[{}, 2]]) } })] }],
    ["a promise in a row", { write: () => [put({ g: { [secret]: Promise.resolve() } })] }],
    ["NaN in a row", { write: () => [put({ g: { [secret]: Number.NaN } })] }],
    ["an attribute's value", { notify: () => ({ attributes: { [secret]: {} } }) }],
  ])("as a key, it is not in the refusal of %s", async (_, changes) => {
    await world.rows.clear("TodokeDeadLetters", "ProcessedEvents");
    expect(String(await refuse(changes, { type: "e", data }))).not.toContain(secret);
  });

  const records = [{ eventSource: "e" }, { eventSource: "e", secret }];
  const base64 = Buffer.from(JSON.stringify(data)).toString("base64");
  test.each<[string, object, object?]>([
    ["an element of an array", [{ type: "e", data }]],
    ["a field outside the payload", { type: "e", data: {}, secret }],
    ["an attribute", { type: "e", data: {} }, { attributes: { secret } }],
    ["an encoded payload", { type: "e", specversion: "1.0", data_base64: base64 }],
    ["another one of its Records", { Records: records }],
  ])("is not in DynamoDB's answer if it was in %s", async (_, body, options) => {
    const remove = quotedBy("TransactWriteItems");
    const [first] = await refuse({ write: () => [put({})] }, body, options).finally(remove);
    expect(first).toBe("write_refused: ValidationException: Invalid value … (table Orders)");
  });

  test("is not in an error after the app has taken it out of the payload", async () => {
    const write = (payload: { secret?: string }) => {
      delete payload.secret;
      throw new Error(`${secret} is banned`);
    };
    expect(await refuse({ write }, { type: "e", data })).toEqual([
      expect.stringContaining("Error: … is banned"),
    ]);
  });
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

test("a subscriber's error has no key of a row that once() got twice", async () => {
  const inbox = { ...world.host, tableName: "Inbox" };
  const put = { Put: { TableName: "Orders", Item: { order_id: "guest#hanako@example.com" } } };
  const outcome = await handleNotification(
    { eventId: "order-78", eventType: "order.paid", subject: undefined, body: customer },
    (_, { once }) => once([put, put]),
    () => 10_000,
    {
      ...inbox,
      name: "mail",
      recorder: withSql(createRecorder(inbox), { ...inbox, component: "test" }),
    },
  );
  expect(outcome).toMatchObject({ error: expect.stringContaining('order_id "guest#…"') });
});

describe("Todoke's own words stay", () => {
  const born = "1990-04-01T00:00:00.000Z";
  const body = { born, words: ["of", "pause", "Retry", "Refused", "row", "function", 120, "Sato"] };
  const throws = (error: Error) => () => Promise.reject(error);
  const check = {
    TableName: "Orders",
    Key: { order_id: "none" },
    ConditionExpression: "attribute_exists(order_id)",
  };
  const put = { Put: { TableName: "Orders", Item: { order_id: "Sato" } } };

  test("in load()", async () => {
    expect(await outcomeOf({ schema: z.any(), load: throws(new RetryAfter(120)) }, body)).toContain(
      "load() failed: RetryAfter: The app asks for a pause of 120 s (at ",
    );
  });

  test.each<[string, (context: SubscriberContext) => Promise<unknown>]>([
    ["RetryAfter: The app asks for a pause of 120 s (", throws(new RetryAfter(120))],
    ["RetryAfter: The app asks for a pause until … (", throws(new RetryAfter(new Date(born)))],
    ["RetryAfter: For … (", throws(Object.assign(new RetryAfter(1), { message: "For Sato" }))],
    ["…: The app asks", throws(Object.assign(new RetryAfter(1), { name: "Sato" }))],
    ["WriteRefused: The row of Orders that", ({ once }) => once([{ ConditionCheck: check }])],
    [
      'WriteRefused: The event writes one row twice: table Orders, order_id "…"',
      ({ once }) => once([put, put]),
    ],
    ["DefinitionFault: remember() got no function.", ({ remember }) => remember(Object(1))],
    // As `once` wraps the refusal of a SQL function.
    ["WriteRefused: … is banned", throws(new WriteRefused("WriteRefused: Sato is banned"))],
    ["Error: Not for sale", throws(new Error("Not for sale"))],
  ])("in a subscriber: %s", async (start, handler) => {
    const inbox = { ...world.host, tableName: "Inbox" };
    const outcome = await handleNotification(
      { eventId: crypto.randomUUID(), eventType: "paid", subject: "Refund for Tanaka", body },
      (_, context) => handler(context),
      () => 10_000,
      { ...inbox, name: "mail", recorder: withSql(createRecorder(inbox), inbox) },
    );
    expect(Object(outcome).error.slice(0, start.length)).toBe(start);
  });
});
