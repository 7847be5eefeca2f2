// Decides what became of an event, from the reasons of a cancelled transaction or from the items
// that are stored under its id.
import { isDeepStrictEqual } from "node:util";
import { toMistakeFacts } from "../base/error-facts.ts";
import { hasRowChanged } from "../definition/guard.ts";
import { changesAmount } from "../definition/superseding.ts";
import type { Write } from "../definition/write.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import { type TableKeys, tableWithKey } from "../dynamodb/tables.ts";
import type { Contention, Reason } from "../dynamodb/transaction.ts";
import { type Receipt, readReceipt } from "../inbox/receipt.ts";
import { type InboxRow, readRow } from "../inbox/row.ts";
import type { StoredContent } from "../messages/fingerprint.ts";
import type { FailedCondition, FinalVerdict, Refused } from "./outcome.ts";
import type { IdentifiedEvent, PreparedEvent } from "./prepared-event.ts";

type PlannedEvent = Pick<
  PreparedEvent,
  "eventId" | "mismatch" | "writes" | "receipt" | "redact" | "wantsFailedConditions"
>;

export type Verdict =
  | FinalVerdict
  /** An `unlessSuperseded` condition failed. The caller must still store a receipt that says so. */
  | { readonly kind: "newly-superseded" }
  | typeof ROW_CHANGED
  | typeof TIME_IS_TAKEN
  /** The event can succeed after a pause. */
  | Contention
  /** Another event cancelled the transaction. */
  | { readonly kind: "unaffected" };

/**
 * What a cancelled transaction means for one of its events. The inbox row and the receipt are read
 * first, because the business writes of a duplicate often fail too.
 *
 * @param reasons one for each write of the event: first its inbox row, then its receipt if that is
 * `included`, and then the business writes. A subscriber's event has no `receipt`, because its
 * inbox item is the receipt.
 */
export function verdictOf(
  event: PlannedEvent,
  reasons: readonly Reason[],
  tableKeys?: TableKeys,
): Verdict {
  const [inbox] = reasons;
  const receipt = event.receipt === "included" ? reasons[1] : undefined;
  if (inbox?.kind === "condition-failed") {
    return inbox.item ? duplicateVerdict(event, readRow(inbox.item)) : ITEM_NOT_RETURNED;
  }
  // DynamoDB has not checked the inbox row, so try again. Going on could find the receipt and treat
  // the row as expired, although it may exist and still need publishing.
  if (inbox?.kind === "contended") return inbox;
  if (receipt?.kind === "condition-failed") {
    return receipt.item ? expiredVerdict(event, readReceipt(receipt.item)) : ITEM_NOT_RETURNED;
  }
  if (receipt?.kind === "contended") return receipt;

  // Changed rows come before the app's own conditions. A write that was built from an old balance
  // may fail its condition too. That must not make a dead letter: the next load() may build another
  // write.
  const guardOutcome = checkGuards(event, reasons);
  if (guardOutcome) return guardOutcome;

  const invalid = reasons.find((reason) => reason.kind === "invalid");
  if (invalid) {
    const suspects = event.writes.filter((_, index) => reasons[index] === invalid);
    return refusedByDynamoDb(event, invalid.error, suspects, tableKeys);
  }
  const failed = reasons.flatMap((reason, index) => {
    const write = event.writes[index];
    return write && reason.kind === "condition-failed" ? [{ write, stored: reason.item }] : [];
  });
  if (failed.length > 0) {
    const verdict = classifyFailedConditions(event, failed);
    const isWanted = verdict.kind === "refused" && event.wantsFailedConditions;
    return isWanted ? { ...verdict, failedConditions: failed } : verdict;
  }
  return reasons.find((reason) => reason.kind === "contended") ?? { kind: "unaffected" };
}

/**
 * @param error DynamoDB's text. It can quote values, and names no table.
 * @param suspects the writes that it may be about
 */
