import { cpSync, readFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { createClients } from "@todoke/local/base/clients";
import { buildVersion } from "@todoke/local/build-version";
import { resolveDynamoDb, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { block, readDocsPage, writeExample, writeInto } from "@todoke/testing/manual";
import { INSTALL_MILLISECONDS, PNPM, shell, TSC } from "@todoke/testing/shell";
import { beforeAll, expect, test } from "vitest";
import { COMMIT_ALL } from "./clone.ts";
import { packedFile } from "./install.ts";
import { repository } from "./sst/deploy.ts";

// Each way of docs/getting-started.md, with the real package managers, outside the repository.

/** A user's shell: without the variables of npm, vitest and AWS, and without this repository's tools. */
export const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_|VITEST|SST_|AWS_|NODE_ENV|NODE_PATH|INIT_CWD)/.test(name),
    ),
  ),
  PATH: [
    dirname(process.execPath),
    ...(process.env.PATH ?? "").split(delimiter).filter((path) => !path.startsWith(repository)),
  ].join(delimiter),
  AWS_EC2_METADATA_DISABLED: "true",
  NO_COLOR: "1",
  npm_config_audit: "false",
};

export const run = (cwd: string, script: string): Promise<string> => shell(cwd, script, env);

/** @returns the URL of a repository of the working tree, so that uncommitted changes are tested too */
export async function commitSources(source: string): Promise<string> {
  const isSource = (path: string) =>
    path === repository || !/^(node_modules|dist|\.(?!gitignore|pnpmfile).*)$/.test(basename(path));
  cpSync(repository, source, { recursive: true, filter: isSource });
  await run(source, COMMIT_ALL);
  return `git+${pathToFileURL(source)}`;
}

/** Installs into `app` by the page's pnpm command that starts with `way`, and tests the result. */
export function testPnpmInstall(way: string, app: string): void {
  beforeAll(async () => {
    writeInto(app, "package.json", '{ "name": "shop", "type": "module" }');
    const [, documented = ""] =
      new RegExp(`\`(${way}[^\`]*)\``).exec(readDocsPage("getting-started.md")) ?? [];
    const place = await (way.endsWith("URL") ? commitSources(`${app}-source`) : packedFile());
    const install = documented.replace(/^pnpm/, PNPM).replace(/URL|FILE/g, `"${place}"`);
    const libraries = block("getting-started.md", "npm install electrodb")
      .replace("npm install", "")
      .trim();
    await run(app, `${install} sst@4 @types/node@26 ${libraries}`);
    writeExample(app);
  }, INSTALL_MILLISECONDS);
  testInstalledApp(app);
}

/** Tests the app of Getting started in this folder. */
export function testInstalledApp(app: string, variables: NodeJS.ProcessEnv = env): void {
  test("writes the rows once and publishes, through duplicates and crashes", async () => {
    const output = await shell(app, block("getting-started.md", "cat > invoices.jsonl"), variables);
    expect(output).toMatch(/recorded +2 events, 0 of them written twice/);

    const directory = join(app, ".todoke/state");
    const published = readFileSync(join(directory, "announcements.jsonl"), "utf8")
      .trim()
      .split("\n");
    const ids = published.map((line) => JSON.parse(line).MessageAttributes.event_id.Value);
    expect(new Set(ids)).toEqual(new Set(["I-1", "I-2"]));

    const dynamodb = await startDynamoDb(await resolveDynamoDb(), { directory });
    const clients = createClients(dynamodb.url);
    const { Items = [] } = await clients.dynamodb.send(new ScanCommand({ TableName: "Billing" }));
    clients.destroy();
    await dynamodb.stop();
    expect(Items.map(({ yen }) => yen?.N).sort()).toEqual(["300", "5000", "5300"]);
  });

  test("has the build's version, the types and the page, and no Postgres client", async () => {
    const version = buildVersion(repository);
    expect(await run(app, "node_modules/.bin/todoke --version")).toContain(version);
    expect(readFileSync(join(app, ".todoke/state/functions.log"), "utf8")).toContain(version);

    writeInto(app, "tsconfig.json", block("getting-started.md", "// tsconfig.json"));
    expect(await run(app, TSC)).toBe("");

    const home = dirname(await run(app, `node -p 'require.resolve("todoke/package.json")'`));
    expect(readFileSync(join(home, "page/index.html"), "utf8")).toContain("<title>Todoke</title>");
    await expect(run(home, `node -e 'require.resolve("pg")'`)).rejects.toThrow(
      "Cannot find module",
    );
  });
}
