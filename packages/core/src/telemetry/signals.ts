import { type DynamoDBClient, UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { limits } from "../base/limits.ts";
import { printable } from "../base/text.ts";
import { type Clock, isoTime, type TimeLeft } from "../base/time.ts";
import { toItem } from "../dynamodb/attribute-value.ts";
import type { ConsumerFailure, Signal } from "../ops/columns.ts";
import { kinds, type OpsRow } from "../ops/kinds.ts";
import { opsKey, opsTtl } from "../ops/store.ts";

// A signal is a row in Ops that says what failed last and since when. The dashboard reads it
// seconds later, while CloudWatch's metrics take minutes. Only failures write a signal, so an
// ordinary event costs nothing. No guarantee depends on a signal, and writing one never throws.

export type { ConsumerFailure, Dependency, Signal } from "../ops/columns.ts";

/** SQS has retried a failed message within this time, so an older signal describes the past. */
export const signalLifeMilliseconds = (retrySeconds: number = limits.visibilitySeconds): number =>
  (Math.max(retrySeconds, limits.visibilitySeconds) + 60) * 1_000;

export const SIGNAL_LIFE_MILLISECONDS = signalLifeMilliseconds();

/** Keeps many consumers below the write limit of one row. */
const REPEAT_MILLISECONDS = 3_000;
const TIMEOUT_MILLISECONDS = 1_000;

export interface SignalTable {
  readonly dynamodb: DynamoDBClient;
  /** The deployed name of Ops. */
  readonly tableName: string;
  readonly clock: Clock;
}

/** @returns the function that saves the failures of one batch */
export function createConsumerSignals(table: SignalTable) {
  const savedAt = new Map<string, number>();
  return async (failures: readonly ConsumerFailure[], timeLeft: TimeLeft): Promise<void> => {
    const writes = failures.flatMap((failure) => {
      const row = kinds.consumerSignal.row(failure.dependency, failure.event_type);
      if (table.clock() - (savedAt.get(row.id) ?? 0) < REPEAT_MILLISECONDS) return [];
      savedAt.set(row.id, table.clock());
      return save(row, failure, 1, timeLeft, table);
    });
    await Promise.allSettled(writes);
  };
}

export interface SubscriberFailure {
  readonly messageId: string;
  readonly queueArn: string;
  readonly error: string;
  /** A conflict is saved only for its message. */
  readonly conflict?: boolean | undefined;
}

/**
 * Saves the failures of one batch: as the subscriber's signal, and for each message, so that the
 * reason is known if SQS gives up on it.
 */
export async function saveSubscriberFailures(
  failures: readonly SubscriberFailure[],
  timeLeft: TimeLeft,
  table: SignalTable,
  retrySeconds?: number,
): Promise<void> {
  const errors = failures.filter(({ conflict }) => !conflict);
  const last = errors.at(-1);
  await Promise.allSettled([
    last &&
      save(
        kinds.subscriberSignal.row(last.queueArn),
        { error: last.error, retry_seconds: retrySeconds },
        errors.length,
        timeLeft,
        table,
      ),
    ...failures.map(({ messageId, queueArn, error }) =>
      save(
        kinds.subscriberFailure.row(messageId),
        { error, queue_arn: queueArn },
        1,
        timeLeft,
        table,
      ),
    ),
  ]);
}

async function save<Columns extends Pick<Signal, "error" | "retry_seconds">>(
  row: OpsRow<Signal>,
  columns: Columns,
  failures: number,
  timeLeft: TimeLeft,
  { dynamodb, tableName, clock }: SignalTable,
): Promise<void> {
  if (timeLeft() < 2 * TIMEOUT_MILLISECONDS) return;
  const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
  const now = clock();
  const given = Object.entries({
    ...columns,
    error: printable(columns.error, 500),
    failed_at: isoTime(now),
    ttl: opsTtl(row, now),
  }).filter(([, value]) => value !== undefined);
  const values = Object.fromEntries(given.map(([name, value]) => [`:${name}`, value]));
  const update = (rest: string) =>
    dynamodb.send(
      new UpdateItemCommand({
        TableName: tableName,
        Key: opsKey(row),
        UpdateExpression: `SET ${given.map(([name]) => `#${name} = :${name}`).join(", ")}, ${rest}`,
        ExpressionAttributeNames: Object.fromEntries(given.map(([name]) => [`#${name}`, name])),
        ExpressionAttributeValues: toItem({ ...values, ":failures": failures }, "Ops"),
        ReturnValues: "ALL_OLD",
      }),
      { abortSignal },
    );
  const { Attributes } = await update(
    "since = if_not_exists(since, :failed_at) ADD failures :failures",
  );
  const isOfEarlierOutage =
    now - Date.parse(Attributes?.failed_at?.S ?? "") >
    signalLifeMilliseconds(columns.retry_seconds);
  if (isOfEarlierOutage) await update("since = :failed_at, failures = :failures");
}
