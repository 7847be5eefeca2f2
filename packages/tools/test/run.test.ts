import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

test.each([
  ["start", "18.20.0", "linux"],
  ["test", "22.1.0", "darwin"],
])("npm %s with Node %s on %s says which Node it needs", (script, version, platform) => {
  const pretend = `Object.defineProperty(process.versions, "node", { value: "${version}" });
      Object.defineProperty(process, "platform", { value: "${platform}" });`;
  const run = join(import.meta.dirname, "../src/run.mjs");
  const args = ["--import", `data:text/javascript,${pretend}`, run, script, "--help"];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status: 2,
    stderr: `Todoke needs Node 24 or later and this is ${version}: install it from https://nodejs.org and run the command again.\n`,
  });
});
