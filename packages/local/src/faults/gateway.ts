import { once } from "node:events";
import {
  Agent,
  createServer,
  request as httpRequest,
  type IncomingMessage,
  type ServerResponse,
} from "node:http";
import { finished } from "node:stream/promises";
import { setTimeout as wait } from "node:timers/promises";
import { isCrossSite } from "@todoke/api/local-origin";
import { close, listen } from "../base/server.ts";
import { type PartiqlDialect, type SendRequest, withAwsStrictness } from "./strict.ts";
import {
  type AwsResponse,
  type Call,
  parseBody,
  type RequestCall,
  recogniseCall,
  type Service,
} from "./wire.ts";

/**
 * What a listener wants to happen to a call.
 *
 * - `pass`: continue.
 * - `dropConnection`: break the client's connection. In the request phase the engine never gets the
 *   call. In the response phase it has acted, and the client does not know.
 * - `answer`: give the client this answer. In the request phase the engine never gets the call.
 * - `delay`: continue after some milliseconds.
 * - `change` (request phase only): send this body instead, and map the engine's answer.
 */
export type GatewayVerdict =
  | { readonly kind: "pass" }
  | { readonly kind: "dropConnection" }
  | { readonly kind: "answer"; readonly answer: AwsResponse }
  | { readonly kind: "delay"; readonly milliseconds: number }
  | {
      readonly kind: "change";
      readonly body: Buffer;
      readonly mapAnswer: (answer: AwsResponse) => AwsResponse;
    };

export const pass: GatewayVerdict = { kind: "pass" };

export type CallListener = (call: Call) => GatewayVerdict | Promise<GatewayVerdict>;

/** One caller's name, or a test for names. */
export type CallerFilter = string | ((caller: string) => boolean);

export const includesCaller = (filter: CallerFilter | undefined, caller: string): boolean =>
  typeof filter === "function" ? filter(caller) : filter === undefined || filter === caller;

/** The app's routes post their metric lines here. On AWS, CloudWatch finds them in the log. */
export const METRICS_PATH = "/metrics";

export interface GatewayOptions {
  /** It listens on the first of these that is free. @default any free port */
  readonly ports?: readonly number[] | undefined;
  readonly engines: Readonly<Record<Service, string>>;
  /**
   * Which PartiQL the DynamoDB engine reads. `commas` is dynoxide's.
   * @default "documented"
   */
  readonly partiql?: PartiqlDialect;
  /**
   * A queue is found only from the region in its URL. That is for the resources of a deploy. The local
   * system's ARNs have one fixed region, while its functions run in the app's.
   * @default false
   */
  readonly hasRegions?: boolean;
}

/**
 * Starts the local AWS endpoint on the loopback interface, between the clients and the engines. Bodies
 * are not streamed, because listeners need the whole request. The largest is 4 MB.
 */
export async function startGateway(options: GatewayOptions) {
  const listeners = new Set<CallListener>();
  const metricsListeners: ((lines: string) => void)[] = [];
  const listenerErrors: unknown[] = [];
  const stopping = new AbortController();
  const countsByCaller = new Map<string, Map<string, number>>();
  const agent = new Agent({ keepAlive: true, timeout: IDLE_MILLISECONDS });
  const sendRequest = withAwsStrictness(
    createEngineSender(options.engines, agent),
    options.partiql ?? "documented",
    options.hasRegions,
  );

  /** A listener that throws is a mistake in a test; the system under test must not notice it. */
  const consult = async (listener: CallListener, call: Call): Promise<GatewayVerdict> => {
    const verdict = await Promise.try(listener, call).catch((error: unknown) => {
      listenerErrors.push(error);
      return pass;
    });
    if (verdict.kind !== "delay") return verdict;
    await wait(verdict.milliseconds, undefined, { signal: stopping.signal });
    return pass;
  };

  /** @returns undefined when the client's connection is to be broken */
  const forward = async (
    original: Omit<RequestCall, "phase">,
    headers: AwsResponse["headers"],
  ): Promise<AwsResponse | undefined> => {
    let call = original;
    const mappers: ((response: AwsResponse) => AwsResponse)[] = [];
    for (const listener of listeners) {
      const verdict = await consult(listener, { ...call, phase: "request" });
      if (verdict.kind === "dropConnection") return undefined;
      if (verdict.kind === "answer") return verdict.answer;
      if (verdict.kind !== "change") continue;
      call = { ...call, body: verdict.body, parsed: parseBody(call.service, verdict.body) };
      mappers.push(verdict.mapAnswer);
    }
    // Even if the client has disconnected: AWS also acts on a request that has arrived.
    const engineResponse = await sendRequest({ ...call, headers });
    const responseCall = {
      ...call,
      phase: "response",
      status: engineResponse.status,
      responseBody: engineResponse.body,
    } as const;
    let decision: GatewayVerdict | undefined;
    // Every listener runs, whatever the earlier ones decided, so that a listener that records the
    // writes misses none.
    for (const listener of listeners) {
      const verdict = await consult(listener, responseCall);
      if (verdict.kind === "dropConnection" || verdict.kind === "answer") decision ??= verdict;
    }
    if (decision?.kind === "dropConnection") return undefined;
    if (decision?.kind === "answer") return decision.answer;
    return mappers.reduceRight((response, map) => map(response), engineResponse);
  };

  let calls = 0;
  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    if (isCrossSite(request.headers))
      return refuse(response, 403, "Requests from web pages are refused.");
    const headers = toPlainHeaders(request);
    const body = await readBody(request);
    if (request.url === METRICS_PATH) {
      for (const listener of metricsListeners) listener(String(body));
      return void response.writeHead(204).end();
    }
    const subject = recogniseCall(headers["x-amz-target"], headers["content-type"], body);
    if (subject === undefined) return refuseOtherService(response, headers.authorization);
    // `/caller/consumer-3/` is consumer-3.
    const name = /^\/caller\/([^/?]+)/.exec(request.url ?? "/")?.[1];
    const caller = name === undefined ? "direct" : decodeURIComponent(name);
    const operations = countsByCaller.get(caller) ?? new Map<string, number>();
    countsByCaller.set(caller, operations);
    operations.set(subject.operation, (operations.get(subject.operation) ?? 0) + 1);
    calls += 1;
    const parsed = parseBody(subject.service, body);
    const result = await forward({ id: calls, caller, ...subject, body, parsed }, headers);
    if (result === undefined) {
      response.destroy();
    } else if (!response.destroyed) {
      response.writeHead(result.status, {
        ...result.headers,
        // The responses of all engines get their date from this process's clock, which tests can
        // set.
        date: new Date().toUTCString(),
        "content-length": result.body.length,
      });
      response.end(result.body);
    }
  };
  const server = createServer({ noDelay: true, keepAliveTimeout: 60_000 }, (request, response) => {
    // The client's or the engine's connection broke. In both cases the client sees a broken one.
    handle(request, response).catch(() => response.destroy());
  });
  const port = await listen(server, options.ports);
  return {
    port,
    /** For a client's `AWS_ENDPOINT_URL`; its calls then carry this caller's name. */
    endpointFor: (caller: string) =>
      `http://127.0.0.1:${port}/caller/${encodeURIComponent(caller)}`,
    /** Listeners run in the order in which they were added. @returns a function that removes it */
    onCall: (listener: CallListener): (() => void) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    onMetrics: (listener: (lines: string) => void) => metricsListeners.push(listener),
    /** Counts requests by operation, successful or not. @param callers all by default */
    counts: (callers?: CallerFilter) => {
      const total: Record<string, number> = {};
      for (const [caller, operations] of countsByCaller) {
        if (!includesCaller(callers, caller)) continue;
        for (const [name, count] of operations) total[name] = (total[name] ?? 0) + count;
      }
      return total;
    },
    resetCounts: () => countsByCaller.clear(),
    /**
     * Closes all connections and frees the port.
     * @throws AggregateError if listeners threw, so that a broken check cannot pass
     */
    stop: async () => {
      stopping.abort();
      await close(server);
      agent.destroy();
      if (listenerErrors.length > 0) throw new AggregateError(listenerErrors, "listeners threw");
    },
  };
}

