import { build } from "esbuild";
import { expect, test } from "vitest";

test("a webhook's bundle has no database client", { timeout: 60_000 }, async () => {
  const { metafile } = await build({
    stdin: { contents: 'export { webhook } from "./send.ts";', resolveDir: import.meta.dirname },
    bundle: true,
    platform: "node",
    format: "esm",
    write: false,
    metafile: true,
  });
  // All that is imported, also what the bundler then drops: an app without a bundler loads it.
  const files = Object.keys(metafile.inputs);
  expect(files.filter((file) => file.includes("/client-sqs/"))).not.toEqual([]);
  const clients =
    /node_modules\/(@aws-sdk\/\w+-dynamodb|electrodb|pg|postgres|kysely|drizzle-orm|@prisma|@electric-sql)\//;
  expect(files.filter((file) => clients.test(file))).toEqual([]);
});
