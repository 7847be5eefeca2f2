/**
 * Lambda's Node runtime, with an IPC channel instead of the runtime API. It is plain JavaScript
 * without dependencies, so that it adds little to a cold start. Its arguments are the bundle's
 * path, `streaming` for a function that streams its answer, and `watch` to report open requests.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/runtimes-api.html
 * @see https://docs.aws.amazon.com/lambda/latest/dg/nodejs-context.html
 */
import { subscribe } from "node:diagnostics_channel";
import { flushCompileCache } from "node:module";
import { pathToFileURL } from "node:url";
import { format } from "node:util";
import { trackRequests, watchRequests } from "./open-requests.mjs";

/** @typedef {import("./lambda.ts").Report} Report */

const [, , bundleFile, ...modes] = process.argv;

// Handlers have no `process.send` on Lambda. Hiding it also lets the parent trust the channel.
const sendToParent = process.send.bind(process);
process.send = undefined;

/** @param {Report} report */
const report = (report) => new Promise((resolve) => sendToParent(report, resolve));

// The channel closes when the parent stops this worker, or dies.
process.on("disconnect", () => process.exit(0));

// The consumer and the subscribers publish here: see `announceHandlerCall`.
let hasCalledTodoke = false;
subscribe("todoke:handler-called", () => {
  hasCalledTodoke = true;
});

// Functions see the local system's moved clock. `Date` is replaced before the handler is loaded,
// because the handler may keep a reference to `Date.now`.
let aheadMilliseconds = 0;
const machineNow = Date.now.bind(Date);
const now = () => machineNow() + aheadMilliseconds;
globalThis.Date = new Proxy(Date, {
  construct: (date, args, newTarget) =>
    Reflect.construct(date, args.length === 0 ? [now()] : args, newTarget),
  apply: (date) => new date(now()).toString(),
  get: (date, name) => (name === "now" ? now : Reflect.get(date, name)),
});

// With a log level, Lambda's runtime writes each call of `console` as JSON with its level. Other
// output has no level, and counts as INFO.
// https://github.com/aws/aws-lambda-nodejs-runtime-interface-client/blob/main/src/LogPatch.js
if (process.env.AWS_LAMBDA_LOG_LEVEL) {
  const methods = ["trace", "debug", "log", "info", "warn", "error", "fatal"];
  for (const method of methods) {
    const level = method === "log" ? "INFO" : method.toUpperCase();
    console[method] = (...values) => {
      const line = { timestamp: new Date().toISOString(), level, message: format(...values) };
      process.stdout.write(`${JSON.stringify(line)}\n`);
    };
  }
}

// Lambda's runtime also reports the error and exits. Node would print its line of the minified bundle,
// which is thousands of characters long.
process.on("uncaughtException", async (error, origin) => {
  const isRejection = origin === "unhandledRejection";
  // The message of a failed `fetch` has no reason. Its cause has.
  const cause = error?.cause instanceof Error ? error.cause.message || error.cause.code : undefined;
  await report({ kind: "uncaught", error: toHandlerError(error), cause, isRejection });
  process.exit(1);
});

// https://docs.aws.amazon.com/lambda/latest/dg/config-rs-write-functions.html
if (modes.includes("streaming")) {
  const { PassThrough } = await import("node:stream");
  const { buffer } = await import("node:stream/consumers");
  globalThis.awslambda = {
    HttpResponseStream: { from: (stream, metadata) => Object.assign(stream, { metadata }) },
    streamifyResponse: (streaming) => async (event, context) => {
      const headers = { "content-type": "application/octet-stream" };
      const stream = new PassThrough();
      stream.setContentType = (type) => Object.assign(headers, { "content-type": type });
      const [body] = await Promise.all([buffer(stream), streaming(event, stream, context)]);
      const head = { statusCode: 200, headers, ...stream.metadata };
      return { ...head, body: body.toString("base64"), isBase64Encoded: true };
    },
  };
}

if (modes.includes("watch")) watchRequests();

/** The contexts of the invocations that have answered through their callback. */
const calledBack = new WeakSet();

const handler = await loadHandler();
// Node writes to NODE_COMPILE_CACHE at exit, which a killed process never reaches.
flushCompileCache();
process.on("message", invoke);
await report({ kind: "ready" });

async function loadHandler() {
  const [, name = ""] = process.env._HANDLER.split(".");
  try {
    const loaded = await import(pathToFileURL(bundleFile).href);
    const exported = bundleFile.endsWith(".cjs") ? loaded.default : loaded;
    const { [name]: handler } = exported;
    if (handler === undefined) {
      throw createRuntimeError(
        "HandlerNotFound",
        `${name} is undefined or not exported. Its file exports ${Object.keys(exported).join(", ") || "nothing"}`,
      );
    }
    if (typeof handler !== "function")
      throw createRuntimeError("HandlerNotFound", `${name} is not a function`);
    if (handler.length >= 3 && refusesCallbacks()) {
      throw createRuntimeError(
        "CallbackHandlerDeprecated",
        `${name} has ${handler.length} parameters, and Lambda refuses that from Node 24 on. Remove the callback: async (event, context) => …`,
      );
    }
    return handler;
  } catch (error) {
    await report({ kind: "init-failed", error: toHandlerError(error) });
    process.exit(1);
  }
}

