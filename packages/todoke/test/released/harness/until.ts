import { vi } from "vitest";

/**
 * Waits for an answer, and returns it. An error ends the wait. `expect.poll` would try again, and so
 * hide an answer of the API that breaks a released schema.
 */
export async function until<T>(
  what: string,
  ask: () => T | Promise<T>,
  isWanted: (answer: T) => unknown = Boolean,
): Promise<NonNullable<T>> {
  let last: T | undefined;
  async function attempt() {
    last = await ask();
    return isWanted(last) && last !== undefined && last !== null ? { answer: last } : undefined;
  }
  try {
    return (await vi.waitUntil(attempt, { timeout: 180_000, interval: 400 })).answer;
  } catch (cause) {
    const shown = JSON.stringify(last)?.slice(0, 300);
    throw new Error(`Waited until ${what}. The last answer: ${shown}`, { cause });
  }
}
