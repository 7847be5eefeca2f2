import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { GiveUp, unlessSuperseded } from "@todoke/core";
import { WriteRefused } from "@todoke/core/base/errors";
import type { WriteInput } from "@todoke/core/definition/business-write";
import type { PreparedSlot } from "@todoke/core/recording/order";
import { createRetry } from "@todoke/core/recording/outcome";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import {
  type Carrier,
  CLAIMED_ELSEWHERE,
  handleNotification,
  type NotificationHandler,
  readNotification,
} from "@todoke/core/subscriber/subscriber";
import { notificationEvent } from "@todoke/lambda/create-subscriber";
import { deleteExpired } from "@todoke/local/engines/tables";
import { bundleHandler } from "@todoke/local/lambda/bundle";
import { buildHandlerEnvironment } from "@todoke/local/lambda/environment";
import { createWorker } from "@todoke/local/lambda/lambda";
import { block } from "@todoke/testing/manual";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { Entity } from "electrodb";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";

const tables = {
  Stock: { fields: { sku: "string" }, primaryIndex: { hashKey: "sku" } },
  Billing: { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } },
  StockInbox: { fields: { event_id: "string" }, primaryIndex: { hashKey: "event_id" }, ttl: "ttl" },
} as const;

const Stock = new Entity(
  {
    model: { service: "test", entity: "stock", version: "1" },
    attributes: { sku: { type: "string", required: true }, pieces: { type: "number" } },
    indexes: {
      bySku: { pk: { field: "sku", composite: ["sku"], template: "${sku}", casing: "none" } },
    },
  },
  { table: "Stock" },
);

const world = useWorld(() => startWorld({ tables }));
const warn = vi.fn();
afterEach(() => warn.mockClear());

const time = { now: 1_779_235_200_000 };

/** One delivery to a subscriber that may run for 10 seconds. */
function deliver(
  eventId: string,
  handler: NotificationHandler,
  eventType = "order.placed",
  carrier?: Carrier,
) {
  const inbox = { ...world.host, tableName: "StockInbox", random: Math.random };
  const notification = { eventId, eventType, subject: undefined, body: {} };
  const options = {
    ...inbox,
    name: "stock",
    warn,
    recorder: withSql(createRecorder(inbox), inbox),
    clock: () => time.now,
  };
  return handleNotification(notification, handler, () => 10_000, options, carrier).then(
    (outcome) => ({
      ...outcome,
      why: undefined,
      thrown: undefined,
    }),
  );
}

const pieces = async (sku: string) => (await world.rows.get("Stock", { sku }))?.pieces;

const reserve =
  (sku: string): NotificationHandler =>
  (_, { once }) =>
    once([Stock.update({ sku }).subtract({ pieces: 1 })]);

test("once() writes once, for simultaneous copies and for later ones", async () => {
  const copies = await Promise.all([1, 2, 3].map(() => deliver("A-1", reserve("tea"))));
  expect(copies.filter(({ kind }) => kind === "done")).toHaveLength(1);
  // The claim has expired.
  time.now += 3_600_000;
  expect(await deliver("A-1", reserve("tea"))).toEqual({ kind: "skipped" });
  expect(await pieces("tea")).toBe(-1);
  expect(warn).not.toHaveBeenCalled();
});

test("one id with two types is two events, and each is handled once", async () => {
  const keys: string[] = [];
  const handler: NotificationHandler = (notification, context) => {
    keys.push(context.idempotencyKey);
    return reserve("salt")(notification, context);
  };
  const failing = () => Promise.reject(new Error("not now"));
  // The released claim of the first type must not go to the second.
  await deliver("T-1", failing);
  const kinds = [];
  for (const type of ["注文 paid", "order.placed", "注文 paid", "order.placed"]) {
    kinds.push((await deliver("T-1", handler, type)).kind);
  }
  expect(kinds).toEqual(["done", "done", "skipped", "skipped"]);
  expect(keys).toEqual(["stock/T-1#type=%E6%B3%A8%E6%96%87%20paid", "stock/T-1"]);
  expect(await pieces("salt")).toBe(-2);
});

