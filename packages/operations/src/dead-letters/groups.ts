// Lists and counts the groups of open dead letters. A group has the rows with the same event type,
// subscriber or sender, reason, and error. If the place that threw the error is known, it counts
// instead of the text. A group's figures come from stored counters, one in each shard.
import { sumCounts } from "@todoke/core/base/sum";
import { findFirstFailure, type GroupCounter } from "@todoke/core/dead-letters/items";
import { countByGroup, queryRows, readCounters } from "@todoke/core/dead-letters/queries";
import type { DeadLetterKind } from "@todoke/core/dead-letters/row";
import { normalizeError } from "@todoke/core/dead-letters/text";
import { matchesType, readDeadLetterType } from "@todoke/core/dead-letters/type-filter";
import { listDeploys } from "@todoke/core/ops/deploys";
import pMap from "p-map";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import type { Caller } from "../contract/caller.ts";
import { toErrorFields } from "../contract/error-facts.ts";
import type * as c from "../contract.ts";
import { addTrafficEvidence, withLaterDeploy } from "./evidence.ts";
import { readExamples } from "./examples.ts";
import { addRunningJobs } from "./running-jobs.ts";
import { createSuccessCounter } from "./traffic.ts";
import { toCallersTypeFilter } from "./type-filter.ts";

const ONGOING_MILLISECONDS = 5 * 60_000;

const findEarliest = (counters: readonly GroupCounter[]): GroupCounter =>
  counters.reduce((a, b) => (a.first.at <= b.first.at ? a : b));

const findLatest = (counters: readonly GroupCounter[]): GroupCounter =>
  counters.reduce((a, b) => (a.latest.at > b.latest.at ? a : b));

/**
 * The traffic figures of a group compare it with the events that have succeeded. They take up to
 * four queries of the counter rows, so only this many groups of a response get them.
 */
const GROUPS_WITH_TRAFFIC = 10;

export interface Groups {
  readonly counters: readonly GroupCounter[];
  /** All open groups, the largest first. */
  readonly all: readonly c.DeadLetterGroup[];
  /**
   * Completes the groups that a response shows, with an example of their error and their traffic
   * figures.
   */
  show(groups: readonly c.DeadLetterGroup[]): Promise<c.DeadLetterGroup[]>;
  /** Adds the running job to each group that has one. */
  withJobs(groups: readonly c.DeadLetterGroup[]): Promise<c.DeadLetterGroup[]>;
}

/** The open dead letters by cause. It takes one query, and a second for the deploys. */
export async function readGroups(
  kind: DeadLetterKind,
  cache: Cache,
  context: OperationsContext,
): Promise<Groups> {
  const now = context.clock();
  const stored = await readCounters(kind, context);
  const byGroup = Map.groupBy(stored, ({ group }) => group);
  const facts = new Map(stored.map((counter) => [counter.group, counter.error_facts]));
  const factsOf = ({ id }: Pick<c.DeadLetterGroup, "id">) => facts.get(id) ?? {};
  const groups = Array.from(byGroup, ([id, counters]): c.DeadLetterGroup => {
    const earliest = findEarliest(counters);
    const { reason, error, subscriber, first } = earliest;
    const { latest } = findLatest(counters);
    return {
      id,
      kind,
      reason,
      error,
      ...toErrorFields(factsOf({ id })),
      ...readDeadLetterType(earliest),
      subscriber,
      count: sumCounts(counters),
      first_at: first.at,
      first_failed_at: findFirstFailure(counters),
      first_version: first.version,
      last_at: latest.at,
      latest_message_id: latest.message_id,
      ongoing: now - Date.parse(latest.at) < ONGOING_MILLISECONDS,
    };
  }).toSorted((a, b) => b.count - a.count);
  // Deploys and traffic figures are those of the consumer. They say nothing about a subscriber.
  const isOfConsumer = kind === "dead_letter";
  const deploys = isOfConsumer && groups.length > 0 ? await listDeploys(context) : [];
  const surroundings = {
    groups,
    factsOf,
    deploys,
    now,
    ...createSuccessCounter(cache, context),
  };

  async function show(shown: readonly c.DeadLetterGroup[]): Promise<c.DeadLetterGroup[]> {
    const counters = shown.map(({ id }) => findLatest(byGroup.get(id) ?? []));
    const [examples, completed] = await Promise.all([
      readExamples(counters, context),
      pMap(shown, (group, index) =>
        isOfConsumer && index < GROUPS_WITH_TRAFFIC
          ? addTrafficEvidence(group, surroundings)
          : group,
      ),
    ]);
    return completed.map((group) => {
      const example = examples.get(group.id);
      if (!example?.example) return group;
      const error = normalizeError(group.reason, example.example, factsOf(group));
      return { ...group, ...example, error };
    });
  }
  return {
    counters: stored,
    all: groups.map((group) => withLaterDeploy(group, surroundings)),
    show,
    withJobs: (selected) => addRunningJobs(selected, cache, context),
  };
}

