import { randomUUID } from "node:crypto";
import { errorName, errorText } from "@todoke/core/base/errors";
import { asObject } from "@todoke/core/base/object";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { KeysUnread } from "@todoke/core/dynamodb/get-items";
import { wasAccepted } from "@todoke/operations/activity/activity";
import { countLambdaBytes, MAX_RESPONSE_BYTES } from "@todoke/operations/base/answer-size";
import { ApiProblem } from "@todoke/operations/base/problem";
import { Problem, type ProblemCode, problemCodes } from "@todoke/operations/contract";
import type { Caller } from "@todoke/operations/contract/caller";
import { filterForRole } from "@todoke/operations/contract/visibility";
import type { Context, ErrorHandler, MiddlewareHandler } from "hono";
import { bodyLimit } from "hono/body-limit";
import { HTTPException } from "hono/http-exception";
import { matchedRoutes } from "hono/route";
import { secureHeaders } from "hono/secure-headers";
import { timeout } from "hono/timeout";
import type { Access, ApiContext } from "./context.ts";
import { isCrossSite } from "./local-origin.ts";

/** Values that handlers read from Hono's context. */
export interface Env {
  Variables: {
    request_id: string;
    access: Access;
    /** Set by `authorize` in route.ts, before any handler of a route that is not public. */
    caller: Caller;
    timeLeft: TimeLeft;
  };
}

/** CloudFront waits 30 s for a response, and the function has 28. */
const TIMEOUT_MILLISECONDS = 25_000;

/** Enough for 5,000 message ids. A job's selection must also fit its row. */
const BODY_BYTES = 256 * 1_024;

/** A corrected message of 1 MiB, escaped as a JSON string. */
const CORRECTION_BYTES = 3 * 1_024 * 1_024;

const headers = secureHeaders({
  // API responses are never rendered.
  contentSecurityPolicy: { defaultSrc: ["'none'"], frameAncestors: ["'none'"] },
  strictTransportSecurity: "max-age=63072000; includeSubDomains",
  xFrameOptions: "DENY",
});

/**
 * The middleware of every route.
 *
 * Cross-site requests cannot act: the token travels in a header, and writes must be JSON. Both need
 * a CORS preflight, which the API never allows. Without authentication, the host and the origin
 * must be this machine.
 */
export const createMiddleware = (context: ApiContext): MiddlewareHandler<Env>[] => [
  // First, so that it also sees the errors of all other middleware.
  logRequests(context.log),
  throwOnlyErrors,
  setRequestValues(context),
  headers,
  timeout(TIMEOUT_MILLISECONDS),
  async (http, next) => {
    const { method } = http.req;
    const { host } = new URL(http.req.url);
    const isLocal = context.access.mode === "none";
    if (isLocal && isCrossSite({ host, origin: http.req.header("origin") })) {
      throw new ApiProblem("foreign_origin");
    }
    if (context.settings.readOnly && !["GET", "HEAD"].includes(method))
      throw new ApiProblem("read_only");
    await next();
  },
  limitRequestSize,
  limitResponseSize,
  reportRepetitions(context),
  // Again, so that the response to a route's error gets the headers above.
  throwOnlyErrors,
];

/**
 * An action checks the state before it uses its idempotency key. So the retry of a restart that has
 * worked would get `not_parked`, as if nothing had been done. It gets `repeated` instead.
 */
const reportRepetitions =
  (context: ApiContext): MiddlewareHandler<Env> =>
  async (http, next) => {
    await next();
    const key = http.req.header("idempotency-key");
    if (key === undefined || http.res.status !== 409) return;
    if (await wasAccepted(http.var.caller.name, key, context)) throw new ApiProblem("repeated");
  };

const limitRequestSize: MiddlewareHandler<Env> = (http, next) => {
  const isCorrection = /^\/api\/v1\/dead-letters\/[^/]+\/(check|correct)$/.test(http.req.path);
  const maxSize = isCorrection ? CORRECTION_BYTES : BODY_BYTES;
  const onError = () => {
    throw new ApiProblem("body_too_large", { detail: `The limit is ${maxSize / 1_024} KiB.` });
  };
  return bodyLimit({ maxSize, onError })(http, next);
};

/**
 * Routes keep their responses small. If one is still too large, the caller gets a problem that says
 * so instead of Lambda's 502, and the local system behaves as AWS does.
 */
const limitResponseSize: MiddlewareHandler<Env> = async (http, next) => {
  await next();
  if (countLambdaBytes(await http.res.clone().text()) > MAX_RESPONSE_BYTES) {
    throw new ApiProblem("answer_too_large");
  }
};

/** Set by Hono's Lambda adapter. */
interface Bindings {
  readonly lambdaContext?: {
    readonly awsRequestId: string;
    getRemainingTimeInMillis(): number;
  };
}

