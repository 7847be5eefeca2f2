// For `npm run prove`: judges chains of follow-ups, the events that a subscriber sends. Steady
// traffic must not be stopped as a loop, and a real loop must end in a dead letter.

import { types } from "./app/payload.ts";
import { CONVINCING_COUNT, computeInheritedCount } from "./inherited-count.ts";
import { LONGEST_CHAIN, type Loop, ORDERS_PER_SECOND, type Shipment } from "./plan.ts";
import { findPlannedDeadLetter, type Snapshot, timesHandled, timesWritten } from "./snapshot.ts";
import { decideVerdict, formatFinding, type Verdict } from "./verdict.ts";

export function judgeSteadyFollowUps(end: Snapshot, traffic: readonly Shipment[]): Verdict {
  const events = traffic.flatMap(({ order, label }) => [order, label]);
  const refused = events.filter(({ id }) =>
    end.deadLetters.some(({ event_id }) => event_id === id),
  );
  // A message that Lambda has stopped stays in its queue. So here, a late event is a violation.
  const missing = events.filter(
    (event) => timesWritten(end, event) === 0 || timesHandled(end, event) === 0,
  );
  const doubled = events.filter(
    (event) => timesWritten(end, event) > 1 || timesHandled(end, event) > 1,
  );
  const inheritedCount = computeInheritedCount(end, traffic);
  return decideVerdict({
    violations: [
      formatFinding("a dead letter", refused),
      formatFinding("stuck or lost", missing),
      formatFinding("applied more than once", doubled),
    ],
    untried: [
      inheritedCount < CONVINCING_COUNT &&
        `too few batches were shared: an inherited count would have reached only ${inheritedCount}`,
    ],
    held: `${traffic.length} orders in ${Math.round(traffic.length / ORDERS_PER_SECOND)} seconds each got their follow-up; an inherited count would have reached ${inheritedCount}`,
  });
}

/** @param hasSettled nothing more is expected, so what is missing is a violation */
export function judgeLoopEnd(
  { recorded, refused }: Loop,
  snapshot: Snapshot,
  hasSettled: boolean,
): Verdict {
  const deadLetter = findPlannedDeadLetter(snapshot, refused);
  const missing = [
    formatFinding(
      "not written",
      recorded.filter((event) => timesWritten(snapshot, event) === 0),
    ),
    deadLetter?.status !== "open" &&
      `${refused.id} has no open dead letter with the reason ${refused.refusal}`,
  ];
  return decideVerdict({
    violations: [
      timesWritten(snapshot, refused) > 0 && `${refused.id} was written`,
      formatFinding(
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
