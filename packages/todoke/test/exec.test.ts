import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { chmodSync, globSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { withStamp } from "@todoke/core/messages/stamp";
import { spawnOwn } from "@todoke/local/base/own-process";
import { listen } from "@todoke/local/base/server";
import { receiptsTable } from "@todoke/postgres/receipts";
import { findFreePort } from "@todoke/testing/free-port";
import { writeInto } from "@todoke/testing/manual";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { installInto } from "./install.ts";

// `todoke exec` of the packed file, beside a real `todoke start`.
const app = mkdtempSync(join(tmpdir(), "todoke-exec-"));
const write = (file: string, content: string) => writeInto(app, file, content);
const SECRET = "whsec-only-in-the-shell";

function todoke(args: readonly string[], variables: NodeJS.ProcessEnv = {}, folder = ".") {
  const { DATABASE_URL, ...shell } = process.env;
  return spawnOwn(process.execPath, [join(app, "node_modules/todoke/cli.js"), ...args], {
    cwd: join(app, folder),
    env: { ...shell, ...variables },
  });
}

async function finished(child: ReturnType<typeof todoke>, input = "") {
  child.stdin?.end(input);
  const outputs = Promise.all([child.stdout, child.stderr].map((one) => one && text(one)));
  const [[status], [stdout, stderr]] = await Promise.all([once(child, "close"), outputs]);
  return { status, stdout: stdout ?? "", stderr: stderr ?? "" };
}

/** Runs a script through `exec`. @returns the JSON that it has printed */
async function evaluate(script: string, variables?: NodeJS.ProcessEnv, flags: string[] = []) {
  const command = ["node", "--input-type=module", "-e", `import { Resource } from "sst";${script}`];
  const result = await finished(todoke(["exec", ...flags, "--", ...command], variables));
  expect(result.status, result.stderr).toBe(0);
  return JSON.parse(result.stdout);
}

/** Of the system that was started last. */
let output = "";

/** @returns the function that stops the system */
async function start(flags: readonly string[], variables?: NodeJS.ProcessEnv) {
  const port = await findFreePort();
  const system = todoke(["start", "Shop", "--port", String(port), ...flags], variables);
  const ended = once(system, "exit");
  output = "";
  for (const stream of [system.stdout, system.stderr]) {
    stream?.on("data", (chunk) => {
      output += chunk;
    });
  }
  await vi.waitFor(() => expect(output).toContain("is running"), 100_000);
  return async () => {
    system.kill("SIGTERM");
    await ended;
  };
}

const filesWith = (secret: string) =>
  globSync([".todoke/**/*", "*"], { cwd: app }).filter(
    (file) => statSync(join(app, file)).isFile() && readFileSync(join(app, file)).includes(secret),
  );

const configuration = `export default $config({
  app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "eu-central-1" } } }),
  async run() {
    const { Todoke } = await import("todoke/sst");
    const keys = { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } };
    const shop = new Todoke("Shop", { consumer: "src/events.handler" });
    new Todoke("Other", { consumer: "src/events.handler" });
    new sst.aws.Function("SendTimers", { handler: "src/events.handler" });
    new sst.aws.Nextjs("Site", { link: [
      shop, new sst.Secret("Stripe"), new sst.Secret("Greeting"), new sst.aws.Bucket("Uploads"),
      new sst.aws.Dynamo("Sessions", keys), new sst.aws.Dynamo("Ops", keys), new sst.aws.Postgres("Database"),
      new sst.Linkable("Analytics", { properties: { url: "postgres://reader@127.0.0.1:1/analytics" } }),
    ] });
  },
});`;

const paid = `import { defineEvent } from "todoke";
import * as z from "zod";
export const paid = defineEvent({
  type: "paid", schema: z.object({ id: z.string() }), eventId: ({ id }) => id, notify: (body) => ({ body }),
});`;

const events = `import pg from "pg";
import { createConsumer } from "todoke";
import { database } from "todoke/pg";
import { paid } from "./paid.ts";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 1 });
export const handler = createConsumer({ events: [paid], database: database(pool) });`;

const migration = `import pg from "pg";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
await pool.query(${JSON.stringify(receiptsTable)});
await pool.end();`;

const published = () => readFileSync(join(app, ".todoke/state/announcements.jsonl"), "utf8");

beforeAll(async () => {
  await installInto(app, ["pg"]);
  write("sst.config.ts", configuration);
  write("src/events.ts", events);
  write("src/paid.ts", paid);
  write("migrate.js", migration);
  write(".env.hanako", "SST_SECRET_Greeting=konnichiwa\nAWS_PROFILE=company\n");
  return () => rmSync(app, { recursive: true, force: true });
});

test.each([
  ["exec -- node -v", /^No local system is running in .* Run npx todoke start in another/],
  ["exec node -v", /Put two dashes before your command, such as: npx todoke exec -- npm run dev/],
  ["exec --", /^Name a command after two dashes/],
  ["exec", /^Name a command after two dashes/],
])("todoke %s says what to do", async (words, message) => {
  expect(await finished(todoke(words.split(" ")))).toEqual({
    status: 2,
    stdout: "",
    stderr: expect.stringMatching(message),
  });
});

describe("beside a running system", () => {
  beforeAll(
    () =>
      start(["--stage", "hanako", "--migrate", "node migrate.js"], { SST_SECRET_Stripe: SECRET }),
    120_000,
  );

  test("a script's send reaches the local consumer, whatever account the shell names", async () => {
    const elsewhere = { type: "todoke.index.Todoke", queue: "http://127.0.0.1:1/production" };
    const account = {
      AWS_PROFILE: "production",
      AWS_SESSION_TOKEN: "token",
      AWS_ACCESS_KEY_ID: "real",
      AWS_ENDPOINT_URL_SQS: "http://127.0.0.1:1",
      AWS_USE_FIPS_ENDPOINT: "true",
      AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "true",
      SST_RESOURCE_Production: JSON.stringify(elsewhere),
      SST_RESOURCES_JSON: JSON.stringify({ Shop: elsewhere }),
      SST_KEY: "key",
      SST_KEY_FILE: "resource.enc",
    };
    const variables = await evaluate(
      `import { send } from "todoke/send";
      import { paid } from "./src/paid.ts";
      console.log(JSON.stringify(process.env));
      // It must not reach AWS if this rule is ever broken.
      if (process.env.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS === "false") await send(paid, { id: "P-1" });`,
      { ...account, AWS_BUCKET: "mine" },
    );
    expect(Object.entries(account).filter(([name, value]) => variables[name] === value)).toEqual(
      [],
    );
    expect(variables).toMatchObject({
      AWS_PROFILE: "",
      AWS_BUCKET: "mine",
      AWS_REGION: "eu-central-1",
    });
    await expect.poll(published, { timeout: 30_000 }).toContain("P-1");
  });

  test("a script reaches only the local system, whatever account its .env file names", async () => {
    let calls = 0;
    const other = createServer((socket) => {
      calls += 1;
      socket.destroy();
    });
    const url = `http://127.0.0.1:${await listen(other)}`;
    onTestFinished(() => void other.close());
    const account = {
      AWS_PROFILE: "production",
      AWS_DEFAULT_PROFILE: "production",
      AWS_ACCESS_KEY_ID: "real",
      AWS_SECRET_ACCESS_KEY: "real",
      AWS_SESSION_TOKEN: "token",
      AWS_CREDENTIAL_EXPIRATION: "2020-01-01T00:00:00Z",
      AWS_ENDPOINT_URL: url,
      AWS_ENDPOINT_URL_SQS: url,
      AWS_ENDPOINT_URL_DYNAMODB: url,
      AWS_ENDPOINT_URL_SECRETS_MANAGER: url,
      AWS_USE_FIPS_ENDPOINT: "true",
      AWS_USE_DUALSTACK_ENDPOINT: "true",
      SST_RESOURCES_JSON: JSON.stringify({ Shop: { type: "todoke.index.Todoke", queue: url } }),
      SST_KEY_FILE: "resource.enc",
    };
    const lines = Object.entries({ ...account, SST_KEY: "key", GREETING: "hello" });
    write("site/.env.local", lines.map(([name, value]) => `${name}=${value}\n`).join(""));
    write(
      "site/script.mjs",
      `import { DynamoDB } from "@aws-sdk/client-dynamodb";
      import { send } from "todoke/send";
      import { paid } from "../src/paid.ts";
      await send(paid, { id: "P-dotenv" });
      await new DynamoDB().listTables();
      console.log(JSON.stringify(process.env));`,
    );
    const command = ["exec", "--", "node", "--env-file=.env.local", "script.mjs"];
    // If the profile ever gets through, the SDK must not look for credentials on the network.
    const result = await finished(todoke(command, { AWS_EC2_METADATA_DISABLED: "true" }, "site"));
    expect([result.status, calls], result.stderr).toEqual([0, 0]);
    const variables = JSON.parse(result.stdout);
    expect(Object.entries(account).filter(([name, value]) => variables[name] === value)).toEqual(
      [],
    );
    expect(variables.GREETING).toBe("hello");
    // The AWS CLI refuses an empty profile that this file lacks.
    expect(readFileSync(variables.AWS_CONFIG_FILE, "utf8")).toBe('[profile ""]\n');
    await expect.poll(published, { timeout: 30_000 }).toContain("P-dotenv");
  });

  test("a script's commit is handled, and its rollback is shown in the terminal", async () => {
    await evaluate(`import pg from "pg";
      import { send } from "todoke/send";
      import { paid } from "./src/paid.ts";
      const tx = new pg.Client(process.env.DATABASE_URL);
      await tx.connect();
      for (const end of ["rollback", "commit"]) {
        await tx.query("begin");
        await send(paid, { id: "P-" + end }, { tx });
        await tx.query(end);
      }
      await tx.end();
      console.log("{}");`);
    await expect.poll(published, { timeout: 60_000 }).toContain("P-commit");
    await expect.poll(() => output, { timeout: 60_000 }).toContain("Rolled back paid P-rollback: ");
    expect(published()).not.toContain("P-rollback");
    expect(output).not.toContain("Dead letter");
  });

  test("has the links and secrets that only the site uses, and stores no secret", async () => {
    const links = await evaluate("console.log(JSON.stringify({ ...Resource }))", {
      SST_SECRET_Stripe: SECRET,
    });
    expect(links).toMatchObject({
      App: { name: "shop", stage: "hanako" },
      Stripe: { value: SECRET },
      Greeting: { value: "konnichiwa" },
      Uploads: { name: "Uploads" },
      Shop: { url: expect.stringMatching(/^http:\/\/localhost:/) },
    });
    expect(filesWith("konnichiwa")).toEqual([]);
    expect(filesWith(SECRET)).toEqual([]);
    expect(filesWith("SST_RESOURCE_Shop")).toContain(join(".todoke/state/local.env"));
  });

  test("the site's own tables exist, also one with the name of a table of Todoke", async () => {
    const rows = await evaluate(`import { DynamoDB } from "@aws-sdk/client-dynamodb";
      const dynamodb = new DynamoDB();
      console.log(JSON.stringify(await Promise.all([Resource.Sessions, Resource.Ops].map(async ({ name }) => {
        await dynamodb.putItem({ TableName: name, Item: { pk: { S: "a" } } });
        return (await dynamodb.scan({ TableName: name })).Items;
      }))));`);
    expect(rows).toEqual([[{ pk: { S: "a" } }], [{ pk: { S: "a" } }]]);
  });

  test("the link and DATABASE_URL lead to the embedded database, and not to the shell's", async () => {
    const rows = await evaluate(
      `import pg from "pg";
      const byLink = new pg.Pool({ ...Resource.Database, user: Resource.Database.username });
      const byUrl = new pg.Pool({ connectionString: process.env.DATABASE_URL });
      await byLink.query("create table sales as select 500 as yen");
      console.log(JSON.stringify((await byUrl.query("select * from sales")).rows));
      await Promise.all([byLink.end(), byUrl.end()]);`,
      { DATABASE_URL: "postgres://me@127.0.0.1:1/other" },
    );
    expect(rows).toEqual([{ yen: 500 }]);
  });

  test("passes arguments, input and status, and finds the app's programs from a package", async () => {
    write("node_modules/.bin/greet", '#!/bin/sh\nbasename "$PWD"; printf "%s|" "$@"; cat; exit 7');
    chmodSync(join(app, "node_modules/.bin/greet"), 0o755);
    const child = todoke(["exec", "--", "greet", "a b", "$HOME", "--", "--help"], {}, "src");
    expect(await finished(child, "input")).toEqual({
      status: 7,
      stdout: "src\na b|$HOME|--|--help|input",
      stderr: expect.stringMatching(
        /^Only AWS knows [^:]*: Resource.Other, Resource.Uploads.name, Resource.Site.url\n$/,
      ),
    });
  });

  test.each([
    ["SIGINT", 9],
    ["SIGTERM", 143],
  ] as const)("passes %s on, and waits for the command", async (signal, status) => {
    const script = `process.on("SIGINT", () => setTimeout(() => process.exit(9), 100));
      console.log(process.pid); setTimeout(() => {}, 60_000);`;
    const child = todoke(["exec", "--", "node", "-e", script]);
    const [pid] = await once(child.stdout ?? child, "data");
    child.kill(signal);
    expect(await once(child, "exit")).toEqual([status, null]);
    expect(() => process.kill(Number(pid), 0)).toThrow("ESRCH");
  });

  test.each([
    ["nxet", 127, /^There is no command "nxet" in node_modules/m],
    ["./src/paid.ts", 126, /cannot be run: .* put node before it/],
  ])("says why %s does not start", async (command, status, message) => {
    expect(await finished(todoke(["exec", "--", command]))).toMatchObject({
      status,
      stderr: expect.stringMatching(message),
    });
  });
});

test("the user's own database must be the system's, and its password is not stored", async () => {
  const DATABASE_URL = "postgres://me:open-sesame@127.0.0.1:1/shop";
  const state = ["--state", ".todoke/own"];
  onTestFinished(await start([...state, "--migrate", "node -v"], { DATABASE_URL }));
  const script = "console.log(JSON.stringify(Resource.Database))";
  expect(await evaluate(script, { DATABASE_URL }, state)).toMatchObject({
    password: "open-sesame",
    database: "shop",
  });
  expect(filesWith("open-sesame")).toEqual([]);
  const other = { DATABASE_URL: `${DATABASE_URL}_test` };
  expect(await finished(todoke(["exec", ...state, "--", "node", "-v"], other))).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/database at 127.0.0.1:1\/shop, but .* Set DATABASE_URL/),
  });
}, 120_000);

test("--once counts a rolled-back message neither as a dead letter nor as lost", async () => {
  const body = (id: string) => JSON.stringify({ type: "paid", data: { id } });
  write("paid.jsonl", `${body("P-2")}\n${withStamp(body("P-3"), { key: randomUUID() })}`);
  const flags = "--once --json --state .todoke/once --input paid.jsonl --deliveries 2".split(" ");
  const result = await finished(
    todoke(["start", "Shop", ...flags, "--migrate", "node migrate.js"]),
  );
  expect(result.status, result.stderr).toBe(0);
  expect(JSON.parse(result.stdout)).toMatchObject({
    sent: 4,
    recorded: 1,
    skipped: 1,
    rolledBack: 2,
    letters: 0,
    lost: 0,
  });
});
