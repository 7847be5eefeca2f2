// Follows docs/first-deploy.md in a fresh copy of this repository, with the commands on that page.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { createServer, request as forward, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { close, listen } from "@todoke/local/base/server";
import { block, page } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Deployed, ofType, runDeployed } from "./deployed.ts";
import { type Account, openAccount, repository } from "./sst/deploy.ts";
import { createUsersLambda } from "./users-lambda.ts";

const step = (start: string) => block("first-deploy.md", start);
const hasTools = spawnSync("sh", ["-c", "command -v aws && command -v curl"]).status === 0;

const clone = mkdtempSync(join(tmpdir(), "todoke-first-deploy-"));
let aws: Account;
let deployed: Deployed;
let endpoints: Record<string, string>;
/** What the three commands of "Deploy" have printed. */
let printed = "";

/** The queue's URL and the dashboard's lead here, so that no command leaves this machine. */
const front = createServer(async (request, response) => {
  const { method, headers } = request;
  if (headers["x-amz-target"] === undefined) {
    const { statusCode, body } = Object(await deployed.invoke("EventsApi", await eventOf(request)));
    response.writeHead(statusCode).end(body);
    return;
  }
  const call = forward(deployed.endpoint, { method, headers }, (answer) =>
    answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
  );
  request.pipe(call);
});

/** The request as a function URL passes it on. The first part of its path stands for the host. */
async function eventOf(request: IncomingMessage): Promise<object> {
  const { method, headers, url = "" } = request;
  const [rawPath, rawQueryString = ""] = url.replace(/^\/\w+/, "").split("?");
  const requestContext = { http: { method, path: rawPath } };
  const body = (await text(request)) || undefined;
  return { version: "2.0", rawPath, rawQueryString, headers, requestContext, body };
}

const lambda = createUsersLambda(() => ({ resources: aws.lastChange().resources, deployed }));

const run = (script: string) =>
  shell(clone, script, {
    ...aws.environment,
    ...endpoints,
    AWS_EC2_METADATA_DISABLED: "true",
    npm_config_update_notifier: "false",
  });

const TOKEN = /^ +(todoke_\S+)$/m;
const printedValue = (pattern: RegExp) => pattern.exec(printed)?.[1] ?? expect.unreachable(printed);

/** Runs commands after the page's variables, which get the values that the deploy has printed. */
function runWithValues(script: string): Promise<string> {
  const variables = step("export AWS_REGION")
    .replace("todoke_…", printedValue(TOKEN))
    .replace("URL=…", `URL=${printedValue(/dashboard: (\S+)/)}`)
    .replace("QUEUE=…", `QUEUE=${printedValue(/sendEventsTo: (\S+)/)}`);
  // An older AWS CLI ignores the endpoint's variables, and would call AWS.
  const localAws = `aws() { command aws --endpoint-url ${deployed.endpoint} "$@"; }\n`;
  return run(localAws + variables + script);
}

/** `…` on the page stands for any text. */
const patternOf = (shown: string): string => shown.replace(/[.()]/g, "\\$&").replaceAll("…", ".+");

beforeAll(async () => {
  const files = await shell(repository, "git ls-files -z --cached --others --exclude-standard");
  for (const file of files.split("\0").filter((one) => one && existsSync(join(repository, one)))) {
    cpSync(join(repository, file), join(clone, file));
  }
  // The first command installs. That needs this user's registry, which the account's home lacks.
  expect(await shell(clone, "npm run token")).toContain("Installing dependencies");
  aws = await openAccount(clone);
  const origin = `http://127.0.0.1:${await listen(front)}`;
  endpoints = {
    SST_TEST_ORIGIN: origin,
    AWS_ENDPOINT_URL_SQS: origin,
    AWS_ENDPOINT_URL_LAMBDA: `http://127.0.0.1:${await listen(lambda)}`,
  };
});
afterAll(async () => {
  aws?.close();
  await Promise.all([close(front), close(lambda), deployed?.stop()]);
  rmSync(clone, { recursive: true, force: true });
});

const slow = { timeout: 600_000 };

test("a fresh clone deploys, and passes its check", slow, async () => {
  const [token, deploy, check = ""] = step("npm run token").split("\n");
  printed = await run(`${token}\n${deploy}`);
  // SST would copy the page into the function's archive.
  const builtPage = join(clone, "packages/dashboard/dist");
  symlinkSync(builtPage, join(clone, ".sst/artifacts/EventsApi-src/page"));
  const deployment = { succeeded: true, said: printed, regions: [], ...aws.lastChange() };
  deployed = await runDeployed(deployment, clone);
  endpoints.AWS_ENDPOINT_URL_DYNAMODB = deployed.endpoint;
  endpoints.AWS_ENDPOINT_URL_SNS = deployed.endpoint;
  printed += await run(check);
  for (const line of step("  todoke_").trimEnd().split("\n")) {
    expect(printed).toMatch(new RegExp(`^${patternOf(line)}$`, "m"));
  }

  expect(printed).toMatch(/^note +Events schedule/m);
  await deployed.invoke("EventsSweeperHandler", {});
  expect(await run(check)).toMatch(/^ok +Events schedule/m);
});

/** Calls the API as the dashboard does: a POST if there is a body. */
async function api(path: string, body?: object): Promise<unknown> {
  const response = await fetch(`${printedValue(/dashboard: (\S+)/)}api/v1${path}`, {
    headers: { "x-ops-token": printedValue(TOKEN), "content-type": "application/json" },
    ...(body && { method: "POST", body: JSON.stringify(body) }),
  });
  expect(response.status).toBe(200);
  return response.json();
}

async function expectCounts(): Promise<void> {
  const idle = { event_queue: { waiting: 0, in_flight: 0 }, subscribers: [{ waiting: 0 }] };
  // Twice, because a message can move on between the reads of two queues.
  const twice = async () => [await api("/overview"), await api("/overview")];
  await expect.poll(twice, { timeout: 400_000, interval: 2_000 }).toMatchObject([idle, idle]);
  expect(await runWithValues(step("table()"))).toBe(step('{"count"'));
}

test.runIf(hasTools)("each order is written, sent and handled once", slow, async () => {
  await runWithValues(step("npx sst shell"));
  await expectCounts();
  await api("/events/A-1/republish", { reason: "a trial", force: true });
  await expectCounts();
  expect(await api("/overview")).toMatchObject({ dead_letters: { count: 0 }, undelivered: 0 });
});

test("sst remove leaves only what the page lists", async () => {
  await run(step("npx sst remove"));
  const { removed } = aws.lastChange();
  expect(ofType(removed, "dynamodb/table:Table")).toHaveLength(6);
  expect(ofType(removed, "cloudwatch/logGroup:LogGroup")).toHaveLength(5);

  // SST retains source maps in its bucket.
  const retained = removed
    .filter(({ retain }) => retain)
    .map(({ name, inputs }) => inputs.bucket ?? name);
  const buckets = aws.stored().map((path) => /^\/(sst-[^/]+)/.exec(path)?.[1] ?? path);
  const left = [...retained, ...buckets].map((name) => name.replace(/^(sst-\w+-)\w+$/, "$1…"));
  const listed = page("first-deploy.md").match(/(?<=`)(sst-\w+-…|\/sst\/[\w/]+)(?=`)/g);
  expect(new Set(left)).toEqual(new Set(listed));
});
