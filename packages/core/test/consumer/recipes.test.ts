// Messages of common producers (inputs/), with the definitions of the docs where they have one.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { paginateScan } from "@aws-sdk/client-dynamodb";
import { processBatch } from "@todoke/core/consumer/process";
import {
  createRegistry,
  defineEvent,
  type EventDefinition,
  type EventType,
  unlessSuperseded,
} from "@todoke/core/definition/event";
import { toPlain } from "@todoke/core/dynamodb/attribute-value";
import type { QueueRecord } from "@todoke/core/messages/message";
import { buildMessage } from "@todoke/testing/domain";
import { type Consumer, loadRecipes } from "@todoke/testing/page-code";
import { startWorld, type World } from "@todoke/testing/world";
import { Entity } from "electrodb";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import * as z from "zod";

const Billing = {
  fields: { pk: "string", by_yen: "string" },
  primaryIndex: { hashKey: "pk" },
  globalIndexes: { byYen: { hashKey: "by_yen" } },
} as const;

let world: World;
let docs: Consumer;
let time: z.ZodType<string>;
let invoiceSettled: EventType;
beforeAll(async () => {
  const page = await loadRecipes();
  ({ time, invoiceSettled } = page);
  docs = { ...page.options, events: page.events.filter((one) => one !== invoiceSettled) };
  world = await startWorld({ tables: { Billing } });
});
afterEach(() => world.reset());
afterAll(() => world?.stop());

const linesOf = (name: string) =>
  readFileSync(join(import.meta.dirname, `inputs/${name}.jsonl`), "utf8")
    .trimEnd()
    .split("\n");
const input = (name: string, attributes = {}) =>
  linesOf(name).map((line) => buildMessage(line, { attributes }));

/** Delivers one batch. @returns each event's outcome, or its dead letter's reason */
async function deliver(consumer: Consumer, records: readonly QueueRecord[]): Promise<string[]> {
  const registry = createRegistry(consumer.events, consumer);
  const { events: results } = await processBatch(records, () => 60_000, {
    ...world.processor,
    registry,
  });
  return results.map(({ outcome }) =>
    outcome.kind === "dead-lettered" ? outcome.reason : outcome.kind,
  );
}

const only = <Schema extends z.ZodType>(
  definition: Omit<EventDefinition<Schema>, "notify"> & Partial<EventDefinition<Schema>>,
): Consumer => ({
  events: [defineEvent({ notify: () => ({}), ...definition })],
  typeOf: () => definition.type,
});

const published = async () =>
  (await world.published())
    .map(({ body }) => JSON.parse(body))
    .sort((a, b) => (a.event_id < b.event_id ? -1 : 1));
const details = async () => (await world.deadLetters()).map(({ detail }) => detail).join("\n");

async function rowsWith(name: string, value: string, IndexName?: string) {
  const rows = [];
  const pages = paginateScan({ client: world.client("test") }, { TableName: "Billing", IndexName });
  for await (const { Items = [] } of pages) rows.push(...Items.map(toPlain));
  return rows.filter((row) => row[name] === value);
}

test.each([
  [
    "numbers-beyond-2-53",
    [{ order_number: "15793596808644608" }, { order_number: "15793596808644609" }],
  ],
  ["stripe-subscription", [{ event_id: "evt_case0001" }, { event_id: "evt_case0002" }]],
  ["eventbridge-schedule", [{ at: "2026-01-01T00:00:00Z" }, { at: "2026-01-02T00:00:00Z" }]],
  ["eventbridge-scheduler", [{ at: "2026-02-02T15:00:00Z" }, { at: "2026-02-01T15:00:00Z" }]],
  ["beside-data", [{ action: "create" }, { action: "remove" }]],
])("the docs' definition records both events of %s once", async (name, bodies) => {
  expect(await deliver(docs, input(name))).toEqual(["sent", "sent"]);
  expect(await deliver(docs, input(name))).toEqual(["skipped", "skipped"]);
  expect(await published()).toMatchObject(bodies);
});

