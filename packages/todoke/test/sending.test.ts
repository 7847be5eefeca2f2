// Runs the examples of docs/sending.md and its recipes, and the email and the follow-up of docs/subscribers.md, from the installed package.
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { close, listen } from "@todoke/local/base/server";
import { block, readDocsPage, writeExample, writeInto } from "@todoke/testing/manual";
import { startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Running, startTodoke, todoke } from "./command.ts";
import { checkTypes, installInto } from "./install.ts";
import { createMailService } from "./mail-service.ts";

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

/** The recipe's mail inside `remember`, and then a second call to the same service. */
const TWO_MAILS = block("subscribers.md", "// src/mail.ts")
  .replace("sales@", "office@")
  .replace(
    "{ idempotencyUuid }) => {",
    `{ idempotencyUuid, remember }) => {
    const mail = { from: "shop@example.com", to: "customer@example.com", subject: "Paid", text: body.invoice_id };
    const idempotencyKey = [Resource.App.stage, idempotencyUuid, "customer"].join("/");
    ${block("recipes/paid-call.md", "await remember")}`,
  );

const mailer = createMailService();
let postgres: TestPostgres;
let system: Running;

beforeAll(async () => {
  postgres = await startPostgres();
  await postgres.query(ORDERS);
  await installInto(app, ["pg", "@types/pg", "@types/node", "hono", "resend"]);
  writeExample(app);
  const pages = {
    "src/payments.ts": "sending.md",
    "src/checkout.ts": "sending.md",
    "src/shapes.ts": "sending.md",
    "src/place-order.ts": "recipes/send-with-a-commit.md",
    "src/mail.ts": "subscribers.md",
    "src/reorder.ts": "subscribers.md",
  };
  for (const [file, name] of Object.entries(pages)) writeInto(app, file, block(name, `// ${file}`));
  writeInto(app, "src/two-mails.ts", TWO_MAILS);
  writeInto(app, "src/produce.ts", PRODUCER);
  appendFileSync(join(app, "src/checkout.ts"), block("sending.md", "await send"));
  const consumer = block("recipes/send-with-a-commit.md", "import { createConsumer")
    .replace("todoke/drizzle", "todoke/pg")
    .replace("database(db)", "database(pool)")
    .replace("[orderPlaced]", "[orderPlaced, invoicePaid]");
  writeInto(
    app,
    "src/consumer.ts",
    `${POOL} import { invoicePaid } from "./events.ts"; ${consumer}`,
  );
  const [mail] = /invoices\.subscribe\("Mail"[^`]+/.exec(readDocsPage("subscribers.md")) ?? [];
  const environment = JSON.stringify({
    RESEND_BASE_URL: `http://127.0.0.1:${await listen(mailer.server, [0])}`,
  });
  const [secret] = /SST_SECRET_\w+=\w+/.exec(readDocsPage("subscribers.md")) ?? [];
  const config = block("getting-started.md", "// sst.config.ts")
    .replace(
      '"src/consumer.handler"',
      '{ handler: $&, link: [new sst.aws.Postgres("Database", {})] }',
    )
    .replace(
      /^ {2}\},/m,
      `let key;
      ${mail?.replace("link: [", `environment: ${environment}, link: [key = `)};
      invoices.subscribe("TwoMails", { handler: "src/two-mails.handler", environment: ${environment}, link: [key] });
      ${block("sending.md", "new sst.aws.Function")}
      invoices.subscribe("Reorder", { handler: "src/reorder.handler" }); $&`,
    );
  writeInto(app, "sst.config.ts", config);
  writeInto(app, ".env", `DATABASE_URL=${postgres.url}\n${secret}\n`);
  system = await startTodoke(app);
});
afterAll(async () => {
  await system?.stop();
  await Promise.all([close(mailer.server), postgres?.stop()]);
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

const ids = ["I-1", "I-3", "I-4", "I-5"];

test("the route and the script send invoices, and each gets a follow-up from a shape", async () => {
  const post = async (yen: number) => {
    const body = JSON.stringify({ invoiceId: "I-1", customerId: "C-7", yen });
    return (await fetch(new URL("/payments", system.urlOf("Payments")), { method: "POST", body }))
      .status;
  };
  expect([await post(0.5), await post(5000), await post(5000)]).toEqual([400, 202, 202]);
  const cut = await fetch(new URL("/payments", system.urlOf("Payments")), {
    method: "POST",
    body: "{",
  });
  expect(cut.status).toBe(400);
  const command = block("sending.md", "npx todoke exec").replace("npx todoke", "").trim();
  const { status, output } = await todoke(app, command).ended;
  expect(status, output).toBe(0);
  await expect
    .poll(() => published("placed/I-"), patiently)
    .toEqual(new Set(ids.map((id) => `placed/${id}`)));
});

test("the route answers 500 if the component is not linked, so that the caller retries", async () => {
  const code = `const { handler } = await import("./src/payments.ts");
    const body = JSON.stringify({ invoiceId: "I-9", customerId: "C-7", yen: 1 });
    const requestContext = { domainName: "localhost", http: { method: "POST" } };
    const answer = await handler({ rawPath: "/payments", headers: {}, body, requestContext });
    console.log(answer.statusCode);`;
  writeInto(app, "unlinked.js", code);
  const output = await shell(app, `"${process.execPath}" unlinked.js`, {
    SST_RESOURCE_App: '{ "name": "shop", "stage": "local" }',
    SST_RESOURCE_Billing: '{ "name": "Billing" }',
  });
  expect(output).toMatch(/No Todoke component is linked.*\n500\n$/s);
});

test("each mail is sent once, although Resend's SDK returns a 429 and a lost answer as values", async () => {
  const key = expect.stringMatching(/^[\da-f-]{36}\/sales$/);
  await expect
    .poll(() => mailer.mailsTo("sales@example.com"), patiently)
    .toMatchObject(ids.map((id) => ({ text: `Invoice ${id} is paid`, key, requests: 3 })));
});

test("remember stores no returned error, and a second call has its own key", async () => {
  // Four attempts fail, and the pauses after them add up to more than a minute.
  await expect
    .poll(() => mailer.mailsTo("office@example.com"), { timeout: 240_000 })
    .toMatchObject(ids.map((id) => ({ text: `Invoice ${id} is paid`, requests: 3 })));
  // The two failures of the second call have not repeated the first.
  expect(mailer.mailsTo("customer@example.com")).toMatchObject(
    ids.map((text) => ({ text, requests: 3 })),
  );
});

test("the examples compile, and so do handlers for both names of a renamed type", async () => {
  const [call] = /createSubscriber<[^`]+/.exec(readDocsPage("changing-events.md")) ?? [];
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
