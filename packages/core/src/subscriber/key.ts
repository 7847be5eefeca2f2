// The key under which a subscriber's inbox keeps an event. It is usually `NAME/ID`. But two
// components can publish to one topic, and their ids can be equal. Within one component an id has
// one type, so the same id with another type is another event. That event gets a second key, which
// ends with its type.
//
// This has a cost. If a type is renamed, and a restored inbox then records an old event again, it
// looks like another event, and subscribers handle it twice.
import type { Item } from "../dynamodb/attribute-value.ts";

export interface EventName {
  readonly eventId: string;
  readonly eventType: string;
}

const toTypeSuffix = (eventType: string): string => `#type=${encodeURIComponent(eventType)}`;

/**
 * @returns the key of the first event with this id, and the key that the event gets if another type
 *   has taken that one
 */
export const buildSubscriberKeys = (
  name: string,
  { eventId, eventType }: EventName,
): readonly string[] => [`${name}/${eventId}`, `${name}/${eventId}${toTypeSuffix(eventType)}`];

/** The event id in the key of an item. It works only for a subscriber whose name has no slash. */
export function parseSubscriberEventId({ event_id, event_type }: Item): string {
  const id = event_id?.S?.replace(/^[^/]*\//, "") ?? "";
  const suffix = toTypeSuffix(event_type?.S ?? "");
  return event_type && id.endsWith(suffix) ? id.slice(0, -suffix.length) : id;
}

/** A stored item can lack the type. It then stands for every event with that id. */
export const isOfType = ({ event_type }: Item, eventType: string): boolean =>
  (event_type?.S ?? eventType) === eventType;
