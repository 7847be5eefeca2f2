import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundleHandlers } from "@todoke/local/lambda/bundle";
import { stop } from "esbuild";

// Prints the size of each function's bundle, by package.

// The bundler names packages by their path from the current folder.
process.chdir(join(import.meta.dirname, "../../.."));
const { resolve } = createRequire(import.meta.url);
const outDirectory = mkdtempSync(join(tmpdir(), "todoke-bundle-"));
try {
  const names = ["consumer", "sweeper", "subscriber", "api", "slack", "server"];
  const entries = names.map((name) => [name, resolve(`@todoke/functions/${name}`)]);
  const bundles = await bundleHandlers(Object.fromEntries(entries), { outDirectory });
  for (const [name, { bytes, inputs }] of Object.entries(bundles)) {
    const lines = Object.entries(inputs).map(
      ([owner, size]) => `${String(size).padStart(9)}  ${owner}`,
    );
    process.stdout.write(`${[`${name}: ${bytes} bytes`, ...lines].join("\n")}\n`);
  }
} finally {
  await stop();
  rmSync(outDirectory, { recursive: true, force: true });
}
