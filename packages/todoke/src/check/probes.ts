// `todoke check` invokes each function with a probe: a special event that makes Todoke's handler
// test its access to its resources, instead of processing messages.
import type { LambdaClient } from "@aws-sdk/client-lambda";
import { errorName, errorText } from "@todoke/core/base/errors";
import { asObject } from "@todoke/core/base/object";
import type { ProbeAnswer, Reach } from "@todoke/core/telemetry/probe";
import { isDevStubResponse } from "@todoke/operations/base/dev-stub";
import {
  hasBatchResponse,
  type Invoked,
  isCannotRunError,
  reachesHandler,
  sendProbe,
} from "@todoke/operations/base/invoke";
import type { Check } from "@todoke/operations/contract";
import type { TimerCheckResult } from "@todoke/operations/health/timer-check";
import {
  type Finding,
  type Findings,
  failure,
  ok,
  toSentence,
  unknown,
  warning,
} from "./finding.ts";

/** A cold start may take ten seconds, and SST's stub waits sixteen for `sst dev`. */
const TIMEOUT_MILLISECONDS = 60_000;

export interface Probed {
  readonly findings: Findings;
  /** Undefined unless Todoke's handler has answered. Only the sweeper gives `checks` and `timers`. */
  readonly answer?: ProbeAnswer & {
    readonly checks?: readonly Check[];
    readonly timers?: Partial<TimerCheckResult>;
  };
}

/**
 * Asks a function to try its resources, with its own role and network.
 *
 * The probe sends a queue or the topic an empty batch. AWS does not document whether it checks
 * permissions before it refuses that, so a missing permission may go unnoticed. A KMS key is never
 * tried.
 *
 * @param options.withRecord For the consumer, a boolean: whether the probe has an invented SQS
 * record, for a wrapper that fails on an empty batch. For other functions, the default `never`: a
 * subscriber can be any handler, and would take the record for a real message.
 */
export async function probeFunction(
  name: string,
  {
    withRecord = "never",
    queueUrl,
  }: { withRecord?: boolean | "never"; queueUrl?: string | undefined },
  lambda: LambdaClient,
): Promise<Probed> {
  const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
  const target = { lambda, name };
  const request = { probe: { check: true, queueUrl }, withRecord, abortSignal };
  const isTodokeHandler = () => reachesHandler(target, { withRecord, abortSignal });
  try {
    const probe = async () =>
      interpretProbeResult(await sendProbe(target, request), isTodokeHandler);
    const first = await probe();
    // A small function can use up a call's time limit on its cold start alone.
    const wasSlow = first.answer?.reach?.some(({ error }) => error?.startsWith("TimeoutError"));
    return wasSlow ? await probe() : first;
  } catch (error) {
    if (!isCannotRunError(error) && errorName(error) !== "ResourceConflictException") throw error;
    const text = toSentence(errorText(error));
    // Lambda also throttles a function that is only busy, so throttling is no failure here.
    // `checkConcurrency` reports a reserved concurrency of 0.
    const finding = /^(TooManyRequests|ResourceConflict)/.test(errorName(error))
      ? unknown(`Lambda did not run it. ${text}`, "Run the command again.")
      : failure(`Lambda cannot start it. ${text}`, "Check its VPC settings and its KMS key.");
    return { findings: [finding] };
  }
}

const NOT_CHECKED = "It starts, but its access was not checked.";
export const WRAPPER_REMEDY =
  "Pass an event with todokeProbe to the handler that Todoke has made, and return its result.";

async function interpretProbeResult(
  invoked: Invoked,
  isTodokeHandler: () => Promise<boolean>,
): Promise<Probed> {
  const toResult = (finding: Finding) => ({ findings: [finding] });
  if (invoked.kind !== "answered") {
    const text = toSentence(invoked.error);
    return toResult(
      invoked.kind === "failed"
        ? failure(`It fails. ${text}`, "Read its log, fix the cause and deploy.")
        : warning(`${NOT_CHECKED} It refused the probe. ${text}`, WRAPPER_REMEDY),
    );
  }
  if (isDevStubResponse(invoked.answer)) {
    return toResult(failure("sst dev is not running, so its messages wait.", "Start sst dev."));
  }
  const answer: NonNullable<Probed["answer"]> = asObject(invoked.answer);
  const { reach, postgres } = answer;
  // If Todoke's handler has run, and the answer has neither `reach` nor a batch response, the app's
  // wrapper around that handler has dropped its result.
  if (reach === undefined && !hasBatchResponse(answer) && (await isTodokeHandler())) {
    return toResult(
      failure("Its wrapper drops the result, so Lambda deletes failed messages.", WRAPPER_REMEDY),
    );
  }
  if (!Array.isArray(reach)) {
    const message = `${NOT_CHECKED} The answer is not Todoke's. A wrapper that drops the result loses failed messages.`;
    return toResult(warning(message, WRAPPER_REMEDY));
  }
  // The consumer and the sweeper try some resources with several calls.
  const resources = new Set(reach.map(({ resource }) => resource));
  const findings = [
    ...reach.map(describeReach),
    postgres?.error !== undefined &&
      failure(`It cannot use Postgres. ${toSentence(postgres.error)}`, "Check the database."),
    ok(`It starts, and reaches its ${resources.size} resources.`),
  ];
  return { findings, answer };
}

function describeReach({ resource, error, isOptional, need }: Reach): Finding | undefined {
  if (error === undefined) return undefined;
  const chooseRemedy = (): string => {
    if (/AccessDenied|Authorization|KMS/.test(error)) return "Allow the call in its role.";
    if (/NotFound|DoesNotExist|NonExistent/.test(error))
      return "Restore it. For a table, follow docs/rollback.md.";
    if (/Unavailable|Internal|Throttl/.test(error))
      return "AWS has refused the call for now. Run the command again.";
    return "Check its network. In a VPC it needs a NAT or an endpoint for each service.";
  };
  const message = need
    ? `It cannot use ${need.action} on ${resource}. ${toSentence(error)} ${need.effect}`
    : `It cannot use ${resource}. ${toSentence(error)}`;
  return (isOptional ? warning : failure)(message, chooseRemedy());
}
