// Finds the waiting timers that the deployed consumer would refuse or ignore. A timer is validated
// when it is set, but a later deploy can change its schema or remove its type. This asks the consumer
// about each timer, earliest first, so that the deploy can be fixed before they are due.
import { inBatches } from "@todoke/core/base/batches";
import { errorText } from "@todoke/core/base/errors";
import { asObject } from "@todoke/core/base/object";
import { utf8Bytes } from "@todoke/core/base/text";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { toTimerMessage, type WaitingTimer } from "@todoke/core/inbox/timer";
import { readSweeperState } from "@todoke/core/ops/sweeper-state";
import type { BrokenTimers, TimerCheck, TimerPass } from "@todoke/core/ops/timer-check";
import { needsRecord, type ProbeAnswer, type TimerFault } from "@todoke/core/telemetry/probe";
import { readDeploys } from "../activity/deploys.ts";
import { noCache } from "../base/cache.ts";
import type { ConsumerFunction, OperationsContext } from "../base/context.ts";
import { sendProbe } from "../base/invoke.ts";
import { readTimerPage } from "../base/timer-pages.ts";

const PAGE_TIMERS = 1_000;
/** Lambda accepts 6 MB, and an event with a record has the probe twice. */
const PROBE_BYTES = 2_500_000;
/** With less time left, no further page starts. A cold start of the consumer can take ten seconds. */
const PAGE_MILLISECONDS = 12_000;
const SAVE_MILLISECONDS = 2_000;

/**
 * Timers are sent or erased, so a result with broken ones becomes outdated. The pause before the
 * next pass grows with their number: 100,000 timers cost about one cent, and are checked each hour.
 */
const computePauseMilliseconds = (checked: number): number => Math.max(5 * 60_000, checked * 36);

/**
 * A wrapper can fail for a while. But one that never passes the probe on may be correct, and each
 * probe that it rejects counts as an error of the consumer.
 */
const UNANSWERED_PASSES = 3;

export interface TimerCheckResult {
  readonly check: TimerCheck;
  /** Why the pass could not go on. `check` has what it found until then. */
  readonly error?: string | undefined;
}

/**
 * Starts a pass, or continues the unfinished one of this deploy, until the time is over. It stores
 * nothing, and never throws.
 */
export async function checkTimers(
  before: TimerCheck | undefined,
  deployed_at: string,
  timeLeft: TimeLeft,
  context: OperationsContext & { readonly consumer: ConsumerFunction },
): Promise<TimerCheckResult> {
  const known = before?.broken ?? [];
  const ofThisDeploy = before?.deployed_at === deployed_at ? before : undefined;
  const planNextPass = (checked: number) => ({
    again_at: isoTime(context.clock() + computePauseMilliseconds(checked)),
  });
  let pass: TimerPass = ofThisDeploy?.pass ?? { checked: 0, broken: [] };
  let error: string | undefined;
  try {
    while (timeLeft() > PAGE_MILLISECONDS) {
      const page = { limit: PAGE_TIMERS, cursor: pass.cursor };
      const { timers, cursor } = await readTimerPage({}, page, context);
      const faults = await askConsumer(timers, timeLeft, context);
      if (faults === undefined) {
        // An open problem cannot end without an answer, so the pass is then repeated.
        const unanswered = (ofThisDeploy?.unanswered ?? 0) + 1;
        const broken = withNewProblems(known, pass, deployed_at);
        const isRepeated = unanswered < UNANSWERED_PASSES || broken.length > 0;
        return { check: { deployed_at, broken, unanswered, ...(isRepeated && planNextPass(0)) } };
      }
      const checked = pass.checked + timers.length;
      const broken = addFaults(pass.broken, timers, faults, known, isoTime(context.clock()));
      if (cursor === undefined)
        return { check: { deployed_at, broken, ...(broken.length > 0 && planNextPass(checked)) } };
      pass = { cursor, checked, broken };
    }
  } catch (cause) {
    error = errorText(cause);
  }
  return { check: { deployed_at, broken: withNewProblems(known, pass, deployed_at), pass }, error };
}

/**
 * Only a whole pass shows that a problem is over, and has all its timers. But what this deploy is
 * first seen to break is reported at once.
 */