test("a receipt without a type counts for every type, and a claim without one is taken over", async () => {
  await world.rows.put("StockInbox", { event_id: "stock/T-2", done_at: 1 });
  await world.rows.put("StockInbox", { event_id: "stock/T-3", claim: "a", claimed_until: 1 });
  expect(await deliver("T-2", reserve("rice"), "order.paid")).toEqual({ kind: "skipped" });
  expect(await deliver("T-3", reserve("rice"), "order.paid")).toEqual({ kind: "done" });
  expect(await world.rows.get("StockInbox", { event_id: "stock/T-3" })).toHaveProperty("done_at");
});

test("an event is not skipped if other types have both of its keys", async () => {
  await deliver("T-4", reserve("soy"));
  await deliver("T-4#type=order.paid", reserve("soy"));
  expect(await deliver("T-4", reserve("soy"), "order.paid")).toMatchObject({ kind: "given-back" });
});

test("once() that is not awaited and meets a conflict still writes its row", async () => {
  world.faults.add({
    operation: "TransactWriteItems",
    times: 2,
    fault: { kind: "transaction-conflict" },
  });
  expect(await deliver("hasty", async (...given) => void reserve("lid")(...given))).toEqual({
    kind: "done",
  });
  expect(await pieces("lid")).toBe(-1);
});

const absent = () => Stock.patch({ sku: "absent" }).set({ pieces: 1 });

test.each<[string, NotificationHandler]>([
  ["is refused after the handler", async (_, { once }) => void once([absent()])],
  ["its error is caught too late", async (_, { once }) => void once([absent()]).catch(() => {})],
  ["is refused at once", async (_, { once }) => void once([absent(), absent()])],
  [
    "is refused while the handler runs",
    async (_, { once }) => {
      void once([absent(), absent()]);
      await pieces("absent");
    },
  ],
])("no receipt is written if once() is not awaited and %s", async (name, handler) => {
  expect(await deliver(name, handler)).toMatchObject({
    error: expect.stringContaining("WriteRefused"),
  });
  await deliver(name, reserve(name));
  expect(await pieces(name)).toBe(-1);
});

test("a handler that catches the error of once() finishes after a refusal, and not after an outage", async () => {
  expect(await deliver("calm", (_, { once }) => once([absent()]).catch(() => {}))).toEqual({
    kind: "done",
  });
  const catching: NotificationHandler = (_, { once }) =>
    once([{ Put: { TableName: "Stock", Item: { sku: "mat", pieces: 3 } } }]).catch(() => {});
  world.faults.add({ operation: "TransactWriteItems", fault: { kind: "refuse" } });
  expect(await deliver("careless", catching)).toMatchObject({ kind: "given-back" });
  world.faults.clear();
  await deliver("careless", catching);
  expect(await pieces("mat")).toBe(3);
});

const put = (sku: string) => ({ Put: { TableName: "Stock", Item: { sku, pieces: 1 } } });

test.each([
  ["a missing row", absent()],
  ["an existing row", Stock.create({ sku: "taken" })],
])("a condition that fails on %s is final, and another once() can follow", async (name, write) => {
  await world.rows.put("Stock", { sku: "taken" });
  let caught: unknown;
  const outcome = await deliver(name, (_, { once }) =>
    once([write]).catch((error) => {
      caught = error;
      return once([put(name)]);
    }),
  );
  expect(caught).toMatchObject({ name: "WriteRefused", isFinal: true });
  expect([outcome, await pieces(name)]).toEqual([{ kind: "done" }, 1]);
});

const update = (Key: object, UpdateExpression: string, one: unknown = 1) => ({
  Update: { TableName: "Stock", Key, UpdateExpression, ExpressionAttributeValues: { ":one": one } },
});
const sqlWrite = { params: () => ({}), createSqlRecorder: () => ({}) };
const DEEP = JSON.parse(`${"[".repeat(40)}${"]".repeat(40)}`);

