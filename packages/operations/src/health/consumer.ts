import {
  GetEventSourceMappingCommand,
  UpdateEventSourceMappingCommand,
} from "@aws-sdk/client-lambda";
import { errorText } from "@todoke/core/base/errors";
import { abortBefore, type TimeLeft } from "@todoke/core/base/time";
import {
  type ConsumerPause,
  readConsumerPause,
  requestConsumerPause,
  savePauseResult,
} from "@todoke/core/ops/consumer-pause";
import { type Actor, createAuditEntry } from "../activity/activity.ts";
import { commitAction } from "../activity/commit.ts";
import { CONTROL_PLANE_MILLISECONDS } from "../activity/deploys.ts";
import { type Cache, noCache } from "../base/cache.ts";
import type { ConsumerFunction, OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";
import type * as c from "../contract.ts";

// Pausing the consumer disables its event source mapping. A call to Lambda cannot be part of a
// transaction, so the request is committed with its audit row first and applied afterwards. If the
// API dies in between, or Lambda refuses, the sweeper function applies it.

/**
 * Pauses or resumes the consumer. Batches that are being processed are completed.
 *
 * @throws ApiProblem if the request could not be committed; nothing has changed then
 */
export async function setConsumerPaused(
  paused: boolean,
  by: Actor,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const consumer = requireConsumer(context);
  const entry = createAuditEntry(paused ? "consumer.pause" : "consumer.resume", by, context);
  const { id: audit_id, actor, at, reason = "" } = entry;
  const request: ConsumerPause = { audit_id, paused, by: actor, at, reason, applied: false };
  const effects = [requestConsumerPause(context.tables, request)];
  await commitAction({ entry, effects, key: by.key }, timeLeft, context);
  // The request is stored, so a failure here only delays it.
  await applyPauseRequest(request, consumer, timeLeft, context).catch(() => {});
}

/** @returns Lambda's error, if it refused */
async function applyPauseRequest(
  request: ConsumerPause,
  consumer: ConsumerFunction,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<string | undefined> {
  const update = { UUID: consumer.mapping, Enabled: !request.paused };
  const abort = () => ({ abortSignal: abortBefore(timeLeft, 1_000) });
  const error = await consumer.lambda
    .send(new UpdateEventSourceMappingCommand(update), abort())
    .then(() => undefined, errorText);
  if (await savePauseResult(request, error, context, abort())) return error;
  // A newer request exists, and our call may have reached Lambda after the call for that request.
  // So the newer request is applied again.
  const newer = await readConsumerPause(context);
  return newer && applyPauseRequest(newer, consumer, timeLeft, context);
}

/** Applies the last request, unless Lambda has accepted it. @returns Lambda's error, if it refused */
export async function applyWaitingRequest(
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<string | undefined> {
  const request = await readConsumerPause(context);
  if (request === undefined || request.applied) return undefined;
  return applyPauseRequest(request, requireConsumer(context), timeLeft, context);
}

const STATES: Readonly<Record<string, c.Consumer["state"]>> = {
  Disabling: "pausing",
  Disabled: "paused",
  Enabling: "resuming",
};

/** Whether Lambda delivers messages to the consumer, and who paused it. */
export const readConsumer = async (context: OperationsContext): Promise<c.Consumer> =>
  readConsumerAfter(await readConsumerPause(context), noCache, context);

/** {@link readConsumer} for a caller that has read the last request to pause or resume. */
export async function readConsumerAfter(
  request: ConsumerPause | undefined,
  cache: Cache,
  context: OperationsContext,
): Promise<c.Consumer> {
  const { lambda, mapping: UUID } = requireConsumer(context);
  const pause = request?.paused
    ? { by: request.by, at: request.at, reason: request.reason }
    : undefined;
  if (request?.applied === false) {
    return { state: pause ? "pausing" : "resuming", pause, error: request.error };
  }
  const { State = "" } = await cache(
    // Each request to pause or resume has its own cache key. So a new request shows at once, even
    // if another process has made it.
    `mapping ${request?.audit_id}`,
    () => lambda.send(new GetEventSourceMappingCommand({ UUID })),
    // Any other state is about to change.
    ({ State }) => (State === "Enabled" || State === "Disabled" ? CONTROL_PLANE_MILLISECONDS : 0),
  );
  // A deploy passes through `Updating`, and leaves the mapping enabled or disabled as it was.
  const state = State === "Updating" && pause ? "paused" : (STATES[State] ?? "running");
  if (state === "pausing" || state === "paused") return { state, pause };
  return { state, resumed_at: pause ? undefined : request?.at };
}

function requireConsumer({ consumer }: OperationsContext): ConsumerFunction {
  if (consumer === undefined) throw new ApiProblem("not_found");
  return consumer;
}
