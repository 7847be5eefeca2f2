import { execFile, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { listen } from "@todoke/local/base/server";
import { JobBody, problemCodes } from "@todoke/operations/contract";
import { startApiWorld } from "@todoke/testing/api-world";
import { buildSentRow } from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { afterAll, beforeAll, expect, test } from "vitest";

// Executes the examples of docs/api.md.

const manual = readFileSync(new URL("../../../docs/api.md", import.meta.url), "utf8");
const blocks = (language: string) =>
  Array.from(
    manual.matchAll(new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``, "g")),
    ([, code = ""]) => code,
  );

const world = useWorld(startApiWorld);
let port: number;

/** Applies the two rules of CloudFront's origin access control that affect a client. */
const cloudFront = createServer(async (request, response) => {
  const { method = "GET", url = "" } = request;
  const body = method === "GET" ? null : await text(request);
  const headers = new Headers(request.headers as Record<string, string>);
  if (body !== null && headers.get("x-amz-content-sha256") !== hash("sha256", body)) {
    return void response.writeHead(403).end("{}");
  }
  headers.set("authorization", "AWS4-HMAC-SHA256 Credential=cloudfront");
  const answer = await world.app.request(url, { method, headers, body });
  response.writeHead(answer.status).end(await answer.text());
});

beforeAll(async () => {
  await world.rows.putInbox({ ...buildSentRow("I-1001"), event_type: "invoice.paid" });
  port = await listen(cloudFront);
});
afterAll(() => cloudFront.close());

async function run(command: string, ...args: string[]): Promise<string> {
  const env = {
    PATH: process.env.PATH,
    TODOKE_URL: `http://127.0.0.1:${port}`,
    TODOKE_TOKEN: world.tokens.find(({ hashed }) => hashed.role === "operator")?.token,
  };
  return (await promisify(execFile)(command, args, { env, timeout: 60_000 })).stdout;
}

test("each request gets the answer that is printed under it", async () => {
  expect(blocks("http").length).toBeGreaterThan(1);
  for (const block of blocks("http")) {
    const [request = "", answer = ""] = block.split("\n\n");
    const [line = "", ...json] = request.replace("/api/v1", "").split("\n");
    const body = json.length > 0 ? JSON.parse(json.join("")) : undefined;
    const expected = { status: Number(answer.slice(0, 3)), body: JSON.parse(answer.slice(3)) };
    expect(await world.ask(line, { body }), line).toMatchObject(expected);
  }
});

const hasTools = spawnSync("sh", ["-c", "command -v curl && command -v openssl"]).status === 0;

test.skipIf(!hasTools)("the shell example works behind CloudFront", async () => {
  const output = await run("sh", "-ec", blocks("sh").join("\n"));
  expect(output).toMatch(/"event_id":"I-1001".*\{"outcome":"sent"\}$/);
});

test.skipIf(!hasTools)("the shell example needs both of its headers", async () => {
  const statusOf = (header: string, other: string) =>
    run(
      "sh",
      "-ec",
      blocks("sh").join("\n").replaceAll(header, other).replaceAll("-sS", "-sS -w ' %{http_code}'"),
    );
  expect(await statusOf("x-amz-content-sha256", "x-other")).toMatch(/ 403$/);
  expect(await statusOf("X-Ops-Token:", "Authorization: Bearer")).toMatch(/ 401$/);
});

test("the table of jobs has exactly the actions that the API takes", () => {
  const [, section = ""] = manual.split(/^## (?:Jobs|Errors)$/m);
  const firstCells = section.match(/^\| [^|]+/gm)?.join("") ?? "";
  const actions = JobBody.options.map(({ shape }) => shape.action.value);
  expect(firstCells.match(/\w+\.\w+/g)?.toSorted()).toEqual(actions.toSorted());
});

test("OpenAPI explains each outcome, state and reason that the manual leaves to it", async () => {
  const { components } = JSON.parse(await (await world.app.request("/api/openapi.json")).text());
  const { JobResult, Erased, Delivery, RetryingEvent, Progress, ReplaySkip } = components.schemas;
  const fields: { enum: string[]; description: string }[] = [
    JobResult.properties.outcome,
    Erased.properties.items.items.properties.outcome,
    Delivery.properties.state,
    Delivery.properties.reason,
    RetryingEvent.properties.reason,
    Progress.properties.state,
    ReplaySkip,
  ];
  const unexplained = fields.flatMap((field) =>
    field.enum.filter((value) => !field.description.includes(`\`${value}\``)),
  );
  expect(unexplained).toEqual([]);
});

test("every problem code is listed with its status", () => {
  for (const [code, status] of Object.entries(problemCodes)) {
    expect(manual).toContain(`| \`${code}\` | ${status} |`);
  }
});
