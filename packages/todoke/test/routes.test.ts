import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { writeInto } from "@todoke/testing/manual";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { signedRequest } from "../src/try/signed-request.ts";
import { type Running, startTodoke, todoke } from "./command.ts";
import { installInto } from "./install.ts";

// `todoke start` of the packed file, in an app with the folders of SST's monorepo template.
const app = mkdtempSync(join(tmpdir(), "todoke-routes-"));
const write = (file: string, content: string) => writeInto(app, file, content);
const source = (name: string, content: string) => write(`packages/functions/src/${name}`, content);

const infra = `import { Todoke } from "todoke/sst";
const src = "packages/functions/src";
$transform(sst.aws.Function, (args) => { args.environment ??= { POWERTOOLS_LOG_LEVEL: "ERROR" }; });
const orders = new Todoke("Orders", { consumer: src + "/consumer.handler" });
orders.subscribe("Mail", {
  handler: src + "/mail.handler",
  copyFiles: [{ from: "packages/functions/templates", to: "templates" }],
  nodejs: { loader: { ".txt": "text" }, install: ["native"], esbuild: { define: { SHOP: '"Kyoto"' } } },
});
orders.subscribe("Audit", { handler: src + "/audit.handler", nodejs: { format: "cjs", plugins: "plugins.mjs" } });
const route = (name, more) =>
  new sst.aws.Function(name, { handler: \`\${src}/\${name.toLowerCase()}.handler\`, url: true, link: [orders], ...more });
route("Api", { link: [orders, new sst.Secret("StripeSecret")] });
route("Echo", { timeout: "2 minutes" });
route("Hang", { timeout: "2 seconds" });
route("Broken");
route("Unlinked");
route("Stream", { streaming: true });
route("Old", { runtime: "nodejs22.x" });`;

const echo = `import { existsSync } from "node:fs";
import { VERSION } from "./version.ts";
export const handler = async (event) => {
  if (event.rawPath === "/now") return [Date.now(), event.requestContext.timeEpoch];
  if (event.rawPath === "/throw") throw new RangeError("no");
  if (event.rawPath === "/reject") return new Promise(() => Promise.reject(new RangeError("late")));
  if (event.rawPath === "/slow") {
    console.log("slow has begun");
    while (!existsSync(${JSON.stringify(join(app, "slow may end"))})) await new Promise((end) => setTimeout(end, 50));
  }
  if (event.rawPath === "/bytes")
    return { statusCode: 201, headers: { "X-Own": 1 }, cookies: ["a=1", "b=2"], body: event.body, isBase64Encoded: true };
  return { VERSION, ...event };
};`;

const audit = (on: string, name = "audit") => `import { Resource } from "sst";
import { createSubscriber } from "todoke/subscriber";
export const handler = createSubscriber({ name: "${name}", inbox: Resource.AuditInbox.name, on: ${on} });`;

const consumer = `import { createConsumer, defineEvent } from "todoke";
import { webhook } from "todoke/send";
import * as z from "zod";
console.log("loading");
export const route = webhook("stripe", { secret: "whsec_test", colour: "red" });
const paid = defineEvent({
  type: "stripe.invoice.paid", schema: z.object({ id: z.string() }), eventId: ({ id }) => id, notify: () => ({}),
});
export const handler = createConsumer({ events: [paid] });`;

