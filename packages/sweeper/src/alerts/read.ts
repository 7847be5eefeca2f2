// Reads what plan.ts needs beside the overview: the groups of dead letters, and the failing tasks.
import type { GroupCounter } from "@todoke/core/dead-letters/items";
import { readCounters } from "@todoke/core/dead-letters/queries";
import { readSweeperState } from "@todoke/core/ops/sweeper-state";
import type { OperationsContext } from "@todoke/operations/base/context";
import { withDeadline } from "@todoke/operations/base/deadline";
import type * as c from "@todoke/operations/contract";
import { Cause } from "@todoke/operations/contract/status";
import { filterForRole } from "@todoke/operations/contract/visibility";
import type { Facts } from "@todoke/operations/health/facts";
import { describeFailingTasks, listFailingTasks } from "@todoke/operations/health/rules/sweeper";
import { canFindMoreMissed, readLastClosedRows } from "@todoke/operations/missed/growth";
import pMap from "p-map";
import {
  type ClosedGroup,
  type Followed,
  findEarliestPosition,
  followClosedGroup,
} from "./closed-groups.ts";

export type OpenGroup = Pick<
  c.DeadLetterGroup,
  "kind" | "subscriber" | "event_type" | "first_at" | "last_at"
>;

export interface GroupStates {
  /** By id, all groups with open rows, including those for which the overview has no room. */
  readonly openGroups: ReadonlyMap<string, OpenGroup>;
  /**
   * By id, the groups that have an alert and no open rows, with what has become of their rows. They
   * may only have moved: see closed-groups.ts.
   */
  readonly closedGroups: ReadonlyMap<string, Followed>;
  /** By id, the groups of missed notifications that have an alert. */
  readonly missedGroups: ReadonlyMap<string, MissedState>;
}

/**
 * The state of a group of missed notifications. "The check" is the sweeper's check for them.
 *
 * - `refilled`: since its alert, some rows were closed, and the check has found more.
 * - `incomplete`: it has no open rows, but the check can still find more.
 */
type MissedState = "refilled" | "incomplete" | undefined;

/**
 * The other alerts wait while closed groups are checked, so the check has this limit. A group that
 * is not checked in time is continued by the next run.
 */
const FOLLOW_MILLISECONDS = 4_000;

/** A group has one counter in each shard. */
function toOpenGroups(kind: OpenGroup["kind"], counters: readonly GroupCounter[]) {
  const groups = new Map<string, OpenGroup>();
  for (const { group, subscriber, event_type, first, latest } of counters) {
    const previous = groups.get(group);
    const first_at = previous && previous.first_at < first.at ? previous.first_at : first.at;
    const last_at = previous && previous.last_at > latest.at ? previous.last_at : latest.at;
    groups.set(group, { kind, subscriber, event_type, first_at, last_at });
  }
  return groups;
}

/** @param reported the groups that have an alert. Despite their type, some can have open rows. */
export async function readGroupStates(
  reported: readonly ClosedGroup[],
  { overview, facts }: { readonly overview: c.Overview; readonly facts: Facts },
  context: OperationsContext,
): Promise<GroupStates> {
  // The overview is a moment older, and a reported group can have opened again since.
  const read = (kind: c.DeadLetterGroup["kind"]) =>
    reported.length > 0 || overview.groups.some((group) => group.kind === kind)
      ? readCounters(kind, context)
      : [];
  const [deadLetters, undelivered] = await Promise.all([read("dead_letter"), read("undelivered")]);
  const openGroups = new Map([
    ...toOpenGroups("dead_letter", deadLetters),
    ...toOpenGroups("undelivered", undelivered),
  ]);
  const end = context.clock() + FOLLOW_MILLISECONDS;

  async function follow(group: ClosedGroup): Promise<[string, Followed]> {
    // The result if the check cannot finish: the alert stays open, and keeps what earlier runs have
    // found.
    const resultIfUnchecked = { hasUnconfirmed: false, ...group.followed, isOpen: true };
    if (context.clock() > end) return [group.id, resultIfUnchecked];
    const following = followClosedGroup(group, deadLetters, overview, end, context);
    const followed = await withDeadline(2 * FOLLOW_MILLISECONDS, "DynamoDB", following).catch(
      (error) => context.logFallback?.("closed group not checked", error),
    );
    return [group.id, followed ?? resultIfUnchecked];
  }
  async function followMissed(group: ClosedGroup): Promise<[string, MissedState]> {
    const reading = readMissedState(group, openGroups.get(group.id), facts, context);
    const state = await withDeadline(2 * FOLLOW_MILLISECONDS, "DynamoDB", reading).catch(
      (error) => {
        context.logFallback?.("closed group not checked", error);
        return "incomplete" as const;
      },
    );
    return [group.id, state];
  }
  const closed = reported.filter(({ id }) => !openGroups.has(id));
  const [followed, missed] = await Promise.all([
    pMap(closed, follow, { concurrency: 4 }),
    Promise.all(reported.filter(({ isMissed }) => isMissed).map(followMissed)),
  ]);
  return { openGroups, closedGroups: new Map(followed), missedGroups: new Map(missed) };
}

/** @param open undefined if the group has no open rows */
async function readMissedState(
  group: ClosedGroup,
  open: OpenGroup | undefined,
  facts: Facts,
  context: OperationsContext,
): Promise<MissedState> {
  const readClosed = () => readLastClosedRows(group.id, findEarliestPosition(group), context);
  if (open === undefined)
    return (await canFindMoreMissed(await readClosed(), facts, context)) ? "incomplete" : undefined;
  const isAfterAlert = (time = "") => Date.parse(time) > group.lastAt;
  if (!isAfterAlert(open.last_at)) return undefined;
  // Even the oldest open row is newer than the alert, so those of the alert are all closed.
  if (isAfterAlert(open.first_at)) return "refilled";
  // The group may never have been empty: a job leaves out the rows that the check finds while the
  // operator reads the job's preview.
  return (await readClosed()).some((row) => isAfterAlert(row.closed_at)) ? "refilled" : undefined;
}

/**
 * For each kind, whether failures may still wait in their SQS queue for the sweeper's import. Those
 * are in no group yet.
 */
export type Unread = Readonly<Record<OpenGroup["kind"], boolean>>;

/**
 * @param isSupplied the dead-letter queue is the app's own, so its messages are not counted. It
 * then counts as unread while the sweeper's task "dead letters" is failing.
 */
export const findUnreadQueues = (facts: Facts, isSupplied = false): Unread => ({
  dead_letter: isSupplied
    ? facts.sweeper.flag?.failed_tasks?.["dead letters"] !== undefined
    : facts.queuedDeadLetters > 0,
  undelivered: facts.undelivered.queued > 0,
});

/** For a run that cannot read the overview. @returns what a viewer would see of its failing tasks */
export async function readTaskCauses(context: OperationsContext): Promise<c.Cause[]> {
  const tasks = listFailingTasks(await readSweeperState(context));
  return describeFailingTasks(tasks).map((cause) => filterForRole(Cause, cause, "viewer"));
}
