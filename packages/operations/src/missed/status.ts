// How far the check for missed notifications has come for each subscriber. Operators need this: if
// the check is behind, the absence of a card proves nothing.
import { isoTime } from "@todoke/core/base/time";
import { type MissedCheck as Check, missedCheckId } from "@todoke/core/ops/missed-checks";
import type * as c from "../contract.ts";
import type { QueueFacts, SubscriptionFacts } from "../retrying/queue-facts.ts";
import { IDLE_READ_MILLISECONDS, MISSED_AFTER_MILLISECONDS } from "./rule.ts";
import { toCheckedSubscriber } from "./subscriber.ts";

/** By the id of their row. */
type Checks = ReadonlyMap<string, Check>;

/**
 * A check counts as behind after this time, because a task that does not run cannot store that
 * itself.
 */
const BEHIND_MILLISECONDS = MISSED_AFTER_MILLISECONDS + IDLE_READ_MILLISECONDS + 5 * 60_000;

/** @param now epoch milliseconds */
export function computeMissedCheckStatus(
  subscription: SubscriptionFacts,
  queues: readonly QueueFacts[],
  checks: Checks,
  now: number,
): c.MissedCheck {
  const subscriber = toCheckedSubscriber(subscription, queues);
  if (typeof subscriber === "string") return { state: subscriber };
  const check = checks.get(missedCheckId(subscriber.name, subscriber.inbox));
  if (check === undefined) return { state: "starting" };
  const { started_at, checked_to, hold } = check;
  const hasBegun = checked_to > started_at;
  const isBehind = now - Math.max(started_at, checked_to) > BEHIND_MILLISECONDS;
  const usualState = hasBegun ? "checked" : "starting";
  return {
    state: hold ?? (isBehind ? "behind" : usualState),
    started_at: isoTime(started_at),
    checked_to: hasBegun ? isoTime(checked_to) : undefined,
  };
}
