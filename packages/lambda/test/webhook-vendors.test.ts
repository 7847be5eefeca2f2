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
  let advice: string | undefined;
  const request = new Request("http://127.0.0.1/hook", { method: "POST", body, headers });
  const response = await receiveWebhook(request, toEndpoint(name, { secret: secrets }), {
    clock: () => NOW * 1_000,
    send: async (events) => void sent.push(...events.map((event) => JSON.parse(event.body))),
    report(notAccepted) {
      why = notAccepted.why;
      if ("advice" in notAccepted) advice = notAccepted.advice;
    },
  });
  return { status: response.status, text: await response.text(), sent, why, advice };
}

async function deliverSigned(name: ProviderName, body: string | object, seconds = NOW) {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  return deliver(name, text, await signers[name](text, seconds));
}

const refused = (why: string, advice?: string) => ({
  status: 401,
  text: "",
  sent: [],
  why,
  advice: advice && expect.stringContaining(advice),
});

const rewritten = (headers: HeaderValues, rewrite: (value: string) => string, names = /./) =>
  Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [
      name,
      names.test(name) ? rewrite(value) : value,
    ]),
  );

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

    test("headers that a proxy has spaced, repeated or joined give the same message", async () => {
      const headers = await signers[name](body, NOW);
      const plain = await deliver(name, body, headers);
      for (const changed of [
        rewritten(headers, (value) => value.replaceAll(",", ", ")),
        rewritten(headers, (value) => value.replaceAll(",", " \t,\t")),
        rewritten(headers, (value) => `${value}, ${value}`),
        rewritten(headers, (value) => `${value},${value},\t${value},`),
        rewritten(headers, (value) => `${value.slice(0, -4)}, ${value}`, /signature|hmac/),
      ]) {
        expect(await deliver(name, body, changed)).toEqual(plain);
        expect(await deliver(name, `${body} `, changed)).toEqual(refused("wrong_signature"));
      }
    });

    test.each(["", ",", "nonsense", "v9=00", "v1a,AAAA"])(
      "the signature %j is wrong, and not absent",
      async (value) => {
        const headers = rewritten(await signers[name](body, NOW), () => value, /signature|hmac/);
        expect(await deliver(name, body, headers)).toMatchObject({
          status: 401,
          why: "wrong_signature",
        });
      },
    );

    test("another provider's route names this one", async () => {
      const route = name === "line" ? "stripe" : "line";
      expect(await deliver(route, body, await signers[name](body, NOW))).toEqual(
        refused("wrong_provider", `"${name}"`),
      );
    });

    test("a token never replaces the signature", async () => {
      for (const header of ["x-gitlab-token", "x-payjp-webhook-token"]) {
        expect(await deliver(name, body, { [header]: secret })).toEqual(
          refused("wrong_provider", "token header"),
        );
      }
    });

    test("a secret in quotes is named, and does not stop the right one", async () => {
      const headers = await signers[name](body, NOW);
      expect(await deliver(name, body, headers, [`"${secret}"`, secret])).toMatchObject(accepted);
      expect(await deliver(name, body, headers, [otherSecret, `"${secret}"`])).toEqual(
        refused("invalid_secret", "Secret 2 of the list is in quotes"),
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

test("an id that may be stored already stays as it is", async () => {
  const headers = { ...(await signers.github(body)), "x-github-delivery": "a, a" };
  expect(await deliver("github", body, headers)).toMatchObject({ sent: [{ id: "github/a, a" }] });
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

test.each(["x-shopify", "shopify"])(
  "the headers %s-… give the same event and attributes",
  async (prefix) => {
    const values = {
      "webhook-id": "S-1",
      topic: "orders/paid",
      "shop-domain": "tea.myshopify.com",
      "hmac-sha256": getHmac("{}", secret),
      "event-id": "E-1",
      "triggered-at": "2026-05-20T00:00:00Z",
      test: "true",
    };
    const headers = Object.fromEntries(
      Object.entries(values).map(([name, value]) => [`${prefix}-${name}`, value]),
    );
    const request = new Request("http://127.0.0.1/hook", { method: "POST", body: "{}", headers });
    const sent: unknown[] = [];
    await receiveWebhook(request, toEndpoint("shopify", { secret }), {
      clock: () => NOW * 1_000,
      send: async (events) => void sent.push(...events),
      report() {},
    });
    expect(sent).toMatchObject([
      {
        body: expect.stringContaining('"shopify/S-1"'),
        messageAttributes: {
          "X-Shopify-Event-Id": { stringValue: "E-1" },
          "X-Shopify-Triggered-At": { stringValue: "2026-05-20T00:00:00Z" },
          "X-Shopify-Test": { stringValue: "true" },
        },
      },
    ]);
  },
);

test.each<[ProviderName, string, string]>([
  ["stripe", "sk_test_hanako", "starts with whsec_"],
  ["stripe", "whsec_hanako\n", "line break"],
  ["github", "ghp_hanako", "field Secret"],
  ["shopify", "shpat_hanako", "client secret"],
  ["slack", "xoxb-hanako", "Signing Secret"],
  ["line", "hanako".repeat(28), "Channel secret"],
  ["standard", "polar_whs_hanako", "btoa(secret)"],
  ["standard", " whsec_hanako", "a space"],
  ["standard", "v1,whsec_", "followed by base64"],
])("%s names the wrong form of %j", async (name, wrong, advice) => {
  const result = await deliver(name, body, await signers[name](body, NOW), [wrong]);
  expect(result).toEqual(refused("invalid_secret", advice));
  expect(result.advice).not.toContain("hanako");
});

test("a secret of a strange form works if the provider signs with it", async () => {
  for (const strange of ['"quoted"', "line\n", "ghp_token"]) {
    const headers = {
      ...(await signers.github(body)),
      "x-hub-signature-256": await sign(strange, body),
    };
    expect(await deliver("github", body, headers, [strange])).toMatchObject({ status: 200 });
  }
  for (const spelling of [`v1,${secret}`, `${secret}\n`, secret.replace("whsec_", "")]) {
    const headers = signers.standard(body, NOW);
    expect(await deliver("standard", body, headers, [spelling])).toMatchObject({ status: 200 });
    expect(await deliver("standard", "{}", headers, [spelling])).toEqual(
      refused("wrong_signature"),
    );
  }
});

test("a sender that does not decode its secret, as Polar, needs btoa", async () => {
  const signature = `v1,${hmac(`1.${NOW}.${body}`).digest("base64")}`;
  const headers = { ...signers.standard(body, NOW), "webhook-signature": signature };
  expect(await deliver("standard", body, headers)).toEqual(refused("invalid_secret", "btoa"));
  expect(await deliver("standard", body, headers, [btoa(secret)])).toMatchObject({ status: 200 });
});

test.each([
  [{ type: "a", event_type: "b" }, "standard.a"],
  [{ type: 1, event_type: "b" }, "standard.b"],
  [{ type: "", eventType: "c" }, "standard.c"],
  [{ kind: "d" }, "standard/untyped"],
])("Svix's %j has the type %s", async (data, type) => {
  expect((await deliverSigned("standard", data)).sent).toEqual([{ id: "standard/1", type, data }]);
});

test("Slack's rate limit is one event for each app, workspace and minute", async () => {
  const data = { type: "app_rate_limited", api_app_id: "A", team_id: "T", minute_rate_limited: 60 };
  expect((await deliverSigned("slack", data)).sent).toEqual([
    { id: "slack/app_rate_limited/A/T/60", type: "slack.app_rate_limited", data },
  ]);
});

test("GitHub's form gives the same message as its JSON", async () => {
  const payload = '{"action":"opened","title":"1 + 1 & 100% = 𠮷"}';
  const form = String(new URLSearchParams({ payload }));
  expect(await deliverSigned("github", form)).toEqual(await deliverSigned("github", payload));
});

test.each<[ProviderName, string, string]>([
  ["github", 'payload={"a":"%FF"}', "Content type to application/json"],
  ["shopify", "<order/>", "format to JSON"],
  ["slack", "command=%2Ftea", "Slash Commands"],
  ["slack", "payload=%7B%7D", "Interactivity"],
  ["standard", "a=1", "content type to application/json"],
])("%s names the setting for %s", async (name, text, setting) => {
  expect((await deliverSigned(name, text)).sent).toMatchObject([
    { data: { why: expect.stringContaining(setting), body: text } },
  ]);
});

test("a header that a proxy has removed is named", async () => {
  const { "x-github-event": _, ...headers } = await signers.github(body);
  expect((await deliver("github", body, headers)).sent).toMatchObject([
    { data: { why: expect.stringMatching(/no type.*x-github-event/) } },
  ]);
});
