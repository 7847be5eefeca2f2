// The code of docs/webhooks.md, from a signed request through the local queue to rows.
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { DeleteMessageCommand, ReceiveMessageCommand } from "@aws-sdk/client-sqs";
import { processBatch } from "@todoke/core/consumer/process";
import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { toQueueAttributes } from "@todoke/core/messages/attributes";
import type { QueueRecord } from "@todoke/core/messages/message";
import { createClients } from "@todoke/local/base/clients";
import { block } from "@todoke/testing/manual";
import type { Consumer } from "@todoke/testing/page-code";
import { queueRecord } from "@todoke/testing/queue-record";
import { startWorld } from "@todoke/testing/world";
import { Resource } from "sst";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import * as z from "zod";
import { signedRequest } from "../../todoke/src/try/signed-request.ts";
import { sqs as webhooksSqs } from "../src/library/sqs.ts";
import { webhook } from "../src/library/webhook.ts";

const secret = "whsec_c2VjcmV0";
const Billing = { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } } as const;

async function startLinked() {
  const started = await startWorld({ tables: { Billing } });
  const { sqs } = createClients(started.messaging.address);
  const queue = started.messaging.events.url;
  Object.assign(Resource, { Recipes: { type: "todoke.index.Todoke", queue, inbox: "Inbox" } });
  const toLocalQueue = vi.spyOn(webhooksSqs, "send").mockImplementation(sqs.send.bind(sqs));
  // Test files share these modules.
  async function stop() {
    toLocalQueue.mockRestore();
    Reflect.deleteProperty(Resource, "Recipes");
    sqs.destroy();
    await started.stop();
  }
  return { ...started, sqs, stop };
}

// Each test counts all rows, so it needs empty tables.
let world: Awaited<ReturnType<typeof startLinked>>;
beforeEach(async () => {
  world = await startLinked();
  return world.stop;
});

