// What the check may report about one subscriber, and what it must. This knows each deploy and each
// message, and shares no code or figure with rule.ts.
import { type Event, has, MINUTE, type Subscriber } from "./missed-subscriber.ts";

const HOUR = 60 * MINUTE;

interface Handler {
  readonly deployedAt: number;
  /** When a whole run of the sweeper could first know of it. */
  knownAt: number;
}

/** @param newTypes the time of the first event of each type that came after the check had begun */
export function createOracle(subscriber: Subscriber, newTypes: ReadonlyMap<string, number>) {
  const handlers = new Map<string, Handler>();
  /** The function reports its handlers only with a batch. */
  const seemsWanted = (type: string) =>
    subscriber.report && has(subscriber.report.handlers, type) && has(subscriber.types, type);
  const isInFirstHour = (type: string, at: number) => at - (newTypes.get(type) ?? 0) <= HOUR;
  return {
    handlers,
    noteDeploy(types: readonly string[], deployedAt: number): void {
      for (const type of types)
        if (subscriber.wants(type) && !handlers.has(type))
          handlers.set(type, { deployedAt, knownAt: Infinity });
    },
    noteSweep(now: number): void {
      for (const [type, one] of handlers)
        if (seemsWanted(type)) one.knownAt = Math.min(one.knownAt, now);
    },
    /** After more than seven days, a handler that returns is a new one. */
    forgetRemoved(): void {
      for (const type of handlers.keys()) if (!subscriber.wants(type)) handlers.delete(type);
    },
    /** @returns why this event must not be reported now */
    objection(event: Event, isResent: boolean, now: number): string | undefined {
      if (subscriber.handled.has(event)) return "is handled";
      if (subscriber.holds(event)) return "is still queued";
      // The check cannot know so soon that the job's message is lost.
      if (now - (subscriber.reopenedAt.get(event) ?? 0) < 15 * MINUTE) return "was just reopened";
      if (isResent || subscriber.claimed.has(event)) return undefined;
      if (!seemsWanted(event.type)) return "has no handler";
      // Until its next batch, a function that had all types also seems to want a new one.
      if (subscriber.report?.handlers === null && !subscriber.wants(event.type)) return undefined;
      const { deployedAt = Infinity } = handlers.get(event.type) ?? {};
      const wasWanted = event.at >= deployedAt || isInFirstHour(event.type, deployedAt);
      return wasWanted ? undefined : "was never wanted";
    },
    isCovered(event: Event): boolean {
      const { knownAt = Infinity } = handlers.get(event.type) ?? {};
      if (subscriber.reopenedAt.has(event)) return true;
      if (!subscriber.wants(event.type)) return false;
      // A new handler for an old type is covered once its deploy has taken effect.
      const rollout = subscriber.types ? 15 * MINUTE : MINUTE;
      return event.at >= knownAt + rollout || isInFirstHour(event.type, knownAt);
    },
  };
}
