// The code of docs/webhooks.md and its recipes, from a request through the local queue to rows.
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { DeleteMessageCommand, ReceiveMessageCommand } from "@aws-sdk/client-sqs";
import { processBatch } from "@todoke/core/consumer/process";
import { createRegistry, defineEvent, type EventType } from "@todoke/core/definition/event";
import { toQueueAttributes } from "@todoke/core/messages/attributes";
import type { QueueRecord } from "@todoke/core/messages/message";
import { createClients } from "@todoke/local/base/clients";
import { block } from "@todoke/testing/manual";
import type { Consumer } from "@todoke/testing/page-code";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { startWorld } from "@todoke/testing/world";
import { Resource } from "sst";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import * as z from "zod";
import { signedRequest } from "../../todoke/src/try/signed-request.ts";
import { sqs as webhooksSqs } from "../src/sqs.ts";
import { webhook } from "../src/webhook.ts";

const secret = "whsec_c2VjcmV0";
const token = "whook_for_this_test";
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

const recipe = (name: string, start: string) => block(`recipes/${name}.md`, start);

/** Loads the pages as one module. Its `handler` is the options of the consumer. */
async function loadPage(stage: string, edit = (code: string) => code) {
  const links = {
    App: { stage },
    Billing: { name: "Billing" },
    PayjpToken: { value: token },
    StripeSecret: { value: secret },
  };
  const code = [
    `const Resource = ${JSON.stringify(links)}, createConsumer = (options) => options, secret = "${secret}";`,
    block("getting-started.md", "// src/events.ts"),
    block("webhooks.md", "// src/api.ts"),
    block("webhooks.md", "// Only two stages"),
    recipe("webhook-routes", "import express"),
    recipe("shopify", "const paidOrder"),
    recipe("payjp-gitlab", "export const payjp"),
    recipe("webhook-ids", "const switchAt").replace("stripeInvoicePaid", "switching"),
    recipe("reopened-invoice", "const secondPayments"),
    block("repairs.md", "import type { Message }"),
    block("webhooks.md", "import { signedRequest }"),
    recipe("webhook-provider", "const billing").replace("const billing", "export const own"),
    `export const gitlabOptions = { ${recipe("payjp-gitlab", "overrideType:")} };`,
    `export const payjpOptions = { events: [payjpCharged], ${recipe("payjp-gitlab", "ignore:")} };`,
    `export const { ignore, overrideType } = { ${block("webhooks.md", "ignore:")} ${recipe("webhook-provider", "overrideType:")} };`,
  ]
    .join("\n")
    .replaceAll('import { Resource } from "sst";', "")
    .replaceAll('"todoke"', '"@todoke/core"')
    .replace('"todoke/send"', '"@todoke/lambda/webhook"')
    .replace('"todoke/test"', '"../../../todoke/src/try/signed-request.ts"');
  const folder = await mkdtemp(join(import.meta.dirname, ".page-"));
  try {
    await writeFile(join(folder, "page.ts"), edit(code));
    return await import(pathToFileURL(join(folder, "page.ts")).href);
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
  return createQueueRecord(Body, {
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
  const data = { object: { id: `in_${yen}`, customer: "C-1", currency: "jpy", amount_paid: yen } };
  // With white space, which parsing would lose.
  const body = JSON.stringify({ id: `evt_${yen}`, type: "invoice.paid", data, ...more }, null, 2);
  return signedRequest("stripe", { secret, url: `${origin}/webhooks/stripe`, body });
}

const ofType = (type: string) =>
  defineEvent({ type, schema: z.object({}), eventId: (_, { id }) => id, notify: () => ({}) });

interface Payment {
  readonly event: string;
  readonly object?: string;
  readonly amount?: number;
  readonly currency?: string;
  readonly isLive?: boolean;
}

/** How each provider reports a payment. The bodies have their usual fields, whose values an error loses. */
const requestOf = {
  stripe: ({ event, object, amount, currency, isLive }: Required<Payment>) => {
    const invoice = { id: object, object: "invoice", status: "paid", customer: "cus_1", currency };
    const data = { object: { ...invoice, amount_paid: amount } };
    const head = { id: event, object: "event", type: "invoice.paid", created: 2_000_000_000 };
    return signedRequest("stripe", { secret, body: { ...head, livemode: isLive, data } });
  },
  payjp: ({ event, object, amount, currency, isLive }: Required<Payment>) => {
    const charge = { id: object, object: "charge", customer: "cus_1", captured: true };
    const data = { ...charge, currency, amount, amount_refunded: 0 };
    const head = { id: event, object: "event", type: "charge.succeeded" };
    return signedRequest("payjp", { token, body: { ...head, livemode: isLive, data } });
  },
  shopify: ({ event, object, amount, currency, isLive }: Required<Payment>) => {
    const body = {
      admin_graphql_api_id: object,
      customer: { admin_graphql_api_id: "gid://shopify/Customer/1" },
      financial_status: "paid",
      currency: currency.toUpperCase(),
      current_total_price: `${amount}.00`,
      total_price: `${amount}.00`,
      test: !isLive,
    };
    const headers = { "x-shopify-event-id": event };
    return signedRequest("shopify", { secret, id: event, type: "orders/paid", headers, body });
  },
};

test.each([
  ["stripeInvoicePaid", "stripe"],
  ["switching", "stripe"],
  ["payjpCharged", "payjp"],
  ["shopifyOrderPaid", "shopify"],
] as const)("%s books a payment once, and only live yen", async (name, provider) => {
  const consumer = { events: [(await loadPage("production"))[name]] };
  const route = provider === "payjp" ? webhook(provider, { token }) : webhook(provider, { secret });
  async function pay(payment: Payment) {
    const usual = { object: "paid_1", amount: 5_000, currency: "jpy", isLive: true };
    return consume(consumer, await queued(route(requestOf[provider]({ ...usual, ...payment }))));
  }
  expect({
    first: await pay({ event: "evt_1" }),
    retry: await pay({ event: "evt_1" }),
    secondEvent: await pay({ event: "evt_2" }),
    grownTotal: await pay({ event: "evt_3", amount: 6_000 }),
    dollars: await pay({ event: "evt_4", object: "paid_2", currency: "usd" }),
    testMoney: await pay({ event: "evt_5", object: "paid_3", isLive: false }),
    otherObject: await pay({ event: "evt_6", object: "paid_4", amount: 70 }),
  }).toEqual({
    first: "recorded",
    retry: "skipped",
    secondEvent: "skipped",
    grownTotal: "payload_mismatch",
    dollars: "schema_failed",
    testMoney: "schema_failed",
    otherObject: "recorded",
  });
  expect(await balances()).toEqual([5_070]);
  expect((await world.deadLetters()).map(({ detail }) => detail)).toContainEqual(
    expect.stringMatching(/: Only local and test stages accept this$/),
  );
});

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

describe("the id of a paid invoice", () => {
  /** 2030-04-01T00:00:00Z, the time of the recipe's switch. */
  const SWITCH = 1_901_232_000;
  const stripe = webhook("stripe", { secret });
  function paid(id: string, changes = {}, created = SWITCH) {
    const object = {
      id: "in_1",
      customer: "C-1",
      currency: "jpy",
      amount_paid: 500,
      status_transitions: { paid_at: 100 },
      ...changes,
    };
    return queued(stripe(payment(500, { id, created, livemode: true, data: { object } })));
  }
  const paidAgain = { status_transitions: { paid_at: 200 } };

  test("two events for one payment book it once, without a dead letter", async () => {
    const { handler } = await loadPage("production");
    expect(await consume(handler, await paid("evt_1"))).toBe("recorded");
    expect(await consume(handler, await paid("evt_2", { invoice_pdf: "b" }, SWITCH + 1))).toBe(
      "skipped",
    );
    expect(await consume(handler, await paid("evt_3", { id: "in_2" }))).toBe("recorded");
    expect(await balances()).toEqual([1_000]);
    expect(await world.deadLetters()).toEqual([]);
  });

  test.each([paidAgain, { amount_paid: 700 }, { customer: "C-2" }])(
    "a payment with %j is not skipped",
    async (changes) => {
      const { handler } = await loadPage("production");
      await consume(handler, await paid("evt_1"));
      expect(await consume(handler, await paid("evt_2", changes))).toBe("payload_mismatch");
      expect(await balances()).toEqual([500]);
    },
  );

  test.each([
    [500, 1_000, "skipped"],
    [200, 700, "payload_mismatch"],
  ])("an operator books a second payment of %i once", async (yen, total, ofRetry) => {
    const { handler } = await loadPage("production");
    await consume(handler, await paid("evt_1"));
    await consume(handler, await paid("evt_456", paidAgain));
    const [letter] = await world.deadLetters();
    const { handler: fixed } = await loadPage("production", (code) =>
      code.replace(/eventId: \(\{ data \}\) => `stripe.*/, "eventId: paymentId,"),
    );
    const body = letter?.body.replace('"amount_paid":500', `"amount_paid":${yen}`) ?? "";
    expect(await consume(fixed, createQueueRecord(body))).toBe("recorded");
    expect(await consume(fixed, await paid("evt_1"))).toBe("skipped");
    expect(await consume(fixed, await paid("evt_456", paidAgain))).toBe(ofRetry);
    expect(await consume(fixed, await paid("evt_457", paidAgain))).toBe("payload_mismatch");
    expect(await balances()).toEqual([total]);
  });

  async function deploys() {
    const { switching, handler: byInvoice } = await loadPage("production");
    const { handler: byEvent } = await loadPage("production", (code) =>
      code.replace(
        /eventId: \(\{ data \}\) => `stripe.*?write:/s,
        "eventId: (_, { id }) => id, write:",
      ),
    );
    return { byEvent, switched: { events: [switching] }, byInvoice };
  }

  test("a running app switches by `created`, and books no retry", async () => {
    const { byEvent, switched } = await deploys();
    const old = (changes = {}) => paid("evt_1", changes, SWITCH - 1);
    expect(await consume(byEvent, await old())).toBe("recorded");
    expect(await consume(switched, await old())).toBe("skipped");
    // The old receipt has no identity, so the whole payload is compared.
    expect(await consume(switched, await old({ invoice_pdf: "b" }))).toBe("payload_mismatch");
    expect(await consume(switched, await paid("evt_2", { id: "in_2" }))).toBe("recorded");
    expect(await consume(switched, await paid("evt_3", { id: "in_2" }))).toBe("skipped");
    expect(await consume(switched, await paid("evt_4", { id: "in_2", ...paidAgain }))).toBe(
      "payload_mismatch",
    );
    expect(await balances()).toEqual([1_000]);
  });

  test("code without the switch books a retry again, so a rollback must keep it", async () => {
    const { byEvent, switched, byInvoice } = await deploys();
    const before = await paid("evt_1", {}, SWITCH - 1);
    const after = await paid("evt_2", { id: "in_2" });
    for (const record of [before, after]) await consume(switched, record);
    expect(await consume(byEvent, before)).toBe("skipped");
    expect(await consume(byInvoice, after)).toBe("skipped");
    expect(await consume(byEvent, after)).toBe("recorded");
    expect(await consume(byInvoice, before)).toBe("recorded");
  });

  test("the limit: two events on either side of the switch are both booked", async () => {
    const { switched } = await deploys();
    await consume(switched, await paid("evt_1", {}, SWITCH - 1));
    await consume(switched, await paid("evt_2"));
    expect(await balances()).toEqual([1_000]);
  });
});

test("PAY.JP's recipe books the captured part once, and ignores the authorization", async () => {
  const { payjp, payjpOptions } = await loadPage("production");
  async function deliver(type: string, id: string, captured: boolean, amount_refunded = 0) {
    const data = { id, customer: "C-1", currency: "jpy", amount: 500, amount_refunded, captured };
    const body = { id: `${type}/${id}`, type, livemode: true, data };
    return consume(payjpOptions, await queued(payjp(signedRequest("payjp", { token, body }))));
  }
  expect(await deliver("charge.succeeded", "ch_1", false)).toBe("ignored");
  expect(await deliver("charge.captured", "ch_1", true, 100)).toBe("recorded");
  expect(await deliver("charge.captured", "ch_1", true, 100)).toBe("skipped");
  expect(await deliver("charge.succeeded", "ch_2", true)).toBe("recorded");
  expect(await deliver("charge.captured", "ch_2", true)).toBe("skipped");
  expect(await deliver("token.created", "tok_1", false)).toBe("ignored");
  expect(await balances()).toEqual([900]);
});

test("PAY.JP's recipe books a charge once, and keeps an invalid one as a dead letter", async () => {
  const { payjp, payjpCharged } = await loadPage("production");
  async function charge(id: string, changes = {}, livemode = true) {
    const data = {
      id: "ch_1",
      customer: "C-1",
      currency: "jpy",
      amount: 500,
      amount_refunded: 0,
      captured: true,
      ...changes,
    };
    const body = { id, type: "charge.succeeded", livemode, data };
    return consume(
      { events: [payjpCharged] },
      await queued(payjp(signedRequest("payjp", { token, body }))),
    );
  }
  expect(await charge("evnt_1")).toBe("recorded");
  expect(await charge("evnt_2")).toBe("skipped");
  expect(await charge("evnt_3", { amount: 700 })).toBe("payload_mismatch");
  expect(await charge("evnt_4", { id: "ch_2", captured: false })).toBe("schema_failed");
  expect(await charge("evnt_5", { id: "ch_3" }, false)).toBe("schema_failed");
  expect(await balances()).toEqual([500]);
});

describe("Express's recipe", () => {
  async function listen(edit: (code: string) => string) {
    const page = await loadPage("production", edit);
    const server = createServer(page.server).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    return { ...page, origin: `http://127.0.0.1:${Object(server.address()).port}` };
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

  test("a missed event that is posted to the route is applied once, also by its own id", async () => {
    const { handler, origin, postMissed } = await listen((code) =>
      code.replace(/eventId: \(\{ data \}\) => `stripe.*/, "eventId: (_, { id }) => id,"),
    );
    const late = payment(500, { livemode: true }, origin);
    const event = await late.clone().json();
    const url = `${origin}/webhooks/stripe`;
    await expect(postMissed(url, "whsec_other", event)).rejects.toThrow("responded with 401");
    const posted = postMissed(url, secret, event).then(() => new Response());
    expect(await consume(handler, await queued(posted))).toBe("recorded");
    expect(await consume(handler, await queued(fetch(late)))).toBe("skipped");
    expect(await balances()).toEqual([500]);
  });

  test.each([
    ["stripe", 401],
    ["payjp", 500],
  ])("%s refuses, and logs the cause, if express.json() comes first", async (name, status) => {
    const { origin } = await listen((code) =>
      code
        .replace("express()", "express().use(express.json())")
        .replace("await stripe(", `await ${name}(`),
    );
    const request = payment(500, { livemode: true }, origin);
    request.headers.set("x-payjp-webhook-token", token);
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    onTestFinished(() => write.mockRestore());
    expect((await fetch(request)).status).toBe(status);
    expect(write.mock.calls.join()).toContain("before express.json()");
  });
});

describe("Shopify", () => {
  const customer = { admin_graphql_api_id: "C-1" };
  const order = {
    admin_graphql_api_id: "O-1",
    customer,
    email: "",
    test: false,
    currency: "JPY",
    current_total_price: "500.00",
    total_price: "500.00",
  };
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
  const deliver = async (definition: EventType, sent: Request) =>
    consume({ events: [definition] }, await queued(shopify(sent)));

  test("buyers without an address have their own rows, and an invalid order has none", async () => {
    const { shopifyOrderPaid } = await loadPage("production");
    const pay = (id: string, more: object) =>
      deliver(shopifyOrderPaid, request(id, {}, { admin_graphql_api_id: id, ...more }));
    await pay("O-1", {});
    await pay("O-2", { customer: { admin_graphql_api_id: "C-2" } });
    for (const invalid of [
      { customer: null },
      { current_total_price: "" },
      { current_total_price: "0.50" },
    ]) {
      expect(await pay("O-3", invalid)).toBe("schema_failed");
    }
    expect(await balances()).toEqual([500, 500]);
  });

  test("an operator books the difference of an order that has grown", async () => {
    const { shopifyOrderPaid } = await loadPage("production");
    await deliver(shopifyOrderPaid, request("W-1"));
    const grown = { current_total_price: "600.00", total_price: "600.00" };
    await deliver(shopifyOrderPaid, request("W-2", {}, grown));
    const [letter] = await world.deadLetters();
    const fixed = await loadPage("production", (code) =>
      code.replace(
        "eventId: (order) => ",
        'eventId: (order, { id }) => id === "shopify/W-2" ? id : ',
      ),
    );
    const corrected = createQueueRecord(letter?.body.replace("600.00", "100") ?? "");
    expect(await consume({ events: [fixed.shopifyOrderPaid] }, corrected)).toBe("recorded");
    expect(await balances()).toEqual([600]);
  });

  test("an app with the earlier example switches its ids, and books no retry", async () => {
    const earlier = defineEvent({
      type: "shopify.orders/paid",
      schema: z.object({ admin_graphql_api_id: z.string() }),
      eventId: (paid, { id, source, type, attributes }) => {
        const eventId = attributes["X-Shopify-Event-Id"];
        return eventId ? `${type}/${source}/${eventId}/${paid.admin_graphql_api_id}` : id;
      },
      identity: (payload) => Object(payload).total_price,
      notify: () => ({}),
    });
    const { shopifyOrderPaid: switched } = await loadPage("production", (code) =>
      code.replace(/eventId: \(order\) => .*/, "eventId: switchedOrderId,"),
    );
    for (const old of [() => request("W-1", change), () => request("W-2")]) {
      expect(await deliver(earlier, old())).toBe("sent");
      expect(await deliver(switched, old())).toBe("skipped");
    }
    // The copy of a second subscription.
    expect(await deliver(switched, request("W-3", change))).toBe("payload_mismatch");

    const payLater = (id: string) => {
      const headers = {
        "x-shopify-event-id": id,
        "x-shopify-triggered-at": "2030-04-01T00:00:00.000000000Z",
      };
      return deliver(switched, request(id, headers, { admin_graphql_api_id: "O-2" }));
    };
    expect([await payLater("E-2"), await payLater("E-3")]).toEqual(["recorded", "skipped"]);
    expect(await balances()).toEqual([500]);
  });

  test("the copies of two subscriptions have the same attributes, however they are sent", async () => {
    const definition = defineEvent({
      type: "shopify.orders/paid",
      schema: z.object({}),
      eventId: (_, { type, source, attributes }) =>
        `${type}/${source}/${attributes["X-Shopify-Event-Id"]}`,
      identity: (payload) => Object(payload).total_price,
      notify: (_, { message }) => ({ body: { at: message.attributes["X-Shopify-Triggered-At"] } }),
    });
    const third = request("W-3", change);
    const headers = new Headers();
    for (const [name, value] of third.headers) headers.set(name.replace(/^x-/, ""), value);
    expect(await deliver(definition, request("W-1", change))).toBe("sent");
    // So large that it is compressed.
    const large = request("W-2", change, { note: "x".repeat(1_100_000) });
    expect(await deliver(definition, large)).toBe("skipped");
    expect(await deliver(definition, new Request(third, { headers }))).toBe("skipped");
    expect(await world.published()).toMatchObject([
      { body: expect.stringContaining('"at":"2026-05-20T00:00:00Z"') },
    ]);
  });

  test("a retry of an event that was recorded without attributes is a duplicate", async () => {
    const consumer = { events: [ofType("shopify.orders/paid")] };
    const body = `{"id":"shopify/W-1","type":"shopify.orders/paid","source":"test.myshopify.com","data":${JSON.stringify(order)}}`;
    expect(await consume(consumer, createQueueRecord(body))).toBe("sent");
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
  expect(await consume({ ...consumer, overrideType }, createQueueRecord(letter?.body ?? ""))).toBe(
    "sent",
  );
});

test.each([
  [{ object_kind: "push", event_name: "push" }, "gitlab.push"],
  [{ object_kind: "issue", event_type: "confidential_issue" }, "gitlab.issue"],
  [{ event_name: "user_add_to_group" }, "gitlab.user_add_to_group"],
])("GitLab's signed %j has the id and the type that it has with a token", async (body, type) => {
  const { gitlabOptions } = await loadPage("production");
  const consumer = { ...gitlabOptions, events: [ofType(type)] };
  const signed = { provider: "standard", secret } as const;
  const withSignature = (id: string) =>
    queued(webhook("gitlab", signed)(signedRequest("gitlab", { ...signed, id, body })));
  const withToken = (id: string) =>
    queued(webhook("gitlab", { token })(signedRequest("gitlab", { token, id, body })));
  expect(await consume(consumer, await withToken("1"))).toBe("sent");
  expect(await consume(consumer, await withSignature("1"))).toBe("skipped");
  expect(await consume(consumer, await withSignature("2"))).toBe("sent");
  expect(await consume(consumer, await withSignature("2"))).toBe("skipped");
});

test("no wildcard drops GitLab's event without a type", async () => {
  const { gitlabOptions } = await loadPage("production");
  const signed = { provider: "standard", secret } as const;
  const request = signedRequest("gitlab", { ...signed, body: { from: "a custom template" } });
  const consumer = { ...gitlabOptions, events: [ofType("gitlab.push")], ignore: ["gitlab.*"] };
  expect(await consume(consumer, await queued(webhook("gitlab", signed)(request)))).toBe(
    "unknown_type",
  );
});

test("the recipe's own provider verifies a request, and its retry is a duplicate", async () => {
  const { own } = await loadPage("production");
  function post(attempt: number, key = secret) {
    const body = JSON.stringify({ event_id: "1", event_type: "paid", attempt });
    const seconds = `${Math.floor(Date.now() / 1_000)}`;
    const signature = createHmac("sha256", key).update(`${seconds}:${body}`).digest("hex");
    const headers = { "x-timestamp": seconds, "x-signature": signature };
    return own(new Request("http://localhost/", { method: "POST", headers, body }));
  }
  const consumer = { events: [ofType("billing.paid")] };
  expect((await post(1, "other")).status).toBe(401);
  expect(await consume(consumer, await queued(post(1)))).toBe("sent");
  expect(await consume(consumer, await queued(post(2)))).toBe("skipped");
});
