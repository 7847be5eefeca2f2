// Runs docs/web-app.md from the installed package, and the command of docs/agents.md on that app.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createClients } from "@todoke/local/base/clients";
import { findFreePort } from "@todoke/testing/free-port";
import { block, writeExample, writeInto } from "@todoke/testing/manual";
import { createDirectRows } from "@todoke/testing/world";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { type Running, startTodoke, todoke } from "./command.ts";
import { checkTypes, installInto } from "./install.ts";

const PAGE = "web-app.md";
const app = mkdtempSync(join(tmpdir(), "todoke-web-app-"));

let system: Running;
let clients: ReturnType<typeof createClients>;
let dashboard: string;
let buyOnce: (order: object) => Promise<string>;

beforeAll(async () => {
  await installInto(app, ["@types/node", "hono"]);
  writeExample(app);
  for (const file of ["src/orders.ts", "src/shop.ts", "web/buy.ts"]) {
    writeInto(app, file, block(PAGE, `// ${file}`));
  }
  const consumer = block("getting-started.md", "// src/consumer.ts");
  writeInto(
    app,
    "src/consumer.ts",
    `import { chargeRequested } from "./orders.ts";
    ${consumer.replace("[invoicePaid]", "[invoicePaid, chargeRequested]")}`,
  );
  const config = block("getting-started.md", "// sst.config.ts");
  const route = block(PAGE, "new sst.aws.Function");
  writeInto(app, "sst.config.ts", config.replace(/^ {2}\},/m, `${route} $&`));

  const port = await findFreePort();
  dashboard = `http://127.0.0.1:${port}/api/v1`;
  system = await startTodoke(app, `--fresh --dashboard-port ${port}`);
  clients = createClients(`http://127.0.0.1:${system.port}`);
  const page = await import(pathToFileURL(join(app, "web/buy.ts")).href);
  buyOnce = (order) => page.buy(system.urlOf("ShopApi"), order);
});
afterAll(async () => {
  clients?.dynamodb.destroy();
  await system?.stop();
  rmSync(app, { recursive: true, force: true });
});

async function post(path: string, body: object) {
  const init = { method: "POST", headers: { "content-type": "application/json" } };
  const response = await fetch(dashboard + path, { ...init, body: JSON.stringify(body) });
  expect(response.status, await response.text()).toBe(200);
}

async function readBalance(customerId: string) {
  const rows = await createDirectRows(clients.dynamodb).all("Billing");
  return rows.find((row) => row.customerId === customerId)?.yen ?? 0;
}

async function payIn(customerId: string, yen: number) {
  const before = Number(await readBalance(customerId));
  const data = { invoiceId: crypto.randomUUID(), customerId, yen };
  await post("/sandbox/messages", { messages: [JSON.stringify({ type: "invoice.paid", data })] });
  await expect.poll(() => readBalance(customerId), { timeout: 60_000 }).toBe(before + yen);
}

/** The page polls for 30 seconds, which a busy machine can exceed. So this calls it again, as the page advises. */
async function buy(order: object): Promise<string> {
  for (let call = 0; call < 4; call += 1) {
    const outcome = await buyOnce(order);
    if (outcome !== "processing") return outcome;
  }
  return "processing";
}

const newOrder = (customerId: string, yen: number) => ({
  orderId: crypto.randomUUID(),
  customerId,
  yen,
});

test("the browser learns each outcome, and orders at the same time do not overdraw", async () => {
  await payIn("C-1", 5_000);
  const outcomes = await Promise.all([1, 2, 3, 4, 5].map(() => buy(newOrder("C-1", 2_000))));
  expect(outcomes.sort()).toEqual(["charged", "charged", "declined", "declined", "declined"]);
  expect(await readBalance("C-1")).toBe(1_000);
});

test("a double click charges once, and a declined order stays declined", async () => {
  const early = newOrder("C-2", 600);
  expect(await buy(early)).toBe("declined");
  await payIn("C-2", 2_000);
  const order = newOrder("C-2", 500);
  const outcomes = await Promise.all([buy(early), buy(order), buy(order)]);
  expect(outcomes).toEqual(["declined", "charged", "charged"]);
  // The rest is enough only if nothing else was charged.
  expect(await buy(newOrder("C-2", 1_500))).toBe("charged");
  expect(await readBalance("C-2")).toBe(0);
});

test("an invalid order gets a 400, and a failed poll does not end the polling", async () => {
  await expect(buy(newOrder("C-3", -1))).rejects.toThrow("failed with 400");
  // This order already has its outcome, so one call is enough even on a busy machine.
  const order = newOrder("C-3", 1);
  expect(await buy(order)).toBe("declined");
  const cutOff = new ReadableStream({ start: (body) => body.error(new TypeError("terminated")) });
  const send = globalThis.fetch;
  const failing = vi
    .spyOn(globalThis, "fetch")
    .mockImplementationOnce(send)
    .mockRejectedValueOnce(new TypeError("fetch failed"))
    .mockResolvedValueOnce(new Response(cutOff))
    .mockResolvedValueOnce(new Response("Internal Server Error", { status: 500 }));
  onTestFinished(() => failing.mockRestore());
  expect(await buyOnce(order)).toBe("declined");
});

test("the polling ends while the consumer is paused, and the order is charged later", async () => {
  await payIn("C-4", 700);
  await post("/consumer/pause", { reason: "maintenance" });
  await expect
    .poll(async () => (await fetch(`${dashboard}/consumer`)).json())
    .toMatchObject({
      state: "paused",
    });
  const order = newOrder("C-4", 700);
  expect(await buyOnce(order)).toBe("processing");
  await post("/consumer/resume", { reason: "done" });
  expect(await buy(order)).toBe("charged");
  expect(await readBalance("C-4")).toBe(0);
});

/** @returns the JSON summary and all output */
async function runAgentsCommand(order: object) {
  writeInto(app, "events.jsonl", JSON.stringify({ type: "charge.requested", data: order }));
  const command = block("agents.md", "npx todoke").replace("npx todoke", "").trim();
  const { status, stdout, output } = await todoke(app, command).ended;
  expect(status, output).toBe(0);
  return { summary: JSON.parse(stdout), output };
}

test("a coding agent's command passes, and leaves the developer's running system alone", async () => {
  await payIn("C-5", 100);
  const { summary, output } = await runAgentsCommand(newOrder("C-5", 1));
  expect(summary).toMatchObject({ recorded: 1, letters: 0, undelivered: 0 });
  expect(output).not.toMatch(/warning/i);
  expect(await readBalance("C-5")).toBe(100);
});

test("that command counts each delivery of an invalid event as a dead letter", async () => {
  const { summary } = await runAgentsCommand(newOrder("C-5", 0.5));
  expect(summary).toMatchObject({ recorded: 0, letters: 3 });
});

test("the examples compile", () => checkTypes(app, { target: "esnext", types: ["node"] }));
