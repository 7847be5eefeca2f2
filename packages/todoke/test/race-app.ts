// The app of race.test.ts: a shop that sends an event in the transaction of each order.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { createClients } from "@todoke/local/base/clients";
import { spawnOwn } from "@todoke/local/base/own-process";
import { findFreePort } from "@todoke/testing/free-port";
import { writeInto } from "@todoke/testing/manual";
import { expect, onTestFinished, vi } from "vitest";
import { installInto } from "./install.ts";

/** One attempt to place an order. Without the optional fields, it sends and commits. */
export interface Attempt {
  readonly id: string;
  /** It is in the row and in the event, so two attempts with one id differ. */
  readonly attempt: number;
  readonly savepoint?: "release" | "rollback to";
  /** The app catches the error, and continues. The test's gateway causes the faults of SQS. */
  readonly sendFails?: "invalid" | "refused" | "unanswered";
  /** After `send`, the transaction stays open until the test has seen or done this. */
  readonly waitsFor?: "consumer" | "server crash";
  readonly killed?: "before its end" | "after its end";
  readonly end?: "rollback";
}

/** `applied` has no key, so that a second effect is a second row. */
export const TABLES = `create table orders (id text primary key, attempt int not null);
  create table applied (id text not null, attempt int not null)`;

const files = {
  // Without quick retries, the local system redelivers after one second.
  "sst.config.ts": `export default $config({
  app: () => ({ name: "shop", home: "aws" }),
  async run() {
    const { Todoke } = await import("todoke/sst");
    new Todoke("Shop", { consumer: "src/consumer.handler", quickRetries: false });
  },
});`,

  "src/shapes.ts": `import * as z from "zod";
export const orderPlaced = {
  type: "order.placed",
  schema: z.object({ id: z.string(), attempt: z.number() }),
  eventId: ({ id }) => id,
};`,

  "src/consumer.ts": `import pg from "pg";
import { createConsumer, defineEvent } from "todoke";
import { database, transaction } from "todoke/pg";
import { orderPlaced } from "./shapes.ts";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 1 });
const definition = defineEvent({
  ...orderPlaced,
  write: ({ id, attempt }) =>
    transaction(pool, (tx) => tx.query("insert into applied values ($1, $2)", [id, attempt])),
  notify: (body) => ({ body }),
});
export const handler = createConsumer({ events: [definition], database: database(pool) });`,

  // It reads one attempt per line, and prints one line when it waits or has finished.
  "src/producer.ts": `import { createInterface } from "node:readline";
import pg from "pg";
import { send } from "todoke/send";
import { orderPlaced } from "./shapes.ts";
const pool = new pg.Pool({ connectionString: process.argv[2], max: 1 });
pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
const lines = createInterface(process.stdin)[Symbol.asyncIterator]();
const die = () => process.kill(process.pid, "SIGKILL");

async function place(tx, { id, attempt, savepoint, sendFails, waitsFor, killed, end = "commit" }) {
  await tx.query("begin");
  if (savepoint) await tx.query("savepoint one");
  const { rowCount } = await tx.query("insert into orders values ($1, $2) on conflict do nothing", [id, attempt]);
  // A crash has taken the answer to the last commit.
  if (rowCount === 0) return tx.query("rollback").then(() => "exists");
  const payload = { id, attempt: sendFails === "invalid" ? "x" : attempt };
  const sent = await send(orderPlaced, payload, { tx, envelope: { sendFails } }).then(() => "sent", (error) => error.name);
  if (waitsFor && sent === "sent") {
    console.log("waits");
    await lines.next();
  }
  if (savepoint) await tx.query(savepoint + " one");
  if (killed === "before its end" && sent === "sent") die();
  const { command } = await tx.query(end);
  if (killed === "after its end") die();
  return sent + ", " + command;
}

for await (const line of lines) {
  const tx = await pool.connect().catch(() => undefined);
  const result = tx && (await place(tx, JSON.parse(line)).catch(() => undefined));
  tx?.release(result === undefined);
  console.log(result ?? "disconnected");
}
await pool.end();`,
};

export async function installShop(app: string): Promise<void> {
  await installInto(app, ["pg"]);
  for (const [file, content] of Object.entries(files)) writeInto(app, file, content);
}

export type Shop = Awaited<ReturnType<typeof startShop>>;

/** Runs `todoke start` until the test ends. @param DATABASE_URL of the consumer */
export async function startShop(app: string, state: string, DATABASE_URL: string) {
  const todoke = (command: string, ...args: string[]) =>
    spawnOwn(process.execPath, ["node_modules/todoke/cli.js", command, "--state", state, ...args], {
      cwd: app,
      env: { ...process.env, DATABASE_URL },
    });
  const [port, webPort] = [await findFreePort(), await findFreePort()];
  const system = todoke("start", `--port=${port}`, `--dashboard-port=${webPort}`);
  const ended = once(system, "exit");
  const endpoint = `http://127.0.0.1:${port}`;
  const clients = createClients(endpoint);
  async function stop(): Promise<void> {
    clients.destroy();
    system.kill("SIGTERM");
    await ended;
  }
  onTestFinished(stop);
  let output = "";
  for (const stream of [system.stdout, system.stderr]) {
    stream?.on("data", (chunk) => {
      output += chunk;
    });
  }
  await vi.waitFor(() => expect(output).toContain("is running"), 100_000);
  return {
    endpoint,
    sqs: clients.sqs,
    stop,
    /** The complete lines of a file in the state folder. */
    lines: (file: string) =>
      readFileSync(join(app, state, file), "utf8")
        .split("\n")
        .slice(0, -1),
    /** With a body, it posts. */
    async api(path: string, body?: object) {
      const answer = await fetch(`http://127.0.0.1:${webPort}/api/v1${path}`, {
        headers: { "content-type": "application/json" },
        ...(body && { method: "POST", body: JSON.stringify(body) }),
      });
      expect(answer.ok, await answer.clone().text()).toBe(true);
      return Object(await answer.json());
    },
    /** Runs the producer with `todoke exec`. */
    startProducer(databaseUrl: string, sqsEndpoint = endpoint) {
      const command = ["env", `AWS_ENDPOINT_URL_SQS=${sqsEndpoint}`, "node", "src/producer.ts"];
      const child = todoke("exec", "--", ...command, databaseUrl);
      const closed = once(child, "close");
      child.stderr?.pipe(process.stderr);
      const lines = createInterface(Object(child.stdout))[Symbol.asyncIterator]();
      onTestFinished(async () => {
        child.stdin?.end();
        await closed;
      });
      /** Sends it a line. @returns its answer, or how it has ended */
      return async (line: Attempt | "continue"): Promise<string> => {
        child.stdin?.write(`${JSON.stringify(line)}\n`);
        return (await lines.next()).value ?? `exit ${(await closed)[0]}`;
      };
    },
  };
}
