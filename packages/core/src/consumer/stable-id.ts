// Tests whether another delivery of an event would get the same id.
import type { EventType } from "../definition/event.ts";
import { toEventId } from "../definition/event-id.ts";
import { withEarlierClock } from "../hooks/earlier-clock.ts";
import type { Reading } from "../messages/message.ts";

/**
 * Computes the id a second time, with another clock. That finds random values, counters and the
 * current time, in `eventId()`, in the schema, and in `split` or `decode`.
 *
 * @param readAgain parses the message again, because the app's code may have changed the event
 */
export function isStableId(
  type: EventType,
  eventId: string,
  readAgain: () => Reading | undefined,
): boolean {
  const computeId = (
    getId: (reading: Reading) => ReturnType<NonNullable<EventType["uncheckedId"]>>,
  ) => {
    try {
      const reading = readAgain();
      return (reading && toEventId(getId(reading))) || undefined;
    } catch {
      return undefined;
    }
  };
  const withoutSchema = () =>
    computeId(({ payload, message }) => type.uncheckedId?.(payload, message));
  const withSchema = () =>
    computeId(({ payload, message }) => {
      const read = type.read(payload, message);
      return read.kind === "read" ? read.eventId : undefined;
    });
  // Most ids do not need the schema, which is the slow part.
  if (withEarlierClock(withoutSchema) === eventId) return true;
  // A schema can refuse the event at the earlier time, for example because its time is in the future.
  return (withEarlierClock(withSchema) ?? withSchema() ?? eventId) === eventId;
}
