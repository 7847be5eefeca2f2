// The program inside the namespace of `dev.ts`: SST's own `sst dev` and stub, on the local engines.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:http";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as wait } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";
import { GetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import { listen } from "@todoke/local/base/server";
import { shell } from "@todoke/testing/shell";
import { type Deployed, ofType, runDeployed } from "../deployed.ts";
import { startAppSync } from "./appsync.ts";
import { openAccount } from "./deploy.ts";
import { createFront } from "./front.ts";
import type { StubOptions } from "./stub.ts";

const [, , app = "", component = ""] = process.argv;
const START_MILLISECONDS = 240_000;

mkdirSync(tmpdir(), { recursive: true });
const aws = await openAccount(app);
const appSync = await startAppSync(tmpdir());
const stubOptions: StubOptions = {
  bootstrap: join(tmpdir(), "bootstrap"),
  certificate: appSync.SSL_CERT_FILE,
  answersFile: join(tmpdir(), "answers"),
};

const slackPosts: string[] = [];
const slack = createServer(async (request, response) => {
  slackPosts.push(await text(request));
  response.end("ok");
});
const SLACK_URL = `http://127.0.0.1:${await listen(slack)}/`;
const origin = `http://127.0.0.1:${await listen(createFront(deployed))}`;
const environment = {
  ...aws.environment,
  ...appSync,
  SLACK_URL,
  TMPDIR: tmpdir(),
  npm_config_update_notifier: "false",
};

let token = "";
let terminal = "";
let sstDev: ChildProcess | undefined;
let running: Deployed | undefined;
let endOutage = () => {};

function deployed(): Deployed {
  if (running === undefined) throw new Error("sst dev has not deployed the stage");
  return running;
}

/** Gives each live function a bundle that starts SST's stub, so that `runDeployed` can run it. */
function installStubs(): void {
  // SST makes the file executable only in the function's archive.
  copyFileSync(join(app, ".sst/platform/dist/bridge/bootstrap"), stubOptions.bootstrap);
  chmodSync(stubOptions.bootstrap, 0o755);
  writeFileSync(stubOptions.answersFile, "");
  for (const { name, inputs } of ofType(aws.lastChange().resources, "lambda/function:Function")) {
    if (inputs.handler !== "bootstrap") continue;
    const folder = join(app, ".sst/artifacts", name.replace(/Function$/, "-src"));
    mkdirSync(folder, { recursive: true });
    writeFileSync(
      join(folder, "bundle.mjs"),
      `import { startStub } from ${JSON.stringify(new URL("stub.ts", import.meta.url))};
      export const handler = await startStub(${JSON.stringify(stubOptions)});`,
    );
  }
}

// After the stub had no answer, a relay refuses retries for three minutes. So time passes 100 times
// faster for the functions on Lambda, unless a command sets their clock.
let fixedAheadMilliseconds: number | undefined;
const aheadMilliseconds = () => fixedAheadMilliseconds ?? Math.floor(performance.now() * 100);

async function withClockAhead<Result>(seconds: number, act: () => Promise<Result>) {
  fixedAheadMilliseconds = seconds * 1_000;
  try {
    return await act();
  } finally {
    fixedAheadMilliseconds = undefined;
  }
}

const commands = {
  /** Runs a line in another terminal of the app. */
  shell: (line: string) => shell(app, line, { ...environment, AWS_ENDPOINT_URL_SQS: origin }),
  /** Runs a command that creates a token. `request` then uses that token. */
  async signIn(command: string): Promise<void> {
    token = /^ +(todoke_\S+)$/m.exec(await commands.shell(command))?.[1] ?? "";
  },
  /** Runs a command that starts `sst dev`, and waits for its deploy. */
  async start(command: string): Promise<void> {
    const from = terminal.length;
    // As in the default mode, another process asks for the deploy. With `--mode basic`, SST can ask
    // before its deployer listens, and then waits forever.
    sstDev = spawn("sh", ["-c", `${command} --mode mono`], {
      cwd: app,
      env: environment,
      detached: true,
    });
    for (const stream of [sstDev.stdout, sstDev.stderr]) {
      stream?.setEncoding("utf8").on("data", (chunk: string) => {
        terminal += stripVTControlCharacters(chunk);
      });
    }
    const deadline = Date.now() + START_MILLISECONDS;
    while (!/Complete|No changes/.test(terminal.slice(from))) {
      const hasFailed = sstDev.exitCode !== null || /✕ +Failed/.test(terminal.slice(from));
      if (hasFailed || Date.now() > deadline) {
        throw new Error(`sst dev has not deployed. It printed: ${terminal.slice(from)}`);
      }
      await wait(200);
    }
    if (running) return;
    installStubs();
    // A clone has built its own page, and SST would copy that into the function's archive.
    const page = join(app, "packages/dashboard/dist");
    if (existsSync(page)) symlinkSync(page, join(app, `.sst/artifacts/${component}Api-src/page`));
    const deployment = { succeeded: true, said: terminal, regions: [], ...aws.lastChange() };
    running = await runDeployed(deployment, app, aheadMilliseconds, 1);
  },
  /** Presses Ctrl-C. */
  async stop(): Promise<void> {
    if (sstDev?.pid === undefined) throw new Error("sst dev was not started");
    process.kill(-sstDev.pid, "SIGINT");
    await once(sstDev, "close");
  },
  terminal: () => terminal,
  interfaces: () => Object.keys(networkInterfaces()),
  resources: () => aws.lastChange().resources,
  removed: () => aws.lastChange().removed,
  stubAnswers: () => readFileSync(stubOptions.answersFile, "utf8"),
  slackPosts: () => slackPosts,
  refusedCalls: () => [...deployed().refused],
  send: (body: object) => deployed().send(body),
  row: (table: string, key: string, id: string) => deployed().row(table, key, id),
  /** In the event queue and the subscribers' queues. */
  async waitingMessages(): Promise<number> {
    const queues = ofType(aws.lastChange().resources, "sqs/queue:Queue");
    let count = 0;
    for (const { outputs } of queues.filter(({ inputs }) => inputs.redrivePolicy)) {
      const ask = { QueueUrl: String(outputs.url), AttributeNames: ["All" as const] };
      const { Attributes } = await deployed().clients.sqs.send(new GetQueueAttributesCommand(ask));
      count += Number(Attributes?.ApproximateNumberOfMessages);
      count += Number(Attributes?.ApproximateNumberOfMessagesNotVisible);
    }
    return count;
  },
  breakDown(operation: string): void {
    endOutage = deployed().breakDown(operation);
  },
  recover: () => endOutage(),
  /** Runs the sweeper, late enough for every pending event. */
  sweep: () => withClockAhead(120, () => deployed().invoke(`${component}SweeperHandler`, {})),
  /** Calls the API as an operator: a POST if there is a body. */
  request: (path: string, { body, aheadSeconds = 0 }: RequestOptions = {}) =>
    withClockAhead(aheadSeconds, () => deployed().request(token, path, body, component)),
};

interface RequestOptions {
  readonly body?: object;
  /** Of the API's clock. */
  readonly aheadSeconds?: number;
}

export type Commands = typeof commands;

export interface Answer {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: string;
}

// Node keeps the messages that arrive before this line.
process.on("message", async (message: { id: number; name: keyof Commands; args: unknown[] }) => {
  const { id, name, args } = message;
  try {
    const value = await Reflect.apply(commands[name], undefined, args);
    process.send?.({ id, value } satisfies Answer);
  } catch (error) {
    process.send?.({ id, error: String(error) } satisfies Answer);
  }
});
process.on("disconnect", () => process.exit());
