/** "1 event", "2,000 events". `figure` is already formatted. */
export const of = (figure: string, singular: string, plural = `${singular}s`): string =>
  `${figure} ${figure === "1" ? singular : plural}`;
