/** Picks at most `most` of the ids, spread evenly over the list. */
export function sampleEvenly(ids: readonly string[], most: number): string[] {
  const step = Math.ceil(ids.length / most);
  return ids.filter((_, index) => index % step === 0);
}