beforeAll(async () => {
  await installInto(app);
  write(
    "sst.config.ts",
    `export default $config({ app: () => ({ name: "shop", home: "aws" }), async run() { await import("./infra/events"); } });`,
  );
  write("infra/events.ts", infra);
  write(".env", "SST_SECRET_StripeSecret=whsec_test\n");
  write("packages/functions/templates/mail.html", "Thanks");
  // As with pnpm, only the package that needs it can find it. It reads a file beside itself.
  write("packages/functions/node_modules/native/name.dat", "native");
  write(
    "packages/functions/node_modules/native/index.js",
    'module.exports = require("fs").readFileSync(__dirname + "/name.dat", "utf8");',
  );
  write(
    "plugins.mjs",
    `export default [{ name: "word", setup(build) {
      build.onResolve({ filter: /^word:/ }, ({ path }) => ({ path, namespace: "word" }));
      build.onLoad({ filter: /./, namespace: "word" }, ({ path }) => ({ contents: path.slice(5), loader: "text" }));
    } }];`,
  );
  source("greeting.txt", "Hello");
  source("consumer.ts", consumer);
  source(
    "mail.ts",
    `import { readFileSync } from "node:fs";
    import native from "native";
    import { Resource } from "sst";
    import { createSubscriber } from "todoke/subscriber";
    import greeting from "./greeting.txt";
    const template = readFileSync("templates/mail.html", "utf8");
    export const handler = createSubscriber({ name: "mail", inbox: Resource.MailInbox.name,
      on: async ({ eventId }) => console.log("\\u001b[31m" + greeting, template, native, SHOP, eventId) });`,
  );
  source(
    "audit.ts",
    `import word from "word:seen";${audit("async () => console.log(word, typeof module)")}`,
  );
  source(
    "api.ts",
    `import { Hono } from "hono";
    import { handle } from "hono/aws-lambda";
    import { Resource } from "sst";
    import { webhook } from "todoke/send";
    const stripe = webhook("stripe", { secret: Resource.StripeSecret.value });
    export const handler = handle(new Hono().post("/webhooks/stripe", (c) => stripe(c.req.raw)));`,
  );
  source("echo.ts", `console.log("starting");${echo}`);
  source("hang.ts", 'export const handler = () => new Promise(() => console.log("called"));');
  source("version.ts", "export const VERSION = 1;");
  source("unlinked.ts", 'import { Resource } from "sst";\nconsole.log(Resource.Billing.name);');
  source("broken.ts", 'import "./missing.ts";');
  source(
    "stream.ts",
    `export const handler = awslambda.streamifyResponse(async (_, given) => {
      const stream = awslambda.HttpResponseStream.from(given, { statusCode: 202 });
      stream.write("a"); setTimeout(() => stream.end("b"), 10);
    });`,
  );
  source(
    "old.ts",
    'console.log("loaded"); export const handler = (_, __, done) => { setTimeout(done, 10, null, "called"); };',
  );
  write("unknown.jsonl", '{ "type": "unknown", "data": {} }\n');
  write("events.jsonl", '{ "type": "stripe.invoice.paid", "data": { "id": "evt_1" } }');
  return () => rmSync(app, { recursive: true, force: true });
});

