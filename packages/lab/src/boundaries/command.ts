import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { UsageError } from "@todoke/local/base/usage-error";
import { NoEngineError, resolveDynamoDb } from "@todoke/local/engines/dynamodb";
import { formatColumns, parseChoice, readFlags, runInNewFolder } from "../cli.ts";
import { ARTICLE, cases } from "./cases.ts";
import { startDynamoDbBackend } from "./dynamodb.ts";
import { type Backend, type Case, type CaseRecord, playCase } from "./run.ts";
import { createSqliteBackend } from "./sqlite.ts";

const usage = `Kills a worker in seven cases, delivers the same input again, and compares the rows with the
expected ones. Runs on SQLite and on dynoxide.

  npm run lab -- boundaries

  --store NAME    only sqlite, dynoxide, or dynamodb-local if you have installed it
  --case NAME     only the cases whose name starts with NAME, such as D
  --output DIR    a new folder for results.json and the databases
  --help          print this text

Exit status: 0 as expected, 1 a result differs, 2 nothing was run, 130 after Ctrl-C.
`;

export const STORES = ["sqlite", "dynoxide"] as const;
const ALL_STORES = [...STORES, "dynamodb-local"] as const;
export type StoreName = (typeof ALL_STORES)[number];

/** The results on one database engine. */
export interface StoreRecord {
  readonly store: string;
  readonly cases: readonly CaseRecord[];
  /** One sentence for each unexpected result. */
  readonly differences: readonly string[];
}

export async function runBoundariesCommand(args: readonly string[]): Promise<number> {
  const flags = readFlags("lab -- boundaries", usage, args, {
    store: { type: "string" },
    case: { type: "string", default: "" },
    output: { type: "string" },
  });
  const stores =
    flags.store === undefined ? STORES : [parseChoice("--store", flags.store, ALL_STORES)];
  const chosen = cases.filter(({ name }) => name.startsWith(flags.case));
  if (chosen.length === 0) {
    const names = cases.map(({ name }) => name).join(", ");
    throw new UsageError(`There is no case "${flags.case}". Choose one of: ${names}`);
  }
  return runInNewFolder(flags.output, async (folder) => {
    const records = await runCases(chosen, stores, folder);
    return records.some(({ differences }) => differences.length > 0) ? 1 : 0;
  });
}

/** Runs the cases on each engine, prints a table for each, and writes results.json. */
export async function runCases(
  chosen: readonly Case[],
  stores: readonly StoreName[],
  folder: string,
): Promise<readonly StoreRecord[]> {
  const records: StoreRecord[] = [];
  for (const store of stores) {
    const directory = join(folder, store);
    mkdirSync(directory);
    const backend = await startBackend(store, directory).catch((error: unknown) => {
      // A missing engine is an error only if the user asked for it.
      if (stores.length === 1 || !(error instanceof NoEngineError)) throw error;
      process.stderr.write(`Skipping ${store}: it is not installed.\n`);
    });
    if (backend === undefined) continue;
    const caseRecords: CaseRecord[] = [];
    try {
      for (const experiment of chosen)
        caseRecords.push(await playCase(experiment, backend, directory));
    } finally {
      await backend.stop();
    }
    const differences = chosen.flatMap((experiment, index) =>
      describeDifferences(experiment, caseRecords[index]),
    );
    records.push({ store, cases: caseRecords, differences });
    process.stdout.write(`${store}\n${formatTable(chosen, caseRecords)}\n`);
    for (const line of differences) process.stderr.write(`Not as expected: ${store}, ${line}\n`);
  }
  writeFileSync(
    join(folder, "results.json"),
    `${JSON.stringify({ article: ARTICLE, stores: records }, undefined, 2)}\n`,
  );
  return records;
}

/** The repository's cache, independent of the working directory. */
const cacheDirectory = resolve(import.meta.dirname, "../../../../.todoke/engines");

async function startBackend(store: StoreName, directory: string): Promise<Backend> {
  if (store === "sqlite") return createSqliteBackend(directory);
  return startDynamoDbBackend(await resolveDynamoDb({ engine: store, cacheDirectory }), directory);
}

function describeDifferences(
  { name, expected, ends }: Case,
  record: CaseRecord | undefined,
): string[] {
  const pairs = [
    ["counts", JSON.stringify(expected), JSON.stringify(record?.counts)],
    ["workers", ends.join(", "), record?.ends.join(", ")],
  ];
  return pairs.flatMap(([subject, wanted, actual]) =>
    wanted === actual ? [] : `${name}: ${subject} are ${actual}, not ${wanted}`,
  );
}

/**
 * How one count changed during a case, such as `0 → 1 → 1`.
 *
 * @param figure 0 for the rows of `processed`, 1 for the sum of `effects`, and 2 for the lines
 * written outside the database
 */
export const formatCountChanges = ({ counts }: CaseRecord, figure: 0 | 1 | 2): string =>
  counts.map((snapshot) => snapshot[figure]).join(" → ");

/** The Japanese titles are the last column, because their width depends on the terminal. */
const formatTable = (chosen: readonly Case[], records: readonly CaseRecord[]): string =>
  formatColumns([
    ["case", "processed", "effects", "outside", "方式と中断条件"],
    ...records.map((record, index) => [
      record.name,
      ...([0, 1, 2] as const).map((figure) => formatCountChanges(record, figure)),
      chosen[index]?.title.ja ?? "",
    ]),
  ]);
