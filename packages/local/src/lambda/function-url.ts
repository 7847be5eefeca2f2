// Converts an HTTP request to the event of a Lambda function URL, and the function's result to an
// HTTP response.
// https://docs.aws.amazon.com/lambda/latest/dg/urls-invocation.html
import { randomUUID } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { isJsonObject } from "@todoke/core/base/json";
import type { Cors } from "../base/app.ts";

export interface UrlResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly body: string | Buffer;
}

type Request = Pick<IncomingMessage, "method" | "url" | "headers" | "rawHeaders">;

/** The content types that are passed as text. Any other body is base64, also a form. */
const TEXT = /^(text\/|application\/([\w.-]+\+)?(json|xml|javascript)\s*(;|$))/i;

/** Joins the values of a repeated name with commas. */
function joinByName(pairs: Iterable<readonly [string, string]>): Record<string, string> {
  const byName = Map.groupBy(pairs, ([name]) => name);
  return Object.fromEntries(
    [...byName].map(([name, sameName]) => [name, sameName.map(([, value]) => value).join(",")]),
  );
}

/** @param now epoch milliseconds */
export function toFunctionUrlEvent(request: Request, body: Buffer, now: number): object {
  const { method, url = "/", rawHeaders } = request;
  const [, rawPath = "/", rawQueryString = ""] = /^([^?]*)\??(.*)$/s.exec(url) ?? [];
  const { host = "", cookie } = request.headers;
  const headers = joinByName(
    rawHeaders.flatMap((name, index) =>
      index % 2 === 0 ? [[name.toLowerCase(), rawHeaders[index + 1] ?? ""] as const] : [],
    ),
  );
  const isBase64Encoded = body.length > 0 && !TEXT.test(headers["content-type"] ?? "");
  const [, day, month, year, time] = new Date(now).toUTCString().split(" ");
  return {
    version: "2.0",
    routeKey: "$default",
    rawPath,
    rawQueryString,
    ...(cookie && { cookies: cookie.split(/;\s*/) }),
    headers: { "x-forwarded-for": "127.0.0.1", "x-forwarded-proto": "http", ...headers },
    ...(rawQueryString && {
      queryStringParameters: joinByName(new URLSearchParams(rawQueryString)),
    }),
    requestContext: {
      accountId: "anonymous",
      apiId: "local",
      domainName: host,
      domainPrefix: host.split(".")[0],
      http: {
        method,
        path: rawPath,
        protocol: "HTTP/1.1",
        sourceIp: "127.0.0.1",
        userAgent: headers["user-agent"] ?? null,
      },
      requestId: randomUUID(),
      routeKey: "$default",
      stage: "$default",
      time: `${day}/${month}/${year}:${time} +0000`,
      timeEpoch: now,
    },
    ...(body.length > 0 && { body: body.toString(isBase64Encoded ? "base64" : "utf8") }),
    isBase64Encoded,
  };
}

/** The server sets these for the bytes that it really sends. */
const FRAMING = ["content-length", "transfer-encoding", "connection"];

/** A result without `statusCode` is the body of a 200. */
export function toUrlResponse(result: unknown): UrlResponse {
  const json = { "content-type": "application/json" };
  const toText = (value: unknown) => (typeof value === "string" ? value : JSON.stringify(value));
  if (!isJsonObject(result) || result.statusCode === undefined)
    return { status: 200, headers: json, body: toText(result) };
  const { statusCode, headers, cookies, body, isBase64Encoded } = result;
  const resultHeaders = Object.entries(isJsonObject(headers) ? headers : {})
    .map(([name, value]) => [name.toLowerCase(), String(value)] as const)
    .filter(([name]) => !FRAMING.includes(name));
  return {
    status: Number(statusCode),
    headers: {
      ...json,
      ...Object.fromEntries(resultHeaders),
      ...(Array.isArray(cookies) && cookies.length > 0 && { "set-cookie": cookies.map(String) }),
    },
    body: Buffer.from(toText(body ?? ""), isBase64Encoded ? "base64" : "utf8"),
  };
}

/** Lambda answers a preflight request without invoking the function, if the URL has `cors`. */
export const isPreflight = ({ method, headers }: Request): boolean =>
  method === "OPTIONS" && headers["access-control-request-method"] !== undefined;

/** @see https://docs.aws.amazon.com/lambda/latest/dg/urls-configuration.html#urls-cors */
export function buildCorsHeaders(request: Request, cors: Cors): Record<string, string> {
  const { allowOrigins = ["*"], allowMethods = ["*"], allowHeaders = ["*"] } = cors;
  const { origin } = request.headers;
  if (
    origin === undefined ||
    !allowOrigins.some((allowedOrigin) => allowedOrigin === "*" || allowedOrigin === origin)
  )
    return {};
  const formatAllowed = (list: readonly string[], requestHeader: string) =>
    list.includes("*") ? String(request.headers[requestHeader] ?? "*") : list.join(",");
  return {
    "access-control-allow-origin": origin,
    vary: "Origin",
    ...(cors.allowCredentials && { "access-control-allow-credentials": "true" }),
    ...(cors.exposeHeaders && { "access-control-expose-headers": cors.exposeHeaders.join(",") }),
    ...(isPreflight(request) && {
      "access-control-allow-methods": formatAllowed(allowMethods, "access-control-request-method"),
      "access-control-allow-headers": formatAllowed(allowHeaders, "access-control-request-headers"),
    }),
  };
}
