// The webhook providers that Todoke knows, and the types with which an app describes another one.
// base/in-call.ts explains their type parameter `Missing`.
import { isJsonObject, type Json, type JsonObject } from "../base/json.ts";
import { toEventId } from "../definition/event-id.ts";

/** Returns a header of the request, or "" if it is missing. */
export type Header = (name: string) => string;

/** Where a provider's events are. */
interface EventReader<Missing> {
  /**
   * Finds the events of a request whose signature or token is right.
   *
   * @param body parsed as JSON. Integers beyond 2^53 are bigints.
   * @returns the events, or the text that answers a handshake
   * @throws if it does not know the body. The request becomes a dead letter.
   */
  read(body: JsonObject, header: Header): readonly WebhookEvent[] | string;
  /** The headers that `read` uses. The dead letter of an unreadable request keeps them. */
  readonly eventHeaders?: readonly string[] | Missing;
}

/** How a provider signs its requests, and where their events are. */
export interface WebhookProvider<Missing = never> extends EventReader<Missing> {
  /** The hash function of the HMAC. @default "sha256" */
  readonly algorithm?: "sha1" | "sha256" | "sha512" | Missing;
  /** How a signature is written. */
  readonly encoding: "hex" | "base64";
  /** Turns the secret into the key of the HMAC. @default the secret's UTF-8 bytes */
  key?: KeyMethod["key"] | Missing;
  /** Reads the headers that belong to the signature. */
  signed(header: Header): Signed<Missing>;
}

/** As a method, it also accepts an app's function whose parameter is a narrower kind of string. */
interface KeyMethod {
  key(secret: string): Uint8Array;
}

/** A provider that signs nothing, and sends the same token with each request. */
export interface TokenProvider extends EventReader<undefined> {
  /** The header whose whole value is the token. `read` and dead letters do not get this header. */
  readonly tokenHeader: string;
}

export interface Signed<Missing = undefined> {
  /** One of them must be right. */
  readonly signatures: readonly string[];
  /** What is signed before the body. */
  readonly prefix?: string | Missing;
  /** The time of the request in epoch seconds, if `prefix` includes it. */
  readonly seconds?: string | Missing;
}

export interface WebhookEvent {
  /** A text or an integer that is the same in each retry. */
  readonly id: Json | undefined;
  /** If it is no text, the event gets the type `NAME/untyped`, and `overrideType` can name it. */
  readonly type: Json | undefined;
  /** The payload: an object without the fields that change between retries. */
  readonly data: Json | undefined;
  /** Becomes `message.source`: whose event it is, if the payload does not say so. */
  readonly source?: Json | undefined;
}

/** What Todoke also knows of its own providers. Apps cannot set these fields. */
interface KnownDetails {
  /** @returns what is wrong with its form, as a fixed text that follows "The secret" or "The token" */
  secretFault(secret: string): string | undefined;
  /** The setting to change if a body is not a JSON object. */
  readonly formatAdvice?: string;
  /** What to check first if an event has no id. */
  readonly idAdvice?: string;
  /** The field of a form that holds the JSON. */
  readonly formField?: string;
  /** The body cannot tell the type, so the app could not name an event without one. */
  readonly hasTypeHeader?: true;
  /**
   * The message attributes. They are not part of the message's body, because a copy of a recorded
   * event must have the same body.
   */
  attributes?(header: Header): Readonly<Record<string, string>>;
}

export interface KnownProvider extends WebhookProvider, KnownDetails {
  /** A request with none of them has no signature. */
  readonly signatureHeaders: readonly string[];
}

export interface KnownTokenProvider extends TokenProvider, KnownDetails {
  /** How to use the provider's signatures instead of its token, if it has both. */
  readonly signingAdvice?: string;
}

