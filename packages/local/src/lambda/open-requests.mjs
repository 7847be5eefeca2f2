// Finds the HTTP requests that an invocation leaves open. Lambda would freeze them with the process.
//
// A request is open until the headers of its response arrive, it fails, or it is aborted. So neither
// an idle connection nor an unread body counts.
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";

/**
 * The description has no path and no query, because a URL such as Slack's is a secret.
 *
 * @typedef {{ description: string, isOpen: () => boolean }} Request
 */

/**
 * A request that a module starts when it loads belongs to no invocation. A later invocation may
 * await it.
 *
 * @type {AsyncLocalStorage<Request[] | undefined>}
 */
const invocationRequests = new AsyncLocalStorage();

/** Call it before the handler is loaded, because a library may keep a reference to `fetch`. */
export function watchRequests() {
  watchFetch();
  watchHttp();
  watchHttp2();
  watchUndici();
}

/**
 * @template Result
 * @param {() => Promise<Result>} invoke
 * @returns {Promise<{ result: Result, findOpen: () => string | undefined }>}
 */
export async function trackRequests(invoke) {
  const requests = [];
  const result = await invocationRequests.run(requests, invoke);
  return { result, findOpen: () => requests.find(({ isOpen }) => isOpen())?.description };
}

const addRequest = (description, isOpen) =>
  invocationRequests.getStore()?.push({ description, isOpen });

/** @returns {WeakSet<object>} the requests that these channels have named so far */
function collectFromChannels(field, ...channels) {
  const seen = new WeakSet();
  for (const channel of channels) subscribe(channel, (message) => seen.add(message[field]));
  return seen;
}

/**
 * Wraps `fetch` instead of subscribing to its diagnostics channels, because they show no abort of a
 * request that is still connecting.
 */
function watchFetch() {
  const original = globalThis.fetch;
  globalThis.fetch = function fetch(input, options) {
    let isOpen = true;
    const { host = "" } = URL.parse(input?.url ?? input) ?? {};
    addRequest(`${options?.method ?? input?.method ?? "GET"} to ${host}`, () => isOpen);
    // The app gets the new promise, so a rejection that it does not handle stays unhandled.
    return original(input, options).finally(() => {
      isOpen = false;
    });
  };
}

function watchHttp() {
  const ended = collectFromChannels(
    "request",
    "http.client.response.finish",
    "http.client.request.error",
  );
  subscribe("http.client.request.created", ({ request }) => {
    // All AWS services have one host here. This header is such as `AmazonSQS.SendMessageBatch`.
    const action = request.getHeader("x-amz-target") ?? request.method;
    const host = request.getHeader("host") ?? request.host;
    addRequest(`${action} to ${host}`, () => !ended.has(request) && !request.destroyed);
  });
}

function watchHttp2() {
  const ended = collectFromChannels("stream", "http2.client.stream.finish");
  subscribe("http2.client.stream.created", ({ stream, headers }) => {
    const isOpen = () => !ended.has(stream) && !stream.closed && !stream.destroyed;
    addRequest(`${headers[":method"]} to ${headers[":authority"]}`, isOpen);
  });
}

/** For the package `undici`. Its request counts when it is sent, because an earlier abort cannot be seen. */
function watchUndici() {
  const sent = collectFromChannels("request", "undici:client:sendHeaders");
  const ended = collectFromChannels("request", "undici:request:headers", "undici:request:error");
  subscribe("undici:request:create", ({ request }) => {
    // No channel shows the response to a WebSocket's handshake, or to a proxy's CONNECT.
    if (request.upgrade || request.method === "CONNECT") return;
    const { host = "" } = URL.parse(request.origin) ?? {};
    addRequest(`${request.method} to ${host}`, () => sent.has(request) && !ended.has(request));
  });
}
