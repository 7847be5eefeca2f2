import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { behindSeconds } from "../base/limits.ts";
import type { TimeLeft } from "../base/time.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import type { ProgressColumns } from "../ops/columns.ts";
import type { OpsRow } from "../ops/kinds.ts";
import { opsKey } from "../ops/store.ts";
import type { SignalTable } from "./signals.ts";

// A function that reads a queue reports its progress in one row of Ops. A function that crashes,
// hangs or is not invoked reports nothing, and the overview concludes that from the missing report.

export interface BatchProgress {
  readonly finished: readonly QueueRecord[];
  readonly failed: readonly QueueRecord[];
  /** Returned to the queue on purpose, for example with `NotYet`. The function did its work. */
  readonly postponed?: readonly QueueRecord[];
  /** The visibility timeout of the queue. */
  readonly retrySeconds: number;
}

/** Keeps a thousand concurrent functions below the write limit of one row. */
const REPEAT_MILLISECONDS = 2_000;
const TIMEOUT_MILLISECONDS = 1_000;

/** @returns the function that reports one batch; it never throws */
export function createProgressReporter({ dynamodb, tableName, clock }: SignalTable) {
  let last = { at: 0, columns: "" };
  let unsaved = 0;
  return async (
    row: OpsRow<ProgressColumns>,
    batch: BatchProgress,
    timeLeft: TimeLeft,
  ): Promise<void> => {
    const now = clock();
    const { set, remove } = changesOf(batch, now);
    const names = Object.keys(set);
    unsaved += batch.finished.length;
    const columns = [names, remove].join(";");
    const isRepeated = columns === last.columns && Math.abs(now - last.at) < REPEAT_MILLISECONDS;
    if (names.length === 0 || isRepeated || timeLeft() < TIMEOUT_MILLISECONDS + 200) return;
    last = { at: now, columns };
    const values = Object.entries({ ...set, finished: unsaved });
    unsaved = 0;
    const update = new UpdateItemCommand({
      TableName: tableName,
      Key: opsKey(row),
      UpdateExpression: [
        `SET ${names.map((name) => `${name} = :${name}`).join(", ")}`,
        "ADD finished :finished",
        ...(remove.length > 0 ? [`REMOVE ${remove.join(", ")}`] : []),
      ].join(" "),
      ExpressionAttributeValues: Object.fromEntries(
        values.map(([name, value]) => [`:${name}`, { N: String(value) }]),
      ),
    });
    const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
    await dynamodb.send(update, { abortSignal }).catch(() => {});
  };
}

function changesOf({ finished, failed, postponed = [], retrySeconds }: BatchProgress, now: number) {
  const overdue = (records: readonly QueueRecord[]) =>
    records
      .map(({ attributes }) => Number(attributes.SentTimestamp))
      .filter((sentAt) => now - sentAt > behindSeconds(retrySeconds) * 1_000);
  const recovered = finished.filter((record) => receiveCount(record) > 1);
  const failing = overdue(failed);
  const set: ProgressColumns = {
    ...(finished.length + postponed.length > 0 && { finished_at: now }),
    ...(failed.length + postponed.length > 0 && { retried_at: now }),
    ...(recovered.length > 0 && { recovered_at: now }),
    ...(failing.length > 0 && { overdue_at: now, overdue_sent_at: Math.min(...failing) }),
  };
  const hasEnded = failing.length === 0 && overdue(recovered).length > 0;
  return { set, remove: hasEnded ? ["overdue_at", "overdue_sent_at"] : [] };
}
