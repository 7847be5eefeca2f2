/// <reference lib="esnext.temporal" />
// Shows synchronous code another time, to find out whether its result depends on the clock. The
// clock goes back, because generators of sortable ids remember the latest time that they have seen.

let shiftMilliseconds = 0;

/** A test's fake timers, or the local system, can replace `Date` at any time. */
const shiftedByOriginal = new WeakMap<DateConstructor, DateConstructor>();

/** Node 24 has no `Temporal`. A polyfill reads `Date`. */
const temporal: { Now: typeof Temporal.Now } | undefined = globalThis.Temporal;

/** While `run` runs, `Date.now()`, `new Date()` and `Temporal.Now` are behind. Do not nest calls. */
export function withEarlierClock<Result>(milliseconds: number, run: () => Result): Result {
  const original = globalThis.Date;
  const originalNow = temporal?.Now;
  const shifted = shiftedByOriginal.get(original) ?? shiftDate(original);
  shiftedByOriginal.set(original, shifted);
  const { constructor: originalConstructor } = original.prototype;
  shiftMilliseconds = milliseconds;
  globalThis.Date = shifted;
  // For code that tests `value.constructor === Date`.
  original.prototype.constructor = shifted;
  if (temporal) temporal.Now = shiftTemporalNow(temporal.Now);
  try {
    return run();
  } finally {
    // A library that was loaded during `run` can keep the shifted `Date`, and must get the right time.
    shiftMilliseconds = 0;
    globalThis.Date = original;
    original.prototype.constructor = originalConstructor;
    if (temporal && originalNow) temporal.Now = originalNow;
  }
}

function shiftDate(original: DateConstructor): DateConstructor {
  const now = () => original.now() - shiftMilliseconds;
  return new Proxy(original, {
    construct: (_, args, target) =>
      Reflect.construct(original, args.length > 0 ? args : [now()], target),
    apply: () => String(new original(now())),
    get: (_, name) => (name === "now" ? now : Reflect.get(original, name)),
  });
}

function shiftTemporalNow(original: typeof Temporal.Now): typeof Temporal.Now {
  const zoned = (zone?: Temporal.TimeZoneLike) =>
    original.zonedDateTimeISO(zone).subtract({ milliseconds: shiftMilliseconds });
  return {
    timeZoneId: original.timeZoneId,
    instant: () => zoned().toInstant(),
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone) => zoned(zone).toPlainTime(),
  };
}
