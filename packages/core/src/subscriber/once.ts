// `once`: a handler's writes, in one transaction with the subscriber's receipt.
import { inspect } from "node:util";
import { errorText, NotYet, WriteRefused } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import type { TimeLeft } from "../base/time.ts";
import { toBusinessWrites, type WriteInput } from "../definition/business-write.ts";
import { fromBusinessWrite } from "../definition/write.ts";
import { type Warn, type Warning, warningText } from "../diagnostics/warnings.ts";
import { isOpen, needsSql, type SlotOutcome, toSlot } from "../recording/order.ts";
import { type Refused, type Retry, retry } from "../recording/outcome.ts";
import { type PlanOptions, repeatedRowFault } from "../recording/plan.ts";
import type { PreparedEvent } from "../recording/prepared-event.ts";
import type { Recorder } from "../recording/record.ts";
import { type SqlRecorder, splitWrites } from "../recording/sql.ts";
import type { NotificationClaim } from "./claim.ts";
import { type EventName, subscriberKeys } from "./key.ts";

export type Once = (writes: readonly WriteInput[]) => Promise<void>;

export interface OnceOptions extends PlanOptions {
  /** Part of each key, so that two subscribers can share a table. */
  readonly name: string;
  readonly recorder: Pick<Recorder, "record"> & Pick<SqlRecorder, "commitSql">;
}

/**
 * A database has asked for a retry, or the claim is lost. The writes may be committed all the same, if
 * an answer was lost.
 */
export class OnceInterrupted extends Error {
  readonly why: Retry["why"];

  /** Only an error that a SQL function has thrown becomes its `cause`. */
  constructor({ why, error, thrown }: Retry) {
    super(error ?? (why === "out_of_time" ? NO_TIME : why), thrown && { cause: thrown.error });
    this.why = why;
  }
}

/** The receipt is one item of the transaction. */
const MAX_WRITES = limits.transactionItems - 1;

const NO_TIME =
  "out_of_time: too little of the timeout was left for once(). Raise the subscriber's timeout";

/** The `once` of one delivery. */
export function createOnce(
  notification: EventName & { readonly body: unknown },
  claim: NotificationClaim,
  timeLeft: TimeLeft,
  { name, recorder, tableKeys }: OnceOptions,
  warn: Warn,
) {
  let hasReceipt = false;
  const once: Once = async (writes) => {
    const { business, sqlWrite } = splitWrites(toBusinessWrites(writes));
    if (business.length > MAX_WRITES) {
      throw new RangeError(
        `once() got ${business.length} writes, and wrote nothing. The limit is ${MAX_WRITES}. Use send() to split the work into several events`,
      );
    }
    const sql = sqlWrite && {
      write: sqlWrite,
      describeError: errorText,
      warn,
      hasChangedInput: watchChanges(notification.body),
    };
    const event: Omit<PreparedEvent, "eventId"> = {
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
    };
    const repeated = repeatedRowFault(event.writes);
    if (repeated !== undefined) throw new WriteRefused(repeated, { isFinal: false });
    // Postgres chooses its own key. After a restore, the inbox can have given this event the other one.
    const keys = sql ? subscriberKeys(name, notification) : [claim.key];
    const outcome = await recordUnderFreeKey(event, keys, timeLeft, recorder);
    switch (outcome.kind) {
      case "recorded":
        hasReceipt = true;
        return;
      // In these two cases a condition has failed, and the receipt follows when the handler returns.
      case "superseded":
        return;
      case "already-applied":
        return outcome.warning && warn(outcome.warning);
      case "refused":
        throw errorOfRefusal(outcome, sql !== undefined);
      case "duplicate": {
        const warning: Warning = { code: "once_repeated" };
        warn(warning);
        throw new OnceInterrupted(retry("unavailable", warningText(warning)));
      }
      case "given-back":
        throw outcome.thrown?.error instanceof NotYet
          ? outcome.thrown.error
          : new OnceInterrupted(outcome);
      default:
        throw new OnceInterrupted(NO_RESULT);
    }
  };
  return { once, hasReceipt: () => hasReceipt };
}

const NO_RESULT = retry("unavailable", "once() got no result from the database");

function errorOfRefusal({ reason, detail, thrown, isRule }: Refused, isSql: boolean): unknown {
  if (reason === "given_up") return thrown?.error;
  // In DynamoDB, only a failed condition has these reasons. In Postgres, the reason does not tell.
  const isFinal = isSql
    ? isRule === true
    : reason === "business_conflict" || reason === "row_missing";
  return new WriteRefused(detail, { isFinal, ...(thrown && { cause: thrown.error }) });
}

/** Uses the first key that no other type has taken. The writes run at most once. */
async function recordUnderFreeKey(
  withoutKey: Omit<PreparedEvent, "eventId">,
  keys: readonly string[],
  timeLeft: TimeLeft,
  recorder: OnceOptions["recorder"],
): Promise<SlotOutcome> {
  let outcome: SlotOutcome | undefined;
  for (const eventId of keys) {
    const slot = toSlot({ ...withoutKey, eventId });
    while (isOpen(slot) && needsSql(slot)) await recorder.commitSql([[slot]], timeLeft);
    if (isOpen(slot)) await recorder.record([[slot]], timeLeft);
    outcome = slot.outcome;
    if (outcome?.kind !== "refused" || outcome.reason !== "payload_mismatch") break;
  }
  return outcome ?? NO_RESULT;
}

/** @returns a function that says whether the value has changed. A handler can put anything into it. */
function watchChanges(value: unknown): () => boolean {
  const asText = () => inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null });
  const before = asText();
  return () => asText() !== before;
}
