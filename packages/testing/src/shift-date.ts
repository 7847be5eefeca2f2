// Functions' processes and the browser get this function as text, so it uses nothing outside itself.

/**
 * Moves `Date` in this process. The shifted clock keeps running.
 *
 * @returns the function that moves it back
 */
export function shiftDate(milliseconds: number): () => void {
  const RealDate = Date;
  const now = () => RealDate.now() + milliseconds;
  globalThis.Date = new Proxy(RealDate, {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
    get: (target, key) => (key === "now" ? now : Reflect.get(target, key)),
  });
  return () => {
    globalThis.Date = RealDate;
  };
}
