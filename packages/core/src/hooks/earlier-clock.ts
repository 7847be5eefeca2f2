// Shows synchronous code another time, to find out whether its result depends on the clock.

/**
 * A day, an hour, a minute, a second and a millisecond, so that each part of a time differs. The
 * clock goes back, because generators of sortable ids remember the latest time that they have seen.
 */
const SHIFT_MILLISECONDS = 90_061_001;

/** A test's fake timers, or the local system, can replace `Date` at any time. */
const shiftedByOriginal = new WeakMap<DateConstructor, DateConstructor>();

/** While `run` runs, `Date.now()` and `new Date()` are about a day behind. */
export function withEarlierClock<Result>(run: () => Result): Result {
  const original = globalThis.Date;
  const shifted = shiftedByOriginal.get(original) ?? shift(original);
  shiftedByOriginal.set(original, shifted);
  globalThis.Date = shifted;
  try {
    return run();
  } finally {
    globalThis.Date = original;
  }
}

function shift(original: DateConstructor): DateConstructor {
  // A library that is loaded during `run` can keep this `Date`. It must get the right time afterwards.
  const now = () => original.now() - (globalThis.Date === shifted ? SHIFT_MILLISECONDS : 0);
  const shifted: DateConstructor = new Proxy(original, {
    construct: (_, args, target) =>
      Reflect.construct(original, args.length > 0 ? args : [now()], target),
    apply: () => String(new original(now())),
    get: (_, name) => (name === "now" ? now : Reflect.get(original, name)),
  });
  return shifted;
}
