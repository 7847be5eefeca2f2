import { createHash } from "node:crypto";

const NAMESPACE = Buffer.from("7b0f6c1e-52d4-4a3b-9e86-d1c47a90f25b".replaceAll("-", ""), "hex");

/**
 * The UUID of version 5 for an idempotency key. It must never change: a retry after an upgrade would
 * send another key, and the service would act again.
 *
 * @see https://www.rfc-editor.org/rfc/rfc9562#section-5.5
 */
export function computeIdempotencyUuid(idempotencyKey: string): string {
  const bytes = createHash("sha1").update(NAMESPACE).update(idempotencyKey).digest();
  // Sets the bits of the UUID's version and variant.
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x50, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString("hex", 0, 16).replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
