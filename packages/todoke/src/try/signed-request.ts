import { randomUUID } from "node:crypto";
import { stringifyJson } from "@todoke/core/base/json";
import type { KnownNames } from "@todoke/core/diagnostics/unknown-names";
import { unknownOptions } from "@todoke/core/diagnostics/unknown-options";
import { type EndpointOptions, toEndpoint } from "@todoke/core/webhooks/endpoint";
import type { ProviderName } from "@todoke/core/webhooks/providers";
import { signatureOf } from "@todoke/core/webhooks/signature";
import type { WebhookOptions } from "@todoke/functions/webhook";
import { collectWarnings } from "./test-warnings.ts";

type HeaderValues = Readonly<Record<string, string>>;

export interface SignedRequestOptions extends EndpointOptions {
  /** A text or bytes are sent as they are, anything else as JSON. */
  readonly body: unknown;
  /** @default "http://localhost/" */
  readonly url?: string | URL;
  /** For GitHub, Shopify and Standard Webhooks, which send the id as a header. @default a new one */
  readonly id?: string;
  /** Needed for GitHub and Shopify, which send it as a header: `issues`, `orders/create`. */
  readonly type?: string;
  /** The signed time. @default the current time */
  readonly now?: Date;
  /** Further headers. For a provider object, pass a function that puts the signature into its header. */
  readonly headers?: HeaderValues | ((signature: string) => HeaderValues);
}

/** With `to`, because a test can pass on the options of its `webhook`. */
const OPTIONS = {
  secret: true,
  provider: true,
  to: true,
  body: true,
  url: true,
  id: true,
  type: true,
  now: true,
  headers: true,
} satisfies KnownNames<SignedRequestOptions & WebhookOptions>;

interface Delivery {
  readonly signature: string;
  readonly seconds: string;
  readonly id: string;
  readonly type: string | undefined;
}

const headersByProvider: Record<ProviderName, (delivery: Delivery) => HeaderValues> = {
  stripe: ({ signature, seconds }) => ({ "stripe-signature": `t=${seconds},v1=${signature}` }),
  github: ({ signature, id, type }) => ({
    "x-hub-signature-256": `sha256=${signature}`,
    "x-github-delivery": id,
    "x-github-event": required(type),
  }),
  shopify: ({ signature, id, type }) => ({
    "x-shopify-hmac-sha256": signature,
    "x-shopify-webhook-id": id,
    "x-shopify-topic": required(type),
    "x-shopify-shop-domain": "test.myshopify.com",
  }),
  slack: ({ signature, seconds }) => ({
    "x-slack-signature": `v0=${signature}`,
    "x-slack-request-timestamp": seconds,
  }),
  line: ({ signature }) => ({ "x-line-signature": signature }),
  standard: ({ signature, seconds, id }) => ({
    "webhook-signature": `v1,${signature}`,
    "webhook-timestamp": seconds,
    "webhook-id": id,
  }),
};

function required(type: string | undefined): string {
  if (type !== undefined) return type;
  throw new TypeError("This provider sends the event's type as a header. Pass the option type.");
}

/**
 * Makes a request as a webhook's provider would sign it. Pass it to your route, or to `fetch`.
 *
 * @param name with `secret` and `provider`, as for `webhook`. The first secret of a list signs.
 * @example
 * const request = signedRequest("stripe", { secret, body: { id: "evt_1", type: "invoice.paid" } });
 */
export function signedRequest(name: string, options: SignedRequestOptions): Request {
  collectWarnings(
    unknownOptions({ name: "signedRequest", callee: signedRequest }, options, OPTIONS),
  );
  const { provider, keys } = toEndpoint(name, options);
  const { url = "http://localhost/", id = randomUUID(), type, now = new Date(), headers } = options;
  const chosen = options.provider ?? name;
  if (typeof chosen !== "string" && typeof headers !== "function") {
    throw new TypeError("For a provider object, pass headers: (signature) => ({ … }).");
  }
  const [, providersHeaders] =
    Object.entries(headersByProvider).find(([known]) => known === chosen) ?? [];
  const seconds = String(Math.floor(now.getTime() / 1_000));
  const headersWith = (signature: string) => {
    const own = providersHeaders?.({ signature, seconds, id, type });
    const all = new Headers({ "content-type": "application/json", ...own });
    const further = typeof headers === "function" ? headers(signature) : headers;
    for (const [header, value] of Object.entries(further ?? {})) all.set(header, value);
    return all;
  };
  // What is signed before the body comes from the other headers.
  const unsigned = headersWith("");
  const signed = provider.signed((header) => unsigned.get(header) ?? "");
  const body = toBytes(options.body);
  const signature = signatureOf(provider, keys[0], signed, body);
  return new Request(url, { method: "POST", headers: headersWith(signature), body });
}

function toBytes(body: unknown) {
  if (body === undefined) throw new TypeError("The request has no body. Pass the option body.");
  if (body instanceof Uint8Array) return Buffer.from(body);
  return Buffer.from(typeof body === "string" ? body : stringifyJson(body));
}
