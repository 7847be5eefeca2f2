// Counts the requests of a webhook in CloudWatch's embedded metric format. A log line needs no
// permission, and a refused request must not write to a queue or a table.
import { areMetricsOff, metrics, WEBHOOK_ACCEPTED } from "@todoke/core/telemetry/metrics";
import { Resource } from "sst";
import { findLinkedComponent } from "./linked-queue.ts";
import { buildLogLevelFields } from "./log.ts";
import { parseQueueRegion } from "./region.ts";

const LOCAL_TIMEOUT_MILLISECONDS = 2_000;

/** @returns why the overview and the alarm cannot see this webhook, if they cannot */
export function explainUncounted(to: string | undefined): string | undefined {
  if (areMetricsOff(process.env)) return "POWERTOOLS_METRICS_DISABLED is set";
  const { inbox, queue = "" } = findLinkedComponent(Resource, to) ?? {};
  if (!inbox) return "the route has not found its component";
  // CloudWatch keeps a metric in the region of the log that has its line.
  const region = parseQueueRegion(queue);
  const isElsewhere = region !== undefined && region !== process.env.AWS_REGION;
  return isElsewhere ? `the route does not run in ${region}, as its component does` : undefined;
}

/**
 * Writes a metric line that counts the request by the webhook's name and the result. A refused
 * request gets a second line, for the alarm. Never throws.
 *
 * @param result `WEBHOOK_ACCEPTED`, or why the request was refused
 */
export async function countWebhookRequest(
  name: string,
  result: string,
  to: string | undefined,
): Promise<void> {
  const { inbox, localMetrics } = findLinkedComponent(Resource, to) ?? {};
  if (areMetricsOff(process.env) || !inbox) return;
  // Both lines get the same time, because the sweeper compares their counts by minute.
  const Timestamp = Date.now();
  const formatLine = (Name: string, extraDimensions = {}) => {
    const dimensions = { service: "webhook", inbox, ...extraDimensions };
    const metric = {
      Namespace: metrics.namespace,
      Dimensions: [Object.keys(dimensions)],
      Metrics: [{ Name, Unit: "Count" }],
    };
    const _aws = { Timestamp, CloudWatchMetrics: [metric] };
    return `${JSON.stringify({ _aws, ...dimensions, [Name]: 1, ...buildLogLevelFields() })}\n`;
  };
  const alarmLine = result === WEBHOOK_ACCEPTED ? "" : formatLine(metrics.webhook.refused);
  const resultLine = formatLine(metrics.webhook.requests, { result: `${name}/${result}` });
  if (alarmLine) process.stdout.write(alarmLine);
  if (localMetrics === undefined) {
    process.stdout.write(resultLine);
    return;
  }
  // The local system needs the lines posted, because it cannot read the output of a server that
  // `todoke exec` runs.
  const signal = AbortSignal.timeout(LOCAL_TIMEOUT_MILLISECONDS);
  await fetch(localMetrics, { method: "POST", body: alarmLine + resultLine, signal }).catch(
    () => {},
  );
}
