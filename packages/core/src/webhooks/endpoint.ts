// Checks the options of a webhook, and turns them into the `Endpoint` with which receive.ts
// verifies requests.

import { asObject } from "../base/object.ts";
import {
  findPastingFault,
  type KnownProvider,
  type KnownTokenProvider,
  type ProviderName,
  providers,
  type TokenProvider,
  type TokenProviderName,
  tokenProviders,
  type WebhookProvider,
} from "./providers.ts";
import { unsetSecretAdvice } from "./unset-secrets.ts";

export interface EndpointOptions<Missing = undefined> {
  /** The signing secret. While you change it, pass the old one and the new one. */
  readonly secret: string | readonly string[];
  /** A known provider, or an object for another HMAC scheme. @default the webhook's name */
  readonly provider?: ProviderName | WebhookProvider<Missing> | Missing;
}

export interface TokenEndpointOptions {
  /**
   * The fixed token that the provider sends in a header. It does not protect the body: anyone who
   * has seen it can send any event. While you change it, pass the old one and the new one.
   */
  readonly token: string | readonly string[];
  /** A known provider, or an object that names the token's header. @default the webhook's name */
  readonly provider?: TokenProviderName | TokenProvider | undefined;
}

/** A webhook whose options are checked. */
export type Endpoint = SignedEndpoint | TokenEndpoint;

export interface SignedEndpoint {
  readonly kind: "signature";
  readonly name: string;
  readonly provider: WebhookProvider<undefined>;
  /** The same provider, if it is one of Todoke's. */
  readonly known: KnownProvider | undefined;
  readonly secrets: readonly string[];
  /** At least one for each secret. None is empty. */
  readonly keys: readonly [Uint8Array, ...Uint8Array[]];
}

export interface TokenEndpoint {
  readonly kind: "token";
  readonly name: string;
  readonly provider: TokenProvider;
  readonly known: KnownTokenProvider | undefined;
  /** None is empty. */
  readonly tokens: readonly [string, ...string[]];
}

type Credentials = Partial<Record<"secret" | "token", string | readonly string[] | undefined>>;

/** @throws TypeError if the name, the provider, a secret or a token is invalid */
export function toEndpoint(
  name: string,
  options: EndpointOptions | TokenEndpointOptions,
): Endpoint {
  // With a dot or a slash, the types or ids of two webhooks could be equal.
  if (typeof name !== "string" || !/^[\w-]+$/.test(name) || name === "todoke") {
    throw new TypeError(
      'The name of a webhook must have only letters, digits, - and _, and must not be "todoke"',
    );
  }
  const provider = toProvider(name, options?.provider ?? name);
  return isSigning(provider)
    ? toSignedEndpoint(name, provider, options ?? {})
    : toTokenEndpoint(name, provider, options ?? {});
}

/**
 * The options that have an effect, as the keys of an object. The caller warns of all other options.
 * Beside a `secret`, `token` has no effect. That is not an error, because an app may pass all its
 * settings for Slack, with the bot's token.
 */
export function listEndpointOptionNames(options: Credentials | undefined): object {
  const hasBoth = options?.secret !== undefined && options.token !== undefined;
  return { secret: true, provider: true, ...(!hasBoth && { token: true }) };
}

function toSignedEndpoint(
  name: string,
  provider: WebhookProvider<undefined>,
  options: Credentials,
): SignedEndpoint {
  if (options.secret === undefined && options.token !== undefined) {
    throw new TypeError(
      `The provider of the webhook ${name} signs its requests, and a token cannot replace the signature. Pass the signing secret as the option secret, and remove the option token`,
    );
  }
  const known = Object.values(providers).find((knownProvider) => knownProvider === provider);
  const secrets = [options.secret ?? []].flat();
  const [first, ...others] =
    known === providers.standard ? secrets.flatMap(listSecretSpellings) : secrets;
  const toKey = (secret: unknown) => {
    const isText = typeof secret === "string" && secret.trim() !== "";
    const key = isText ? (provider.key?.(secret) ?? Buffer.from(secret)) : undefined;
    if (key?.length) return key;
    throw new TypeError(
      `The webhook ${name} has no secret, or an empty one. Anyone could sign a request with that. Pass the provider's signing secret`,
    );
  };
  return {
    kind: "signature",
    name,
    provider,
    known,
    secrets,
    keys: [toKey(first), ...others.map(toKey)],
  };
}

