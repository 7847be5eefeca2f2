// Watches a call of the app's load(): its time, and mistakes that would silently give a wrong decision.

import { assertNotReturned, DefinitionFault, GiveUp, NotYet, RetryAfter } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { runWithTimeout } from "../base/timeout.ts";
import { type Getter, RowUnread } from "../definition/get.ts";
import { watchTransactions } from "../hooks/unused-transactions.ts";
import type { SqlWrite } from "../recording/sql.ts";

/** Its `cause` is an error of `load()` itself, and not of `notify()` or `write()`. */
export class LoadFailed extends Error {}

/** `load()` took too long. The app has thrown nothing, so its `onError` gets this error. */
export class LoadTimedOut extends LoadFailed {}

/** `load()` was aborted early, because the invocation was about to end. That is not its fault. */
export class OutOfTime extends Error {}

interface Watch {
  /** The `get()` of this call of `load()`. It knows which reads have started, and their guards. */
  readonly getter: Getter;
  readonly timeoutMilliseconds: number;
}

/**
 * @returns what `load` returns
 * @throws LoadFailed, OutOfTime, or the error of a `get()`
 */
export async function watchLoad(
  load: (signal: AbortSignal) => unknown,
  { getter, timeoutMilliseconds }: Watch,
): Promise<unknown> {
  const controller = new AbortController();
  const call = async () => {
    try {
      return await loadAndCheck(() => load(controller.signal), getter);
    } catch (cause) {
      throw new LoadFailed("", { cause });
    } finally {
      // Throws the error of a failed get(), in place of what load() has returned or thrown.
      await getter.close();
    }
  };
  return runWithTimeout(timeoutMilliseconds, call, () => {
    const error = createTimeoutError(timeoutMilliseconds, getter);
    controller.abort(error);
    throw error;
  });
}

function createTimeoutError(milliseconds: number, getter: Getter): Error {
  // The caller has given less than the usual time, because the invocation is about to end.
  if (milliseconds < limits.loadTimeoutMilliseconds) return new OutOfTime();
  const text = `did not finish within ${milliseconds / 1_000} s`;
  return getter.isReading()
    ? new RowUnread(`DynamoDB did not answer a get(), so load() ${text}`)
    : new LoadTimedOut(`load() ${text}`, { cause: `It ${text}` });
}

/** @throws DefinitionFault for a mistake, or what `load` throws */
async function loadAndCheck(load: () => unknown, getter: Getter): Promise<unknown> {
  const transactions = new Set<SqlWrite>();
  try {
    const value = await watchTransactions(transactions, load);
    assertNotReturned(value);
    if (!getter.isAwaited()) throw new DefinitionFault(NOT_AWAITED);
    if (transactions.size > 0) throw new DefinitionFault(TRANSACTION);
    return value;
  } catch (error) {
    if (error === RetryAfter)
      throw new DefinitionFault("It threw the class RetryAfter. Use throw new RetryAfter(seconds)");
    const name = error === NotYet ? "NotYet" : error === GiveUp && "GiveUp";
    if (!name) throw error;
    throw new DefinitionFault(`It threw the class ${name}. Use throw new ${name}, with a text`);
  }
}

const NOT_AWAITED = "It did not await a get(). Await each one, and use for…of instead of forEach";
const TRANSACTION = "It builds a transaction(), which does not run there. Return it from write()";
