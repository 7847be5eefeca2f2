// Part of `todoke check`: compares each subscriber's handlers with the event types that the
// components on its topic publish.

import type { DefinedType } from "@todoke/core/ops/columns";
import { compareHandlers, describeMissed, describeNote } from "@todoke/core/subscriber/mismatches";
import type { ProbeAnswer } from "@todoke/core/telemetry/probe";
import type { Subscription } from "@todoke/operations/base/subscriptions";
import { type Checked, note, ok, runCheck, warning } from "./finding.ts";

/** What the functions of one component have answered to a probe. */
export interface Answers {
  readonly topic: string;
  readonly consumer: ProbeAnswer | undefined;
  readonly subscribers: readonly SubscriberAnswer[];
  /** The queues of all subscribers on its topic that another component has made. */
  readonly otherQueues: readonly string[];
}

export interface SubscriberAnswer {
  readonly subscription: Subscription;
  readonly answer: ProbeAnswer | undefined;
}

/**
 * Reports only warnings and notes, so it never changes the exit status.
 *
 * @param component the answers of the component whose subscribers are checked
 * @param components the answers of all components of the stage
 */
export async function compareWithPublished(component: Answers, components: readonly Answers[]) {
  const definitions = collectDefinitions(
    components.filter(({ topic }) => topic === component.topic),
  );
  const checks = component.subscribers.flatMap(
    ({ subscription, answer }): Promise<Checked> | [] => {
      const handlers = answer?.allHandlers;
      // Nothing can be compared unless the published types, the handlers and the filter are known.
      if (definitions === undefined || !Array.isArray(handlers) || subscription.isFilterDenied)
        return [];
      const { missed, notes } = compareHandlers(
        { handlers, types: subscription.types },
        definitions,
      );
      return runCheck("handlers", `subscriber ${subscription.name}`, async () => [
        ...missed.map(describeMissed).map(({ message, remedy }) => warning(message, remedy)),
        ...notes.map((mismatch) => note(describeNote(mismatch))),
        ok("Each type that it handles is published."),
      ]);
    },
  );
  return Promise.all(checks);
}

/**
 * Returns the event types of all components on one topic.
 *
 * @returns undefined if the topic may have a publisher that has not answered
 */
function collectDefinitions(onTopic: readonly Answers[]): DefinedType[] | undefined {
  const lists = onTopic.map(({ consumer }) => consumer?.definitions);
  const hasOwner = onTopic.some(({ consumer }) => consumer?.topicUse !== "supplied");
  const isSharerMissing = onTopic.length === 1 && onTopic[0]?.consumer?.topicUse === "shared";
  const queues = onTopic.flatMap(({ subscribers }) =>
    subscribers.map(({ subscription }) => subscription.endpoint),
  );
  // A subscriber that none of these components has made belongs to a component that has not
  // answered. That component may publish on the topic too.
  const hasUnknownSubscriber = onTopic.some(({ otherQueues }) =>
    otherQueues.some((arn) => !queues.includes(arn)),
  );
  if (!hasOwner || isSharerMissing || hasUnknownSubscriber || !lists.every(Array.isArray))
    return undefined;
  return lists.flat();
}
