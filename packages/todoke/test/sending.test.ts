// Runs the examples of docs/sending.md, and the mail of docs/subscribers.md, from the installed package.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { close, listen } from "@todoke/local/base/server";
import { block, page, writeExample, writeInto } from "@todoke/testing/manual";
import { startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Running, startTodoke, todoke } from "./command.ts";
import { checkTypes, installInto } from "./install.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-sending-"));
const patiently = { timeout: 90_000 };

const POOL = `import { Pool } from "pg";
const pool = new Pool({ connectionString: process.env.DATABASE_URL, max: 1 });`;

/** The second order fails at its commit, so after `send`. */
const ORDERS = "create table orders (id text, yen int unique deferrable initially deferred)";
const PRODUCER = `${POOL}
import { placeOrder } from "./place-order.ts";
await placeOrder(pool, "O-1", 500);
await placeOrder(pool, "O-2", 500).catch((error) => console.log(error.code));
await pool.end();`;

/** Sends a follow-up with a shape. */
const REORDER = `
import { createSubscriber } from "todoke/subscriber";
import { orderPlacedShape } from "./shapes.ts";
import type { invoicePaid } from "./events.ts";
export const handler = createSubscriber<[typeof invoicePaid]>({
  on: { "invoice.paid": ({ eventId }, { send }) => send(orderPlacedShape, { orderId: eventId }) },
});`;

/** By idempotency key. The service fails the first request of each. */
const mails = new Map<unknown, string[]>();
const mailer = createServer(async (request, response) => {
  const key = request.headers["idempotency-key"];
  const { text } = Object(await json(request));
  response.writeHead(mails.has(key) ? 200 : 503).end();
  mails.set(key, [...(mails.get(key) ?? []), text]);
});

let postgres: TestPostgres;
let system: Running;

beforeAll(async () => {
  postgres = await startPostgres();
  await postgres.query(ORDERS);
  await installInto(app, ["pg", "@types/pg", "@types/node"]);
  writeExample(app);
  for (const file of ["src/checkout.ts", "src/shapes.ts", "src/place-order.ts"]) {
    writeInto(app, file, block("sending.md", `// ${file}`));
  }
  writeInto(app, "src/mail.ts", block("subscribers.md", "// src/mail.ts"));
  writeInto(app, "src/produce.ts", PRODUCER);
  writeInto(app, "src/reorder.ts", REORDER);
  const consumer = block("sending.md", "import { createConsumer")
    .replace("todoke/drizzle", "todoke/pg")
    .replace("database(db)", "database(pool)")
    .replace("[orderPlaced]", "[orderPlaced, invoicePaid]");
  writeInto(
    app,
    "src/consumer.ts",
    `${POOL} import { invoicePaid } from "./events.ts"; ${consumer}`,
  );
  const [mail] = /invoices\.subscribe\("Mail"[^`]+/.exec(page("subscribers.md")) ?? [];
  const config = block("getting-started.md", "// sst.config.ts")
    .replace(
      '"src/consumer.handler"',
      '{ handler: $&, link: [new sst.aws.Postgres("Database", {})] }',
    )
    .replace(
      /^ {2}\},/m,
      `${mail}; invoices.subscribe("Reorder", { handler: "src/reorder.handler" }); $&`,
    );
  writeInto(app, "sst.config.ts", config);
  const mailerUrl = `http://127.0.0.1:${await listen(mailer, [0])}`;
  writeInto(app, ".env", `DATABASE_URL=${postgres.url}\nSST_SECRET_MailerUrl=${mailerUrl}\n`);
  system = await startTodoke(app);
});
afterAll(async () => {
  await system?.stop();
  await Promise.all([close(mailer), postgres?.stop()]);
  rmSync(app, { recursive: true, force: true });
});

const read = (file: string) => readFileSync(join(app, ".todoke/state", file), "utf8");
const published = (prefix: string) =>
  new Set(
    read("announcements.jsonl")
      .split("\n")
      .filter(Boolean)
      .map((line): string => JSON.parse(line).MessageAttributes.event_id.Value)
      .filter((id) => id.startsWith(prefix)),
  );

test("with plain pg, only the order that commits is published", async () => {
  const { output, stdout } = await todoke(app, "exec -- node src/produce.ts").ended;
  expect(stdout, output).toBe("23505\n");
  await expect
    .poll(() => read("functions.log"), patiently)
    .toMatch(/^(?=.*placed\/O-2).*rolled.back/m);
  await expect.poll(() => published("placed/O-"), patiently).toEqual(new Set(["placed/O-1"]));
  expect(await postgres.query("select * from orders")).toEqual([{ id: "O-1", yen: 500 }]);
});

test("each invoice gets a mail that is retried with its key, and a follow-up from a shape", async () => {
  const command = block("sending.md", "npx todoke exec").replace("npx todoke", "").trim();
  const { status, output } = await todoke(app, command).ended;
  expect(status, output).toBe(0);
  const ids = ["I-1", "I-2", "I-3"];
  await expect
    .poll(() => [...mails.values()].sort(), patiently)
    .toEqual(ids.map((id) => [`Invoice ${id} is paid`, `Invoice ${id} is paid`]));
  await expect
    .poll(() => published("placed/I-"), patiently)
    .toEqual(new Set(ids.map((id) => `placed/${id}`)));
});

test("the examples compile, and so do handlers for both names of a renamed type", async () => {
  const [call] = /createSubscriber<[^`]+/.exec(page("changing-events.md")) ?? [];
  const handler = "async ({ body }, { idempotencyUuid }) => body.invoice_id + idempotencyUuid";
  writeInto(
    app,
    "src/renamed.ts",
    `import { createSubscriber } from "todoke/subscriber";
    ${block("getting-started.md", "// src/events.ts")}
    ${block("changing-events.md", "const ids")}
    ${call}({ on: { "invoice.paid": ${handler}, "invoice.settled": ${handler} } });`,
  );
  await checkTypes(app, { target: "esnext", allowImportingTsExtensions: true, types: ["node"] });
});
