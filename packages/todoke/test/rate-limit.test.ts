// Runs docs/recipes/rate-limit.md from the installed package, with Resend's real SDK.
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { close, listen } from "@todoke/local/base/server";
import { block, writeExample, writeInto } from "@todoke/testing/manual";
import type { ErrorResponse } from "resend";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { todoke } from "./command.ts";
import { installInto } from "./install.ts";
import { invoice } from "./stage.ts";

const PAGE = "recipes/rate-limit.md";
const app = mkdtempSync(join(tmpdir(), "todoke-rate-limit-"));
const ids = Array.from({ length: 20 }, (_, index) => `I-${index + 10}`);

/** It ignores idempotency keys, so that each repeated call shows. */
const service = {
  mails: [] as { text: string; at: number }[],
  overLimit: 0,
  /** Another program has used up the limit when this email first arrives. */
  unlucky: new Set(["Invoice I-15 is paid"]),
  /** A quota is used up when these emails first arrive. The names have the type of Resend's SDK. */
  quotas: new Map<string, Pick<ErrorResponse, "name" | "message">>([
    ["Invoice Q-1 is paid", { name: "daily_quota_exceeded", message: "No quota left today" }],
    [
      "Invoice Q-2 is paid",
      { name: "monthly_quota_exceeded", message: "No quota left this month" },
    ],
  ]),
};
const server = createServer(async (request, response) => {
  const { text } = Object(await json(request));
  const quota = service.quotas.get(text);
  if (service.quotas.delete(text)) {
    return response.writeHead(429).end(JSON.stringify({ statusCode: 429, ...quota }));
  }
  const at = performance.now();
  const isOverLimit = service.mails.filter((mail) => mail.at > at - 1_000).length >= 2;
  if (isOverLimit) service.overLimit += 1;
  if (isOverLimit || service.unlucky.delete(text)) {
    const error = { statusCode: 429, name: "rate_limit_exceeded", message: "Too many requests" };
    return response.writeHead(429, { "retry-after": "7" }).end(JSON.stringify(error));
  }
  service.mails.push({ text, at });
  return response.end('{ "id": "1" }');
});

beforeAll(async () => {
  await installInto(app, ["resend"]);
  writeExample(app);
  writeInto(app, "src/mail.ts", block(PAGE, "// src/mail.ts"));
  const environment = { RESEND_BASE_URL: `http://127.0.0.1:${await listen(server, [0])}` };
  const subscribe = block(PAGE, "invoices.subscribe").replace(
    "link:",
    `environment: ${JSON.stringify(environment)}, link:`,
  );
  const config = block("getting-started.md", "// sst.config.ts");
  writeInto(app, "sst.config.ts", config.replace(/^ {2}\},/m, `${subscribe} $&`));
  writeInto(app, ".env", "SST_SECRET_ResendKey=re_123");
  writeInto(app, "burst.json", JSON.stringify(ids.map((id) => invoice(id, id, 500))));
});
beforeEach(() => {
  service.mails = [];
});
afterAll(async () => {
  await close(server);
  rmSync(app, { recursive: true, force: true });
});

test("a burst stays below two calls a second, and each email arrives once", async () => {
  const { status, output } = await todoke(app, "start --once --input burst.json --deliveries 2")
    .ended;
  expect(status, output).toBe(0);
  expect(service.mails.map(({ text }) => text).sort()).toEqual(
    ids.map((id) => `Invoice ${id} is paid`),
  );
  expect(service.overLimit).toBe(0);
  expect(output).toMatch(/RetryAfter.* 7 /);
});

test("a used-up quota fails with Resend's message, and the email is retried", async () => {
  const invoices = [invoice("Q-1", "C-1", 500), invoice("Q-2", "C-2", 500)];
  writeInto(app, "quota.json", JSON.stringify(invoices));
  const { status, output } = await todoke(app, "start --fresh --once --input quota.json").ended;
  expect(status, output).toBe(0);
  expect(output).toContain("Resend failed: No quota left today");
  expect(output).toContain("Resend failed: No quota left this month");
  expect(service.mails.map(({ text }) => text).sort()).toEqual([
    "Invoice Q-1 is paid",
    "Invoice Q-2 is paid",
  ]);
});