export function refusedByDynamoDb(
  { redact, receipt }: PlannedEvent,
  error: string,
  suspects: readonly Write[],
  tableKeys: TableKeys | undefined,
): Refused {
  const tables = new Set(
    suspects.map(({ table, key = {} }) => {
      // The key of a put has each name of the table's key, also one that the row lacks.
      const keyNames = Object.keys(key).filter((name) => key[name] !== undefined);
      return `table ${tableWithKey(table, keyNames, tableKeys)}`;
    }),
  );
  const place = tables.size > 0 ? ` (${[...tables].join(", or ")})` : "";
  const detail = (redact ? redact(error) : error) + place;
  // A subscriber's event has no `receipt`, and its handler may catch this refusal.
  const facts = receipt && { facts: { mistake: true as const } };
  return { kind: "refused", reason: "write_refused", detail, ...facts };
}

/** A row that the event has read with `get` is no longer the same. The event must be loaded again. */
export const ROW_CHANGED = {
  kind: "given-back",
  why: "row_changed",
  error: "A row that load() has read was changed by another event or program",
} as const;

/** Only a redelivery can help, because it gets a new `recordedAt`. See recording/time-keys.ts. */
export const TIME_IS_TAKEN = {
  kind: "given-back",
  why: "transaction_conflict",
  error: "A row's key is built from recordedAt, and another event has that row",
} as const;

/**
 * @returns `ROW_CHANGED` if a guard has failed. Otherwise a contention (a conflict, throttling or
 * an outage) that kept DynamoDB from checking a guard, or undefined if there is none.
 */
function checkGuards({ writes }: PlannedEvent, reasons: readonly Reason[]): Verdict | undefined {
  let unchecked: Contention | undefined;
  for (const [index, { guard }] of writes.entries()) {
    const reason = guard && reasons[index];
    if (reason?.kind === "contended") unchecked = reason;
    if (guard === undefined || reason?.kind !== "condition-failed") continue;
    if (guard.isKeyedByTime && reason.item) return TIME_IS_TAKEN;
    // A joined guard and the app's condition are one condition. DynamoDB does not say which half
    // failed, so the row that it returns is compared with the one that load() has read.
    if (!guard.isJoined || hasRowChanged(guard, reason.item)) return ROW_CHANGED;
  }
  return unchecked;
}

/** Without the stored item nothing can be compared. A retry of this event alone may return it. */
const ITEM_NOT_RETURNED: Verdict = {
  kind: "contended",
  why: "unavailable",
  error: "DynamoDB did not return the stored item",
};

/** For an event whose id has an inbox row. */
export const duplicateVerdict = (event: IdentifiedEvent, stored: InboxRow): FinalVerdict =>
  findMismatch(event, { ...stored, eventType: stored.event_type }) ?? { kind: "duplicate", stored };

/** For an event whose id has only a receipt. Pending rows never expire, so nothing is unsent. */
export function expiredVerdict(event: IdentifiedEvent, receipt: Receipt): FinalVerdict {
  // `todoke mark-applied` has stored this receipt for an event that another program has applied. It
  // has no content to compare. So the event is skipped even if it is invalid: that program may have
  // accepted what the current schema refuses.
  if (receipt.marked) return { kind: "already-applied" };
  const mismatch = findMismatch(event, { ...receipt, eventType: receipt.event_type });
  return mismatch ?? { kind: receipt.superseded ? "superseded" : "already-applied" };
}

/** For an event whose id was just recorded by another event of its batch. */
export const copyVerdict = (event: IdentifiedEvent, recorded: StoredContent): FinalVerdict =>
  findMismatch(event, recorded) ?? { kind: "already-applied" };

function findMismatch(event: IdentifiedEvent, stored: StoredContent): FinalVerdict | undefined {
  const mismatch = event.mismatch(stored);
  return mismatch && { kind: "refused", reason: "payload_mismatch", ...mismatch };
}

