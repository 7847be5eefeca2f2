import type { Unwrapped, UnwrappedEvent } from "./message.ts";

/**
 * Each kept parse holds a whole message in memory. An event that needs more attempts parses the
 * message again each time.
 */
const KEPT_PARSES = 4;

/**
 * Gives the events of a message as they were sent, after the app's code may have changed them. The
 * second attempts of all its events share one parse of the message, and so do the third ones.
 *
 * @returns a function that never gives the same object twice
 */
export function createFreshEventReader(
  parse: () => Unwrapped,
): (position: number) => UnwrappedEvent | undefined {
  const parses: Unwrapped[] = [];
  const taken = new Map<number, number>();
  return (position) => {
    const count = taken.get(position) ?? 0;
    taken.set(position, count + 1);
    const message = parses[count] ?? parse();
    if (count < KEPT_PARSES) parses[count] = message;
    return message.kind === "events" ? message.events[position] : undefined;
  };
}
