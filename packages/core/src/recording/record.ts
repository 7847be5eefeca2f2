import pMap from "p-map";
import { errorText, type Refusal, type RetryReason } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { type Backoff, backoffMilliseconds, type TimeLeft } from "../base/time.ts";
import type { BusinessWrite } from "../definition/business-write.ts";
import type { Guard } from "../definition/guard.ts";
import type { Notification } from "../definition/notification.ts";
import type { TableClient } from "../dynamodb/get-items.ts";
import { type Contention, type Reason, transact } from "../dynamodb/transaction.ts";
import type { NewRow } from "../inbox/entity.ts";
import { putSupersededReceipt, readReceipt, receiptKey } from "../inbox/receipt.ts";
import { readRow } from "../inbox/row.ts";
import { before } from "../messages/message-group.ts";
import { getInboxItems } from "../upgrades/old-role.ts";
import { bytesOf, type Plan, type PlanOptions, planWrites } from "./plan.ts";
import {
  copyVerdict,
  duplicateVerdict,
  expiredVerdict,
  type FinalVerdict,
  type IdentifiedEvent,
  type PlannedEvent,
  verdictOf,
} from "./verdict.ts";

/** Writes that are committed together, at most once per event id. */
export interface Recordable extends PlannedEvent {
  readonly eventType: string;
  readonly fingerprint: string;
  readonly digest?: string;
  /** Probably a duplicate. It shares no transaction with new events, because it would cancel it. */
  readonly redelivered: boolean;
}

/** An event that the consumer can record and then publish. */
export interface PreparedEvent extends Recordable, Pick<Plan, "keep"> {
  /** Undefined if it has none. With `notifyAfter`, it is set when the SQL function has run. */
  readonly notification: Notification | undefined;
}

/** Events that keep their order. On a standard queue, each event is a group of its own. */
export type MessageGroup = readonly Recordable[];

export type RecordOutcome =
  /** This call committed its writes. */
  { readonly kind: "recorded" } | NotRecorded;

export type NotRecorded =
  | FinalVerdict
  /** It is not known to be recorded. SQS must redeliver it. */
  | {
      readonly kind: "given-back";
      readonly why: RetryReason;
      readonly error?: string;
      /** Set for `not_yet`: how long it may wait in all. */
      readonly waitSeconds?: number;
    };

/**
 * Whether the later events of the message group must wait. After a refusal they wait until its dead
 * letter is stored: otherwise a redelivery would try it again, and could apply it after them.
 */
export const stopsGroup = (outcome: RecordOutcome | undefined): boolean =>
  outcome?.kind === "given-back" || outcome?.kind === "refused";

export type RecordOutcomes = ReadonlyMap<Recordable, RecordOutcome>;

export interface Recorder {
  /** @see planWrites */
  plan(
    row: NewRow,
    business: readonly BusinessWrite[],
    keepForever: boolean,
    guards?: readonly Guard[],
  ): Plan | Refusal;
  /**
   * Records events, as many in one transaction as fit: ten events cost one round trip.
   *
   * If DynamoDB cancels a transaction, nothing was written. The cancellation reasons identify the
   * failing events, and the others are retried without them. Events with the same id or row are
   * tried one after another. In a message group, the events after one that {@link stopsGroup} are
   * not recorded: their outcome is `behind_a_failure`.
   *
   * @returns one outcome for each event; it never throws
   */
  record(groups: readonly MessageGroup[], timeLeft: TimeLeft): Promise<RecordOutcomes>;
  /**
   * Finds the events whose id is already recorded or superseded. It writes nothing. An event with other
   * content is `refused`.
   *
   * @returns an outcome for each of them, or `given-back` for all if DynamoDB fails; it never throws
   */
  findDuplicates(
    events: readonly IdentifiedEvent[],
    timeLeft: TimeLeft,
  ): Promise<Found<IdentifiedEvent>>;
}

type Found<Event> = ReadonlyMap<Event, NotRecorded>;

export interface RecorderOptions extends TableClient, PlanOptions {}

export const createRecorder = (options: RecorderOptions): Recorder => ({
  plan: (row, business, keep, guards) => planWrites(row, business, keep, options, guards),
  record: (groups, timeLeft) => record(groups, { inbox: options, timeLeft, outcomes: new Map() }),
  findDuplicates: (events, timeLeft) => lookUp(events, { inbox: options, timeLeft }),
});

interface Reading {
  readonly inbox: TableClient;
  readonly timeLeft: TimeLeft;
}

/** The state of one call of `record`. */
interface Recording extends Reading {
  readonly outcomes: Map<Recordable, RecordOutcome>;
}

const CONCURRENCY = { concurrency: limits.concurrency };

