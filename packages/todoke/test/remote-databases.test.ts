// A real `todoke start` with remote databases. The app has no Postgres client, so nothing connects.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { startTodoke, todoke } from "./command.ts";
import { installInto } from "./install.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-remote-"));
const write = (file: string, content: string) => writeInto(app, file, content);
const hasRun = (): boolean => existsSync(join(app, "has-run"));

const CONFIGURATION = `export default $config({
  app: () => ({ name: "shop", home: "aws" }),
  async run() {
    const { Todoke } = await import("todoke/sst");
    const shop = new Todoke("Shop", { consumer: "src/events.handler" });
    shop.subscribe("Report", { handler: "src/report.handler", link: [new sst.Secret("Reports")] });
    new sst.aws.Function("Api", { handler: "src/api.handler", url: true, link: [shop], environment: { REPLICA: process.env.REPLICA ?? "" } });
  },
});`;
const EVENTS = `import { createConsumer, defineEvent } from "todoke";
import * as z from "zod";
const paid = defineEvent({ type: "paid", schema: z.object({ id: z.string() }), eventId: ({ id }) => id, notify: (body) => ({ body }) });
export const handler = createConsumer({ events: [paid] });`;
const writeRoute = (version: number) =>
  write(
    "src/api.ts",
    `export const handler = async () => ({ body: "${version} " + process.env.REPLICA, statusCode: 200 });`,
  );

const MIGRATE = "--migrate ./mark.sh";
const ONCE = "start --once --input paid.jsonl --no-subscribers";

beforeAll(async () => {
  await installInto(app);
  write("sst.config.ts", CONFIGURATION);
  write("src/events.ts", EVENTS);
  write("src/report.ts", "export const handler = async () => {};");
  writeRoute(1);
  write("paid.jsonl", '{ "type": "paid", "data": { "id": "P-1" } }');
  writeFileSync(join(app, "mark.sh"), "#!/bin/sh\necho > has-run\n", { mode: 0o700 });
});
beforeEach(() => rmSync(join(app, "has-run"), { force: true }));
afterAll(() => rmSync(app, { recursive: true, force: true }));

test("--migrate does not run until each remote host is named", async () => {
  write(
    ".env",
    "DATABASE_URL=postgres://me:sesame@pool.invalid/shop\nDIRECT_URL=postgres://me:sesame@direct.invalid/shop",
  );
  const refused = await todoke(app, `${ONCE} ${MIGRATE}`).ended;
  expect(hasRun()).toBe(false);
  expect(refused.status).toBe(2);
  expect(refused.output).toContain(`
  pool.invalid, from DATABASE_URL in .env
  direct.invalid, from DIRECT_URL in .env, which the --migrate command inherits
`);
  expect(refused.output).not.toContain("sesame");

  const flags = "--database-host pool.invalid --database-host direct.invalid";
  const allowed = await todoke(app, `${ONCE} ${MIGRATE} ${flags}`).ended;
  expect(allowed.status, allowed.output).toBe(0);
  expect(hasRun()).toBe(true);
});

test("only the functions that run are checked", async () => {
  write(
    ".env",
    "SST_SECRET_Reports=postgres://reports.invalid\nREPLICA=postgres://replica.invalid\nDATABASE_URL=postgres://unused.invalid",
  );
  const refused = await todoke(app, "start").ended;
  expect(refused.status).toBe(2);
  expect(refused.output).toContain(`:
  reports.invalid, from Resource.Reports.value of the subscriber Report
  replica.invalid, from REPLICA of the route Api
Remove`);
  // `--once` serves no routes.
  const allowed = await todoke(app, ONCE).ended;
  expect(allowed.status, allowed.output).toBe(0);
});

test("a database that is added to .env reaches neither a reloaded function nor todoke exec", async () => {
  write(".env", "REPLICA=postgres://dev.invalid\nDATABASE_URL=postgres://dev.invalid/shop");
  const system = await startTodoke(app, "--no-subscribers --database-host dev.invalid");
  onTestFinished(async () => void (await system.stop()));
  const callRoute = async () => (await fetch(system.urlOf("Api"))).text();
  expect(await callRoute()).toBe("1 postgres://dev.invalid");
  expect((await todoke(app, "exec -- node -v").ended).status).toBe(0);

  write(".env", "REPLICA=postgres://live.invalid\nDATABASE_URL=postgres://live.invalid/shop");
  await system.prints(/Restart to apply that/);
  writeRoute(2);
  await expect.poll(callRoute).toBe("2 postgres://dev.invalid");

  const { status, output } = await todoke(app, "exec -- ./mark.sh").ended;
  expect(hasRun()).toBe(false);
  expect(status).toBe(2);
  expect(output).toContain("live.invalid, from DATABASE_URL in .env");
  expect(output).toContain("restart todoke start with: --database-host live.invalid");
});
