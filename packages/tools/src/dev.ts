// `npm run dev`: runs `sst dev` for this repository, and adds advice if it fails for lack of AWS
// credentials.
import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { runChild } from "@todoke/local/commands/child";

/** The errors of Go's AWS SDK for missing, expired and unknown credentials. */
const NO_CREDENTIALS =
  /credentials|shared config profile|ExpiredToken|InvalidClientTokenId|UnrecognizedClient/;

/** SST needs the terminal for itself, so this reads its log and not its output. */
function readSstError(startedAt: number): string {
  const log = process.env.SST_LOG || ".sst/log/sst.log";
  const changedAt = statSync(log, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (changedAt < startedAt) return "";
  return /"exited with error".*/.exec(readFileSync(log, "utf8"))?.[0] ?? "";
}

process.chdir(resolve(import.meta.dirname, "../../.."));
const startedAt = Date.now();
const args = ["node_modules/sst/bin/sst.mjs", "dev", ...process.argv.slice(2)];
process.exitCode = await runChild(process.execPath, args, process.env, []);
if (process.exitCode !== 0 && NO_CREDENTIALS.test(readSstError(startedAt))) {
  process.stderr.write(
    "\nnpm run dev needs valid AWS credentials. See docs/live-development.md.\nTo run the app without AWS, use: npm start\n",
  );
}