async function record(
  groups: readonly MessageGroup[],
  recording: Recording,
): Promise<RecordOutcomes> {
  const { outcomes, timeLeft } = recording;
  const events = groups.flat();
  await lookUpReceipts(events, recording);

  // A long message may need several deliveries. Each needs time to store the dead letters that it found.
  const reserve = () =>
    outcomes.values().some(({ kind }) => kind === "refused")
      ? limits.publishReserveMilliseconds
      : 0;
  let waiting = unsettled(groups, recording);
  while (waiting.length > 0 && timeLeft() >= limits.stopStartingMilliseconds + reserve()) {
    await pMap(
      packTransactions(waiting),
      (transaction) => commit(transaction, recording),
      CONCURRENCY,
    );
    settleCopies(waiting.flat(), recording);
    waiting = unsettled(waiting, recording);
  }
  settle(waiting.flat(), { kind: "given-back", why: "out_of_time" }, recording);
  const blocked = events.filter((event) => !outcomes.has(event));
  settle(blocked, { kind: "given-back", why: "behind_a_failure" }, recording);
  return outcomes;
}

function settle(
  events: readonly Recordable[],
  outcome: RecordOutcome,
  { outcomes }: Recording,
): void {
  for (const event of events) outcomes.set(event, outcome);
}

/** Saves the transaction of each event whose id another event has just recorded or found. */
function settleCopies(events: readonly Recordable[], { outcomes }: Recording): void {
  for (const copies of Map.groupBy(events, ({ eventId }) => eventId).values()) {
    const tried = copies.find((event) => outcomes.has(event));
    if (tried === undefined) continue;
    const outcome = outcomes.get(tried);
    for (const copy of copies.filter((event) => !outcomes.has(event))) {
      if (outcome?.kind === "recorded") outcomes.set(copy, copyVerdict(copy, tried));
      if (outcome?.kind === "duplicate") outcomes.set(copy, duplicateVerdict(copy, outcome.stored));
    }
  }
}

/** The events that have no outcome yet and do not follow a failure or a refusal in their group. */
const unsettled = (groups: readonly MessageGroup[], { outcomes }: Recording): MessageGroup[] =>
  groups
    .map((group) => before(group, (event) => stopsGroup(outcomes.get(event))))
    .map((group) => group.filter((event) => !outcomes.has(event)))
    .filter((group) => group.length > 0);

/**
 * Finds duplicates by reading, in the two cases where the transaction is not enough:
 *
 * - The transaction has no room for the receipt, so it cannot check for one.
 * - A large batch is redelivered. If its events write the same row, each duplicate would take a
 *   transaction, and each delivery could run out of time before it reaches the unrecorded events.
 */
async function lookUpReceipts(all: readonly Recordable[], recording: Recording): Promise<void> {
  const isLarge = all.length > limits.transactionItems;
  const events = all.filter(
    (event) => event.receipt === "no-room" || (isLarge && event.redelivered),
  );
  for (const found of await lookUp(events, recording)) recording.outcomes.set(...found);
}

/** @returns an outcome for each event whose id is known */
async function lookUp<Event extends IdentifiedEvent>(
  events: readonly Event[],
  { inbox, timeLeft }: Reading,
): Promise<Found<Event>> {
  const found = new Map<Event, NotRecorded>();
  if (events.length === 0) return found;
  const ids = events.map(({ eventId }) => eventId);
  try {
    const items = await getInboxItems(inbox, [...ids, ...ids.map(receiptKey)], timeLeft);
    // One call is not one moment. An event that was recorded during it can look expired.
    const withoutRow = ids.filter((id) => items.has(receiptKey(id)) && !items.has(id));
    const lateRows = await getInboxItems(inbox, withoutRow, timeLeft);
    for (const event of events) {
      const row = items.get(event.eventId) ?? lateRows.get(event.eventId);
      const receipt = items.get(receiptKey(event.eventId));
      if (row) found.set(event, duplicateVerdict(event, readRow(row)));
      else if (receipt) found.set(event, expiredVerdict(event, readReceipt(receipt)));
    }
  } catch (error) {
    for (const event of events) found.set(event, unavailable(errorText(error)));
  }
  return found;
}

const unavailable = (error: string): NotRecorded => ({
  kind: "given-back",
  why: "unavailable",
  error,
});

/**
 * Takes from the start of each group the events that can be committed in parallel: no two write the
 * same row, and the events of one group are in one transaction.
 *
 * @returns the transactions, each a list of groups
 */
function packTransactions(groups: readonly MessageGroup[]): MessageGroup[][] {
  const empty = (): Packing => ({ transactions: [], freeItems: 0, freeBytes: 0 });
  const [fresh, redelivered] = [empty(), empty()];
  const reservedRows = new Set<string>();
  for (const group of groups) {
    const packing = group.some((event) => event.redelivered) ? redelivered : fresh;
    const taken: Recordable[] = [];
    for (const event of group) {
      const mustWait = event.writes.some(({ rowId }) => reservedRows.has(rowId));
      // A waiting event reserves its rows too: a later event may change a row that it creates.
      for (const { rowId } of event.writes) reservedRows.add(rowId);
      if (mustWait) break;
      const bytes = bytesOf(event.writes);
      if (packing.freeItems < event.writes.length || packing.freeBytes < bytes) {
        if (taken.length > 0) break;
        packing.transactions.push([]);
        packing.freeItems = limits.transactionItems;
        packing.freeBytes = limits.transactionBytes;
      }
      packing.freeItems -= event.writes.length;
      packing.freeBytes -= bytes;
      taken.push(event);
    }
    if (taken.length > 0) packing.transactions.at(-1)?.push(taken);
  }
  return [...fresh.transactions, ...redelivered.transactions];
}

