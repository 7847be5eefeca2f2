/**
 * Whether the user has typed the phrase that confirms an action. Width and case are ignored: a
 * Japanese keyboard gives full-width letters, and a phone starts with a capital.
 */
export const isConfirmed = (typed: string, phrase: string): boolean =>
  typed.normalize("NFKC").trim().toLowerCase() === phrase.toLowerCase();
