import {
  type KnownProvider,
  type ProviderName,
  pastingFault,
  providers,
  type WebhookProvider,
} from "./providers.ts";

export interface EndpointOptions {
  /** The signing secret. While you change it, pass the old one and the new one. */
  readonly secret: string | readonly string[];
  /** A known provider, or an object for another HMAC scheme. @default the webhook's name */
  readonly provider?: ProviderName | WebhookProvider;
}

/** A webhook whose options are checked. */
export interface Endpoint {
  readonly name: string;
  readonly provider: WebhookProvider;
  /** The same provider, if it is one of Todoke's. */
  readonly known: KnownProvider | undefined;
  readonly secrets: readonly string[];
  /** At least one for each secret. None is empty. */
  readonly keys: readonly [Uint8Array, ...Uint8Array[]];
}

/** @throws TypeError if the name, the provider or a secret is invalid */
export function toEndpoint(name: string, options: EndpointOptions): Endpoint {
  // With a dot or a slash, the types or ids of two webhooks could be equal.
  if (typeof name !== "string" || !/^[\w-]+$/.test(name) || name === "todoke") {
    throw new TypeError(
      'The name of a webhook must have only letters, digits, - and _, and must not be "todoke"',
    );
  }
  const provider = toProvider(name, options?.provider ?? name);
  const known = Object.values(providers).find((one) => one === provider);
  const secrets = [options?.secret].flat();
  const [first, ...others] = known === providers.standard ? secrets.flatMap(spellings) : secrets;
  const toKey = (secret: unknown) => {
    const isText = typeof secret === "string" && secret.trim() !== "";
    const key = isText ? (provider.key?.(secret) ?? Buffer.from(secret)) : undefined;
    if (key?.length) return key;
    throw new TypeError(
      `The webhook ${name} has no secret, or an empty one. Anyone could sign a request with that. Pass the provider's signing secret`,
    );
  };
  return { name, provider, known, secrets, keys: [toKey(first), ...others.map(toKey)] };
}

/** Some dashboards show `v1,whsec_…`. A sender that decodes this whole text is accepted too. */
const spellings = (secret: string): string[] =>
  /^v1,whsec_[\w+/-]{2}/.test(secret) ? [secret.slice("v1,".length), secret] : [secret];

/**
 * Asked only after no signature was right: a provider can really have a secret of a strange form.
 *
 * @returns what to change, without any part of a secret
 */
export function secretAdvice({ known, secrets }: Endpoint): string | undefined {
  const faults = secrets.flatMap((secret, index) => {
    const fault = (known?.secretFault ?? pastingFault)(secret);
    const which = secrets.length === 1 ? "The secret" : `Secret ${index + 1} of the list`;
    return fault ? `${which} ${fault}` : [];
  });
  return faults.join(". ") || undefined;
}

function toProvider(name: string, chosen: string | WebhookProvider): WebhookProvider {
  if (typeof chosen === "string") {
    const known = new Map(Object.entries(providers)).get(chosen);
    if (known) return known;
    throw new TypeError(
      `The webhook ${name} has no known provider. Set the option provider to an object, or to one of: ${Object.keys(providers).join(", ")}`,
    );
  }
  const { encoding, signed, read } = chosen;
  const hasFunctions = typeof signed === "function" && typeof read === "function";
  if (hasFunctions && (encoding === "hex" || encoding === "base64")) return chosen;
  throw new TypeError(
    `The provider of the webhook ${name} needs the functions signed and read, and the encoding "hex" or "base64"`,
  );
}
