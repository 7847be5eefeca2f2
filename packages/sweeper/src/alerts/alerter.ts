// The sweeper's task "alerts": loads the known problems from Ops, lets plan.ts choose the alerts,
// delivers them, and saves the new state.
import { errorText } from "@todoke/core/base/errors";
import type { TimeLeft } from "@todoke/core/base/time";
import { type Alerts, readAlerts, saveAlerts } from "@todoke/core/ops/alerts";
import { buildCards, buildTaskCard } from "@todoke/i18n/format/cards";
import type { OperationsContext } from "@todoke/operations/base/context";
import type { Overview } from "@todoke/operations/contract";
import type { Facts } from "@todoke/operations/health/facts";
import { describeFixedLostWork } from "@todoke/operations/health/rules/lost-work";
import { type AlertMessage, buildAlertMessage, createAlertFormat } from "./message.ts";
import {
  type KnownCauses,
  listReportedGroups,
  type Plan,
  planAlerts,
  planWithoutOverview,
  withSent,
} from "./plan.ts";
import { findUnreadQueues, readGroupStates, readTaskCauses } from "./read.ts";
import type { AlertSettings } from "./settings.ts";

/** @throws Error if the message may not have arrived. Its text holds no secret. */
export type Deliver = (message: AlertMessage, link: string | undefined) => Promise<void>;

/** A delivery must end within this time, so that the run can still record it. */
export const DELIVER_MILLISECONDS = 5_000;

/** The flag `alerts` in Ops, with its problems parsed. */
interface AlertState {
  /** Each save raises it by 1, and is refused if another run has saved meanwhile. */
  readonly version: number;
  readonly problems: KnownCauses;
  /** A run is sending alerts until this time, in epoch milliseconds. Other runs send none meanwhile. */
  readonly busyUntil: number;
  /** Why the last alert was not delivered. */
  readonly error?: string | undefined;
}

/** Undefined if the overview could not be read. */
type Reading = { readonly overview: Overview; readonly facts: Facts } | undefined;

/** Slack allows only short bursts. The next run sends the others. */
const ALERTS_PER_RUN = 5;
const TIMEOUT_MILLISECONDS = 2_000;

/**
 * The alerter sends an alert first, and then records it as sent. So a crash in between repeats the
 * alert and cannot lose it.
 *
 * @returns the function for one run of the sweeper. It resolves to the error of a failed alert.
 */
export function createAlerter(
  settings: AlertSettings,
  deliver: Deliver,
  context: OperationsContext,
) {
  const { clock } = context;
  const format = createAlertFormat(settings, clock);
  const withTimeout = () => ({ abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) });
  /**
   * The state that DynamoDB has refused to store. An outage of DynamoDB needs an alert too, and
   * only one, so the state is kept in memory. If Lambda replaces this instance meanwhile, an alert
   * can be repeated, or its "over" can be missing.
   */
  let unsaved: AlertState | undefined;

  async function readState(): Promise<AlertState> {
    const flag = await readAlerts(context, withTimeout());
    const version = flag?.version ?? 0;
    if (unsaved?.version === version) return unsaved;
    const problems: KnownCauses = JSON.parse(flag?.problems ?? "{}");
    return { version, problems, busyUntil: flag?.busy_until ?? 0, error: flag?.error };
  }

  /** @returns the version that is now stored; undefined if another run has written meanwhile */
  async function writeState(next: AlertState): Promise<number | undefined> {
    const { version, problems, busyUntil: busy_until, error } = next;
    const row: Alerts = {
      version: version + 1,
      problems: JSON.stringify(problems),
      busy_until,
      error: error || undefined,
    };
    unsaved = undefined;
    try {
      return (await saveAlerts(row, context, withTimeout())) ? row.version : undefined;
    } catch {
      unsaved = next;
      return version;
    }
  }

  async function plan(knownProblems: KnownCauses, reading: Reading): Promise<Plan> {
    if (reading === undefined) {
      const cards = (await readTaskCauses(context)).map((cause) => buildTaskCard(cause, format));
      return planWithoutOverview(knownProblems, cards, clock());
    }
    const { overview, facts } = reading;
    const groups = await readGroupStates(listReportedGroups(knownProblems), reading, context);
    // An alert leaves the AWS account, and an event id can hold personal data.
    const causes = overview.causes.map(({ event_id: _, event_ids: __, ...cause }) => cause);
    const cards = buildCards({ ...overview, causes }, format);
    const unread = findUnreadQueues(facts, context.queues.deadLettersSupplied);
    const marked = describeFixedLostWork(facts);
    return planAlerts(knownProblems, { overview, cards, ...groups, unread, marked, now: clock() });
  }

  return async (reading: Reading, timeLeft: TimeLeft): Promise<string | undefined> => {
    const stored = await readState();
    if (stored.busyUntil > clock()) return undefined;
    let { problems, alerts } = await plan(stored.problems, reading);
    if (alerts.length === 0) {
      const isSame = JSON.stringify(problems) === JSON.stringify(stored.problems);
      // Without an overview, an alert that has failed may still wait.
      const error = reading ? undefined : stored.error;
      if (!isSame || error !== stored.error || unsaved)
        await writeState({ ...stored, problems, error });
      return undefined;
    }
    // Takes the lock until this run's time is up. The last write below releases it.
    const version = await writeState({ ...stored, problems, busyUntil: clock() + timeLeft() });
    if (version === undefined) return undefined;
    let error: string | undefined;
    for (const alert of alerts.slice(0, ALERTS_PER_RUN)) {
      if (timeLeft() < DELIVER_MILLISECONDS + 2 * TIMEOUT_MILLISECONDS) break;
      const message = buildAlertMessage(alert, settings, format);
      const link = settings.url && new URL(message.path, settings.url).href;
      error = await deliver(message, link).then(() => undefined, errorText);
      if (error !== undefined) break;
      problems = withSent(problems, alert);
    }
    await writeState({ version, problems, busyUntil: 0, error });
    return error;
  };
}
