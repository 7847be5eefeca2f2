// The boundary of ADR 3.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "@todoke/testing/root";
import { build } from "esbuild";
import { expect, test } from "vitest";

/** Each request to DynamoDB names its table in one of these ways. */
const ANY_REQUEST = /\b(TableName|RequestItems)\b|[eE]xecute(Statement|Transaction)(Command)?\(/;

/** One of Todoke's tables, its key or its index, or one of the tools with which core builds requests. */
const OWN_TABLE = [
  /TableName: [^,\n]*(ProcessedEvents|[iI]nbox|INBOX|\b[oO]ps\b|[dD]eadLetters)/,
  /(UPDATE|FROM|INTO) "[^"]*(ProcessedEvents|inbox)/,
  /\b(event_id|kind): \{\s*S\b|\bKey: \{\s*(event_id|kind)\b/,
  /IndexName: "(pending|timeline|failing|by_\w+)"/,
  /\b(batchGet|getItems|getReceipts|queryAll)\(/,
  /core\/(inbox[/-]entity|ops\/(store|entities)|dynamodb\/(requests|expressions))"/,
  /import \{[^}]*\b(kinds|flags|\w+Entity)\b[^}]*\} from "@todoke\/core\//,
];

const EXCEPTIONS = {
  "functions/src/slack/pace.ts": "a subscriber's own item, which is no event",
  "local/src/lambda/claims.ts": "stands in for the time that passes on AWS",
  "local/src/system/ledger.ts": "checks the result of a run, independently of core",
  "postgres/src/notification-cleaner.ts": "runs in the consumer",
  "postgres/src/recorder.ts": "runs in the consumer",
  "todoke/src/sst/todoke.ts": "the item that a deploy writes",
  "todoke/src/try/test-tables.ts": "only creates a table for a test",
};

/** The files and folders whose requests are not for an item of Todoke. */
const OTHER_REQUESTS = {
  "lambda/src/reach.ts": "the probes of `todoke check`",
  "local/src/engines/": "stands in for DynamoDB",
  "local/src/faults/": "stands in for DynamoDB",
  "local/src/lambda/table-names.ts": "looks at the app's requests",
  "local/src/system/reset.ts": "deletes whole tables",
  "local/src/system/subscriber-faults.ts": "looks at a subscriber's requests",
  "operations/src/lookup/event-detail.ts": "business rows",
  "operations/src/lookup/search.ts": "business rows",
  "orders/": "business rows",
  "prove/src/app/": "business rows",
  "prove/src/scenario.ts": "the dimension of a metric",
  "prove/src/stage.ts": "business rows",
  "todoke/src/check/tables.ts": "the settings of a table",
  "todoke/src/recover/missing.ts": "the settings of a table",
  "todoke/src/try/": "the tables of an app's test",
};

const cwd = join(root, "packages");
const sources = globSync("*/src/**/*.ts", { cwd })
  .map((file) => file.replaceAll("\\", "/"))
  .filter((file) => !/^(core|lab|testing)\/|\.test\.ts$/.test(file))
  .toSorted();
const findFiles = (patterns: readonly RegExp[]) =>
  sources.filter((file) => {
    const text = readFileSync(join(cwd, file), "utf8");
    return patterns.some((pattern) => pattern.test(text));
  });

const ADVICE = "add a function to a module of core: see packages/core/storage.md";

test("only core builds requests for Todoke's tables", () => {
  expect(findFiles(OWN_TABLE), ADVICE).toEqual(Object.keys(EXCEPTIONS));
});

// A table's name can also be in a variable, which the test above cannot see.
test("each other file with a request to DynamoDB is listed", () => {
  const listed = Object.keys({ ...EXCEPTIONS, ...OTHER_REQUESTS });
  const others = findFiles([ANY_REQUEST]).filter(
    (file) => !listed.some((path) => file.startsWith(path)),
  );
  expect(others, ADVICE).toEqual([]);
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
