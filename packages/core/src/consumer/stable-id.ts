// Tests whether another delivery of an event would get the same id.
import type { Json } from "../base/json.ts";
import type { EventType } from "../definition/event.ts";
import { toEventId } from "../definition/event-id.ts";
import { withEarlierClock } from "../hooks/earlier-clock.ts";
import type { Reading } from "../messages/message.ts";
import type { Unwrapped } from "../messages/unwrap.ts";

/** A day, an hour, a minute, a second and a millisecond, so that each part of a time differs. */
const dayEarlier = <Result>(run: () => Result) => withEarlierClock(90_061_001, run);

/**
 * Parses a message again, so that a time which `split` or `decode` adds is different. These can also
 * filter events by their age, and events are matched by position. So the clock goes back only one
 * second, and a parse with another number of events is not used.
 */
export function parseAtAnotherTime(parse: () => Unwrapped, count: number): Unwrapped | undefined {
  const ifSameCount = (message: Unwrapped) =>
    message.kind === "events" && message.events.length === count ? message : undefined;
  return ifSameCount(withEarlierClock(1_001, parse)) ?? ifSameCount(parse());
}

/**
 * Computes the id a second time, with another clock. That finds random values, counters and the
 * current time.
 *
 * @param readAgain parses the message again, because the app's code may have changed the event
 */
export function isStableId(
  type: EventType,
  eventId: string,
  readAgain: () => Reading | undefined,
): boolean {
  const computeId = (getId: (reading: Reading) => Json | undefined) => {
    try {
      const reading = readAgain();
      return (reading && toEventId(getId(reading))) || undefined;
    } catch {
      return undefined;
    }
  };
  const readId = ({ payload, message }: Reading, runEventId?: typeof dayEarlier) => {
    const read = type.read(payload, message, runEventId);
    return read.kind === "read" ? read.eventId : undefined;
  };
  // Most ids do not need the schema, which is the slow part.
  const withoutSchema = ({ payload, message }: Reading) =>
    dayEarlier(() => type.uncheckedId?.(payload, message));
  if (computeId(withoutSchema) === eventId) return true;
  // At the earlier time, the schema or eventId() can refuse the event because its time is in the future.
  const secondId =
    computeId((reading) => dayEarlier(() => readId(reading))) ??
    computeId((reading) => readId(reading, dayEarlier)) ??
    computeId(readId);
  return (secondId ?? eventId) === eventId;
}
