// The report that ends a run of `npm run prove`: one line for each guarantee and each assumption. A
// user can send it to us, so it names no account.
import { homedir } from "node:os";
import type { Account } from "./account.ts";
import { assumptions } from "./assumptions.ts";
import { guarantees } from "./guarantees.ts";
import { repository } from "./program.ts";
import type { Evidence } from "./scenario.ts";
import { type Judges, notTried, type Verdict } from "./verdict.ts";

/** The assumptions that a step of the command decides, and not the evidence. */
export const steps = {
  deploy: "AWS accepts every resource and policy",
  start: "the functions start",
  check: "todoke check passes",
  remove: "sst remove deletes the stage",
} as const;

/** What a run has found out so far. */
export interface Findings {
  readonly steps: Partial<Record<keyof typeof steps, Verdict>>;
  /** Undefined if the run has ended early. */
  readonly evidence?: Evidence | undefined;
  /** Why the run has ended early, the last lines of a program that failed, and errors of the stage. */
  readonly errors: readonly string[];
  /** Something was deployed, and its removal has not succeeded. */
  readonly mayExist: boolean;
}

export type Line = Verdict & { readonly name: string };

const ENDED_EARLY = notTried("the run has ended before this");

export function judgeAllLines(findings: Findings): Record<"guarantees" | "assumptions", Line[]> {
  const { evidence } = findings;
  const judgeLines = (judges: Judges) =>
    Object.entries(judges).map(([name, decide]) => {
      if (typeof decide === "string") return { name, ...notTried(decide) };
      return { name, ...(evidence ? decide(evidence) : ENDED_EARLY) };
    });
  const toStepLine = (key: keyof typeof steps) => ({
    name: steps[key],
    ...(findings.steps[key] ?? ENDED_EARLY),
  });
  return {
    guarantees: judgeLines(guarantees),
    assumptions: [
      toStepLine("deploy"),
      toStepLine("start"),
      toStepLine("check"),
      ...judgeLines(assumptions),
      toStepLine("remove"),
    ],
  };
}

export const hasFailure = (findings: Findings): boolean =>
  Object.values(judgeAllLines(findings)).some((lines) =>
    lines.some(({ result }) => result === "failed"),
  );

/** CloudWatch may have no values for these in time, also in a healthy account. */
const NEED_METRICS = [
  "conflicting transactions are retried",
  "the overview names a forged webhook",
  "SQS reports a delayed message",
];

/** The lines that every run must try, and that this one has not. */
export function listUntriedLines(findings: Findings): string[] {
  const judges: Judges = { ...guarantees, ...assumptions };
  return Object.values(judgeAllLines(findings))
    .flat()
    .filter(({ name, result }) => result === "not tried" && typeof judges[name] !== "string")
    .map(({ name }) => name)
    .filter((name) => !NEED_METRICS.includes(name));
}

/** @returns 0 if the proof is complete, 1 if a line has failed, and 2 if it is not complete */
export function chooseExitStatus(findings: Findings): 0 | 1 | 2 {
  if (hasFailure(findings)) return 1;
  return listUntriedLines(findings).length > 0 ? 2 : 0;
}

export interface Run {
  readonly account: Account;
  readonly version: string;
  readonly minutes: number;
}

export function toReport({ account, version, minutes }: Run, findings: Findings): string {
  const judged = judgeAllLines(findings);
  const allLines = [...judged.guarantees, ...judged.assumptions];
  const width = Math.max(...allLines.map(({ name }) => name.length));
  const formatTable = (lines: readonly Line[]) =>
    lines.map(({ result, name, detail }) => `${result.padEnd(11)}${name.padEnd(width)}  ${detail}`);
  const count = (wanted: Verdict["result"]) =>
    `${allLines.filter(({ result }) => result === wanted).length} ${wanted}`;
  const place = account.isAws
    ? `This run was on AWS, in ${account.region}.`
    : "This was a rehearsal on emulators, NOT on AWS. It confirms nothing about AWS.";
  const lines = [
    `Todoke ${version}, ${new Date().toISOString().slice(0, 10)}, ${minutes} min`,
    place,
    "",
    "Guarantees",
    ...formatTable(judged.guarantees),
    "",
    "Assumptions that only AWS can confirm",
    ...formatTable(judged.assumptions),
    "",
    ...findings.errors.flatMap((error) => [error, ""]),
    `${count("held")}, ${count("failed")}, ${count("not tried")}${account.isAws ? "" : " (not on AWS)"}`,
  ];
  return withoutNames(`${lines.join("\n")}\n`, account);
}

/** The errors of AWS and SST name the account, the user, and folders of this machine. */
export const withoutNames = (text: string, { id }: Pick<Account, "id">): string =>
  text
    .replaceAll(repository, ".")
    .replaceAll(homedir().length > 1 ? homedir() : "~", "~")
    .replace(/(:(?:assumed-role|federated-user|user|role)\/)[^\s"']+/g, "$1NAME")
    .replace(/\bo-[a-z\d]{10,32}\b/g, "ORGANIZATION")
    .replace(/(profile[ ,:="'`[]+)(\S+?)(?=["'`\]]*(\s|$))/gi, (match, before, name) =>
      name === process.env.AWS_PROFILE ? `${before}NAME` : match,
    )
    .replace(/\b(?:AKIA|ASIA|AROA|AIDA)[A-Z\d]{16,}\b/g, "KEY")
    // AWS can decode this to the account and the user.
    .replace(/(Encoded authorization failure message:) \S+/g, "$1 …")
    .replace(/\b(sst-(?:state|asset))-[a-z]+/g, "$1-…")
    .replaceAll(id, "ACCOUNT")
    .replace(/(?<!\d)\d{12}(?!\d)/g, "ACCOUNT");
