// Answers the sweeper's question whether this consumer would accept the events of waiting timers.
// It finds each type, and runs its schema, `eventId` and `identity`. It runs no `load`, `write` or
// `notify`: today's rows say nothing about an event that is due next month.
import { normalizeError } from "../dead-letters/text.ts";
import type { EventType, Registry } from "../definition/event.ts";
import type { QueueMessage } from "../messages/attributes.ts";
import type { TimerFault } from "../telemetry/probe.ts";
import type { EventContent } from "./content.ts";
import { type Preparing, prepare } from "./prepare.ts";

/** @param now epoch milliseconds */
export function findTimerFaults(
  messages: readonly QueueMessage[],
  now: number,
  { registry, recorder }: Preparing,
): (TimerFault | null)[] {
  const find = (name: string) => {
    const type = registry.find(name);
    return type && withEmptyLoad(type);
  };
  const preparing = { registry: { ...registry, find }, recorder };
  const attributes = { ApproximateReceiveCount: "1" };
  return messages.map((message) => {
    const record = { ...message, messageId: "timer-check", eventSourceARN: "", attributes };
    const events = prepare(record, now, preparing);
    // The app's `split` has returned an empty list, which deletes the message.
    if (events.length === 0) return { reason: "ignored" };
    return events.flatMap(({ content }) => toFault(content, registry) ?? [])[0] ?? null;
  });
}

/** `prepare` stops after the id if a definition has `load`, and leaves the other steps to its caller. */
const withEmptyLoad = (type: EventType): EventType => ({
  ...type,
  read(...args) {
    const read = type.read(...args);
    return read.kind === "read" ? { ...read, load: () => undefined } : read;
  },
});

function toFault(content: EventContent, { ignore }: Registry): TimerFault | undefined {
  if (content.kind === "refused") {
    const { reason, detail, facts } = content;
    return { reason, error: normalizeError(reason, detail, facts) };
  }
  if (content.kind !== "ignored") return undefined;
  const isNamed = Array.isArray(ignore) && ignore.includes(content.counted?.eventType);
  return { reason: isNamed ? "ignored_by_name" : "ignored" };
}
