import { setImmediate } from "node:timers/promises";
import { errorText, isMeantToBeThrown } from "../base/errors.ts";
import { asObject } from "../base/object.ts";
import { printable } from "../base/text.ts";
import { sourceLocation } from "../diagnostics/source-location.ts";
import { type Warn, type Warning, warningText } from "../diagnostics/warnings.ts";
import { catchBackgroundErrors } from "../hooks/background-errors.ts";
import { isInsideRemember, runInsideRemember } from "../hooks/inside-remember.ts";
import { type Send, SendFailed } from "../sending/send.ts";
import { adviceOnRetry, type Once } from "./once.ts";
import { isFinalRefusal, RefusalNotStored } from "./refusals.ts";
import { CalledTwice, type Remember, ResultNotStored, ResultRefused } from "./remember.ts";

/** What a handler can ask Todoke to do. */
export interface Steps {
  readonly once: Once;
  readonly remember: Remember;
  readonly send: Send;
}

/**
 * Runs a handler, and keeps its steps in order: `remember` and `send` end before `once` starts, and
 * all of them before this returns, also those that the handler did not wait for.
 *
 * @throws the first error of the handler, of such a step, or of other work that it did not wait for.
 *   An error that prevents the receipt comes before what the handler makes of it, such as `GiveUp`.
 */
export async function runHandler(
  handler: (steps: Steps) => unknown,
  steps: Steps,
  warn: Warn,
  describe: (error: unknown) => string,
): Promise<void> {
  /** Each of them prevents the receipt, because a receipt would prevent the retry. */
  const errors: unknown[] = [];
  const beforeReceipt = new Set<Promise<unknown>>();
  const all = new Set<Promise<unknown>>();
  let phase: "running" | "returned" | "over" = "running";
  /** Calls of `once` that are writing or have committed. */
  let commits = 0;
  let hasFailedStep = false;
  let hasStepBeforeReceipt = false;

  const refuse = (warning: Warning): never => {
    warn(warning);
    throw new Error(warningText(warning));
  };

  /** @param preventsReceipt whether an error does that even if the handler catches it */
  async function track<Result>(
    name: keyof Steps,
    step: () => Promise<Result>,
    preventsReceipt: (error: unknown) => boolean,
  ): Promise<Result> {
    if (phase === "over") {
      if (errors.length > 0) refuse({ code: "step_after_failure", name });
      refuse(name === "once" ? { code: "once_after_return" } : { code: "step_after_return", name });
    }
    // A fallback in `catch` must not run. Its `once` would write the receipt without the first rows, and
    // its `send` would report a refusal that the retry may not meet.
    if (errors.length > 0) throw errors[0];
    // The `once` that is writing can still fail. This refusal must then prevent the receipt.
    const start = async () =>
      name !== "once" && commits > 0 ? refuse({ code: "step_after_once", name }) : step();
    const call = start();
    const ended = call
      .catch((error) => {
        hasFailedStep = true;
        if (phase === "returned" || preventsReceipt(error)) errors.push(error);
      })
      .finally(() => {
        all.delete(ended);
        beforeReceipt.delete(ended);
      });
    all.add(ended);
    if (name !== "once") {
      beforeReceipt.add(ended);
      hasStepBeforeReceipt = true;
    }
    try {
      return await call;
    } finally {
      await ended;
    }
  }

  const tracked: Steps = {
    remember: (call) =>
      track(
        "remember",
        () => runInsideRemember(steps, () => steps.remember(call)),
        (error) =>
          [ResultNotStored, RefusalNotStored, CalledTwice].some((kind) => error instanceof kind),
      ),
    send: (...args) =>
      track(
        "send",
        () => steps.send(...args),
        () => true,
      ),
    once: (writes) =>
      track(
        "once",
        async () => {
          // It would wait for itself until the timeout.
          if (isInsideRemember(steps)) {
            refuse({ code: "once_inside_remember" });
          }
          // Lets steps start that stand behind it in one `Promise.all`.
          await undefined;
          if (hasStepBeforeReceipt) await waitFor(beforeReceipt);
          if (errors.length > 0) throw errors[0];
          commits += 1;
          await steps.once(writes).catch((error) => {
            commits -= 1;
            throw error;
          });
        },
        (error) => !isFinalRefusal(error),
      ),
  };
  const onError = (error: unknown) => {
    if (phase !== "over") errors.push(error);
    else warn({ code: "handler_work_failed", cause: describe(error) });
  };
  const result = await catchBackgroundErrors(async () => handler(tracked), onError).catch(onError);
  if (isMeantToBeThrown(result)) onError(result);
  if (commits === 0 && looksLikeWrites(result)) warn({ code: "handler_returned_writes" });
  phase = "returned";
  if (all.size > 0 || hasStepBeforeReceipt || hasFailedStep) await waitFor(all);
  phase = "over";
  if (errors.length > 0) throw errors[0];
}

const looksLikeWrites = (result: unknown): boolean =>
  [result].flat().some((one) => {
    const { params, Put, Update, Delete } = asObject(one);
    return (
      typeof params === "function" || asObject(Put ?? Update ?? Delete).TableName !== undefined
    );
  });

/** Waits until the set is empty. The end of one step can start another. */
async function waitFor(steps: ReadonlySet<Promise<unknown>>): Promise<void> {
  do {
    await Promise.all(steps);
    // Node also reports a rejection as unhandled only after all waiting promises have run.
    await setImmediate();
  } while (steps.size > 0);
}

/** @param redact removes the notification's values from a text */
export function describeError(error: unknown, redact: (text: string) => string): string {
  const location = sourceLocation(error);
  // These name an item or event ids that an operator needs, and hold no payload.
  const isOurs = error instanceof ResultRefused || error instanceof SendFailed;
  const text = isOurs ? errorText(error) : redact(errorText(error));
  const advice = adviceOnRetry(error);
  // A retry row keeps 500 characters, and the advice must be among them.
  const whole = advice === undefined ? text : `${printable(text, 250)}. ${advice}`;
  return whole + (location ? ` (${location})` : "");
}
