// The building blocks of `todoke check`. A check collects findings, and becomes one line of the
// report.
import { errorName, errorText } from "@todoke/core/base/errors";
import { asObject } from "@todoke/core/base/object";
import { printable } from "@todoke/core/base/text";
import type { Check } from "@todoke/operations/contract";

/** The results of the System page. `unknown`: it could not be checked, so the stage may be fine. */
export type Result = Check["result"];

export interface Finding {
  readonly result: Result;
  readonly message: string;
  /** What to do. */
  readonly remedy?: string | undefined;
}

/** A check may write `condition && finding`, so `false` and `undefined` are allowed and ignored. */
export type Findings = readonly (Finding | false | undefined)[];

/** One line of the report. */
export interface Checked extends Finding {
  /** The kind of check, such as `table` or `schedule`. */
  readonly id: string;
  /** What it was made on, such as `inbox` or `subscriber Mail`. */
  readonly subject?: string | undefined;
}

const createFindingFactory =
  (result: Result) =>
  (message: string, remedy?: string): Finding => ({ result, message, remedy });

export const ok = createFindingFactory("ok");
export const note = createFindingFactory("note");
export const warning = createFindingFactory("warning");
export const failure = createFindingFactory("failure");
export const unknown = createFindingFactory("unknown");

/** A deploy alone compares the configuration with SST's state, and would not see the difference. */
export const REDEPLOY =
  "Fix sst.config.ts, or undo a manual change with sst refresh and sst deploy.";

const WORST_FIRST: readonly Result[] = ["failure", "unknown", "warning", "note", "ok"];

/**
 * Runs one check. It never throws, so that one check does not affect the others.
 *
 * @param find lists its problems, and ends with the `ok` that is shown if there are none
 */
export async function runCheck(
  id: string,
  subject: string | undefined,
  find: () => Promise<Findings>,
): Promise<Checked> {
  const findings = (await catchAsFinding(find()))
    .filter((finding) => typeof finding === "object")
    .toSorted((a, b) => WORST_FIRST.indexOf(a.result) - WORST_FIRST.indexOf(b.result));
  const problems = findings.filter(({ result }) => result !== "ok");
  const shown = problems.length > 0 ? problems : findings;
  const join = (texts: readonly (string | undefined)[]) =>
    [...new Set(texts)].filter(Boolean).join(" ");
  return {
    id,
    subject,
    result: shown[0]?.result ?? "ok",
    message: join(shown.map(({ message }) => message)),
    remedy: join(shown.map(({ remedy }) => remedy)) || undefined,
  };
}

const catchAsFinding = (part: Promise<Findings>): Promise<Findings> =>
  part.catch((error: unknown) => [explainFailedCall(error)]);

/** The parts of one check. A failed call in one does not hide what the others have found. */
export const combineFindings = async (...parts: readonly Promise<Findings>[]): Promise<Findings> =>
  (await Promise.all(parts.map(catchAsFinding))).flat();

/** An error as part of a message: on one line, and with one full stop. */
export const toSentence = (error: string): string =>
  `${printable(error.replace(/\s+/g, " ").trim(), 400).replace(/\.$/, "")}.`;

export const isMissing = (error: unknown): boolean =>
  /NotFound|DoesNotExist|NonExistent/.test(errorName(error));

/** Explains a failed call of the command itself. */
export function explainFailedCall(error: unknown): Finding {
  const name = errorName(error);
  const { action = "A call" } = asObject(error);
  const text = toSentence(errorText(error));
  if (/^(AccessDenied|AuthorizationError)/.test(name)) {
    return unknown(`Your credentials do not allow ${action}.`, "Allow it: see docs/checking.md.");
  }
  if (/Token|UnrecognizedClient|Signature|Credentials/.test(name)) {
    return unknown(`AWS refused your credentials. ${text}`, "Log in again.");
  }
  if (isMissing(error)) return failure(`It does not exist. ${text}`, REDEPLOY);
  const cause = name === "AbortError" ? "AWS did not answer in time." : text;
  return unknown(`${action} failed. ${cause}`, "Run the command again.");
}