test.each([
  ["a tick", { "detail-type": "Scheduled Event", resources: ["s"], time: "t", detail: "{}" }],
  [
    "an event",
    { "detail-type": "invoice.paid", detail: { invoiceId: "EB", customerId: "EB", yen: 1 } },
  ],
])("%s that EventBridge delivers under two ids is recorded once", async (_, body) => {
  expect(
    await deliver(
      docs,
      ["1", "2"].map((id) => buildMessage({ ...body, id })),
    ),
  ).toEqual(["sent", "skipped"]);
});

test("CloudEvents have their source in the id, and their data may be base64 or text", async () => {
  const type = "com.example.shipment.left";
  const encoded = {
    specversion: "1.0",
    type,
    source: "/z",
    id: "1",
    data_base64: btoa('{"parcels":7}'),
  };
  await deliver(docs, [...input("cloudevents").slice(0, 2), buildMessage(encoded)]);
  const text = only({ type, schema: z.string(), eventId: (data) => data });
  await deliver(text, input("cloudevents").slice(2));
  expect(await published()).toMatchObject([
    { event_id: "/warehouse/osaka#A-1" },
    { event_id: "/warehouse/osaka#A-2" },
    { shipment: { parcels: 7 } },
    { event_id: "two parcels" },
  ]);
});

test("Shopify's id comes from an attribute, and Square's from the body", async () => {
  const attributes = { "X-Shopify-Webhook-Id": "w-1", "X-Shopify-Topic": "products/update" };
  await deliver(docs, [
    buildMessage({ title: "急須" }, { attributes }),
    buildMessage({ event_id: "sq-1", type: "payment.updated", data: { id: "p" } }),
  ]);
  expect(await published()).toMatchObject([{ event_id: "sq-1" }, { event_id: "w-1" }]);
});

test("a balance is raised once, and a late rename is superseded", async () => {
  expect(await deliver(docs, input("invoices").toSpliced(3, 1))).toEqual(Array(4).fill("sent"));
  await world.rows.expire("INV-1");
  expect(await deliver(docs, input("invoices"))).toEqual([
    "skipped",
    "skipped",
    "skipped",
    "superseded",
    "skipped",
  ]);
  expect(Object.assign({}, ...(await rowsWith("customerId", "C-1")))).toMatchObject({
    yen: 12_800,
    name: "佐藤",
  });
  expect(await published()).toHaveLength(4);
});

test("a difference outside data is a dead letter only if the definition reads it", async () => {
  const app = only({
    type: "Comment",
    schema: z.object({ id: z.string() }),
    eventId: ({ id }) => id,
    notify: (_, { message }) => ({ body: { action: message.body.action } }),
  });
  expect(await deliver(app, input("beside-data"))).toEqual(["sent", "payload_mismatch"]);
  // First by the inbox row, then by the receipt.
  for (let round = 0; round < 2; round++) {
    expect(await deliver(app, input("beside-data").slice(1))).toEqual(["payload_mismatch"]);
    expect(await deliver(app, input("beside-data-retry").slice(1))).toEqual(["skipped"]);
    await world.rows.expire("c-0001");
  }
});

test("LINE's redelivery is a dead letter that names identity, and a duplicate with it", async () => {
  const plain = only({ type: "line", schema: z.object({}), eventId: () => "line" });
  expect(await deliver(plain, input("line-redelivery"))).toEqual(["sent", "payload_mismatch"]);
  expect(await details()).toContain("identity");
  const signed = input("line-redelivery", { "x-line-signature": "c2ln" });
  expect(await deliver(docs, signed)).toEqual(["sent", "skipped"]);
});

test("a payload with its own type field needs overrideType, and the dead letter says so", async () => {
  const app = only({
    type: "product.updated",
    schema: z.object({ id: z.int() }),
    eventId: ({ id }) => id,
  });
  const products = () => input("business-type", { "x-wc-webhook-topic": "product.updated" });
  expect(await deliver(app, products())).toEqual(["unknown_type", "unknown_type"]);
  expect(await details()).toMatch(/"simple" is not registered.*overrideType/);
  expect(await deliver({ ...docs, ...app }, products())).toEqual(["sent", "sent"]);
});

