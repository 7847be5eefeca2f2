// The sweeper's check finds notifications that a subscriber has missed. After an operator has sent
// them again, the check may still find more. The overview shows this as `checking_missed`.
import { isoTime } from "@todoke/core/base/time";
import { queryRows } from "@todoke/core/dead-letters/queries";
import type { Cache } from "../../base/cache.ts";
import type { HealthContext } from "../../base/context.ts";
import { canFindMoreMissed } from "../../missed/growth.ts";
import type { FirstFacts } from "../facts.ts";

/**
 * How long a resend counts as recent: twice the time that the sweeper's check needs to catch up
 * when no new events arrive. Without a recent resend, the overview reads nothing here.
 */
const RECENT_MILLISECONDS = 2 * 3_600_000;
const CACHE_MILLISECONDS = 10_000;

/** @returns the subscribers whose missed notifications were just sent again, if the check can find more */
export async function readUnfinishedChecks(
  facts: FirstFacts,
  cache: Cache,
  context: HealthContext,
): Promise<string[]> {
  async function readIfUnfinished(subscriber: string, resentAt: number): Promise<string[]> {
    const from = isoTime(resentAt - RECENT_MILLISECONDS);
    const filter = {
      kind: "undelivered",
      status: "resolved",
      reason: "missed",
      subscriber,
      from,
    } as const;
    // The newest resolved row stands for the loss, of which the check may still find more.
    const { rows } = await queryRows(filter, { limit: 1 }, context);
    return (await canFindMoreMissed(rows, facts, context)) ? [subscriber] : [];
  }
  const namesPerSubscription = (facts.topic?.subscriptions ?? []).map(({ name, undelivered }) => {
    const { resentAt = 0 } = facts.queues.find((queue) => queue.subscriber?.name === name) ?? {};
    // Undelivered notifications that are still open have their own card.
    if (undelivered > 0 || context.clock() - resentAt > RECENT_MILLISECONDS) return [];
    return cache(
      `unfinished check ${name}`,
      () => readIfUnfinished(name, resentAt),
      () => CACHE_MILLISECONDS,
    );
  });
  return (await Promise.all(namesPerSubscription)).flat();
}
