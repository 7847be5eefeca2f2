import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";

test("without a secret the API starts, and its webhook accepts nothing", () => {
  // In a process of its own, because `Resource` reads the links only once.
  const script = `const { app } = await import("${import.meta.resolve("../src/server.ts")}");
    const answers = [await app.request("/"), await app.request("/webhooks/shop", { method: "POST" })];
    console.log(answers.map(({ status }) => status).join(), await answers[1].text());`;
  const env = { ...process.env, SST_RESOURCE_ShopWebhookSecret: '{"value":""}' };
  const output = execFileSync(process.execPath, ["--input-type=module", "-e", script], { env });
  expect(String(output)).toContain("200,503 The secret ShopWebhookSecret is not set.");
});
