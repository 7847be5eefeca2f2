// Each recipe of the docs, from the page's own text, with the messages that could make it lose an event.
import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { gzipSync } from "node:zlib";
import { type BusinessWrite, defineEvent } from "@todoke/core";
import { type Consumer, loadRecipes } from "@todoke/testing/page-code";
import { describe, expect, test } from "vitest";
import * as z from "zod";
import { type TestMessage, tryConsumer } from "../src/try/try-event.ts";

const page = await loadRecipes();
const docs: Consumer = {
  ...page.options,
  events: page.events.filter((one) => one !== page.invoiceSettled),
};

/** @returns the rows, and each event's outcome or the reason of its dead letter */
async function deliver(
  messages: readonly TestMessage[],
  consumer = docs,
  given: readonly BusinessWrite[] = [],
) {
  const { events, rows, warnings } = await tryConsumer(consumer, messages, { rows: given });
  expect(warnings).toEqual([]);
  return {
    rows,
    events,
    outcomes: events.map((one) => (one.outcome === "refused" ? one.reason : one.outcome)),
  };
}

const at = "2026-03-01T09:00:00Z";
const plain = (type: string, data: object, beside = {}): TestMessage => ({
  body: { type, ...beside, data },
});
const bridged = (type: string, detail: object, beside = {}): TestMessage => ({
  body: { "detail-type": type, ...beside, detail },
});
const fromSns = (body: object, fields: object): TestMessage => ({
  body: { Type: "Notification", TopicArn: "arn:cache", Message: JSON.stringify(body), ...fields },
});
const toBase64 = (text: string) => Buffer.from(text).toString("base64");
const fromNServiceBus = (id: unknown, json: string): TestMessage => ({
  body: {
    Headers: {
      "NServiceBus.MessageId": id,
      "NServiceBus.EnclosedMessageTypes": "Sales.OrderBilled, Sales, Version=1.0.0.0;Sales.IEvent",
    },
    Body: toBase64(json),
    S3BodyKey: null,
  },
});
function fromCelery(id: unknown, keywords: string, retries = 0): TestMessage {
  const body = toBase64(`[[], ${keywords}, {"callbacks": null, "chain": null}]`);
  const headers = { lang: "py", task: "shop.ship_order", id, retries };
  return { body: toBase64(JSON.stringify({ body, headers })) };
}
const attribute = (name: string, value: unknown) =>
  typeof value === "string" ? { [name]: value } : {};
const invoice = (invoiceId: string) => ({ invoiceId, customerId: "C", yen: 70 });

type Values = Readonly<Record<string, unknown>>;
interface Producer {
  /** The consumer options of its recipe, if it has its own. */
  readonly options?: `${string}Options`;
  /** Rows that the event needs. */
  readonly rows?: readonly BusinessWrite[];
  /** The values that the id is made of. */
  readonly key: Values;
  /** Users have stored receipts under this id, so a recipe must keep it. */
  readonly id: string;
  /** `n` is content that is not in the id. */
  readonly send: (key: Values, n: number) => TestMessage;
}

