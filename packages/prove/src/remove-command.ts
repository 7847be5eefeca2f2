// Removes a stage that a run of `npm run prove` has left. That run prints the command that starts
// this file.
import { errorText } from "@todoke/core/base/errors";
import { UsageError } from "@todoke/local/base/usage-error";
import { serveCredentials } from "./credential-server.ts";
import { forgetStage, readStageAccountId } from "./open-stages.ts";
import { appFolder, createRunner, describeFailure, SST } from "./program.ts";
import { say } from "./progress.ts";
import { removeStage } from "./removal.ts";
import { openSession } from "./session.ts";
import { refuseAmbiguousSettings } from "./settings.ts";

/** @returns the exit status */
async function main(stage: string): Promise<number> {
  const accountId = readStageAccountId(stage);
  refuseAmbiguousSettings(process.env, appFolder);
  const session = await openSession();
  if (session.account.id !== accountId) {
    throw new UsageError(
      `The stage ${stage} is in the account ${accountId}, and these credentials are for ${session.account.id}. Sign in to the first, and run this again.`,
    );
  }
  await using server = await serveCredentials(session, process.env);
  const runProgram = createRunner(server.variables);
  const leave = new AbortController();
  process.on("SIGINT", () => leave.abort());
  // A run that was killed in its deploy has left a lock.
  await runProgram(SST, ["unlock", "--stage", stage], leave.signal);
  // This command has deployed nothing, so SST's "Stage not found" counts as `not-found`.
  const removal = await removeStage(runProgram, stage, leave.signal, { hasCreated: false });
  switch (removal.kind) {
    case "interrupted":
      return 130;
    case "failed":
      say(describeFailure("sst remove", removal.ended));
      return 1;
    case "not-found":
      say(`SST has no state of ${stage}. Look for resources with the tag sst:stage=${stage}`);
      break;
    case "removed":
      say(`The stage ${stage} is removed`);
  }
  forgetStage(stage);
  return 0;
}

// The terminal or a pipe may be gone. A removal must go on without output.
process.stdout.on("error", () => {});
try {
  process.exitCode = await main(process.argv[2] ?? "");
} catch (error) {
  process.stderr.write(`${error instanceof UsageError ? error.message : errorText(error)}\n`);
  process.exitCode = 2;
}
