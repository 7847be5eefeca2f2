// The keys of a subscriber's receipts begin with its name, which only its code knows. Other
// functions can use the same inbox, so a key alone does not show which function it belongs to. The
// subscriber therefore stores its name in its report, which is the progress row of its queue.

import type { TimeLeft } from "../base/time.ts";
import { isFailedCondition } from "../dynamodb/conditions.ts";
import type { ProgressColumns } from "../ops/columns.ts";
import type { OpsRow } from "../ops/kinds.ts";
import { parseOpsItem } from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";
import { TIMEOUT_MILLISECONDS, updateReport } from "./reporting.ts";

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

/** `unknown`: Ops has not answered, or the function's role may not write to it. */
export type NameCheck =
  { readonly kind: "stored" | "unknown" } | { readonly kind: "renamed"; readonly before: string };

/**
 * Call the returned function before each batch. The report of progress has the name too, but it is
 * written after messages have finished. That is too late for the first receipts, and never happens
 * for a subscriber that only fails.
 *
 * @returns a function that stores the name once for each queue, unless a deploy has changed it. Its
 * `created` is undefined if the function's subscribers are not all known. It never throws: the next
 * batch tries again.
 */
export function createNameCheck(name: SubscriberName, table: OpsTable) {
  const checks = new Map<string, NameCheck>();
  return async (
    row: OpsRow<ProgressColumns>,
    created: readonly SubscriberName[] | undefined,
    timeLeft: TimeLeft,
  ): Promise<NameCheck> => {
    const last = checks.get(row.id) ?? { kind: "unknown" };
    if (last.kind === "stored") return last;
    const check = await storeName(name, created, row, timeLeft, table).catch(() => last);
    checks.set(row.id, check);
    return check;
  };
}

/**
 * A new name must leave no trace in the row, or the next process would take it for a known one. A
 * subscriber's role may not read Ops. So the first update has the condition that the function's
 * subscribers are the same as before, and returns the row if they are not.
 *
 * @throws DynamoDB's error
 */
async function storeName(
  name: SubscriberName,
  created: readonly SubscriberName[] | undefined,
  row: OpsRow<ProgressColumns>,
  timeLeft: TimeLeft,
  table: OpsTable,
): Promise<NameCheck> {
  const store = (createdClause: string, ConditionExpression?: string) =>
    updateReport(
      table,
      row,
      {
        UpdateExpression: `SET names_as_of = if_not_exists(finished_at, :never)${createdClause} ADD #names :name`,
        ConditionExpression,
        ExpressionAttributeNames: { "#names": "names" },
        values: {
          ":never": 0,
          ":name": toNameSet(name),
          ":created": createdClause === SET_CREATED ? created?.map(toText) : undefined,
        },
        ReturnValuesOnConditionCheckFailure: "ALL_OLD",
      },
      // A function with a short timeout must keep most of it for the handlers.
      AbortSignal.timeout(Math.max(0, Math.min(TIMEOUT_MILLISECONDS, Math.floor(timeLeft() / 4)))),
    );
  if (created === undefined) {
    await store(" REMOVE created");
    return { kind: "stored" };
  }
  try {
    await store(SET_CREATED, "attribute_not_exists(created) OR created = :created");
  } catch (error) {
    if (!isFailedCondition(error)) throw error;
    const renaming = findRenaming(parseOpsItem(row, error.Item ?? {}), created);
    if (renaming && isIn(renaming.added, name)) return { kind: "renamed", before: renaming.before };
    // If another subscriber of this function has the new name, it must still find the old list.
    await store(renaming ? "" : SET_CREATED);
  }
  return { kind: "stored" };
}

const SET_CREATED = ", created = :created";

const isIn = (names: readonly SubscriberName[], { name }: SubscriberName): boolean =>
  names.some((other) => other.name === name);

/**
 * Finds out whether a deploy has removed one subscriber name and added another. One file can also
 * create the subscribers of other functions, which are then in `created` too. So the old name must
 * have read this queue.
 */
function findRenaming(
  previousReport: ProgressColumns,
  created: readonly SubscriberName[],
): { readonly before: string; readonly added: readonly SubscriberName[] } | undefined {
  const createdBefore = (previousReport.created ?? []).map(parseName);
  const readers = parseStoredNames(previousReport);
  const removed = createdBefore.find((name) => !isIn(created, name) && isIn(readers, name));
  // A name that the subscriber had before is not new, so a rollback is never refused.
  const added = created.filter((name) => !isIn([...createdBefore, ...readers], name));
  return removed && added.length > 0 ? { before: removed.name, added } : undefined;
}