/** Loads the page as one module. Its `handler` is the options of the consumer. */
async function loadPage(stage: string, edit = (code: string) => code) {
  const recipe = (start: string) => block("webhooks.md", start);
  const links = { App: { stage }, Billing: { name: "Billing" }, StripeSecret: { value: secret } };
  const code = [
    `import { GiveUp } from "todoke";`,
    `const Resource = ${JSON.stringify(links)}, createConsumer = (options) => options;`,
    block("getting-started.md", "// src/events.ts"),
    ...["// src/api.ts", "// Only two stages", "import express", "const paidOrder"].map(recipe),
    `export const { ignore, overrideType } = { ${recipe("ignore:")} ${recipe("overrideType:")} };`,
  ]
    .join("\n")
    .replaceAll('import { Resource } from "sst";', "")
    .replaceAll('"todoke"', '"@todoke/core"')
    .replace('"todoke/send"', '"@todoke/functions/webhook"');
  const folder = await mkdtemp(join(import.meta.dirname, ".page-"));
  try {
    await writeFile(join(folder, "page.ts"), edit(code));
    return await import(join(folder, "page.ts"));
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** Takes the message of an accepted request from the queue. */
async function queued(response: Promise<Response>): Promise<QueueRecord> {
  expect((await response).status).toBe(200);
  const QueueUrl = world.messaging.events.url;
  const { Messages = [] } = await world.sqs.send(
    new ReceiveMessageCommand({ QueueUrl, MessageAttributeNames: ["All"] }),
  );
  const { Body = "", MessageId = "", MessageAttributes = {}, ReceiptHandle } = Messages[0] ?? {};
  await world.sqs.send(new DeleteMessageCommand({ QueueUrl, ReceiptHandle }));
  return queueRecord(Body, {
    messageId: MessageId,
    attributes: toQueueAttributes(MessageAttributes),
  });
}

/** @returns the event's outcome, or its dead letter's reason */
async function consume(consumer: Consumer, record: QueueRecord) {
  const registry = createRegistry(consumer.events, consumer);
  const { events } = await processBatch([record], () => 60_000, { ...world.processor, registry });
  const outcome = events[0]?.outcome;
  return outcome?.kind === "dead-lettered" ? outcome.reason : outcome?.kind;
}

async function balances() {
  const { Items = [] } = await world.direct.send(new ScanCommand({ TableName: "Billing" }));
  return Items.map(({ yen }) => Number(yen?.N));
}

function payment(yen: number, more: object, origin = "http://127.0.0.1") {
  const data = { object: { customer: "C-1", amount_paid: yen } };
  // With white space, which parsing would lose.
  const body = JSON.stringify({ id: `evt_${yen}`, type: "invoice.paid", data, ...more }, null, 2);
  return signedRequest("stripe", { secret, url: `${origin}/webhooks/stripe`, body });
}

const ofType = (type: string) =>
  defineEvent({ type, schema: z.object({}), eventId: (_, { id }) => id, notify: () => ({}) });

describe("Stripe's recipe", () => {
  test.each([
    ["production", false, "schema_failed", 500],
    ["any-other-name", false, "schema_failed", 500],
    ["production", true, "ignored", 500],
    ["local", false, "recorded", 507],
    ["test", true, "recorded", 507],
  ])("in %s, with ignore %s, test money is %s", async (stage, ignores, outcome, yen) => {
    const { app, handler, ignore } = await loadPage(stage);
    const pay = async (amount: number, more: object) =>
      consume(
        ignores ? { ...handler, ignore } : handler,
        await queued(app.request(payment(amount, more))),
      );
    expect(await pay(500, { livemode: true })).toBe("recorded");
    expect(await pay(500, { livemode: true })).toBe("skipped");
    expect(await pay(7, { livemode: false })).toBe(outcome);
    expect(await pay(30, {})).toBe("schema_failed");
    expect(await balances()).toEqual([yen]);
  });

  test("a misspelled type loses no payment", async () => {
    const { app, handler } = await loadPage("production", (code) =>
      code.replace("stripe.invoice.paid", "stripe.invoice.payed"),
    );
    const record = await queued(app.request(payment(500, { livemode: true })));
    expect(await consume(handler, record)).toBe("unknown_type");
  });
});

describe("Express's recipe", () => {
  async function listen(edit: (code: string) => string) {
    const page = await loadPage("production", edit);
    const server = createServer(page.server).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    return { handler: page.handler, origin: `http://127.0.0.1:${Object(server.address()).port}` };
  }

  test("books a large event once, and other routes still get JSON", async () => {
    const { handler, origin } = await listen(
      (code) => `${code} server.post("/echo", (req, res) => res.send(req.body.name));`,
    );
    for (const outcome of ["recorded", "skipped"]) {
      const request = payment(500, { livemode: true, note: "茶".repeat(100_000) }, origin);
      expect(await consume(handler, await queued(fetch(request)))).toBe(outcome);
    }
    expect(await balances()).toEqual([500]);
    const headers = { "content-type": "application/json" };
    const echo = await fetch(`${origin}/echo`, { method: "POST", headers, body: '{"name":"tea"}' });
    expect(await echo.text()).toBe("tea");
  });

  test("the log names the cause if express.json() comes first", async () => {
    const { origin } = await listen((code) =>
      code.replace("express()", "express().use(express.json())"),
    );
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    onTestFinished(() => write.mockRestore());
    expect((await fetch(payment(500, { livemode: true }, origin))).status).toBe(401);
    expect(write.mock.calls.join()).toContain("before express.json()");
  });
});

describe("Shopify", () => {
  const order = { admin_graphql_api_id: "O-1", email: "a@example.com", total_price: "500.00" };
  const change = { "x-shopify-event-id": "E-1", "x-shopify-triggered-at": "2026-05-20T00:00:00Z" };
  const shopify = webhook("shopify", { secret });
  const request = (id: string, headers = {}, more = {}) =>
    signedRequest("shopify", {
      secret,
      id,
      type: "orders/paid",
      headers,
      body: { ...order, ...more },
    });

  async function start(edit?: (code: string) => string) {
    const { shopifyOrderPaid } = await loadPage("production", edit);
    return async (one: Request) =>
      consume({ events: [shopifyOrderPaid] }, await queued(shopify(one)));
  }

  test("the recipe applies one change once, whatever each subscription sends", async () => {
    const deliver = await start();
    const third = request("W-3", change);
    const headers = new Headers();
    for (const [name, value] of third.headers) headers.set(name.replace(/^x-/, ""), value);
    expect(await deliver(request("W-1", change))).toBe("sent");
    // So large that it is compressed.
    expect(await deliver(request("W-2", change, { note: "x".repeat(1_100_000) }))).toBe("skipped");
    expect(await deliver(new Request(third, { headers }))).toBe("skipped");
    expect(await deliver(request("W-4", { "x-shopify-test": "true" }))).toBe("given_up");
    expect(await balances()).toEqual([500]);
    expect(await world.published()).toMatchObject([
      { body: expect.stringContaining('"paid_at":"2026-05-20T00:00:00Z"') },
    ]);
  });

  test("the recipe keeps shops, orders, topics and events without the header apart", async () => {
    const deliver = await start();
    const deliverCreated = await start((code) => code.replace("orders/paid", "orders/create"));
    await deliver(request("W-1", change));
    await deliver(request("W-2", { ...change, "x-shopify-shop-domain": "other.myshopify.com" }));
    await deliver(request("W-3", change, { admin_graphql_api_id: "O-2" }));
    await deliverCreated(request("W-4", { ...change, "x-shopify-topic": "orders/create" }));
    for (const id of ["W-5", "W-6", "W-6"]) await deliver(request(id));
    expect(await balances()).toEqual([3_000]);
  });

  test("a retry of an event that was recorded without attributes is a duplicate", async () => {
    const consumer = { events: [ofType("shopify.orders/paid")] };
    const body = `{"id":"shopify/W-1","type":"shopify.orders/paid","source":"test.myshopify.com","data":${JSON.stringify(order)}}`;
    expect(await consume(consumer, queueRecord(body))).toBe("sent");
    const retry = await queued(shopify(request("W-1", change)));
    expect(retry.body).toBe(body);
    expect(await consume(consumer, retry)).toBe("skipped");
  });
});

test("no wildcard drops an event without a type, and the recipe names it", async () => {
  const { overrideType } = await loadPage("production");
  const options = { provider: "standard", secret } as const;
  const request = signedRequest("cards", { ...options, body: { kind: "settled" } });
  const record = await queued(webhook("cards", options)(request));
  const consumer = { events: [ofType("cards.settled")], ignore: ["cards.*"] };
  expect(await consume(consumer, record)).toBe("unknown_type");
  const [letter] = await world.deadLetters();
  expect(await consume({ ...consumer, overrideType }, queueRecord(letter?.body ?? ""))).toBe(
    "sent",
  );
});
