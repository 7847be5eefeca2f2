// A refusal of `once` as the claim stores it, and as a later attempt gets it back.
import { GiveUp, WriteRefused } from "../base/errors.ts";
import { asObject } from "../base/object.ts";
import type { FinalRefusal } from "./step-errors.ts";

/** A final error of `once`. The claim has a list of them, as JSON. */
export interface StoredRefusal {
  /** Which call of `once` in the handler, from 1. Its writes can differ in each attempt. */
  readonly call: number;
  readonly message: string;
  readonly isGiveUp?: true | undefined;
  readonly cause?: StoredCause | undefined;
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
/** Drizzle and Prisma wrap the driver's error. */
const MAX_CAUSES = 3;

export const readRefusals = (json: string | undefined): readonly StoredRefusal[] =>
  JSON.parse(json ?? "[]");

export const toStoredRefusal = (call: number, error: FinalRefusal): StoredRefusal => ({
  call,
  message: String(error.message).slice(0, MAX_MESSAGE_CHARACTERS),
  isGiveUp: error instanceof GiveUp || undefined,
  cause: toStoredCause(error.cause, MAX_CAUSES),
});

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
export function isSameRefusal(stored: StoredRefusal, message: string, cause: unknown): boolean {
  const now = toStoredCause(cause, MAX_CAUSES);
  if (JSON.stringify(now) !== JSON.stringify(stored.cause)) return false;
  return !hasOnlyText(now) || message.slice(0, MAX_MESSAGE_CHARACTERS) === stored.message;
}

/** Nothing but its message tells a plain `WriteRefused` or a plain RAISE from another. */
const hasOnlyText = (one: StoredCause | undefined): boolean =>
  one?.cause ? hasOnlyText(one.cause) : one?.code === "P0001" || one?.className === "WriteRefused";

const storedErrors = new WeakSet<Error>();

export const isStored = (error: Error): boolean => storedErrors.has(error);

/** @param cause of the same refusal in this attempt. Unlike the stored one, it has its class. */
export function errorOfStored(refusal: StoredRefusal, cause: unknown): FinalRefusal {
  const { message, isGiveUp } = refusal;
  if (isGiveUp && cause instanceof GiveUp && cause.message === message) return cause;
  const toError = ({ className: _, cause: inner, ...fields }: StoredCause): Error =>
    Object.assign(new Error(message), fields, { cause: inner && toError(inner) });
  const known = cause ?? (refusal.cause && toError(refusal.cause));
  const options = known === undefined ? {} : { cause: known };
  const error = isGiveUp ? new GiveUp(message, options) : new WriteRefused(message, options);
  storedErrors.add(error);
  return error;
}