const MISTAKES: readonly (readonly [string, readonly WriteInput[], RegExp])[] = [
  ["a wrong key name", [update({ id: "a" }, "ADD pieces :one")], /^WriteRefused/],
  ["a reserved word", [update({ sku: "a" }, "ADD count :one")], /^WriteRefused/],
  ["a value of the wrong type", [update({ sku: "a" }, "ADD pieces :one", "1")], /^WriteRefused/],
  ["a value that is too deep", [update({ sku: "a" }, "SET tree = :one", DEEP)], /^WriteRefused/],
  ["one row twice", [Stock.put({ sku: "a" }), Stock.delete({ sku: "a" })], /^WriteRefused/],
  [
    "a row that ElectroDB refuses",
    [Stock.put(Object({ pieces: "many" }))],
    /^ElectroValidationError/,
  ],
  ["NaN", [update({ sku: "a" }, "ADD pieces :one", Number.NaN)], /^DefinitionFault/],
  ["a transaction beside a row", [sqlWrite, put("a")], /^DefinitionFault/],
  ["no array", Object(put("a")), /^DefinitionFault/],
  [
    "marshalled values",
    [update({ sku: "a" }, "SET pieces = :one", { N: "1" })],
    /^DefinitionFault/,
  ],
];

test.each(MISTAKES)(
  "once() with %s is undelivered, whatever the handler does with the error",
  async (name, writes, error) => {
    const reactions: NotificationHandler[] = [
      async () => {},
      (_, { once }) => once([put(name)]),
      (_, { once }) => once([put(name)]).catch(() => {}),
      () => Promise.reject(new GiveUp("refused")),
    ];
    for (const react of reactions) {
      const outcome = await deliver(name, (notification, context) =>
        context.once(writes).catch((caught) => {
          if (caught instanceof WriteRefused && caught.isFinal) return;
          return react(notification, context);
        }),
      );
      expect(outcome).toMatchObject({ kind: "given-up", error: expect.stringMatching(error) });
    }
    expect(await deliver(name, reserve(name))).toEqual({ kind: "done" });
    expect(await pieces(name)).toBe(-1);
  },
);

test("a row that holds the idempotency key is given up at once, even if the error is caught", async () => {
  await world.rows.put("Stock", { sku: "imported", event_id: "stock/imported" });
  const catching: NotificationHandler = (_, { once }) =>
    once([Stock.create({ sku: "imported" })]).catch(() => {});
  expect(await deliver("imported", catching)).toMatchObject({
    kind: "given-up",
    error: expect.stringContaining("already holds this event's id"),
  });
  // For another event, the same row is an ordinary conflict.
  expect(await deliver("not imported", catching)).toEqual({ kind: "done" });
  await world.rows.delete("Stock", { sku: "imported" });
  expect(await deliver("imported", reserve("imported"))).toEqual({ kind: "done" });
});

test("superseded writes that change an amount are given up at once, even if the error is caught", async () => {
  await world.rows.put("Stock", { sku: "newer" });
  const outcome = await deliver("outdated", (_, { once }) =>
    once([
      unlessSuperseded(Stock.create({ sku: "newer" })),
      Stock.update({ sku: "sum" }).add({ pieces: 1 }),
    ]).catch(() => {}),
  );
  expect(outcome).toMatchObject({ kind: "given-up", error: expect.stringContaining("an amount") });
});

test("once() takes 99 writes. With 100 the notification is undelivered, even if the error is caught", async () => {
  const stock = (count: number) =>
    Array.from({ length: count }, (_, index) => Stock.put({ sku: `bolt-${index}`, pieces: 1 }));
  expect(await deliver("bulk", (_, { once }) => once(stock(100)).catch(() => {}))).toMatchObject({
    kind: "given-up",
    error: expect.stringMatching(/once\(\) got 100 writes.* limit is 99\..{0,200}$/),
  });
  expect(await pieces("bolt-0")).toBeUndefined();
  expect(await deliver("bulk", (_, { once }) => once(stock(99)))).toEqual({ kind: "done" });
  expect(await pieces("bolt-98")).toBe(1);
});