const producers = {
  "invoice.paid": {
    key: { invoiceId: "I" },
    id: "I",
    send: (key, yen) => plain("invoice.paid", { ...key, customerId: "C", yen }),
  },
  "invoice.refunded": {
    key: { refundId: "R" },
    id: "refund/R",
    send: (key, yen) => plain("invoice.refunded", { ...key, customerId: "C", yen }),
  },
  "invoice.credited": {
    rows: ["I", "other"].map((invoiceId) =>
      page.Invoice.put({ invoiceId, eventId: invoiceId, yen: 9 }),
    ),
    key: { invoiceId: "I" },
    id: "credited/I",
    send: (key, yen) => plain("invoice.credited", { ...key, customerId: "C", yen }),
  },
  "deposit.made": {
    key: { depositId: "D" },
    id: "D",
    send: (key, yen) => plain("deposit.made", { ...key, customerId: "C", yen }),
  },
  "invoice.settled": {
    key: { invoiceId: "I" },
    id: "I",
    send: (key, amount) => plain("invoice.settled", { ...key, customerId: "C", amount }),
  },
  "customer.renamed": {
    key: { renameId: "R" },
    id: "R",
    send: (key, n) =>
      plain("customer.renamed", { customerId: "C", name: `N${n}`, renamedAt: at, ...key }),
  },
  "customer.subscription.updated": {
    key: { id: "evt" },
    id: "evt",
    send: (key, n) =>
      plain("customer.subscription.updated", { object: { id: "s", status: `${n}` } }, key),
  },
  "payment.updated": {
    key: { event_id: "sq" },
    id: "sq",
    send: (key, n) => plain("payment.updated", { id: `p${n}` }, key),
  },
  "com.example.shipment.left": {
    key: { source: "/kobe", id: "7" },
    id: "/kobe#7",
    send: (key, parcels) =>
      plain("com.example.shipment.left", { parcels }, { specversion: "1.0", ...key }),
  },
  "products/update": {
    key: { id: "w" },
    id: "w",
    send: ({ id }, n) => ({
      body: { title: `T${n}` },
      attributes: {
        "X-Shopify-Topic": "products/update",
        ...attribute("X-Shopify-Webhook-Id", id),
      },
    }),
  },
  Comment: {
    key: { action: "update", id: "c", createdAt: at },
    id: `update/c/${at}`,
    send: ({ id, ...beside }, n) => plain("Comment", { id, n }, beside),
  },
  "sale.closed": {
    key: { shop: "kobe", saleId: "7" },
    id: "sale/kobe/7",
    send: ({ shop, saleId }, yen) => ({
      ...plain("sale.closed", { saleId, yen }),
      attributes: attribute("shop", shop),
    }),
  },
  "cache.failedOver": {
    key: { MessageId: "M" },
    id: "M",
    send: (key, n) =>
      fromSns({ type: "cache.failedOver", "ElastiCache:FailoverComplete": `node-${n}` }, key),
  },
  "s3.ObjectTagging": {
    key: { name: "b", key: "k", eventTime: at },
    id: `s3://b/k#e#ObjectTagging:Put#${at}`,
    send: ({ name, key, eventTime }, size) => ({
      body: {
        Records: [
          {
            eventName: "ObjectTagging:Put",
            eventTime,
            s3: { bucket: { name }, object: { key, eTag: "e", size } },
          },
        ],
      },
    }),
  },
  "Scheduled Event": {
    key: { arn: "arn", time: at },
    id: `arn#${at}`,
    send: ({ arn, time }, n) =>
      bridged("Scheduled Event", { n }, { resources: arn === undefined ? [] : [arn], time }),
  },
  "refund.issued": {
    key: { refundId: "F" },
    id: "F",
    send: ({ refundId, metadata = {} }, yen) =>
      bridged("refund.issued", { metadata, properties: { refundId, yen } }),
  },
  message: {
    key: { webhookEventId: "L" },
    id: "L",
    send: (key, n) => ({
      body: { events: [{ type: "message", ...key, message: { id: "m", text: `${n}` } }] },
      attributes: { "x-line-signature": "c2ln" },
    }),
  },
  "Sales.OrderBilled": {
    options: "nServiceBusOptions",
    key: { id: "N" },
    id: "N",
    send: ({ id }, n) => fromNServiceBus(id, `{"OrderId":"O-${n}"}`),
  },
  "shop.ship_order": {
    options: "celeryOptions",
    key: { id: "T" },
    id: "T",
    send: ({ id }, n) => fromCelery(id, `{"order_id": "O-${n}"}`),
  },
  "order.paid": {
    key: { orderNumber: 12 },
    id: "12",
    send: (key, n) => plain("order.paid", { ...key, n }),
  },
  "points.earned": {
    key: { grantId: "G" },
    id: "G",
    send: (key, n) =>
      plain("points.earned", { orderId: "O", earnedAt: "2030-04-01T09:00:00+09:00", n, ...key }),
  },
} satisfies Record<string, Producer>;

test("every definition of the docs has a producer here", () => {
  expect(Object.keys(producers).sort()).toEqual(page.events.map(({ type }) => type).sort());
});

