// A handler's follow-ups are stored as columns of the notification's item in the subscriber's
// inbox. They lead from an event to its follow-ups without an index, and are written with the
// receipt.
import { isJsonObject } from "../base/json.ts";
import { utf8Bytes } from "../base/text.ts";
import { type Item, toPlain } from "../dynamodb/attribute-value.ts";
import type { OuterStep } from "../hooks/inside-step.ts";
import type { FollowUp } from "../sending/follow-up.ts";

export interface StoredFollowUp extends FollowUp {
  /** The step whose function has sent it, which a retry can skip. `sql` means that it had `tx`. */
  readonly inside?: OuterStep;
}

export interface FollowUps {
  /** The first follow-ups. */
  readonly sent: readonly StoredFollowUp[];
  /** How many there are in all. */
  readonly sent_count: number;
}

/** The list is limited, because a receipt is permanent, and a handler can send thousands of events. */
const MAX_LISTED = 20;
const MAX_LISTED_BYTES = 4_096;

const isFollowUp = (value: unknown): value is FollowUp =>
  isJsonObject(value) &&
  [value.event_id, value.event_type, value.message_id].every((field) => typeof field === "string");

export function parseFollowUps(item: Item | undefined): FollowUps {
  const { sent, sent_count } = item ? toPlain(item) : {};
  return {
    sent: Array.isArray(sent) ? sent.filter(isFollowUp) : [],
    sent_count: typeof sent_count === "number" ? sent_count : 0,
  };
}

/**
 * Adds the follow-ups of this attempt to the earlier ones. A retry usually sends the same events
 * again. It may also send others, and the earlier ones have still happened.
 *
 * @param sentNow what this attempt has sent
 */
export function mergeFollowUps(earlier: FollowUps, sentNow: readonly StoredFollowUp[]): FollowUps {
  const byName = Map.groupBy(
    [...earlier.sent, ...sentNow],
    (followUp) => `${followUp.event_type}\t${followUp.event_id}\t${followUp.component ?? ""}`,
  );
  // The first copy is kept, because a refused follow-up's dead letter has the id of its first
  // message.
  const firstCopies = [...byName.values()].flatMap((copies) => copies.slice(0, 1));
  let bytes = 0;
  const sent = firstCopies.slice(0, MAX_LISTED).filter((followUp) => {
    bytes += utf8Bytes(JSON.stringify(followUp));
    return bytes <= MAX_LISTED_BYTES;
  });
  return { sent, sent_count: Math.max(byName.size, earlier.sent_count) };
}
