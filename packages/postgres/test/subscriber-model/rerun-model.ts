// What running again must do with one notification, whose handler can change with each attempt.
// This knows what each attempt has really done. It shares no code and no column with reopen.ts.

/** One write of a job. After a crash, the job makes it again. */
export interface Reopening {
  readonly job: string;
  readonly fault: "fail" | "lose answer" | "repeat" | undefined;
}

/** A job's message, a retry, or any other copy. */
export interface Delivery {
  /** The handler catches the error of a refused `once`, and that of a failed call in `remember`. */
  readonly calls: "nothing" | "once" | "refused once" | "remember" | "failed remember";
  /** What follows that call. With `no receipt`, the handler returns, and DynamoDB takes no receipt. */
  readonly end: "return" | "throw" | "crash" | "no receipt";
  readonly claimFault: "lose answer" | "repeat" | undefined;
  /** Version 0.6 does not store what the handler has called. */
  readonly isOldVersion: boolean;
  /** Between the call and the end. */
  readonly meanwhile: Reopening | undefined;
}

/** A time is the number of a step. */
export interface History {
  readonly database: "DynamoDB" | "Postgres";
  /** By job: the time of the last receipt that it may reopen. */
  readonly handledBy: Readonly<Record<string, number>>;
  readonly steps: readonly (Delivery | Reopening)[];
}

export interface RerunModel {
  readonly receiptAt: number | undefined;
  /** What the handler has called in each attempt, of all runs. */
  readonly attempts: readonly Delivery["calls"][];
  /** An attempt has ended without storing what it has called. */
  readonly hasUnknownAttempt: boolean;
  /** The jobs that have removed a receipt. */
  readonly jobs: readonly string[];
  /** No delivery has begun since the last of them. */
  readonly isWaiting: boolean;
  readonly rowWrites: 0 | 1;
  /** Also after a crash that has hidden a rollback in Postgres. An attempt must then reach `once`. */
  readonly mayHaveRows: boolean;
  readonly paidCalls: number;
  readonly hasResult: boolean;
}

export const UNHANDLED: RerunModel = {
  receiptAt: undefined,
  attempts: [],
  hasUnknownAttempt: false,
  jobs: [],
  isWaiting: false,
  rowWrites: 0,
  mayHaveRows: false,
  paidCalls: 0,
  hasResult: false,
};

/** @returns the correct answers to a job. There are several only after an unknown attempt. */
export function answersTo(state: RerunModel, job: string, { handledBy }: History): string[] {
  if (state.jobs.includes(job)) return [state.isWaiting ? "waiting" : "started"];
  if (state.receiptAt === undefined) return ["not_handled"];
  const used = ["once", "remember"]
    .filter((step) => state.attempts.some((calls) => calls.endsWith(step)))
    .map((step) => `used_${step}`);
  if (state.hasUnknownAttempt) return [...used, "steps_unknown"];
  if (used.length > 0) return used.slice(0, 1);
  return [state.receiptAt > (handledBy[job] ?? 0) ? "handled_later" : "waiting"];
}

export function afterReopening(
  state: RerunModel,
  { job, fault }: Reopening,
  history: History,
): RerunModel {
  if (fault === "fail" || state.jobs.includes(job)) return state;
  if (!answersTo(state, job, history).includes("waiting")) return state;
  return { ...state, receiptAt: undefined, jobs: [...state.jobs, job], isWaiting: true };
}

/** The first part of a delivery: the claim, and the handler's call. */
export function afterCall(
  before: RerunModel,
  { calls, end, claimFault, isOldVersion }: Delivery,
  { database }: History,
): RerunModel {
  if (before.receiptAt !== undefined) return before;
  if (claimFault === "lose answer") return { ...before, isWaiting: false, hasUnknownAttempt: true };
  const state = {
    ...before,
    isWaiting: false,
    attempts: [...before.attempts, calls],
    hasUnknownAttempt: before.hasUnknownAttempt || isOldVersion,
  };
  if (calls.endsWith("remember") && !state.hasResult && !state.mayHaveRows)
    return { ...state, paidCalls: state.paidCalls + 1, hasResult: calls === "remember" };
  if (!calls.endsWith("once")) return state;
  // With committed rows, any `once` succeeds without a write.
  if (calls === "once" || state.rowWrites === 1)
    return { ...state, rowWrites: 1, mayHaveRows: true };
  return { ...state, mayHaveRows: database === "Postgres" && end === "crash" };
}

export function afterEnd(
  state: RerunModel,
  { calls, end, claimFault }: Delivery,
  at: number,
): RerunModel {
  if (state.receiptAt !== undefined || claimFault === "lose answer") return state;
  if (end === "crash") return { ...state, hasUnknownAttempt: true };
  const hasSkippedOnce = state.mayHaveRows && !calls.endsWith("once");
  return end === "return" && !hasSkippedOnce ? { ...state, receiptAt: at } : state;
}
