/** US dollars for one of each, in us-east-1, on demand and without the free tier. */
export const prices = {
  /** https://aws.amazon.com/dynamodb/pricing/on-demand/ */
  writeUnits: 0.625e-6,
  readUnits: 0.125e-6,
  /** Standard queues: https://aws.amazon.com/sqs/pricing/ */
  sqsCalls: 0.4e-6,
  /** Standard topics. A batch of up to 64 KB is one request: https://aws.amazon.com/sns/pricing/ */
  snsCalls: 0.5e-6,
  /** On arm64 with SST's default of 1 GB: https://aws.amazon.com/lambda/pricing/ */
  invocations: 0.2e-6,
  lambdaSeconds: 0.0000133334,
  /** https://aws.amazon.com/eventbridge/pricing/ */
  schedules: 1e-6,
  /** HTTPS, with the router's function: https://aws.amazon.com/cloudfront/pricing/ */
  cloudFrontRequests: 1.1e-6,
  /** Lines of 400 bytes, at 0.50 per GB: https://aws.amazon.com/cloudwatch/pricing/ */
  logLines: 0.2e-6,
  /** GetMetricStatistics: https://aws.amazon.com/cloudwatch/pricing/ */
  metricReads: 10e-6,
} as const;

/** US dollars a month: https://aws.amazon.com/cloudwatch/pricing/ */
export const monthlyPrices = { customMetric: 0.3, alarm: 0.1, dashboard: 3 } as const;

export type Usage = { -readonly [Name in keyof typeof prices]?: number };

export function computeDollars(usage: Usage): number {
  const amounts: Readonly<Record<string, number>> = usage;
  return Object.entries(prices).reduce(
    (sum, [name, price]) => sum + price * (amounts[name] ?? 0),
    0,
  );
}
