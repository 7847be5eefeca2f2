// How far each subscriber is checked. Without this, the absence of a card would prove nothing.
import { isoTime } from "@todoke/core/base/time";
import type { MissedCheckColumns as Check } from "@todoke/core/ops/columns";
import { kinds } from "@todoke/core/ops/kinds";
import { queryOpsRows } from "@todoke/core/ops/store";
import type { OpsTable } from "@todoke/core/ops/table";
import type * as c from "../contract.ts";
import type { QueueFacts, SubscriptionFacts } from "../retrying/queue-facts.ts";
import { IDLE_READ, SETTLE } from "./rule.ts";
import { toCheckedSubscriber } from "./subscriber.ts";

/** By the id of their row. */
type Checks = ReadonlyMap<string, Check>;

/** A task that does not run cannot store that it is behind. */
const BEHIND_MILLISECONDS = SETTLE + IDLE_READ + 5 * 60_000;

export async function readChecks(table: OpsTable): Promise<Checks> {
  const checks = new Map<string, Check>();
  let cursor: string | undefined;
  do {
    const page = await queryOpsRows(kinds.missedCheck, table, { cursor });
    for (const { id, ...check } of page.rows) checks.set(id, check);
    cursor = page.next_cursor;
  } while (cursor !== undefined);
  return checks;
}

/** @param now epoch milliseconds */
export function statusOf(
  subscription: SubscriptionFacts,
  queues: readonly QueueFacts[],
  checks: Checks,
  now: number,
): c.MissedCheck {
  const subscriber = toCheckedSubscriber(subscription, queues);
  if (typeof subscriber === "string") return { state: subscriber };
  const check = checks.get(kinds.missedCheck.row(subscriber.name, subscriber.inbox).id);
  if (check === undefined) return { state: "starting" };
  const { started_at, checked_to, hold } = check;
  const hasBegun = checked_to > started_at;
  const isBehind = now - Math.max(started_at, checked_to) > BEHIND_MILLISECONDS;
  const usual = hasBegun ? "checked" : "starting";
  return {
    state: hold ?? (isBehind ? "behind" : usual),
    started_at: isoTime(started_at),
    checked_to: hasBegun ? isoTime(checked_to) : undefined,
  };
}
