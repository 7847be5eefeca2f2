// Checks the HMAC signature and the timestamp of a webhook request.
import { createHmac, timingSafeEqual } from "node:crypto";
import type { SignedEndpoint } from "./endpoint.ts";
import type { Signed, WebhookProvider } from "./providers.ts";

/** Stripe, Slack and Standard Webhooks all advise five minutes. */
const TOLERANCE_SECONDS = 300;

/** Signs the bytes as they were sent. Decoding them first could make two bodies equal. */
export const computeWebhookSignature = (
  { algorithm = "sha256", encoding }: WebhookProvider<undefined>,
  key: Uint8Array,
  { prefix = "" }: Signed,
  body: Uint8Array,
): string => createHmac(algorithm, key).update(prefix).update(body).digest(encoding);

/**
 * Compares in constant time, so the time of a response tells an attacker nothing about the right
 * signature.
 */
export function hasRightSignature(
  { provider, keys }: SignedEndpoint,
  signed: Signed,
  body: Uint8Array,
): boolean {
  const received = signed.signatures.map((signature) =>
    Buffer.from(provider.encoding === "hex" ? signature.toLowerCase() : signature),
  );
  return keys.some((key) => {
    const expected = Buffer.from(computeWebhookSignature(provider, key, signed, body));
    // The length is no secret, and timingSafeEqual() throws if the two lengths differ.
    return received.some(
      (signature) => signature.length === expected.length && timingSafeEqual(signature, expected),
    );
  });
}

/** @param now epoch milliseconds */
export const hasRightTime = ({ seconds }: Signed, now: number): boolean =>
  seconds === undefined || Math.abs(now / 1_000 - Number(seconds)) <= TOLERANCE_SECONDS;