function withNewProblems(
  known: readonly BrokenTimers[],
  { broken }: TimerPass,
  deployedAt: string,
): BrokenTimers[] {
  const counted = known.filter(({ checked_at }) => checked_at >= deployedAt);
  const all = [...counted, ...broken, ...known];
  return all.filter((timers, index) => all.findIndex((other) => isSame(timers, other)) === index);
}

/**
 * For `todoke check`, which usually runs before the sweeper has noticed the deploy. So it asks the
 * consumer itself.
 *
 * @returns undefined if the consumer cannot be asked, as under `sst dev`
 * @throws if Lambda or Ops cannot be read
 */
export async function checkTimersNow(
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<TimerCheckResult | undefined> {
  const { consumer } = context;
  if (consumer === undefined || consumer.live) return undefined;
  const [[deploy], state] = await Promise.all([
    readDeploys(context, noCache),
    readSweeperState(context),
  ]);
  if (deploy === undefined) return undefined;
  // If the time is too short for all timers, the sweeper may have found later ones. But what an
  // earlier deploy had broken says nothing about this one.
  const broken =
    state?.timer_check?.broken.filter(({ checked_at }) => checked_at >= deploy.at) ?? [];
  return checkTimers({ deployed_at: deploy.at, broken }, deploy.at, timeLeft, {
    ...context,
    consumer,
  });
}

/**
 * @returns the fault of each timer, or undefined if the app's wrapper does not pass the probe on
 * @throws if the consumer fails, or Lambda does not run it
 */
async function askConsumer(
  timers: readonly WaitingTimer[],
  timeLeft: TimeLeft,
  context: OperationsContext & { readonly consumer: ConsumerFunction },
): Promise<(TimerFault | null)[] | undefined> {
  const batches = inBatches(timers.map(toTimerMessage), {
    maxEntries: PAGE_TIMERS,
    maxBytes: PROBE_BYTES,
    bytesOf: (message) => utf8Bytes(JSON.stringify(message)),
  });
  const faults: (TimerFault | null)[] = [];
  for (const batch of batches) {
    async function ask(withRecord: boolean): Promise<ProbeAnswer | "rejected"> {
      const invoked = await sendProbe(context.consumer, {
        probe: { timers: batch },
        withRecord,
        abortSignal: AbortSignal.timeout(Math.max(1, Math.floor(timeLeft()) - SAVE_MILLISECONDS)),
      });
      if (invoked.kind === "failed") throw new Error(`The consumer fails with ${invoked.error}`);
      return invoked.kind === "answered" ? asObject(invoked.answer) : invoked.kind;
    }
    const withRecord = await needsRecord(context);
    let answer = await ask(withRecord);
    // A correct wrapper can return early for an empty batch.
    if (answer !== "rejected" && !answer.timerFaults && !withRecord) answer = await ask(true);
    if (answer === "rejected" || answer.timerFaults?.length !== batch.length) return undefined;
    faults.push(...answer.timerFaults);
  }
  return faults;
}

type Kind = Pick<BrokenTimers, "event_type" | "reason">;

const isSame = (a: Kind, b: Kind): boolean =>
  a.event_type === b.event_type && a.reason === b.reason;

/**
 * @param timers earliest first, and later than those in `found`
 * @param known the result of the last pass. A problem keeps the time at which it was first found.
 */
function addFaults(
  found: readonly BrokenTimers[],
  timers: readonly WaitingTimer[],
  faults: readonly (TimerFault | null)[],
  known: readonly BrokenTimers[],
  now: string,
): readonly BrokenTimers[] {
  const broken = [...found];
  for (const [index, { eventType, dueAt }] of timers.entries()) {
    const fault = faults[index];
    if (!fault) continue;
    const kind = { event_type: eventType, reason: fault.reason };
    const position = broken.findIndex((other) => isSame(kind, other));
    const counted = broken[position];
    if (counted) broken[position] = { ...counted, count: counted.count + 1 };
    else {
      const found_at = known.find((other) => isSame(kind, other))?.found_at ?? now;
      const error = fault.error === undefined ? {} : { error: fault.error };
      broken.push({ ...kind, ...error, count: 1, first_due_at: dueAt, found_at, checked_at: now });
    }
  }
  return broken;
}
