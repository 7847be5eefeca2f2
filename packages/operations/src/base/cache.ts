import type { Clock } from "@todoke/core/base/time";

interface Entry {
  readonly at: number;
  readonly value: Promise<unknown>;
  milliseconds: number;
}

/**
 * How long an error, or a read in progress, is cached. A service that throttles must not be called
 * more often.
 */
const UNANSWERED_MILLISECONDS = 10_000;

/**
 * Calls `read`, or returns what it last returned under this name.
 *
 * @param lifetime returns for how many milliseconds a value is used again
 */
export type Cache = <T>(
  name: string,
  read: () => Promise<T>,
  lifetime: (value: T) => number,
) => Promise<T>;

export const noCache: Cache = (_, read) => read();

/** A cache in the memory of one process. */
export function createCache(clock: Clock): Cache {
  const entries = new Map<string, Entry>();
  return <T>(name: string, read: () => Promise<T>, lifetime: (value: T) => number) => {
    for (const [key, { at, milliseconds }] of entries) {
      // A reset of the sandbox moves the clock back.
      if (Math.abs(clock() - at) >= milliseconds) entries.delete(key);
    }
    const cached = entries.get(name);
    if (cached) return cached.value as Promise<T>; // One name always has one type.
    const value = read().then((result) => {
      entry.milliseconds = lifetime(result);
      return result;
    });
    const entry: Entry = { at: clock(), value, milliseconds: UNANSWERED_MILLISECONDS };
    entries.set(name, entry);
    return value;
  };
}
