// The errors of a handler's steps: `once`, `send` and `remember`. The errors that apps can throw
// too are in base/errors.ts.
import { DefinitionFault, GiveUp, NotYet, RetryAfter, WriteRefused } from "../base/errors.ts";
import { markAsOwnError } from "../base/quoting.ts";
import type { Retry } from "../recording/outcome.ts";
import { SendRefused } from "../sending/outgoing-event.ts";

/**
 * A handler may catch these, and still finish. A `GiveUp` here comes from the handler's own SQL
 * function.
 */
export type FinalRefusal = WriteRefused | GiveUp;

export const isFinalRefusal = (error: unknown): error is FinalRefusal =>
  error instanceof GiveUp || (error instanceof WriteRefused && error.isFinal);

export const isRequestToWait = (error: unknown): error is NotYet | RetryAfter =>
  error instanceof NotYet || error instanceof RetryAfter;

/**
 * The refusals that `once` has made from another error of the app's SQL function, such as one of
 * the app's own class. They are retried even if the handler catches them, and the advice for the
 * error says so.
 */
export const sqlFunctionRefusals = new WeakSet<WriteRefused>();

/**
 * A database has asked for a retry, or the claim is lost. The writes may still be committed, if a
 * response was lost.
 */
export class OnceInterrupted extends Error {
  readonly why: Retry["why"];

  /** Only an error that a SQL function has thrown becomes its `cause`. */
  constructor({ why, error, thrown }: Retry) {
    super(error ?? (why === "out_of_time" ? NO_TIME : why), thrown && { cause: thrown.error });
    this.why = why;
    if (error === undefined) markAsOwnError(this);
  }
}

const NO_TIME =
  "out_of_time: too little of the timeout was left for once(). Raise the subscriber's timeout";

/** The handler must not act on the refusal, because a retry might not get it. */
export class RefusalNotStored extends Error {
  override readonly name = "RefusalNotStored";
}

/**
 * An admin has erased the stored refusal. This is not a `WriteRefused`, because a handler would
 * treat that as a reason to decline or to wait.
 */
export class RefusalErased extends Error {
  override readonly name = "RefusalErased";
}

/** A step was called after the handler had returned, and has had its own warning. */
export class StepTooLate extends Error {}

/**
 * The call inside `remember` has succeeded, but DynamoDB has not stored its result. The handler
 * must not go on.
 */
export class ResultNotStored extends Error {
  override readonly name = "ResultNotStored";
}

/**
 * The call inside `remember` has succeeded, but its result can never be stored. The call is not
 * made again.
 */
export class ResultRefused extends Error {
  override readonly name = "ResultRefused";
}

const invalidWriteErrors = new WeakSet<object>();

/** Makes the error of an invalid write a mistake. It keeps its class, which may be ElectroDB's. */
export function markAsInvalidWrite<Thrown>(error: Thrown): Thrown {
  if (error instanceof Error) invalidWriteErrors.add(error);
  return error;
}

/** Whether Todoke has found a mistake in the handler's code. `once` wraps such an error. */
export const isMistake = (error: unknown): boolean =>
  error instanceof DefinitionFault ||
  error instanceof ResultRefused ||
  error instanceof SendRefused ||
  (error instanceof Error && invalidWriteErrors.has(error)) ||
  (error instanceof WriteRefused && error.cause instanceof DefinitionFault);
