import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

const RUN = join(import.meta.dirname, "../src/run.mjs");

test("a script on an older Node says which Node it needs", () => {
  const pretend = `Object.defineProperty(process.versions, "node", { value: "24.24.0" });`;
  const args = ["--import", `data:text/javascript,${pretend}`, RUN, "start", "--help"];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status: 2,
    stderr:
      "Todoke needs Node 26 or later and this is 24.24.0: install it from https://nodejs.org and run the command again.\n",
  });
});

// clone-installs.rehearsals.test.ts has these cases with the real npm and pnpm.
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
