/** Splits the ids into samples of at most `most` ids. Each is spread evenly over the list. */
export function splitIntoSamples(ids: readonly string[], most: number): string[][] {
  const sampleCount = Math.ceil(ids.length / most);
  return [...Map.groupBy(ids, (_, index) => index % sampleCount).values()];
}

/** Picks at most `most` of the ids, spread evenly over the list. */
export const sampleEvenly = (ids: readonly string[], most: number): string[] =>
  splitIntoSamples(ids, most)[0] ?? [];

/** Keeps two digits. More would suggest a precision that an estimate does not have. */
export const roundEstimate = (count: number): number => Math.round(Number(count.toPrecision(2)));

export function roundEstimateDown(count: number): number {
  const unit = 10 ** Math.max(0, String(count).length - 2);
  return count - (count % unit);
}