function refuse(response: ServerResponse, status: number, reason: string): void {
  response.writeHead(status, { "content-type": "text/plain" }).end(`${reason}\n`);
}

// The gateway closes idle sockets before the engine does. Otherwise a request could meet a closing
// socket, and fail although no fault is injected.
const IDLE_MILLISECONDS = 4_000;

/** Keeps connections to the engines open, and passes whole messages through them unchanged. */
const createEngineSender =
  (engines: GatewayOptions["engines"], agent: Agent): SendRequest =>
  async ({ service, headers, body }) => {
    const outgoing = httpRequest(engines[service], {
      agent,
      method: "POST",
      headers: { ...headers, "content-length": body.length },
    });
    // If the connection breaks later, reading the answer fails.
    outgoing.on("error", () => {});
    outgoing.end(body);
    const incoming: IncomingMessage = (await once(outgoing, "response"))[0];
    return {
      status: incoming.statusCode ?? 502,
      headers: toPlainHeaders(incoming),
      body: await readBody(incoming),
    };
  };

/**
 * `buffer` of `node:stream/consumers` does the same through a Blob, which is slow for small bodies.
 *
 * @throws if the connection breaks before the body is complete
 */
async function readBody(message: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  await finished(message.on("data", (chunk) => chunks.push(chunk)));
  return Buffer.concat(chunks);
}

/** Headers that belong to one connection and are not forwarded. */
const HOP_HEADERS = new Set([
  "connection",
  "keep-alive",
  "transfer-encoding",
  "content-length",
  "host",
]);

/** Headers with one value each: repeated ones, which no AWS client sends, are joined. */
const toPlainHeaders = ({ headers }: IncomingMessage): Record<string, string> =>
  Object.fromEntries(
    Object.entries(headers)
      .filter(([name]) => !HOP_HEADERS.has(name))
      .map(([name, value]) => [name, [value].flat().join(", ")]),
  );

/** The SDK shows a message only if it has the format of its service. */
function refuseOtherService(response: ServerResponse, authorization: unknown): void {
  const [, service] = /\/([\w-]+)\/aws4_request/.exec(String(authorization)) ?? [];
  const only = "This endpoint accepts only DynamoDB, SQS and SNS calls of an AWS SDK.";
  if (service === undefined) {
    refuse(response, 400, only);
    return;
  }
  const code = "NotRunningLocally";
  const message = `The service ${service} does not run in the local system. ${only} Give its client an endpoint and credentials.`;
  const error = `<Error><Code>${code}</Code><Message>${message}</Message></Error>`;
  const isForm = /form-urlencoded/.test(response.req.headers["content-type"] ?? "");
  const json = JSON.stringify({ __type: code, message });
  const xml = service === "s3" ? error : `<ErrorResponse>${error}</ErrorResponse>`;
  const isXml = service === "s3" || isForm;
  response.writeHead(400, { "content-type": isXml ? "text/xml" : "application/json" });
  response.end(isXml ? xml : json);
}
