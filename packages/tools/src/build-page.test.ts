import { join } from "node:path";
import { root } from "@todoke/testing/root";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { listPageSources } from "./build-page.ts";

test("the key of the page's cache has every file that the page imports", async () => {
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: ["packages/dashboard/src/main.tsx"],
    outdir: "unused",
    bundle: true,
    format: "esm",
    write: false,
    metafile: true,
  });
  // The lock file stands for the libraries.
  const imported = Object.keys(metafile.inputs).filter((file) => !file.includes("node_modules"));
  expect(imported).toContain("packages/i18n/src/locales/ja/status.ts");
  const sources = new Set(listPageSources());
  expect(imported.filter((file) => !sources.has(join(root, file)))).toEqual([]);
});
