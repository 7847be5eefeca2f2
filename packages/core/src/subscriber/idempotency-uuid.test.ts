import { expect, test } from "vitest";
import { computeIdempotencyUuid } from "./idempotency-uuid.ts";

// The values are from Python's uuid.uuid5. Services have stored such keys, so never update them.
test.each([
  ["mail/I-1", "aae36959-ef1d-564e-8eac-953b6ed46ebc"],
  ["mail/I-1#type=refund", "5ad304f5-6144-50b6-bddc-af67e89b0f38"],
  ["mail/𠮷田-7", "4736b459-5ab9-52c3-8a3f-fbb5142a0be5"],
  ["mail/\ud800", "42f69836-c630-506c-90d2-6c5e0136cf9d"],
  [`mail/${"9".repeat(1_024)}`, "064eff86-55b4-567a-9303-5ec40b86516f"],
])("the UUID of key %# never changes", (key, uuid) => {
  expect(computeIdempotencyUuid(key)).toBe(uuid);
});
