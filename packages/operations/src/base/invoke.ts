// Sends a probe: a direct invocation of the consumer or a subscriber that asks about the function,
// and gives it no events to handle.
import { InvokeCommand, type LambdaClient } from "@aws-sdk/client-lambda";
import { errorName } from "@todoke/core/base/errors";
import { parseJson } from "@todoke/core/base/json";
import { asObject } from "@todoke/core/base/object";
import { PROBE_REACHED, type Probe, probeEvent } from "@todoke/core/telemetry/probe";

interface ProbeTarget {
  readonly lambda: LambdaClient;
  readonly name: string;
}

export interface ProbeRequest {
  readonly probe?: Probe | undefined;
  /** More fields of the event, such as a dry run. */
  readonly fields?: object | undefined;
  /**
   * Whether the first attempt has an invented SQS record. With `never`, no attempt has one, because
   * the handler might take it for a real message.
   */
  readonly withRecord: boolean | "never";
  readonly abortSignal: AbortSignal;
}

export type Invoked =
  | { readonly kind: "answered"; readonly answer: unknown }
  /** The function cannot start, crashed, or throws whatever it gets. */
  | { readonly kind: "failed"; readonly error: string }
  /** The function starts, but the app's handler or wrapper accepts no probe. */
  | { readonly kind: "rejected"; readonly error: string };

/**
 * Invokes a function with a probe. The probe's batch is empty unless the app's wrapper fails on an
 * empty batch, so that other wrappers never see an invented message.
 *
 * If the probe fails, it is sent again. If it fails again, a third attempt uses another form of the
 * event. That tells a wrapper that rejects the probe from a function that fails on any event. After
 * an error of Lambda itself, there is no third attempt.
 *
 * @throws the SDK's error if Lambda did not run the function
 */
export async function sendProbe(
  target: ProbeTarget,
  { probe = {}, fields, withRecord, abortSignal }: ProbeRequest,
): Promise<Invoked> {
  async function invoke(event: object): Promise<Invoked> {
    const { FunctionError, Payload } = await target.lambda.send(
      new InvokeCommand({
        FunctionName: target.name,
        Payload: JSON.stringify({ ...event, ...fields }),
      }),
      { abortSignal },
    );
    const answer = parseJson(Payload?.transformToString() ?? "");
    if (!FunctionError) return { kind: "answered", answer };
    const { errorType = "Error", errorMessage = "" } = asObject(answer);
    const error = `${errorType}: ${errorMessage}`;
    // This error is the expected answer to `identify`, so the probe is not repeated.
    if (error.includes(PROBE_REACHED)) return { kind: "answered", answer: PROBE_REACHED };
    return { kind: "failed", error };
  }

  const event = probeEvent(probe, withRecord === true);
  const first = await invoke(event);
  if (first.kind === "answered") return first;
  // A single failure can be an instance that was being replaced.
  const second = await invoke(event).catch(() => first);
  if (second.kind === "answered" || isLambdaRuntimeError(second.error)) return second;
  // The other form has a record if the first had none, and the reverse. With `never`, it is not a
  // batch at all.
  const otherEvent =
    withRecord === "never"
      ? { todokeProbe: probe }
      : probeEvent({ ...probe, remember: true }, !withRecord);
  const other = await invoke(otherEvent).catch(() => second);
  if (other.kind === "answered" || isLambdaRuntimeError(other.error)) return other;
  // Code that fails at its start has not seen the event, so its error is the same with and without
  // a record.
  const isSameError = withoutIds(other.error) === withoutIds(second.error);
  return isSameError ? second : { kind: "rejected", error: second.error };
}

/** Todoke's handlers answer every probe with this list, as they do every batch. */
export const hasBatchResponse = (answer: unknown): boolean =>
  Array.isArray(asObject(answer).batchItemFailures);

/**
 * Whether a probe gets through to Todoke's handler. Ask this after an answer without a batch response.
 * If it does, the app's wrapper drops the handler's result, and Lambda deletes failed messages. If it
 * does not, the function may be correct: a wrapper can return early for an empty batch, and a
 * subscriber can be any handler.
 *
 * Only an error passes such a wrapper, so `true` costs the function one failed invocation.
 *
 * @throws the SDK's error if Lambda did not run the function
 */
export async function reachesHandler(
  target: ProbeTarget,
  request: Pick<ProbeRequest, "withRecord" | "abortSignal">,
): Promise<boolean> {
  const invoked = await sendProbe(target, { ...request, probe: { identify: true } });
  return invoked.kind === "answered" && invoked.answer === PROBE_REACHED;
}

/** With these errors of `sendProbe`, Lambda cannot run the function for SQS either. */
export const isCannotRunError = (error: unknown): boolean =>
  /^(TooManyRequests|KMS|EC2|ENI|Subnet|Invalid(Subnet|Security|Runtime|Zip))/.test(
    errorName(error),
  );

/**
 * An error of Lambda itself, such as `Runtime.ImportModuleError` or `Sandbox.Timedout`. No wrapper
 * has thrown it.
 */
const isLambdaRuntimeError = (error: string): boolean =>
  /^(Runtime|Sandbox|Extension)\./.test(error);

/** Times, ports and request ids differ between two attempts. */
const withoutIds = (error: string): string => error.replace(/[\w-]*\d[\w-]*/g, "");
