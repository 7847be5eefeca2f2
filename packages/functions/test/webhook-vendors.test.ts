// Each provider against its vendor's own signer, or its verifier if the package has no signer.
import { createHmac } from "node:crypto";
import { validateSignature } from "@line/bot-sdk";
import { sign } from "@octokit/webhooks-methods";
import { getHmac } from "@shopify/shopify-api/test-helpers";
import { isValidSlackRequest } from "@slack/bolt";
import { toEndpoint } from "@todoke/core/webhooks/endpoint";
import type { ProviderName } from "@todoke/core/webhooks/providers";
import { receiveWebhook } from "@todoke/core/webhooks/receive";
import { Webhook } from "standardwebhooks";
import Stripe from "stripe";
import { describe, expect, test } from "vitest";

const secret = `whsec_${btoa("a secret for this test only")}`;
const otherSecret = `whsec_${btoa("another secret")}`;
const NOW = 1_779_235_200;

type HeaderValues = Record<string, string>;
type Signer = (body: string, seconds: number) => HeaderValues | Promise<HeaderValues>;

const hmac = (text: string) => createHmac("sha256", secret).update(text);

const signers = {
  stripe: (payload, timestamp) => ({
    "stripe-signature": Stripe.webhooks.generateTestHeaderString({ payload, secret, timestamp }),
  }),
  github: async (body) => ({
    "x-github-delivery": "1",
    "x-github-event": "paid",
    "x-hub-signature-256": await sign(secret, body),
  }),
  shopify: (body) => ({
    "x-shopify-webhook-id": "1",
    "x-shopify-topic": "paid",
    "x-shopify-shop-domain": "tea.myshopify.com",
    "x-shopify-hmac-sha256": getHmac(body, secret),
  }),
  slack(body, seconds) {
    const signature = `v0=${hmac(`v0:${seconds}:${body}`).digest("hex")}`;
    const headers = { "x-slack-request-timestamp": seconds, "x-slack-signature": signature };
    const nowMilliseconds = seconds * 1_000;
    expect(isValidSlackRequest({ signingSecret: secret, body, headers, nowMilliseconds })).toBe(
      true,
    );
    return { ...headers, "x-slack-request-timestamp": String(seconds) };
  },
  line(body) {
    const signature = hmac(body).digest("base64");
    expect(validateSignature(body, secret, signature)).toBe(true);
    return { "x-line-signature": signature };
  },
  standard: (body, seconds) => ({
    "webhook-id": "1",
    "webhook-timestamp": String(seconds),
    "webhook-signature": new Webhook(secret).sign("1", new Date(seconds * 1_000), body),
  }),
} satisfies Record<ProviderName, Signer>;

async function deliver(name: string, body: string, headers: HeaderValues, secrets = [secret]) {
  const sent: unknown[] = [];
  let why: string | undefined;
  const request = new Request("http://127.0.0.1/hook", { method: "POST", body, headers });
  const response = await receiveWebhook(request, toEndpoint(name, { secret: secrets }), {
    clock: () => NOW * 1_000,
    send: async (events) => void sent.push(...events.map((event) => JSON.parse(event.body))),
    report(notAccepted) {
      why = notAccepted.why;
    },
  });
  return { status: response.status, text: await response.text(), sent, why };
}

async function deliverSigned(name: ProviderName, body: string | object, seconds = NOW) {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  return deliver(name, text, await signers[name](text, seconds));
}

const refused = (why: string) => ({ status: 401, text: "", sent: [], why });

// An event of every provider. It has white space, which parsing would lose.
const inner = { type: "paid", webhookEventId: "1" };
const body = JSON.stringify(
  { ...inner, id: "1", event_id: "1", event: inner, events: [inner], note: "𠮷 $$ \u2028" },
  null,
  2,
);

