// A dead letter stores its error only as a text, in every released version. So the page can only
// tell these cases by their wording. If a message gets new words, keep the old pattern.

export const isUnconfirmedSubscription = (error: string | undefined): boolean =>
  error?.startsWith("SNS subscription is not confirmed") ?? false;

/** What a viewer gets of a plain `Error`, or of a thrown text. It says only that something has failed. */
export const isWithoutClass = (error: string): boolean =>
  /^(Error|load\(\) failed:( Error)?)$/.test(error);

/** `RetryAfter` in a SQL function has the reason `load_failed`, although the definition may have no `load`. */
export const isOfSqlFunction = (error = ""): boolean => error.startsWith("transaction() failed");

/** DynamoDB has answered, so it is no outage. Viewers and alerts get this class too. */
export const isInaccessibleTable = (error = ""): boolean =>
  /^(ResourceNotFound|AccessDenied)Exception\b/.test(error);
