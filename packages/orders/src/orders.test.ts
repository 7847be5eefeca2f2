import { readFileSync } from "node:fs";
import type { Json } from "@todoke/core/base/json";
import { type Preparing, prepare } from "@todoke/core/consumer/prepare";
import { createRegistry } from "@todoke/core/definition/event";
import { planWrites } from "@todoke/core/recording/plan";
import { expect, test } from "vitest";
import { demoMessage, malformed } from "./demo.ts";
import { events, typeOf } from "./index.ts";
import { Order, orderTotal, piecesOf } from "./order.ts";

const order = {
  orderId: "NW-10250",
  customerId: "HANAR",
  orderedAt: "1996-07-08T00:00:00.000Z",
  currency: "USD",
  shipTo: { city: "Rio de Janeiro", region: "RJ", postalCode: "05454-876", country: "Brazil" },
  freight: 65.83,
  lines: [
    { productId: "41", quantity: 10, unitPrice: 7.7, discount: 0 },
    { productId: "51", quantity: 35, unitPrice: 42.4, discount: 0.15 },
    { productId: "65", quantity: 15, unitPrice: 16.8, discount: 0.15 },
  ],
};

test("an order's total is goods less discounts, and freight, without binary fractions", () => {
  // 77.00 + 1484.00 less 15 % (1261.40) + 252.00 less 15 % (214.20) + 65.83
  expect(orderTotal(Order.parse(order))).toBe(1618.43);
  const lines = [{ productId: "1", quantity: 3, unitPrice: 0.1 }];
  expect(orderTotal(Order.parse({ ...order, freight: 0.2, lines }))).toBe(0.5);
});

test("the notification adds up lines of the same product", () => {
  const [tea = {}] = order.lines;
  const lines = [...order.lines, { ...tea, unitPrice: 0 }];
  expect(piecesOf(Order.parse({ ...order, lines }))).toEqual({ 41: 20, 51: 35, 65: 15 });
});

const registry = createRegistry(events, { typeOf });
const recorder: Preparing["recorder"] = {
  plan: (row, writes, keep) => planWrites(row, writes, keep, { tableName: "Inbox" }),
};

/** For each event of a message: its id, or why it is refused. */
function read(body: Json | object): readonly (string | undefined)[] {
  const record = {
    messageId: "m",
    body: typeof body === "string" ? body : JSON.stringify(body),
    eventSourceARN: "arn:aws:sqs:ap-northeast-1:000000000000:events",
    attributes: { ApproximateReceiveCount: "1" },
    messageAttributes: {},
  };
  return prepare(record, 0, { registry, recorder }).map(({ content }) => {
    if (content.kind === "prepared") return content.event.eventId;
    return content.kind === "refused" ? content.detail : content.kind;
  });
}

test.each([
  ["orders-in-envelopes", ["W-1", "W-2", "W-3", "W-4"]],
  [
    "s3-no-version",
    [
      "s3://documents/report.csv#0060000000000000A1",
      "s3://documents/report.csv#0060000000000000A2",
      "s3://documents/𠮷野家.pdf#0060000000000000A3",
    ],
  ],
  ["unregistered-type", [expect.stringContaining('"order.cancelled" is not registered')]],
])("reads the messages of %s", (name, expected) => {
  const text = readFileSync(new URL(`../test/inputs/${name}.jsonl`, import.meta.url), "utf8");
  expect(text.trimEnd().split("\n").flatMap(read)).toEqual(expected);
});

test.each([
  ["no freight, which means none", { freight: undefined }],
  ["a region that is null", { shipTo: { ...order.shipTo, region: null } }],
  ["a time with an offset", { orderedAt: "2026-05-20T09:00:00+09:00" }],
  ["a field that we do not know", { coupon: "X" }],
])("an order may have %s", (_, changes) => {
  expect(read({ ...order, ...changes })).toEqual(["NW-10250"]);
});

test.each([
  ["no id", { orderId: undefined }, "orderId: expected a string, got nothing"],
  ["a time without a zone", { orderedAt: "2026-05-20T09:00:00" }, "orderedAt: "],
  ["a currency in lower case", { currency: "jpy" }, "currency: is not an ISO 4217 code"],
  ["no lines", { lines: [] }, "lines: "],
])("an order may not have %s", (_, changes, detail) => {
  expect(read({ ...order, ...changes })).toEqual([expect.stringContaining(detail)]);
});

test("each upload of a document is an event, with or without bucket versioning", () => {
  const upload = (object: object) => ({
    eventName: "ObjectCreated:Put",
    s3: { bucket: { name: "orders" }, object: { key: "a+b.csv", ...object } },
  });
  const Records = [
    upload({ versionId: "v1", sequencer: "s1" }),
    upload({ versionId: null, sequencer: "s2" }),
    upload({ versionId: "null", sequencer: "s3" }),
    upload({ versionId: "", sequencer: "s4" }),
    upload({ eTag: "e5" }),
  ];
  expect(read({ Records })).toEqual(
    ["v1", "s2", "s3", "s4", "e5"].map((id) => `s3://orders/a b.csv#${id}`),
  );
});

test("the demo's messages are valid orders, and its malformed ones are refused", () => {
  const draws = Array.from({ length: 8 }, (_, index) => () => index / 8);
  for (const random of draws) {
    const one = demoMessage(7, 1_779_235_200_000, random);
    const [id = ""] = read(one.body);
    expect(id).toMatch(/^DEMO-\w+-7$/);
    expect(read(malformed(one, random).body)).not.toEqual([id]);
  }
});
