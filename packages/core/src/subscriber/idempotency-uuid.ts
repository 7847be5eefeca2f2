import { v5 } from "uuid";

const NAMESPACE = "7b0f6c1e-52d4-4a3b-9e86-d1c47a90f25b";

/**
 * The UUID of version 5 for an idempotency key. It must never change for a notification: a retry
 * after an upgrade would send another key, and the service would act again.
 *
 * @param stage undefined for an item without `stage_uuid`
 */
export function computeIdempotencyUuid(idempotencyKey: string, stage?: string): string {
  const name = stage === undefined ? idempotencyKey : `${stage}\n${idempotencyKey}`;
  // For a string with a lone surrogate, the library throws. `Buffer` writes U+FFFD instead.
  return v5(Buffer.from(name), NAMESPACE);
}
