// Facts about an error, for the dashboard's problem cards, for alerts, and for the groups of dead
// letters. The code that writes the error's text also states these facts, and a row stores both. So
// we can reword an error's text without changing its card.

export const errorCases = [
  // The message is SNS's request to confirm a subscription.
  "unconfirmed_subscription",
  // An earlier delivery has probably committed the event's rows in Postgres.
  "may_be_committed",
  // A subscriber's process ended during its last attempt.
  "crashed",
  // The app's function was aborted, and has thrown nothing.
  "timed_out",
  // A notification was missed before its handler's first deploy, or while the handler was off.
  "handler_late",
  "handler_back",
  // An undelivered notification was sent again, and that message was missed.
  "missed_again",
  // A job has reopened a notification, and that was missed. In the second case, its event has expired.
  "rerun_missed",
  "rerun_expired",
  // Postgres has a receipt with other content, and the inbox does not know the id.
  "only_in_postgres",
  // A timer for another time has used the id of this timer's event.
  "other_timer",
  // The event is a timer's, so no producer can correct it or send it again.
  "due_event",
  // The row that proves the producer's commit may have been deleted.
  "commit_too_old",
] as const;

/** What has happened to the stored `WriteRefused` that a subscriber's failed attempt has received. */
export const storedRefusalStates = [
  // `once` throws it in each later attempt.
  "kept",
  // It is kept until Postgres has committed or refused the handler's fallback.
  "kept_for_fallback",
  // The next attempt tries the rows again.
  "removed",
  // An admin has erased it, so `once` can never succeed.
  "erased",
] as const;

/** The names are stored, in the column `error_facts`. */
export interface ErrorFacts {
  readonly case?: (typeof errorCases)[number] | undefined;
  /** The function of the app that has failed, such as `load()`. */
  readonly function?: string | undefined;
  /** The app chooses this name, so it can be personal data. */
  readonly class?: string | undefined;
  /** The place of the `throw`, such as `src/events.ts:12`. */
  readonly location?: string | undefined;
  /** The event type that is not registered. A producer has sent it, so it can be personal data. */
  readonly unknown_type?: string | undefined;
  /** The `name` of the subscriber that has sent a refused follow-up. */
  readonly sender?: string | undefined;
  readonly stored_refusal?: (typeof storedRefusalStates)[number] | undefined;
  /** A subscriber's `remember` has returned the result of an earlier attempt. */
  readonly stored_result?: true | undefined;
  /** Todoke has found a mistake in the app's code. `todoke start --once` then fails. */
  readonly mistake?: true | undefined;
  /** No transaction could begin in Postgres, so the event itself is not the cause. */
  readonly outage?: true | undefined;
}

export interface StoredFacts extends ErrorFacts {
  /** The hash of the error text that these facts belong to. See upgrades/stored-errors.ts. */
  readonly text_hash: string;
}

/**
 * The facts of an error of the app. They are taken from its redacted text, because the error itself
 * can have a value of the payload as its name.
 *
 * @param text such as `TypeError: No city (at src/events.ts:12)`, without a sentence of ours before it
 */
export const parseThrownFacts = (text: string, appFunction?: string): ErrorFacts => ({
  function: appFunction,
  class: /^[A-Za-z_$][\w$.]*(?=: )/.exec(text)?.[0],
  location: / \((?:at )?([^()]+\.[cm]?[jt]sx?(:\d+)?)\)$/.exec(text)?.[1],
});

/** The facts of a mistake that no exception stands for. */
export const toMistakeFacts = (text: string): ErrorFacts => ({
  ...parseThrownFacts(text),
  mistake: true,
});

/** Adds the location in the form that {@link parseThrownFacts} reads. */
export const withLocation = (text: string, location: string | undefined): string =>
  location === undefined ? text : `${text} (at ${location})`;

/** Matches the name of one of Todoke's errors at the start of a text. These names hold no payload. */
export const OWN_CLASS =
  /^(DefinitionFault|GiveUp|NotYet|RetryAfter|RowInvalid|SendFailed|RefusalErased|(Refusal|Result)NotStored|ReceiptNotWritten|(Result|Send|Write)Refused)(?=: |$)/;

/** Reduces an error that begins with its class or its SQLSTATE to that: `TypeError`, `Postgres 23505`. */
export const parseErrorClass = (error: string): string =>
  /^(Postgres( [0-9A-Z]{5})?|[A-Z][A-Za-z.]*(Error|Exception|Refused))\b/.exec(error)?.[0] ??
  OWN_CLASS.exec(error)?.[0] ??
  "Error";
