// Finds the signature in a request's headers, also after a proxy has rewritten them.
import type { SignedEndpoint } from "./endpoint.ts";
import { type Header, providers, type Signed, tokenProviders } from "./providers.ts";

/** One way to read the headers. The events are read in the way that gave the right signature. */
export interface HeaderReading {
  readonly header: Header;
  readonly signed: Signed;
}

interface Found {
  /** Each reading has a signature. */
  readonly readings: readonly HeaderReading[];
  /** Also true if the header holds nothing that the provider can read. */
  readonly hasSignatureHeader: boolean;
  /** Set if the app's `signed` has thrown. */
  readonly thrown: { readonly error: unknown } | undefined;
}

/** A scheme may sign these, but a scanner or a proxy sends them too. */
const ORDINARY_HEADER =
  /^(host|authorization|date|via|origin|referer|user-agent|forwarded|content-(type|length|encoding)|x-(request-id|real-ip)|(accept|cloudfront-|x-forwarded-|x-original-|x-amzn-|x-amz-cf-).*)$/i;

/**
 * Reads the headers in two ways: as they were sent, and tidied (see `tidyHeaderValue`). The caller
 * tests the readings in their order.
 */
export function findSignature({ provider, known }: SignedEndpoint, headers: Headers): Found {
  const requestedNames = new Set<string>();
  const asSent: Header = (name) => {
    requestedNames.add(name);
    return headers.get(name) ?? "";
  };
  const tidied: Header = (name) => tidyHeaderValue(asSent(name));
  const readings: HeaderReading[] = [];
  let thrown: Found["thrown"];
  // The order matters, because the first reading with a right signature also gives the event's id,
  // which can be in a header. Tidying would shorten an id such as `a, a`, and remove spaces that an
  // app's provider needs, as in a date. So the tidied reading comes first only if a proxy has
  // rewritten the signature header itself.
  const isRewritten = known?.signatureHeaders.some((name) => tidied(name) !== asSent(name));
  for (const header of isRewritten ? [tidied, asSent] : [asSent, tidied]) {
    try {
      const signed = provider.signed(header);
      const signatures = signed.signatures.filter(Boolean);
      if (signatures.length > 0) readings.push({ header, signed: { ...signed, signatures } });
    } catch (error) {
      thrown ??= { error };
    }
  }
  // An app's provider does not list its signature headers, so take the headers that it has asked
  // for.
  const names =
    known?.signatureHeaders ?? [...requestedNames].filter((name) => !ORDINARY_HEADER.test(name));
  const hasSignatureHeader = readings.length > 0 || hasAnyHeader(headers, names);
  return { readings, hasSignatureHeader, thrown };
}

/** @returns the name of a known provider whose signature header is there */
export const findSigningProvider = (headers: Headers): string | undefined =>
  Object.entries(providers).find(([, provider]) =>
    hasAnyHeader(headers, provider.signatureHeaders),
  )?.[0];

/** @returns the name of a known provider whose token header is there */
export const findTokenProvider = (headers: Headers): string | undefined =>
  Object.entries(tokenProviders).find(([, provider]) =>
    hasAnyHeader(headers, [provider.tokenHeader]),
  )?.[0];

export const hasAnyHeader = (headers: Headers, names: readonly string[]): boolean =>
  names.some((name) => typeof headers.get(name) === "string");

/**
 * Undoes what a proxy may do: it puts spaces around commas, or repeats a header. `a,b` then arrives
 * as `a, b, a, b`. The result is the shortest run of fields that the value repeats.
 */
export function tidyHeaderValue(value: string): string {
  const fields = value.split(",").flatMap((field) => field.trim() || []);
  const repeatsAfter = (count: number) =>
    fields.length % count === 0 && fields.every((field, at) => field === fields[at % count]);
  const lastIndexOfRun = fields.findIndex((_, at) => repeatsAfter(at + 1));
  return fields.slice(0, lastIndexOfRun + 1).join(",");
}
