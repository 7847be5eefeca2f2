import { setImmediate } from "node:timers/promises";
import { errorText } from "../base/errors.ts";
import type { WriteInput } from "../definition/business-write.ts";
import { catchBackgroundErrors } from "../diagnostics/background.ts";
import { sourceLocation } from "../diagnostics/source-location.ts";
import type { Warn } from "../diagnostics/warnings.ts";

export type Once = (writes: readonly WriteInput[]) => Promise<void>;

/**
 * Runs a handler, and waits for each call of `once` that the handler did not wait for.
 *
 * @throws the first error of the handler, of such a call, or of other work that it did not wait for
 */
export async function runHandler(
  handler: (once: Once) => unknown,
  once: Once,
  warn: Warn,
): Promise<void> {
  const calls: Promise<unknown>[] = [];
  const errors: unknown[] = [];
  let phase: "running" | "returned" | "over" = "running";
  let hasFailedCall = false;
  const trackedOnce: Once = async (writes) => {
    if (phase === "over") {
      const text = "once() was called after the handler had returned, and wrote nothing. Await it";
      warn(text);
      throw new Error(text);
    }
    // Work that was not awaited has failed. A receipt would prevent its retry.
    if (errors.length > 0) throw errors[0];
    const call = once(writes);
    calls.push(
      call.catch((error) => {
        hasFailedCall = true;
        if (phase === "returned") errors.push(error);
      }),
    );
    await call;
  };
  const onError = (error: unknown) => {
    if (phase !== "over") errors.push(error);
    else warn(`Work that the handler did not await has failed: ${describeError(error)}`);
  };
  await catchBackgroundErrors(async () => handler(trackedOnce), onError).catch(onError);
  phase = "returned";
  for (const call of calls) await call;
  // Node reports a rejection as unhandled only after all waiting promises have run.
  if (hasFailedCall) await setImmediate();
  phase = "over";
  if (errors.length > 0) throw errors[0];
}

export function describeError(error: unknown): string {
  const location = sourceLocation(error);
  return errorText(error) + (location ? ` (${location})` : "");
}