function classifyFailedConditions(
  event: PlannedEvent,
  failed: readonly FailedCondition[],
): Verdict {
  const withOwnId = findRowWithOwnId(event, failed);
  if (withOwnId) return withOwnId;

  const missing = failed.find(({ stored }) => stored === undefined);
  if (missing) {
    const detail = `The row of ${missing.write.table} that this event would ${chooseVerb(missing.write)} does not exist`;
    return refuseWrite(event, missing.write, "row_missing", detail);
  }
  const conflict = failed.find(({ write }) => !write.supersedable)?.write;
  if (conflict === undefined) {
    // A subscriber's event has no `receipt`.
    const kind = event.receipt ? "newly-superseded" : "superseded";
    return findCompositeConflict(event, failed) ?? findLostAmount(event) ?? { kind };
  }
  const detail = conflict.item.Put
    ? `The row of ${conflict.table} that this event would write already exists, and its create(), where() or ConditionExpression forbids replacing it`
    : `The row of ${conflict.table} that this event would ${chooseVerb(conflict)} does not match its where() or ConditionExpression`;
  return refuseWrite(event, conflict, "business_conflict", detail);
}

/** A subscriber cannot catch such a refusal, and `todoke start --once` fails on it. */
const asMistake = (refused: Refused): Refused => ({
  ...refused,
  facts: toMistakeFacts(refused.detail),
});

/**
 * A row can hold the id of an event that has no receipt: format 1 had no receipts, or the app has
 * imported the row. Only in the first case was the event applied, so an operator must decide.
 */
function findRowWithOwnId(
  event: PlannedEvent,
  failed: readonly FailedCondition[],
): Refused | undefined {
  const { write } =
    failed.find(
      ({ write, stored }) =>
        write.item.Put && [stored?.event_id?.S, stored?.eventId?.S].includes(event.eventId),
    ) ?? {};
  if (write === undefined) return undefined;
  const detail = `The row of ${write.table} that this event would write already holds this event's id, but the event has no receipt. It was probably applied, so discard it, unless the row was imported`;
  return asMistake(refuseWrite(event, write, "business_conflict", detail));
}

function findLostAmount(event: PlannedEvent): Refused | undefined {
  const write = event.writes.find(({ item }) => changesAmount(item));
  if (write === undefined) return undefined;
  const detail = `This event is superseded, but it also changes an amount in ${write.table}, which would be lost. Instead of unlessSuperseded(), read the row and leave out only the outdated write`;
  return asMistake(refuseWrite(event, write, "definition_failed", detail));
}

/** Adds the write's position to `detail`, if the name of its table does not identify it. */
function refuseWrite(
  { writes, receipt }: PlannedEvent,
  write: Write,
  reason: Refused["reason"],
  detail: string,
): Refused {
  // Without `receipt`, the event is a subscriber's. Its handler gets this text as
  // `WriteRefused.message`, and may parse it, so nothing is added.
  if (receipt === undefined) return { kind: "refused", reason, detail };
  // Without the inbox row, the receipt, and the checks of rows that load() has only read.
  const appWrites = writes
    .slice(receipt === "included" ? 2 : 1)
    .filter(({ item, guard }) => !item.ConditionCheck || guard?.isJoined !== false);
  const isAmbiguous = appWrites.filter(({ table }) => table === write.table).length > 1;
  const position = isAmbiguous ? ` (write number ${appWrites.indexOf(write) + 1})` : "";
  return { kind: "refused", reason, detail: detail + position };
}

/**
 * ElectroDB's `composite()` adds conditions of its own to a write, and DynamoDB does not say which
 * part of a condition has failed. If the part from `composite()` has, the event may be the newest
 * one, and must not be skipped as superseded.
 */
function findCompositeConflict(
  event: PlannedEvent,
  failed: readonly FailedCondition[],
): Refused | undefined {
  for (const { write, stored } of failed) {
    const differing = write.composites?.find(({ field, values }) => {
      const storedValue = stored?.[field];
      return !storedValue || !values.some((value) => isSameValue(value, storedValue));
    });
    if (differing === undefined) continue;
    const detail = `The row of ${write.table} that this event would change has another ${differing.field} than its composite() states. So it is unknown whether the event is superseded. If you compare that attribute in where(), put all its conditions into one where()`;
    return refuseWrite(event, write, "business_conflict", detail);
  }
  return undefined;
}

/** For the parts of a key. DynamoDB returns a number in its own spelling. */
const isSameValue = (a: Item[string], b: Item[string]): boolean =>
  a.N === undefined ? isDeepStrictEqual(a, b) : Number(a.N) === Number(b.N);

const chooseVerb = ({ item }: Write): string => (item.ConditionCheck ? "check" : "change");
