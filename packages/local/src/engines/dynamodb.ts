import { type ChildProcess, execFile } from "node:child_process";
import { randomInt } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { createRequire } from "node:module";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { promisify } from "node:util";
import { ListTablesCommand } from "@aws-sdk/client-dynamodb";
import { asObject } from "@todoke/core/base/object";
import { createUnmockedDynamoDb } from "../base/clients.ts";
import { spawnOwn } from "../base/own-process.ts";
import { listen } from "../base/server.ts";
import { messageOf, UsageError } from "../base/usage-error.ts";
import {
  buildDynamoDbLocalArgs,
  type DynamoDbLocal,
  findDynamoDbLocal,
  toDynamoDbLocalFolder,
} from "./dynamodb-local.ts";

/** Which DynamoDB will be used, before anything is started. */
export type DynamoDbPlan =
  | { readonly kind: "external"; readonly url: string }
  | { readonly kind: "dynoxide"; readonly binary: string }
  | ({ readonly kind: "dynamodb-local" } & DynamoDbLocal);

/** No DynamoDB engine is available. The message lists what was tried and what to install. */
export class NoEngineError extends UsageError {
  override readonly name = "NoEngineError";
}

/**
 * Chooses the DynamoDB engine: `AWS_ENDPOINT_URL_DYNAMODB` if set, then the packaged dynoxide
 * binary, then `dynoxide` on PATH, then the user's own copy of DynamoDB Local.
 *
 * @param options.engine considers only this engine
 * @throws NoEngineError if none is available
 */
export async function resolveDynamoDb({
  cacheDirectory = ".todoke/engines",
  engine,
}: {
  readonly cacheDirectory?: string | undefined;
  readonly engine?: "dynoxide" | "dynamodb-local";
} = {}): Promise<DynamoDbPlan> {
  const url = process.env.AWS_ENDPOINT_URL_DYNAMODB;
  if (engine === undefined && url) return { kind: "external", url };
  if (engine !== "dynamodb-local") {
    const binary = findPackagedDynoxide() ?? (await findDynoxideOnPath());
    if (binary !== undefined) return { kind: "dynoxide", binary };
  }
  if (engine !== "dynoxide") {
    const dynamoDbLocal = await findDynamoDbLocal(cacheDirectory);
    if (dynamoDbLocal) return { kind: "dynamodb-local", ...dynamoDbLocal };
  }
  throw new NoEngineError(
    [
      `No DynamoDB engine was found. Tried, in this order: AWS_ENDPOINT_URL_DYNAMODB, the optional package`,
      `${DYNOXIDE}, dynoxide on PATH, Java 11 or later with DynamoDB Local in ${toDynamoDbLocalFolder(cacheDirectory)}.`,
      "Install one of them. dynoxide for Linux, macOS and Windows is at https://dynoxide.dev",
    ].join("\n"),
  );
}

const DYNOXIDE = `@dynoxide/${process.platform}-${process.arch}`;

function findPackagedDynoxide(): string | undefined {
  try {
    const suffix = process.platform === "win32" ? ".exe" : "";
    return createRequire(import.meta.url).resolve(`${DYNOXIDE}/dynoxide${suffix}`);
  } catch {
    return undefined;
  }
}

/** Runs the file, because it could be a binary for another platform. */
const findDynoxideOnPath = (): Promise<string | undefined> =>
  promisify(execFile)("dynoxide", ["--version"]).then(
    () => "dynoxide",
    () => undefined,
  );

export interface RunningDynamoDb {
  readonly kind: DynamoDbPlan["kind"];
  readonly url: string;
  /** Undefined for an external engine. */
  readonly pid: number | undefined;
  /** Resolves when the process has ended. Does nothing to an external engine. */
  stop(): Promise<void>;
}

export interface DynamoDbOptions {
  /**
   * Where the data survives restarts, for one engine at a time. Without it the data is in memory,
   * where writes are several times as fast.
   */
  readonly directory?: string | undefined;
  /** Called for each process that is started. */
  readonly onStart?: ((pid: number | undefined) => void) | undefined;
  /** Called with the engine's last output when it has ended unexpectedly and is restarted. */
  readonly onRestart?: (output: string) => void;
}

/** The engine did not start. The message has its last output. */
class EngineFailed extends UsageError {
  override readonly name = "EngineFailed";
}

/** This process may not connect to the engine's address. */
class EngineBlocked extends EngineFailed {}

/**
 * Starts the engine and resolves when it answers a request. An engine with a directory is restarted
 * if it dies.
 *
 * @throws EngineFailed
 */
