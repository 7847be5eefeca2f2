import type { Server } from "node:http";
import { isDeepStrictEqual } from "node:util";
import { createAdaptorServer } from "@hono/node-server";
import { isCrossSite } from "@todoke/api/local-origin";
import type { OldestMessage } from "@todoke/operations/base/context";
import { Hono } from "hono";
import type { MovedClock } from "../base/clock.ts";
import { close, listen } from "../base/server.ts";
import type { LocalAws } from "./aws.ts";
import { createCustomMetrics } from "./custom-metrics.ts";

export type CloudWatch = Awaited<ReturnType<typeof startCloudWatch>>;

/** Of GetMetricStatistics or GetMetricData. Times are epoch seconds. */
interface MetricRequest {
  readonly StartTime: number;
  readonly EndTime: number;
  readonly Namespace?: string;
  readonly MetricName?: string;
  readonly Dimensions?: readonly { Name: string; Value: string }[];
  readonly MetricDataQueries?: readonly { Expression?: string }[];
}

/** The one form of a Metrics Insights query that Todoke sends. */
const QUERY = /^SELECT SUM\("(\w+)"\) FROM "(\w+)" WHERE "(\w+)" = '([^']*)' GROUP BY "(\w+)"$/;

/**
 * Serves the metrics that Todoke reads: the age of a queue's oldest message, the number of its
 * delayed ones, and the requests of webhooks. The metrics are available without delay.
 */
export async function startCloudWatch(
  { messaging }: { readonly messaging: Pick<LocalAws["messaging"], "oldestIn" | "inspect"> },
  clock: MovedClock,
) {
  function oldestMessage(name: string): OldestMessage | undefined {
    // As on AWS, a standard queue leaves a message out of its age from the third receive.
    const sentAt = messaging.oldestIn({ name }, name.endsWith(".fifo") ? Infinity : 2);
    if (sentAt === undefined) return undefined;
    // SQS runs on the machine's clock.
    const at = clock.timeOf(sentAt);
    return { at, ageSeconds: (clock.now() - at) / 1_000 };
  }
  const metrics = createCustomMetrics(clock.now);
  function readDatapoints({
    Namespace,
    MetricName,
    Dimensions = [],
    StartTime,
    EndTime,
  }: MetricRequest) {
    if (Namespace === "AWS/SQS") {
      const name = Dimensions[0]?.Value ?? "";
      const Maximum =
        MetricName === "ApproximateNumberOfMessagesDelayed"
          ? messaging.inspect({ name }).delayed
          : (oldestMessage(name)?.ageSeconds ?? 0);
      return [{ Timestamp: clock.now() / 1_000, Maximum }];
    }
    const wanted = Object.fromEntries(Dimensions.map(({ Name, Value }) => [Name, Value]));
    return metrics
      .read(Namespace, MetricName, StartTime, EndTime)
      .filter(({ dimensions }) => isDeepStrictEqual(dimensions, wanted))
      .flatMap(({ points }) => points.map(([Timestamp, Sum]) => ({ Timestamp, Sum })));
  }
  const app = new Hono().post("*", async (http) => {
    if (isCrossSite(http.req.header())) return http.body(null, 403);
    const request = await http.req.json<MetricRequest>();
    const [query] = request.MetricDataQueries ?? [];
    if (query === undefined) return http.json({ Datapoints: readDatapoints(request) });
    const [, name, namespace, key = "", value, group] = QUERY.exec(query.Expression ?? "") ?? [];
    if (group === undefined) return http.json({ __type: "ValidationError" }, 400);
    const MetricDataResults = metrics
      .read(namespace, name, request.StartTime, request.EndTime)
      .filter(({ dimensions }) => dimensions[key] === value)
      .map(({ dimensions, points }) => ({
        Label: dimensions[group],
        StatusCode: "Complete",
        Timestamps: points.map(([at]) => at),
        Values: points.map(([, sum]) => sum),
      }));
    return http.json({ MetricDataResults });
  });
  const server = createAdaptorServer({ fetch: app.fetch }) as Server; // HTTP/1 is the default.
  const port = await listen(server);
  return {
    /** For `AWS_ENDPOINT_URL_CLOUDWATCH`. */
    url: `http://127.0.0.1:${port}`,
    oldestMessage,
    metrics,
    stop: () => close(server),
  };
}
