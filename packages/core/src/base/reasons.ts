// The reasons of dead letters and undelivered notifications. A new reason needs its row here. The
// compiler then asks for its words in the dashboard.

interface Row {
  /** Where the reason comes from. */
  readonly source:
    | "consumer" // The consumer has refused the event. A redelivery keeps that refusal.
    | "queue" // SQS has moved the message.
    | "sweeper" // The sweeper has moved the message, and no function has refused it.
    | "delivery"; // A subscriber did not get a notification.
  /** Whether a deploy of the consumer can cause it and fix it. */
  readonly fault:
    | "code" // The app's code failed on a valid event.
    | "contract" // The definition and the event disagree, and either may be wrong.
    | "elsewhere"; // No deploy explains it.
  /** The form of the stored text. */
  readonly error:
    | "plain" // The whole text is the cause.
    | "advice" // The first sentence is the cause, and the rest is advice.
    | "thrown" // The app's code may have thrown it.
    | "own_text"; // The app has thrown it on purpose, with a text that may not say what has happened.
}

/** Operators filter and count by these names, so they are never renamed. */
const REASONS = {
  not_json: { source: "consumer", fault: "elsewhere", error: "plain" },
  not_an_object: { source: "consumer", fault: "elsewhere", error: "plain" },
  unreadable_envelope: { source: "consumer", fault: "elsewhere", error: "plain" },
  schema_failed: { source: "consumer", fault: "contract", error: "plain" },
  unknown_type: { source: "consumer", fault: "contract", error: "advice" },
  invalid_event_id: { source: "consumer", fault: "contract", error: "plain" },
  invalid_text: { source: "consumer", fault: "elsewhere", error: "plain" },
  definition_failed: { source: "consumer", fault: "code", error: "thrown" },
  notification_refused: { source: "consumer", fault: "code", error: "plain" },
  notification_too_large: { source: "consumer", fault: "code", error: "plain" },
  row_too_large: { source: "consumer", fault: "code", error: "plain" },
  payload_mismatch: { source: "consumer", fault: "elsewhere", error: "advice" },
  business_conflict: { source: "consumer", fault: "elsewhere", error: "plain" },
  row_missing: { source: "consumer", fault: "elsewhere", error: "plain" },
  write_refused: { source: "consumer", fault: "code", error: "plain" },
  ended_process: { source: "consumer", fault: "code", error: "plain" },
  not_yet: { source: "consumer", fault: "elsewhere", error: "own_text" },
  notification_missing: { source: "consumer", fault: "elsewhere", error: "plain" },
  given_up: { source: "consumer", fault: "elsewhere", error: "own_text" },
  rolled_back: { source: "consumer", fault: "elsewhere", error: "plain" },
  commit_unknown: { source: "consumer", fault: "elsewhere", error: "plain" },
  chain_too_long: { source: "consumer", fault: "elsewhere", error: "plain" },
  delay_too_long: { source: "consumer", fault: "elsewhere", error: "advice" },
  too_many_receives: { source: "queue", fault: "elsewhere", error: "plain" },
  paused_too_long: { source: "sweeper", fault: "elsewhere", error: "plain" },
  subscriber_failed: { source: "delivery", fault: "elsewhere", error: "thrown" },
  subscriber_gave_up: { source: "delivery", fault: "elsewhere", error: "own_text" },
  handler_removed: { source: "delivery", fault: "elsewhere", error: "plain" },
  missed: { source: "delivery", fault: "elsewhere", error: "plain" },
  delivery_failed: { source: "delivery", fault: "elsewhere", error: "plain" },
} satisfies Record<string, Row>;

export type KnownReason = keyof typeof REASONS;

/** The reason of the events that the sweeper has taken out of a paused consumer's queue. */
export const PAUSED_TOO_LONG: KnownReason = "paused_too_long";

type ReasonWith<Fields extends Partial<Row>> = {
  [Name in KnownReason]: (typeof REASONS)[Name] extends Fields ? Name : never;
}[KnownReason];

/** Why an event cannot succeed as it is: the `reason` that the consumer gives a dead letter. */
export type DeadLetterReason = ReasonWith<{ source: "consumer" }>;
export type UndeliveredReason = ReasonWith<{ source: "delivery" }>;
export type OwnTextReason = ReasonWith<{ error: "own_text" }>;

/**
 * A stored reason can be any text, for example from a newer version. Such a reason is in none of
 * the lists.
 */
const selectReasons = <Field extends keyof Row>(
  field: Field,
  ...values: Row[Field][]
): readonly string[] =>
  Object.entries<Row>(REASONS).flatMap(([name, row]) => (values.includes(row[field]) ? name : []));

// The list and the type select the same rows.
export const deadLetterReasons = selectReasons("source", "consumer") as readonly DeadLetterReason[];
export const undeliveredReasons = selectReasons("source", "delivery");
export const knownReasons: readonly string[] = Object.keys(REASONS);
export const adviceReasons = selectReasons("error", "advice");
export const thrownReasons = selectReasons("error", "thrown", "own_text");
export const codeReasons = selectReasons("fault", "code");
export const deployReasons = selectReasons("fault", "code", "contract");
