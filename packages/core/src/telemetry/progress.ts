// A function that reads a queue reports its progress in one row of Ops. A function that crashes,
// hangs or is not invoked reports nothing, and the overview concludes that from the missing report.
import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { behindSeconds } from "../base/limits.ts";
import type { TimeLeft } from "../base/time.ts";
import { toItem } from "../dynamodb/attribute-value.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import type { ProgressColumns } from "../ops/columns.ts";
import type { OpsRow } from "../ops/kinds.ts";
import { opsKey } from "../ops/store.ts";
import type { SignalTable } from "./signals.ts";
import { type SubscriberName, toNameSet } from "./subscriber-names.ts";

export interface BatchProgress {
  /** A message that waits, for example with `NotYet`, is not among them. */
  readonly finished: readonly QueueRecord[];
  /** The visibility timeout of the queue. */
  readonly retrySeconds: number;
  /** Only of a subscriber. */
  readonly handlers?: ProgressColumns["handlers"];
  /** Only of a subscriber. */
  readonly name?: SubscriberName;
}

/** Keeps a thousand concurrent functions below the write limit of one row. */
export const REPEAT_MILLISECONDS = 2_000;
const TIMEOUT_MILLISECONDS = 1_000;

/**
 * Whether a message of a FIFO queue had its first attempt too late. While one group waits, only this
 * shows that the others are behind. Only on a standard queue can a message have its own delay.
 *
 * @param now epoch milliseconds
 */
export const isLate = ({ finished, retrySeconds }: BatchProgress, now: number): boolean =>
  finished.some(
    (record) =>
      record.eventSourceARN.endsWith(".fifo") &&
      receiveCount(record) === 1 &&
      now - Number(record.attributes.SentTimestamp) > behindSeconds(retrySeconds) * 1_000,
  );

/** @returns the function that reports one batch; it never throws */
export function createProgressReporter({ dynamodb, tableName, clock }: SignalTable) {
  let last = { at: 0, wasLate: false };
  let unsaved = 0;
  return async (
    row: OpsRow<ProgressColumns>,
    batch: BatchProgress,
    timeLeft: TimeLeft,
  ): Promise<void> => {
    if (batch.finished.length === 0) return;
    unsaved += batch.finished.length;
    const now = clock();
    const wasLate = isLate(batch, now);
    const isRepeated = Math.abs(now - last.at) < REPEAT_MILLISECONDS && (last.wasLate || !wasLate);
    if (isRepeated || timeLeft() < TIMEOUT_MILLISECONDS + 200) return;
    const { handlers, name } = batch;
    const set = [
      "finished_at = :now",
      ...(wasLate ? ["late_at = :now"] : []),
      ...(handlers === undefined ? [] : ["handlers = :handlers, handlers_at = :now"]),
      ...(name ? ["names_as_of = :now"] : []),
    ];
    const update = new UpdateItemCommand({
      TableName: tableName,
      Key: opsKey(row),
      UpdateExpression: `SET ${set.join(", ")} ADD finished :finished${name ? ", #names :name" : ""}`,
      ExpressionAttributeNames: name && { "#names": "names" },
      ExpressionAttributeValues: {
        ":now": { N: String(now) },
        ":finished": { N: String(unsaved) },
        ...(handlers !== undefined && toItem({ ":handlers": handlers }, "Ops")),
        ...(name && { ":name": toNameSet(name) }),
      },
    });
    last = { at: now, wasLate };
    unsaved = 0;
    const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
    await dynamodb.send(update, { abortSignal }).catch(() => {});
  };
}
