// How SQS and Lambda deliver to one subscriber. The component and the local system both use this.
import { daysToSeconds, limits } from "../base/limits.ts";
import { parseSubscriberTypes } from "./filter.ts";

/** What an app has chosen. */
export interface DeliveryOptions {
  readonly timeoutSeconds?: number | undefined;
  readonly maxAttempts?: number | undefined;
  readonly quickRetries?: boolean | undefined;
  /** Sorted. Undefined for all types. */
  readonly types?: readonly string[] | undefined;
}

export interface DeliverySettings {
  readonly timeoutSeconds: number;
  readonly visibilitySeconds: number;
  readonly batchSize: number;
  /** Receives before SQS moves a message to the undelivered queue. */
  readonly maxAttempts: number;
}

/** About half a day of retries with the default timeout. */
const DEFAULT_ATTEMPTS = 200;

/** Lambda's maximum. */
const MAX_TIMEOUT_SECONDS = 15 * 60;

/**
 * A message that SQS moves to the undelivered queue keeps its age. The last day of the retention is
 * for the sweeper, which stores the message as a row.
 */
const MAX_RETRY_SECONDS = daysToSeconds(limits.queueRetentionDays - 1);

export function toDeliverySettings({
  timeoutSeconds,
  maxAttempts,
}: DeliveryOptions): DeliverySettings {
  const seconds = timeoutSeconds ?? limits.consumerTimeoutSeconds;
  return {
    timeoutSeconds: seconds,
    // The same rule as for `limits.visibilitySeconds`.
    visibilitySeconds: 6 * seconds + 20,
    // A batch shares one timeout, and the notifications of a FIFO group run one after another.
    batchSize: timeoutSeconds === undefined ? limits.batchSize : 1,
    maxAttempts: maxAttempts ?? DEFAULT_ATTEMPTS,
  };
}

/**
 * Quick retries use up four attempts in about a minute. So a subscriber whose attempts the app has
 * limited gets them only if it asks for them: it would otherwise give up noticeably earlier.
 *
 * @param componentDefault the component's `quickRetries`
 * @param receives what its queue allows, which a transform can change
 */
export const hasQuickRetries = (
  { quickRetries, maxAttempts }: DeliveryOptions,
  componentDefault = true,
  receives = DEFAULT_ATTEMPTS,
): boolean =>
  quickRetries ?? (componentDefault && maxAttempts === undefined && receives >= limits.minReceives);

/** For the component and for `subscribe`. @returns an error message, unless the argument is valid */
export const findQuickRetriesFault = (value: unknown): string | undefined =>
  value === undefined || typeof value === "boolean"
    ? undefined
    : `quickRetries is ${formatValue(value)}. Use true or false.`;

/**
 * Checks the arguments of `subscribe`. Their type is `unknown`, because SST runs a configuration
 * without checking its types.
 *
 * @returns the options, or an error message
 */
export function parseDeliveryOptions(args: {
  readonly timeout?: unknown;
  readonly maxAttempts?: unknown;
  readonly quickRetries?: unknown;
  readonly types?: unknown;
}): DeliveryOptions | string {
  const { timeout, maxAttempts } = args;
  const timeoutSeconds = timeout === undefined ? undefined : toSeconds(timeout);
  if (
    timeoutSeconds !== undefined &&
    !isWholeBetween(timeoutSeconds, limits.minTimeoutSeconds, MAX_TIMEOUT_SECONDS)
  ) {
    return `timeout is ${formatValue(timeout)}. Use a text from "10 seconds" to "15 minutes", in whole seconds.`;
  }
  if (maxAttempts !== undefined && !isWholeBetween(maxAttempts, 1, limits.maxReceives)) {
    return `maxAttempts is ${formatValue(maxAttempts)}. Use a whole number from 1 to ${limits.maxReceives}.`;
  }
  const fault = findQuickRetriesFault(args.quickRetries);
  if (fault) return fault;
  const quickRetries = typeof args.quickRetries === "boolean" ? args.quickRetries : undefined;
  const types = parseSubscriberTypes(args.types);
  if (typeof types === "string") return types;
  const options = { timeoutSeconds, maxAttempts, quickRetries, types };
  const delivery = toDeliverySettings(options);
  const allowedAttempts = Math.floor(MAX_RETRY_SECONDS / delivery.visibilitySeconds);
  if (delivery.maxAttempts <= allowedAttempts) return options;
  return `with this timeout, attempts are ${delivery.visibilitySeconds} seconds apart. SQS deletes a message after ${limits.queueRetentionDays} days, so it could be lost before it is stored as undelivered. Set maxAttempts to ${allowedAttempts} or less.`;
}

/** @returns NaN if it is not a duration */
function toSeconds(timeout: unknown): number {
  const [, count, unit] =
    (typeof timeout === "string" && /^([\d.]+) (second|minute)s?$/.exec(timeout)) || [];
  return Number(count) * (unit === "minute" ? 60 : 1);
}

const isWholeBetween = (value: unknown, min: number, max: number): value is number =>
  typeof value === "number" && Number.isInteger(value) && value >= min && value <= max;

function formatValue(value: unknown): string {
  if (typeof value === "string") return `"${value}"`;
  return typeof value === "number" ? String(value) : "not a plain value";
}
