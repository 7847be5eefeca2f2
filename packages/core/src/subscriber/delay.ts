// A subscriber's part of `RetryAfter`. See retrying/delays.ts.
//
// The release stores `not_before` in the notification's item, in epoch milliseconds, and the next
// claim checks it in its condition. So each copy of the notification waits, an early delivery
// counts no attempt, and the subscriber needs no link to Ops.
//
// A message that an operator has sent again ends the delay. It may then ask for a delay itself,
// which it must keep. So its first claim adds its id to the set `resent_ids`.
import { requestedPauseOf } from "../base/errors.ts";
import type { Clock } from "../base/time.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import { computeNotBefore, describeRefusedDelay } from "../retrying/delays.ts";

/** How a message keeps a delay. */
export interface Delaying {
  /** `resent`: an operator has sent it again. `skips`: it is never early, as with `--once`. */
  readonly mode: "waits" | "resent" | "skips";
  /** @returns the text for a delay that must be refused, or else undefined. It never throws. */
  check(notBefore: string): Promise<string | undefined>;
}

export interface DelayedMessage {
  readonly messageId: string;
  /** Undefined in a test, where `RetryAfter` is an ordinary error. */
  readonly delaying?: Delaying | undefined;
}

/** Lambda retries an invocation by SNS after one minute, and again after two more. */
const TOPIC_RETRY_MILLISECONDS = 180_000;

/** For a function that is subscribed to the topic directly. */
export const createTopicDelaying = (clock: Clock): Delaying => ({
  mode: "waits",
  check: async (notBefore) =>
    Date.parse(notBefore) - clock() > TOPIC_RETRY_MILLISECONDS
      ? describeRefusedDelay("the function has no queue, and Lambda retries for only three minutes")
      : undefined,
});

export const DELAY_COLUMNS = ["not_before", "resent_ids"];

/** What a claim's update needs for the delay. */
export interface DelayRule {
  /** Each of these three continues a clause of the update, or is empty. `and` uses `:now`. */
  readonly and: string;
  readonly add: string;
  readonly remove: string;
  readonly values: object;
  /** Whether the item fails that condition. */
  isEarly(item: Item, now: number): boolean;
}

/** The claim ignores a delay, and leaves it in the item. */
export const NO_DELAY_RULE: DelayRule = {
  and: "",
  add: "",
  remove: "",
  values: {},
  isEarly: () => false,
};

export function buildDelayRule(carrier: DelayedMessage | undefined): DelayRule {
  if (carrier?.delaying === undefined) return NO_DELAY_RULE;
  const endsDelay = { ...NO_DELAY_RULE, remove: ", not_before" };
  const isDue = "attribute_not_exists(not_before) OR not_before <= :now";
  const isEarly = (item: Item, now: number) => Number(item.not_before?.N) > now;
  const id = carrier.messageId;
  switch (carrier.delaying.mode) {
    case "skips":
      return endsDelay;
    case "waits":
      return { ...endsDelay, and: ` AND (${isDue})`, isEarly };
    case "resent":
      return {
        ...endsDelay,
        and: ` AND (${isDue} OR NOT contains(resent_ids, :id))`,
        add: ", resent_ids :ids",
        values: { ":id": id, ":ids": new Set([id]) },
        isEarly: (item, now) => isEarly(item, now) && item.resent_ids?.SS?.includes(id) === true,
      };
  }
}

/**
 * The delay that a failed attempt asks for.
 *
 * @returns undefined unless the error is a `RetryAfter` whose value can be read. `refusal` is set if
 * the message cannot be kept that long.
 */
export async function findRequestedDelay(
  error: unknown,
  now: number,
  carrier: DelayedMessage | undefined,
): Promise<{ readonly notBefore: string; readonly refusal: string | undefined } | undefined> {
  const pause = requestedPauseOf(error);
  if (pause === undefined || carrier?.delaying === undefined) return undefined;
  const notBefore = computeNotBefore(pause, now);
  return { notBefore, refusal: await carrier.delaying.check(notBefore) };
}

/** A claim has failed, because the delay in this item has not ended. */
export interface Early {
  readonly kind: "early";
  readonly key: string;
  readonly item: Item;
}
