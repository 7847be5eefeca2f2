// The checks of `todoke check` for Lambda functions and their event source mappings.
import {
  type EventSourceMappingConfiguration,
  type FunctionConfiguration,
  GetFunctionConcurrencyCommand,
  GetFunctionConfigurationCommand,
  type LambdaClient,
  paginateListEventSourceMappings,
} from "@aws-sdk/client-lambda";
import { limits } from "@todoke/core/base/limits";
import { areMetricsOff } from "@todoke/core/telemetry/metrics";
import { type Findings, failure, note, ok, REDEPLOY, warning } from "./finding.ts";
import { computeMaxReceives, type Queue } from "./queues.ts";

export const readFunction = (
  FunctionName: string,
  lambda: LambdaClient,
): Promise<FunctionConfiguration> =>
  lambda.send(new GetFunctionConfigurationCommand({ FunctionName }));

/** How Lambda reads a queue. */
export interface QueueReader {
  readonly queue: Queue;
  /** The queue's event source mappings, the enabled ones first. There should be exactly one. */
  readonly mappings: readonly EventSourceMappingConfiguration[];
  /**
   * The function of the first mapping. Under `sst dev`, that is a relay, which passes the messages
   * on to the app's function.
   */
  readonly mapped: FunctionConfiguration | undefined;
  /** The name of the app's function. */
  readonly functionName: string | undefined;
}

const isEnabled = ({ State = "" }: EventSourceMappingConfiguration) =>
  !["Disabling", "Disabled", "Deleting"].includes(State);

export async function readQueueReader(queue: Queue, lambda: LambdaClient): Promise<QueueReader> {
  const pages = await Array.fromAsync(
    paginateListEventSourceMappings({ client: lambda }, { EventSourceArn: queue.arn }),
  );
  const mappings = pages
    .flatMap((page) => page.EventSourceMappings ?? [])
    .filter(({ State }) => State !== "Deleting")
    .toSorted((a, b) => Number(isEnabled(b)) - Number(isEnabled(a)));
  const arn = mappings[0]?.FunctionArn;
  const mapped = arn === undefined ? undefined : await readFunction(arn, lambda);
  const functionName = mapped?.Environment?.Variables?.TODOKE_RELAY_TO ?? mapped?.FunctionName;
  return { queue, mappings, mapped, functionName };
}

/** @param expected the name of the function that should read the queue, if it is known */
export function checkMapping(
  { queue, mappings, mapped, functionName }: QueueReader,
  expected?: string,
): Findings {
  const [mapping] = mappings;
  if (!mapping || !mapped) return [failure("No function reads the queue.", REDEPLOY)];
  const { State, FunctionResponseTypes = [], FilterCriteria, ScalingConfig } = mapping;
  const { Timeout = 0, Environment } = mapped;
  const others = mappings.slice(1).filter(isEnabled);
  const isOtherFunction = expected !== undefined && functionName !== expected;
  return [
    (others.length > 0 || isOtherFunction) &&
      failure(
        "Another function reads the queue, and deletes its messages.",
        "Remove that function's event source mapping.",
      ),
    !isEnabled(mapping) &&
      failure(
        "The event source mapping is disabled, so messages wait.",
        "Resume the consumer in the dashboard, or enable the mapping. A deploy leaves it disabled.",
      ),
    isEnabled(mapping) && State !== "Enabled" && note(`The event source mapping is ${State}.`),
    !FunctionResponseTypes.includes("ReportBatchItemFailures") &&
      failure("Partial batch responses are off, so Lambda deletes failed messages.", REDEPLOY),
    Environment?.Variables?.SST_FUNCTION_ID !== undefined &&
      failure(
        "The stub of sst dev reads the queue, so messages are lost while sst dev is stopped.",
        "Run sst dev until its deploy has finished.",
      ),
    queue.visibilitySeconds <= Timeout &&
      failure(
        `A message is delivered again after ${queue.visibilitySeconds} seconds, and the function may run for ${Timeout}.`,
        `Lower the function's timeout, or ${describeVisibilityFix(queue, 6 * Timeout + 20)}.`,
      ),
    (FilterCriteria?.Filters?.length ?? 0) > 0 &&
      warning("Lambda deletes the messages that its filter does not match.", "Remove the filter."),
    // With partial batch responses, Lambda does not scale down when invocations fail.
    // https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-errorhandling.html
    !ScalingConfig?.MaximumConcurrency &&
      note(
        "It has no maximumConcurrency. While a service hangs, its retries can use all of the account's concurrency, also the sweeper's.",
        "Set maximumConcurrency. Keep the sum for all functions below the account's limit.",
      ),
    ok("It is enabled, with partial batch responses and a long enough visibility timeout."),
  ];
}

/** With a longer visibility timeout, fewer receives fit into the time that SQS keeps a message. */
function describeVisibilityFix({ redrive }: Queue, seconds: number): string {
  const maxReceives = computeMaxReceives(seconds);
  const receives =
    (redrive?.receives ?? 0) > maxReceives ? ` and its maxReceiveCount to ${maxReceives}` : "";
  return `set the queue's visibility timeout to ${seconds} seconds${receives}`;
}

/** For a function with Todoke's handler, which starts no work in its last seconds. */
export const checkTimeout = ({ Timeout = 0 }: FunctionConfiguration): Findings => [
  Timeout < limits.minTimeoutSeconds &&
    failure(
      `Its timeout of ${Timeout} seconds leaves too little time to write or publish.`,
      `Set it to at least ${limits.minTimeoutSeconds} seconds.`,
    ),
];

export async function checkConcurrency(
  FunctionName: string,
  lambda: LambdaClient,
): Promise<Findings> {
  const response = await lambda.send(new GetFunctionConcurrencyCommand({ FunctionName }));
  return [
    response.ReservedConcurrentExecutions === 0 &&
      failure("Its reserved concurrency is 0, so it never runs.", "Remove that limit."),
  ];
}

/**
 * For the consumer and the sweeper.
 *
 * @param leaseSeconds after which the sweeper publishes what this function has not marked as sent
 */
export function checkPublisher(
  { Timeout = 0 }: FunctionConfiguration,
  leaseSeconds: number,
): Findings {
  return [
    Timeout >= leaseSeconds &&
      warning(
        `It may run for ${Timeout} seconds, so the sweeper may publish its notifications again.`,
        `Keep its timeout below ${leaseSeconds} seconds.`,
      ),
  ];
}

export const checkMetrics = ({ Environment }: FunctionConfiguration): Findings => [
  areMetricsOff(Environment?.Variables ?? {}) &&
    warning(
      "It writes no metrics, so the alarms on them see nothing.",
      "Remove POWERTOOLS_METRICS_DISABLED.",
    ),
];
