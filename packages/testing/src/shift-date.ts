// Functions' processes and the browser run this too, so it imports nothing.

/** Moves `Date` in this process. It keeps running. @returns the function that moves it back */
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
