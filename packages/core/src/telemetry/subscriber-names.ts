// The keys of a subscriber's receipts begin with its name, which only its code knows. Other
// functions can use the same inbox, so a key alone does not show which function it belongs to. The
// subscriber therefore stores its name in its report, which is the progress row of its queue.

import type { TimeLeft } from "../base/time.ts";
import type { Warning } from "../diagnostics/warnings.ts";
import type { ProgressColumns } from "../ops/columns.ts";
import type { OpsRow } from "../ops/kinds.ts";
import { parseOpsItem } from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";
import { createThrottle, TIMEOUT_MILLISECONDS, updateReport } from "./reporting.ts";

/** The options of one `createSubscriber`. */
export interface SubscriberName {
  readonly name: string;
  readonly inbox: string;
}

/** A value for the column `names`. */
export const toNameSet = (name: SubscriberName) => new Set([toText(name)]);

const toText = ({ name, inbox }: SubscriberName): string => `${inbox}/${name}`;

/** A table's name has no slash, and a subscriber's can have one. */
function parseName(text: string): SubscriberName {
  const slash = text.indexOf("/");
  return { inbox: text.slice(0, slash), name: text.slice(slash + 1) };
}

export const parseStoredNames = ({ names }: ProgressColumns): SubscriberName[] =>
  [...(names ?? [])].map(parseName);

/**
 * Whether the function has just one subscriber. That matters because a function with several
 * reports the handlers of only one. Without `created`, the stored names decide.
 */
export const isOneSubscriber = (report: ProgressColumns): boolean =>
  report.created ? report.created.length === 1 : parseStoredNames(report).length <= 1;

/**
 * False if the row has a finished message that is later than its last stored name, or if no name is
 * stored. See `names_as_of`.
 */
export const hasAllNames = ({ names_as_of, finished_at = 0 }: ProgressColumns): boolean =>
  names_as_of === finished_at;

/**
 * Call the returned function before each batch. The report of progress has the name too, but it is
 * written after messages have finished. That is too late for the first receipts, and never happens
 * for a subscriber that only fails.
 *
 * @returns a function that stores the name once for each queue, and resolves to a warning if a
 * deploy has changed a name. Its `created` is undefined if the function's subscribers are not all
 * known. It never throws: the next batch tries again.
 */
export function createNameReporter(name: SubscriberName, table: OpsTable) {
  // With less time left than this, the report is skipped, because the handlers need the time more.
  const throttle = createThrottle(table.clock, 4 * TIMEOUT_MILLISECONDS);
  const reportedRowIds = new Set<string>();
  return async (
    row: OpsRow<ProgressColumns>,
    created: readonly SubscriberName[] | undefined,
    timeLeft: TimeLeft,
  ): Promise<Warning | undefined> => {
    if (reportedRowIds.has(row.id)) return undefined;
    let warning: Warning | undefined;
    await throttle(timeLeft, async () => {
      const createdClause = created ? ", created = :created" : " REMOVE created";
      const { Attributes = {} } = await updateReport(table, row, {
        UpdateExpression: `SET names_as_of = if_not_exists(finished_at, :never)${createdClause} ADD #names :name`,
        ExpressionAttributeNames: { "#names": "names" },
        values: { ":never": 0, ":name": toNameSet(name), ":created": created?.map(toText) },
        ReturnValues: "ALL_OLD",
      });
      reportedRowIds.add(row.id);
      warning = created && findRenaming(parseOpsItem(row, Attributes), created, name.inbox);
    });
    return warning;
  };
}

/**
 * Warns if a deploy has removed one subscriber name and added another.
 *
 * One file can also create the subscribers of other functions, which are then in `created` too. So
 * the old name must have read this queue, and the new one must have the inbox of the subscriber
 * that reads it now.
 */
function findRenaming(
  previousReport: ProgressColumns,
  created: readonly SubscriberName[],
  inbox: string,
): Warning | undefined {
  const createdBefore = (previousReport.created ?? []).map(parseName);
  const isIn = (names: readonly SubscriberName[], { name }: SubscriberName) =>
    names.some((other) => other.name === name);
  const removed = createdBefore.find(
    (subscriber) =>
      !isIn(created, subscriber) && isIn(parseStoredNames(previousReport), subscriber),
  );
  // A name that the subscriber had before is not new. So changing back, which the warning advises,
  // gives no new warning.
  const knownNames = [...createdBefore, ...parseStoredNames(previousReport)];
  const added = created.find(
    (subscriber) => subscriber.inbox === inbox && !isIn(knownNames, subscriber),
  );
  return (
    removed && added && { code: "subscriber_renamed", before: removed.name, after: added.name }
  );
}