function toTokenEndpoint(
  name: string,
  provider: TokenProvider,
  options: Credentials,
): TokenEndpoint {
  const known = Object.values(tokenProviders).find((knownProvider) => knownProvider === provider);
  if (options.secret !== undefined) {
    const signingAdvice = known?.signingAdvice ? `${known.signingAdvice}. ` : "";
    throw new TypeError(
      `The provider of the webhook ${name} sends a fixed token, which does not protect the body as a signature does. ${signingAdvice}To accept the token, pass the option token, and remove the option secret`,
    );
  }
  const toToken = (value: unknown) => {
    // HTTP removes white space around a header's value, so that is never part of the token.
    const token = typeof value === "string" ? value.trim() : "";
    if (token === "") {
      throw new TypeError(
        `The webhook ${name} has no token, or an empty one. Anyone could send that. Pass the provider's token as the option token`,
      );
    }
    if (/^[ -~]+$/.test(token)) return token;
    throw new TypeError(
      `A token of the webhook ${name} has a line break or another character that is not printable ASCII. A header cannot carry that safely. Copy the token again, or choose another one`,
    );
  };

  const [first, ...others] = [options.token].flat();
  return { kind: "token", name, provider, known, tokens: [toToken(first), ...others.map(toToken)] };
}

/** Some dashboards show `v1,whsec_…`. A sender that decodes this whole text is accepted too. */
const listSecretSpellings = (secret: string): string[] =>
  /^v1,whsec_[\w+/-]{2}/.test(secret) ? [secret.slice("v1,".length), secret] : [secret];

/**
 * Looks for signs that a secret or a token was pasted wrongly. Call it only after no signature or
 * token was right, because a real secret can have a strange form.
 *
 * @returns what to change, without any part of a secret or a token
 */
export function findSecretAdvice(endpoint: Endpoint): string | undefined {
  const [noun, secrets] =
    endpoint.kind === "token" ? ["Token", endpoint.tokens] : ["Secret", endpoint.secrets];
  const faults = secrets.flatMap((secret, index) => {
    const fault = (endpoint.known?.secretFault ?? findPastingFault)(secret);
    const which =
      secrets.length === 1 ? `The ${noun.toLowerCase()}` : `${noun} ${index + 1} of the list`;
    return fault ? `${which} ${unsetSecretAdvice.get(secret) ?? fault}` : [];
  });
  return faults.join(". ") || undefined;
}

type Provider = WebhookProvider<undefined> | TokenProvider;

/** An object with both `signed` and `tokenHeader` must never be satisfied by a token. */
const isSigning = (provider: Provider): provider is WebhookProvider<undefined> =>
  asObject(provider).signed !== undefined;

const providersByName = new Map(Object.entries({ ...providers, ...tokenProviders }));

function toProvider(name: string, chosen: string | Provider): Provider {
  if (typeof chosen === "string") {
    const known = providersByName.get(chosen);
    if (known) return known;
    throw new TypeError(
      `The webhook ${name} has no known provider. Set the option provider to an object, or to one of: ${[...providersByName.keys()].join(", ")}`,
    );
  }
  const canVerify = isSigning(chosen)
    ? typeof chosen.signed === "function" && ["hex", "base64"].includes(chosen.encoding)
    : typeof chosen.tokenHeader === "string" && /^[\w.-]+$/.test(chosen.tokenHeader);
  if (canVerify && typeof chosen.read === "function") return chosen;
  throw new TypeError(
    `The provider of the webhook ${name} needs the functions signed and read, and the encoding "hex" or "base64". If it sends a fixed token, it needs only read, and the header's name as tokenHeader`,
  );
}
