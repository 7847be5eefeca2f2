import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { Server } from "node:http";
import { createAdaptorServer } from "@hono/node-server";
import { isCrossSite } from "@todoke/api/http/local-origin";
import { type Clock, isoTime } from "@todoke/core/base/time";
import { type Context, Hono } from "hono";
import { close, listen } from "../base/server.ts";
import type { EventSource } from "./event-source.ts";
import { InitFailed } from "./lambda.ts";

/** The link `TodokeConsumer` of the local system. */
export const consumerLink = { name: "consumer", mapping: "00000000-0000-4000-8000-000000000000" };

export interface LambdaApiOptions {
  /** The consumer's. */
  readonly eventSource: () => EventSource;
  /** Exists while the event source mapping is disabled, so that a pause survives a restart. */
  readonly pausedFile: string;
  readonly clock: Clock;
}

export type LambdaApi = Awaited<ReturnType<typeof startLambdaApi>>;

/**
 * Serves the calls of Lambda's API that Todoke makes, for the consumer: Invoke,
 * GetFunctionConfiguration, GetEventSourceMapping and UpdateEventSourceMapping.
 */
export async function startLambdaApi(options: LambdaApiOptions) {
  const { eventSource, pausedFile, clock } = options;
  let code = { CodeSha256: "", LastModified: "" };
  let state = existsSync(pausedFile) ? "Disabled" : "Enabled";
  let changedAt = clock();
  const mapping = () => ({
    UUID: consumerLink.mapping,
    State: state,
    LastModified: changedAt / 1_000,
  });

  function enable(): void {
    rmSync(pausedFile, { force: true });
    state = "Enabled";
    eventSource().resume();
  }

  async function disable(): Promise<void> {
    writeFileSync(pausedFile, "");
    state = "Disabling";
    await eventSource().pause();
    if (state === "Disabling") state = "Disabled";
  }

  const functionPath = `/2015-03-31/functions/${consumerLink.name}`;
  const mappingPath = `/2015-03-31/event-source-mappings/${consumerLink.mapping}`;
  const app = new Hono()
    .use(async (http, next) =>
      isCrossSite(http.req.header())
        ? refuse(http, 403, "AccessDeniedException", "Requests from web pages are refused.")
        : next(),
    )
    .post(`${functionPath}/invocations`, (http) => invoke(http, options))
    .get(`${functionPath}/configuration`, (http) => http.json(code))
    .get(mappingPath, (http) => http.json(mapping()))
    .put(mappingPath, async (http) => {
      const { Enabled } = await http.req.json<{ Enabled?: boolean }>();
      if (state === "Disabling") {
        return refuse(http, 400, "ResourceInUseException", "The mapping is being updated.");
      }
      changedAt = clock();
      if (Enabled === true) enable();
      if (Enabled === false) void disable();
      return http.json(mapping(), 202);
    })
    .notFound((http) =>
      refuse(http, 404, "ResourceNotFoundException", "Only the consumer is available locally."),
    );
  const server = createAdaptorServer({ fetch: app.fetch }) as Server; // HTTP/1 is the default.
  const port = await listen(server);
  return {
    /** For `AWS_ENDPOINT_URL_LAMBDA`. */
    url: `http://127.0.0.1:${port}`,
    get isPaused() {
      return state !== "Enabled";
    },
    /** Sets the consumer's code. Like a deploy, it changes nothing if the bundle is the same. */
    deployed(bundleFile: string) {
      const CodeSha256 = createHash("sha256").update(readFileSync(bundleFile)).digest("base64");
      if (CodeSha256 === code.CodeSha256) return;
      code = { CodeSha256, LastModified: isoTime(clock()).replace("Z", "+0000") };
    },
    /** Enables the event source mapping. */
    reset: enable,
    stop: () => close(server),
  };
}

const refuse = (http: Context, status: 400 | 403 | 404, type: string, message: string) =>
  http.json({ message }, status, { "x-amzn-errortype": type });

/** Lambda answers 200 also when the function failed, and says so in a header. */
async function invoke(http: Context, options: LambdaApiOptions): Promise<Response> {
  const failed = (error: object) => http.json(error, 200, { "x-amz-function-error": "Unhandled" });
  try {
    const outcome = await options.eventSource().pool.invoke(await http.req.json());
    switch (outcome.kind) {
      case "returned":
        return Response.json(outcome.value);
      case "threw":
        return failed(outcome.error);
      case "timed-out":
        return failed({ errorType: "Sandbox.Timedout", errorMessage: "Task timed out" });
      case "crashed":
        return failed({ errorType: "Runtime.ExitError", errorMessage: "The process was killed" });
    }
  } catch (error) {
    if (error instanceof InitFailed) return failed(Object(error.cause));
    return http.json({ message: String(error) }, 500, { "x-amzn-errortype": "ServiceException" });
  }
}
