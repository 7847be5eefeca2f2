// Authenticates a webhook request whose provider sends a fixed token in a header, not a signature.
import { createHash, timingSafeEqual } from "node:crypto";
import type { TokenEndpoint } from "./endpoint.ts";
import { tidyHeaderValue } from "./headers.ts";
import type { Header } from "./providers.ts";

/**
 * Checks the token, also after a proxy has repeated the headers.
 *
 * @returns undefined if the token is wrong. Otherwise the other headers, so that no later step can
 * store the token.
 */
export function checkToken(
  { provider, tokens }: TokenEndpoint,
  headers: Headers,
): Header | undefined {
  const tokenHeader = provider.tokenHeader.toLowerCase();
  const asSent: Header = (name) => headers.get(name) ?? "";
  const tidied: Header = (name) => tidyHeaderValue(asSent(name));
  const validHeaders = [asSent, tidied].find((header) =>
    tokens.some((token) => isSame(header(tokenHeader), token)),
  );
  if (!validHeaders) return undefined;
  return (name) => (name.toLowerCase() === tokenHeader ? "" : validHeaders(name));
}

/**
 * Compares in constant time. All hashes have the same length, so a guess of the right length takes
 * no longer than any other.
 */
const isSame = (received: string, token: string): boolean =>
  timingSafeEqual(sha256(received), sha256(token));

const sha256 = (text: string): Buffer => createHash("sha256").update(text).digest();
