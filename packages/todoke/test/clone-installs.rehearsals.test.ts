// The first commands in a clone, with the real package managers.
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { PNPM, shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { COMMIT_ALL, copyRepository } from "./clone.ts";
import { startEngineRegistry } from "./engine-registry.ts";
import { env } from "./install-ways.ts";

const HELP = "runs until Ctrl-C";
const REPAIR = "Another installer has written node_modules";

let clone: string;
/** With `CI`, pnpm never changes the lock file. */
const run = (script: string, variables: NodeJS.ProcessEnv = {}) =>
  shell(clone, script, { ...env, CI: undefined, ...variables });
const changes = () => run("git status --short");

beforeAll(async () => {
  clone = await copyRepository();
  await run(`${COMMIT_ALL}; echo .npmrc >> .git/info/exclude`);
});
beforeEach(async () => {
  await run("git restore .; git clean -qfdx");
});
afterAll(() => rmSync(clone, { recursive: true, force: true }));

test("pnpm runs the scripts with and without two dashes, and does not warn", async () => {
  expect(await run(`${PNPM} install`)).not.toMatch(/\[WARN\]|cyclic/);
  for (const dashes of ["", "--"]) {
    const output = await run(`${PNPM} start ${dashes} --once --json --fresh`);
    expect(JSON.parse(output.trim().split("\n").at(-1) ?? "")).toMatchObject({ lost: 0 });
    expect(output).not.toContain(REPAIR);
    expect(await run(`${PNPM} test ${dashes} packages/tools/src/tests/plan.test.ts`)).toMatch(
      /Test Files +1 passed \(1\)/,
    );
  }
  expect(await changes()).toBe("");
});

test("the next script repairs what npm install has removed", async () => {
  // Without its scripts, npm leaves the repair to the next command.
  await run("npm install --ignore-scripts");
  expect(await run("npm start -- --help")).toContain(HELP);
  await run("npm install --ignore-scripts");
  expect(existsSync(join(clone, "node_modules/@todoke/core"))).toBe(false);
  expect(await run("npm start -- --help")).toMatch(new RegExp(`${REPAIR}.*${HELP}`, "s"));
  expect(await run("npm start -- --help")).not.toContain("Installing");
  expect(await changes()).toBe("");
});

test("the next script adds the tools that pnpm install --prod has removed", async () => {
  await run("npm start -- --help");
  await run(`${PNPM} install --prod`, { CI: "true" });
  expect(await run("npm run lint -- package.json")).toContain("Checked 1 file");
});

test("without npx, a script says so, and leaves the present install", async () => {
  await run("npx --yes pnpm@10 install");
  await expect(
    run(`"${process.execPath}" packages/tools/src/run.mjs start`, { PATH: "/nowhere" }),
  ).rejects.toThrow("npx is not on the PATH");
  expect(existsSync(join(clone, "node_modules/@todoke/core"))).toBe(true);
});

test("after pnpm 9, a script says how to restore the lock file, and then installs again", async () => {
  await run("npx --yes pnpm@9 install");
  const start = () => run("npx --yes pnpm@9 start -- --help");
  await expect(start()).rejects.toThrow(
    /^pnpm@9\S+ has changed pnpm-lock.yaml. Undo that with: git restore pnpm-lock.yaml$/m,
  );
  await run("git restore pnpm-lock.yaml");
  expect(await start()).toMatch(new RegExp(`${REPAIR}.*${HELP}`, "s"));
  expect(await changes()).toBe("");
});

test.each([10, 11])("after pnpm %i, a script installs once, and changes no file", async (major) => {
  const pnpm = `npx --yes pnpm@${major}`;
  await run(`${pnpm} install`);
  const output = await run(`${pnpm} start --help`);
  expect(output).toContain(HELP);
  expect(output).not.toContain("git restore");
  expect(await run(`${pnpm} start -- --help`)).not.toMatch(/Installing|Packages: /);
  expect(await changes()).toBe("");
});

test("build, lint and typecheck work, and the last two find a mistake", async () => {
  expect(await run("npm run build")).toContain("The package is built in packages/todoke/dist");
  for (const file of ["index.js", "page/index.html"])
    expect(existsSync(join(clone, "packages/todoke/dist", file))).toBe(true);
  expect(await changes()).toBe("");

  writeInto(clone, "packages/core/src/wrong.ts", "debugger;\n");
  await expect(run("npm run lint -- packages/core/src/wrong.ts")).rejects.toThrow("noDebugger");
  writeInto(clone, "packages/core/src/wrong.ts", 'export const count: number = "1";\n');
  expect(await run("npm run lint -- packages/core/src/wrong.ts")).toContain("Checked 1 file");
  await expect(run("npm run typecheck")).rejects.toThrow(/wrong\.ts.*TS2322/);
});

describe("with a registry that has the DynamoDB emulator for all platforms", () => {
  let registry: Awaited<ReturnType<typeof startEngineRegistry>>;
  beforeAll(async () => {
    registry = await startEngineRegistry();
    return registry.stop;
  });
  beforeEach(() => writeInto(clone, ".npmrc", `@dynoxide:registry=${registry.url}\n`));

  /** Only the runner and its `npm install` see that platform. Other programs must run here. */
  function pretend(platform: string, arch: string): NodeJS.ProcessEnv {
    const code = `const [, file = "", ...args] = process.argv;
      if (file.endsWith("run.mjs") || args[1]?.startsWith("@dynoxide/"))
        Object.defineProperties(process, { platform: { value: "${platform}" }, arch: { value: "${arch}" } });`;
    return { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(code)}` };
  }

  test("a first start changes no file", async () => {
    await run("npm start -- --once");
    expect(await changes()).toBe("");
  });

  test("a Mac gets its emulator, also in CI, and again if it was removed", async () => {
    const start = () => run("npm start -- --help", { ...pretend("darwin", "arm64"), CI: "true" });
    // From the folder whose code looks for it.
    const engine = `cd packages/local/src; "$(node -p 'require.resolve("@dynoxide/darwin-arm64/dynoxide")')"`;
    await start();
    expect(await run(engine)).toBe("@dynoxide/darwin-arm64\n");
    expect(await start()).not.toContain("Installing");
    await run("rm -r node_modules/@dynoxide/darwin-arm64");
    await start();
    expect(await run(engine)).toBe("@dynoxide/darwin-arm64\n");
    expect(await changes()).toBe("");
  });

  test("an emulator that cannot be installed is named once, and the script runs", async () => {
    registry.remove("@dynoxide/darwin-x64");
    const start = () => run("npm start -- --help", pretend("darwin", "x64"));
    expect(await start()).toMatch(
      new RegExp(`404.*emulator @dynoxide/darwin-x64 was not installed.*${HELP}`, "s"),
    );
    expect(await start()).not.toContain("Installing");
  });
});
