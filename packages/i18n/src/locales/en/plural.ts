/** "1 event", "2,000 events". `figure` is already formatted. */
export const of = (figure: string, one: string, many = `${one}s`): string =>
  `${figure} ${figure === "1" ? one : many}`;
