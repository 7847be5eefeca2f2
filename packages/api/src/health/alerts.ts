// What the overview and the alerts need from each other. The sweeper function sends the alerts.
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readCounters } from "../dead-letters/query.ts";

/** The ids of all open groups, including those for which the overview has no room. */
export async function openGroupIds(
  { groups }: c.Overview,
  context: OperationsContext,
): Promise<ReadonlySet<string>> {
  const kinds = new Set(groups.map(({ kind }) => kind));
  const counters = await Promise.all(Array.from(kinds, (kind) => readCounters(kind, context)));
  return new Set(counters.flat().map(({ group }) => group));
}
