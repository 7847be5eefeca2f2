// `once`: a handler's writes, in one transaction with the subscriber's receipt.
import { inspect } from "node:util";
import { DefinitionFault, errorText, GiveUp, WriteRefused } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { asObject } from "../base/object.ts";
import { findQuotedPieces, markAsOwnError } from "../base/quoting.ts";
import type { TimeLeft } from "../base/time.ts";
import {
  isMarkedMergeable,
  toBusinessWrites,
  type WriteInput,
} from "../definition/business-write.ts";
import { fromBusinessWrite } from "../definition/write.ts";
import { formatWarning, type Warning } from "../diagnostics/warnings.ts";
import { isOpen, needsSql, type Slot, type SlotOutcome, toSlot } from "../recording/order.ts";
import { createRetry, type Refused } from "../recording/outcome.ts";
import { type PlanOptions, repeatedRowRefusal } from "../recording/plan.ts";
import type { PreparedEvent } from "../recording/prepared-event.ts";
import type { Recorder } from "../recording/record.ts";
import { type SqlRecorder, type SqlWrite, splitWrites } from "../recording/sql.ts";
import type { Attempt, Rows } from "./attempt.ts";
import { buildSubscriberKeys, type EventName } from "./key.ts";
import {
  isFinalRefusal,
  isRequestToWait,
  OnceInterrupted,
  sqlFunctionRefusals,
} from "./step-errors.ts";
import {
  getRefusalReason,
  isSameRefusal,
  rebuildRefusalError,
  type StoredRefusal,
  toStoredRefusal,
  withMissingRow,
} from "./stored-refusal.ts";

export type Once = (writes: readonly WriteInput[]) => Promise<void>;

export interface OnceOptions extends PlanOptions {
  /** Part of each key, so that two subscribers can share a table. */
  readonly name: string;
  readonly recorder: Pick<Recorder, "record"> & Pick<SqlRecorder, "commitSql">;
}

/** The receipt is one item of the transaction. */
const MAX_WRITES = limits.transactionItems - 1;

type SplitWrites = ReturnType<typeof splitWrites>;

export function createOnce(
  attempt: Attempt,
  notification: EventName & { readonly body: unknown },
  timeLeft: TimeLeft,
  { name, recorder, tableKeys }: OnceOptions,
): Once {
  const { claim, warn } = attempt;
  return (writes) => attempt.step("once", () => attempt.write((call) => once(writes, call)));

  async function once(writes: readonly WriteInput[], call: number): Promise<Rows> {
    const businessWrites = toBusinessWrites(writes);
    if (businessWrites.some(isMarkedMergeable))
      warn({ code: "not_mergeable", write: "A write of once()", why: "only the consumer merges" });
    const parts = splitWrites(businessWrites);
    const stored = attempt.storedRefusal(call);
    if (stored) return repeatRefusal(stored, parts);
    let failedConditions: Refused["failedConditions"];
    try {
      const outcome = await commit(parts);
      if (outcome.kind === "refused") failedConditions = outcome.failedConditions;
      return toRowsOrThrow(outcome, parts.sqlWrite !== undefined);
    } catch (error) {
      // The `params()` of a write can throw a final refusal too.
      if (!isFinalRefusal(error)) throw error;
      const refusal = toStoredRefusal(call, error, failedConditions);
      const database = parts.sqlWrite?.database;
      attempt.note({ kind: "refused", refusal, error, database, failedConditions });
      throw error;
    }
  }

  async function repeatRefusal(
    stored: StoredRefusal,
    { business, sqlWrite }: SplitWrites,
  ): Promise<never> {
    const cause = await findCause(stored, sqlWrite);
    const error = rebuildRefusalError(stored, cause);
    attempt.note({
      kind: "refused",
      refusal: withMissingRow(stored, () =>
        business.map((write) => fromBusinessWrite(write, tableKeys)),
      ),
      error,
      database: sqlWrite?.database,
      isCauseRebuilt: sqlWrite !== undefined && error !== cause && (stored.isGiveUp || !cause),
    });
    throw error;
  }

  /**
   * Runs a SQL function again, and rolls it back. While its refusal still holds, the handler then gets
   * a `cause` of the driver's or the app's own class, which cannot be stored.
   *
   * @returns undefined after any other result
   */
  async function findCause(stored: StoredRefusal, sqlWrite: SqlWrite | undefined) {
    if (sqlWrite === undefined) return undefined;
    const rollback = new WriteRefused(stored.message);
    const event = toEvent({ business: [], sqlWrite: sqlWrite.endingWith(rollback) });
    // Postgres may have the receipt of a later call. Only that call may copy it to DynamoDB.
    const onlySql = { commitSql: recorder.commitSql, record: async () => {} };
    const { outcome } = await attempt.withoutSending(rollback, () =>
      recordUnderFreeKey(event, buildSubscriberKeys(name, notification), timeLeft, onlySql),
    );
    if (outcome.kind !== "refused" || outcome.thrown?.error === rollback) return undefined;
    const error = createRefusalError(outcome, true);
    if (!isFinalRefusal(error)) return undefined;
    if (error instanceof GiveUp) return stored.isGiveUp && error;
    return isSameRefusal(stored, error) ? error.cause : undefined;
  }

  function toEvent({ business, sqlWrite }: SplitWrites): Omit<PreparedEvent, "eventId"> {
    if (business.length > MAX_WRITES) {
      throw markAsOwnError(
        new RangeError(
          `once() got ${business.length} writes, and wrote nothing. The limit is ${MAX_WRITES}. Use send() to split the work into several events`,
        ),
      );
    }
    const sql = sqlWrite && {
      write: sqlWrite,
      describeError: errorText,
      warn,
      hasChangedInput: watchChanges(notification.body),
    };
    return {
      ...(sql && { sql }),
      eventType: notification.eventType,
      // All notifications of an event are identical, so only the type can differ.
      fingerprint: "",
      mismatch: ({ eventType = notification.eventType }) =>
        eventType === notification.eventType ? undefined : "Another type has this event's receipt",
      writes: [
        claim.receipt(),
        ...business.map((write) => fromBusinessWrite(write, tableKeys, warn)),
      ],
      redelivered: false,
      wantsFailedConditions: true,
    };
  }

  async function commit(writes: SplitWrites): Promise<SlotOutcome> {
    const event = toEvent(writes);
    const { sql } = event;
    const repeated = repeatedRowRefusal(event.writes);
    if (repeated !== undefined) {
      const { detail, quoted = [detail] } = repeated;
      throw markAsOwnError(new WriteRefused(detail, { isFinal: false }), ...quoted);
    }
    // Postgres chooses its own key. After a restore, the inbox can have given this event the other
    // of its two keys.
    const keys = sql ? buildSubscriberKeys(name, notification) : [claim.key];
    const database = sql?.write.database;
    if (database) await attempt.beforeSql(database);
    const { outcome, sqlEnd } = await recordUnderFreeKey(event, keys, timeLeft, recorder);
    if (database && isRolledBack(outcome, sqlEnd)) attempt.note({ kind: "sql-rolled-back" });
    else if (database && sqlEnd === undefined) attempt.note({ kind: "sql-not-begun" });
    return outcome;
  }

  /** @throws what the handler gets */
  function toRowsOrThrow(outcome: SlotOutcome, isSql: boolean): Rows {
    switch (outcome.kind) {
      case "recorded":
        return "committed";
      case "superseded":
        return "skipped";
      case "already-applied":
        if (outcome.warning) warn(outcome.warning);
        return "skipped";
      case "refused":
        throw createRefusalError(outcome, isSql);
      case "duplicate": {
        const { rows, writing } = attempt.state;
        const warning: Warning =
          rows === "committed" || writing > 1
            ? { code: "once_repeated" }
            : { code: "once_taken_over" };
        warn(warning);
        throw markAsOwnError(
          new OnceInterrupted(createRetry("unavailable", formatWarning(warning))),
        );
      }
      case "given-back": {
        const error = outcome.thrown?.error;
        if (isRequestToWait(error)) throw error;
        throw new OnceInterrupted(outcome);
      }
      default:
        throw markAsOwnError(new OnceInterrupted(NO_RESULT));
    }
  }
}

