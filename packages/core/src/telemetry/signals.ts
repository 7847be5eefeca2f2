import { type DynamoDBClient, UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { daysToSeconds, limits } from "../base/limits.ts";
import { printable } from "../base/text.ts";
import { type Clock, isoTime, type TimeLeft } from "../base/time.ts";
import { toItem } from "../dynamodb/attribute-value.ts";

// A signal is a row in Ops that says what failed last and since when. The dashboard reads it
// seconds later, while CloudWatch's metrics take minutes. Only failures write a signal, so an
// ordinary event costs nothing. No guarantee depends on a signal, and writing one never throws.

export const CONSUMER_SIGNAL = "consumer signal";
/** IAM lets subscribers write only the kinds that begin with `subscriber `. */
export const SUBSCRIBER_SIGNAL = "subscriber signal";

/** The row with `error` and `queue_arn` of a message. SQS keeps the id when it moves a message. */
export const subscriberFailureKey = (messageId: string) =>
  ({ kind: "subscriber failure", id: messageId }) as const;

/**
 * What the consumer needs. `dead_letters` is their table and their queue. `load` is what an app's
 * `load()` calls, and `not_yet` is what an event waits for.
 */
export type Dependency = "dynamodb" | "postgres" | "dead_letters" | "sns" | "load" | "not_yet";

export interface Signal {
  /** Of a subscriber: its queue's ARN. */
  readonly id: string;
  readonly since: string;
  readonly failed_at: string;
  readonly error: string;
  /** Failed attempts since `since`. The consumer counts only those that it writes. */
  readonly failures: number;
  /** Of a subscriber: the time between its attempts. */
  readonly retry_seconds?: number | undefined;
}

export interface ConsumerFailure {
  readonly dependency: Dependency;
  /** Event types can write to different tables, so each has its own signal. */
  readonly event_type?: string | undefined;
  readonly error: string;
}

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
      const id = `${failure.dependency} ${failure.event_type ?? ""}`;
      if (table.clock() - (savedAt.get(id) ?? 0) < REPEAT_MILLISECONDS) return [];
      savedAt.set(id, table.clock());
      return save({ kind: CONSUMER_SIGNAL, id }, failure, 1, timeLeft, table);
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
        { kind: SUBSCRIBER_SIGNAL, id: last.queueArn },
        { error: last.error, retry_seconds: retrySeconds },
        errors.length,
        timeLeft,
        table,
      ),
    ...failures.map(({ messageId, queueArn, error }) =>
      save(subscriberFailureKey(messageId), { error, queue_arn: queueArn }, 1, timeLeft, table),
    ),
  ]);
}

async function save<Columns extends Pick<Signal, "error" | "retry_seconds">>(
  key: { readonly kind: string; readonly id: string },
  columns: Columns,
  failures: number,
  timeLeft: TimeLeft,
  { dynamodb, tableName, clock }: SignalTable,
): Promise<void> {
  if (timeLeft() < 2 * TIMEOUT_MILLISECONDS) return;
  const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
  const now = clock();
  const row = Object.entries({
    ...columns,
    error: printable(columns.error, 500),
    failed_at: isoTime(now),
    ttl: Math.floor(now / 1_000) + daysToSeconds(limits.queueRetentionDays + 1),
  }).filter(([, value]) => value !== undefined);
  const values = Object.fromEntries(row.map(([name, value]) => [`:${name}`, value]));
  const update = (rest: string) =>
    dynamodb.send(
      new UpdateItemCommand({
        TableName: tableName,
        Key: toItem(key, "Ops"),
        UpdateExpression: `SET ${row.map(([name]) => `#${name} = :${name}`).join(", ")}, ${rest}`,
        ExpressionAttributeNames: Object.fromEntries(row.map(([name]) => [`#${name}`, name])),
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
