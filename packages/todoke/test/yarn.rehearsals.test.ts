import { mkdtempSync, rmSync, unlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { expect, onTestFinished, test } from "vitest";
import { installInto } from "./install.ts";

test("a library that is not found gets advice on the linker, only under Plug'n'Play", async () => {
  const app = mkdtempSync(join(tmpdir(), "todoke-yarn-"));
  onTestFinished(() => rmSync(app, { recursive: true }));
  await installInto(app);
  // An install with Yarn takes minutes. These two lines have its effects.
  unlinkSync(join(app, "node_modules/fauxqs"));
  writeInto(app, ".pnp.cjs", 'process.versions.pnp = "3";');
  const start = (flags: string) =>
    shell(app, `"${process.execPath}" ${flags} node_modules/todoke/cli.js start`).catch(String);
  expect(await start("--require ./.pnp.cjs")).toMatch(/fauxqs.*nodeLinker: node-modules/s);
  expect(await start("")).toMatch(/fauxqs(?!.*nodeLinker)/s);
});
