import { DefinitionFault, NotYet } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import type { EventType } from "../definition/event.ts";
import { createGetter, type Getter, RowInvalid, RowUnread } from "../definition/get.ts";
import type { ReadRow } from "../dynamodb/read-row.ts";
import { keepCatching } from "../hooks/background-errors.ts";
import { failedOnProxy } from "../messages/field-reads.ts";
import type { NotRecorded } from "../recording/record.ts";
import { buildEvent, contextOf, type Loaded } from "./build-event.ts";
import { callLoad } from "./call-load.ts";
import {
  type Decision,
  describe,
  type Identified,
  type Prepared,
  type RefusedEvent,
  type Run,
  refuseAfter,
  toOutcome,
  type Unloaded,
  unavailable,
  warnerOf,
} from "./run.ts";
import { topicOutcome } from "./topic-limit.ts";

/** An event that is loaded later, and again each time that its rows have changed. */
export function toUnloaded(type: EventType, identified: Identified, run: Run): Unloaded {
  const { eventId, compare } = identified;
  return {
    kind: "unloaded",
    event: { eventId, eventType: type.type, mismatch: compare(new Map(), true).mismatch },
    load: keepCatching(async (readRow: ReadRow, timeoutMilliseconds: number) => {
      const loading = { type, identified, readRow, timeoutMilliseconds };
      const { guards, result } = await decide(loading, { ...run, step: "load()" });
      // An event that uses get() cannot have a transaction.
      return {
        guards,
        result: guards.length > 0 ? result : await checkEarlierSql(eventId, result, run),
      };
    }),
  };
}

interface Loading {
  readonly type: EventType;
  readonly identified: Identified;
  readonly readRow: ReadRow;
  readonly timeoutMilliseconds: number;
}

/** An error of `load()` itself. Unlike an error of `write()`, it may be gone at the next try. */
class LoadFailed extends Error {}
class OutOfTime extends Error {}

async function decide(loading: Loading, run: Run): Promise<Decision> {
  const getter = createGetter(loading.readRow, warnerOf(run));
  const decision = (result: Decision["result"]) => ({ guards: getter.guards(), result });
  try {
    const built = build(loading, await loadInTime(loading, getter, run), run);
    if (built.kind === "refused") return decision(toOutcome(built));
    return decision((await topicOutcome(built.event, run.sizeLimit)) ?? built);
  } catch (error) {
    const cause = error instanceof LoadFailed ? error.cause : error;
    if (run.watch && failedOnProxy(cause))
      return decide(loading, { ...run, step: "load()", watch: false });
    return decision(outcomeOf(error, cause, run));
  }
}

async function loadInTime(
  { identified: { eventId, load }, timeoutMilliseconds }: Loading,
  getter: Getter,
  run: Run,
): Promise<Loaded> {
  const { context, reads } = contextOf(eventId, run);
  const controller = new AbortController();
  const timeout = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    const error = timeoutError(timeoutMilliseconds, getter);
    timeout.reject(error);
    controller.abort(error);
  }, timeoutMilliseconds);
  const finish = async () => {
    try {
      const own = { ...context, get: getter.get, signal: controller.signal };
      return await callLoad(() => load?.(own), getter, warnerOf(run));
    } catch (cause) {
      throw new LoadFailed("", { cause });
    } finally {
      // A failed get() replaces the result, and the error that it has caused.
      await getter.close();
    }
  };
  try {
    const value = await Promise.race([timeout.promise, finish()]);
    return { value, guards: getter.guards(), reads };
  } finally {
    clearTimeout(timer);
  }
}

/** A decision without a transaction may come from rows that an earlier delivery has committed. */
async function checkEarlierSql(
  eventId: string,
  result: Decision["result"],
  { sqlCommits }: Run,
): Promise<Decision["result"]> {
  const isRetried = result.kind === "given-back" && result.why !== "not_yet";
  if (isRetried || (result.kind === "prepared" && "sql" in result.event)) return result;
  try {
    if (!(await sqlCommits?.has(eventId))) return result;
  } catch (error) {
    return unavailable(error);
  }
  if (result.kind === "refused") return { ...result, detail: MAY_BE_COMMITTED + result.detail };
  return result.kind === "given-back"
    ? { ...result, error: MAY_BE_COMMITTED + result.error }
    : SQL_LEFT_OUT;
}

const MAY_BE_COMMITTED =
  "An earlier delivery has probably committed its rows in Postgres, so do not discard it. Decide inside transaction(), then redrive. ";

const SQL_LEFT_OUT: NotRecorded = {
  kind: "refused",
  reason: "definition_failed",
  detail:
    "write() returned no transaction(), but it did for an earlier delivery, whose rows may be committed. Always return it, and decide inside it. Then redrive: the committed notification is published",
};

function timeoutError(milliseconds: number, getter: Getter): Error {
  if (milliseconds < limits.loadTimeoutMilliseconds) return new OutOfTime();
  const text = `did not finish within ${milliseconds / 1_000} s`;
  return getter.isReading()
    ? new RowUnread(`DynamoDB did not answer a get(), so load() ${text}`)
    : new LoadFailed("", { cause: `It ${text}` });
}

/** @throws what `notify()` or `write()` throw */
function build(loading: Loading, loaded: Loaded, run: Run): Prepared | RefusedEvent {
  return buildEvent(loading.type, loading.identified, run, {
    loaded,
    again(target, watch) {
      const next = { ...run, watch, delivery: { ...run.delivery, target } };
      try {
        return build(loading, loaded, next);
      } catch (error) {
        return refuseAfter(error, next);
      }
    },
  });
}

function outcomeOf(error: unknown, cause: unknown, run: Run): NotRecorded {
  const kind = "given-back";
  if (cause instanceof NotYet) {
    return { kind, why: "not_yet", error: describe(cause, run), waitSeconds: cause.waitSeconds };
  }
  if (error instanceof OutOfTime) return { kind, why: "out_of_time" };
  if (error instanceof RowUnread) return { kind, why: "unavailable", error: error.message };
  if (
    cause instanceof RowInvalid ||
    (error instanceof LoadFailed && !(cause instanceof DefinitionFault))
  ) {
    return { kind, why: "load_failed", error: `load() failed: ${describe(cause, run)}` };
  }
  return toOutcome(refuseAfter(cause, run));
}
