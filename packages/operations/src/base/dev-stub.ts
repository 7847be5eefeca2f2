import { asObject } from "@todoke/core/base/object";

/**
 * `sst dev` replaces a function with a stub that forwards invocations to the developer's machine.
 * Without an answer from there, the stub waits this long and then reports a success.
 *
 * @see https://github.com/sst/sst/blob/dev/platform/functions/bridge/bridge.go
 */
export const STUB_WAIT_SECONDS = 16;

/**
 * Whether a function's response is the stub's:
 * `{ statusCode: "500", body: "sst dev is not running …" }`.
 */
export function isDevStubResponse(response: unknown): boolean {
  const { batchItemFailures, statusCode, body } = asObject(response);
  // Either sign is enough, in case a later SST changes the other.
  const hasSign = statusCode === "500" || /sst dev is not running/i.test(String(body));
  return batchItemFailures === undefined && hasSign;
}
