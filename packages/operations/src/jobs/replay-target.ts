import type { ProgressColumns } from "@todoke/core/ops/columns";
import { readSubscriberReport } from "@todoke/core/ops/subscribers";
import type { OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";
import { listSubscriptions } from "../base/subscriptions.ts";

/** The subscriber to whose queue a replay sends stored notifications. */
export interface Target {
  /** As given to `subscribe`. */
  readonly name: string;
  readonly inbox: string;
  readonly queueUrl: string;
  /** Undefined if it gets all types. */
  readonly types: readonly string[] | undefined;
  /** The last report of the subscriber's function, at the time when the target was looked up. */
  readonly report: ProgressColumns;
  readReport(): Promise<ProgressColumns>;
}

/**
 * @throws ApiProblem unless this component's `subscribe` has made the subscriber, and its types can
 * be read
 */
export async function findReplayTarget(name: string, context: OperationsContext): Promise<Target> {
  // Not from the cache: a replay often follows the deploy that adds a type, and would skip that type.
  const subscriptions = await listSubscriptions(context, { isFresh: true });
  const { endpoint, queueUrl, inbox, types, isFilterDenied } =
    subscriptions.find((subscription) => subscription.own && subscription.name === name) ?? {};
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
  const readReport = async () => (await readSubscriberReport(endpoint, context)) ?? {};
  return { name, inbox, queueUrl, types, report: await readReport(), readReport };
}
