// The reasons of dead letters and undelivered notifications. A new reason needs its row here. The
// compiler then asks for its words in the dashboard.
//
// The consumer's bundle holds this table. So a row is three numbers, which the bundler inlines.

// Source: what gives the reason.
/** The consumer has refused the event. A redelivery keeps that refusal. */
const CONSUMER = 0;
/** SQS has moved the message. */
const QUEUE = 1;
/** A subscriber did not get a notification. */
const DELIVERY = 2;

// Fault: whether a deploy of the consumer can cause it and fix it.
/** The app's code failed on a valid event. */
const CODE = 3;
/** The definition and the event disagree, and either may be wrong. */
const CONTRACT = 4;
/** No deploy explains it. */
const ELSEWHERE = 5;

// Error: the form of the stored text.
/** The whole text is the cause. */
const PLAIN = 6;
/** The first sentence is the cause, and the rest is advice. */
const ADVICE = 7;
/** The app's code may have thrown it. */
const THROWN = 8;
/** The app has thrown it on purpose, with a text that may not say what has happened. */
const OWN_TEXT = 9;

type Row = readonly [
  source: typeof CONSUMER | typeof QUEUE | typeof DELIVERY,
  fault: typeof CODE | typeof CONTRACT | typeof ELSEWHERE,
  error: typeof PLAIN | typeof ADVICE | typeof THROWN | typeof OWN_TEXT,
];

/** Operators filter and count by these names, so they are never renamed. */
const REASONS = {
  not_json: [CONSUMER, ELSEWHERE, PLAIN],
  not_an_object: [CONSUMER, ELSEWHERE, PLAIN],
  unreadable_envelope: [CONSUMER, ELSEWHERE, PLAIN],
  schema_failed: [CONSUMER, CONTRACT, PLAIN],
  unknown_type: [CONSUMER, CONTRACT, ADVICE],
  invalid_event_id: [CONSUMER, CONTRACT, PLAIN],
  invalid_text: [CONSUMER, ELSEWHERE, PLAIN],
  definition_failed: [CONSUMER, CODE, THROWN],
  notification_refused: [CONSUMER, CODE, PLAIN],
  notification_too_large: [CONSUMER, CODE, PLAIN],
  row_too_large: [CONSUMER, CODE, PLAIN],
  payload_mismatch: [CONSUMER, ELSEWHERE, ADVICE],
  business_conflict: [CONSUMER, ELSEWHERE, PLAIN],
  row_missing: [CONSUMER, ELSEWHERE, PLAIN],
  write_refused: [CONSUMER, CODE, PLAIN],
  ended_process: [CONSUMER, CODE, PLAIN],
  not_yet: [CONSUMER, ELSEWHERE, OWN_TEXT],
  notification_missing: [CONSUMER, ELSEWHERE, PLAIN],
  given_up: [CONSUMER, ELSEWHERE, OWN_TEXT],
  rolled_back: [CONSUMER, ELSEWHERE, PLAIN],
  commit_unknown: [CONSUMER, ELSEWHERE, PLAIN],
  too_many_receives: [QUEUE, ELSEWHERE, PLAIN],
  subscriber_failed: [DELIVERY, ELSEWHERE, THROWN],
  subscriber_gave_up: [DELIVERY, ELSEWHERE, OWN_TEXT],
  delivery_failed: [DELIVERY, ELSEWHERE, PLAIN],
} satisfies Record<string, Row>;

export type KnownReason = keyof typeof REASONS;

type ReasonWith<Value> = {
  [Name in KnownReason]: Value extends (typeof REASONS)[Name][number] ? Name : never;
}[KnownReason];

/** Why an event cannot succeed as it is: the `reason` that the consumer gives a dead letter. */
export type DeadLetterReason = ReasonWith<typeof CONSUMER>;
export type UndeliveredReason = ReasonWith<typeof DELIVERY>;
export type OwnTextReason = ReasonWith<typeof OWN_TEXT>;

/** A stored reason can be any text, for example from a newer version. That is in none of the lists. */
const reasonsWith = (...values: Row[number][]): readonly string[] =>
  Object.entries<Row>(REASONS).flatMap(([name, row]) =>
    row.some((value) => values.includes(value)) ? name : [],
  );

// The list and the type select the same rows.
export const deadLetterReasons = reasonsWith(CONSUMER) as readonly DeadLetterReason[];
export const adviceReasons = reasonsWith(ADVICE);
export const thrownReasons = reasonsWith(THROWN, OWN_TEXT);
// The marks let the bundler drop these two from the consumer.
export const codeReasons = /* @__PURE__ */ reasonsWith(CODE);
export const deployReasons = /* @__PURE__ */ reasonsWith(CODE, CONTRACT);
