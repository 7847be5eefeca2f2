// For `npm run prove`: one judge for each guarantee of docs/guarantees.md, with the same name.
import { isDeepStrictEqual } from "node:util";
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import { asObject } from "@todoke/core/base/object";
import type { Invocation } from "./app/note.ts";
import { CONSUMER, keys, types } from "./app/payload.ts";
import {
  BIG,
  FILTERED,
  listEventsWithFault,
  type PlannedEvent,
  plan,
  planned,
  subscriberOf,
  TEXT,
  valid,
} from "./plan.ts";
import type { Evidence } from "./scenario.ts";
import {
  findDeliveredCopies,
  findInvocations,
  findPlannedDeadLetter,
  type Snapshot,
  timesHandled,
  timesWritten,
} from "./snapshot.ts";
import {
  decideVerdict,
  describeAnswer,
  describeMissingFaults,
  formatFinding,
  isUnanswered,
  type Judges,
  listEventsStruckBy,
  unlessLate,
  type Verdict,
} from "./verdict.ts";

const KILLS = [
  "die-before-commit",
  "die-after-commit",
  "die-after-publish",
  "subscriber-dies-after-commit",
] as const;
const OUTAGES = ["dynamodb-down", "sns-down", "throw"] as const;

const everyEvent = [...planned, plan.forged];
const refused = planned.filter(({ refusal }) => refusal);
/** The refused events that the proof never redrives. */
const invalid = refused.filter(({ fault }) => fault !== "give-up");

/** If DynamoDB refuses the `wide` event's guard, that says nothing about the events around it. */
const ordinary = valid.filter(({ type }) => type !== types.wide);

const hasAnyEvent = ({ deliveries }: Invocation, events: readonly PlannedEvent[]): boolean =>
  deliveries.some(({ eventId }) => events.some(({ id }) => id === eventId));

const isDeadLetter = ({ deadLetters }: Snapshot, { id }: PlannedEvent): boolean =>
  // The proof also sends other content under some ids. Their `payload_mismatch` is a dead letter on
  // purpose.
  deadLetters.some(({ event_id, reason }) => event_id === id && reason !== "payload_mismatch");

const listPendingRows = ({ history }: Evidence) =>
  history.flatMap(({ inbox }) => [...inbox.values()].filter(({ status }) => status === "pending"));

function judgeOneEffect(evidence: Evidence): Verdict {
  const { end } = evidence;
  const listDeliveries = (event: PlannedEvent) =>
    findInvocations(end, event).flatMap((invocation) =>
      invocation.deliveries.filter(({ eventId }) => eventId === event.id),
    );
  const repeated = valid.filter((event) => listDeliveries(event).length > 1);
  const killed = listEventsStruckBy(evidence, "die-after-commit", "die-after-publish");
  const total = end.rows.get(keys.total)?.n ?? 0;
  const counted = planned.filter((event) => !event.group && timesWritten(end, event) > 0).length;
  return decideVerdict({
    violations: [
      formatFinding(
        "written more than once",
        planned.filter((event) => timesWritten(end, event) > 1),
      ),
      formatFinding(
        "handled more than once",
        planned.filter(
          (event) => timesHandled(end, event) > 1 || timesHandled(end, event, FILTERED) > 1,
        ),
      ),
      total !== counted && `the total is ${total} for ${counted} events`,
    ],
    untried: [
      describeMissingFaults(evidence, "die-after-commit", "subscriber-dies-after-commit"),
      formatFinding(
        "not delivered again after the kill",
        killed.filter((event) => !repeated.includes(event)),
      ),
      formatFinding(
        "not delivered to the subscriber again after the kill",
        listEventsStruckBy(evidence, "subscriber-dies-after-commit").filter(
          (event) => findInvocations(end, event, subscriberOf[event.component]).length < 2,
        ),
      ),
    ],
    held: `${repeated.length} events were delivered more than once, and none was written twice`,
  });
}

