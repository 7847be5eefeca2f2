import { ConditionalCheckFailedException } from "@aws-sdk/client-dynamodb";
import { errorText, isMeantToBeThrown } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { printable, utf8Bytes } from "../base/text.ts";
import { backoffMilliseconds, type Random, type Sleep, type TimeLeft } from "../base/time.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import { type ChangeOf, toJsonText } from "../values/json-text.ts";
import { ContentLost } from "../values/plain-data.ts";
import type { NotificationClaim } from "./claim.ts";
import type { Refusals } from "./refusals.ts";

/**
 * A value after a round trip through JSON: a date becomes a string, and methods are left out. The
 * getters of a class are left out too. TypeScript cannot tell them from fields, so they get a warning.
 */
export type JsonCopy<Value> = unknown extends Value
  ? Value
  : Value extends { toJSON(): infer Json }
    ? Json
    : Value extends bigint | symbol | Method | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>
      ? never
      : Value extends readonly unknown[]
        ? { [Index in keyof Value]: NullIfUndefined<JsonCopy<Value[Index]>> }
        : Value extends object
          ? { [Name in keyof Value as DataName<Name, Value[Name]>]: JsonCopy<Value[Name]> }
          : Value;

type Method = (...args: never[]) => unknown;
type NullIfUndefined<Value> = unknown extends Value
  ? Value
  : Value extends undefined
    ? null
    : Value;
type DataName<Name, Value> = unknown extends Value ? Name : [Value] extends [Method] ? never : Name;

export type Remember = <Result>(call: () => Result) => Promise<JsonCopy<Awaited<Result>>>;

/** The call has succeeded, but DynamoDB has not stored its result. The handler must not go on. */
export class ResultNotStored extends Error {
  override readonly name = "ResultNotStored";
}

/** The call has succeeded, but its result can never be stored. It is not made again. */
export class ResultRefused extends Error {
  override readonly name = "ResultRefused";
}

/** The second call was not made. The handler must not go on without it. */
export class CalledTwice extends TypeError {}

/** Replaces a result that an admin erases. `remember` then throws, and does not repeat the call. */
export const ERASED_RESULT = JSON.stringify({ fault: "was erased" });

/** An item can have 400 KB. The rest is for its key and the claim. */
const MAX_RESULT_BYTES = 390 * 1_024;

/** More than usual, because a lost result is paid for again. */
const STORE_ATTEMPTS = 5;
const RETRY = { baseMilliseconds: 100, capMilliseconds: 1_000 };

/** The `remember` of one delivery. */
export function createMemory(
  claim: NotificationClaim,
  refusals: Pick<Refusals, "store" | "keep">,
  timeLeft: TimeLeft,
  { sleep, random }: { readonly sleep: Sleep; readonly random: Random },
  warn: Warn,
) {
  let wasCalled = false;
  let unstored: string | undefined;
  let result = claim.remembered;

  async function store(text: string): Promise<void> {
    unstored = text;
    for (let attempt = 1; ; attempt += 1) {
      try {
        await claim.store(text);
        unstored = undefined;
        return;
      } catch (error) {
        if (error instanceof ConditionalCheckFailedException) {
          throw new ResultNotStored("remember() stored nothing: another delivery took over");
        }
        if (attempt === STORE_ATTEMPTS || timeLeft() < limits.stopStartingMilliseconds) {
          throw new ResultNotStored(`remember() could not store its result. ${errorText(error)}`);
        }
        await sleep(backoffMilliseconds(RETRY, attempt, random));
      }
    }
  }

  const remember: Remember = async (call) => {
    if (typeof call !== "function") {
      throw new TypeError(
        "remember() got no function. Pass a function that makes the call, or each delivery makes it",
      );
    }
    // It would get the result of the first call.
    if (wasCalled) {
      throw new CalledTwice(
        "remember() was called twice. It stores one result: give the second call a subscriber of its own",
      );
    }
    wasCalled = true;
    const storing = refusals.store();
    if (storing) await storing;
    const callOnce = async () => {
      const value = await call();
      // Stored as the result, it would let the handler go on as if the call had succeeded.
      if (isMeantToBeThrown(value)) throw value;
      return encode(value, warn);
    };
    const text =
      claim.remembered ??
      (await callOnce().catch((error: unknown) => {
        refusals.keep();
        throw error;
      }));
    result = text;
    if (claim.remembered === undefined) await store(text);
    // The first run also gets the copy, so that it behaves like a retry.
    const { value, fault } = JSON.parse(text);
    if (fault === undefined) return value;
    throw new ResultRefused(
      `The call of remember() was made, but its result ${fault}. It is not made again. Finish the work by hand and discard the notification. Or fix the code, then remove the attribute remembered from ${claim.place}: that repeats the call`,
    );
  };

  return {
    remember,
    /** A result that DynamoDB has not acknowledged. Releasing the claim is its last chance. */
    unstored: () => unstored,
    /** The JSON of the call's result, once there is one. */
    result: () => result,
  };
}

/** @returns the JSON of `{ value }`, which can also hold undefined, or of `{ fault }` */
function encode(value: unknown, warn: Warn): string {
  let fault: string;
  try {
    const json = toJsonText(value, "the result of remember()", warn, bigintChange);
    const text = json === undefined ? "{}" : `{"value":${json}}`;
    if (utf8Bytes(text) <= MAX_RESULT_BYTES) return text;
    fault = `is ${utf8Bytes(text)} bytes, over ${MAX_RESULT_BYTES}`;
  } catch (error) {
    // Not its message, which names a key of the result.
    const why = error instanceof ContentLost ? `It holds ${error.what}` : errorText(error);
    fault = `is not JSON (${printable(why, 80)})`;
  }
  return JSON.stringify({ fault });
}

/** The result is read with `JSON.parse`, which has no bigints. */
const bigintChange: ChangeOf = ({ value, original }) => {
  if (typeof value === "bigint") throw new ContentLost("It", "a BigInt");
  // The app has defined BigInt.prototype.toJSON.
  return typeof original === "bigint" && typeof value === "number" && !Number.isSafeInteger(value)
    ? { code: "bigint_rounded" }
    : undefined;
};