/** Mistakes in copying a secret or a token. @see KnownDetails.secretFault */
export function findPastingFault(secret: string): string | undefined {
  if (secret !== secret.trim() || secret.endsWith("\\n")) {
    return "starts or ends with a space or a line break. Remove that";
  }
  return /^["'`“‘].*["'`”’]$/s.test(secret) ? "is in quotes. Remove them" : undefined;
}

/** A check for another credential, which the provider shows near the right one. */
const createSecretCheck = (form: RegExp, fault: string) => (secret: string) =>
  form.test(secret) ? fault : findPastingFault(secret);

const splitFields = (header: string): string[] => header.split(/[\s,]+/);

/** Keeps only the texts that have this prefix, and returns them without it. */
const stripPrefix = (prefix: string, texts: readonly string[]): string[] =>
  texts.filter((text) => text.startsWith(prefix)).map((text) => text.slice(prefix.length));

// Not confirmed with the live services: that Shopify's and Slack's retries have the same body, and that
// only `pending_webhooks` changes in Stripe's. If more changes, a retry becomes a `payload_mismatch`.

/** https://docs.stripe.com/webhooks#verify-manually */
const stripe: KnownProvider = {
  encoding: "hex",
  signatureHeaders: ["stripe-signature"],
  secretFault: (secret) =>
    findPastingFault(secret) ??
    (secret.startsWith("whsec_")
      ? undefined
      : "is not a signing secret, which starts with whsec_. Pass that of the endpoint, and not an API key"),
  signed(header) {
    const fields = splitFields(header("stripe-signature"));
    const [seconds = ""] = stripPrefix("t=", fields);
    return { signatures: stripPrefix("v1=", fields), prefix: `${seconds}.`, seconds };
  },
  // `pending_webhooks` counts the endpoints that have not answered yet.
  read: ({ pending_webhooks: _, ...data }) => [{ id: data.id, type: data.type, data }],
};

/** https://docs.github.com/en/webhooks/using-webhooks/validating-webhook-deliveries */
const github: KnownProvider = {
  encoding: "hex",
  // The second header has a SHA-1 signature, which is refused.
  signatureHeaders: ["x-hub-signature-256", "x-hub-signature"],
  secretFault: createSecretCheck(
    /^(gh[pousr]_|github_pat_|-----BEGIN)/,
    "is an access token or a private key. Pass the text of the webhook's field Secret",
  ),
  formField: "payload",
  formatAdvice: "At GitHub, set the webhook's Content type to application/json",
  hasTypeHeader: true,
  signed: (header) => ({
    signatures: stripPrefix("sha256=", splitFields(header("x-hub-signature-256"))),
  }),
  read(data, header) {
    const event = header("x-github-event");
    if (event === "ping") return [];
    const type = event && typeof data.action === "string" ? `${event}.${data.action}` : event;
    return [{ id: header("x-github-delivery"), type, data }];
  },
  eventHeaders: ["x-github-delivery", "x-github-event"],
};

const toShopifyHeaderNames = (name: string): string[] => [`x-shopify-${name}`, `shopify-${name}`];

const getShopifyHeader = (header: Header, name: string): string =>
  toShopifyHeaderNames(name).map(header).find(Boolean) ?? "";

/** https://shopify.dev/docs/apps/build/webhooks/subscribe/https */
const shopify: KnownProvider = {
  encoding: "base64",
  signatureHeaders: toShopifyHeaderNames("hmac-sha256"),
  secretFault: createSecretCheck(
    /^shp(at|ca|pa|ua)_/,
    "is an access token. Pass the app's client secret, or the key on the shop's page Webhooks",
  ),
  formatAdvice: "At Shopify, set the subscription's format to JSON",
  hasTypeHeader: true,
  signed: (header) => ({ signatures: splitFields(getShopifyHeader(header, "hmac-sha256")) }),
  read: (data, header) => [
    {
      id: getShopifyHeader(header, "webhook-id"),
      type: getShopifyHeader(header, "topic"),
      source: getShopifyHeader(header, "shop-domain"),
      data,
    },
  ],
  attributes: (header) => ({
    "X-Shopify-Event-Id": getShopifyHeader(header, "event-id"),
    "X-Shopify-Triggered-At": getShopifyHeader(header, "triggered-at"),
    "X-Shopify-Test": getShopifyHeader(header, "test"),
  }),
  eventHeaders: ["webhook-id", "topic", "shop-domain"].flatMap(toShopifyHeaderNames),
};

/** https://docs.slack.dev/authentication/verifying-requests-from-slack */
const slack: KnownProvider = {
  encoding: "hex",
  signatureHeaders: ["x-slack-signature"],
  secretFault: createSecretCheck(
    /^(xox[a-z][-.]|xapp-|https:)/,
    "is a token or a URL. Pass the app's Signing Secret",
  ),
  formatAdvice:
    "At Slack, use this Request URL only for Event Subscriptions. Give Slash Commands and Interactivity a route of your own",
  signed(header) {
    const seconds = header("x-slack-request-timestamp");
    const signatures = stripPrefix("v0=", splitFields(header("x-slack-signature")));
    return { signatures, prefix: `v0:${seconds}:`, seconds };
  },
  read(data) {
    const { type, challenge, event, event_id } = data;
    if (type === "url_verification" && typeof challenge === "string") return challenge;
    if (type === "app_rate_limited") {
      // This event has no id. Slack sends one for each app, workspace and minute.
      const parts = [type, data.api_app_id, data.team_id, data.minute_rate_limited].map(toEventId);
      return [{ id: parts.every(Boolean) ? parts.join("/") : undefined, type, data }];
    }
    return [{ id: event_id, type: isJsonObject(event) ? event.type : undefined, data }];
  },
};

/** https://developers.line.biz/en/docs/messaging-api/verify-webhook-signature/ */
const line: KnownProvider = {
  encoding: "base64",
  signatureHeaders: ["x-line-signature"],
  secretFault: createSecretCheck(
    /^(\d{10}|\S{100,})$/,
    "is a channel's id or access token. Pass the Channel secret",
  ),
  signed: (header) => ({ signatures: splitFields(header("x-line-signature")) }),
  read({ events, destination }) {
    if (!Array.isArray(events)) throw new TypeError("The body has no list of events");
    return events.map((event: Json) => {
      // `deliveryContext` says whether this is a retry.
      const { deliveryContext: _, ...data }: JsonObject = isJsonObject(event) ? event : {};
      return { id: data.webhookEventId, type: data.type, source: destination, data };
    });
  },
};

/** Svix sends the same headers under its own name. */
const getStandardHeader = (header: Header, name: string): string =>
  header(`webhook-${name}`) || header(`svix-${name}`);

/** https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md */
const standard: KnownProvider = {
  encoding: "base64",
  signatureHeaders: ["webhook-signature", "svix-signature"],
  secretFault(secret) {
    // Decoding skips white space, and accepts base64url.
    if (/^((v1,)?whsec_[\w+/-]+|\s*[a-zA-Z\d+/]+)={0,2}\s*$/.test(secret)) return undefined;
    return (
      findPastingFault(secret) ??
      "is not whsec_ followed by base64. Pass the signing secret in that form. If the provider signs with the secret's own text, as Polar may, pass btoa(secret)"
    );
  },
  key: (secret) => Buffer.from(secret.replace(/^whsec_/, ""), "base64"),
  signed(header) {
    const seconds = getStandardHeader(header, "timestamp");
    const fields = splitFields(getStandardHeader(header, "signature"));
    const signatures = fields.filter((_, at) => fields[at - 1] === "v1");
    return { signatures, prefix: `${getStandardHeader(header, "id")}.${seconds}.`, seconds };
  },
  read(data, header) {
    // Svix leaves the body to each sender.
    const type = [data.type, data.event_type, data.eventType].find(
      (candidate) => typeof candidate === "string" && candidate !== "",
    );
    return [{ id: getStandardHeader(header, "id"), type, data }];
  },
  eventHeaders: ["webhook-id", "svix-id"],
};

export const providers = { stripe, github, shopify, slack, line, standard };

export type ProviderName = keyof typeof providers;

/** https://docs.pay.jp/v2/guide/developers/event-webhook */
const payjp: KnownTokenProvider = {
  tokenHeader: "x-payjp-webhook-token",
  secretFault: createSecretCheck(
    /^[sp]k_(live|test)_/,
    "is an API key. Pass the token from PAY.JP's webhook settings",
  ),
  // `pending_webhooks` counts the endpoints that have not answered yet. In API v2, the event also
  // has `updated_at`, which may change with that count.
  read: ({ pending_webhooks: _count, updated_at: _time, ...data }) => [
    { id: data.id, type: data.type, data },
  ],
};

const GITLAB_SIGNS =
  'For a signing token, set the option provider to "standard", and see "GitLab" in docs/recipes/payjp-gitlab.md';

/** https://docs.gitlab.com/user/project/integrations/webhooks/#delivery-headers */
const gitlab: KnownTokenProvider = {
  tokenHeader: "x-gitlab-token",
  secretFault: createSecretCheck(
    /^(glpat-|whsec_)/,
    `is an access token or a signing token. Pass the text of the webhook's field Secret token. ${GITLAB_SIGNS}`,
  ),
  signingAdvice: GITLAB_SIGNS,
  formatAdvice: "At GitLab, remove the webhook's custom template, or let it make a JSON object",
  idAdvice: "Use GitLab 17.4 or later",
  // X-Gitlab-Webhook-UUID is new in each resend. X-Gitlab-Event-UUID is shared by events that cause
  // each other. Some events, such as those of a group's members, have only `event_name`.
  read: (data, header) => [
    { id: header("idempotency-key"), type: data.object_kind ?? data.event_name, data },
  ],
  eventHeaders: ["idempotency-key"],
};

export const tokenProviders = { payjp, gitlab };

export type TokenProviderName = keyof typeof tokenProviders;
