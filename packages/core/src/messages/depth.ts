// In a chain, each event causes the next, and an event's depth is its place in the chain. Todoke
// counts the depth itself, to end loops.
//
// Lambda detects loops too, with a count in the trace header, and drops a batch whose count is too
// high. But all messages of an invocation share one count. So a new event gets the count of an old
// follow-up in its batch, and steady traffic looks like a loop. docs/adr/0028-depth-of-a-chain.md
// has the design.
import { limits } from "../base/limits.ts";
import { utf8Bytes } from "../base/text.ts";
import { MAX_ATTRIBUTES } from "./attributes.ts";
import { RESENT_ATTRIBUTE } from "./resent.ts";

/** On the notification of each event but the first of its chain. */
export const DEPTH_ATTRIBUTE = "todoke_depth";

/**
 * Which event of its chain this is, from 1.
 *
 * One of the two counts must stay, to end a loop. `send` removes Lambda's count only from
 * follow-ups that carry a number as their depth. If a notification has no room for the depth's
 * attribute, the depth is `unknown` for the rest of the chain, and `send` keeps Lambda's count.
 *
 * The depth must not start at 1 again there. `send` would then remove Lambda's count, so a loop
 * would reset both counts in each round, and never end.
 */
export type Depth = number | "unknown";

export const FIRST = 1;

export const nextDepth = (depth: Depth): Depth => (depth === "unknown" ? depth : depth + 1);

/** Any producer can set the attributes, so other values are ignored. */
export function readDepth(value: unknown): Depth | undefined {
  if (value === "unknown") return value;
  const isPlain = typeof value === "string" || typeof value === "number";
  return isPlain && /^[1-9]\d{0,5}$/.test(String(value)) ? Number(value) : undefined;
}

/** Where an event is in its chain, if it is not the first. */
export interface PlaceInChain {
  readonly depth: Depth;
  /** The type of the event before it. */
  readonly causeType: string;
}

type Texts = Readonly<Record<string, string | undefined>>;

/** A notification that has room for the depth, and does not have it, is the first of its chain. */
export const findNotificationDepth = (body: string, attributes: Texts): Depth =>
  readDepth(attributes[DEPTH_ATTRIBUTE]) ?? (hadRoom(body, attributes) ? FIRST : "unknown");

/** The room needed for the depth's attribute, and for a subject, which raw delivery leaves out. */
const ROOM_BYTES = 25 + 300;

/**
 * Whether the consumer could have added the depth to this notification: it has a free attribute,
 * and is not just below a size limit.
 */
function hadRoom(body: string, attributes: Texts): boolean {
  const published = Object.entries(attributes).filter(([name]) => name !== RESENT_ATTRIBUTE);
  if (published.length >= MAX_ATTRIBUTES || DEPTH_ATTRIBUTE in attributes) return false;
  let bytes = utf8Bytes(body);
  for (const [name, value = ""] of published) bytes += utf8Bytes(`${name}String${value}`);
  // If the topic has another limit, only the consumer knows it. The consumer then warns.
  const isJustBelow = (limit: number) => bytes <= limit && bytes + ROOM_BYTES > limit;
  return !isJustBelow(limits.notificationBytes) && !isJustBelow(limits.storedNotificationBytes);
}

/**
 * A component's queue can subscribe to the topic of another. The notification then becomes the next
 * event of its chain.
 *
 * @returns undefined if nothing shows that Todoke has published the message
 */
export function findPlaceAfterNotification(
  body: string,
  attributes: Texts,
): PlaceInChain | undefined {
  const { event_id, event_type } = attributes;
  if (event_id === undefined || event_type === undefined) return undefined;
  // Other producers use these two attributes as well.
  if (!(DEPTH_ATTRIBUTE in attributes) && !body.startsWith('{"event_id":')) return undefined;
  return { depth: nextDepth(findNotificationDepth(body, attributes)), causeType: event_type };
}
