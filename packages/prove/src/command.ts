// `npm run prove`: asks for confirmation, runs the proof on the user's AWS account, and prints its
// report.
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { errorText } from "@todoke/core/base/errors";
import { asObject } from "@todoke/core/base/object";
import { UsageError } from "@todoke/local/base/usage-error";
import { buildVersion } from "@todoke/local/build-version";
import type { Account } from "./account.ts";
import { addOpenStage, forgetStage, readOpenStages } from "./open-stages.ts";
import { appFolder, repository } from "./program.ts";
import { minutesSoFar, say } from "./progress.ts";
import { prove, type Signals } from "./proof.ts";
import { chooseExitStatus, toReport } from "./report.ts";
import { openSession } from "./session.ts";
import { refuseAmbiguousSettings, refuseShortKeys, refuseWindows } from "./settings.ts";

const usage = `Prove Todoke's guarantees on your AWS account. It deploys a small app to a new stage, causes
duplicates, errors and kills, counts the rows, and removes the stage.

  npm run prove            shows the account, the region, the time and the cost, and asks
  npm run prove -- --yes   does not ask

AWS_PROFILE and AWS_REGION choose the account and the region.
Exit status: 0 no line has failed, 1 a line has failed, 2 it did not start or finish, or could not
try a planned line, 130 interrupted.
`;

const print = (text: string): void => void process.stdout.write(`${text}\n`);

function describeRun({ id, caller, region, isAws }: Account, stage: string): string {
  return `This deploys the app todoke-proof, causes duplicates, errors and kills in it, and removes it.

  account  ${id}${isAws ? "" : " (not AWS: the endpoint is set, so this is a rehearsal)"}
  as       ${caller}
  region   ${region}
  stage    ${stage} (new)
  time     about 15 minutes, by our estimate, and up to 45 if events are stuck
  cost     less than 10 US cents, by our estimate

If this region has no SST app yet, SST also creates its two buckets and an ECR repository. These stay.
`;
}

async function isConfirmed(): Promise<boolean> {
  process.stdout.write("Go on? [y/N] ");
  // Not as a terminal, so that Ctrl-C ends the process as usual.
  for await (const line of createInterface({ input: process.stdin, terminal: false })) {
    process.stdin.destroy();
    return /^y(es)?$/i.test(line.normalize("NFKC").trim());
  }
  print("\nThere is no input. To run without the question: npm run prove -- --yes");
  return false;
}

function listenForSignals(): Signals {
  const [stop, leave] = [new AbortController(), new AbortController()];
  let hadCtrlC = false;
  process.on("SIGINT", () => {
    say(hadCtrlC ? "Leaving" : "Stopping. The stage is removed first. Ctrl-C again leaves it");
    if (hadCtrlC) leave.abort();
    hadCtrlC = true;
    stop.abort();
  });
  // A closed terminal sends several of these, so they never end the removal.
  for (const signal of ["SIGTERM", "SIGHUP"]) process.on(signal, () => stop.abort());
  return { stop: stop.signal, leave: leave.signal };
}

/** @returns the exit status */
async function main(): Promise<number> {
  const options = { yes: { type: "boolean" }, help: { type: "boolean", short: "h" } } as const;
  const { yes, help } = parseArgs({ options }).values;
  if (help) {
    process.stdout.write(usage);
    return 0;
  }
  for (const earlierRemovalCommand of readOpenStages())
    print(`An earlier run may have left its stage. To remove it:\n\n  ${earlierRemovalCommand}\n`);
  refuseWindows(process.platform);
  refuseAmbiguousSettings(process.env, appFolder);
  refuseShortKeys(process.env, Date.now());
  const session = await openSession();
  const { account } = session;
  const stage = `p${randomBytes(4).toString("hex")}`;
  print(describeRun(account, stage));
  if (!yes && !(await isConfirmed())) {
    print('The answer was not "y". Nothing was created.');
    return 2;
  }

  const version = buildVersion(repository);
  const removalCommand = addOpenStage(account, stage);
  const signals = listenForSignals();
  print(`If this process is killed, remove the stage with:\n\n  ${removalCommand}\n`);
  const findings = await prove(session, stage, signals);
  // This warning is set up before the report is built, so that an error in the report cannot hide
  // it.
  const warning = `The stage ${stage} may still exist, and cost money. Remove it with:\n\n  ${removalCommand}`;
  if (findings.mayExist) process.once("exit", () => print(`\n${warning}`));
  else forgetStage(stage);

  const report = toReport({ account, version, minutes: minutesSoFar() }, findings);
  print(`\n${report}`);
  const file = join(repository, `proof-${stage}.txt`);
  writeFileSync(file, report);
  print(
    `The report is in ${relative(process.cwd(), file)}. It has no account id, so please attach it to a new GitHub issue in this repository.`,
  );
  if (signals.stop.aborted && findings.evidence === undefined) return 130;
  return chooseExitStatus(findings);
}

// The terminal or a pipe may be gone. A removal must go on without output.
process.stdout.on("error", () => {});
try {
  process.exitCode = await main();
} catch (error) {
  const { code, message } = asObject(error);
  const help = String(code).startsWith("ERR_PARSE_ARGS") ? ". See npm run prove -- --help" : "";
  const isBeforeRun = error instanceof UsageError || help !== "";
  const text = isBeforeRun ? `${message}${help}\nNothing was created.` : errorText(error);
  process.stderr.write(`${text}\n`);
  process.exitCode = 2;
}
