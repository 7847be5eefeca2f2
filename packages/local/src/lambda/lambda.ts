// Runs Lambda functions on this machine. A `Worker` is one execution environment, as a child
// process. A `Pool` starts and stops the workers of one function with demand.
import type { ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as wait } from "node:timers/promises";
import { parseThrownFacts } from "@todoke/core/base/error-facts";
import { backoffMilliseconds } from "@todoke/core/base/time";
import { sourceLocation } from "@todoke/core/diagnostics/source-location";
import { spawnOwn } from "../base/own-process.ts";
import { messageOf, UsageError } from "../base/usage-error.ts";
import { isGiveUp, passesLogLevel } from "./function-log.ts";

const RUNTIME_FILE = "lambda-runtime.mjs";

/** What a function is deployed with. */
export interface WorkerOptions {
  readonly name: string;
  /** The function as the user knows it, such as "subscriber Mail". @default name */
  readonly label?: string;
  /** The file that exports the handler. It is named if that export is wrong. */
  readonly source?: string;
  readonly bundle: string;
  /** What the bundle exports it as. @default "handler" */
  readonly handler?: string | undefined;
  /** Decides only which handlers are refused. This Node runs them all. @default "nodejs24.x" */
  readonly runtime?: string | undefined;
  /**
   * Whether the handler may stream its response. The stream is collected, and returned as the
   * response of a function URL. @default false
   */
  readonly isStreaming?: boolean | undefined;
  /** `SST_RESOURCE_*`, `AWS_ENDPOINT_URL`, `POWERTOOLS_*`, and whatever else is deployed. */
  readonly environment: Readonly<Record<string, string>>;
  /** The function's timeout. The process is killed when an invocation takes longer. */
  readonly timeoutMilliseconds: number;
  /** How far its clock is ahead of this machine's, from the next invocation on. @default 0 */
  readonly aheadMilliseconds?: () => number;
  /** Each line of standard output and error that `AWS_LAMBDA_LOG_LEVEL` lets pass. */
  readonly onLog?: (line: string) => void;
  /** Gets an HTTP request that a successful invocation has left open, such as `POST to example.com`. */
  readonly onOpenRequest?: ((request: string) => void) | undefined;
}

/**
 * An error as Lambda reports it:
 * https://docs.aws.amazon.com/lambda/latest/dg/nodejs-exceptions.html
 */
export interface HandlerError {
  readonly errorType: string;
  readonly errorMessage: string;
  readonly stackTrace: readonly string[];
}

interface Returned {
  readonly kind: "returned";
  readonly cpuMicroseconds: number;
  /** The function has called a handler of Todoke, and has not returned its `batchItemFailures`. */
  readonly isDropped?: true;
}

/** `cpuMicroseconds` is the user and system time of the invocation. */
export type InvocationOutcome =
  | (Returned & { readonly value: unknown })
  | { readonly kind: "threw"; readonly error: HandlerError; readonly cpuMicroseconds: number }
  | { readonly kind: "timed-out" }
  | { readonly kind: "crashed" };

/** With the file and line of the app's code, if the stack has one. */
export function describeError({ errorType, errorMessage, stackTrace }: HandlerError): string {
  const stack = stackTrace.join("\n  ");
  const location = sourceLocation(Object.assign(new Error(errorMessage), { stack }), new Map());
  // The error of a wrong setup already names the line of its definition.
  const isNeeded = parseThrownFacts(`${errorMessage}`).location === undefined;
  const at = location && isNeeded && !location.includes(RUNTIME_FILE) ? ` (at ${location})` : "";
  return `${errorType}: ${errorMessage}${at}`;
}

/** An execution environment that never became ready. */
export class InitFailed extends UsageError {
  override readonly name = "InitFailed";

  constructor(
    { name, label = name, source }: Pick<WorkerOptions, "name" | "label" | "source">,
    error: HandlerError,
  ) {
    const { errorType, errorMessage } = error;
    const [, missing] = /"(.+?)" is not linked/.exec(errorMessage) ?? [];
    const advice = missing === undefined ? "" : `. ${describeLinkFix(name, missing)}`;
    const place = source && errorType === "Runtime.HandlerNotFound" ? ` (in ${source})` : "";
    super(`The ${label} does not start. ${describeError(error)}${place}${advice}`, {
      cause: { errorType, errorMessage },
    });
  }
}