test("once() does not commit after work that was not awaited has failed", async () => {
  const outcome = await deliver("unmailed", async (...given) => {
    void Promise.reject(new Error("no stamp"));
    await pieces("card");
    await reserve("card")(...given);
  });
  expect(outcome).toMatchObject({ kind: "given-back", error: expect.stringContaining("no stamp") });
  expect(await pieces("card")).toBeUndefined();
});

test("once() writes nothing after another delivery has taken over", async () => {
  const outcome = await deliver("slow", async (...given) => {
    time.now += 10_001;
    await deliver("slow", reserve("jar"));
    await reserve("jar")(...given);
  });
  expect(outcome).toEqual({ kind: "given-back", error: expect.stringContaining("took over") });
  expect(await pieces("jar")).toBe(-1);
});

test("once() after the end of the handler is refused with an alert", async () => {
  const ended = Promise.withResolvers<void>();
  await deliver(
    "over",
    async (...given) => void ended.promise.then(() => reserve("urn")(...given)),
  );
  ended.resolve();
  await expect
    .poll(() => warn.mock.calls.map(([{ code }]) => code))
    .toEqual(["handler_work_failed"]);
  expect(warn.mock.lastCall?.[0].isOnlyLogged).toBe(false);
  expect(await pieces("urn")).toBeUndefined();
});

const noStamp = (): never => {
  throw new Error("no stamp");
};

test.each([
  [
    "a rejection while the receipt is written",
    false,
    async () => void Promise.resolve().then(noStamp),
  ],
  ["a later rejection", false, async (ended: Promise<void>) => void ended.then(noStamp)],
  [
    "a rejection of a failed attempt",
    true,
    async (ended: Promise<void>) => [ended.then(noStamp), noStamp()],
  ],
])("%s is only logged: %s", async (id, isOnlyLogged, handler) => {
  const ended = Promise.withResolvers<void>();
  await deliver(id, () => handler(ended.promise));
  ended.resolve();
  await expect
    .poll(() => warn.mock.calls.map(([one]) => one))
    .toEqual([
      { code: "handler_work_failed", cause: expect.stringContaining("no stamp"), isOnlyLogged },
    ]);
});

test("a notification whose write is superseded gets its receipt", async () => {
  await deliver("first", reserve("box"));
  const late: NotificationHandler = (_, { once }) =>
    once([unlessSuperseded(Stock.create({ sku: "box" }))]);
  expect(await deliver("second", late)).toEqual({ kind: "done" });
  expect(await deliver("second", late)).toEqual({ kind: "skipped" });
});

test("once() passes a transaction to Postgres, and restores the body that it has changed, if it can", async () => {
  const results: unknown[] = [];
  const outcome = await deliver("sql", ({ body }, { once }) => {
    Object(body).seen = new Set();
    const commitSql = async ([[slot]]: [[PreparedSlot]]) => {
      Object(body).used = true;
      results.push(slot.prepared.sql?.restoreInput?.(), Object(body).used);
      Object(body).seen.add(1);
      results.push(slot.prepared.sql?.restoreInput?.());
      slot.outcome = createRetry("unavailable", "no server");
    };
    const transaction = {
      params: () => ({}),
      createSqlRecorder: () => ({ commitSql }),
      wrap: (): object => transaction,
    };
    return once([transaction]);
  });
  expect(outcome).toEqual({ kind: "given-back", error: expect.stringContaining("no server") });
  expect(results).toEqual([true, undefined, false]);
});

test("GiveUp does not hide an outage of once(), and a later delivery can still succeed", async () => {
  const giveUp = () => Promise.reject(new GiveUp("no tin"));
  const careless: NotificationHandler = (...given) => reserve("can")(...given).catch(giveUp);
  world.faults.add({ operation: "TransactWriteItems", fault: { kind: "unavailable" } });
  expect(await deliver("given up", careless)).toMatchObject({ kind: "given-back" });
  world.faults.clear();
  expect(await deliver("given up", giveUp)).toMatchObject({ kind: "given-up" });
  const returnsIt = async () => new GiveUp("no tin");
  expect(await deliver("given up", returnsIt)).toMatchObject({ kind: "given-up" });
  expect(await deliver("given up", careless)).toEqual({ kind: "done" });
  expect(await pieces("can")).toBe(-1);
});