export async function listDeadLetterGroups(
  { kind, from, to, limit, cursor, ...conditions }: c.DeadLetterGroupQuery,
  caller: Caller,
  cache: Cache,
  context: OperationsContext,
): Promise<c.DeadLetterGroupPage> {
  const typeFilter = toCallersTypeFilter(conditions, caller);
  const [{ all: allGroups, show }, inPeriod] = await Promise.all([
    readGroups(kind, cache, context),
    // A group's counters cannot be limited to a period, so with `from` or `to` the rows are
    // counted.
    (from ?? to) ? countByGroup({ kind, status: "open", from, to }, context) : undefined,
  ]);
  const countInPeriod = ({ id, count }: c.DeadLetterGroup) =>
    inPeriod ? (inPeriod.get(id) ?? 0) : count;
  const groups = allGroups
    .filter((group) => countInPeriod(group) > 0 && matchesType(group, typeFilter))
    .toSorted((a, b) => countInPeriod(b) - countInPeriod(a));
  const start = Number(cursor) || 0;
  const end = start + limit;
  const shown = await show(groups.slice(start, end));
  return {
    items: inPeriod
      ? shown.map(({ out_of, succeeded, ...group }) => ({ ...group, count: countInPeriod(group) }))
      : shown,
    total: groups.length,
    count: allGroups.reduce((sum, group) => sum + countInPeriod(group), 0),
    next_cursor: end < groups.length ? String(end) : undefined,
  };
}

/** The most urgent groups: ongoing ones first, then the largest. */
export async function readUrgentGroups(
  { all: allGroups, show, withJobs }: Groups,
  limit: number,
): Promise<c.DeadLetterGroup[]> {
  const urgent = allGroups
    .toSorted((a, b) => Number(b.ongoing) - Number(a.ongoing))
    .slice(0, limit);
  return withJobs(await show(urgent));
}

/**
 * Counts the open dead letters by reason.
 *
 * @param knownCounters their counters, if the caller has already read them
 */
export async function countDeadLetters(
  context: OperationsContext,
  knownCounters?: readonly GroupCounter[],
): Promise<c.DeadLetters> {
  const open = { kind: "dead_letter", status: "open" } as const;
  const counters = knownCounters ?? (await readCounters(open.kind, context));
  if (counters.length === 0) return { count: 0, reasons: [] };
  const { rows } = await queryRows(open, { limit: 1, oldestFirst: true }, context);
  const reasons = Array.from(
    Map.groupBy(counters, ({ reason }) => reason),
    ([reason, reasonCounters]) => ({
      reason,
      count: sumCounts(reasonCounters),
      oldest_at: findEarliest(reasonCounters).first.at,
    }),
  );
  return {
    count: sumCounts(counters),
    oldest_at: rows[0]?.sent_at,
    reasons: reasons.toSorted((a, b) => b.count - a.count),
  };
}