describe.each(Object.entries<Producer>(producers))(
  "%s",
  (type, { key, id, send, rows, options }) => {
    const consumer = {
      ...(options ? page[options] : docs),
      events: page.events.filter((one) => one.type === type),
    };
    const withEachPart = (value: unknown) =>
      Object.keys(key).map((name) => send({ ...key, [name]: value }, 1));
    // Without its id, a framework's envelope is not recognised, so the event has no type.
    const reasons = ["schema_failed", "invalid_event_id", ...(options ? ["unknown_type"] : [])];
    const refused = expect.toBeOneOf(reasons);

    test("an event that lacks a part of its id is a dead letter", async () => {
      const messages = [undefined, null, ""].flatMap(withEachPart);
      expect(await deliver(messages, consumer)).toMatchObject({
        outcomes: messages.map(() => refused),
        rows: [],
      });
    });

    test("in a tie, only the same id with the same content is a duplicate", async () => {
      const others = withEachPart("other");
      const { events, outcomes } = await deliver(
        [send(key, 1), send(key, 1), send(key, 2), ...others],
        consumer,
        rows,
      );
      expect(outcomes).toEqual([
        "recorded",
        "duplicate",
        "payload_mismatch",
        ...others.map(() => "recorded"),
      ]);
      expect(events[0]).toMatchObject({ eventId: id });
    });

    test("another producer's event with this type or this id is a dead letter", async () => {
      const other = defineEvent({
        type: "other",
        schema: z.object({}),
        eventId: () => id,
        notify: () => ({}),
      });
      const messages = [plain(type, { serial: 1 }), plain("other", {}), send(key, 1)];
      const { outcomes } = await deliver(messages, {
        ...consumer,
        events: [...consumer.events, other],
      });
      expect(outcomes).toEqual([refused, "recorded", "payload_mismatch"]);
    });
  },
);

test.each(Object.entries(page).filter(([name]) => /options$/i.test(name)))(
  "%s leaves other producers' events alone",
  async (_, options) => {
    const { outcomes } = await deliver(
      [
        { body: { type: "invoice.paid", ...invoice("1"), events: [], destination: "Kobe" } },
        {
          body: { ...invoice("2"), events: [{ step: 1 }], training: true },
          attributes: { event_type: "invoice.paid" },
        },
        { body: { events: [] } },
        plain("ping", { vehicle: 4 }),
        { body: "type=invoice.paid" },
      ],
      { ...options, events: docs.events },
    );
    expect(outcomes).toEqual(["recorded", "recorded", "unknown_type", "unknown_type", "not_json"]);
  },
);

test("of two renames at one time the last one stays, also after a duplicate and an older one", async () => {
  const { send } = producers["customer.renamed"];
  const first = send({ renameId: "b" }, 1);
  const older = send({ renameId: "c", renamedAt: "2026-03-01T17:59:59+09:00" }, 3);
  expect(await deliver([first, send({ renameId: "a" }, 2), first, older])).toMatchObject({
    outcomes: ["recorded", "recorded", "duplicate", "superseded"],
    rows: [{ name: "N2" }],
  });
});

test("SNS's subject gives the type only on its topic, and two equal notices are two events", async () => {
  const notice = (MessageId: string) =>
    fromSns({ "ElastiCache:FailoverComplete": "node" }, { MessageId, Timestamp: at });
  const paid = (TopicArn: string) => fromSns(invoice("I"), { TopicArn, Subject: "invoice.paid" });
  const { outcomes, events } = await deliver(
    [notice("1"), notice("2"), notice("1"), paid("arn:cache"), paid("arn:likes")],
    { ...page.snsOptions, events: docs.events },
  );
  expect(outcomes).toEqual(["recorded", "recorded", "duplicate", "unknown_type", "recorded"]);
  expect(events[0]).toMatchObject({
    notification: { body: expect.stringContaining(`"node":"node","at":"${at}"`) },
  });
});

test("NServiceBus: a byte order mark changes nothing, and large numbers are not rounded", async () => {
  const json = (total: bigint) => `{"OrderId":"注文-1","Total":${total}}`;
  const bodies = [`\uFEFF${json(2n ** 60n)}`, json(2n ** 60n), json(2n ** 60n + 1n), "<Order/>"];
  const { outcomes, events } = await deliver(
    bodies.map((body) => fromNServiceBus("N", body)),
    page.nServiceBusOptions,
  );
  expect(outcomes).toEqual(["recorded", "duplicate", "payload_mismatch", "schema_failed"]);
  expect(events[0]).toMatchObject({
    notification: { body: expect.stringContaining('"order_id":"注文-1"') },
  });
});