test("the advice for an unregistered type names another component before ignore", async () => {
  await deliver(docs, input("type-told-by-typeof", { "X-GitHub-Event": "star" }));
  expect(await details()).toMatch(/If it is for another component.*`to`.*ignore only if/);
});

test("an unregistered type from typeOf is named", async () => {
  await deliver(
    docs,
    input("type-told-by-typeof", { "X-GitHub-Event": "installation_repositories" }),
  );
  expect(await details()).toContain('"installation_repositories" is not registered');
});

test("test messages are ignored, and SNS's confirmation shows its link", async () => {
  const ping = buildMessage({ zen: "z" }, { attributes: { "X-GitHub-Event": "ping" } });
  const records = [ping, ...input("greetings")];
  expect(await deliver(docs, records)).toEqual(["ignored", "ignored", "unknown_type"]);
  expect(await details()).toMatch(/open the link.*https:\/\/sns.example\/\?Action=Confirm.*0000$/);
});

test("the docs' time accepts CloudWatch's offset", async () => {
  const schema = z.object({ StateChangeTime: time });
  await deliver(
    only({ type: "alarm", schema, eventId: (one) => one.StateChangeTime }),
    input("alarm-time"),
  );
  expect(await published()).toMatchObject([{ event_id: "2026-02-01T00:43:27.123000000Z" }]);
});

test("an event with a long subject is recorded, and the subject is shortened", async () => {
  const app = only({
    type: "issues",
    schema: z.object({ issue: z.object({ id: z.int(), title: z.string() }) }),
    eventId: ({ issue }) => `issue/${issue.id}`,
    notify: ({ issue }) => ({ subject: `opened: ${issue.title}` }),
  });
  expect(await deliver(app, input("long-subject"))).toEqual(["sent", "sent"]);
  expect(await world.rows.inbox("issue/2")).toMatchObject({
    notification: { subject: expect.stringMatching(/^opened: An order .* in landscape,…$/) },
  });
});

const mail = only({
  type: "mail",
  schema: z.object({ sg_event_id: z.string() }),
  eventId: (one) => one.sg_event_id,
});

test("each element of an array is an event", async () => {
  expect(await deliver(mail, input("several-in-one"))).toEqual(["sent", "sent"]);
});

test("one invalid event of 1,001 blocks no other, and a redelivery repeats none", async () => {
  const body = [{}, ...Array.from({ length: 1_000 }, (_, n) => ({ sg_event_id: `m-${n}` }))];
  const all = (outcome: string) => ["schema_failed", ...Array(1_000).fill(outcome)];
  expect(await deliver(mail, [buildMessage(body)])).toEqual(all("sent"));
  expect(await world.deadLetters()).toMatchObject([{ body: "[{}]" }]);
  expect(await deliver(mail, [buildMessage(body, { receiveCount: 2 })])).toEqual(all("skipped"));
  expect(world.gateway.counts().PublishBatch).toBe(100);
});

test("a message group on a standard queue is passed on to the notification", async () => {
  const groups: unknown[] = [];
  world.gateway.onCall(({ phase, operation, parsed }) => {
    const groupOf = (entry: number) =>
      parsed[`PublishBatchRequestEntries.member.${entry}.MessageGroupId`];
    if (phase === "request" && operation === "PublishBatch") groups.push(groupOf(1), groupOf(2));
    return { kind: "pass" };
  });
  const record = buildMessage({ sg_event_id: "grouped" });
  const grouped = { ...record, attributes: { ...record.attributes, MessageGroupId: "tenant-1" } };
  expect(await deliver(mail, [grouped, buildMessage({ sg_event_id: "single" })])).toEqual([
    "sent",
    "sent",
  ]);
  expect(groups).toEqual(["tenant-1", undefined]);
});

const model = { service: "billing", entity: "total", version: "1" };
const attributes = { id: { type: "string", required: true }, yen: { type: "number" } } as const;
const byId = { pk: { field: "pk", composite: ["id"] } } as const;
const Total = new Entity({ model, attributes, indexes: { byId } }, { table: "Billing" });

