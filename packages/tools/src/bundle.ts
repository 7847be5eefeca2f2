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
  const entries = {
    consumer: resolve("@todoke/functions/consumer"),
    sweeper: resolve("@todoke/lambda/sweeper"),
    subscriber: resolve("@todoke/functions/subscriber"),
    api: resolve("@todoke/lambda/api"),
    slack: resolve("@todoke/functions/slack"),
    server: resolve("@todoke/functions/server"),
  };
  const bundles = await bundleHandlers(entries, { outDirectory });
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
