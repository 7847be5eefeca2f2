import { captureCallSite } from "@todoke/core/diagnostics/source-location";
import { formatWarning, type Warning, type Warnings } from "@todoke/core/diagnostics/warnings";
import type { Call } from "./options.ts";

/**
 * Makes the invocation fail if an app has written `export const handler = async () =>
 * createConsumer(…)`. That function returns our handler, and nothing calls it. Lambda's runtime
 * passes the result to `JSON.stringify`, which gives nothing for a function. An empty response
 * counts as success, so SQS would delete messages that were never handled.
 *
 * So the handler gets a `toJSON` that throws. The runtime replaces that error by its own text, so
 * the cause is logged first. A `then` that throws would keep the text, but would also fail an app
 * that awaits a function which builds its handler.
 */
export function failIfReturned<Handler extends object>(
  handler: Handler,
  { name, callee }: Call,
  warn: Warnings,
): Handler {
  const warning: Warning = {
    code: "handler_returned",
    call: name,
    calledAt: captureCallSite(callee),
  };
  // The key is "" only for the whole value. An app may log an object that holds its handler.
  const toJSON = (key: unknown) => {
    if (key !== "" || !process.env.AWS_LAMBDA_FUNCTION_NAME) return handler;
    warn(warning);
    throw new TypeError(formatWarning(warning));
  };
  return Object.defineProperty(handler, "toJSON", {
    value: toJSON,
    writable: true,
    configurable: true,
  });
}
