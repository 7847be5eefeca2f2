// Compares each subscriber's handlers with the consumer's definitions.
import { compareHandlers } from "@todoke/core/subscriber/mismatches";
import { REPEAT_MILLISECONDS } from "@todoke/core/telemetry/progress";
import { isOneSubscriber } from "@todoke/core/telemetry/subscriber-names";
import type { QueueFacts } from "../../retrying/queue-facts.ts";
import type { Facts } from "../facts.ts";

/** By the ARN of a subscriber's queue. */
export type Compared = ReadonlyMap<
  string | undefined,
  ReturnType<typeof compareHandlers> & { readonly subscriber: string }
>;

type Known = Pick<Facts, "topic" | "definitions" | "deployedAt"> & {
  readonly queues: readonly QueueFacts[];
};

/** It leaves out each subscriber whose handlers are unknown, and all if another component may publish. */
export function compareSubscribers({ topic, queues, definitions, deployedAt }: Known): Compared {
  const defined = definitions?.types;
  if (topic === undefined || topic.hasOtherComponent || defined === undefined) return new Map();
  // One deploy can rename a type everywhere. The definitions then stay old until the consumer runs, and
  // must not be compared with a new filter or with new handlers.
  const isCurrent = (definitions?.reported_at ?? "") >= (deployedAt ?? "");
  const entries = topic.subscriptions.flatMap(({ name: subscriber, queueArn, types }) => {
    const queue = queues.find((one) => queueArn && one.subscriber?.queueArn === queueArn);
    const { report = {} } = queue ?? {};
    // If its filter matches nothing, it has never run. Then `types` says what it wants.
    const handlers = queue?.report === undefined ? types : report.handlers;
    if (queue === undefined || !handlers || !isOneSubscriber(report)) return [];
    const { missed, notes } = compareHandlers({ handlers, types }, defined);
    // A report is as old as the subscriber's last batch. The deploy that has brought a definition may
    // also have changed the handlers, so an earlier report shows nothing. The filter is current.
    const reportedAt = (report.handlers_at ?? 0) + REPEAT_MILLISECONDS;
    const isOlderThanReport = (type: string) =>
      defined.some((one) => one.type === type && Date.parse(one.since) <= reportedAt);
    const isComparable = isCurrent || (report.handlers_at ?? 0) < Date.parse(deployedAt ?? "");
    const certain = missed.filter(({ isFilteredOut, type, wanted }) =>
      isFilteredOut
        ? isCurrent && types?.includes(wanted)
        : isComparable && isOlderThanReport(type),
    );
    const known = { subscriber, missed: certain, notes: queue.report ? notes : [] };
    return [[queueArn, known] as const];
  });
  return new Map(entries);
}
