// A refusal of `once` as the claim stores it, and as a later attempt gets it back.
import { GiveUp, WriteRefused } from "../base/errors.ts";
import { asObject } from "../base/object.ts";
import { quoting } from "../base/quoting.ts";
import type { Write } from "../definition/write.ts";
import { rowIdOf } from "../dynamodb/row-id.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import type { FailedCondition } from "../recording/outcome.ts";
import { missingWriteOfOldText, reasonOfOldText } from "../upgrades/stored-refusals.ts";
import type { FinalRefusal } from "./step-errors.ts";

/** A final error of `once`. The claim has a list of them, as JSON. */
export interface StoredRefusal {
  /** Which call of `once` in the handler, from 1. Its writes can differ in each attempt. */
  readonly call: number;
  readonly message: string;
  readonly isGiveUp?: true | undefined;
  readonly cause?: StoredCause | undefined;
  // Version 0.6 lacks the fields below, and ignores them.
  readonly reason?: string | undefined;
  /** The rows in DynamoDB that did not exist. */
  readonly missing?: readonly MissingRow[] | undefined;
  /** It was stored before a fallback in Postgres, which may have committed. No error of the handler removes it. */
  readonly isForFallback?: true;
  /** Only with `isForFallback`: a `send` or `remember` has followed since. */
  readonly isActedOn?: true;
  readonly isErased?: true;
}

/** A key can be long, and can be personal data. */
interface MissingRow {
  /** The names of its attributes. A hand-written put does not say which they are. */
  readonly key: readonly string[];
  readonly hash: string;
}

/** What a handler tells errors of Postgres apart by. Not the message, in which Drizzle lists the values. */
interface StoredCause {
  readonly className?: string | undefined;
  readonly name?: string | undefined;
  readonly code?: string | undefined;
  readonly constraint?: string | undefined;
  /** The same for postgres.js. */
  readonly constraint_name?: string | undefined;
  readonly cause?: StoredCause | undefined;
}

/** The item also has a result of `remember`, and may have 400 KB. */
const MAX_MESSAGE_CHARACTERS = 1_000;
const MAX_REASON_CHARACTERS = 200;
/** Drizzle and Prisma wrap the driver's error. */
const MAX_CAUSES = 3;

export const readRefusals = (json: string | undefined): readonly StoredRefusal[] =>
  JSON.parse(json ?? "[]");

export function toStoredRefusal(
  call: number,
  error: FinalRefusal,
  failed?: readonly FailedCondition[],
): StoredRefusal {
  return {
    call,
    message: String(error.message).slice(0, MAX_MESSAGE_CHARACTERS),
    isGiveUp: error instanceof GiveUp || undefined,
    cause: toStoredCause(error.cause, MAX_CAUSES),
    reason: reasonIn(error),
    missing: failed?.flatMap(({ write, stored }) => (stored ? [] : toMissingRow(write))),
  };
}

export const ERASED_TEXT =
  "The stored refusal of once() was erased, so the handler cannot tell what it had decided. Finish the work by hand, and discard the notification";

/** If it were removed, the retry could write the declined rows. Version 0.6 throws it as `GiveUp`. */
export const toErased = ({ call }: StoredRefusal): StoredRefusal => ({
  call,
  message: ERASED_TEXT,
  isGiveUp: true,
  isErased: true,
});

/** Also the first attempt gets the cut reason, so that each attempt decides alike. */
export const reasonIn = (error: unknown): string | undefined =>
  error instanceof WriteRefused && typeof error.reason === "string"
    ? error.reason.slice(0, MAX_REASON_CHARACTERS)
    : undefined;

const hashOf = (rowId: string): string => sha256Hex(rowId).slice(0, 16);

const toMissingRow = ({ key = {}, rowId }: Write): MissingRow => ({
  key: Object.keys(key),
  hash: hashOf(rowId),
});

/** Adds the missing row to a refusal of version 0.6, if its text tells. */
export function withMissingRow(
  refusal: StoredRefusal,
  writesOfCall: () => readonly Write[],
): StoredRefusal {
  const write = refusal.missing ? undefined : missingWriteOfOldText(refusal.message, writesOfCall);
  return write ? { ...refusal, missing: [toMissingRow(write)] } : refusal;
}

/** Whether one of these conditions has found a row that the refusal says is missing. */
export const isRowFound = (
  { missing = [] }: StoredRefusal,
  failed: readonly FailedCondition[],
): boolean =>
  failed.some(({ write, stored }) =>
    missing.some(({ key, hash }) => stored && hashOf(rowIdOf(write.table, stored, key)) === hash),
  );

function toStoredCause(error: unknown, depth: number): StoredCause | undefined {
  if (error === undefined || depth === 0) return undefined;
  const { name, code, constraint, constraint_name, cause } = asObject(error);
  const text = (value: unknown) => (typeof value === "string" ? value.slice(0, 100) : undefined);
  return {
    className: text(asObject(error).constructor?.name),
    name: text(name),
    code: text(code),
    constraint: text(constraint),
    constraint_name: text(constraint_name),
    cause: toStoredCause(cause, depth - 1),
  };
}

/**
 * Whether a SQL function that has run again was refused for the stored reason. A handler that got the
 * cause of another refusal could take its decline for a wait.
 */
export function isSameRefusal(
  stored: StoredRefusal,
  { message, reason, cause }: WriteRefused,
): boolean {
  if (stored.reason !== undefined && stored.reason !== reason) return false;
  const now = toStoredCause(cause, MAX_CAUSES);
  if (JSON.stringify(now) !== JSON.stringify(stored.cause)) return false;
  return !hasOnlyText(now) || message.slice(0, MAX_MESSAGE_CHARACTERS) === stored.message;
}

/** Nothing but its message tells a plain `WriteRefused` or a plain RAISE from another. */
const hasOnlyText = (one: StoredCause | undefined): boolean =>
  one?.cause ? hasOnlyText(one.cause) : one?.code === "P0001" || one?.className === "WriteRefused";

/** @param cause of the same refusal in this attempt. Unlike the stored one, it has its class. */
export function errorOfStored(refusal: StoredRefusal, cause: unknown): FinalRefusal {
  const { message, isGiveUp } = refusal;
  if (isGiveUp && cause instanceof GiveUp && cause.message === message) return cause;
  const toError = ({ className: _, cause: inner, ...fields }: StoredCause): Error =>
    Object.assign(new Error(message), fields, { cause: inner && toError(inner) });
  const known = cause ?? (refusal.cause && toError(refusal.cause));
  const options = known === undefined ? {} : { cause: known };
  if (isGiveUp) return new GiveUp(message, options);
  const reason = refusal.reason ?? reasonIn(cause) ?? reasonOfOldText(message, refusal.cause?.code);
  const error = new WriteRefused(message, { ...options, reason });
  // Only a failed condition of DynamoDB has this list, and Todoke has written its text.
  return refusal.missing ? quoting(error) : error;
}
