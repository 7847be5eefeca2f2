import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { limits } from "../base/limits.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import { messageGroupOf } from "../messages/message-group.ts";
import { kinds } from "../ops/kinds.ts";
import {
  deleteOpsRow,
  findOpsItems,
  parseOpsItem,
  putOpsItem,
  toOpsItem,
  toOpsKey,
} from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";

/**
 * Processes a batch so that a message which crashes the process cannot block the others.
 *
 * Crashes are counted for messages that were received several times. A message with a crash is
 * processed alone, after all others. An ordinary batch is processed at once, with no extra call.
 *
 * A process that dies cannot report it. So a crash is counted before the work, and cleared
 * afterwards. If only the clearing fails each time, a valid event becomes the dead letter
 * `ended_process`. Preventing that would slow down every valid event.
 *
 * @param process must dead-letter its message without parsing it if `crashCount` has reached the limit
 * @returns the result of each call of `process`, and the messages that were not processed because an
 *   earlier one of their message group failed
 */
export async function withQuarantine<
  Result extends { readonly failedMessageIds: readonly string[] },
>(
  records: readonly QueueRecord[],
  timeLeft: TimeLeft,
  crashes: Crashes,
  process: (records: readonly QueueRecord[], crashCount: number) => Promise<Result>,
): Promise<{ readonly results: readonly Result[]; readonly blocked: readonly QueueRecord[] }> {
  if (!records.some(isSuspect)) return { results: [await process(records, 0)], blocked: [] };

  const suspectIds = records.filter(isSuspect).map(({ messageId }) => messageId);
  const counts = await crashes.countCrashes(suspectIds, timeLeft);
  const crashCountOf = ({ messageId }: QueueRecord) => counts.get(messageId) ?? 0;
  const maxCrashCount = (messages: readonly QueueRecord[]) =>
    Math.max(0, ...messages.map(crashCountOf));
  const processCounted = async (messages: readonly QueueRecord[]) => {
    // At the limit, the message becomes a dead letter, and keeps its count. A later message of the
    // batch may crash the process before SQS deletes this one. With a cleared count, its redelivery
    // would be parsed again, and cause all its crashes again.
    const crashCount = maxCrashCount(messages);
    if (crashCount >= limits.maxCrashes) return process(messages, crashCount);
    const suspects = new Map(
      messages.filter(isSuspect).map((record) => [record.messageId, crashCountOf(record)]),
    );
    await crashes.markInProgress(suspects, timeLeft);
    const result = await process(messages, crashCount);
    await crashes.clear([...suspects.keys()], timeLeft);
    return result;
  };

  // On a standard queue, each message is a group of its own.
  const groups = [...Map.groupBy(records, (record) => messageGroupOf(record) ?? record).values()];
  const quarantined = groups.filter((group) => maxCrashCount(group) > 0);
  const results = [
    await processCounted(groups.filter((group) => maxCrashCount(group) === 0).flat()),
  ];
  const blocked: QueueRecord[] = [];
  for (const group of quarantined.toSorted((a, b) => maxCrashCount(a) - maxCrashCount(b))) {
    for (const [index, record] of group.entries()) {
      const result = await processCounted([record]);
      results.push(result);
      if (result.failedMessageIds.length === 0) continue;
      blocked.push(...group.slice(index + 1));
      break;
    }
  }
  return { results, blocked };
}

/** Whether SQS has delivered the message often enough that its crashes are counted. */
const isSuspect = (record: QueueRecord): boolean =>
  receiveCount(record) >= limits.trackCrashesFromReceive;

/**
 * How often a process crashed while it handled a message, stored in the Ops table. SQS's receive count
 * cannot tell: an outage raises it just as a crash does.
 *
 * No method throws. If Ops does not answer, no crash is known and processing continues.
 */
export interface Crashes {
  /** @returns the number of crashes by message id, for the messages that have any */
  countCrashes(
    messageIds: readonly string[],
    timeLeft: TimeLeft,
  ): Promise<ReadonlyMap<string, number>>;
  /**
   * A process that dies cannot report it. So this adds one crash before the work, and `clear`
   * removes the count after it.
   *
   * If the count could not be read, it restarts at one. The message is then processed with others,
   * and one of those may cause the crash.
   *
   * @param messages the crashes so far, by message id
   */
  markInProgress(messages: ReadonlyMap<string, number>, timeLeft: TimeLeft): Promise<void>;
  clear(messageIds: readonly string[], timeLeft: TimeLeft): Promise<void>;
  /**
   * Sets the count back to one, if more events of the message are finished than at the last call.
   * The process may crash in each delivery of a long array of events, and still record more of them
   * each time. Without this, the message would become a dead letter when it is half applied.
   */
  restartAfterProgress(
    messageId: string,
    finishedEvents: number,
    timeLeft: TimeLeft,
  ): Promise<void>;
}

export function createCrashes(table: OpsTable): Crashes {
  const { dynamodb, tables, clock } = table;
  const createAbortOptions = (timeLeft: TimeLeft) => ({
    abortSignal: abortBefore(timeLeft, 1_000),
  });
  const forEachIgnoringErrors = async <T>(
    values: Iterable<T>,
    act: (value: T) => Promise<unknown>,
  ) => {
    await pMap(values, (value) => act(value).catch(() => undefined), {
      concurrency: limits.concurrency,
    });
  };
  const markInProgress: Crashes["markInProgress"] = (messages, timeLeft) =>
    forEachIgnoringErrors(messages, ([id, crashes]) => {
      const item = toOpsItem(kinds.crash.row(id), { crashes: crashes + 1 }, clock());
      return putOpsItem(item, table, createAbortOptions(timeLeft));
    });
  return {
    async countCrashes(messageIds, timeLeft) {
      const keys = messageIds.map((id) => toOpsKey(kinds.crash.row(id)));
      const options = { abort: () => createAbortOptions(timeLeft).abortSignal };
      const items = await findOpsItems(keys, table, options).catch(() => []);
      const rows = items.map((item) => parseOpsItem(kinds.crash, item));
      return new Map(rows.map(({ id, crashes }) => [id, crashes]));
    },
    markInProgress,
    async restartAfterProgress(messageId, finishedEvents, timeLeft) {
      const row = kinds.crashProgress.row(messageId);
      const putIfMoreFinished = new PutItemCommand({
        TableName: tables.Ops,
        Item: toOpsItem(row, { finished: finishedEvents }, clock()),
        ConditionExpression: "attribute_not_exists(finished) OR finished < :finished",
        ExpressionAttributeValues: { ":finished": { N: String(finishedEvents) } },
      });
      const hasProgress = await dynamodb
        .send(putIfMoreFinished, createAbortOptions(timeLeft))
        .then(Boolean, () => false);
      if (hasProgress) await markInProgress(new Map([[messageId, 0]]), timeLeft);
    },
    clear: (messageIds, timeLeft) =>
      forEachIgnoringErrors(messageIds, (id) =>
        deleteOpsRow(kinds.crash.row(id), table, createAbortOptions(timeLeft)),
      ),
  };
}