function describeLinkFix(processName: string, missingLink: string): string {
  const [, subscriber] = /^subscriber-(.+)-\d+$/.exec(processName) ?? [];
  if (subscriber && missingLink.endsWith("Inbox"))
    return `Its own inbox is Resource.${subscriber}Inbox.`;
  return processName.startsWith("route-")
    ? "Add it to this function's `link`."
    : "Add it to this function's `tables` or `link`.";
}

/** `kill()` ended an environment before it was ready. That is no fault of the function. */
class StartInterrupted extends Error {}

/** One execution environment, as one child process. */
export interface Worker {
  readonly name: string;
  readonly pid: number | undefined;
  /** Whether the process has ended or is ending. A worker is never restarted. */
  readonly hasEnded: boolean;
  /** Resolves when the process has ended. */
  readonly ended: Promise<void>;
  /**
   * Starts the process and loads the bundle.
   * @throws InitFailed if the bundle throws, has no handler that Lambda accepts, or takes longer than 10 s
   */
  start(): Promise<void>;
  /**
   * Runs the handler once. `timed-out` and `crashed` are returned only after the process has ended,
   * so that it cannot overlap with a redelivery.
   * @param traceHeader the function finds it in `_X_AMZN_TRACE_ID`
   * @throws Error if an invocation is already in progress
   */
  invoke(event: unknown, traceHeader?: string): Promise<InvocationOutcome>;
  /** Sends SIGKILL. A current invocation ends as `crashed`, even if it has just answered. */
  kill(): void;
  /** Asks the process to exit, kills it after one second, and resolves when it has ended. */
  stop(): Promise<void>;
}

/** An error that no code has caught. The process ends after this report. */
interface UncaughtReport {
  readonly kind: "uncaught";
  readonly error: HandlerError;
  /** The message of the error's `cause`. */
  readonly cause?: string | undefined;
  readonly isRejection: boolean;
}

/** The messages that `lambda-runtime.mjs` sends over the IPC channel. */
export type Report =
  | { readonly kind: "ready" }
  | { readonly kind: "open-request"; readonly request: string }
  | { readonly kind: "init-failed"; readonly error: HandlerError }
  | UncaughtReport
  /** The child serialises the result, because that can fail in Lambda's runtime too. */
  | (Returned & { readonly json: string })
  | { readonly kind: "threw"; readonly error: HandlerError; readonly cpuMicroseconds: number };

/** Lambda's limit: https://docs.aws.amazon.com/lambda/latest/dg/lambda-runtime-environment.html */
const INIT_MILLISECONDS = 10_000;

/**
 * Creates an execution environment. Nothing runs until `start()`. Unlike on Lambda, the process is
 * not frozen between invocations, so its timers keep running.
 */
