import { exec } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, delimiter, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { createClients } from "@todoke/local/base/clients";
import { buildVersion } from "@todoke/local/build-version";
import { resolveDynamoDb, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packedFile } from "./install.ts";
import { block, page, writeExample, writeInto } from "./manual.ts";
import { repository } from "./sst/deploy.ts";

// Each way of docs/getting-started.md, with the real package managers, outside the repository.
const scratch = mkdtempSync(join(tmpdir(), "todoke-ways-"));
const source = join(scratch, "source");
const PNPM = `npx --yes ${/pnpm@[\d.]+/.exec(readFileSync(join(repository, "packages/tools/src/run.mjs"), "utf8"))}`;
const INSTALL_MILLISECONDS = 600_000;

/** A user's shell: without the variables of npm, vitest and AWS, and without this repository's tools. */
const env = {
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

async function shell(cwd: string, command: string): Promise<string> {
  const options = { cwd, env, timeout: INSTALL_MILLISECONDS };
  const { stdout, stderr } = await promisify(exec)(command, options).catch((error) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
  return stdout + stderr;
}

// A repository of the working tree, so that uncommitted changes are tested too.
beforeAll(async () => {
  const isSource = (path: string) =>
    path === repository || !/^(node_modules|dist|\.(?!gitignore).*)$/.test(basename(path));
  cpSync(repository, source, { recursive: true, filter: isSource });
  const git = "git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false";
  await shell(source, `git init -q && git add -A && ${git} commit -qm test`);
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

describe.each(["npm install URL", "pnpm add URL", "npm install FILE", "pnpm add FILE"])(
  "%s",
  (way) => {
    const app = join(scratch, way.replaceAll(" ", "-"));
    const isPnpm = way.startsWith("pnpm");

    beforeAll(async () => {
      mkdirSync(app);
      writeInto(app, "package.json", '{ "name": "shop", "type": "module" }');
      const [, documented = ""] =
        new RegExp(`\`(${way}[^\`]*)\``).exec(page("getting-started.md")) ?? [];
      const places: Record<string, string> = {
        URL: `git+${pathToFileURL(source)}`,
        FILE: await packedFile(),
      };
      const install = documented.replace(/URL|FILE/g, (name) => `"${places[name]}"`);
      const libraries = block("getting-started.md", "npm install")
        .replace("npm install", "")
        .trim();
      await shell(
        app,
        `${isPnpm ? install.replace("pnpm", PNPM) : install} sst@4 @types/node@24 ${libraries}`,
      );
      writeExample(app);
    }, INSTALL_MILLISECONDS);

    test("writes the rows once and publishes, through duplicates and crashes", async () => {
      const output = await shell(app, block("getting-started.md", "cat > invoices.jsonl"));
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
      expect(await shell(app, "node_modules/.bin/todoke --version")).toContain(version);
      expect(readFileSync(join(app, ".todoke/state/functions.log"), "utf8")).toContain(version);

      const compilerOptions = {
        strict: true,
        noEmit: true,
        skipLibCheck: true,
        module: "preserve",
        types: ["node"],
      };
      writeInto(
        app,
        "tsconfig.json",
        JSON.stringify({ compilerOptions, exclude: ["sst.config.ts"] }),
      );
      expect(
        await shell(app, `node "${join(repository, "node_modules/typescript/bin/tsc")}"`),
      ).toBe("");

      const home = dirname(await shell(app, `node -p 'require.resolve("todoke/package.json")'`));
      expect(readFileSync(join(home, "page/index.html"), "utf8")).toContain(
        "<title>Todoke</title>",
      );
      await expect(shell(home, `node -e 'require.resolve("pg")'`)).rejects.toThrow(
        "Cannot find module",
      );
    });

    if (way !== "pnpm add FILE") return;

    describe("tryEvent passes silently in", () => {
      beforeAll(async () => {
        const runners = "vitest@5 jest@30 @jest/globals@30 expect@30 @babel/preset-typescript@7";
        await shell(app, `${PNPM} add --ignore-scripts -D ${runners}`);
        writeInto(app, "babel.config.json", '{ "presets": ["@babel/preset-typescript"] }');
        writeInto(app, "jest.config.json", '{ "extensionsToTreatAsEsm": [".ts"] }');
      }, INSTALL_MILLISECONDS);

      const jest =
        "node --experimental-vm-modules --disable-warning=ExperimentalWarning node_modules/jest/bin/jest.js";
      test.each([
        ["vitest", "node_modules/.bin/vitest run", 'import { expect, test } from "vitest";'],
        ["jest", jest, 'import { expect, test } from "@jest/globals";'],
        [
          "node:test",
          "node --test",
          'import { test } from "node:test"; import { expect } from "expect";',
        ],
      ])("%s", async (_, command, imports) => {
        const example = block("testing.md", "// src/events.test.ts");
        writeInto(
          app,
          "src/events.test.ts",
          example.replace(/^import .* from "vitest";/m, imports),
        );
        const output = await shell(app, command);
        expect(output).toMatch(/[1-9] passed|pass [1-9]/);
        expect(output).not.toMatch(/warn|did not exit/i);
      });
    });
  },
);

test("a changed source file gives the build another version", () => {
  const before = buildVersion(source);
  writeInto(source, "packages/core/src/base/batches.ts", "export {};");
  expect(buildVersion(source)).not.toBe(before);
});
