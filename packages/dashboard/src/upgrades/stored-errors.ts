// A dead letter stores its error only as a text, in every released version. So the page can only
// tell these cases by their wording. If a message gets new words, keep the old pattern.

export const isUnconfirmedSubscription = (error: string | undefined): boolean =>
  error?.startsWith("SNS subscription is not confirmed") ?? false;
