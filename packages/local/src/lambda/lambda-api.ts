import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { Server } from "node:http";
import { createAdaptorServer } from "@hono/node-server";
import { isCrossSite } from "@todoke/api/local-origin";
import { asObject } from "@todoke/core/base/object";
import { type Clock, isoTime } from "@todoke/core/base/time";
import { type Context, Hono } from "hono";
import { localRegion } from "../base/clients.ts";
import { close, listen } from "../base/server.ts";
import type { EventSource } from "./event-source.ts";
import { InitFailed, type Pool } from "./lambda.ts";

/** The link `TodokeConsumer` of the local system. */
export const consumerLink = { name: "consumer", mapping: "00000000-0000-4000-8000-000000000000" };

export interface LocalFunction {
  readonly name: string;
  readonly timeoutSeconds: number;
  readonly pool: Pick<Pool, "invoke" | "size">;
  /** The queue that it reads. */
  readonly queueArn?: string;
}

export interface LambdaApiOptions {
  /** The consumer's event source. It is a promise because the consumer starts after this API. */
  readonly eventSource: Promise<EventSource>;
  readonly functions: () => readonly LocalFunction[];
  /** Exists while the event source mapping is disabled, so that a pause survives a restart. */
  readonly pausedFile: string;
  readonly clock: Clock;
}

export type LambdaApi = Awaited<ReturnType<typeof startLambdaApi>>;

/** Serves the calls of Lambda's API that Todoke makes. Only the consumer's mapping can be changed. */
export async function startLambdaApi(options: LambdaApiOptions) {
  const { eventSource, functions, pausedFile, clock } = options;
  let code = { CodeSha256: "", LastModified: "" };
  let state = existsSync(pausedFile) ? "Disabled" : "Enabled";
  let changedAt = clock();
  const describeConsumerMapping = () => ({
    UUID: consumerLink.mapping,
    State: state,
    LastModified: changedAt / 1_000,
  });

  function enable(): void {
    rmSync(pausedFile, { force: true });
    state = "Enabled";
    void eventSource.then((source) => source.resume());
  }

  async function disable(): Promise<void> {
    writeFileSync(pausedFile, "");
    state = "Disabling";
    await eventSource.then((source) => source.pause());
    if (state === "Disabling") state = "Disabled";
  }

  let startedAt = Date.now();
  const toConfiguration = ({ name, timeoutSeconds }: LocalFunction) => ({
    FunctionName: name,
    Timeout: timeoutSeconds,
    ...(name === consumerLink.name ? code : { LastModified: formatLambdaTime(startedAt) }),
  });
  const toMapping = ({ name, queueArn, pool }: LocalFunction) => ({
    ...(name === consumerLink.name ? describeConsumerMapping() : { State: "Enabled" }),
    EventSourceArn: queueArn,
    FunctionArn: `arn:aws:lambda:${localRegion}:000000000000:function:${name}`,
    FunctionResponseTypes: ["ReportBatchItemFailures"],
    ScalingConfig: { MaximumConcurrency: pool.size },
  });
  /** A function is named by its name or its ARN. */
  const onFunction =
    (respond: (localFunction: LocalFunction, http: Context) => Response | Promise<Response>) =>
    (http: Context) => {
      const wanted = http.req.param("name")?.split(":").at(-1);
      const localFunction = functions().find(({ name }) => name === wanted);
      return localFunction ? respond(localFunction, http) : http.notFound();
    };

  const mappingPath = `/2015-03-31/event-source-mappings/${consumerLink.mapping}`;
  const app = new Hono()
    .use(async (http, next) =>
      isCrossSite(http.req.header())
        ? refuse(http, 403, "AccessDeniedException", "Requests from web pages are refused.")
        : next(),
    )
    .post("/2015-03-31/functions/:name/invocations", onFunction(invoke))
    .get(
      "/2015-03-31/functions/:name/configuration",
      onFunction((localFunction, http) => http.json(toConfiguration(localFunction))),
    )
    .get(
      "/2019-09-30/functions/:name/concurrency",
      onFunction((_, http) => http.json({})),
    )
    .get("/2015-03-31/event-source-mappings", (http) => {
      const arn = http.req.query("EventSourceArn");
      const readers = functions().filter(
        ({ queueArn }) => queueArn && queueArn === (arn ?? queueArn),
      );
      return http.json({ EventSourceMappings: readers.map(toMapping) });
    })
    .get(mappingPath, (http) => http.json(describeConsumerMapping()))
    .put(mappingPath, async (http) => {
      const { Enabled } = await http.req.json<{ Enabled?: boolean }>();
      if (state === "Disabling") {
        return refuse(http, 400, "ResourceInUseException", "The mapping is being updated.");
      }
      changedAt = clock();
      if (Enabled === true) enable();
      if (Enabled === false) void disable();
      return http.json(describeConsumerMapping(), 202);
    })
    .notFound((http) =>
      refuse(http, 404, "ResourceNotFoundException", "The local system has no such resource."),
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
      code = { CodeSha256, LastModified: formatLambdaTime(clock()) };
    },
    /** As after a first deploy: the event source mapping is enabled, and the functions are new. */
    reset() {
      startedAt = Date.now();
      // The clock has moved back, so the times of the last deploy and pause can be in its future.
      changedAt = clock();
      code = { ...code, LastModified: formatLambdaTime(changedAt) };
      enable();
    },
    stop: () => close(server),
  };
}

const formatLambdaTime = (time: number): string => isoTime(time).replace("Z", "+0000");

const refuse = (http: Context, status: 400 | 403 | 404, type: string, message: string) =>
  http.json({ message }, status, { "x-amzn-errortype": type });

/** Lambda answers 200 also when the function failed, and says so in a header. */
async function invoke({ pool }: LocalFunction, http: Context): Promise<Response> {
  const respondWithFailure = (error: object) =>
    http.json(error, 200, { "x-amz-function-error": "Unhandled" });
  try {
    const outcome = await pool.invoke(await http.req.json());
    switch (outcome.kind) {
      case "returned":
        return Response.json(outcome.value);
      case "threw":
        return respondWithFailure(outcome.error);
      case "timed-out":
        return respondWithFailure({
          errorType: "Sandbox.Timedout",
          errorMessage: "Task timed out",
        });
      case "crashed":
        return respondWithFailure({
          errorType: "Runtime.ExitError",
          errorMessage: "The process was killed",
        });
    }
  } catch (error) {
    if (error instanceof InitFailed) return respondWithFailure(asObject(error.cause));
    return http.json({ message: String(error) }, 500, { "x-amzn-errortype": "ServiceException" });
  }
}
