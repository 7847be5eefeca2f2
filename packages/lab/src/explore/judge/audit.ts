// The explorer's checks of the guarantee "audit": each action of an operator has exactly one audit
// row.
import { isDeepStrictEqual } from "node:util";
import type { Action, Process } from "../state.ts";
import type { Change } from "../store.ts";
import type { Judge } from "./judge.ts";

/** An operator's effect must be in the same transaction as exactly one audit row. */
export function checkAudit(judge: Judge, changes: readonly Change[], by: Process): void {
  if (by.kind !== "operator") return;
  const countCreated = (kind: string) =>
    changes.filter(
      ({ table, before, after }) => table === "Ops" && !before && after?.kind?.S === kind,
    ).length;
  const auditRows = countCreated("audit");
  const resent = changes.filter(isResend);
  const isPause = changes.some(({ key, after }) => key === "flag|sweeper" && after?.paused);
  if ((resent.length > 0 || isPause || countCreated("job") > 0) && auditRows !== 1) {
    judge.violate("audit", `${by.name} made a change with ${auditRows} audit rows`);
  }
  if (auditRows > 0) {
    if (judge.audited.has(by)) judge.violate("audit", `${by.name} wrote two audit rows`);
    judge.audited.add(by);
  }
  for (const { key } of resent) {
    const recording = judge.recordings.get(key);
    if (recording) recording.operatorResends += 1;
  }
}

/**
 * Whether this is the first write of a republish or an unpark. The later write that marks the row
 * as sent, or stores the error, does not count.
 */
const isResend = ({ table, before, after }: Change): boolean =>
  table === "ProcessedEvents" &&
  after?.status?.S === "pending" &&
  ["status", "due_at", "attempts"].some((name) => !isDeepStrictEqual(before?.[name], after[name]));

/** The API's answer must agree with the audit log, and an idempotency key must work only once. */
export function checkAnswer(
  judge: Judge,
  operator: Process,
  { kind, key }: Action,
  answer: string,
): void {
  const isDone = ["done", "sent", "still_pending"].includes(answer);
  if (answer !== "unavailable" && isDone !== judge.audited.has(operator)) {
    judge.violate(
      "audit",
      `${operator.name} got the answer ${answer}, but the audit log disagrees`,
    );
  }
  const done = [...judge.audited].map((process) => judge.actions.get(process));
  const same = done.filter((other) => other?.kind === kind && other.key === key);
  if (key !== undefined && same.length > 1)
    judge.violate("audit", "one idempotency key led to two actions");
}
