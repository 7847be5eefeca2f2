// Serves the app's functions that have a URL. Each is bundled and started by its first request or by
// `check`, so it costs the start no time, and cannot make it fail.
import { statSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { setImmediate as nextTurn } from "node:timers/promises";
import { isLoopback } from "@todoke/api/local-origin";
import type { Clock } from "@todoke/core/base/time";
import type { Route } from "../base/app.ts";
import { close, listen } from "../base/server.ts";
import { messageOf } from "../base/usage-error.ts";
import type { Bundle } from "./bundle.ts";
import {
  buildCorsHeaders,
  isPreflight,
  toFunctionUrlEvent,
  toUrlResponse,
  type UrlResponse,
} from "./function-url.ts";
import { createPool, describeError, type Pool, type Worker } from "./lambda.ts";

/** The port of the first route. Each further route has the next port. */
const FIRST_PORT = 4_690;
/** Lambda's limit for an event, and for a result. */
const MAX_PAYLOAD_BYTES = 6 * 1024 * 1024;

type OnProblem = (problem: string, error?: unknown) => void;

/** What a route needs of the running system. */
export interface RouteHost {
  readonly concurrency: number;
  readonly clock: Clock;
  /** @throws esbuild's `BuildFailure` */
  bundle(name: string): Promise<Bundle>;
  createProcess(name: string, bundle: Bundle): Worker;
  /** Adds a line to the route's output. */
  log(name: string, line: string): void;
}

/**
 * Opens a port for each route. Other functions need the URLs, so this comes before `serve`.
 *
 * @param firstPort without it, a route whose usual port is in use gets a free one
 * @throws EADDRINUSE
 */
export async function openRoutes(
  routes: Readonly<Record<string, Route>>,
  onProblem: OnProblem,
  firstPort?: number,
) {
  const host = Promise.withResolvers<RouteHost>();
  const urls: Record<string, string> = {};
  const stops: (() => Promise<unknown>)[] = [];
  const runners: RouteRunner[] = [];
  const stop = async () => {
    for (const stopPart of stops.splice(0)) await stopPart();
  };
  for (const [index, [name, route]] of Object.entries(routes).entries()) {
    const runner = createRouteRunner(name, onProblem);
    runners.push(runner);
    const server = createServer(async (request, response) => {
      const system = await host.promise;
      await respond(name, route, request, response, system, runner);
    });
    const wanted = (firstPort ?? FIRST_PORT) + index;
    const ports = firstPort === undefined ? [wanted, 0] : [wanted];
    const port = await listen(server, ports).catch(async (error: unknown) => {
      await stop();
      throw error;
    });
    if (port !== wanted) {
      onProblem(
        `Port ${wanted} is in use, so the route ${name} has port ${port}. For a fixed one, add --route-port N`,
      );
    }
    urls[name] = `http://127.0.0.1:${port}/`;
    stops.push(() => close(server), runner.stop);
  }
  return {
    /** By name. Each ends with a slash, as on AWS. */
    urls,
    /** Requests wait until this is called. */
    serve: host.resolve,
    /** One at a time, so that an app with many routes leaves the machine to its first events. */
    async check() {
      for (const runner of runners) await runner.check(await host.promise);
    },
    stop,
  };
}

type RouteRunner = ReturnType<typeof createRouteRunner>;

interface Version {
  readonly pool: Pool;
  readonly isCurrent: () => boolean;
  readonly running: Set<Promise<unknown>>;
}

/** The processes of a route. A request after a save gets new ones, and running requests finish. */
function createRouteRunner(name: string, onProblem: OnProblem) {
  let latest: Promise<Version | undefined> = Promise.resolve(undefined);
  const pools = new Set<Pool>();
  let isStopped = false;
  const load = async (previous: Version | undefined, host: RouteHost): Promise<Version> => {
    if (previous?.isCurrent()) return previous;
    if (previous) {
      void Promise.allSettled(previous.running)
        .then(() => previous.pool.stop())
        .then(() => pools.delete(previous.pool));
    }
    const started = Date.now();
    const bundle = await host.bundle(name);
    if (isStopped) throw new Error("The local system is stopping");
    const readChangeTimes = () =>
      bundle.sources.map((file) => statSync(file, { throwIfNoEntry: false })?.ctimeMs ?? 0);
    const times = readChangeTimes();
    // If a file was saved during the build, the bundler may have read its old content.
    const isSavedDuringBuild = times.some((time) => time >= started && time <= Date.now() + 1);
    const create = () => host.createProcess(name, bundle);
    const pool = createPool({ size: host.concurrency, create });
    pools.add(pool);
    const isCurrent = () => !isSavedDuringBuild && readChangeTimes().join() === times.join();
    return { pool, isCurrent, running: new Set() };
  };
  const loadLatest = (host: RouteHost) => {
    const loading = latest.then((previous) => load(previous, host));
    latest = loading.catch(() => undefined);
    return loading;
  };
  return {
    /** Warns if the function cannot be bundled or started. */
    async check(host: RouteHost) {
      if (isStopped) return;
      const version = await loadLatest(host).catch(async (error: unknown) => {
        // Ctrl-C also ends esbuild's process. One turn later, this process has seen that signal.
        await nextTurn();
        if (isStopped) return;
        onProblem(`Warning: The route ${name} cannot be bundled. ${messageOf(error)}`, error);
      });
      await version?.pool.checkStart(onProblem);
    },
    /** @throws if the function cannot be bundled or started. The next request tries again. */
    async invoke(event: object, host: RouteHost) {
      const { pool, running } = await loadLatest(host);
      const invocation = pool.invoke(event);
      running.add(invocation);
      return invocation.finally(() => running.delete(invocation));
    },
    async stop() {
      isStopped = true;
      await Promise.all([...pools].map((pool) => pool.stop()));
    },
  };
}

const createRefusal = (status: number, text: string): UrlResponse => ({
  status,
  headers: { "content-type": "text/plain" },
  body: `${text}\n`,
});

async function respond(
  name: string,
  route: Route,
  request: IncomingMessage,
  response: ServerResponse,
  host: RouteHost,
  runner: RouteRunner,
): Promise<void> {
  let cors = {};
  const send = ({ status, headers, body }: UrlResponse, cause = "") => {
    response.writeHead(status, { ...headers, ...cors }).end(body);
    // The query may hold a token.
    const path = request.url?.split("?")[0];
    if (status >= 400) host.log(name, `${request.method} ${path}: ${status}${cause}`);
  };
  try {
    if (route.cors && !isFromOtherSite(request)) cors = buildCorsHeaders(request, route.cors);
    send(await handleRequest(route, request, host, runner));
  } catch (error) {
    // As on AWS, the caller does not learn the cause.
    send(createRefusal(502, "Internal Server Error"), `. ${messageOf(error)}`);
  }
}

/**
 * A route runs real code with real secrets, so pages of other sites may not call it. The app's own
 * page on another local port may. `Host` is not checked, because a tunnel sends its own name there.
 */
function isFromOtherSite({ headers }: IncomingMessage): boolean {
  const { origin } = headers;
  if (origin !== undefined) return !isLoopback(URL.parse(origin)?.host ?? "");
  // An image or a script has no `Origin`. A redirect after a login is a page of its own.
  return headers["sec-fetch-site"] === "cross-site" && headers["sec-fetch-dest"] !== "document";
}

async function handleRequest(
  route: Route,
  request: IncomingMessage,
  host: RouteHost,
  runner: RouteRunner,
): Promise<UrlResponse> {
  if (isFromOtherSite(request)) return createRefusal(403, "Requests from other sites are refused.");
  if (route.cors && isPreflight(request)) return { status: 200, headers: {}, body: "" };
  const event = toFunctionUrlEvent(request, await buffer(request), host.clock());
  const isTooLarge = (value: unknown) =>
    Buffer.byteLength(JSON.stringify(value)) > MAX_PAYLOAD_BYTES;
  if (isTooLarge(event)) return createRefusal(413, "Lambda accepts requests of up to 6 MiB.");

  const outcome = await runner.invoke(event, host);
  if (outcome.kind === "threw") throw new Error(describeError(outcome.error));
  if (outcome.kind === "timed-out") throw new Error("The function has timed out");
  if (outcome.kind === "crashed") throw new Error("The function's process has ended");
  if (!route.isStreaming && isTooLarge(outcome.value))
    throw new Error("The answer is larger than Lambda's 6 MiB");
  return toUrlResponse(outcome.value);
}
