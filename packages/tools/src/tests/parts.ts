// Which command runs which test file. Nothing else selects tests.
import { globSync } from "node:fs";
import { matchesGlob, resolve } from "node:path";

export const root = resolve(import.meta.dirname, "../../../..");

export interface Part {
  /** For the list of what a run left out. */
  readonly content: string;
  /** Patterns in `packages/`. If several parts match a file, it belongs to the last of them. */
  readonly files: readonly string[];
  /** Files of other parts that it runs a second time. */
  readonly repeats?: readonly string[];
  /** Without this, its tests use an installed Postgres server if there is one. */
  readonly usesPglite?: true;
}

export const parts = {
  // `npm run test:mutations` runs these for each mutation, so they must stay fast.
  quick: {
    content: "unit tests, and core and the API on local engines",
    files: ["**"],
    usesPglite: true,
  },
  system: {
    content: "real processes that are killed, and embedded Postgres",
    files: [
      "{lab,local,orders,postgres}/test/**",
      "core/test/consumer/electrodb.test.ts",
      "core/test/consumer/expiry.test.ts",
    ],
    usesPglite: true,
  },
  // A file belongs here if it downloads something, or if `npm test` has no time for it.
  long: {
    content: "slow API tests, large inputs, many kills, `npm start`, and each client on PGlite",
    files: [
      "api/test/backlog.test.ts",
      "api/test/chain.test.ts",
      "api/test/consumer.test.ts",
      "api/test/counts.test.ts",
      "api/test/dead-letter-fifo.test.ts",
      "api/test/dead-letter-import.test.ts",
      "api/test/dead-letter-kills.test.ts",
      "api/test/erasing-long.test.ts",
      "api/test/erasing.test.ts",
      "api/test/ignored.test.ts",
      "api/test/job-preview.test.ts",
      "api/test/jobs.test.ts",
      "api/test/judge-done.test.ts",
      "api/test/judge-webhooks.test.ts",
      "api/test/missed-model.test.ts",
      "api/test/missed.test.ts",
      "api/test/moves.test.ts",
      "api/test/overview.test.ts",
      "api/test/progress.test.ts",
      "api/test/replay-kills.test.ts",
      "api/test/replay.test.ts",
      "api/test/retry-snapshot.test.ts",
      "api/test/retrying.test.ts",
      "api/test/runbook.test.ts",
      "api/test/search-order.test.ts",
      "api/test/search.test.ts",
      "api/test/type-figures.test.ts",
      "api/test/viewers.test.ts",
      "api/test/wrappers.test.ts",
      "core/test/consumer/large.test.ts",
      "core/test/sweeper/kills.test.ts",
      "functions/test/alerts.test.ts",
      "functions/test/cached-connection.test.ts",
      "functions/test/changes.test.ts",
      "functions/test/retries.test.ts",
      "functions/test/subscriber-changes.test.ts",
      "functions/test/subscriber-names.test.ts",
      "functions/test/telemetry.test.ts",
      "functions/test/webhook-recipes.test.ts",
      "local/test/engines/external.test.ts",
      "local/test/system/chains.test.ts",
      "local/test/system/merged-total.test.ts",
      "local/test/system/once-waiting.test.ts",
      "local/test/system/once.test.ts",
      "local/test/system/progress.test.ts",
      "local/test/system/reload.test.ts",
      "local/test/system/retries.test.ts",
      "local/test/system/sandbox.test.ts",
      "local/test/system/start-and-stop.test.ts",
      "local/test/system/types.test.ts",
      "orders/test/getting-started.test.ts",
      "orders/test/stock.test.ts",
      "postgres/test/pglite.test.ts",
      "prove/src/report.test.ts",
      "tools/test/reference/optional-inputs.test.ts",
    ],
    usesPglite: true,
  },
  lab: {
    content: "the explorer's search for faults, the soak test and the benchmarks",
    files: [
      "lab/test/bench.test.ts",
      "lab/test/commands.test.ts",
      "lab/test/costs.test.ts",
      "lab/test/end-of-batch.test.ts",
      "lab/test/interruptions.test.ts",
      "lab/test/merging.test.ts",
      "lab/test/store.test.ts",
    ],
  },
  postgres: {
    content: "the Postgres tests on an installed server and PgBouncer",
    files: [
      "lab/test/postgres-kills.test.ts",
      "postgres/test/batch-independence.test.ts",
      "postgres/test/clients.test.ts",
      "postgres/test/commits-clients.test.ts",
      "postgres/test/drivers.test.ts",
      "postgres/test/knex-typeorm-sequelize.test.ts",
      "postgres/test/large.test.ts",
      "postgres/test/mark-applied.test.ts",
      "postgres/test/missed.test.ts",
      "postgres/test/model/merging.test.ts",
      "postgres/test/notifications.test.ts",
      "postgres/test/overview.test.ts",
      "postgres/test/prisma-8.test.ts",
      "postgres/test/procedures.test.ts",
      "postgres/test/recover.test.ts",
      "postgres/test/subscriber-model/model.test.ts",
      "postgres/test/try-consumer.test.ts",
    ],
    // `npm test` runs these on PGlite, because it has a test for each guarantee.
    repeats: [
      "postgres/test/commits.test.ts",
      "postgres/test/model/model.test.ts",
      "postgres/test/recorder.test.ts",
    ],
  },
  browser: { content: "the dashboard in Chromium", files: ["dashboard/test/**"] },
  deploy: {
    content: "installs of the package, `sst deploy`, `sst dev` and `npx todoke`",
    files: ["todoke/test/**"],
  },
  released: {
    content: "the programs and data of released versions",
    files: ["todoke/test/released/**"],
  },
  // GitHub runs this as a job of its own. On one small machine, `.ci/run` has no time for it.
  rehearsals: {
    content: "`npm run prove`, the manual's procedures, the oldest SST, and rare setups",
    files: [
      "todoke/test/first-deploy.test.ts",
      "todoke/test/global-transform.test.ts",
      "todoke/test/install-beside.test.ts",
      "todoke/test/oldest-sst.test.ts",
      "todoke/test/procedures.test.ts",
      "todoke/test/prove-bugs.test.ts",
      "todoke/test/prove.test.ts",
      "todoke/test/settings.test.ts",
      "todoke/test/upgrade-settings.test.ts",
      "todoke/test/upgrade-wiring.test.ts",
      "todoke/test/wiring.test.ts",
    ],
  },
} satisfies Record<string, Part>;

export type PartName = keyof typeof parts;

// Object.keys() forgets the type of the keys.
export const partNames = Object.keys(parts) as PartName[];

/** The parts of `npm test`. They download nothing, and need no browser and no Postgres server. */
export const defaultParts: readonly PartName[] = ["quick", "system"];

export const partOf = (name: PartName): Part => parts[name];

/** All test files, by their path from the root. A frozen app runs its own tests. */
export const testFiles = (): string[] =>
  globSync("packages/*/{src,test}/**/*.test.*", { cwd: root, exclude: ["**/frozen"] })
    .map((file) => file.replaceAll("\\", "/"))
    .sort();

export function filesOf(name: PartName): string[] {
  const matches = (file: string, patterns: readonly string[] = []) =>
    patterns.some((pattern) => matchesGlob(file, `packages/${pattern}`));
  const ownerOf = (file: string) => partNames.findLast((part) => matches(file, partOf(part).files));
  return testFiles().filter(
    (file) => ownerOf(file) === name || matches(file, partOf(name).repeats),
  );
}
