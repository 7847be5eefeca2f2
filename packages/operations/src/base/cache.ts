import type { Clock } from "@todoke/core/base/time";

interface Entry {
  readonly at: number;
  readonly value: Promise<unknown>;
  milliseconds: number;
}

/** Keeps an error, and a read in progress: a service that throttles must not be asked more often. */
const UNANSWERED_MILLISECONDS = 10_000;

/**
 * Calls `read`, or returns what it last returned under this name.
 *
 * @param lifeOf for how many milliseconds a value is used again
 */
export type Cache = <T>(
  name: string,
  read: () => Promise<T>,
  lifeOf: (value: T) => number,
) => Promise<T>;

export const noCache: Cache = (_, read) => read();

/** A cache in the memory of one process. */
export function createCache(clock: Clock): Cache {
  const entries = new Map<string, Entry>();
  return <T>(name: string, read: () => Promise<T>, lifeOf: (value: T) => number) => {
    for (const [key, { at, milliseconds }] of entries) {
      // A reset of the sandbox moves the clock back.
      if (Math.abs(clock() - at) >= milliseconds) entries.delete(key);
    }
    const known = entries.get(name);
    if (known) return known.value as Promise<T>; // One name always has one type.
    const value = read().then((answer) => {
      entry.milliseconds = lifeOf(answer);
      return answer;
    });
    const entry: Entry = { at: clock(), value, milliseconds: UNANSWERED_MILLISECONDS };
    entries.set(name, entry);
    return value;
  };
}
