import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import { sweep } from "@todoke/core/sweeper/sweep";
import { operations } from "./operations.ts";

// Runs the sweeper once, on the resources that SST's variables name. `npm run sweep` sets them for
// the local system, and `sst shell` for a stage.

const MINUTES = 10;

const dryRun = process.argv.includes("--dry-run");
const end = Date.now() + MINUTES * MINUTE_MILLISECONDS;
const { run, stoppedNow } = await sweep(operations, () => end - Date.now(), {
  trigger: "operator",
  dryRun,
});

const lines: readonly (readonly [string, string | number])[] = [
  ["status", run.status],
  ["due", run.scanned],
  ["claimed", run.claimed],
  ["sent", run.sent],
  ["failed", run.failed],
  ["stopped in this run", run.parked],
  ["stopped now", stoppedNow],
  ["left for later", run.remaining],
  ["oldest left", `${run.oldest_pending_seconds} s`],
  ["took", `${run.duration_ms} ms`],
  ...(run.error === undefined ? [] : [["last error", run.error] as const]),
];
process.stdout.write(dryRun ? "Dry run: nothing was changed.\n" : "");
// A paused run has counted nothing.
for (const [name, value] of run.status === "paused" ? lines.slice(0, 1) : lines) {
  process.stdout.write(`  ${name.padEnd(20)}${value}\n`);
}
process.exitCode = run.status === "done" || run.status === "paused" ? 0 : 1;
