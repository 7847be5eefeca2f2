import { CloudWatchClient, GetMetricStatisticsCommand } from "@aws-sdk/client-cloudwatch";
import type { OldestMessage } from "@todoke/operations/base/context";
import { withIdleLimit } from "./idle-connections.ts";

/** CloudWatch gets one value per queue and minute, a few minutes late, and charges for each call. */
const CACHE_MILLISECONDS = 60_000;
const RANGE_MILLISECONDS = 5 * 60_000;
const TIMEOUT_MILLISECONDS = 2_000;

/**
 * Reads from CloudWatch the age of a queue's oldest message. The result is undefined if CloudWatch
 * has no recent value. A queue that is read at once has an age of 0.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-available-cloudwatch-metrics.html
 */
export function createQueueAge(): (queueUrl: string) => Promise<OldestMessage | undefined> {
  const cloudwatch = withIdleLimit(new CloudWatchClient());
  const cache = new Map<string, { until: number; oldest: Promise<OldestMessage | undefined> }>();
  const fetchOldest = async (queueUrl: string, now: number) => {
    const QueueName = new URL(queueUrl).pathname.split("/").at(-1);
    const { Datapoints = [] } = await cloudwatch.send(
      new GetMetricStatisticsCommand({
        Namespace: "AWS/SQS",
        MetricName: "ApproximateAgeOfOldestMessage",
        Dimensions: [{ Name: "QueueName", Value: QueueName }],
        StartTime: new Date(now - RANGE_MILLISECONDS),
        EndTime: new Date(now),
        Period: 60,
        Statistics: ["Maximum"],
      }),
      { abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) },
    );
    const [last] = Datapoints.toSorted((a, b) => Number(b.Timestamp) - Number(a.Timestamp));
    if (last?.Timestamp === undefined || last.Maximum === undefined) return undefined;
    return { at: last.Timestamp.getTime() - last.Maximum * 1_000, ageSeconds: last.Maximum };
  };
  return (queueUrl) => {
    const now = Date.now();
    const cached = cache.get(queueUrl);
    if (cached && now < cached.until) return cached.oldest;
    const oldest = fetchOldest(queueUrl, now);
    cache.set(queueUrl, { until: now + CACHE_MILLISECONDS, oldest });
    return oldest;
  };
}