function judgeNoLoss(evidence: Evidence): Verdict {
  const { end, webhook } = evidence;
  // A provider retries what was not answered with 200.
  const accepted = valid.filter((event) => event !== plan.webhook || webhook.signed.status === 200);
  const recorded = planned.filter((event) => timesWritten(end, event) > 0);
  const missing = [
    formatFinding(
      "neither written nor a dead letter",
      accepted.filter((event) => timesWritten(end, event) === 0 && !isDeadLetter(end, event)),
    ),
    formatFinding(
      "no notification has arrived",
      recorded.filter((event) => findDeliveredCopies(end, event).size === 0),
    ),
    formatFinding(
      "the subscriber has not handled",
      recorded.filter(
        (event) =>
          findDeliveredCopies(end, event).size > 0 &&
          timesHandled(end, event) === 0 &&
          event.fault !== "subscriber-gives-up",
      ),
    ),
  ];
  return decideVerdict({
    violations: missing,
    untried: [describeMissingFaults(evidence, ...KILLS, "sns-down")],
    held: `all ${recorded.length} events reached their subscriber, with ${listEventsStruckBy(evidence, ...KILLS).length} kills`,
  });
}

/** Lambda's clocks agree within milliseconds. */
const CLOCK_MILLISECONDS = 100;

function judgeFewDuplicates(evidence: Evidence): Verdict {
  const { beforeActions: snapshot } = evidence;
  const cutOffFromSns = listEventsWithFault("sns-down");
  function computeMaxCopies(event: PlannedEvent): number {
    const invocations = findInvocations(snapshot, event);
    // An invocation can cause a copy if it overlaps the one before, was killed, or lost its calls
    // to SNS.
    const causesOfCopies = invocations.filter((invocation, index) => {
      const { endedAt = 0 } = invocations[index - 1] ?? {};
      const overlaps = invocation.startedAt < endedAt + CLOCK_MILLISECONDS;
      return overlaps || invocation.endedAt === undefined || hasAnyEvent(invocation, cutOffFromSns);
    });
    // After a kill, the sweeper and the redelivery can both publish.
    return 1 + 2 * causesOfCopies.length;
  }
  // A failure to mark a row as sent also causes a duplicate. Another line of the report judges
  // that, so only marked rows count here.
  const marked = planned.filter(({ id }) => snapshot.inbox.get(id)?.status === "sent");
  const redeliveredWithoutCause = marked.filter(
    (event) =>
      computeMaxCopies(event) === 1 &&
      findDeliveredCopies(snapshot, event).size > 0 &&
      findInvocations(snapshot, event).length > 1,
  );
  return decideVerdict({
    violations: [
      formatFinding(
        "published again without a cause",
        marked.filter(
          (event) => findDeliveredCopies(snapshot, event).size > computeMaxCopies(event),
        ),
      ),
    ],
    untried: [
      redeliveredWithoutCause.length === 0 && "no event was delivered twice without an overlap",
    ],
    held: `${redeliveredWithoutCause.length} events were delivered again later, and not published again`,
  });
}

function judgeIsolation(evidence: Evidence): Verdict {
  const { beforeActions: snapshot } = evidence;
  const groups = Map.groupBy(
    valid.filter(({ group }) => group !== undefined),
    ({ group = "" }) => group,
  );
  // Only the order is compared: an event that is missing or repeated belongs to another guarantee.
  const isInOrder = (writer: string, group: string, events: readonly PlannedEvent[]) => {
    const ids = new Set(snapshot.rows.get(keys.order(writer, group))?.ids);
    const sent = events.map(({ id }) => id);
    return isDeepStrictEqual(
      [...ids].filter((id) => sent.includes(id)),
      sent.filter((id) => ids.has(id)),
    );
  };
  const findDisorderedGroups = (writer: string) =>
    [...groups].flatMap(([group, events]) => (isInOrder(writer, group, events) ? [] : group));
  // A follower that was not applied tests nothing.
  const unappliedFollowers = plan.followers.filter(({ id, group = "" }) =>
    [CONSUMER, subscriberOf.fifo].some(
      (writer) => !snapshot.rows.get(keys.order(writer, group))?.ids?.includes(id),
    ),
  );
  const behindInvalid = ordinary.filter((event) =>
    invalid.some(
      (invalidEvent) =>
        invalidEvent.group !== undefined &&
        invalidEvent.group === event.group &&
        planned.indexOf(invalidEvent) < planned.indexOf(event),
    ),
  );
  const blocked = formatFinding(
    "not written behind an invalid event",
    behindInvalid.filter((event) => timesWritten(snapshot, event) === 0),
  );
  return decideVerdict({
    violations: [
      formatFinding("written out of order", findDisorderedGroups(CONSUMER)),
      formatFinding("handled out of order", findDisorderedGroups(subscriberOf.fifo)),
      // If work was still waiting when the time was over, they may only be late.
      evidence.hasSettled && blocked,
    ],
    untried: [
      describeMissingFaults(evidence, ...KILLS, ...OUTAGES, "condition-fails"),
      formatFinding("no place in the order", unappliedFollowers),
      blocked,
    ],
    held: `${groups.size} FIFO groups kept their order through kills, errors and invalid events`,
  });
}

