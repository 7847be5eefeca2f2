// Makes the handlers of a batch race, however fast each is: no fallback starts before every other
// handler has ended or has reached its own fallback.

export function createRace() {
  let running = 0;
  const waiting: { readonly key: string; start(hasRival: boolean): void }[] = [];
  function startIfAllWait(): void {
    if (waiting.length < running) return;
    const all = waiting.splice(0);
    for (const one of all) one.start(all.some((other) => other !== one && other.key === one.key));
  }
  return {
    run<Result>(attempt: () => Promise<Result>): Promise<Result> {
      running += 1;
      return attempt().finally(() => {
        running -= 1;
        startIfAllWait();
      });
    },
    /** @returns whether another handler is about to write the row of this key too */
    waitForOthers: (key: string): Promise<boolean> =>
      new Promise((start) => {
        waiting.push({ key, start });
        startIfAllWait();
      }),
  };
}