describe("todoke start", () => {
  let local: Running;
  beforeAll(async () => {
    local = await startTodoke(app);
    return local.stop;
  });
  const pay = (id: string, secret = "whsec_test") => {
    const url = `${local.urlOf("Api")}webhooks/stripe`;
    return fetch(signedRequest("stripe", { secret, url, body: { id, type: "invoice.paid" } }));
  };
  const call = (path: string, init?: RequestInit) => fetch(local.urlOf("Echo") + path, init);

  test("prints what the consumer says while it loads", () => {
    expect(local.output()).toMatch(/^\[consumer\] loading$/m);
    expect(local.output()).toMatch(/^Warning: .*webhook\(\).*colour/m);
  });

  test("loads the routes in order after the banner, calls none, and names those that fail", async () => {
    await local.prints(/^\[Old\] loaded$/m);
    const [beforeBanner, afterBanner = ""] = local.output().split(/^ +State .*$/m);
    expect(beforeBanner).not.toMatch(/\[(Echo|Old)\]|The route/);
    expect(afterBanner.match(/^(\[(Echo|Hang|Old)\]|Warning:).*/gm)).toEqual([
      "[Echo] starting",
      "Warning: The route Broken cannot be bundled. Build failed with 1 error:",
      'Warning: The route Unlinked does not start. Error: "Billing" is not linked in your sst.config.ts to Unlinked (at packages/functions/src/unlinked.ts:2). Add it to this function\'s `link`.',
      "[Old] loaded",
    ]);
    expect(afterBanner).toMatch(/broken.ts:1:7: ERROR: Could not resolve ".\/missing.ts"/);
  });

  test("a signed request reaches subscribers that have their files and settings", async () => {
    expect((await pay("evt_1")).status).toBe(200);
    await local.prints(/^\[Mail\] Hello Thanks native Kyoto evt_1$/m);
    await local.prints(/^\[Audit\] seen object$/m);
    expect(local.output()).not.toContain('"service"');
  });

  test("a wrong signature is printed with its reason", async () => {
    expect((await pay("evt_2", "whsec_other")).status).toBe(401);
    await local.prints(/^\[Api\] Webhook stripe: refused: wrong_signature$/m);
    await local.prints(/^\[Api\] POST \/webhooks\/stripe: 401$/m);
  });

  test("a route has the moved clock, which does not make a signature too old", async () => {
    const [, dashboard] = /Dashboard +(\S+)/.exec(local.output()) ?? [];
    const moved = await fetch(`${dashboard}/api/v1/sandbox/clock`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ seconds: 3_600 }),
    });
    expect([moved.status, (await pay("evt_3")).status]).toEqual([200, 200]);
    const times: number[] = Object(await (await call("now")).json());
    expect(times.map((time) => Math.round((time - Date.now()) / 3_600_000))).toEqual([1, 1]);
  });

  test("a saved template takes effect", async () => {
    write("packages/functions/templates/mail.html", "Arigato");
    await local.prints(/Reloaded your changes/);
    await pay("evt_4");
    await local.prints(/^\[Mail\] Hello Arigato native Kyoto evt_4$/m);
  });

  test("a route gets the event of a function URL", async () => {
    const headers = { "Content-Type": "application/json", Cookie: "a=1; b=2" };
    const response = await call("a%20b?x=1&x=%E6%9D%B1", {
      method: "PUT",
      headers,
      body: '"届け"',
    });
    expect(await response.json()).toMatchObject({
      version: "2.0",
      rawPath: "/a%20b",
      rawQueryString: "x=1&x=%E6%9D%B1",
      queryStringParameters: { x: "1,東" },
      cookies: ["a=1", "b=2"],
      headers: { "content-type": "application/json" },
      requestContext: { http: { method: "PUT" } },
      body: '"届け"',
      isBase64Encoded: false,
    });
  });

  test("bytes, status, headers and cookies arrive unchanged", async () => {
    const body = Uint8Array.from([0, 255, 128]);
    const response = await call("bytes", { method: "POST", body });
    expect([response.status, response.headers.get("x-own")]).toEqual([201, "1"]);
    expect(response.headers.getSetCookie()).toEqual(["a=1", "b=2"]);
    expect(await response.bytes()).toEqual(body);
  });

  test("a failure is a 502, and the terminal has its cause", async () => {
    expect((await call("throw?token=a")).status).toBe(502);
    expect((await fetch(`${local.urlOf("Hang")}hang`)).status).toBe(502);
    await local.prints(/^\[Echo\] GET \/throw: 502. RangeError: no \(at packages\/.*echo.ts:5\)$/m);
    await local.prints(/^\[Hang\] GET \/hang: 502. The function has timed out$/m);
    expect((await call("", { method: "POST", body: "a".repeat(6_300_000) })).status).toBe(413);
  });

  test("an unhandled rejection is a 502, and one line with its place", async () => {
    expect((await call("reject")).status).toBe(502);
    await local.prints(
      /^\[Echo\] Unhandled Promise Rejection: RangeError: late \(at packages\/.*echo.ts:6\)$/m,
    );
    expect(local.output()).not.toMatch(/.{1000}/);
  });

  test("a page on this machine may call a route, and one of another site may not", async () => {
    const preflight = (origin: string) =>
      call("", { method: "OPTIONS", headers: { origin, "access-control-request-method": "PUT" } });
    const { headers } = await preflight("http://localhost:3000");
    expect(headers.get("access-control-allow-origin")).toBe("http://localhost:3000");
    expect(headers.get("access-control-allow-methods")).toBe("PUT");
    expect((await preflight("https://other.example")).status).toBe(403);
    expect((await call("", { headers: { "sec-fetch-site": "cross-site" } })).status).toBe(403);
  });

  test("a saved file of constants takes effect, and a running request finishes", async () => {
    const slow = call("slow");
    await local.prints(/slow has begun/);
    source("version.ts", "export const VERSION = 2;");
    expect(await (await call("")).json()).toMatchObject({ VERSION: 2 });
    write("slow may end", "");
    expect(await (await slow).json()).toMatchObject({ VERSION: 1 });
  });

  test("a route that cannot be bundled or started says why, and works when it is fixed", async () => {
    const broken = () => fetch(local.urlOf("Broken"));
    expect((await broken()).status).toBe(502);
    await local.prints(/^\[Broken\] GET \/: 502.*Could not resolve ".\/missing.ts"/m);
    source("missing.ts", 'throw new Error("at the start");');
    expect((await broken()).status).toBe(502);
    await local.prints(/^\[Broken\] GET \/: 502.*does not start.*at the start/m);
    source("broken.ts", 'export const handler = async () => "fixed";');
    expect(await (await broken()).text()).toBe("fixed");
  });

  test("a handler may stream, or answer through a callback", async () => {
    const streamed = await fetch(local.urlOf("Stream"));
    expect([streamed.status, await streamed.text()]).toEqual([202, "ab"]);
    expect(await (await fetch(local.urlOf("Old"))).text()).toBe("called");
  });

  test("a subscriber that cannot load is named without an event", async () => {
    source("audit.ts", 'throw new Error("no key");');
    await local.prints(
      /^Warning: The subscriber Audit does not start. Error: no key \(at .*audit.ts:1\)$/m,
    );
  });

  test("a changed .env file asks for a restart", async () => {
    expect(local.output()).not.toContain("Restart");
    write(".env", "SST_SECRET_StripeSecret=whsec_new\n");
    await local.prints(/has changed. Restart to apply that/);
  });

  test("a service that does not run is named", async () => {
    source(
      "broken.ts",
      `import { LambdaClient, ListFunctionsCommand } from "@aws-sdk/client-lambda";
      export const handler = () => new LambdaClient().send(new ListFunctionsCommand());`,
    );
    await fetch(local.urlOf("Broken"));
    await local.prints(
      /502. NotRunningLocally: The service lambda does not run in the local system/,
    );
  });

  test("todoke exec gets the URL of a route", async () => {
    const { stdout } = await todoke(app, "exec -- node -p process.env.SST_RESOURCE_Echo").ended;
    expect(JSON.parse(stdout).url).toBe(local.urlOf("Echo"));
  });
});

