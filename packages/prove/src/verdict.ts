// Helpers for the judges of `npm run prove`. A judge reads the evidence of a run, and gives the
// verdict of one line of the report: held, failed or not tried.
import type { Fault } from "./app/payload.ts";
import { listEventsWithFault, type PlannedEvent } from "./plan.ts";
import type { Evidence } from "./scenario.ts";
import type { Answer } from "./stage.ts";

export interface Verdict {
  readonly result: "held" | "failed" | "not tried";
  readonly detail: string;
}

/**
 * The judges, by the name of their line. A string instead of a judge says why the proof never tries
 * that line.
 */
export type Judges = Readonly<Record<string, string | ((evidence: Evidence) => Verdict)>>;

export const held = (detail: string): Verdict => ({ result: "held", detail });
export const failed = (detail: string): Verdict => ({ result: "failed", detail });
export const notTried = (detail: string): Verdict => ({ result: "not tried", detail });

type Finding = string | false | undefined;

/**
 * A violation counts whether or not the planned fault has happened.
 *
 * @param findings.untried what did not happen, and is needed to try the line
 */
export function decideVerdict(findings: {
  readonly violations: readonly Finding[];
  readonly untried?: readonly Finding[];
  readonly held: string;
}): Verdict {
  const violations = findings.violations.filter(Boolean);
  if (violations.length > 0) return failed(violations.join("; "));
  const untried = findings.untried?.filter(Boolean) ?? [];
  return untried.length > 0 ? notTried(untried.join("; ")) : held(findings.held);
}

/** Such as "written twice: a, b, c and 4 more". Undefined if there is none. */
export function formatFinding(
  label: string,
  subjects: readonly ({ id: string } | string)[],
): Finding {
  const ids = [
    ...new Set(subjects.map((subject) => (typeof subject === "string" ? subject : subject.id))),
  ];
  const suffix = ids.length > 3 ? ` and ${ids.length - 3} more` : "";
  return ids.length > 0 ? `${label}: ${ids.slice(0, 3).join(", ")}${suffix}` : undefined;
}

/** The events that were planned with one of these faults, and whose fault has really happened. */
export const listEventsStruckBy = (
  { end }: Evidence,
  ...faults: readonly Fault[]
): PlannedEvent[] => listEventsWithFault(...faults).filter(({ id }) => end.struck.has(id));

/** Each fault must have happened on both queues. */
export const describeMissingFaults = ({ end }: Evidence, ...faults: readonly Fault[]): Finding =>
  formatFinding(
    "the fault did not happen",
    listEventsWithFault(...faults).filter(({ id }) => !end.struck.has(id)),
  );

/** Lambda has throttled every attempt, or the network has failed. That says nothing about Todoke. */
export const isUnanswered = ({ status }: Answer): boolean => status === 0 || status === 429;

export const describeAnswer = ({ status, body }: Answer): string =>
  `${status || "nothing"} ${String(body.code ?? body.title ?? body.Message ?? "").slice(0, 200)}`.trim();

/**
 * Wraps a judge that fails only if something is missing. If messages were still waiting when the
 * time was over, the missing thing could still have arrived. So the verdict is "not tried", and the
 * line "all events finish in time" fails instead.
 */
export const unlessLate =
  (judge: (evidence: Evidence) => Verdict) =>
  (evidence: Evidence): Verdict => {
    const verdict = judge(evidence);
    if (evidence.hasSettled || verdict.result !== "failed") return verdict;
    return notTried(`when the time was over, ${verdict.detail}`);
  };
