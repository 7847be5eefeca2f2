import type { Random } from "@todoke/core/base/time";

/** The same numbers for the same seed, on every machine: mulberry32. */
export function createSeededRandom(seed: number): Random {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}

/** A text as a seed: FNV-1a. */
export function hashToSeed(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) {
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  }
  return hash >>> 0;
}

/** One of the values, each with the same probability. */
export const pick = <const T>(random: Random, ...values: readonly [T, ...T[]]): T =>
  // The index is below the length.
  values[Math.floor(random() * values.length)] as T;
