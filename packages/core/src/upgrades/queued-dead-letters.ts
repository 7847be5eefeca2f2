// Version 0.1 kept dead letters only in their queue, without rows. These checks recognise the
// messages and the job results that it has left.

/** Whether version 0.1 wrote a dead letter's label. Later labels name a row. */
export const isLabelWithoutRow = (label: { readonly message_id?: string | undefined }): boolean =>
  label.message_id === undefined;

/**
 * Whether the event id in a job's result may come from the message's body. Version 0.1 did not store
 * that. A result with a message id is about a dead letter, whose event id is certain only if its
 * event was recorded.
 */
export const mayHaveGuessedId = (messageId: string | undefined, outcome: string): boolean =>
  messageId !== undefined && !outcome.endsWith("recorded");
