// From a request, through the local queue and the consumer, to rows.
import { once } from "node:events";
import { DeleteMessageCommand, ReceiveMessageCommand } from "@aws-sdk/client-sqs";
import { serve } from "@hono/node-server";
import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { toQueueAttributes } from "@todoke/core/messages/attributes";
import { createClients } from "@todoke/local/base/clients";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { Hono as Hono4 } from "hono";
import { Hono } from "hono5";
import { Resource } from "sst";
import Stripe from "stripe";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import * as z from "zod";
import { sqs as webhooksSqs } from "../src/sqs.ts";
import { webhook } from "../src/webhook.ts";

const secret = "whsec_for_this_test";

const paid = defineEvent({
  type: "stripe.invoice.paid",
  schema: z.object({ data: z.object({ customer: z.union([z.string(), z.bigint()]) }) }),
  eventId: (_, { id }) => id,
  write: ({ data }) => [
    {
      params: () => ({
        TableName: "Orders",
        Key: { order_id: String(data.customer) },
        UpdateExpression: "ADD payments :one",
        ExpressionAttributeValues: { ":one": 1 },
      }),
    },
  ],
});
const registry = createRegistry([paid], { ignore: ["stripe.*", "todoke.*"] });

function signed(event: string | object, options: { secret?: string; url?: string } = {}) {
  const payload = typeof event === "string" ? event : JSON.stringify(event);
  const signature = Stripe.webhooks.generateTestHeaderString({ payload, secret, ...options });
  const headers = { "stripe-signature": signature };
  return new Request(options.url ?? "http://127.0.0.1/", {
    method: "POST",
    body: payload,
    headers,
  });
}

const payment = (id: string, customer: string, more = {}) => ({
  id,
  type: "invoice.paid",
  data: { customer },
  ...more,
});

/** A webhook that sends to the queue of a new world. */
async function start(fifo: boolean) {
  const world = await startWorld({ fifo, registry });
  const QueueUrl = world.messaging.events.url;
  const { sqs } = createClients(world.messaging.address);
  const type = "todoke.index.Todoke";
  const links = {
    Other: { type, queue: `${QueueUrl}-other`, inbox: "OtherInbox" },
    Billing: { type, queue: QueueUrl, inbox: "BillingInbox" },
    Gone: { type, queue: QueueUrl.replace(/[^/]+$/, "gone"), inbox: "GoneInbox" },
  };
  Object.assign(Resource, links);
  const toLocalQueue = vi.spyOn(webhooksSqs, "send").mockImplementation(sqs.send.bind(sqs));
  // Test files share these modules.
  async function stop() {
    toLocalQueue.mockRestore();
    for (const name of Object.keys(links)) Reflect.deleteProperty(Resource, name);
    sqs.destroy();
    await world.stop();
  }

  /** Gives all waiting messages to the consumer. @returns their outcomes */
  async function consume() {
    const all = { MaxNumberOfMessages: 1, MessageAttributeNames: ["All"] };
    const outcomes = [];
    for (;;) {
      const { Messages = [] } = await sqs.send(new ReceiveMessageCommand({ QueueUrl, ...all }));
      if (!Messages[0]) return outcomes;
      const { Body = "", MessageId = "", MessageAttributes = {}, ReceiptHandle } = Messages[0];
      const attributes = toQueueAttributes(MessageAttributes);
      const options = { messageId: MessageId, attributes, ...(fifo && { groupId: "g" }) };
      const { events } = await world.process([createQueueRecord(Body, options)]);
      outcomes.push(...events.map(({ outcome }) => outcome));
      await sqs.send(new DeleteMessageCommand({ QueueUrl, ReceiptHandle }));
    }
  }
  const paymentsOf = async (customer: string) => (await world.rows.order(customer))?.payments;
  return {
    ...world,
    stop,
    stripe: webhook("stripe", { secret, to: "Billing" }),
    consume,
    paymentsOf,
  };
}

/** @returns a function that gives the log lines since this call */
function watchLog() {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  return () => write.mock.calls.map(([line]) => JSON.parse(String(line)));
}

// Each request writes a line with its metric.
beforeEach(() => void watchLog());

describe.each(["standard", "FIFO"])("on a %s queue", (kind) => {
  const world = useWorld(() => start(kind === "FIFO"));

  test("a signed event is counted once, although the provider retries it", async () => {
    for (const event of [
      payment("evt_1", "C-1", { pending_webhooks: 2 }),
      payment("evt_2", "C-1"),
      payment("evt_1", "C-1", { pending_webhooks: 1 }),
      { id: "evt_3", type: "customer.created" },
    ]) {
      expect((await world.stripe(signed(event))).status).toBe(200);
    }
    const kinds = (await world.consume()).map((outcome) => outcome.kind);
    expect(kinds.sort()).toEqual(["ignored", "recorded", "recorded", "skipped"]);
    expect(await world.paymentsOf("C-1")).toBe(2);
    expect(await world.rows.inbox("stripe/evt_1")).toMatchObject({ event_type: paid.type });
  });
});

