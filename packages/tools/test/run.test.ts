import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

const RUN = join(import.meta.dirname, "../src/run.mjs");

test.each([
  ["start", "18.20.0", "linux"],
  ["test", "22.1.0", "darwin"],
])("npm %s with Node %s on %s says which Node it needs", (script, version, platform) => {
  const pretend = `Object.defineProperty(process.versions, "node", { value: "${version}" });
      Object.defineProperty(process, "platform", { value: "${platform}" });`;
  const args = ["--import", `data:text/javascript,${pretend}`, RUN, script, "--help"];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status: 2,
    stderr: `Todoke needs Node 24 or later and this is ${version}: install it from https://nodejs.org and run the command again.\n`,
  });
});

// clone-installs.test.ts has these cases with the real npm and pnpm.
const { withoutDashes } = await import(new URL("../src/arguments.mjs", import.meta.url).href);

test.each([
  ["-- --once", "--once"],
  ["-- a.test.ts", "a.test.ts"],
  ["a.test.ts -- -t title", "a.test.ts -t title"],
  ["--stage a -- next dev", "--stage a -- next dev"],
  ["-- --stage a -- next dev", "--stage a -- next dev"],
])("a script that is passed %s gets %s", (passed, wanted) => {
  expect(withoutDashes(passed.split(" ")).join(" ")).toBe(wanted);
});
