import { withLocation } from "@todoke/core/base/error-facts";
import { captureCallSite, sourceLocation } from "@todoke/core/diagnostics/source-location";
import { log } from "./log.ts";

/** A public function that creates a handler. */
interface Call {
  /** As the app writes it. A minified function has another name. */
  readonly name: string;
  /** The error gets the file and line from which the app has called this. */
  readonly callee: (...args: never[]) => unknown;
}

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
  service: string,
): Handler {
  const calledAt = captureCallSite(callee);
  // The key is "" only for the whole value. An app may log an object that holds its handler.
  const toJSON = (key: unknown) => {
    if (key !== "" || !process.env.AWS_LAMBDA_FUNCTION_NAME) return handler;
    const error = withLocation(
      `The function returns the result of ${name}() and does not call it, so no message is handled. Write export const handler = ${name}(…)`,
      sourceLocation(calledAt),
    );
    log(service, "ERROR", "wrong setup", { error });
    throw new TypeError(error);
  };
  return Object.defineProperty(handler, "toJSON", {
    value: toJSON,
    writable: true,
    configurable: true,
  });
}