describe.each(["stripe", "github", "shopify", "slack", "line", "standard"] as const)(
  "%s",
  (name) => {
    const accepted = { status: 200, sent: [{ id: `${name}/1`, type: `${name}.paid` }] };

    test("a signed request is sent, also while the secret is changed", async () => {
      const headers = await signers[name](body, NOW);
      for (const secrets of [[secret], [otherSecret, secret], [secret, otherSecret]]) {
        expect(await deliver(name, body, headers, secrets)).toMatchObject(accepted);
      }
    });

    test("another secret, another body and a missing signature are refused", async () => {
      const headers = await signers[name](body, NOW);
      expect(await deliver(name, body, headers, [otherSecret])).toEqual(refused("wrong_signature"));
      expect(await deliver(name, `${body} `, headers)).toEqual(refused("wrong_signature"));
      expect(await deliver(name, body, {})).toEqual(refused("no_signature"));
    });

    test("a signature that is cut short is refused", async () => {
      const cut = Object.entries(await signers[name](body, NOW)).map(([header, value]) => [
        header,
        /signature|hmac/.test(header) ? value.slice(0, -2) : value,
      ]);
      expect(await deliver(name, body, Object.fromEntries(cut))).toEqual(
        refused("wrong_signature"),
      );
    });

    test("a signed form is kept for a dead letter", async () => {
      expect(await deliverSigned(name, "payload=a+form")).toMatchObject({
        status: 200,
        sent: [{ type: "todoke.unreadable_webhook", data: { body: "payload=a+form" } }],
      });
    });
  },
);

describe.each(["stripe", "slack", "standard"] as const)("the signed time of %s", (name) => {
  test("may be five minutes off", async () => {
    for (const off of [-300, 300]) {
      expect(await deliverSigned(name, body, NOW + off)).toMatchObject({ status: 200 });
    }
    for (const off of [-301, 301]) {
      expect(await deliverSigned(name, body, NOW + off)).toEqual(refused("wrong_time"));
    }
  });

  test("cannot be renewed without the secret", async () => {
    const old = JSON.stringify(await signers[name](body, NOW - 900));
    const renewed = JSON.parse(old.replace(String(NOW - 900), String(NOW)));
    expect(await deliver(name, body, renewed)).toEqual(refused("wrong_signature"));
  });
});

test("handshakes send nothing", async () => {
  const answered = (text: string) => ({ status: 200, text, sent: [] });
  const challenge = { type: "url_verification", challenge: "abc" };
  expect(await deliverSigned("slack", challenge)).toEqual(answered("abc"));
  expect(await deliverSigned("line", { destination: "U1", events: [] })).toEqual(answered(""));
  const ping = { ...(await signers.github("{}")), "x-github-event": "ping" };
  expect(await deliver("github", "{}", ping)).toEqual(answered(""));
});

test("one right signature among several is enough", async () => {
  const stripe = signers.stripe(body, NOW)["stripe-signature"];
  const rolling = { "stripe-signature": stripe.replace(",", `,v1=${"0".repeat(64)},`) };
  expect(await deliver("stripe", body, rolling)).toMatchObject({ status: 200 });
  const svix = {
    "svix-id": "1",
    "svix-timestamp": String(NOW),
    "svix-signature": `v1,AAAA ${signers.standard(body, NOW)["webhook-signature"]}`,
  };
  expect(await deliver("standard", body, svix)).toMatchObject({ sent: [{ id: "standard/1" }] });
});

test("the payload lacks what changes between retries", async () => {
  const stripe = await deliverSigned("stripe", { id: "evt_1", type: "a.b", pending_webhooks: 2 });
  expect(stripe.sent).toEqual([
    { id: "stripe/evt_1", type: "stripe.a.b", data: { id: "evt_1", type: "a.b" } },
  ]);
  const events = [{ ...inner, deliveryContext: { isRedelivery: true } }];
  expect((await deliverSigned("line", { destination: "U1", events })).sent).toEqual([
    { id: "line/1", type: "line.paid", source: "U1", data: inner },
  ]);
});

test("GitHub's type has the action, and Shopify's source is the shop", async () => {
  expect((await deliverSigned("github", { action: "opened" })).sent).toMatchObject([
    { type: "github.paid.opened" },
  ]);
  expect((await deliverSigned("shopify", {})).sent).toMatchObject([
    { source: "tea.myshopify.com" },
  ]);
});