export function createWorker(options: WorkerOptions): Worker {
  const { name, timeoutMilliseconds, aheadMilliseconds = () => 0, onLog = () => {} } = options;
  const ended = Promise.withResolvers<void>();
  const ready = Promise.withResolvers<void>();
  // `start()` reports the rejection. It can also happen after `start()` has returned.
  ready.promise.catch(() => {});
  let isReady = false;
  let child: ChildProcess | undefined;
  let ending: "killed" | "timed-out" | "stopped" | undefined;
  let pendingOutcome: PromiseWithResolvers<InvocationOutcome> | undefined;
  /** The log lines of the latest invocation. */
  let lines: string[] = [];

  const end = (reason: NonNullable<typeof ending>) => {
    ending ??= reason;
    if (child) child.kill("SIGKILL");
    else ended.resolve();
  };
  const fail = (errorType: string, errorMessage: string) => {
    ready.reject(new InitFailed(options, { errorType, errorMessage, stackTrace: [] }));
  };
  /**
   * An open request is not reported if the invocation has failed. After `GiveUp`, only the log
   * shows the failure. The log arrives through another pipe than the report, so call this one turn
   * of the event loop later.
   */
  const reportOpenRequest = (request: string, logged: readonly string[]) => {
    if (!logged.some(isGiveUp)) options.onOpenRequest?.(request);
  };
  const onUncaught = ({ error, cause, isRejection }: UncaughtReport) => {
    if (!isReady) return ready.reject(new InitFailed(options, error));
    const heading = isRejection ? "Unhandled Promise Rejection" : "Uncaught Exception";
    onLog(`${heading}: ${describeError(error)}${cause ? `. Its cause: ${cause}` : ""}`);
    // Its invocation has failed, even if it answers before the process has ended.
    ending ??= "killed";
  };
  const onReport = (report: Report) => {
    if (report.kind === "ready") {
      isReady = true;
      ready.resolve();
    } else if (report.kind === "init-failed") ready.reject(new InitFailed(options, report.error));
    else if (report.kind === "uncaught") onUncaught(report);
    else if (report.kind === "open-request") setImmediate(reportOpenRequest, report.request, lines);
    // Ignore an answer that raced with `kill()`, which guarantees a crash.
    else if (ending !== undefined) return;
    else if (report.kind === "threw") pendingOutcome?.resolve(report);
    else pendingOutcome?.resolve({ ...report, value: JSON.parse(report.json) });
  };

  return {
    name,
    get pid() {
      return child?.pid;
    },
    get hasEnded() {
      return ending !== undefined;
    },
    ended: ended.promise,
    async start() {
      if (ending === undefined && child === undefined) {
        child = spawnRuntime(options, onReport, (line) => {
          lines.push(line);
          onLog(line);
        });
        // The exit can be seen before the channel's last report, which has the cause of a failed start.
        const disconnected = new Promise((resolve) => child?.once("disconnect", resolve));
        // Not "close", which never fires if the parent has closed the channel first.
        child.once("exit", () => {
          const timedOut = ending === "timed-out";
          ending ??= "stopped";
          pendingOutcome?.resolve({ kind: timedOut ? "timed-out" : "crashed" });
          if (ending === "killed") ready.reject(new StartInterrupted(`${name} was killed`));
          else
            void disconnected.then(() =>
              fail("Runtime.ExitError", "its process ended before it was ready"),
            );
          ended.resolve();
        });
      }
      const timer = setTimeout(fail, INIT_MILLISECONDS, "Sandbox.Timedout", "not ready in 10 s");
      try {
        await ready.promise;
      } catch (error) {
        end("killed");
        throw error;
      } finally {
        clearTimeout(timer);
      }
    },
    async invoke(event, traceHeader) {
      if (pendingOutcome) throw new Error("An execution environment runs one invocation at a time");
      if (ending !== undefined || child === undefined) return { kind: "crashed" };
      pendingOutcome = Promise.withResolvers();
      lines = [];
      const requestId = randomUUID();
      const timer = setTimeout(() => {
        // Lambda logs the same line.
        const seconds = (timeoutMilliseconds / 1_000).toFixed(2);
        onLog(`${requestId} Task timed out after ${seconds} seconds`);
        end("timed-out");
      }, timeoutMilliseconds);
      const deadline = Date.now() + timeoutMilliseconds;
      const ahead = aheadMilliseconds();
      // Sending fails if the process has just died. The "exit" handler reports that.
      child.send({ requestId, event, traceHeader, deadline, aheadMilliseconds: ahead }, () => {});
      try {
        return await pendingOutcome.promise;
      } finally {
        clearTimeout(timer);
        pendingOutcome = undefined;
      }
    },
    kill: () => end("killed"),
    async stop() {
      if (child === undefined) return end("stopped");
      ending ??= "stopped";
      if (child.connected) child.disconnect();
      const forceKill = setTimeout(() => child?.kill("SIGKILL"), 1_000);
      await ended.promise;
      clearTimeout(forceKill);
    },
  };
}