const NO_RESULT = createRetry("unavailable", "once() got no result from the database");

/** Whether a SQL function has run, and has not committed. After a lost response, that is unknown. */
const isRolledBack = (outcome: SlotOutcome, sqlEnd: Slot["sqlEnd"]): boolean =>
  outcome.kind === "refused"
    ? outcome.isRule === true || outcome.thrown !== undefined
    : outcome.kind === "given-back" && sqlEnd === "rolled-back";

function createRefusalError(refused: Refused, isSql: boolean): unknown {
  const { reason, detail, thrown, isRule } = refused;
  if (reason === "given_up") return thrown?.error;
  // In DynamoDB, only a failed condition has these reasons. In Postgres, the reason does not tell.
  const isFinal = isSql
    ? isRule === true
    : reason === "business_conflict" || reason === "row_missing";
  const error = new WriteRefused(detail, {
    isFinal,
    reason: getRefusalReason(thrown?.error) ?? (isFinal ? findRuleReason(refused) : undefined),
    ...(thrown && { cause: thrown.error }),
  });
  const isOurs = thrown?.error instanceof WriteRefused || thrown?.error instanceof DefinitionFault;
  if (!isFinal && reason === "definition_failed" && thrown && !isOurs)
    sqlFunctionRefusals.add(error);
  // The text of a failed condition names only its table.
  const quoted = refused.failedConditions ? [] : findQuotedPieces(thrown?.error);
  return quoted ? markAsOwnError(error, ...quoted) : error;
}

/** @returns undefined if the SQL function itself has refused, because only the app knows why */
function findRuleReason({ reason, thrown }: Refused): string | undefined {
  if (reason !== "definition_failed") return reason;
  // Kysely's NoResultError. The consumer gives this error another reason, because the consumer does
  // not wait for that row.
  const { message, node } = asObject(thrown?.error);
  return message === "no result" && node !== undefined ? "row_missing" : undefined;
}

/** Uses the first key that no other type has taken. The writes run at most once. */
async function recordUnderFreeKey(
  withoutKey: Omit<PreparedEvent, "eventId">,
  keys: readonly string[],
  timeLeft: TimeLeft,
  recorder: OnceOptions["recorder"],
): Promise<{ outcome: SlotOutcome; sqlEnd: Slot["sqlEnd"] }> {
  let outcome: SlotOutcome | undefined;
  let sqlEnd: Slot["sqlEnd"];
  for (const eventId of keys) {
    const slot = toSlot({ ...withoutKey, eventId });
    while (isOpen(slot) && needsSql(slot)) await recorder.commitSql([[slot]], timeLeft);
    if (isOpen(slot)) await recorder.record([[slot]], timeLeft);
    ({ outcome, sqlEnd } = slot);
    if (outcome?.kind !== "refused" || outcome.reason !== "payload_mismatch") break;
  }
  return { outcome: outcome ?? NO_RESULT, sqlEnd };
}

/** @returns a function that says whether the value has changed. A handler can put anything into it. */
function watchChanges(value: unknown): () => boolean {
  const asText = () => inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null });
  const initialText = asText();
  return () => asText() !== initialText;
}