test("Celery: a retry with other headers is a duplicate", async () => {
  const { outcomes, events } = await deliver(
    [0, 1].map((retries) => fromCelery("T", '{"order_id": "O-1"}', retries)),
    page.celeryOptions,
  );
  expect(outcomes).toEqual(["recorded", "duplicate"]);
  expect(events[0]).toMatchObject({
    notification: { body: expect.stringContaining('"order_id":"O-1"') },
  });
});

test("of two renames in one millisecond the later one stays", async () => {
  const rename = (renameId: string, fraction: string, n: number) =>
    producers["customer.renamed"].send(
      { renameId, renamedAt: `2026-03-01T09:00:00.${fraction}Z` },
      n,
    );
  expect(await deliver([rename("a", "123900", 1), rename("b", "123100", 2)])).toMatchObject({
    outcomes: ["recorded", "superseded"],
    rows: [{ name: "N1" }],
  });
});

test("times sort as strings with any number of digits, and stay ISO 8601", () => {
  const seconds = [
    "00",
    "00.000001",
    "00.1",
    "00.123",
    "00.123000001",
    "00.12301",
    "00.1239",
    "00.124",
  ];
  const times = seconds.map((one) => page.time.parse(`2026-03-01T18:00:${one}+0900`));
  expect([...new Set(times)].toSorted()).toEqual(times);
  expect(times.at(-2)).toBe("2026-03-01T09:00:00.123900000Z");
  // A row from the recipe with three decimals is still ordered against another millisecond.
  const withOld = [times[2], "2026-03-01T09:00:00.123Z", times.at(-1)];
  expect(withOld.toSorted()).toEqual(withOld);
});

test.each([
  // Users have stored receipts under the first five.
  ["ObjectCreated:Put", { versionId: "v", sequencer: "s" }, "v"],
  ["ObjectCreated:Copy", { versionId: "null", sequencer: "s" }, "s"],
  ["ObjectRemoved:DeleteMarkerCreated", { versionId: "v", sequencer: "s" }, "v"],
  ["ObjectRemoved:Delete", { sequencer: "s" }, "s"],
  ["LifecycleExpiration:Delete", { sequencer: "s" }, "s"],
  ["ObjectRemoved:Delete", { versionId: "v", sequencer: "s" }, "v#ObjectRemoved:Delete"],
  ["ObjectTagging:Delete", { versionId: "v" }, `v#ObjectTagging:Delete#${at}`],
  ["ObjectAcl:Put", { eTag: "e" }, `e#ObjectAcl:Put#${at}`],
  ["ObjectRestore:Completed", { sequencer: "s" }, `s#ObjectRestore:Completed#${at}`],
])("S3's %s with %j has an id of its own", async (eventName, object, id) => {
  const s3 = { bucket: { name: "b" }, object: { key: "k", ...object } };
  const { events } = await deliver([{ body: { Records: [{ eventName, eventTime: at, s3 }] } }], {
    ...docs,
    overrideType: () => "s3.ObjectTagging",
  });
  expect(events).toMatchObject([{ eventId: `s3://b/k#${id}` }]);
});

test("a slash in a shop's name does not merge two sales", async () => {
  const { send } = producers["sale.closed"];
  const { outcomes } = await deliver([
    send({ shop: "a/b", saleId: "c" }, 1),
    send({ shop: "a", saleId: "b/c" }, 1),
  ]);
  expect(outcomes).toEqual(["recorded", "recorded"]);
});

test("a resend on SST's bus with other metadata is a duplicate", async () => {
  const send = (request: number) =>
    producers["refund.issued"].send({ refundId: "F", metadata: { request } }, 1);
  expect((await deliver([send(1), send(2)])).outcomes).toEqual(["recorded", "duplicate"]);
});

test("an old event keeps its id when it is resent with the new field", async () => {
  const send = (grantId?: string) => producers["points.earned"].send({ grantId, earnedAt: at }, 1);
  expect((await deliver([send(), send("G")])).outcomes).toEqual(["recorded", "payload_mismatch"]);
});

