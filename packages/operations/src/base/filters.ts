import { GetSubscriptionAttributesCommand } from "@aws-sdk/client-sns";
import { errorName } from "@todoke/core/base/errors";
import { parseFilterPolicyTypes } from "@todoke/core/subscriber/filter";
import type { OperationsContext } from "./context.ts";

/** The SNS filter policy of one subscription. */
export interface Filter {
  /** The event types that the filter lets through. Undefined if no filter is known. */
  readonly types?: readonly string[] | undefined;
  /** The subscriber has `types`, but the app's own role does not allow reading them. */
  readonly isFilterDenied?: boolean | undefined;
}

export const isFilterDenial = (error: unknown): boolean =>
  /Authorization|AccessDenied/.test(errorName(error));

/** Every open page lists the subscribers every few seconds. */
const CACHE_MILLISECONDS = 60_000;
const cache = new Map<string, { readAt: number; filter: Filter }>();

/**
 * Reads the filter from SNS, because an app's `$transform` or a change in AWS's console can replace
 * the filter.
 *
 * @param isFresh if true, the cache is not used
 * @throws a transient error: the subscriber must not appear to get every type meanwhile
 */
export async function readSubscriptionFilter(
  SubscriptionArn: string,
  { sns, clock }: Pick<OperationsContext, "sns" | "clock">,
  isFresh: boolean,
): Promise<Filter> {
  const cached = isFresh ? undefined : cache.get(SubscriptionArn);
  if (cached && clock() - cached.readAt < CACHE_MILLISECONDS) return cached.filter;
  const filter = await sns.send(new GetSubscriptionAttributesCommand({ SubscriptionArn })).then(
    ({ Attributes = {} }): Filter => ({ types: parseFilterPolicyTypes(Attributes) }),
    (error: unknown): Filter => {
      if (isFilterDenial(error)) return { isFilterDenied: true };
      // A deploy has just removed the subscriber.
      if (/NotFound/.test(errorName(error))) return {};
      throw error;
    },
  );
  cache.set(SubscriptionArn, { readAt: clock(), filter });
  return filter;
}
