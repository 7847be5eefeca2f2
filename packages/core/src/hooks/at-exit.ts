// For a warning that a later call may show to be wrong. One listener serves all of them.
let warningsAtExit: Set<() => void> | undefined;

/** @returns the function that cancels it */
export function warnAtExit(warn: () => void): () => void {
  if (warningsAtExit === undefined) {
    process.once("exit", () => {
      for (const one of warningsAtExit ?? []) one();
    });
  }
  warningsAtExit = (warningsAtExit ?? new Set()).add(warn);
  return () => void warningsAtExit?.delete(warn);
}
