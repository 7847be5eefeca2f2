import type { GroupCounter } from "@todoke/core/dead-letters/items";
import type { DeadLetterKind } from "@todoke/core/dead-letters/row";
import { deployBefore, listDeploys } from "../activity/deploys.ts";
import type { OperationsContext } from "../base/context.ts";
import { type Caller, may } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { queryRows, readCounters, sumOf } from "./query.ts";

const ONGOING_MILLISECONDS = 5 * 60_000;

/** An error can quote the payload. Viewers get only the function that threw and the error's class. */
export const SAFE_ERROR = /^[\w ]+\(\) (failed|threw):?( ([A-Z][a-z]+)*Error\b)?/;

const earliest = (counters: readonly GroupCounter[]): GroupCounter =>
  counters.reduce((a, b) => (a.first.at <= b.first.at ? a : b));

/** The open dead letters by cause, the largest group first. */
export async function listGroups(
  kind: DeadLetterKind,
  caller: Caller,
  context: OperationsContext,
): Promise<c.DeadLetterGroup[]> {
  const groups = Map.groupBy(await readCounters(kind, context), ({ group }) => group);
  return Array.from(groups, ([id, counters]) => {
    const { reason, error, event_type, subscriber, first } = earliest(counters);
    const { latest } = counters.reduce((a, b) => (a.latest.at > b.latest.at ? a : b));
    return {
      ...{ id, kind, reason, event_type, subscriber },
      error: may(caller, "operator") ? error : error?.match(SAFE_ERROR)?.[0],
      count: sumOf(counters),
      first_at: first.at,
      first_version: first.version,
      last_at: latest.at,
      latest_message_id: latest.message_id,
      ongoing: context.clock() - Date.parse(latest.at) < ONGOING_MILLISECONDS,
    };
  }).toSorted((a, b) => b.count - a.count);
}

/** One page of groups, each with the deploy after which it began. */
export async function pageOfGroups(
  { kind, limit, cursor }: { kind: DeadLetterKind; limit: number; cursor?: string | undefined },
  caller: Caller,
  context: OperationsContext,
): Promise<c.DeadLetterGroupPage> {
  const [groups, deploys] = await Promise.all([
    listGroups(kind, caller, context),
    kind === "dead_letter" ? listDeploys(context) : [],
  ]);
  const start = Number(cursor) || 0;
  const end = start + limit;
  return {
    items: groups
      .slice(start, end)
      .map((group) => ({ ...group, deployed_at: deployBefore(deploys, group.first_at)?.at })),
    total: groups.length,
    count: sumOf(groups),
    next_cursor: end < groups.length ? String(end) : undefined,
  };
}

/** The open dead letters by reason. */
export async function countDeadLetters(context: OperationsContext): Promise<c.DeadLetters> {
  const open = { kind: "dead_letter", status: "open" } as const;
  const counters = await readCounters(open.kind, context);
  if (counters.length === 0) return { count: 0, reasons: [] };
  const { rows } = await queryRows(open, { limit: 1, oldestFirst: true }, context);
  const reasons = Array.from(
    Map.groupBy(counters, ({ reason }) => reason),
    ([reason, some]) => ({ reason, count: sumOf(some), oldest_at: earliest(some).first.at }),
  );
  return {
    count: sumOf(counters),
    oldest_at: rows[0]?.sent_at,
    reasons: reasons.toSorted((a, b) => b.count - a.count),
  };
}