test("a message that was given up is not handled at its redelivery, but when it is sent again", async () => {
  const moveToUndelivered = vi.fn(async () => undefined);
  const inMessage = (messageId: string, handler: NotificationHandler) =>
    deliver("moved", handler, undefined, { messageId, moveToUndelivered });
  const giveUp = () => Promise.reject(new GiveUp("no urn"));
  for (const id of ["first", "copy"])
    expect(await inMessage(id, giveUp)).toMatchObject({ kind: "given-up" });
  expect(await inMessage("first", reserve("urn"))).toEqual({ kind: "skipped" });
  expect(await pieces("urn")).toBeUndefined();
  expect(await inMessage("sent again", reserve("urn"))).toEqual({ kind: "done" });
  expect(moveToUndelivered).toHaveBeenCalledTimes(2);
});

test("a handler is not called without a claim", async () => {
  world.faults.add({ operation: "UpdateItem", fault: { kind: "unavailable" } });
  expect(await deliver("unclaimed", reserve("tin"))).toEqual({
    kind: "given-back",
    error: expect.stringContaining("Unavailable"),
  });
  expect(await pieces("tin")).toBeUndefined();
});

test("a text body stays a text, unless it is a JSON object or array", () => {
  const bodyOf = (text: string) => readNotification(text, { event_id: "a", event_type: "b" })?.body;
  const texts = ["2.50", "true", "null", '"quoted"', "12345678901234567890"];
  expect(texts.map(bodyOf)).toEqual(texts);
  const passedOn = { Type: "Notification", Message: "x" };
  expect(["[1]", JSON.stringify(passedOn)].map(bodyOf)).toEqual([[1], passedOn]);
});

test("a subscriber skips an event that is republished after ten years", async () => {
  expect(await deliver("old", reserve("pot"))).toEqual({ kind: "done" });
  time.now += 3_650 * 86_400_000;
  await deleteExpired(world.direct, tables, Math.floor(time.now / 1_000));
  expect(await deliver("old", reserve("pot"))).toEqual({ kind: "skipped" });
  expect(await pieces("pot")).toBe(-1);
});

test("once() names a row that is written twice, and does not take a get() for a delete", async () => {
  const key = { sku: "tray" };
  await deliver("tray-1", reserve("tray"));
  expect(
    await deliver("tray-2", (_, { once }) => once([Stock.put(key), Stock.delete(key)])),
  ).toHaveProperty("error", expect.stringMatching(/^WriteRefused: .* table Stock, sku "tray"/));
  expect(await deliver("tray-3", (_, { once }) => once([Stock.get(key)]))).toHaveProperty(
    "error",
    expect.stringContaining("get()"),
  );
  expect(await pieces("tray")).toBe(-1);
});

test("a notification is handled again after the handler threw or the process died", async () => {
  const failing = await deliver("A-2", async () => {
    throw new Error("the mailer is down");
  });
  expect(failing).toMatchObject({
    kind: "given-back",
    error: expect.stringMatching(/^Error: the mailer is down \(.*subscriber.system.test.ts:\d+\)$/),
  });
  // This handler never returns, like a killed process. Its claim lasts until its timeout.
  void deliver("A-2", () => new Promise(() => {}));
  await expect
    .poll(() => world.rows.get("StockInbox", { event_id: "stock/A-2" }))
    .toHaveProperty("claimed_until", time.now + 10_000);
  expect(await deliver("A-2", reserve("cup"))).toEqual({
    kind: "given-back",
    error: CLAIMED_ELSEWHERE,
    claimed: true,
  });
  time.now += 10_001;
  expect(await deliver("A-2", reserve("cup"))).toEqual({ kind: "done" });
  expect(await pieces("cup")).toBe(-1);
});

