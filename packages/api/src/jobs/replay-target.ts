import { findItems } from "@todoke/core/inbox/reads";
import { kinds } from "@todoke/core/ops/kinds";
import { getOpsRow } from "@todoke/core/ops/store";
import { type EventName, isOfType, subscriberKeys } from "@todoke/core/subscriber/key";
import { hasAllNames, storedNames } from "@todoke/core/telemetry/subscriber-names";
import { isDenied } from "@todoke/core/upgrades/old-role";
import type { OperationsContext } from "../base/context.ts";
import { inboxOf, unreadAsUnavailable } from "../base/items.ts";
import { ApiProblem } from "../base/problem.ts";
import { listSubscriptions } from "../base/subscriptions.ts";

/** The subscriber that a replay sends to. */
export interface Target {
  readonly queueUrl: string;
  /** Undefined if it gets all types. */
  readonly types: readonly string[] | undefined;
  /**
   * @param at epoch milliseconds
   * @returns the ids of the events that it had handled by then
   */
  handledBy(at: number, events: readonly EventName[]): Promise<ReadonlySet<string>>;
}

/** @throws ApiProblem unless this component's `subscribe` has made it, and its types can be read */
export async function findTarget(name: string, context: OperationsContext): Promise<Target> {
  // Not from the cache: a replay often follows the deploy that adds a type, and would skip that type.
  const all = await listSubscriptions(context, { isFresh: true });
  const { endpoint, queueUrl, inbox, types, isFilterDenied } =
    all.find((one) => one.own && one.name === name) ?? {};
  if (endpoint === undefined || queueUrl === undefined || inbox === undefined) {
    const detail = "This component's `subscribe` has made no subscriber with this name.";
    throw new ApiProblem("not_found", { detail });
  }
  // A replay does not pass SNS's filter, so it would send the types that the subscriber has left out.
  if (isFilterDenied) {
    const detail =
      "Todoke may not read this subscriber's types. The API and the sweeper need sns:GetSubscriptionAttributes.";
    throw new ApiProblem("unavailable", { detail });
  }
  const names = await readNames(endpoint, inbox, context);
  return {
    queueUrl,
    types,
    async handledBy(at, events) {
      if (names.length === 0) return new Set();
      const keys = events.flatMap((event) => names.flatMap((one) => subscriberKeys(one, event)));
      const columns = ["event_id", "event_type", "done_at"];
      const items = await findItems(inboxOf(context, inbox), keys, { columns })
        .catch(unreadAsUnavailable)
        .catch(explainDenial);
      const receipts = new Map([...items].filter(([, { done_at }]) => Number(done_at?.N) <= at));
      const hasReceipt = (one: string, event: EventName) =>
        subscriberKeys(one, event).some((key) => {
          const receipt = receipts.get(key);
          return receipt !== undefined && isOfType(receipt, event.eventType);
        });
      const handled = events.filter((event) => names.every((one) => hasReceipt(one, event)));
      return new Set(handled.map(({ eventId }) => eventId));
    },
  };
}

/**
 * The names that the subscriber has stored. An event counts as handled only with a receipt under each:
 * several names can be a change of `name`, or one function that calls several subscribers. The
 * subscriber skips a copy, but it cannot make up for an event that was left out.
 *
 * A new name is unknown until the subscriber's next batch. Until then, its earlier receipts count.
 *
 * @returns none if a name may be missing, or has its receipts in another table
 */
async function readNames(queueArn: string, inbox: string, context: OperationsContext) {
  const report = (await getOpsRow(kinds.subscriberProgress.row(queueArn), context)) ?? {};
  const stored = storedNames(report);
  const names = stored.flatMap((one) => (one.inbox === inbox ? one.name : []));
  return hasAllNames(report) && stored.every(({ name }) => names.includes(name)) ? names : [];
}

function explainDenial(error: unknown): never {
  if (!isDenied(error)) throw error;
  const detail =
    "Todoke may not read this subscriber's inbox. The API and the sweeper need BatchGetItem on it, which a deploy grants.";
  throw new ApiProblem("unavailable", { detail });
}
