// When the local system delivers a failed message again.
import { limits } from "@todoke/core/base/limits";
import { QUICK_PAUSES_SECONDS, type RetryPolicy } from "@todoke/core/retrying/policy";
import { hasQuickRetries, toDeliverySettings } from "@todoke/core/subscriber/delivery";
import type { Component } from "../base/app.ts";
import type { HiddenMessage } from "../engines/hidden-messages.ts";

export interface Pauses {
  /**
   * With `true`, functions have the quick retries that they have on AWS, and the pauses of `RetryAfter`.
   * With `false`, `redeliverySeconds` replaces both.
   */
  readonly quickRetries: boolean;
  /**
   * Every other pause of a message that failed, or whose process died. Undefined: as on AWS, until
   * the queue's visibility timeout ends.
   */
  readonly redeliverySeconds: number | undefined;
}

export const buildConsumerRetries = (component: Component, pauses: Pauses): RetryPolicy => ({
  isQuick: pauses.quickRetries && (component.quickRetries ?? true),
  pauseSeconds: pauses.redeliverySeconds ?? limits.visibilitySeconds,
  maxAttempts: limits.maxReceives,
  ...(!pauses.quickRetries && { skipsDelays: true }),
});

export function buildSubscriberRetries(
  name: string,
  component: Component,
  pauses: Pauses,
): RetryPolicy {
  const options = component.subscribers[name] ?? {};
  const { visibilitySeconds, maxAttempts } = toDeliverySettings(options);
  return {
    isQuick: pauses.quickRetries && hasQuickRetries(options, component.quickRetries),
    pauseSeconds: pauses.redeliverySeconds ?? visibilitySeconds,
    maxAttempts,
    ...(!pauses.quickRetries && { skipsDelays: true }),
  };
}

const ALL_QUICK_SECONDS = QUICK_PAUSES_SECONDS.reduce((sum, seconds) => sum + seconds);

/**
 * Lets time pass for a message that waits for its retry.
 *
 * If the time covers all quick pauses, their receives count as made. Otherwise an event that has
 * waited for hours by the moved clock would still have its pauses of 15 and 45 seconds ahead.
 */
export function passTime(message: HiddenMessage, seconds: number, policy: RetryPolicy): void {
  const { isQuick, pauseSeconds, maxAttempts } = policy;
  message.shorten(seconds * 1_000);
  const currentPauseSeconds = message.changedSeconds() ?? pauseSeconds;
  // A longer pause is from `RetryAfter`, and no quick retry would have come during it.
  const isInQuickPause =
    isQuick && currentPauseSeconds !== pauseSeconds && currentPauseSeconds < ALL_QUICK_SECONDS;
  if (!isInQuickPause || seconds < ALL_QUICK_SECONDS) return;
  // The function still gets the last attempt.
  message.countReceives(Math.min(QUICK_PAUSES_SECONDS.length, maxAttempts - 1));
}
