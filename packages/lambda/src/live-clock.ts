// Finds how much time an invocation has left. Under `sst dev`, a handler runs on a laptop. SST's
// runtime computes the time left as Lambda's deadline minus the laptop's clock, and never less than
// zero. So a clock that is ahead takes time away.
import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { asObject } from "@todoke/core/base/object";
import type { InvocationTime, TimeLeft } from "@todoke/core/base/time";
import { formatWarning, type Warn } from "@todoke/core/diagnostics/warnings";
import type { Context } from "aws-lambda";
import { buildNoOpUpdate } from "./reach.ts";

/** A table in which the function may call UpdateItem. */
interface UpdatableTable {
  readonly dynamodb: DynamoDBClient;
  readonly tableName: string;
  /** The names of its key attributes. */
  readonly keys: readonly string[];
}

/** A smaller difference does no harm. */
const TOLERANCE_MILLISECONDS = 5_000;
const MEASURE_MILLISECONDS = 3_000;
/**
 * The time for giving a batch back to SQS: enough to shorten the pauses before the redeliveries,
 * and then to store the retry rows.
 */
const RETRY_MILLISECONDS = 5_000;

/**
 * Call it at the start of an invocation. Under `sst dev`, it compares the clock with DynamoDB's, and
 * warns if it is wrong. Elsewhere it makes no call. It never throws.
 */
export async function measureInvocationTime(
  context: Pick<Context, "getRemainingTimeInMillis">,
  table: UpdatableTable,
  warn: Warn,
): Promise<InvocationTime> {
  const reportedTimeLeft = () => context.getRemainingTimeInMillis();
  if (process.env.SST_DEV !== "true") return { timeLeft: reportedTimeLeft };
  const leftAtStart = reportedTimeLeft();
  const timeLeft = countDown(leftAtStart);
  // Little time left does not prove a wrong clock: a slow build or a breakpoint has the same
  // effect. So the clock is measured.
  const ahead = await measureAhead(table);
  if (ahead === undefined) return { timeLeft: reportedTimeLeft };
  const isAhead = ahead.atLeast >= TOLERANCE_MILLISECONDS;
  const isBehind = ahead.atMost <= -TOLERANCE_MILLISECONDS;
  if (!isAhead && !isBehind) return { timeLeft: reportedTimeLeft };

  const seconds = Math.round(Math.abs(ahead.atLeast + ahead.atMost) / 2_000);
  const difference = `${seconds} seconds ${isAhead ? "ahead of" : "behind"}`;
  const warning = { code: "wrong_clock", difference } as const;
  warn(warning);
  // If the clock is behind, the handler may outlast the invocation. SQS then delivers the batch
  // again, and it is a duplicate. The time left is not shortened here: a subscriber's claim could
  // then expire while its handler works, when the user sets the clock.
  if (isBehind) return { timeLeft: reportedTimeLeft };
  // The clock is ahead. Give back the time that it has taken away.
  if (leftAtStart > 0) return { timeLeft: () => Math.max(0, timeLeft() + ahead.atLeast) };
  // SST has cut the time left off at zero, so the real deadline is unknown.
  return {
    timeLeft: countDown(RETRY_MILLISECONDS),
    // Viewers get only the class of an error.
    clockError: `WrongClockError: ${formatWarning(warning)}`,
  };
}

/**
 * Uses a monotonic timer, so setting the clock does not affect the result. The result continues
 * below zero.
 */
function countDown(milliseconds: number): TimeLeft {
  const end = performance.now() + milliseconds;
  return () => Math.floor(end - performance.now());
}

/**
 * DynamoDB wrote its `Date` header between the start and the end of the call, and cut off the
 * milliseconds. So a slow call widens the range, and cannot make a right clock look wrong.
 *
 * @returns how many milliseconds this machine is ahead, or undefined if DynamoDB did not answer
 */
async function measureAhead({ dynamodb, tableName, keys }: UpdatableTable) {
  const abortSignal = AbortSignal.timeout(MEASURE_MILLISECONDS);
  const before = Date.now();
  // The SDK gives the headers only with an error, so this sends an update whose condition is never
  // true. Any refusal will do, also that of a permission.
  const refusal = await dynamodb
    .send(buildNoOpUpdate(tableName, keys), { abortSignal })
    .catch((error: unknown) => error);
  const { date } = asObject(asObject(asObject(refusal).$response).headers);
  const respondedAt = Date.parse(String(date));
  if (Number.isNaN(respondedAt)) return undefined;
  return { atLeast: before - respondedAt - 1_000, atMost: Date.now() - respondedAt };
}
