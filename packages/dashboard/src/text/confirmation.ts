/** Whether a confirmation was typed. A Japanese keyboard gives full-width letters, and a phone a capital. */
export const isConfirmed = (typed: string, phrase: string): boolean =>
  typed.normalize("NFKC").trim().toLowerCase() === phrase.toLowerCase();
