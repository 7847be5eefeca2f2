// Decides which events a replay or a rerun sends to its subscriber, and which it skips. The job, its
// preview and its count all ask here.
import type { InboxRow } from "@todoke/core/inbox/row";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { computeEventPosition } from "../events/timeline.ts";
import { readReactions, toEventName } from "./forecast.ts";
import type { Target } from "./replay-target.ts";
import { type Confirmed, readRerunnable } from "./rerun.ts";

export type Skip = c.ReplaySkip | c.RerunSkip;

export interface Verdict {
  readonly eventId: string;
  readonly eventType: string;
  /** Sorts in the order of recording. */
  readonly position: string;
  readonly skip: Skip | undefined;
  /** What the subscriber would do with the event, unless it is skipped. */
  readonly ifSent: c.SubscriberForecast;
  /** The key of the receipt that a rerun must reopen. */
  readonly key?: string | undefined;
}

/** @param handledBy epoch milliseconds; a replay skips what the subscriber had handled by then */
export async function judgeReplay(
  rows: readonly InboxRow[],
  handledBy: number,
  target: Target,
  context: OperationsContext,
): Promise<Verdict[]> {
  const reactionTo = await readReactions(target, rows.map(toEventName), context, handledBy);
  return rows.map((row) => {
    const ifSent = reactionTo(toEventName(row));
    return { ...toVerdict(row, ifSent === "handled" ? ifSent : undefined, target), ifSent };
  });
}

export async function judgeRerun(
  rows: readonly InboxRow[],
  confirmed: Confirmed,
  target: Target,
  context: OperationsContext,
): Promise<Verdict[]> {
  const judgeReceipt = await readRerunnable(rows, confirmed, target, context);
  return rows.map((row) => {
    const { skip, key, wasReopened } = judgeReceipt(row);
    const ifSent = wasReopened ? "repeats_rerun" : "runs_again";
    return { ...toVerdict(row, skip, target), ifSent, key };
  });
}

function toVerdict(row: InboxRow, byReceipt: Skip | undefined, { types }: Target) {
  const event = { ...toEventName(row), position: computeEventPosition(row) };
  // An event without a notification is not reported as filtered: adding its type to `types` would
  // not help.
  const neverHadNotification = row.no_notification && row.erased_at === undefined;
  if (types?.includes(event.eventType) === false && !neverHadNotification)
    return { ...event, skip: "filtered" as const };
  return {
    ...event,
    skip: byReceipt === "handled" ? byReceipt : (findReplayObstacle(row) ?? byReceipt),
  };
}

/** Why a row's notification cannot be replayed. A pending one will reach the subscriber through SNS. */
export function findReplayObstacle(
  row: InboxRow,
): "erased" | "no_notification" | "pending" | undefined {
  if (row.erased_at !== undefined) return "erased";
  if (row.no_notification) return "no_notification";
  return row.status === "pending" ? "pending" : undefined;
}
