import type { Guard } from "@todoke/core/definition/guard";
import { mapNewRows, mapOutcomes } from "../decorators.ts";
import type { Decorators } from "../wiring.ts";
import { type Bug, defineBug } from "./bug.ts";

const keepGuards = (isKept: (guard: Guard) => boolean): Decorators => ({
  recorder: (real) => ({
    plan: (row, writes, keep, guards) => real.plan(row, writes, keep, guards?.filter(isKept)),
  }),
});

/** Planted bugs in `load`, in `NotYet`, and in events without a notification. */
export const decisionBugs: readonly Bug[] = [
  defineBug(
    "commits without its guards",
    "no stale decision",
    "tickets in two consumers",
    keepGuards(() => false),
  ),
  defineBug(
    "does not guard a missing row",
    "no stale decision",
    "tickets of a missing row",
    keepGuards(({ stored }) => stored !== undefined),
  ),
  defineBug("guards only the rows that it writes", "no stale decision", "a row that is only read", {
    recorder: (real) => ({
      plan(...args) {
        const plan = real.plan(...args);
        if (!("writes" in plan)) return plan;
        return { ...plan, writes: plan.writes.filter(({ item }) => !item.ConditionCheck) };
      },
    }),
  }),
  defineBug("loads an event before the earlier ones of its group", "isolation", "tickets on FIFO", {
    handler: (real) => ({
      process: (records) => real.process([...records.slice(1), ...records.slice(0, 1)]),
    }),
  }),
  defineBug(
    "dead-letters an event at its first NotYet",
    "valid events are accepted",
    "not yet in Postgres",
    mapOutcomes((outcome) =>
      outcome.kind === "given-back" && outcome.why === "not_yet"
        ? { kind: "refused", reason: "not_yet", detail: outcome.error ?? "" }
        : outcome,
    ),
  ),
  defineBug(
    "leaves an event without a notification to the sweeper",
    "one direction",
    "no notification",
    mapNewRows(({ no_notification, shard, recorded_at }) =>
      no_notification ? { status: "pending", pending_shard: shard, due_at: recorded_at } : {},
    ),
  ),
  defineBug("publishes an event that has no notification", "no ghosts", "no notification", {
    handler: (real, system) => ({
      async process(records) {
        const result = await real.process(records);
        const entries = result.events.flatMap(({ outcome, eventId = "", eventType = "" }) =>
          outcome.kind === "recorded"
            ? { eventId, eventType, notification: { body: "null" }, groupId: undefined }
            : [],
        );
        await system().topic.publish(entries, system().timeLeft);
        return result;
      },
    }),
  }),
];
