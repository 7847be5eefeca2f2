import { once } from "node:events";
import { mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createToken } from "@todoke/api/access";
import { spawnOwn } from "@todoke/local/base/own-process";
import { readEnvironment } from "@todoke/local/base/state";
import { bundleHandler } from "@todoke/local/lambda/bundle";
import { createWorker } from "@todoke/local/lambda/lambda";
import { findFreePort } from "@todoke/testing/free-port";
import { writeInto } from "@todoke/testing/manual";
import { INSTALL_MILLISECONDS, PNPM } from "@todoke/testing/shell";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { checkTypes, packedFile } from "./install.ts";
import { env, run } from "./install-ways.ts";

// Apps with their own versions of libraries that Todoke uses, with the real package managers.

const hono5 = { hono: "5.0.5", zod: "4" };
const apps = [
  { name: "Hono 5 and npm", libraries: hono5, install: "npm install" },
  { name: "Hono 5 and pnpm", libraries: hono5, install: `${PNPM} install` },
  // @hono/zod-openapi accepts this Hono, and not this Zod. npm would then give it another Hono.
  {
    name: "an older Hono 4, Zod 3 and npm",
    libraries: { hono: "~4.10.0", zod: "3" },
    install: "npm install",
  },
];

const CONFIGURATION = `export default $config({
  app: () => ({ name: "shop", home: "aws" }),
  async run() {
    const { Todoke } = await import("todoke/sst");
    new Todoke("Shop", { consumer: "src/consumer.handler" });
  },
});`;

const CONSUMER = `import { createConsumer, defineEvent } from "todoke";
import * as z from "zod";
const visited = defineEvent({
  type: "visited",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }) => id,
  // @ts-expect-error The payload has the type of the app's schema.
  notify: ({ id, page }) => ({ body: { id, page } }),
});
export const handler = createConsumer({ events: [visited] });`;

/** A read, a query that the schema refuses, and the document that is made from all schemas. */
const STATUSES = {
  "/api/v1/overview": 200,
  "/api/v1/events?limit=0": 400,
  "/api/openapi.json": 200,
};

async function statusesOf(ask: (path: string) => Promise<unknown>) {
  const answers = [];
  for (const path of Object.keys(STATUSES)) answers.push([path, await ask(path)]);
  return Object.fromEntries(answers);
}

/** Other tests may need the default ports. */
async function freePorts(): Promise<string> {
  return `--port ${await findFreePort()} --dashboard-port ${await findFreePort()}`;
}

describe.each(apps)("an app with $name", ({ libraries, install }) => {
  let app = "";
  let url = "";
  beforeAll(async () => {
    app = mkdtempSync(join(tmpdir(), "todoke-beside-"));
    const todoke = `file:${await packedFile()}`;
    const dependencies = { ...libraries, sst: "4", "@types/node": "24", todoke };
    writeInto(app, "package.json", JSON.stringify({ type: "module", dependencies }));
    writeInto(app, "sst.config.ts", CONFIGURATION);
    writeInto(app, "src/consumer.ts", CONSUMER);
    await run(app, `${install} --ignore-scripts --prefer-offline`);

    const args = `node_modules/todoke/cli.js start ${await freePorts()}`.split(" ");
    const system = spawnOwn(process.execPath, args, { cwd: app, env });
    const ended = once(system, "exit");
    let output = "";
    system.stdout?.on("data", (text) => (output += text));
    system.stderr?.on("data", (text) => (output += text));
    const address = () => /http:\/\/localhost:\d+/.exec(output)?.[0];
    const stop = async () => {
      system.kill("SIGINT");
      await ended;
      rmSync(app, { recursive: true, force: true });
    };
    url = await vi
      .waitFor(() => address() ?? expect.unreachable(output), { timeout: 120_000 })
      .catch(async (error: unknown) => stop().then(() => Promise.reject(error)));
    return stop;
  }, INSTALL_MILLISECONDS);

  test("the local API answers", async () => {
    expect(await statusesOf(async (path) => (await fetch(url + path)).status)).toEqual(STATUSES);
  });

  test("the API answers when it is bundled as for a deploy", async () => {
    const entry = realpathSync(join(app, "node_modules/todoke/functions/api.js"));
    const { file } = await bundleHandler({ entry, outDirectory: join(app, "bundled") });
    const { token, hashed } = createToken({ name: "hanako", role: "viewer" });
    const environment = {
      ...readEnvironment(join(app, ".todoke/state")),
      SST_RESOURCE_OpsTokens: JSON.stringify({ value: JSON.stringify([hashed]) }),
      SST_RESOURCE_ApiSettings: JSON.stringify({ settings: '{ "authentication": "token" }' }),
    };
    const api = createWorker({
      name: "api",
      bundle: file,
      environment,
      timeoutMilliseconds: 28_000,
    });
    onTestFinished(() => api.stop());
    await api.start();
    const ask = async (path: string) => {
      const [rawPath, rawQueryString = ""] = path.split("?");
      const outcome = await api.invoke({
        version: "2.0",
        rawPath,
        rawQueryString,
        headers: { host: "shop.example", "x-ops-token": token },
        requestContext: { http: { method: "GET" } },
      });
      return outcome.kind === "returned" ? Object(outcome.value).statusCode : outcome;
    };
    expect(await statusesOf(ask)).toEqual(STATUSES);
  });

  test("the types resolve, and the bundled libraries have their notices", async () => {
    expect(await checkTypes(app, { types: ["node"] })).toBe("");
    const notices = readFileSync(join(app, "node_modules/todoke/licenses.md"), "utf8");
    expect(notices).toMatch(/^## hono - 4\..*\n\nMIT License\n\nCopyright/m);
    expect(notices).toMatch(/^## @hono\/zod-openapi - .*\n\nMIT License\n\nCopyright/m);
  });
});