test("an empty batch is ignored, and a batch without events is a dead letter", async () => {
  const attributes = { "x-line-signature": "c2ln" };
  const { outcomes } = await deliver([{ events: [] }, {}].map((body) => ({ body, attributes })));
  expect(outcomes).toEqual(["ignored", "unknown_type"]);
});

test.each([
  "docs/recipes/identity.md",
  "packages/i18n/src/locales/en/dead-letters.ts",
  "packages/i18n/src/locales/ja/dead-letters.ts",
])("the identity that %s suggests leaves out only the counter", async (path) => {
  const text = readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
  const [, code = ""] = /`identity: ([^`]+)`/.exec(text) ?? [];
  const tip = defineEvent({
    type: "tip",
    schema: z.object({}),
    eventId: () => "T",
    identity: runInThisContext(code),
    notify: () => ({}),
  });
  const payloads = [{ yen: 1 }, { yen: 1, attempt: 2 }, { yen: 2 }];
  const { outcomes } = await deliver(
    payloads.map((data) => plain("tip", data)),
    { events: [tip] },
  );
  expect(outcomes).toEqual(["recorded", "duplicate", "payload_mismatch"]);
});

test("a credit needs an invoice of at least its amount, and leaves that row as it is", async () => {
  const credit = (yen: number) => producers["invoice.credited"].send({ invoiceId: "I" }, yen);
  expect(
    await deliver([credit(70), plain("invoice.paid", invoice("I")), credit(71), credit(70)]),
  ).toMatchObject({
    outcomes: ["row_missing", "recorded", "business_conflict", "recorded"],
    rows: [
      { invoiceId: "I", yen: 70 },
      { customerId: "C", yen: 0 },
    ],
  });
});

test("DynamoDB's own items add each deposit once", async () => {
  const { rows } = await deliver(
    ["1", "1", "2"].map((depositId) => producers["deposit.made"].send({ depositId }, 30)),
  );
  expect(Object.fromEntries(rows.map(({ pk, yen }) => [pk, yen]))).toEqual({
    "deposit#1": 30,
    "deposit#2": 30,
    "wallet#C": 60,
  });
});

describe("decode", () => {
  const rename = { type: "customer.renamed", customerId: "C", name: "森 & 林", renamedAt: at };
  type Fields = Record<string, string>;
  const form = (fields: Fields) => String(new URLSearchParams({ ...rename, ...fields }));
  const json = (fields: Fields) => Buffer.from(JSON.stringify({ ...rename, ...fields }));
  const base64 = (fields: Fields) => json(fields).toString("base64");
  const gzip = (fields: Fields) => gzipSync(json(fields)).toString("base64");
  const decode = (format: string, bodies: readonly string[]) =>
    deliver(
      bodies.map((body) => ({ body, attributes: { format } })),
      { ...page.decodingOptions, events: docs.events },
    );

  test.each(Object.entries({ form, base64, gzip }))(
    "%s: a missing id, a duplicate and a tie",
    async (format, encode) => {
      const bodies = [{}, { renameId: "1" }, { renameId: "1" }, { renameId: "2" }].map(encode);
      expect(await decode(format, bodies)).toMatchObject({
        outcomes: ["schema_failed", "recorded", "duplicate", "recorded"],
        rows: [{ name: "森 & 林" }],
      });
    },
  );

  test.each([
    ["a form with two ids", "form", `${form({ renameId: "1" })}&renameId=2`, "schema_failed"],
    ["a form in Shift_JIS", "form", `${form({})}&renameId=%90%58`, "definition_failed"],
    [
      "two joined base64 texts",
      "base64",
      btoa("[]") + base64({ renameId: "1" }),
      "definition_failed",
    ],
    ["base64 of plain text", "base64", btoa("hello"), "not_json"],
    [
      "gzip of more than 4 MiB",
      "gzip",
      gzip({ name: "x".repeat(4 * 1_024 ** 2) }),
      "unreadable_envelope",
    ],
  ])("%s is a dead letter", async (_, format, body, reason) => {
    expect((await decode(format, [body])).outcomes).toEqual([reason]);
  });
});
