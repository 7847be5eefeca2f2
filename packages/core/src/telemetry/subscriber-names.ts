// A subscriber's receipts begin with its name, which only its code knows. Other functions can use the
// same inbox, so no key shows whose it is. The subscriber therefore stores its name in its progress row.
//
// Names are only added. One function can call several subscribers, and none of them knows the others.
import type { TimeLeft } from "../base/time.ts";
import type { ProgressColumns } from "../ops/columns.ts";
import type { OpsRow } from "../ops/kinds.ts";
import {
  createThrottle,
  type ReportTable,
  TIMEOUT_MILLISECONDS,
  updateReport,
} from "./reporting.ts";

/** The options of one `createSubscriber`. */
export interface SubscriberName {
  readonly name: string;
  readonly inbox: string;
}

/** A value for the column `names`. */
export const toNameSet = ({ name, inbox }: SubscriberName) => new Set([`${inbox}/${name}`]);

/** A table's name has no slash, and a subscriber's can have one. */
export const storedNames = ({ names }: ProgressColumns): SubscriberName[] =>
  [...(names ?? [])].map((text) => {
    const slash = text.indexOf("/");
    return { inbox: text.slice(0, slash), name: text.slice(slash + 1) };
  });

/** False if none is stored, or if code that stores no name has finished a message since. */
export const hasAllNames = ({ names_as_of, finished_at = 0 }: ProgressColumns): boolean =>
  names_as_of === finished_at;

/**
 * Call the result before each batch. A report of progress would come too late for the first receipts,
 * and never for a subscriber that only fails.
 *
 * @returns a function that stores the name once for each queue. It never throws: the next batch tries again.
 */
export function createNameReporter(name: SubscriberName, table: ReportTable) {
  // With less time left, the handlers need it more.
  const throttle = createThrottle(table.clock, 4 * TIMEOUT_MILLISECONDS);
  const stored = new Set<string>();
  return async (row: OpsRow<ProgressColumns>, timeLeft: TimeLeft): Promise<void> => {
    if (stored.has(row.id)) return;
    await throttle(timeLeft, async () => {
      await updateReport(table, row, {
        UpdateExpression: "SET names_as_of = if_not_exists(finished_at, :never) ADD #names :name",
        ExpressionAttributeNames: { "#names": "names" },
        values: { ":never": 0, ":name": toNameSet(name) },
      });
      stored.add(row.id);
    });
  };
}
