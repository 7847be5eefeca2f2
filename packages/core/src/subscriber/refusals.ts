// A refusal that a handler has acted on stays. A handler may send "declined" after a failed charge,
// and then fail. If the customer tops up before the retry, the same charge would succeed. So the
// refusal is stored in the claim before `send` or `remember` acts.
//
// Other refusals are not stored, because a missing row may still arrive. And a handler that answers a
// refusal with `NotYet` wants another try, also if it has first sent "out of stock".
import { errorText, GiveUp, NotYet, WriteRefused } from "../base/errors.ts";
import { asObject } from "../base/object.ts";
import type { NotificationClaim } from "./claim.ts";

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

/** The handler must not act on the refusal, because a retry might not get it. */
export class RefusalNotStored extends Error {
  override readonly name = "RefusalNotStored";
}

export type Refusals = ReturnType<typeof createRefusals>;

/** The item also has a result of `remember`, and may have 400 KB. */
const MAX_MESSAGE_CHARACTERS = 1_000;
/** Drizzle and Prisma wrap the driver's error. */
const MAX_CAUSES = 3;

/** A handler may catch these, and still finish. A `GiveUp` is from its own SQL function. */
export const isFinalRefusal = (error: unknown): error is WriteRefused | GiveUp =>
  error instanceof GiveUp || (error instanceof WriteRefused && error.isFinal);

/** The refusals of one delivery, and those that earlier ones have stored. */
export function createRefusals(claim: Pick<NotificationClaim, "refusals" | "storeRefusals">) {
  const stored: readonly StoredRefusal[] = JSON.parse(claim.refusals ?? "[]");
  const added: StoredRefusal[] = [];
  let countStored = 0;
  let storing: Promise<unknown> | undefined;
  let sendError: Error | undefined;
  /** The calls whose refusals a `NotYet` of the handler would answer: the last, and those just before it. */
  let openCalls: readonly number[] = [];
  /** Those of them that no `send` or `remember` has followed. */
  let unanswered: readonly number[] = [];
  function open(call: number): void {
    unanswered = [...unanswered, call];
    openCalls = unanswered;
  }
  return {
    /** An earlier attempt has acted on a refusal and then waited, so this one may send other events. */
    hasWaited: claim.refusals !== undefined && stored.length === 0,
    /** A SQL function that only runs to be rolled back must not send that its rows are written. */
    async withoutSending<Result>(error: Error, run: () => Promise<Result>): Promise<Result> {
      sendError = error;
      return run().finally(() => {
        sendError = undefined;
      });
    },
    /** @throws during `withoutSending` */
    assertMaySend(): void {
      if (sendError) throw sendError;
    },
    storedFor: (call: number) => stored.find((one) => one.call === call),
    /** @param cause of the same refusal in this attempt. Unlike the stored one, it has its class. */
    repeat(refusal: StoredRefusal, cause: unknown): WriteRefused | GiveUp {
      open(refusal.call);
      return errorOfStored(refusal, cause);
    },
    add(call: number, error: WriteRefused | GiveUp): void {
      open(call);
      added.push({
        call,
        message: String(error.message).slice(0, MAX_MESSAGE_CHARACTERS),
        isGiveUp: error instanceof GiveUp || undefined,
        cause: toStoredCause(error.cause, MAX_CAUSES),
      });
    },
    /**
     * Call it before the handler acts.
     *
     * @returns undefined if this delivery has had no new refusal
     * @throws RefusalNotStored
     */
    store(): Promise<unknown> | undefined {
      unanswered = [];
      if (countStored === added.length) return storing;
      countStored = added.length;
      const write = () => claim.storeRefusals(JSON.stringify([...stored, ...added]));
      // One after another, so that a shorter list cannot replace a longer one.
      storing = (storing?.then(write) ?? write()).catch((error: unknown) => {
        if (error instanceof RefusalNotStored) throw error;
        throw new RefusalNotStored(`The refusal of once() was not stored. ${errorText(error)}`);
      });
      return storing;
    },
    /** A later `NotYet` is about something else, such as a mail service that is down. */
    keep(): void {
      openCalls = [];
    },
    /** @returns the list to store after the handler has failed, or undefined if it does not change */
    afterFailure(error: unknown): string | undefined {
      const all = [...stored, ...added.slice(0, countStored)];
      const kept = all.filter(({ call }) => !(error instanceof NotYet && openCalls.includes(call)));
      return kept.length < all.length ? JSON.stringify(kept) : undefined;
    },
  };
}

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

function errorOfStored(refusal: StoredRefusal, cause: unknown): WriteRefused | GiveUp {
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