test("Ctrl-C while the routes are bundled causes no warning of them", async () => {
  // Ctrl-C also ends esbuild's process. This build fails at once then, before the system has stopped.
  write(
    "waits.mjs",
    'console.log("bundling"); await new Promise((_, fail) => process.once("SIGINT", fail));',
  );
  write("infra/events.ts", infra.replace('route("Api", {', '$& nodejs: { plugins: "waits.mjs" },'));
  onTestFinished(() => write("infra/events.ts", infra));
  const args = [join(app, "node_modules/todoke/cli.js"), "start", "--fresh"];
  const child = spawn(process.execPath, args, { cwd: app, detached: true });
  onTestFinished(() => void child.kill("SIGKILL"));
  const errors = text(child.stderr);
  for await (const line of createInterface(child.stdout)) {
    // A terminal sends the signal to the whole process group.
    if (line === "bundling") process.kill(-Number(child.pid), "SIGINT");
  }
  expect(await errors).not.toContain("The route");
});

describe("todoke start --once", () => {
  const once = (flags = "") =>
    todoke(app, `start --once --fresh --input events.jsonl${flags}`).ended;

  test("counts each subscriber, whatever the log level, and serves no route", async () => {
    source("audit.ts", audit('{ "stripe.invoice.payed": async () => {} }'));
    const { status, output } = await once();
    expect(status, output).toBe(0);
    expect(output).toMatch(
      /Mail: 1 handled, 0 skipped\n +Audit: 0 handled, 1 skipped; no handler for stripe.invoice.paid\n/,
    );
    expect(output).toContain("Audit: It skips stripe.invoice.paid, and wants stripe.invoice.payed");
    expect(output).not.toMatch(/route/i);
  });

  test("compares the handlers of a subscriber that gets no notification", async () => {
    source("audit.ts", audit('{ "stripe.invoice.payed": async () => {} }'));
    const { output } = await todoke(app, "start --once --fresh --input unknown.jsonl").ended;
    expect(output).toContain("Audit: It skips stripe.invoice.paid, and wants stripe.invoice.payed");
  });

  test("names a subscriber that cannot load, and passes if it has no notification", async () => {
    source("audit.ts", 'throw new Error("no key");');
    const { status, output } = await todoke(app, "start --once --fresh --input unknown.jsonl")
      .ended;
    expect(output.match(/.*does not start.*/g)).toEqual([
      expect.stringMatching(/^Warning: The subscriber Audit does not start. Error: no key/),
    ]);
    expect(status).toBe(0);
  });

  test("--json is the last line, and the only one of stdout", async () => {
    source(
      "audit.ts",
      `setInterval(() => console.log("tick"), 5);${audit("async () => {}", "mail")}`,
    );
    const { stdout, output } = await once(" --json");
    expect(JSON.parse(stdout).subscribers.Audit).toEqual({
      handled: 1,
      skipped: 0,
      withoutHandler: [],
    });
    expect(output).toContain("[Audit] tick");
    expect(output.endsWith(stdout)).toBe(true);
    expect(output).toContain('Audit and Mail both have the name "mail"');
  });

  test("a mistake that fails every deploy stops it before it sends an event", async () => {
    write("infra/events.ts", infra.replace('.subscribe("Audit"', '.subcribe("Audit"'));
    onTestFinished(() => write("infra/events.ts", infra));
    expect(await once()).toMatchObject({
      status: 2,
      output:
        "Todoke has no method subcribe (did you mean subscribe?), so a deploy fails (at infra/events.ts:10)\n",
    });
  });

  test("a subscriber that cannot start ends the run with its error", async () => {
    source("audit.ts", audit("{}").replace("AuditInbox", "MailInbox"));
    source("mail.ts", "export const main = 1;");
    const { status, output } = await once();
    expect(output).toMatch(
      /Audit cannot start, so its queue keeps 1 notification.*Its own inbox is Resource.AuditInbox/,
    );
    expect(output).toMatch(
      /subscriber Mail does not start.*handler is .*exports main \(in packages.*mail.ts\)$/m,
    );
    expect(status).toBe(1);
  });
});
