// A subscriber's receipts begin with its name, which only its code knows. Other functions can use the
// same inbox, so no key shows whose it is. The subscriber therefore stores its name in its progress row.
//
// Names are only added. One function can call several subscribers, and none of them knows the others.
import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import type { TimeLeft } from "../base/time.ts";
import type { ProgressColumns } from "../ops/columns.ts";
import type { OpsRow } from "../ops/kinds.ts";
import { opsKey } from "../ops/store.ts";
import type { SignalTable } from "./signals.ts";

/** The options of one `createSubscriber`. */
export interface SubscriberName {
  readonly name: string;
  readonly inbox: string;
}

/** A value for the column `names`. */
export const toNameSet = ({ name, inbox }: SubscriberName) => ({ SS: [`${inbox}/${name}`] });

/** A table's name has no slash, and a subscriber's can have one. */
export const storedNames = ({ names }: ProgressColumns): SubscriberName[] =>
  [...(names ?? [])].map((text) => {
    const slash = text.indexOf("/");
    return { inbox: text.slice(0, slash), name: text.slice(slash + 1) };
  });

/** False if none is stored, or if code that stores no name has finished a message since. */
export const hasAllNames = ({ names_as_of, finished_at = 0 }: ProgressColumns): boolean =>
  names_as_of === finished_at;

const TIMEOUT_MILLISECONDS = 1_000;
/** The handlers need the time more. */
const MIN_MILLISECONDS = 4 * TIMEOUT_MILLISECONDS;

/**
 * Call the result before each batch. A report of progress would come too late for the first receipts,
 * and never for a subscriber that only fails.
 *
 * @returns a function that stores the name once for each queue. It never throws: the next batch tries again.
 */
export function createNameReporter(name: SubscriberName, { dynamodb, tableName }: SignalTable) {
  const stored = new Set<string>();
  return async (row: OpsRow<ProgressColumns>, timeLeft: TimeLeft): Promise<void> => {
    if (stored.has(row.id) || timeLeft() < MIN_MILLISECONDS) return;
    const update = new UpdateItemCommand({
      TableName: tableName,
      Key: opsKey(row),
      UpdateExpression: "SET names_as_of = if_not_exists(finished_at, :never) ADD #names :name",
      ExpressionAttributeNames: { "#names": "names" },
      ExpressionAttributeValues: { ":never": { N: "0" }, ":name": toNameSet(name) },
    });
    await dynamodb.send(update, { abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) }).then(
      () => stored.add(row.id),
      () => {},
    );
  };
}
