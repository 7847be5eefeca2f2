// The judges of follow-ups: steady traffic must flow, and a real loop must end.
import { CONSUMER, types } from "./app/payload.ts";
import { LONGEST_CHAIN, type Loop, steadyTraffic, subscriberOf } from "./plan.ts";
import type { Evidence } from "./scenario.ts";
import { refusalOf, type Snapshot, timesHandled, timesWritten } from "./snapshot.ts";
import { named, type Verdict, verdict } from "./verdict.ts";

/** Lambda stops a chain at "approximately" 16 invocations, so the traffic must go clearly beyond that. */
const CONVINCING_COUNT = 20;

/**
 * How high Lambda's count for the consumer would have grown, if each label had inherited the count of
 * its order's batch. A batch takes the highest count of its messages. Without shared batches, it is 2.
 */
function inheritedCount({ end, waits }: Evidence): number {
  const labelOf = new Map(steadyTraffic(waits).map(({ order, label }) => [order.id, label.id]));
  const ofLabels = new Map<string, number>();
  const ofNotifications = new Map<string, number>();
  for (const { reader, deliveries } of end.invocations) {
    const ids = deliveries.map(({ eventId }) => eventId);
    const highest = (counts: ReadonlyMap<string, number>) =>
      Math.max(...ids.map((id) => counts.get(id) ?? 0));
    // Only an event's first delivery counts, because a duplicate sends nothing.
    if (reader === CONSUMER) {
      for (const id of ids)
        if (!ofNotifications.has(id)) ofNotifications.set(id, highest(ofLabels) + 1);
    } else if (reader === subscriberOf.standard) {
      const labels = ids.flatMap((id) => labelOf.get(id) ?? []);
      for (const id of labels) if (!ofLabels.has(id)) ofLabels.set(id, highest(ofNotifications));
    }
  }
  return Math.max(0, ...ofNotifications.values());
}

export function steadyFollowUps(evidence: Evidence): Verdict {
  const { end, waits } = evidence;
  const traffic = steadyTraffic(waits);
  const events = traffic.flatMap(({ order, label }) => [order, label]);
  const refused = events.filter(({ id }) =>
    end.deadLetters.some(({ event_id }) => event_id === id),
  );
  // A message that Lambda has stopped stays in its queue. So here, a late event is a violation.
  const missing = events.filter(
    (one) => timesWritten(end, one) === 0 || timesHandled(end, one) === 0,
  );
  const doubled = events.filter((one) => timesWritten(end, one) > 1 || timesHandled(end, one) > 1);
  const count = inheritedCount(evidence);
  return verdict({
    violations: [
      named("a dead letter", refused),
      named("stuck or lost", missing),
      named("applied more than once", doubled),
    ],
    untried: [
      count < CONVINCING_COUNT &&
        `too few batches were shared: an inherited count would have reached only ${count}`,
    ],
    held: `${traffic.length} orders in ${waits.steadySeconds} seconds each got their follow-up; an inherited count would have reached ${count}`,
  });
}

export function loopEnds(
  { recorded, refused }: Loop,
  snapshot: Snapshot,
  hasSettled: boolean,
): Verdict {
  const deadLetter = refusalOf(snapshot, refused);
  const missing = [
    named(
      "not written",
      recorded.filter((event) => timesWritten(snapshot, event) === 0),
    ),
    deadLetter?.status !== "open" &&
      `${refused.id} has no open dead letter with the reason ${refused.refusal}`,
  ];
  return verdict({
    violations: [
      timesWritten(snapshot, refused) > 0 && `${refused.id} was written`,
      named(
        "written more than once",
        recorded.filter((event) => timesWritten(snapshot, event) > 1),
      ),
      deadLetter &&
        !deadLetter.detail?.includes(types.loop) &&
        "the dead letter does not name the type",
      ...(hasSettled ? missing : []),
    ],
    untried: missing,
    held: `${LONGEST_CHAIN} events were written, and ${refused.id} is a dead letter with the reason ${refused.refusal}`,
  });
}