export async function startDynamoDb(
  plan: DynamoDbPlan,
  { directory, onStart = () => {}, onRestart = () => {} }: DynamoDbOptions = {},
): Promise<RunningDynamoDb> {
  if (plan.kind === "external") {
    return { kind: "external", url: plan.url, pid: undefined, stop: async () => {} };
  }
  let isHidden = plan.kind === "dynoxide";
  let address = await freeAddress(isHidden);
  if (directory !== undefined) await mkdir(directory, { recursive: true });
  let isStopping = false;
  const start = async () => {
    const started = await startEngine(plan, address, directory);
    onStart(started.process.pid);
    return started;
  };
  const startOnFreePort = async (triesLeft: number): Promise<Engine> => {
    try {
      return await start();
    } catch (error) {
      // Tests that block the network usually allow 127.0.0.1, but no other loopback address.
      if (isHidden && error instanceof EngineBlocked) isHidden = false;
      else if (triesLeft <= 0 || !/already in use/i.test(String(error))) throw error;
      address = await freeAddress(isHidden);
      return startOnFreePort(triesLeft - 1);
    }
  };
  let engine = await startOnFreePort(5);
  const keepAlive = async () => {
    for (;;) {
      const output = await engine.ended;
      if (isStopping || directory === undefined) return;
      onRestart(output);
      // An engine that fails at every start must not use up the CPU.
      await wait(500);
      engine = await start().catch((error: unknown) => ({
        process: engine.process,
        ended: Promise.resolve(String(error)),
      }));
      if (isStopping) engine.process.kill();
    }
  };
  const alive = keepAlive();
  return {
    kind: plan.kind,
    url: `http://${address.host}:${address.port}`,
    get pid() {
      return engine.process.pid;
    },
    stop: async () => {
      isStopping = true;
      engine.process.kill();
      const forceKill = setTimeout(() => engine.process.kill("SIGKILL"), 3_000);
      await alive;
      clearTimeout(forceKill);
    },
  };
}

interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * Finds a free port. The engine may still refuse it: another process can take it first, and
 * dynoxide also refuses a port that is in use on 127.0.0.1.
 *
 * dynoxide answers requests from any web page and has no option to refuse them. It therefore
 * listens on a random one of 2^24 loopback addresses, which a page cannot guess, and clients use
 * the gateway. macOS has only 127.0.0.1, where a page that tries all ports can find it.
 *
 * @param hidden whether to use such a random address
 */
export async function freeAddress(hidden: boolean): Promise<Address> {
  const host = hidden
    ? `127.${randomInt(256)}.${randomInt(256)}.${randomInt(1, 255)}`
    : "127.0.0.1";
  const probe = createServer();
  try {
    const port = await listen(probe, [0], host);
    await new Promise((closed) => probe.close(closed));
    return { host, port };
  } catch (error) {
    if (hidden) return freeAddress(false);
    throw error;
  }
}

interface Engine {
  readonly process: ChildProcess;
  /** Resolves with its last output when it has ended. */
  readonly ended: Promise<string>;
}

/** Java needs some seconds on a busy machine. */
const START_MILLISECONDS = 30_000;
/** If so many requests to a listening engine fail, something blocks them, such as MSW. */
const BLOCKED_REQUESTS = 3;

async function startEngine(
  plan: Exclude<DynamoDbPlan, { kind: "external" }>,
  { host, port }: Address,
  directory: string | undefined,
): Promise<Engine> {
  const dynoxideArgs = ["--host", host, "--port", String(port)];
  if (directory !== undefined) dynoxideArgs.push("--db-path", join(directory, "dynoxide.db"));
  const [file, args] =
    plan.kind === "dynoxide"
      ? [plan.binary, dynoxideArgs]
      : [plan.java, buildDynamoDbLocalArgs(plan, port, directory)];
  const child = spawnOwn(file, args, {
    stdio: ["ignore", "pipe", "pipe"],
    // DynamoDB Local's own -disableTelemetry does not turn it off; this does.
    env: { ...process.env, DDB_LOCAL_TELEMETRY: "0" },
  });
  // Both streams, because DynamoDB Local writes errors to standard output.
  let output = "";
  const appendOutput = (text: string) => {
    output = `${output}${text}`.slice(-4_000);
  };
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding("utf8").on("data", appendOutput);
  child.on("error", (error) => appendOutput(error.message));
  const ended = new Promise<string>((resolve) => {
    // At "close", unlike at "exit", the output is complete.
    child.once("close", () => resolve(output.trim() || "no output"));
    // A program that could not be spawned at all never closes.
    child.once("error", () => child.pid === undefined && resolve(output));
  });
  const client = createUnmockedDynamoDb(`http://${host}:${port}`, 1);
  let lastError: unknown;
  const giveUp = new AbortController();
  const waitForResponse = async () => {
    for (let unanswered = 0; !giveUp.signal.aborted; ) {
      // dynoxide prints this when its port is open.
      const isListening = output.includes("listening on");
      try {
        await client.send(new ListTablesCommand({ Limit: 1 }));
        return "answers";
      } catch (error) {
        lastError = error;
        // nock's code for an address that it blocks. Waiting would not help.
        if (asObject(error).code === "ENETUNREACH") return "blocked";
        if (isListening) unanswered += 1;
        if (unanswered === BLOCKED_REQUESTS) return "blocked";
      }
      await wait(20);
    }
    return "";
  };
  const timeout = wait(START_MILLISECONDS, "", { signal: giveUp.signal }).catch(() => "");
  const outcome = await Promise.race([waitForResponse(), ended, timeout]);
  giveUp.abort();
  client.destroy();
  if (outcome === "answers") return { process: child, ended };
  child.kill("SIGKILL");
  const lastOutput = await ended;
  if (outcome === "blocked") {
    throw new EngineBlocked(
      `Requests to the local DynamoDB are blocked: ${messageOf(lastError)}. Allow connections to 127.0.0.1. With nock, call nock.enableNetConnect("127.0.0.1"). For MSW, see "With mocks" in docs/recipes/test-tools.md.`,
    );
  }
  const request = lastError ? `\nThe last request to it failed: ${messageOf(lastError)}` : "";
  throw new EngineFailed(`${file} did not start: ${lastOutput}${request}`);
}
