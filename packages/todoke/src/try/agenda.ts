// The clock of `tryApp`, and what is still to happen. It runs one step at a time, each at its own time.
import type { WaitingTimer } from "@todoke/core/inbox/timer";

/** One delivery of a message or a notification. */
export interface Step {
  /** Epoch milliseconds. */
  readonly at: number;
  readonly timer?: WaitingTimer;
  /** Set if it waits for another event, and says for what. It is also tried before `at`, after each success. */
  readonly waitError?: Error | undefined;
  /** @returns whether it has recorded an event or handled a notification */
  run(): Promise<boolean>;
}

/** Shared by the steps that follow from one event without any time passing. */
interface Origin {
  timers: number;
}

interface Entry {
  readonly step: Step;
  readonly origin: Origin;
  /** How many steps have led from its origin to it. */
  readonly depth: number;
  isWoken: boolean;
}

/** Timers can double, so their number has a limit. One event may have any number of follow-ups. */
const MAX_TIMERS_AT_ONCE = 1_000;
/** The consumer ends a chain of follow-ups much earlier. But it does not count the events that a mock sends. */
const MAX_DEPTH = 1_000;

export type Agenda = ReturnType<typeof createAgenda>;

/** @param start epoch milliseconds */
export function createAgenda(start: number) {
  let now = start;
  let entries: Entry[] = [];
  let running: Entry | undefined;

  /** Messages go before timers, because a timer waits for the events that were sent before its time. */
  function findNext(): Entry | undefined {
    const message =
      entries.find(({ step }) => !step.timer && step.at <= now) ??
      entries.find(({ isWoken }) => isWoken);
    return message ?? findEarliest();
  }

  const findEarliest = () =>
    entries.reduce<Entry | undefined>(
      (first, entry) => (first && first.step.at <= entry.step.at ? first : entry),
      undefined,
    );

  async function run(entry: Entry): Promise<void> {
    const { step, origin } = entry;
    function endLoop(text: string): never {
      entries = entries.filter((other) => other.origin !== origin);
      throw new Error(text);
    }
    if (step.timer && ++origin.timers > MAX_TIMERS_AT_ONCE) {
      endLoop(
        `One event has led to ${MAX_TIMERS_AT_ONCE} timers that were due at once, and the next is ${step.timer.eventId}. That looks like a loop. Set each next timer to a time after recordedAt.`,
      );
    }
    if (!step.timer && entry.depth > MAX_DEPTH) {
      endLoop(
        `One event has led to a chain of ${MAX_DEPTH} deliveries without any time passing. That looks like a loop. The last entries of app.events show it.`,
      );
    }
    entries = entries.filter((other) => other !== entry);
    running = entry;
    const hasSucceeded = await step.run().finally(() => {
      running = undefined;
    });
    if (hasSucceeded) for (const other of entries) other.isWoken = !!other.step.waitError;
  }

  return {
    now: (): number => now,
    listSteps: (): Step[] => entries.map(({ step }) => step),
    add(step: Step): void {
      const cause = step.at <= now ? running : undefined;
      const { origin = { timers: 0 }, depth = 0 } = cause ?? {};
      entries.push({ step, origin, depth: depth + 1, isWoken: false });
    },
    /** If a step throws, the clock stays at its time, and the other steps are kept. */
    async runUntil(end: number): Promise<void> {
      for (let next = findNext(); next; next = findNext()) {
        if (next.isWoken || next.step.at <= now) await run(next);
        else if (next.step.at <= end) now = next.step.at;
        else break;
      }
      now = end;
    },
  };
}
