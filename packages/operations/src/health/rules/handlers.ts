// Compares each subscriber's handlers with the consumer's definitions, so that the overview can
// warn of event types that a subscriber misses.
import { compareHandlers } from "@todoke/core/subscriber/mismatches";
import { REPEAT_MILLISECONDS } from "@todoke/core/telemetry/progress";
import { isOneSubscriber } from "@todoke/core/telemetry/subscriber-names";
import type { QueueFacts } from "../../retrying/queue-facts.ts";
import type { Facts } from "../facts.ts";

/** The mismatches of each subscriber, by the ARN of its queue. */
export type Compared = ReadonlyMap<
  string | undefined,
  ReturnType<typeof compareHandlers> & { readonly subscriber: string }
>;

type HandlerFacts = Pick<Facts, "topic" | "definitions" | "deployedAt"> & {
  readonly queues: readonly QueueFacts[];
};

/**
 * Leaves out each subscriber whose handlers are unknown. Returns nothing if another component may
 * publish on the topic.
 */
export function compareSubscribers({
  topic,
  queues,
  definitions,
  deployedAt,
}: HandlerFacts): Compared {
  const definedTypes = definitions?.types;
  if (topic === undefined || topic.hasOtherComponent || definedTypes === undefined)
    return new Map();
  // The consumer reports its definitions when it runs. One deploy can rename a type everywhere. The
  // reported definitions then stay old until the consumer runs, and must not be compared with a new
  // filter or with new handlers.
  const areDefinitionsCurrent = (definitions?.reported_at ?? "") >= (deployedAt ?? "");
  const entries = topic.subscriptions.flatMap(({ name: subscriber, queueArn, types }) => {
    const queue = queues.find(
      (candidate) => queueArn && candidate.subscriber?.queueArn === queueArn,
    );
    const { report = {} } = queue ?? {};
    // A subscriber whose filter matches nothing has never run, and has no report. The `types` of
    // its filter then say what it wants.
    const handlers = queue?.report === undefined ? types : report.handlers;
    // If one function has several subscribers, its report has the handlers of only one of them.
    if (queue === undefined || !handlers || !isOneSubscriber(report)) return [];
    const { missed, notes } = compareHandlers({ handlers, types }, definedTypes);
    // A subscriber's report of its handlers is as old as its last batch, or up to
    // `REPEAT_MILLISECONDS` older. The deploy that has brought a definition may also have changed
    // the handlers, so a report from before that definition shows nothing. The filter (`types`) is
    // current.
    const reportedAt = (report.handlers_at ?? 0) + REPEAT_MILLISECONDS;
    const wasDefinedBeforeReport = (type: string) =>
      definedTypes.some(
        (definition) => definition.type === type && Date.parse(definition.since) <= reportedAt,
      );
    // Old definitions can still be compared with a report that is from before the deploy too.
    const isComparable =
      areDefinitionsCurrent || (report.handlers_at ?? 0) < Date.parse(deployedAt ?? "");
    // If the filter drops the type, the filter must show the wrong name (`wanted`).
    // Otherwise the mismatch is in the handlers, and their report must be recent enough.
    const certainlyMissed = missed.filter(({ isFilteredOut, type, wanted }) =>
      isFilteredOut
        ? areDefinitionsCurrent && types?.includes(wanted)
        : isComparable && wasDefinedBeforeReport(type),
    );
    const comparison = { subscriber, missed: certainlyMissed, notes: queue.report ? notes : [] };
    return [[queueArn, comparison] as const];
  });
  return new Map(entries);
}
