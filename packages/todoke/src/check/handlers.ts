// Compares each subscriber's handlers with what the components on its topic publish.

import type { DefinedType } from "@todoke/core/ops/columns";
import { compareHandlers, describeMissed, describeNote } from "@todoke/core/subscriber/mismatches";
import type { ProbeAnswer } from "@todoke/core/telemetry/probe";
import type { Subscription } from "@todoke/operations/base/subscriptions";
import { type Checked, check, note, ok, warning } from "./finding.ts";

/** What the functions of one component have answered. */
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
 * It finds no failure, so it changes no exit status.
 *
 * @param all of the whole stage
 */
export async function compareWithPublished(own: Answers, all: readonly Answers[]) {
  const definitions = definitionsOf(all.filter(({ topic }) => topic === own.topic));
  const checks = own.subscribers.flatMap(({ subscription, answer }): Promise<Checked> | [] => {
    const handlers = answer?.allHandlers;
    if (definitions === undefined || !Array.isArray(handlers) || subscription.isFilterDenied)
      return [];
    const { missed, notes } = compareHandlers({ handlers, types: subscription.types }, definitions);
    return check("handlers", `subscriber ${subscription.name}`, async () => [
      ...missed.map(describeMissed).map(({ message, remedy }) => warning(message, remedy)),
      ...notes.map((one) => note(describeNote(one))),
      ok("Each type that it handles is published."),
    ]);
  });
  return Promise.all(checks);
}

/** @returns undefined if the topic may have a publisher that has not answered */
function definitionsOf(onTopic: readonly Answers[]): DefinedType[] | undefined {
  const lists = onTopic.map(({ consumer }) => consumer?.definitions);
  const hasOwner = onTopic.some(({ consumer }) => consumer?.topicUse !== "supplied");
  const lacksOne = onTopic.length === 1 && onTopic[0]?.consumer?.topicUse === "shared";
  const queues = onTopic.flatMap(({ subscribers }) =>
    subscribers.map(({ subscription }) => subscription.endpoint),
  );
  const hasStranger = onTopic.some(({ otherQueues }) =>
    otherQueues.some((arn) => !queues.includes(arn)),
  );
  if (!hasOwner || lacksOne || hasStranger || !lists.every(Array.isArray)) return undefined;
  return lists.flat();
}