function createRuntimeError(type, message) {
  return Object.assign(new Error(message), { name: `Runtime.${type}` });
}

/** Lambda takes any third parameter for a callback, also that of an async function. */
function refusesCallbacks() {
  const [, major] = /^AWS_Lambda_nodejs(\d+)/.exec(process.env.AWS_EXECUTION_ENV) ?? [];
  return Number(major) >= 24;
}

/** `deadline`: when the parent will kill this process, by the machine's clock. */
async function invoke({ requestId, event, traceHeader, deadline, aheadMilliseconds: ahead }) {
  aheadMilliseconds = ahead;
  // With this variable, the consumer can tell a moved clock from an unusually long gap between
  // deliveries. A move counts towards the time that an event has waited, and such a gap does not.
  process.env.TODOKE_CLOCK_AHEAD_MS = String(ahead);
  if (traceHeader === undefined) delete process.env._X_AMZN_TRACE_ID;
  else process.env._X_AMZN_TRACE_ID = traceHeader;
  hasCalledTodoke = false;
  const before = process.cpuUsage();
  const context = createContext(requestId, deadline);
  const { result: outcome, findOpen } = await trackRequests(() => tryHandler(event, context));
  const used = process.cpuUsage(before);
  // After an answer through the callback, Lambda waits for open requests. Otherwise it would freeze
  // them, so the parent is told.
  const lambdaWaits = calledBack.has(context) && context.callbackWaitsForEmptyEventLoop;
  // Do not look for open requests at once: a library takes a few promises to start a request, or to
  // pass an abort on.
  setImmediate(() => {
    const request = findOpen();
    if (request && !lambdaWaits && !hasFailed(outcome))
      void report({ kind: "open-request", request });
  });
  await report({ ...outcome, cpuMicroseconds: used.user + used.system });
}

/** If one call in `Promise.all` fails, correct code leaves the others open. The retry repeats them. */
function hasFailed(outcome) {
  if (outcome.kind === "threw") return true;
  const response = JSON.parse(outcome.json);
  return response?.batchItemFailures?.length > 0 || response?.statusCode >= 400;
}

async function tryHandler(event, context) {
  try {
    const json = serialise(await callHandler(event, context));
    const isDropped = hasCalledTodoke && !Array.isArray(JSON.parse(json)?.batchItemFailures);
    return { kind: "returned", json, ...(isDropped && { isDropped }) };
  } catch (error) {
    return { kind: "threw", error: toHandlerError(error) };
  }
}

/** Before Node 24, a handler with three parameters may answer through its callback. */
function callHandler(event, context) {
  if (handler.length < 3) return handler(event, context);
  return new Promise((resolve, reject) => {
    const result = handler(event, context, (error, value) => {
      calledBack.add(context);
      return error ? reject(error) : resolve(value);
    });
    if (typeof result?.then === "function") result.then(resolve, reject);
  });
}

/** `undefined` becomes `null`. A result that JSON cannot represent is an error of the handler. */
function serialise(result) {
  try {
    const json = JSON.stringify(result ?? null);
    if (json !== undefined) return json;
  } catch {
    // A cycle or a BigInt. Lambda's runtime drops the cause too, and says only this:
  }
  throw new Error("Unable to stringify response body");
}

function createContext(awsRequestId, deadline) {
  const { AWS_REGION, AWS_LAMBDA_FUNCTION_NAME } = process.env;
  return {
    callbackWaitsForEmptyEventLoop: true,
    functionName: AWS_LAMBDA_FUNCTION_NAME,
    functionVersion: process.env.AWS_LAMBDA_FUNCTION_VERSION,
    memoryLimitInMB: process.env.AWS_LAMBDA_FUNCTION_MEMORY_SIZE,
    logGroupName: process.env.AWS_LAMBDA_LOG_GROUP_NAME,
    logStreamName: process.env.AWS_LAMBDA_LOG_STREAM_NAME,
    invokedFunctionArn: `arn:aws:lambda:${AWS_REGION}:000000000000:function:${AWS_LAMBDA_FUNCTION_NAME}`,
    awsRequestId,
    getRemainingTimeInMillis: () => deadline - machineNow(),
  };
}

function toHandlerError(thrown) {
  if (!(thrown instanceof Error)) {
    return { errorType: typeof thrown, errorMessage: String(thrown), stackTrace: [] };
  }
  const stackTrace = (thrown.stack ?? "").split("\n").map((line) => line.trim());
  return { errorType: thrown.name, errorMessage: thrown.message, stackTrace };
}
