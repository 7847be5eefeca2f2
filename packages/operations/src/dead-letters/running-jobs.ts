// Finds which running job sends a group's rows again, so that the overview does not advise a second
// one.
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import type { DeadLetterKind } from "@todoke/core/dead-letters/row";
import { type DeadLetterType, matchesType } from "@todoke/core/dead-letters/type-filter";
import { findJobs, listOpenJobIds } from "@todoke/core/ops/jobs";
import pMap from "p-map";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import { readStoredRequest } from "../base/job-request.ts";
import type * as c from "../contract.ts";

interface Selection {
  readonly job: NonNullable<c.DeadLetterGroup["job"]>;
  readonly kind: DeadLetterKind;
  includes(group: c.DeadLetterGroup): boolean;
}

/**
 * So many of a job's ids are read, which is one batch. A job can name 5,000 dead letters, and each
 * poll of the overview must stay small.
 */
const READ_IDS = 100;
/**
 * A job's request never changes. The job's end shows at once, because the list of open jobs is not
 * cached.
 */
const SELECTION_MILLISECONDS = 60_000;

/**
 * Adds the running job to each group that has one. Without groups it reads nothing, and while no
 * job runs it reads only the list of open jobs.
 */
export async function addRunningJobs(
  groups: readonly c.DeadLetterGroup[],
  cache: Cache,
  context: OperationsContext,
): Promise<c.DeadLetterGroup[]> {
  if (groups.length === 0) return [];
  const open = await listOpenJobIds(context);
  const read = (id: string) =>
    cache(
      `selection ${id}`,
      () => readSelection(id, context),
      () => SELECTION_MILLISECONDS,
    );
  const selections = await pMap(open, read, { concurrency: 8 });
  return groups.map((group) => {
    const match = selections.find(
      (selection) => selection?.kind === group.kind && selection.includes(group),
    );
    return match ? { ...group, job: match.job } : group;
  });
}

/** @returns undefined for a job that does something else */
async function readSelection(
  id: string,
  context: OperationsContext,
): Promise<Selection | undefined> {
  const [[row], request] = await Promise.all([
    findJobs([id], context),
    readStoredRequest(id, context),
  ]);
  if (request.action !== "dead_letters.redrive" && request.action !== "undelivered.resend")
    return undefined;
  if (row === undefined) return undefined;
  const { action, letters } = request;
  const kind = action === "dead_letters.redrive" ? "dead_letter" : "undelivered";
  const job = { id, actor: row.actor, created_at: row.created_at };
  if (!("message_ids" in letters))
    return {
      job,
      kind,
      includes: (group) => group.first_at <= job.created_at && matches(group, letters),
    };
  const rows = await findDeadLetters(letters.message_ids.slice(0, READ_IDS), context);
  const groupIds = new Set(Array.from(rows.values(), ({ group }) => group));
  return {
    job,
    kind,
    includes: (group) =>
      groupIds.has(group.id) || letters.message_ids.includes(group.latest_message_id),
  };
}

/** The group of a type that a deploy has removed shows that type as `event_type` too. */
const readStoredType = ({ event_type, unknown_type }: c.DeadLetterGroup): DeadLetterType =>
  unknown_type === undefined ? { event_type } : { unknown_type };

/**
 * Whether the filter can select rows of the group. A missing condition matches, and the two time
 * ranges must overlap.
 */
function matches(group: c.DeadLetterGroup, filter: c.DeadLetterFilter): boolean {
  const { group: id = group.id, from = group.last_at, to = group.first_at } = filter;
  const fields = ["reason", "subscriber"] as const;
  return (
    id === group.id &&
    fields.every((name) => filter[name] === undefined || filter[name] === group[name]) &&
    matchesType(readStoredType(group), filter) &&
    from <= group.last_at &&
    to >= group.first_at
  );
}