test("every attempt gets the same idempotency key", async () => {
  const keys: string[] = [];
  const mail: NotificationHandler = async (_, { idempotencyKey }) => keys.push(idempotencyKey);
  world.faults.add({
    operation: "UpdateItem",
    match: () => keys.length > 0,
    fault: { kind: "refuse" },
  });
  // The mail is sent but the receipt is not written, so the handler runs again.
  expect(await deliver("A-3", mail)).toMatchObject({ kind: "given-back" });
  world.faults.clear();
  time.now += 10_001;
  expect(await deliver("A-3", mail)).toEqual({ kind: "done" });
  expect(await deliver("A-3", mail)).toEqual({ kind: "skipped" });
  expect(keys).toEqual(["stock/A-3", "stock/A-3"]);
});

test("reads a notification with SNS's envelope or raw, and refuses other messages", () => {
  const attributes = { event_id: "%F0%A0%AE%B7", event_type: "order.placed" };
  const notification = { eventId: "𠮷", eventType: "order.placed", body: { total: 1 } };
  expect(readNotification('{"total":1}', attributes)).toMatchObject(notification);
  const MessageAttributes = Object.fromEntries(
    Object.entries(attributes).map(([name, Value]) => [name, { Type: "String", Value }]),
  );
  const envelope = {
    Type: "Notification",
    Subject: "Hi",
    Message: '{"total":1}',
    MessageAttributes,
  };
  expect(readNotification(JSON.stringify(envelope), {})).toEqual({
    ...notification,
    subject: "Hi",
  });
  expect(readNotification(JSON.stringify({ ...envelope, Subject: null }), attributes)).toEqual(
    notification,
  );
  for (const other of [
    { Type: "Other" },
    { Message: 1 },
    { MessageAttributes: { ...MessageAttributes, event_id: { Value: 1 } } },
  ]) {
    expect(readNotification(JSON.stringify({ ...envelope, ...other }), {})).toBeUndefined();
  }
  expect(readNotification("Hello from SNS!", { event_id: "a" })).toBeUndefined();
  expect(readNotification("", { ...attributes, event_id: "5%" })?.eventId).toBe("5%");
});

test("the subscriber of the docs counts an invoice once, and keeps the order of a FIFO group", async () => {
  const folder = await mkdtemp(join(import.meta.dirname, ".page-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const entry = join(folder, "statistics.ts");
  await writeFile(
    entry,
    block("subscribers.md", "// src/statistics.ts").replace(
      "todoke/subscriber",
      "@todoke/lambda/create-subscriber",
    ),
  );
  const worker = createWorker({
    name: "statistics",
    bundle: (await bundleHandler({ entry, outDirectory: folder })).file,
    timeoutMilliseconds: 30_000,
    environment: {
      ...buildHandlerEnvironment(world.messaging, world.gateway.endpointFor("statistics")),
      SST_RESOURCE_Billing: '{"name":"Billing"}',
      TODOKE_SUBSCRIBER: "Statistics",
      SST_RESOURCE_StatisticsInbox: '{"name":"StockInbox"}',
    },
  });
  onTestFinished(() => worker.stop());
  await worker.start();
  const paid = (eventId: string, copies = 1) =>
    notificationEvent(
      { eventId, eventType: "invoice.paid", body: { invoice_id: eventId } },
      copies,
    ).Records.map((record) => ({ ...record, eventSourceARN: `${record.eventSourceARN}.fifo` }));
  const foreign = paid("foreign").map((record) => ({ ...record, messageAttributes: {} }));

  expect(
    await worker.invoke({ Records: [...paid("I-1", 3), ...foreign, ...paid("I-2")] }),
  ).toMatchObject({
    value: { batchItemFailures: [{ itemIdentifier: "foreign-1" }, { itemIdentifier: "I-2-1" }] },
  });
  expect(await world.rows.get("Billing", { pk: "$billing$statistic_1#name_paid" })).toMatchObject({
    count: 1,
    latest: "I-1",
  });
});