const setRequestValues =
  ({ access, clock }: ApiContext): MiddlewareHandler<Env> =>
  async (http, next) => {
    const { lambdaContext }: Bindings = http.env ?? {};
    // A monotonic clock, because the sandbox moves `clock`.
    const end = performance.now() + TIMEOUT_MILLISECONDS;
    const lambdaLeft = () => lambdaContext?.getRemainingTimeInMillis() ?? Number.POSITIVE_INFINITY;
    http.set("access", access);
    http.set("timeLeft", () => Math.min(end - performance.now(), lambdaLeft()));
    const startedAt = clock();
    await next();
    // `x-time` of a read is the time of its start, because the response includes everything until
    // then. A job's `confirmed.at` relies on that.
    http.header("x-time", isoTime(http.req.method === "GET" ? startedAt : clock()));
    http.header("cache-control", "no-store");
  };

/**
 * Gives the request its id, and logs its response.
 *
 * @param isLogged which responses get a log line and the header with the id
 */
export const logRequests =
  (
    log: ApiContext["log"],
    isLogged: (http: Context<Env>) => boolean = () => true,
  ): MiddlewareHandler<Env> =>
  async (http, next) => {
    const { lambdaContext }: Bindings = http.env ?? {};
    // Never taken from the client, which could send the id of another request.
    http.set("request_id", lambdaContext?.awsRequestId ?? randomUUID());
    const startedAt = performance.now();
    await next();
    if (!isLogged(http)) return;
    const { status } = http.res;
    const { error } = http;
    const line = {
      request_id: http.get("request_id"),
      method: http.req.method,
      status,
      duration_ms: Math.round(performance.now() - startedAt),
    };
    try {
      http.header("x-request-id", line.request_id);
      const isExpected = error instanceof ApiProblem && error.code !== "internal_error";
      log({
        ...line,
        level: status >= 500 ? "error" : status >= 400 ? "warn" : "info",
        route: findRoutePattern(http),
        // Unset on public routes and when authentication fails.
        name: (http.get("caller") as Caller | undefined)?.name,
        code: error && toProblem(error).code,
        error: error && !isExpected ? errorText(error) : undefined,
      });
    } catch (fault) {
      // If this error were thrown on, the caller would get a 500 without a log line, although the
      // action has taken effect.
      log({ ...line, level: "error", route: "unknown", error: errorText(error ?? fault) });
    }
  };

/**
 * Finds the route's pattern for the log. A path can match several: `/dead-letters/list` also
 * matches `/dead-letters/:message_id`. The first match responds, so that is taken. The handler that
 * ran last would be the wrong one if a middleware has refused the request.
 */
const findRoutePattern = (http: Context<Env>): string =>
  matchedRoutes(http).find(({ path }) => path !== "/*")?.path ?? "/*";

/**
 * Hono calls `onError` only for an `Error`. Any other thrown value would bypass `onError` and the
 * log.
 */
export const throwOnlyErrors: MiddlewareHandler<Env> = (_, next) =>
  next().catch((thrown: unknown) => {
    throw thrown instanceof Error ? thrown : new Error(errorText(thrown));
  });

/** Maps any error to a problem code. AWS's messages go only to the log. */
function toProblem(error: unknown): ApiProblem {
  if (error instanceof ApiProblem) return error;
  if (error instanceof HTTPException)
    return new ApiProblem(honoCodes[error.status] ?? "internal_error");
  // Checked first: the SDK also names a broken connection TimeoutError.
  if (isTransient(error)) return new ApiProblem("unavailable");
  const isTimeout = ["TimeoutError", "AbortError"].includes(errorName(error));
  return new ApiProblem(isTimeout ? "timed_out" : "internal_error");
}

const honoCodes: Readonly<Record<number, ProblemCode>> = {
  400: "invalid_request",
  415: "not_json",
  504: "timed_out",
};

/** Whether AWS or the network failed, so that a retry may succeed. */
function isTransient(error: unknown): boolean {
  const { code, $fault } = asObject(error);
  return (
    error instanceof KeysUnread ||
    $fault === "server" ||
    /^E[A-Z]+$/.test(String(code)) ||
    /Throttl|ThroughputExceeded|RequestLimit|ResourceNotFound|QueueDoesNotExist/.test(
      errorName(error),
    )
  );
}

/** Answers an error as RFC 9457 problem details. */
export const onError: ErrorHandler<Env> = (error, http) =>
  respondWithProblem(http, toProblem(error));

export function respondWithProblem(http: Context<Env>, { code, more }: ApiProblem): Response {
  const status = problemCodes[code];
  const title = code.replaceAll("_", " ");
  const body: Problem = { title, status, code, request_id: http.get("request_id"), ...more };
  // The caller may be unknown, so every role gets what a viewer sees.
  return http.body(JSON.stringify(filterForRole(Problem, body, "viewer")), status, {
    "content-type": "application/problem+json",
    ...(status === 401 ? { "www-authenticate": 'Bearer realm="todoke"' } : {}),
    ...(status === 405 ? { allow: "GET, HEAD" } : {}),
  });
}
