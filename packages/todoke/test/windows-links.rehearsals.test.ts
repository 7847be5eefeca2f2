import { chmodSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { readEnvironment } from "@todoke/local/base/state";
import { providePostgres } from "@todoke/local/engines/postgres";
import { app } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { block, writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { useWorld } from "@todoke/testing/use-world";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { repository } from "./sst/deploy.ts";

// On Windows, `sst shell` gives its command all links in SST_RESOURCES_JSON, and no SST_RESOURCE_*.

const folder = mkdtempSync(join(tmpdir(), "todoke-windows-"));
afterAll(() => rmSync(folder, { recursive: true }));
writeInto(folder, "index.html", "<html></html>");
writeInto(folder, "sst.config.ts", "");
// In place of `npx sst shell --stage NAME -- COMMAND`.
writeInto(folder, "npx", '#!/bin/sh\nshift 5\nexec "$@"\n');
chmodSync(join(folder, "npx"), 0o755);

const whole = useWorld(() => startWhole({ page: Promise.resolve(folder), onProblem: () => {} }));

/** Runs a command with the local system as its stage. */
function inShell(command: string, cwd = folder): Promise<string> {
  const variables = Object.entries(readEnvironment(whole.system.state.directory) ?? {});
  const links = variables
    .filter(([name]) => name.startsWith("SST_RESOURCE_"))
    .map(([name, link]) => [name.replace("SST_RESOURCE_", ""), JSON.parse(link)]);
  return shell(cwd, command, {
    ...Object.fromEntries(variables.filter(([name]) => name.startsWith("AWS_"))),
    SST_RESOURCES_JSON: JSON.stringify(Object.fromEntries(links)),
    PATH: [folder, process.env.PATH].join(delimiter),
  });
}

test.each([
  ["todoke/src/cli.ts", "check --stage production --json", '"component": "Events"'],
  ["tools/src/sweep.ts", "--dry-run", "Dry run: nothing was changed."],
  ["tools/src/produce.ts", "--count 1", "sent 1"],
])("%s %s finds the links", async (script, args, output) => {
  const path = join(repository, "packages", script);
  expect(await inShell(`"${process.execPath}" "${path}" ${args}`)).toContain(output);
});

test("the runbook's commands find the links", async () => {
  const definitions = block("operations.md", "STAGE=production").replace("=Invoices", "=Events");
  expect(await inShell(`${definitions}\nof inbox`, repository)).toBe("ProcessedEvents\n");
});

test("--migrate gets the local database, and the stage's other links", async () => {
  const type = "sst.aws.Postgres";
  const stage = { Database: { type, host: "stage.invalid" }, Uploads: { name: "uploads" } };
  vi.stubEnv("SST_RESOURCES_JSON", JSON.stringify(stage));
  onTestFinished(() => void vi.unstubAllEnvs());
  const local = { type, host: "127.0.0.1", port: 1, username: "u", password: "", database: "shop" };
  const environment = { SST_RESOURCE_Database: JSON.stringify(local) };
  const read = `const { Resource } = await import("${import.meta.resolve("sst")}");`;
  writeInto(
    folder,
    "migrate.mjs",
    `${read} console.log(Resource.Database.host, Resource.Uploads.name)`,
  );
  const output = join(folder, "migrated");
  await providePostgres({
    app: { ...app, consumer: { ...app.consumer, environment } },
    files: [],
    directory: folder,
    migrate: `"${process.execPath}" "${join(folder, "migrate.mjs")}" > "${output}"`,
    onProblem: () => {},
  });
  expect(readFileSync(output, "utf8")).toBe("127.0.0.1 uploads\n");
});
