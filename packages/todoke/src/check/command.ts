import { parseArgs } from "node:util";
import { UsageError } from "@todoke/local/base/usage-error";
import { createClients } from "./clients.ts";
import { checkComponent } from "./component.ts";
import type { Checked, Result } from "./finding.ts";
import { type Answers, compareWithPublished } from "./handlers.ts";
import { findStage, type Stage } from "./stage.ts";

const usage = `Check that a deployed stage works: its functions, settings, subscriptions and dashboard.
It writes no business row and publishes nothing. Run it in the app's folder, with your AWS credentials.

  todoke check --stage production
  todoke check --stage local   the system that todoke start is running

  --json        print one JSON object instead of lines
  --state DIR   with --stage local: its state folder (default: .todoke/state)

Exit status: 0 no failure, 1 a failure, 2 something could not be checked.
The permissions that it needs are in docs/checking.md.
`;

export interface Report {
  readonly stage: string;
  readonly result: keyof typeof STATUS;
  readonly checks: readonly (Checked & { readonly component: string })[];
}

const STATUS = { ok: 0, failure: 1, unknown: 2 } as const;

/** `todoke check`. @returns the exit status */
export async function checkCommand(args: readonly string[]): Promise<number> {
  const { stage, json, state, help } = parseArgs({
    args: [...args],
    options: {
      stage: { type: "string" },
      json: { type: "boolean" },
      state: { type: "string", default: ".todoke/state" },
      help: { type: "boolean", short: "h" },
    },
  }).values;
  if (help) {
    process.stdout.write(usage);
    return 0;
  }
  if (!stage) throw new UsageError("The stage is missing. Add it, for example: --stage production");
  const report = await checkStage(stage, findStage(stage, state));
  process.stdout.write(json ? `${JSON.stringify(report, undefined, 2)}\n` : toText(report));
  return STATUS[report.result];
}

export async function checkStage(stage: string, { components, variables }: Stage): Promise<Report> {
  const results: { name: string; checks: Checked[]; answers: Answers }[] = [];
  // One at a time, because of Lambda's limit on calls.
  for (const component of components) {
    // Not `AWS_REGION`: in `sst shell`, that of the user's shell wins over the app's.
    const region = component.topic.split(":")[3] ?? "";
    const { localLambda } = component;
    const lambdaEndpoint =
      localLambda === undefined ? {} : { AWS_ENDPOINT_URL_LAMBDA: localLambda };
    const clients = createClients({ ...variables, ...lambdaEndpoint }, region);
    const outcome = await checkComponent(component, clients).finally(clients.destroy);
    results.push({ name: component.name, ...outcome });
  }
  const answers = results.map((entry) => entry.answers);
  const checks: Report["checks"][number][] = [];
  for (const entry of results) {
    const componentChecks = [
      ...entry.checks,
      ...(await compareWithPublished(entry.answers, answers)),
    ];
    checks.push(...componentChecks.map((check) => ({ component: entry.name, ...check })));
  }
  const hasResult = (result: Result) => checks.some((check) => check.result === result);
  return { stage, result: (["failure", "unknown"] as const).find(hasResult) ?? "ok", checks };
}

function toText({ stage, result, checks }: Report): string {
  const names = checks.map(({ component, id, subject }) =>
    [component, id, subject && `(${subject})`].filter(Boolean).join(" "),
  );
  const width = Math.max(...names.map(({ length }) => length));
  const lines = checks.map(({ result, message, remedy }, index) => {
    const text = remedy === undefined ? message : `${message} What to do: ${remedy}`;
    return `${result.padEnd(9)}${names[index]?.padEnd(width)}  ${text}`;
  });
  const counts = (["ok", "note", "warning", "unknown", "failure"] as const)
    .map((name) => [checks.filter((check) => check.result === name).length, name] as const)
    .filter(([count]) => count > 0)
    .map(([count, name]) => `${name}: ${count}`);
  const verdict = { ok: "passed", failure: "failed", unknown: "could not be checked completely" };
  return `${lines.join("\n")}\n\nThe stage ${stage} ${verdict[result]} (${counts.join(", ")}).\n`;
}