function judgeAudit({ actions, activity }: Evidence): Verdict {
  const reasons = activity.flatMap(({ body: { items } }) =>
    Array.isArray(items) ? items.map((item) => asObject(item).reason) : [],
  );
  const done = actions.filter(({ answer }) => answer.status === 200);
  const unread = activity.find(({ status }) => status !== 200);
  const wrong = done.filter(
    ({ reason }) => reasons.filter((logged) => logged === reason).length !== 1,
  );
  return decideVerdict({
    violations: [
      !unread &&
        formatFinding(
          "not exactly one audit row",
          wrong.map(({ reason }) => reason),
        ),
      formatFinding(
        "a repeated request was carried out",
        done.flatMap(({ repeated, reason }) => (repeated.status === 200 ? reason : [])),
      ),
    ],
    untried: [
      unread && `Activity answered ${describeAnswer(unread)}`,
      done.length === 0 && "the API has refused every action",
      formatFinding(
        "no answer to the repeated request",
        done.flatMap(({ repeated, reason }) => (isUnanswered(repeated) ? reason : [])),
      ),
    ],
    held: `${done.length} actions were each requested twice, and have one audit row`,
  });
}

function judgePayloadExpiry({ end, hasTtl }: Evidence): Verdict {
  const sent = [...end.inbox.values()].filter(({ status }) => status === "sent");
  const retention = daysToSeconds(limits.defaultRetentionDays);
  const wrong = sent.filter(
    ({ ttl = 0, sent_at = "" }) => !(Math.abs(ttl - Date.parse(sent_at) / 1_000 - retention) < 60),
  );
  const receiptsWithTtlOrPayload = [...end.receipts].filter(
    ([, attributeNames]) =>
      attributeNames.includes("ttl") || attributeNames.includes("notification"),
  );
  return decideVerdict({
    violations: [
      !hasTtl && "the inbox table does not use its TTL",
      formatFinding(
        "sent without the right TTL",
        wrong.map(({ event_id }) => event_id),
      ),
      formatFinding(
        "the receipt has a TTL or a payload",
        receiptsWithTtlOrPayload.map(([id]) => id),
      ),
    ],
    untried: [sent.length === 0 && "no event was sent"],
    held: `${sent.length} sent rows have their TTL, and no receipt has one`,
  });
}

function judgeTimers({ end, hasSettled }: Evidence): Verdict {
  const { near, distant, refused: ofRefusedEvents } = plan.timers;
  const isStored = ({ id }: PlannedEvent) => end.timers.has(id);
  const isApplied = (event: PlannedEvent) => timesWritten(end, event) > 0;
  const wasSent = (event: PlannedEvent) =>
    isApplied(event) || findInvocations(end, event).length > 0;
  /** Undefined if the event that sets the timer was not recorded. */
  const getDueTime = ({ id }: PlannedEvent) => end.rows.get(keys.dueTime(id))?.n;
  const isSet = (event: PlannedEvent) => getDueTime(event) !== undefined;
  const early = near.filter((event) =>
    findInvocations(end, event).some(
      ({ startedAt }) => startedAt < (getDueTime(event) ?? 0) - CLOCK_MILLISECONDS,
    ),
  );
  const unfinished = [
    formatFinding(
      "due, and not applied",
      near.filter((event) => isSet(event) && !isApplied(event)),
    ),
    formatFinding(
      "applied, but its timer is not deleted",
      near.filter((event) => isApplied(event) && isStored(event)),
    ),
  ];
  return decideVerdict({
    violations: [
      formatFinding("sent early", [...early, ...distant.filter(wasSent)]),
      formatFinding(
        "applied more than once",
        near.filter((event) => timesWritten(end, event) > 1),
      ),
      formatFinding(
        "not due yet, and its timer is missing",
        distant.filter((event) => isSet(event) && !isStored(event) && !wasSent(event)),
      ),
      formatFinding(
        "set by an event that was not recorded",
        [...near, ...distant, ...ofRefusedEvents].filter(
          (event) => !isSet(event) && (isStored(event) || wasSent(event)),
        ),
      ),
      // If messages were still waiting when the time was over, the sweeper may have held the timers
      // back on purpose.
      ...(hasSettled ? unfinished : []),
    ],
    untried: [
      formatFinding(
        "not recorded",
        plan.settingTimers.recorded.filter((event) => !isApplied(event)),
      ),
      formatFinding(
        "not refused",
        plan.settingTimers.refused.filter((event) => !findPlannedDeadLetter(end, event)),
      ),
      ...unfinished,
    ],
    held: `${near.length} timers ran once, not early, and were deleted. ${distant.length} later ones still wait, and refused events set none`,
  });
}