/** Uses the absolute path of Node, because the child has Lambda's PATH. */
function spawnRuntime(
  options: WorkerOptions,
  onReport: (report: Report) => void,
  onLog: (line: string) => void,
): ChildProcess {
  const runtime = join(import.meta.dirname, RUNTIME_FILE);
  // Without this flag, V8 keeps up to 100 MB more memory for garbage.
  const args = ["--max-semi-space-size=2", runtime, options.bundle];
  if (options.isStreaming) args.push("streaming");
  if (options.onOpenRequest) args.push("watch");
  const child = spawnOwn(process.execPath, args, {
    cwd: dirname(options.bundle),
    env: buildLambdaEnvironment(options),
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  for (const input of [child.stdout, child.stderr]) {
    if (!input) continue;
    createInterface({ input, crlfDelay: Infinity }).on("line", (line) => {
      const { TODOKE_LOG_LEVEL, AWS_LAMBDA_LOG_LEVEL } = options.environment;
      if (passesLogLevel(line, TODOKE_LOG_LEVEL ?? AWS_LAMBDA_LOG_LEVEL)) onLog(line);
    });
  }
  // Only the runtime can write to this channel, and it sends only `Report`s.
  child.on("message", (message) => onReport(message as Report));
  child.on("error", (error) => onLog(`process: ${error.message}`));
  return child;
}

/**
 * The whole environment of a function's process: Lambda's variables, then the function's own.
 *
 * Nothing comes from this process's own environment. A handler that works only because of a
 * developer's AWS_PROFILE or NODE_OPTIONS would fail once deployed, so it has to fail here.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/configuration-envvars.html#configuration-envvars-runtime
 */
const buildLambdaEnvironment = ({
  name,
  bundle,
  handler = "handler",
  runtime = "nodejs24.x",
  environment,
}: WorkerOptions) => ({
  _HANDLER: `bundle.${handler}`,
  AWS_REGION: "us-east-1",
  AWS_DEFAULT_REGION: "us-east-1",
  AWS_EXECUTION_ENV: `AWS_Lambda_${runtime}`,
  AWS_LAMBDA_FUNCTION_NAME: name,
  AWS_LAMBDA_FUNCTION_VERSION: "$LATEST",
  // SST's default. It is not enforced.
  AWS_LAMBDA_FUNCTION_MEMORY_SIZE: "1024",
  AWS_LAMBDA_INITIALIZATION_TYPE: "on-demand",
  AWS_LAMBDA_LOG_GROUP_NAME: `/aws/lambda/${name}`,
  AWS_LAMBDA_LOG_STREAM_NAME: `local/[$LATEST]${name}`,
  AWS_ACCESS_KEY_ID: "test",
  AWS_SECRET_ACCESS_KEY: "test",
  LAMBDA_TASK_ROOT: dirname(bundle),
  LANG: "en_US.UTF-8",
  PATH: "/var/lang/bin:/usr/local/bin:/usr/bin/:/bin:/opt/bin",
  TZ: ":UTC",
  // Lambda's sandbox user, whose home does not exist. Without it the SDK would find the
  // developer's own ~/.aws/config, which can name another region or endpoint.
  HOME: "/home/sbx_user1051",
  ...environment,
});

export interface PoolOptions {
  /** The maximum number of environments, like a function's reserved concurrency. */
  readonly size: number;
  /** More environments for direct invocations, which on Lambda do not wait for a busy one. @default 0 */
  readonly spare?: number;
  /** Creates an environment that is not started yet. */
  readonly create: () => Worker;
  /** An idle environment is not stopped. @default false */
  readonly staysWarm?: boolean;
  readonly onProblem?: (problem: string, error?: unknown) => void;
}

/** The execution environments of one function, started and stopped with demand. */
export type Pool = ReturnType<typeof createPool>;

/**
 * How long a caller waits for a busy environment before another is started. Most batches take less,
 * so a small load needs only one process.
 */
const SCALE_UP_MILLISECONDS = 500;

/** Idle environments are stopped after this time, because each needs about 90 MB. */
const IDLE_MILLISECONDS = 5_000;

const RETRY = { baseMilliseconds: 100, capMilliseconds: 5_000 };

const describeFailedStart = (error: unknown): string => `Warning: ${messageOf(error)}`;

export function createPool(options: PoolOptions) {
  const { size, spare = 0, staysWarm = false, create, onProblem = () => {} } = options;
  const stopping = new AbortController();
  const workers = new Set<Worker>();
  /** Each idle worker, with the timer that stops it. */
  const idle = new Map<Worker, NodeJS.Timeout | undefined>();
  const waitingCallers = new Set<(worker: Worker) => void>();
  /** Direct invocations that wait. As on Lambda, they fail if the function cannot start. */
  const directInvocations = new Set<AbortController>();
  let startsInProgress = 0;
  let failedStarts: readonly unknown[] = [];

  /** Hands the worker to a waiting caller, or marks it as idle. */
  const release = (worker: Worker) => {
    if (worker.hasEnded) return;
    const [next] = waitingCallers;
    if (next) {
      waitingCallers.delete(next);
      next(worker);
    } else {
      const stopIdle = () => {
        idle.delete(worker);
        void worker.stop();
      };
      idle.set(worker, staysWarm ? undefined : setTimeout(stopIdle, IDLE_MILLISECONDS).unref());
    }
  };

  const startWorker = async () => {
    const worker = create();
    workers.add(worker);
    void worker.ended.then(() => {
      workers.delete(worker);
      // A worker that was killed while idle must not be handed out.
      clearTimeout(idle.get(worker));
      idle.delete(worker);
      // The pool has room again for a waiting caller.
      void serve();
    });
    await worker.start();
    failedStarts = [];
    release(worker);
  };

  /** Finds or starts an environment for one waiting caller. */
  const serve = async () => {
    // Takes the most recently used one, as Lambda does, so that the others can be stopped.
    const lastUsed = [...idle].at(-1);
    if (lastUsed && waitingCallers.size > 0) {
      const [worker, idleTimer] = lastUsed;
      clearTimeout(idleTimer);
      idle.delete(worker);
      return release(worker);
    }
    if (
      startsInProgress >= waitingCallers.size ||
      workers.size >= size + Math.min(spare, directInvocations.size)
    )
      return;
    startsInProgress += 1;
    for (let failures = 1; waitingCallers.size > 0 && !stopping.signal.aborted; failures += 1) {
      try {
        await startWorker();
        break;
      } catch (error) {
        if (stopping.signal.aborted) break;
        if (error instanceof StartInterrupted) continue;
        failedStarts = [...failedStarts.slice(-9), error];
        onProblem(describeFailedStart(error), error);
        for (const invocation of directInvocations) invocation.abort(error);
        const pause = backoffMilliseconds(RETRY, failures, Math.random);
        await wait(pause, undefined, { signal: stopping.signal }).catch(() => {});
      }
    }
    startsInProgress -= 1;
  };

  let lastCheck = Promise.resolve();
  const checkStart = async (report: typeof onProblem) => {
    if (stopping.signal.aborted || [...workers].some(({ hasEnded }) => !hasEnded)) return;
    await startWorker().catch((error: unknown) => {
      if (!stopping.signal.aborted && !(error instanceof StartInterrupted))
        report(describeFailedStart(error), error);
    });
  };

  const acquire = async (signal = stopping.signal) => {
    const cancelSignal = AbortSignal.any([signal, stopping.signal]);
    cancelSignal.throwIfAborted();
    const handover = Promise.withResolvers<Worker>();
    waitingCallers.add(handover.resolve);
    const cancel = () => {
      waitingCallers.delete(handover.resolve);
      handover.reject(cancelSignal.reason);
    };
    cancelSignal.addEventListener("abort", cancel);
    const areAllBusy = workers.size > 0 && idle.size === 0;
    const scaleUp = setTimeout(serve, areAllBusy ? SCALE_UP_MILLISECONDS : 0);
    return handover.promise.finally(() => {
      clearTimeout(scaleUp);
      cancelSignal.removeEventListener("abort", cancel);
    });
  };

  return {
    size,
    /** All environments that have a process, busy or idle. */
    get workers() {
      return [...workers];
    },
    /** The latest errors since an environment has last started. */
    get failedStarts() {
      return failedStarts;
    },
    /** Starts the first environment. @throws InitFailed */
    warm: startWorker,
    /**
     * Starts an environment if none runs, without invoking it. A failure goes to `report`. It waits
     * for an earlier check, whose environment may still be loading.
     */
    checkStart(report = onProblem): Promise<void> {
      lastCheck = lastCheck.then(() => checkStart(report));
      return lastCheck;
    },
    /**
     * Reserves a ready environment. A failed start is retried with backoff while a caller waits.
     * @throws the signal's reason if it is aborted first, or Error if the pool is stopped
     */
    acquire,
    /** Returns an environment to the pool. One that has ended is dropped. */
    release,
    /** Invokes the function once, directly. @throws InitFailed */
    async invoke(event: unknown): Promise<InvocationOutcome> {
      const invocation = new AbortController();
      directInvocations.add(invocation);
      const worker = await acquire(invocation.signal).finally(() =>
        directInvocations.delete(invocation),
      );
      return worker.invoke(event).finally(() => release(worker));
    },
    /** Stops every process, and rejects the callers that wait in `acquire`. */
    async stop() {
      stopping.abort(new Error("The pool was stopped"));
      await Promise.all([...workers].map((worker) => worker.stop()));
    },
  };
}