/** Transactions, and the room that is left in the last one. */
interface Packing {
  readonly transactions: MessageGroup[][];
  freeItems: number;
  freeBytes: number;
}

/** A conflicting transaction ends within tens of milliseconds. Throttling lasts longer. */
const BACKOFF: Readonly<Record<Contention["why"], Backoff>> = {
  transaction_conflict: { baseMilliseconds: 40, capMilliseconds: 400 },
  throttled: { baseMilliseconds: 100, capMilliseconds: 3_000 },
  unavailable: { baseMilliseconds: 100, capMilliseconds: 3_000 },
};

interface Retry extends Contention {
  readonly attempt: number;
}

/** @param retry set when one event is retried alone after a conflict or throttling */
async function commit(
  groups: readonly MessageGroup[],
  recording: Recording,
  retry?: Retry,
): Promise<void> {
  const { inbox, timeLeft } = recording;
  const events = groups.flat();
  if (events.length === 0) return;
  const settleAll = (outcome: RecordOutcome) => settle(events, outcome, recording);
  if (retry)
    await inbox.sleep(backoffMilliseconds(BACKOFF[retry.why], retry.attempt, inbox.random));
  const reserve = retry ? limits.publishReserveMilliseconds : 0;
  if (timeLeft() < limits.stopStartingMilliseconds + reserve) {
    return settleAll({
      kind: "given-back",
      why: retry?.why ?? "out_of_time",
      ...(retry && { error: retry.error }),
    });
  }
  const items = events.flatMap((event) => event.writes.map(({ item }) => item));
  const result = await transact(inbox.dynamodb, items, timeLeft);
  switch (result.kind) {
    case "committed":
      return settleAll({ kind: "recorded" });
    case "unavailable":
      return settleAll(unavailable(result.error));
    // These two errors name no item. Single transactions find the event that causes them.
    case "inaccessible":
      if (events.length > 1) return commitOneByOne(groups, recording);
      return settleAll(
        unavailable(
          `${result.error}. Check that these exist, and that yours are in tables: ${tablesOf(events)}`,
        ),
      );
    case "invalid": {
      if (events.length > 1) return commitOneByOne(groups, recording);
      // DynamoDB has checked no condition, so its id may be known. A subscriber's claim rules that out.
      const unclaimed = events.filter(({ receipt }) => receipt);
      const [known] = (await lookUp(unclaimed, recording)).values();
      return settleAll(known ?? { kind: "refused", reason: "write_refused", detail: result.error });
    }
    case "cancelled":
      return retryCancelled(groups, result.reasons, (retry?.attempt ?? 0) + 1, recording);
  }
}

const tablesOf = (events: readonly Recordable[]): string =>
  [...new Set(events.flatMap(({ writes }) => writes.map(({ table }) => table)))].join(", ");

/** Settles what the reasons decide, commits the unaffected events together, then the rest singly. */
async function retryCancelled(
  groups: readonly MessageGroup[],
  reasons: readonly Reason[],
  attempt: number,
  recording: Recording,
): Promise<void> {
  const retries = new Map<Recordable, Retry>();
  const superseded: Recordable[] = [];
  const unread = [...reasons];
  for (const event of groups.flat()) {
    const verdict = verdictOf(event, unread.splice(0, event.writes.length));
    if (verdict.kind === "contended") retries.set(event, { ...verdict, attempt });
    else if (verdict.kind === "newly-superseded") superseded.push(event);
    else if (verdict.kind !== "unaffected") recording.outcomes.set(event, verdict);
  }
  await pMap(
    superseded,
    async (event) => recording.outcomes.set(event, await supersede(event, recording)),
    CONCURRENCY,
  );
  const unaffected = unsettled(groups, recording).map((group) =>
    before(group, (event) => retries.has(event)),
  );
  await commit(unaffected, recording);
  await commitOneByOne(unsettled(groups, recording), recording, retries);
}

async function supersede(event: Recordable, reading: Reading): Promise<RecordOutcome> {
  const row = event.writes[0]?.item.Put?.Item ?? {};
  try {
    if (await putSupersededReceipt(reading.inbox, row, reading.timeLeft))
      return { kind: "superseded" };
  } catch (error) {
    return unavailable(errorText(error));
  }
  return (
    (await lookUp([event], reading)).get(event) ??
    unavailable("DynamoDB did not return the receipt")
  );
}

async function commitOneByOne(
  groups: readonly MessageGroup[],
  recording: Recording,
  retries?: ReadonlyMap<Recordable, Retry>,
): Promise<void> {
  const commitInOrder = async (group: MessageGroup) => {
    for (const event of group) {
      await commit([[event]], recording, retries?.get(event));
      if (stopsGroup(recording.outcomes.get(event))) return;
    }
  };
  await pMap(groups, commitInOrder, CONCURRENCY);
}