describe("a webhook", () => {
  const world = useWorld(() => start(false));

  test("brings a long number and a body of 2 MiB to the definition", async () => {
    await world.stripe(
      signed('{"id":"n","type":"invoice.paid","data":{"customer":9007199254740993}}'),
    );
    await world.stripe(signed(payment("large", "C-2", { lines: "a line ".repeat(300_000) })));
    await world.consume();
    expect(await world.paymentsOf("9007199254740993")).toBe(1);
    expect(await world.paymentsOf("C-2")).toBe(1);
  });

  test("makes dead letters of what is unreadable or too large, whatever is ignored", async () => {
    for (const [body, detail] of [
      ["a=form", "stripe got a signed request of 6 bytes. Its body is not a JSON object"],
      [payment("huge", "C-3", { lines: "x".repeat(5_000_000) }), "stripe/huge is too large"],
    ] as const) {
      expect((await world.stripe(signed(body))).status).toBe(200);
      expect(await world.consume()).toMatchObject([
        { reason: "unreadable_envelope", detail: expect.stringContaining(detail) },
      ]);
    }
    expect(await world.deadLetters()).toHaveLength(2);
  });

  test("logs a wrong signature without the body, and counts it for its component", async () => {
    const lines = watchLog();
    const forged = signed(payment("evt_4", "hanako"), { secret: "another" });
    const unsigned = new Request("http://127.0.0.1/", { method: "POST", body: "hanako" });
    for (const request of [forged, unsigned])
      expect((await world.stripe(request)).status).toBe(401);
    const metric = {
      Namespace: "Todoke",
      Dimensions: [["service", "inbox"]],
      Metrics: [{ Name: "WebhooksRefused" }],
    };
    expect(lines()).toMatchObject([
      { level: "WARN", message: "refused", webhook: "stripe", why: "wrong_signature" },
      {
        _aws: { CloudWatchMetrics: [metric] },
        service: "webhook",
        inbox: "BillingInbox",
        WebhooksRefused: 1,
      },
      { inbox: "BillingInbox", result: "stripe/wrong_signature", WebhookRequests: 1 },
      { why: "no_signature" },
    ]);
    expect(JSON.stringify(lines())).not.toContain("hanako");
    expect(await world.consume()).toEqual([]);
  });

  test("counts a wrong token but no missing one, and no log or dead letter has a token", async () => {
    const lines = watchLog();
    const token = "whook_hanako";
    async function post(given: string | undefined, body: string, to = "Billing") {
      const headers = given ? { "x-payjp-webhook-token": given } : {};
      const request = new Request("http://127.0.0.1/", { method: "POST", headers, body });
      return (await webhook("payjp", { token, to })(request)).status;
    }
    expect(await post(undefined, "{}")).toBe(401);
    expect(await post("whook_hanako2", "{}")).toBe(401);
    expect(lines()).toMatchObject([
      { why: "no_token" },
      { why: "wrong_token" },
      { WebhooksRefused: 1 },
      { result: "payjp/wrong_token" },
    ]);
    expect(await post(token, "{}", "Gone")).toBe(503);
    expect(await post(token, "a=form")).toBe(200);
    expect(await world.consume()).toMatchObject([{ reason: "unreadable_envelope" }]);
    const written = JSON.stringify([lines(), await world.deadLetters()]);
    expect(written).toContain("payjp got a request of 6 bytes");
    expect(written).not.toContain("hanako");
  });

  test("warns about a token beside its secret", () => {
    const lines = watchLog();
    const settings = { secret, token: "xoxb-hanako" };
    webhook("slack", settings);
    expect(JSON.stringify(lines())).toMatch(/unknown_options.*token|token.*unknown_options/);
    expect(JSON.stringify(lines())).not.toContain("hanako");
  });

  test.each([
    ["Gone", /were not sent/, [{ WebhooksRefused: 1 }, { result: "stripe/not_sent" }]],
    ["Unlinked", /is not linked/, []],
  ])("answers 503 if it cannot send to %s", async (to, error, counts) => {
    const lines = watchLog();
    const response = await webhook("stripe", { secret, to })(signed(payment("evt_5", "C-5")));
    expect(response.status).toBe(503);
    expect(lines()).toMatchObject([
      { level: "ERROR", error: expect.stringMatching(error) },
      ...counts,
    ]);
    expect("uncounted" in lines()[0]).toBe(to === "Unlinked");
  });

  describe.each([
    ["4", () => Object(new Hono4())],
    ["5", () => new Hono()],
  ])("behind Hono %s on Node's server", (_, newApp: () => Hono) => {
    async function listen() {
      const app = newApp()
        .post("/", (c) => world.stripe(c.req.raw))
        .post("/wrapper", (c) => world.stripe(Object(c.req)))
        .post("/parsed", async (c) => {
          await c.req.json();
          return world.stripe(c.req.raw);
        })
        .onError((error, c) => c.text(error.message, 500));
      const server = serve({ fetch: app.fetch, port: 0, hostname: "127.0.0.1" });
      onTestFinished(() => void server.close());
      await once(server, "listening");
      const origin = `http://127.0.0.1:${Object(server.address()).port}`;
      return (path: string, event: string | object) => fetch(signed(event, { url: origin + path }));
    }

    test("answers 200 and 413", async () => {
      const post = await listen();
      watchLog();
      expect((await post("/", payment("evt_6", "C-6"))).status).toBe(200);
      expect((await post("/", "x".repeat(6 * 1_024 * 1_024 + 1))).status).toBe(413);
      expect(await world.consume()).toHaveLength(1);
    });

    test("names the cause if the body was read, or if it gets no Request", async () => {
      const post = await listen();
      expect(await (await post("/parsed", {})).text()).toMatch(/body was already read/);
      expect(await (await post("/wrapper", {})).text()).toMatch(/pass c\.req\.raw/);
    });
  });
});
