import type { ErrorFacts } from "../base/error-facts.ts";
import { errorText, type Refusal, type RetryReason, type Thrown } from "../base/errors.ts";
import type { Write } from "../definition/write.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import type { InboxRow } from "../inbox/row.ts";

/** How recording has ended for one event, in one delivery. */
export type RecordOutcome =
  /** This delivery committed its writes. */
  { readonly kind: "recorded" } | NotRecorded;

export type NotRecorded = FinalVerdict | Retry;

/** Why an event is not recorded now. Repeating the transaction would not change it. */
export type FinalVerdict =
  /** An earlier delivery recorded it. */
  | { readonly kind: "duplicate"; readonly stored: InboxRow }
  /** The event needs no publishing: its inbox row has expired, or a copy in this batch was recorded. */
  | { readonly kind: "already-applied" }
  /** The condition of an `unlessSuperseded` write failed: a later event was applied first. */
  | { readonly kind: "superseded" }
  | Refused;

/** The event cannot succeed as it is, and must become a dead letter. */
export interface Refused extends Refusal {
  readonly kind: "refused";
  /**
   * Postgres has refused the event by a rule of the app, such as a constraint. Not set for a wrong
   * statement.
   */
  readonly isRule?: true;
  /**
   * Only for a subscriber's `once`, which sets `wantsFailedConditions` on its event. They hold the
   * app's rows, which must not reach the log.
   */
  readonly failedConditions?: readonly FailedCondition[];
}

export interface FailedCondition {
  readonly write: Write;
  /** Undefined if the row does not exist. */
  readonly stored: Item | undefined;
}

/** SQS must redeliver the event. The event may still be recorded, if a response was lost. */
export interface Retry {
  /** Users' log queries depend on this name. */
  readonly kind: "given-back";
  readonly why: RetryReason;
  /** Set if `RetryAfter` delays the event. ISO 8601. */
  readonly not_before?: string;
  /** The delivery came before `not_before`, so `why` is that of the last attempt. */
  readonly isEarly?: true;
  readonly error?: string;
  readonly facts?: ErrorFacts | undefined;
  /** Set if Postgres is what is `unavailable`. */
  readonly dependency?: "postgres";
  /** Set for `not_yet`: how long the event may wait in all. */
  readonly waitSeconds?: number;
  readonly thrown?: Thrown | undefined;
}

export const createRetry = (why: RetryReason, error?: string): Retry => ({
  kind: "given-back",
  why,
  ...(error !== undefined && { error }),
});

/** @param error what the AWS SDK has thrown */
export const createRetryFromError = (error: unknown): Retry =>
  createRetry("unavailable", errorText(error));

/** Takes only the fields of a refusal. Others must not reach the log. */
export const toRefused = ({ reason, detail, facts, thrown }: Refusal): Refused => ({
  kind: "refused",
  reason,
  detail,
  ...(facts && { facts }),
  ...(thrown && { thrown }),
});
