// The boundary of ADR 3.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "@todoke/testing/root";
import { build } from "esbuild";
import { expect, test } from "vitest";

/** A request to an inbox must name its table, its key or one of its indexes. */
const BY_HAND = [
  /TableName: [^,\n]*(ProcessedEvents|inbox)/i,
  /\b(readItems|batchGet)\([^)]*(ProcessedEvents|inbox)/i,
  /(UPDATE|FROM|INTO) "[^"]*(ProcessedEvents|inbox)/,
  /\bevent_id: \{\s*S\b|\bKey: \{\s*event_id\b/,
  /IndexName: "(pending|timeline)"/,
  /\b(getItems|getReceipts)\(/,
  /core\/inbox[/-](entity|requests)"/,
];

const EXCEPTIONS = {
  "functions/src/slack/pace.ts": "a subscriber's own item, which is no event",
  "local/src/lambda/claims.ts": "stands in for the time that passes on AWS",
  "local/src/system/ledger.ts": "checks the result of a run, independently of core",
  "postgres/src/old-notifications.ts": "runs in the consumer",
  "postgres/src/recorder.ts": "runs in the consumer",
  "todoke/src/try/test-tables.ts": "only creates a table for a test",
};

test("outside core, no request to an inbox is written by hand", () => {
  const cwd = join(root, "packages");
  const files = globSync("*/src/**/*.ts", { cwd })
    .map((file) => file.replaceAll("\\", "/"))
    .filter((file) => !/^(core|lab|testing)\/|\.test\.ts$/.test(file));
  const found = files.filter((file) => {
    // Core's own option is `tableName`, and any package may pass that.
    const text = readFileSync(join(cwd, file), "utf8").replaceAll("tableName:", "");
    return BY_HAND.some((pattern) => pattern.test(text));
  });
  expect(found.toSorted(), "add a function to core/src/inbox").toEqual(Object.keys(EXCEPTIONS));
});

test("a consumer and a subscriber do not load ElectroDB", { timeout: 60_000 }, async () => {
  const { metafile } = await build({
    absWorkingDir: join(root, "packages/todoke/src"),
    entryPoints: ["index.ts", "subscriber.ts", "postgres.ts"],
    outdir: "unused",
    bundle: true,
    external: ["@aws-sdk/*", "sst"],
    platform: "node",
    format: "esm",
    write: false,
    metafile: true,
  });
  const files = Object.keys(metafile.inputs);
  expect(files).toContain("../../core/src/publishing/marks.ts");
  expect(files.filter((file) => file.includes("/electrodb/"))).toEqual([]);
});