test("eight older versions of a row are superseded", async () => {
  const app = only({
    type: "ECS Task State Change",
    schema: z.object({ version: z.int() }),
    eventId: (_, { id }) => id,
    write: ({ version }) => [
      unlessSuperseded(
        Total.put({ id: "task", yen: version }).where(
          ({ yen }, { notExists, lt }) => `${notExists(yen)} OR ${lt(yen, version)}`,
        ),
      ),
    ],
  });
  expect(await deliver(app, input("superseded-copies"))).toEqual([
    "sent",
    ...Array(8).fill("superseded"),
  ]);
});

describe("docs/changing-events.md", () => {
  const base = z.object({ id: z.string(), yen: z.int() });
  type Definition = EventDefinition<z.ZodType<{ id: string }>>;
  const version = (change: Partial<Definition> = {}) =>
    only({
      type: "paid",
      schema: base,
      eventId: ({ id }) => id,
      write: ({ id }) => [Total.update({ id }).add({ yen: 5 })],
      ...change,
    });
  const paid = (id: string) => buildMessage({ type: "paid", shop: "s", data: { id, yen: 5 } });

  test.each<[string, Partial<Definition>, string, string]>([
    ["add a default", { schema: base.extend({ tax: z.int().default(0) }) }, "skipped", "sent"],
    ["add a required field", { schema: base.extend({ tax: z.int() }) }, "skipped", "schema_failed"],
    ["remove a field", { schema: base.omit({ yen: true }) }, "skipped", "sent"],
    [
      "remove a strict field",
      { schema: z.strictObject({ id: z.string() }) },
      "skipped",
      "schema_failed",
    ],
    ["read more", { notify: (_, { message }) => ({ body: message.body }) }, "skipped", "sent"],
    ["rename without alias", { type: "settled" }, "unknown_type", "unknown_type"],
    ["add identity", { identity: () => 1 }, "skipped", "sent"],
    ["change eventId", { eventId: ({ id }) => `new/${id}` }, "sent", "sent"],
  ])("%s", async (id, change, resent, waiting) => {
    await deliver(version(), [paid(id)]);
    await deliver({ events: [] }, [paid(`${id}, dead`)]);
    const redriven = (await world.deadLetters()).map(({ body }) => buildMessage(body));
    const records = [paid(id), paid(`${id}, waiting`), ...redriven];
    expect(await deliver(version(change), records)).toEqual([resent, waiting, waiting]);
    expect(await rowsWith("id", id)).toMatchObject([{ yen: resent === "sent" ? 10 : 5 }]);
  });

  test("rename a field and the type: a pending event keeps its notification", async () => {
    const invoice = (type: string, invoiceId: string, field: string) =>
      buildMessage({ type, data: { invoiceId, customerId: "renamed", [field]: 5 } });
    const first = invoice("invoice.paid", "N-1", "yen");
    world.faults.add({ service: "sns", fault: { kind: "refuse" } });
    expect(await deliver(docs, [first])).toEqual(["left-pending"]);
    await world.reset();
    const records = [
      first,
      invoice("invoice.paid", "N-2", "yen"),
      invoice("invoice.settled", "N-3", "amount"),
    ];
    expect(await deliver({ events: [invoiceSettled] }, records)).toEqual([
      "published-only",
      "sent",
      "sent",
    ]);
    const types = ["invoice.paid", "invoice.settled", "invoice.settled"];
    expect((await published()).map((body) => body.event_type)).toEqual(types);
    expect(world.asked.map((entry) => entry.attributes.event_type)).toEqual(types);
    expect(await rowsWith("customerId", "renamed")).toMatchObject([{ yen: 15 }]);
  });

  test("add an index: only new events are in it", async () => {
    const byYen = { index: "byYen", pk: { field: "by_yen", composite: ["yen"] } } as const;
    const Indexed = new Entity(
      { model, attributes, indexes: { byId, byYen } },
      { table: "Billing" },
    );
    await deliver(version(), [paid("old")]);
    const indexed = version({ write: ({ id }) => [Indexed.put({ id, yen: 5 })] });
    expect(await deliver(indexed, [paid("old"), paid("new")])).toEqual(["skipped", "sent"]);
    expect(await rowsWith("id", "old", "byYen")).toHaveLength(0);
    expect(await rowsWith("id", "new", "byYen")).toHaveLength(1);
  });
});
