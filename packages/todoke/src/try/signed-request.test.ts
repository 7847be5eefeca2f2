// The webhook's own check is compared with the vendors' packages in packages/lambda.
import {
  type EndpointOptions,
  type TokenEndpointOptions,
  toEndpoint,
} from "@todoke/core/webhooks/endpoint";
import type { WebhookProvider } from "@todoke/core/webhooks/providers";
import { receiveWebhook } from "@todoke/core/webhooks/receive";
import type { WebhookOptions, webhook } from "@todoke/lambda/webhook";
import { expect, expectTypeOf, test } from "vitest";
import { type SignedRequestOptions, signedRequest } from "./signed-request.ts";

const secret = "whsec_c2VjcmV0";
const inner = { type: "paid", webhookEventId: "1" };
const body = { ...inner, id: "1", event_id: "1", event: inner, events: [inner], big: 2n ** 60n };

async function deliver(
  name: string,
  request: Request,
  options: EndpointOptions | TokenEndpointOptions = { secret },
) {
  const sent: string[] = [];
  const { status } = await receiveWebhook(request, toEndpoint(name, options), {
    clock: Date.now,
    send: async (events) =>
      void sent.push(...events.map((one) => `${one.eventId} ${one.eventType}`)),
    report() {},
  });
  return [status, ...sent];
}

test.each(["stripe", "github", "shopify", "slack", "line", "standard"])(
  "signs for %s",
  async (name) => {
    const request = (own: string) =>
      signedRequest(name, { secret: own, body, id: "1", type: "paid" });
    expect(await deliver(name, request(secret))).toEqual([200, `${name}/1 ${name}.paid`]);
    expect(await deliver(name, request("whsec_b3RoZXI="))).toEqual([401]);
  },
);

test.each<[string, TokenEndpointOptions["provider"]]>([
  ["payjp", undefined],
  ["code", "gitlab"],
  ["shop", { tokenHeader: "X-Key", read: (data) => [{ id: data.id, type: data.type, data }] }],
])("sends the first token for %s", async (name, provider) => {
  const request = (...token: string[]) =>
    signedRequest(name, { token, provider, id: "1", body: { ...body, object_kind: "paid" } });
  const options = { token: "right", provider };
  expect(await deliver(name, request("right", "other"), options)).toEqual([
    200,
    `${name}/1 ${name}.paid`,
  ]);
  expect(await deliver(name, request("other", "right"), options)).toEqual([401]);
});

test("an optional input may be undefined, and the parameters are those of a signed webhook", async () => {
  const request = signedRequest("stripe", {
    secret,
    body,
    provider: undefined,
    url: undefined,
    id: undefined,
    type: undefined,
    now: undefined,
    headers: undefined,
  });
  expect(await deliver("stripe", request)).toEqual([200, "stripe/1 stripe.paid"]);
  expectTypeOf<Parameters<typeof signedRequest>[1]>().toEqualTypeOf<SignedRequestOptions>();
  expectTypeOf<Parameters<typeof webhook>[1]>().toEqualTypeOf<WebhookOptions>();
});

test("signs with a given time", async () => {
  const request = signedRequest("stripe", { secret, body, now: new Date(0) });
  expect(request.headers.get("stripe-signature")).toMatch(/^t=0,/);
  expect(await deliver("stripe", request)).toEqual([401]);
});

test("signs for a provider object", async () => {
  const provider: WebhookProvider = {
    encoding: "hex",
    signed: (header) => ({ signatures: [header("x-signature")], prefix: header("x-nonce") }),
    read: (data) => [{ id: data.id, type: data.type, data }],
  };
  const options = { secret, provider, body };
  const headers = (signature: string) => ({ "x-signature": signature, "x-nonce": "n" });
  const request = signedRequest("shop", { ...options, headers });
  expect(await deliver("shop", request, options)).toEqual([200, "shop/1 shop.paid"]);
  expect(() => signedRequest("shop", options)).toThrow(/pass headers/);
});

test("names a missing option", () => {
  expect(() => signedRequest("github", { secret, body })).toThrow(/option type/);
  expect(() => signedRequest("stripe", { secret, body: undefined })).toThrow(/option body/);
});
