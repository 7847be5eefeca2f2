// Delays a warning until the process exits, because a later call may show that it is wrong. One
// listener serves all such warnings.
let warningsAtExit: Set<() => void> | undefined;

/** @returns the function that cancels it */
export function warnAtExit(warn: () => void): () => void {
  if (warningsAtExit === undefined) {
    process.once("exit", () => {
      for (const report of warningsAtExit ?? []) report();
    });
  }
  warningsAtExit = (warningsAtExit ?? new Set()).add(warn);
  return () => void warningsAtExit?.delete(warn);
}
