// The events that a handler has sent, as columns of its item in the subscriber's inbox. They lead
// from an event to its follow-ups without an index, and are written with the receipt.
import { isJsonObject } from "../base/json.ts";
import { utf8Bytes } from "../base/text.ts";
import { type Item, toPlain } from "../dynamodb/attribute-value.ts";
import type { FollowUp } from "../sending/follow-up.ts";

export interface FollowUps {
  /** The first ones. */
  readonly sent: readonly FollowUp[];
  /** Of all. */
  readonly sent_count: number;
}

/** A receipt is permanent, and a handler can send thousands of events. */
const MAX_LISTED = 20;
const MAX_LISTED_BYTES = 4_096;

const isFollowUp = (value: unknown): value is FollowUp =>
  isJsonObject(value) &&
  [value.event_id, value.event_type, value.message_id].every((one) => typeof one === "string");

export function readFollowUps(item: Item | undefined): FollowUps {
  const { sent, sent_count } = item ? toPlain(item) : {};
  return {
    sent: Array.isArray(sent) ? sent.filter(isFollowUp) : [],
    sent_count: typeof sent_count === "number" ? sent_count : 0,
  };
}

/**
 * A retry usually sends the same events again. It may also send others, and the earlier ones have
 * still happened.
 *
 * @param own what this attempt has sent
 */
export function mergeFollowUps(earlier: FollowUps, own: readonly FollowUp[]): FollowUps {
  const byName = Map.groupBy(
    [...earlier.sent, ...own],
    (one) => `${one.event_type}\t${one.event_id}\t${one.component ?? ""}`,
  );
  // A refused follow-up's dead letter has the id of its first message.
  const firsts = [...byName.values()].flatMap((copies) => copies.slice(0, 1));
  let bytes = 0;
  const sent = firsts.slice(0, MAX_LISTED).filter((one) => {
    bytes += utf8Bytes(JSON.stringify(one));
    return bytes <= MAX_LISTED_BYTES;
  });
  return { sent, sent_count: Math.max(byName.size, earlier.sent_count) };
}

/**
 * The types of which an attempt has left out an earlier id, and has sent a new one. The consumer takes
 * the new id for a new event.
 *
 * @param own what this attempt has sent
 */
export function typesWithChangedIds(earlier: FollowUps, own: readonly FollowUp[]): string[] {
  const idsOf = (all: readonly FollowUp[], type: string) =>
    new Set(all.filter(({ event_type }) => event_type === type).map(({ event_id }) => event_id));
  // An id that is not listed may still have been sent.
  const unlisted = earlier.sent_count - earlier.sent.length;
  return [...new Set(earlier.sent.map(({ event_type }) => event_type))].filter((type) => {
    const [before, now] = [idsOf(earlier.sent, type), idsOf(own, type)];
    const isAnyLeftOut = [...before].some((id) => !now.has(id));
    return isAnyLeftOut && [...now].filter((id) => !before.has(id)).length > unlisted;
  });
}
