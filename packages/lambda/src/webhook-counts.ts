// Reads from CloudWatch what webhook-metrics.ts has counted.
import {
  CloudWatchClient,
  GetMetricDataCommand,
  GetMetricStatisticsCommand,
} from "@aws-sdk/client-cloudwatch";
import { metrics } from "@todoke/core/telemetry/metrics";
import type { WebhookCounts } from "@todoke/sweeper/tasks/webhooks";
import { withIdleLimit } from "./idle-connections.ts";

const TIMEOUT_MILLISECONDS = 4_000;

/** @param inbox the deployed name of the inbox table */
export function createWebhookCounts(
  inbox: string,
  cloudwatch = withIdleLimit(new CloudWatchClient()),
): WebhookCounts {
  const withTimeout = () => ({ abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) });
  return {
    async refused(from, to) {
      const command = new GetMetricStatisticsCommand({
        Namespace: metrics.namespace,
        MetricName: metrics.webhook.refused,
        Dimensions: [
          { Name: "service", Value: "webhook" },
          { Name: "inbox", Value: inbox },
        ],
        StartTime: new Date(from),
        EndTime: new Date(to),
        Period: 60,
        Statistics: ["Sum"],
      });
      const { Datapoints = [] } = await cloudwatch.send(command, withTimeout());
      return Datapoints.map(({ Timestamp, Sum = 0 }) => ({ at: Number(Timestamp), count: Sum }));
    },

    // Only the app's code knows the names of its webhooks, so this is a query of Metrics Insights.
    // ListMetrics could find them too, but shows a new metric up to 15 minutes late.
    // https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/cloudwatch-metrics-insights-querylanguage.html
    async requests(from, to) {
      // A table's name cannot hold a quote.
      const Expression = `SELECT SUM("${metrics.webhook.requests}") FROM "${metrics.namespace}" WHERE "inbox" = '${inbox}' GROUP BY "result"`;
      const command = new GetMetricDataCommand({
        MetricDataQueries: [{ Id: "requests", Expression, Period: 60 }],
        StartTime: new Date(from),
        EndTime: new Date(to),
      });
      const { MetricDataResults = [] } = await cloudwatch.send(command, withTimeout());
      return MetricDataResults.flatMap(
        ({ Label = "", StatusCode, Timestamps = [], Values = [] }) => {
          if (StatusCode !== "Complete") throw new Error(`CloudWatch answered ${StatusCode}`);
          // A refusal with another label is still in the alarm's metric, and is shown without a name.
          const [, webhook, result] = /([\w-]+)\/(\w+)/.exec(Label) ?? [];
          if (webhook === undefined || result === undefined) return [];
          return Timestamps.map((at, index) => ({
            webhook,
            result,
            at: Number(at),
            count: Values[index] ?? 0,
          }));
        },
      );
    },
  };
}
