// `npm test`, `npm run test:all` and `npm run test:quick`. The last line is "N passed, N failed".
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { messageOf } from "@todoke/local/base/usage-error";
import { type PartName, parts, root } from "./parts.ts";
import { planTestRuns, type Run } from "./plan.ts";
import type { Totals } from "./totals.ts";

const stop = new AbortController();
let isInterrupted = false;
// Ctrl-C also reaches Vitest. The other signals reach only this process.
process.on("SIGINT", () => {
  isInterrupted = true;
});
for (const signal of ["SIGTERM", "SIGHUP"]) process.on(signal, () => stop.abort());

/** @returns nothing if Vitest succeeded without our reporter, as with `--reporter json` */
async function runVitest({ args, usesPglite }: Run, isBrief: boolean): Promise<Totals | undefined> {
  const folder = mkdtempSync(join(tmpdir(), "todoke-totals-"));
  const file = join(folder, "totals.json");
  const child = spawn(process.execPath, ["node_modules/vitest/vitest.mjs", "run", ...args], {
    cwd: root,
    stdio: "inherit",
    env: {
      ...process.env,
      TEST_TOTALS_FILE: file,
      TEST_OUTPUT: isBrief ? "brief" : "full",
      ...(usesPglite && { TODOKE_TEST_POSTGRES: "pglite" }),
    },
  });
  stop.signal.addEventListener("abort", () => child.kill());
  const [status] = await once(child, "exit");
  const totals: Totals | undefined = existsSync(file)
    ? JSON.parse(readFileSync(file, "utf8"))
    : undefined;
  rmSync(folder, { recursive: true });

  if (isInterrupted) process.exit(130);
  if (stop.signal.aborted) process.exit(143);
  if (totals?.passed === 0 && totals.failures.length === 0) {
    console.log("No test ran. Check the path, and the title after -t.");
  }
  if (status === 0 || totals?.failures.length) return totals;
  // Vitest can fail outside every test, as when a setup throws. The last line must show that too.
  return { passed: 0, skipped: 0, ...totals, failures: ["Vitest, outside the tests. See above."] };
}

function printSummary(results: readonly Totals[], leftOut: readonly PartName[]): void {
  const sum = (key: "passed" | "skipped") =>
    results.reduce((total, result) => total + result[key], 0);
  const failures = results.flatMap((result) => result.failures);
  console.log();
  if (leftOut.length > 0) {
    console.log("Left out:");
    for (const name of leftOut) console.log(`  ${name.padEnd(12)}${parts[name].content}`);
    console.log("`npm run test:all` runs everything, and `npm test -- --part NAME` one part.\n");
  }
  if (sum("skipped") > 0) {
    console.log(
      `Skipped: ${sum("skipped")}. They need a tool such as a Postgres server, or do not match -t.`,
    );
  }
  // A log that is cut keeps its end, so the failures are named there.
  for (const failure of failures) console.log(`Failed: ${failure}`);
  console.log(`${sum("passed")} passed, ${failures.length} failed`);
}

try {
  const args = process.argv.slice(2);
  const { runs, leftOut, isBrief } = planTestRuns(args);
  // With `--help`, Vitest's parser has already printed its help while it read the arguments.
  if (args.includes("--help") || args.includes("-h")) process.exit(0);
  if (runs.length === 0) throw new Error("No test file of these parts has that path.");
  const results: Totals[] = [];
  for (const run of runs) {
    const totals = await runVitest(run, isBrief);
    if (totals) results.push(totals);
  }
  if (results.length > 0) printSummary(results, leftOut);
  process.exitCode = results.some(({ failures }) => failures.length > 0) ? 1 : 0;
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 2;
}
