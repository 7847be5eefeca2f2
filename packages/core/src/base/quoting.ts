// Remembers which part of an error's message Todoke has written itself. Before a message is logged
// or stored, the payload's values are removed from it. Only the parts from outside are searched for
// them.

const marks = new WeakMap<
  Error,
  { readonly message: string; readonly quoted: readonly string[] }
>();

/** Marks an error as Todoke's own, with the pieces of its message that are from outside. */
export function markAsOwnError<Own extends Error>(error: Own, ...quoted: readonly string[]): Own {
  marks.set(error, { message: error.message, quoted });
  return error;
}

/**
 * @returns the pieces of the message that are from outside, or undefined if all of it counts as
 * from outside. An app can create a `WriteRefused` too, or add to the message of an error that it
 * has caught.
 */
export function findQuotedPieces(error: unknown): readonly string[] | undefined {
  if (!(error instanceof Error)) return undefined;
  const mark = marks.get(error);
  return mark && mark.message === error.message ? mark.quoted : undefined;
}
