import { randomUUID } from "node:crypto";
import type { OrInCall } from "@todoke/core/base/in-call";
import { stringifyJson } from "@todoke/core/base/json";
import type { KnownNames } from "@todoke/core/base/unknown-names";
import {
  type EndpointOptions,
  listEndpointOptionNames,
  type TokenEndpointOptions,
  toEndpoint,
} from "@todoke/core/webhooks/endpoint";
import type { ProviderName, TokenProviderName } from "@todoke/core/webhooks/providers";
import { computeWebhookSignature } from "@todoke/core/webhooks/signature";
import { assertSetupOptions } from "@todoke/lambda/options";
import type { WebhookOptions } from "@todoke/lambda/webhook";

type HeaderValues = Readonly<Record<string, string>>;

/** Core's base/in-call.ts explains `Missing`. */
interface RequestOptions<Missing = undefined> {
  /** A text or bytes are sent as they are, anything else as JSON. */
  readonly body: unknown;
  /** @default "http://localhost/" */
  readonly url?: string | URL | Missing;
  /** For GitHub, GitLab, Shopify and Standard Webhooks, which send the id as a header. @default a new one */
  readonly id?: string | Missing;
  /** Needed for GitHub and Shopify, which send it as a header: `issues`, `orders/create`. */
  readonly type?: string | Missing;
  /** The signed time. @default the current time */
  readonly now?: Date | Missing;
  /** Further headers. For a provider object that signs, pass a function that puts the signature into its header. */
  readonly headers?: HeaderValues | ((signature: string) => HeaderValues) | Missing;
}

export interface SignedRequestOptions<Missing = never>
  extends EndpointOptions<Missing>,
    RequestOptions<Missing> {}

export interface TokenRequestOptions extends TokenEndpointOptions, RequestOptions {}

/** With `to`, because a test can pass on the options of its `webhook`. */
const OPTIONS = {
  to: true,
  body: true,
  url: true,
  id: true,
  type: true,
  now: true,
  headers: true,
} satisfies KnownNames<RequestOptions & Pick<WebhookOptions, "to">>;

interface Delivery {
  readonly signature: string;
  readonly seconds: string;
  readonly id: string;
  readonly type: string | undefined;
}

const headersByProvider: Record<
  ProviderName | TokenProviderName,
  (delivery: Delivery) => HeaderValues
> = {
  stripe: ({ signature, seconds }) => ({ "stripe-signature": `t=${seconds},v1=${signature}` }),
  github: ({ signature, id, type }) => ({
    "x-hub-signature-256": `sha256=${signature}`,
    "x-github-delivery": id,
    "x-github-event": requireType(type),
  }),
  shopify: ({ signature, id, type }) => ({
    "x-shopify-hmac-sha256": signature,
    "x-shopify-webhook-id": id,
    "x-shopify-topic": requireType(type),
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
  payjp: () => ({}),
  gitlab: ({ id }) => ({ "idempotency-key": id }),
};

function requireType(type: string | undefined): string {
  if (type !== undefined) return type;
  throw new TypeError("This provider sends the event's type as a header. Pass the option type.");
}

/**
 * Makes a request as a webhook's provider would send it. Pass it to your route, or to `fetch`.
 *
 * @param name with `provider`, and `secret` or `token`, as for `webhook`. The first of a list is used.
 * @example
 * const request = signedRequest("stripe", { secret, body: { id: "evt_1", type: "invoice.paid" } });
 */
export function signedRequest<Use extends string = "call">(
  name: string,
  options: OrInCall<
    Use,
    SignedRequestOptions,
    SignedRequestOptions<undefined> | TokenRequestOptions
  >,
): Request {
  const names = { ...listEndpointOptionNames(options), ...OPTIONS };
  assertSetupOptions("signedRequest", options, names);
  const endpoint = toEndpoint(name, options);
  const { url = "http://localhost/", id = randomUUID(), type, now = new Date(), headers } = options;
  const chosenProvider = options.provider ?? name;
  if (
    endpoint.kind === "signature" &&
    typeof chosenProvider !== "string" &&
    typeof headers !== "function"
  ) {
    throw new TypeError("For a provider object, pass headers: (signature) => ({ … }).");
  }
  const [, buildProviderHeaders] =
    Object.entries(headersByProvider).find(([known]) => known === chosenProvider) ?? [];
  const seconds = String(Math.floor(now.getTime() / 1_000));
  const buildHeaders = (signature: string) => {
    const standardHeaders = buildProviderHeaders?.({ signature, seconds, id, type });
    const result = new Headers({ "content-type": "application/json", ...standardHeaders });
    if (endpoint.kind === "token") result.set(endpoint.provider.tokenHeader, endpoint.tokens[0]);
    const further = typeof headers === "function" ? headers(signature) : headers;
    for (const [header, value] of Object.entries(further ?? {})) result.set(header, value);
    return result;
  };
  const unsigned = buildHeaders("");
  const body = toBytes(options.body);
  if (endpoint.kind === "token")
    return new Request(url, { method: "POST", headers: unsigned, body });
  const { provider, keys } = endpoint;
  // Some providers sign the values of other headers too, such as the time. So the headers were
  // first built without a signature, and those values are read from them.
  const signed = provider.signed((header) => unsigned.get(header) ?? "");
  const signature = computeWebhookSignature(provider, keys[0], signed, body);
  return new Request(url, { method: "POST", headers: buildHeaders(signature), body });
}

function toBytes(body: unknown) {
  if (body === undefined) throw new TypeError("The request has no body. Pass the option body.");
  if (body instanceof Uint8Array) return Buffer.from(body);
  return Buffer.from(typeof body === "string" ? body : stringifyJson(body));
}
