import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LogLine } from "@todoke/api/context";
import { expect, test } from "vitest";
import { servePage } from "../../src/web/page.ts";
import { testDirectory } from "../system/command.ts";

const get = (path: string) => new Request(`http://localhost${path}`);

test("every route gets index.html, and only hashed assets are cached", async () => {
  const path = await testDirectory();
  mkdirSync(join(path, "assets"));
  writeFileSync(join(path, "index.html"), "<title>届け</title>");
  writeFileSync(join(path, "assets/index-1a2b.js"), "1");
  const page = servePage(Promise.resolve(path), () => {});
  expect((await page(get("/"))).status).toBe(503);
  await expect.poll(async () => (await page(get("/"))).status).toBe(200);

  const event = await page(get("/events/order%2F1.html"));
  expect(await event.text()).toBe("<title>届け</title>");
  expect(event.headers.get("content-security-policy")).toContain("default-src 'none'");
  expect(event.headers.get("cache-control")).toBe("no-cache");

  const script = (await page(get("/assets/index-1a2b.js"))).headers;
  expect(script.get("cache-control")).toBe("public, max-age=31536000, immutable");
  expect(script.get("content-type")).toBe("text/javascript; charset=utf-8");
  expect((await page(get("/assets/index-old.js"))).status).toBe(404);
});

test("until the page is built, a placeholder reloads itself, and its policy allows its style", async () => {
  const answer = await servePage(new Promise(() => {}), () => {})(get("/"));
  const html = await answer.text();
  expect(html).toContain('http-equiv="refresh"');
  const [, style = ""] = /<style>(.+)<\/style>/s.exec(html) ?? [];
  const hash = createHash("sha256").update(style).digest("base64");
  expect(answer.headers.get("content-security-policy")).toContain(`style-src 'sha256-${hash}'`);
});

test("a failed build shows its error as escaped text, and logs it", async () => {
  const log: LogLine[] = [];
  const page = servePage(Promise.reject(new Error("Expected </div>")), (line) => log.push(line));
  await expect.poll(async () => (await page(get("/"))).status).toBe(500);
  const answer = await page(get("/"));
  expect(await answer.text()).toContain("<pre>Expected &lt;/div&gt;</pre>");
  expect(log.at(-1)).toMatchObject({
    request_id: answer.headers.get("x-request-id"),
    error: "Error: The page could not be built: Expected </div>",
  });
});