export const guarantees: Judges = {
  "one effect": judgeOneEffect,

  atomic(evidence) {
    const { end } = evidence;
    const differing = everyEvent.filter(
      (event) => end.receipts.has(event.id) !== timesWritten(end, event) > 0,
    );
    return decideVerdict({
      violations: [formatFinding("a receipt without rows, or rows without a receipt", differing)],
      untried: [describeMissingFaults(evidence, "condition-fails", "die-after-commit")],
      held: `${end.receipts.size} receipts match the rows, also after failed conditions`,
    });
  },

  "no loss": unlessLate(judgeNoLoss),

  "no ghosts"(evidence) {
    const { end } = evidence;
    const ghosts = everyEvent.filter(
      (event) => findDeliveredCopies(end, event).size > 0 && timesWritten(end, event) === 0,
    );
    return decideVerdict({
      violations: [formatFinding("published without rows", ghosts)],
      untried: [describeMissingFaults(evidence, "condition-fails")],
      held: `none of ${invalid.length} refused events was published`,
    });
  },

  "identical notifications"({ end }) {
    const several = planned.filter((event) => findDeliveredCopies(end, event).size > 1);
    const differing = several.filter(
      (event) => new Set(findDeliveredCopies(end, event).values()).size > 1,
    );
    const afterKill = several.some(({ fault }) => fault === "die-after-publish");
    return decideVerdict({
      violations: [formatFinding("the copies differ", differing)],
      untried: [!afterKill && "no event was published again after a kill"],
      held: `${several.length} events have several copies, with the same bytes`,
    });
  },

  "sent means acknowledged": unlessLate((evidence) => {
    const { end } = evidence;
    const sent = planned.filter(({ id }) => end.inbox.get(id)?.status === "sent");
    const unseen = sent.filter((event) => findDeliveredCopies(end, event).size === 0);
    return decideVerdict({
      violations: [formatFinding("marked as sent, but no notification has arrived", unseen)],
      untried: [
        describeMissingFaults(evidence, "sns-down"),
        sent.length === 0 && "no event was sent",
      ],
      held: "each sent row has its notification, also after an outage of SNS",
    });
  }),

  "one direction"({ history }) {
    const reverted = planned.filter(({ id }) => {
      const statuses = history.map(({ inbox }) => inbox.get(id)?.status);
      return (
        statuses.includes("sent") && statuses.lastIndexOf("pending") > statuses.indexOf("sent")
      );
    });
    const redelivered = history.some((snapshot, index) =>
      valid.some((event) => {
        const before = history[index - 1];
        if (before?.inbox.get(event.id)?.status !== "sent") return false;
        return findInvocations(snapshot, event).length > findInvocations(before, event).length;
      }),
    );
    return decideVerdict({
      violations: [formatFinding("pending again without an operator", reverted)],
      untried: [!redelivered && "no sent event was delivered again"],
      held: `no row went back in ${history.length} readings of the inbox`,
    });
  },

  "pending never expires"(evidence) {
    const rows = listPendingRows(evidence);
    const expiring = rows.flatMap(({ ttl, event_id }) => (ttl === undefined ? [] : event_id));
    return decideVerdict({
      violations: [formatFinding("pending with a TTL", expiring)],
      untried: [rows.length === 0 && "no pending row was seen"],
      held: `${new Set(rows.map(({ event_id }) => event_id)).size} rows were seen pending, all without a TTL`,
    });
  },

  "always findable"(evidence) {
    const hidden = listPendingRows(evidence).flatMap(({ pending_shard, due_at, event_id }) =>
      pending_shard && due_at ? [] : event_id,
    );
    const swept = [...evidence.end.inbox.values()].filter(({ sent_by }) => sent_by === "sweeper");
    return decideVerdict({
      violations: [formatFinding("pending, and not in the sweeper's index", hidden)],
      untried: [swept.length === 0 && "the sweeper has sent nothing"],
      held: `each pending row had its index keys, and the sweeper found ${swept.length}`,
    });
  },

  "few duplicates": judgeFewDuplicates,
  isolation: judgeIsolation,
  audit: judgeAudit,

  "nothing changes silently"({ end }) {
    const rows = planned.flatMap(({ id, component }) =>
      [CONSUMER, subscriberOf[component]].flatMap(
        (writer) => end.rows.get(keys.event(writer, id)) ?? [],
      ),
    );
    const changed = rows.flatMap(({ words, big, pk }) => (words === TEXT && big === BIG ? [] : pk));
    return decideVerdict({
      violations: [formatFinding("the row has other values", changed)],
      untried: [rows.length === 0 && "no row was written"],
      held: `${rows.length} rows have the Japanese text, the emoji and the integer beyond 2^53`,
    });
  },

  "outages are not the event's fault"(evidence) {
    const hit = listEventsStruckBy(evidence, ...OUTAGES);
    const blamed = hit.filter((event) => isDeadLetter(evidence.end, event));
    return decideVerdict({
      violations: [formatFinding("a dead letter after an outage", blamed)],
      untried: [
        describeMissingFaults(evidence, ...OUTAGES),
        formatFinding(
          "not written, and no dead letter",
          hit.filter((event) => timesWritten(evidence.end, event) === 0),
        ),
      ],
      held: `none of ${hit.length} events became a dead letter when DynamoDB, SNS or its load failed`,
    });
  },

  "valid events are accepted"({ end }) {
    const rejected = valid.filter((event) => isDeadLetter(end, event));
    const written = valid.filter((event) => timesWritten(end, event) > 0);
    return decideVerdict({
      violations: [formatFinding("a dead letter", rejected)],
      untried: [
        formatFinding(
          "not written, and no dead letter",
          valid.filter((event) => !written.includes(event)),
        ),
      ],
      held: `${written.length} valid events were written, and none was refused`,
    });
  },

  "payloads expire": judgePayloadExpiry,

  "independent of the batch"({ end }) {
    const mixed = end.invocations.filter(
      (invocation) => invocation.reader === CONSUMER && hasAnyEvent(invocation, refused),
    );
    const beside = ordinary.filter((event) =>
      mixed.some((invocation) => hasAnyEvent(invocation, [event])),
    );
    return decideVerdict({
      violations: [
        formatFinding(
          "refused beside an invalid event",
          beside.filter((event) => isDeadLetter(end, event)),
        ),
        formatFinding(
          "written although it is invalid",
          invalid.filter((event) => timesWritten(end, event) > 0),
        ),
      ],
      untried: [
        beside.length === 0 && "no batch had both valid and invalid events",
        formatFinding(
          "not written, and no dead letter",
          beside.filter((event) => timesWritten(end, event) === 0),
        ),
      ],
      held: `${beside.length} valid events shared a batch with an invalid one`,
    });
  },

  "no stale decision"(evidence) {
    const { end } = evidence;
    const written = listEventsStruckBy(evidence, "row-changes").filter(
      (event) => timesWritten(end, event) === 1,
    );
    // Another writer adds 1 after the first read, and the event adds 10. A stale read gives 10.
    const stale = written.filter(({ id }) => end.rows.get(keys.changing(id))?.n !== 11);
    return decideVerdict({
      violations: [formatFinding("committed with an old value", stale)],
      untried: [
        describeMissingFaults(evidence, "row-changes") ??
          (written.length === 0 && "none was written once"),
      ],
      held: `${written.length} events read their row again after it had changed`,
    });
  },

  "sent with the commit": "it needs a Postgres database",

  "nothing is dropped on a guess": unlessLate(({ beforeActions: snapshot }) => {
    const refusedEvents = [...refused, ...plan.mismatches];
    const dropped = refusedEvents.filter(
      (event) => findPlannedDeadLetter(snapshot, event)?.status !== "open",
    );
    return decideVerdict({
      violations: [formatFinding("no open dead letter with the right reason", dropped)],
      held: `${refusedEvents.length} refused events are open dead letters, each with its reason`,
    });
  }),

  timers: judgeTimers,

  "safe by default": "this command's app has no mistake",

  "steps of a subscriber": "this command's subscriber has no step after once",
};
