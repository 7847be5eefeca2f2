// The events of this release's app, and the providers of its webhooks.

import { createHmac } from "node:crypto";
import { findFreePort } from "@todoke/testing/free-port";
import { expect } from "vitest";
import type { Fields, Json } from "../harness/frozen.ts";
import { event, type System } from "../harness/system.ts";
import { until } from "../harness/until.ts";

export const order = (id: string) => event("order.placed", { id });
export const quote = (id: string) => event("quote.asked", { id });
export const trace = {
  traceparent: "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
  tracestate: "shop=1",
};

/** Sends an event to the queue, with message attributes. */
export const sendWith = ({ queue }: System, body: Json, attributes: Json) =>
  queue("todoke-events", "SendMessage", {
    MessageBody: JSON.stringify(body),
    MessageAttributes: Object.fromEntries(
      Object.entries(attributes).map(([name, StringValue]) => [
        name,
        { DataType: "String", StringValue },
      ]),
    ),
  });

const SECRET = "whsec_dG9kb2tlLXRlc3Q=";

type Sign = (
  prefix: string,
  encoding: "hex" | "base64",
  toKey?: (secret: string) => string | Buffer,
  algorithm?: string,
) => string;

/** Each signs as its provider describes it, and uses no code of the package. */
const headersOf: Record<string, (sign: Sign, seconds: string, headers: Fields) => Fields> = {
  stripe: (sign, seconds) => ({
    "stripe-signature": `t=${seconds},v1=${sign(`${seconds}.`, "hex")}`,
  }),
  github: (sign) => ({ "x-hub-signature-256": `sha256=${sign("", "hex")}` }),
  shopify: (sign) => ({ "x-shopify-hmac-sha256": sign("", "base64") }),
  slack: (sign, seconds) => ({
    "x-slack-signature": `v0=${sign(`v0:${seconds}:`, "hex")}`,
    "x-slack-request-timestamp": seconds,
  }),
  line: (sign) => ({ "x-line-signature": sign("", "base64") }),
  clerk(sign, seconds, headers) {
    const name = "svix-id" in headers ? "svix" : "webhook";
    const signature = sign(`${headers[`${name}-id`]}.${seconds}.`, "base64", (secret) =>
      Buffer.from(secret.slice(6), "base64"),
    );
    return { [`${name}-signature`]: `v1,${signature}`, [`${name}-timestamp`]: seconds };
  },
  billing: (sign, seconds) => ({
    "x-signatures": `00 ${sign(`${seconds}:`, "hex", (secret) => `key of ${secret}`, "sha512")}`,
    "x-time": seconds,
  }),
};

/**
 * @param request.secret `null` for a request without a signature
 * @returns the options of `fetch`
 */
export function signed({ name, body, headers = {}, secret = SECRET, secondsAgo = 0 }: Json) {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  const sign: Sign = (prefix, encoding, toKey = String, algorithm = "sha256") =>
    createHmac(algorithm, toKey(secret))
      .update(prefix + text)
      .digest(encoding);
  const signature =
    secret &&
    headersOf[name === "unlinked" ? "stripe" : name]?.(
      sign,
      String(Math.floor(Date.now() / 1_000) - secondsAgo),
      headers,
    );
  return { method: "POST", headers: { ...headers, ...signature }, body: text };
}

/**
 * A request of each provider, and the events that it holds.
 * @param attempt changes the fields that differ between a provider's retries
 */
export function deliveries(attempt: number) {
  const stripe = { id: "evt_1", type: "invoice.paid", data: { object: { name: "が𠮷" } } };
  const slack = { type: "event_callback", event_id: "Ev1", event: { type: "app_mention" } };
  const line = ["L1", "L2"].map((webhookEventId) => ({ type: "message", webhookEventId }));
  const billing = { number: 7, kind: "closed" };
  const one = (
    name: string,
    body: Json,
    headers: Json,
    id: string,
    type: string,
    data = body,
    source?: string,
  ) => ({ name, body, headers, events: [{ id, type, data, source }] });
  const shop = {
    "x-shopify-webhook-id": "S-1",
    "x-shopify-topic": "orders/create",
    "x-shopify-shop-domain": "shop.example",
  };
  return [
    one(
      "stripe",
      { ...stripe, pending_webhooks: attempt },
      {},
      "stripe/evt_1",
      "stripe.invoice.paid",
      stripe,
    ),
    one(
      "github",
      { ref: "main" },
      { "x-github-delivery": "G-1", "x-github-event": "push" },
      "github/G-1",
      "github.push",
    ),
    one(
      "github",
      { action: "opened" },
      { "x-github-delivery": "G-2", "x-github-event": "issues" },
      "github/G-2",
      "github.issues.opened",
    ),
    one(
      "shopify",
      { id: 5 },
      shop,
      "shopify/S-1",
      "shopify.orders/create",
      undefined,
      "shop.example",
    ),
    one("slack", slack, {}, "slack/Ev1", "slack.app_mention"),
    {
      name: "line",
      body: {
        destination: "U1",
        events: line.map((each) => ({ ...each, deliveryContext: { isRedelivery: attempt > 1 } })),
      },
      events: line.map((data) => ({
        id: `line/${data.webhookEventId}`,
        type: "line.message",
        data,
        source: "U1",
      })),
    },
    one(
      "clerk",
      { type: "user.created", data: {} },
      { "webhook-id": "msg_1" },
      "clerk/msg_1",
      "clerk.user.created",
    ),
    one(
      "clerk",
      { type: "user.created", data: {} },
      { "svix-id": "msg_2" },
      "clerk/msg_2",
      "clerk.user.created",
    ),
    one(
      "billing",
      { ...billing, attempt },
      { "x-account": "A-1" },
      "billing/7",
      "billing.closed",
      billing,
      "A-1",
    ),
  ];
}

/** More than SQS takes without compression. */
export const PADDING = 1_500_000;

/** Runs app/src/hooks.ts with `todoke exec`. */
export async function startHooks({ app, state }: System) {
  const port = await findFreePort();
  const address = `http://127.0.0.1:${port}`;
  const command = [process.execPath, "src/hooks.ts", `${port}`];
  const { child, ended, printed } = app.spawn(app.bin, [
    "exec",
    "--state",
    state,
    "--",
    ...command,
  ]);
  await until("the routes answer", () => {
    expect(child.exitCode, printed()).toBeNull();
    return fetch(address).then(
      ({ status }) => status === 404,
      () => false,
    );
  });
  return {
    async deliver(request: Json) {
      const response = await fetch(`${address}/${request.name}`, signed(request));
      return { status: response.status, text: await response.text() };
    },
    /** @returns the JSON lines that the routes have logged */
    async stop() {
      await fetch(`${address}/stop`).catch(() => undefined);
      const { stdout, stderr } = await ended;
      return `${stdout}\n${stderr}`
        .split("\n")
        .filter((line) => line.startsWith("{"))
        .map((line) => JSON.parse(line));
    },
  };
}
