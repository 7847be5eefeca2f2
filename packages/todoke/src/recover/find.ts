// `todoke recover find`: lists the events that have a receipt in DynamoDB and none in Postgres,
// which means that Postgres has probably lost their rows. It scans the inbox's receipts, and looks
// each page up in Postgres. It then reads the inbox rows of the missing events, to tell which
// losses are certain.
import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { isoTime, sleep } from "@todoke/core/base/time";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { scanItems } from "@todoke/core/dynamodb/pages";
import { createReadOptions, findItems } from "@todoke/core/inbox/reads";
import { isReceiptKey, readReceipt, receiptKey } from "@todoke/core/inbox/receipt";
import { type InboxRow, readRow } from "@todoke/core/inbox/row";
import { buildSubscriberKeys, isOfType } from "@todoke/core/subscriber/key";
import { UsageError } from "@todoke/local/base/usage-error";
import type { ReceiptReader } from "@todoke/postgres/receipt-reader";
import type { LostEvent } from "./list.ts";

export interface Search {
  readonly dynamodb: DynamoDBClient;
  readonly postgres: ReceiptReader;
  /** The deployed name of the consumer's inbox. */
  readonly inbox: string;
  /** `APP/COMPONENT` */
  readonly component: string;
  /** @default the types that have a receipt in Postgres */
  readonly types: readonly string[] | undefined;
  /** Searches for this subscriber's lost writes, and not for the consumer's. */
  readonly subscriber: { readonly name: string; readonly inbox: string } | undefined;
}

export interface LostEventReport {
  /** Oldest first. */
  readonly lost: readonly LostEvent[];
  /** How many events have a receipt in both databases. */
  readonly confirmed: number;
  /** The types that were found in DynamoDB, but were not searched for. */
  readonly uncheckedTypes: readonly string[];
}

type Recorded = Pick<
  LostEvent,
  "event_id" | "event_type" | "recorded_at" | "subscriber" | "key" | "unfinished"
>;

const timeOf = ({ recorded_at }: Recorded): number => Date.parse(recorded_at);

/** The times of a type's first and last event that both databases know, in epoch milliseconds. */
interface Period {
  readonly first: number;
  readonly last: number;
}

/**
 * Compares the receipts of both databases, and changes nothing. It reads DynamoDB first. Postgres
 * commits first, so an event in flight never looks lost.
 *
 * @throws UsageError if the databases have no event in common, or a given type has no event
 */
export async function findLost(search: Search): Promise<LostEventReport> {
  const { postgres, inbox, subscriber } = search;
  const component = subscriber ? `${search.component}/subscribers` : search.component;
  const table = subscriber?.inbox ?? inbox;
  const prefix = subscriber ? `${subscriber.name}/` : "";
  const searchedTypes = new Set(search.types ?? (await postgres.types(component, prefix)));
  const seenTypes = new Set<string>();
  const periods = new Map<string, Period>();
  const missing: LostEvent[] = [];
  let confirmed = 0;

  for await (const page of scanRecordedEvents(search)) {
    const applied = await queryAppliedEvents(page, component, postgres);
    for (const event of page) {
      const type = event.event_type;
      const time = timeOf(event);
      seenTypes.add(type);
      if (applied.has(event)) {
        confirmed += 1;
        // The time of its commit is not stored.
        if (event.unfinished) continue;
        const { first = time, last = time } = periods.get(type) ?? {};
        periods.set(type, { first: Math.min(first, time), last: Math.max(last, time) });
      } else if (searchedTypes.has(type)) missing.push({ ...event, table, component });
    }
  }
  if (confirmed === 0) {
    throw new UsageError(
      `No event of ${table} has a receipt of "${component}" in Postgres. Check the names and DATABASE_URL. If they are right, wait until a new event is recorded`,
    );
  }
  const unknownType = search.types?.find((type) => !seenTypes.has(type));
  if (unknownType !== undefined)
    throw new UsageError(`${table} has no event of type "${unknownType}"`);

  const rows = await fetchItems(
    inbox,
    missing.map(({ event_id }) => event_id),
    search,
  );
  const lost = missing.flatMap((event): LostEvent | [] => {
    const item = rows.get(event.event_id);
    const row = item && readRow(item);
    // An event that has business rows in DynamoDB did not write to Postgres.
    if (subscriber === undefined && row?.wrote.length) return [];
    const unsure = findUnsureReason(event, row, periods.get(event.event_type));
    return { ...event, unsure, notification: row?.notification };
  });
  return {
    lost: lost.sort((a, b) => timeOf(a) - timeOf(b)),
    confirmed,
    uncheckedTypes: [...seenTypes].filter((type) => !searchedTypes.has(type)).sort(),
  };
}

/**
 * The events that have a receipt in Postgres. A subscriber's receipt can be under either of two
 * keys: `NAME/EVENT_ID`, or that with the type added, if an event of another type has taken the
 * first.
 */
export async function queryAppliedEvents(
  events: readonly Recorded[],
  component: string,
  postgres: ReceiptReader,
): Promise<ReadonlySet<Recorded>> {
  const listKeys = ({ subscriber, event_id: eventId, event_type: eventType }: Recorded) =>
    subscriber === undefined ? [eventId] : buildSubscriberKeys(subscriber, { eventId, eventType });
  const typesByKey = await postgres.existing(component, events.flatMap(listKeys));
  const isApplied = (event: Recorded) =>
    listKeys(event).some((key) =>
      event.subscriber === undefined
        ? typesByKey.has(key)
        : typesByKey.get(key) === event.event_type,
    );
  return new Set(events.filter(isApplied));
}

/** @returns why the event may have been applied after all, or undefined if its loss is certain */
function findUnsureReason(event: Recorded, row?: InboxRow, period?: Period): LostEvent["unsure"] {
  // Its claim says that Postgres has confirmed the commit. And forgetting it cannot double a row.
  if (event.unfinished) return undefined;
  // Outside the period, the type may have used another database or component name.
  if (period === undefined || timeOf(event) < period.first) return "before_first";
  if (timeOf(event) > period.last) return "after_last";
  // Only the inbox row shows that the consumer wrote nothing to DynamoDB.
  if (row === undefined) return "expired";
  // A subscriber's receipt does not show to which database its `once` has written.
  if (event.subscriber !== undefined) return "subscriber";
  // Erasing removes the list of rows, so the event only looks as if it had written none.
  return row.erased_at === undefined ? undefined : "erased";
}

/** Reads receipts and not the timeline, because receipts outlive their inbox rows. */
async function* scanRecordedEvents(search: Search): AsyncGenerator<readonly Recorded[]> {
  for await (const items of scanItems(search.dynamodb, search.inbox)) {
    // A superseded event has a receipt, but has written nothing.
    const receipts = items
      .filter((item) => isReceiptKey(item.event_id?.S ?? "") && !item.superseded?.BOOL)
      .map(readReceipt);
    const proofs = [...receipts, ...(await findRowsWithoutReceipt(items, search))];
    const events = proofs.flatMap(
      ({ event_id, event_type, recorded_at, digest }): Recorded | [] => {
        // A stored receipt can lack the digest. Its event is older than any write to Postgres.
        if (digest === undefined && search.subscriber === undefined) return [];
        return event_type && recorded_at ? { event_id, event_type, recorded_at } : [];
      },
    );
    yield await keepHandledEvents(events, search);
  }
}

/** If an event's transaction had no room for a receipt, its inbox row is kept and serves as one. */
async function findRowsWithoutReceipt(items: readonly Item[], search: Search): Promise<InboxRow[]> {
  const rows = items.filter(({ keep }) => keep?.BOOL).map(readRow);
  const keys = rows.map(({ event_id }) => receiptKey(event_id));
  const receipts = await fetchItems(search.inbox, keys, search);
  return rows.filter(({ event_id }) => !receipts.has(receiptKey(event_id)));
}

/**
 * If the search is for a subscriber, keeps only the events that it has finished, or whose commit
 * Postgres has confirmed. A transaction that has only started is no loss: it may have been rolled
 * back. The types come from the consumer's receipts, because the subscriber's may have none.
 */
async function keepHandledEvents(
  events: readonly Recorded[],
  search: Search,
): Promise<readonly Recorded[]> {
  const { subscriber } = search;
  if (subscriber === undefined) return events;
  const listKeys = ({ event_id: eventId, event_type: eventType }: Recorded) =>
    buildSubscriberKeys(subscriber.name, { eventId, eventType });
  const items = await fetchItems(subscriber.inbox, events.flatMap(listKeys), search);
  return events.flatMap((event) =>
    listKeys(event).flatMap((key, index): Recorded | [] => {
      const item = items.get(key);
      if (item === undefined || !isOfType(item, event.event_type)) return [];
      // Only the second key, which has the type added, must be stored.
      const handled = { ...event, subscriber: subscriber.name, ...(index > 0 && { key }) };
      if (item.done_at) return { ...handled, recorded_at: isoTime(Number(item.done_at.N)) };
      return item.sql_committed ? { ...handled, unfinished: true } : [];
    }),
  );
}

const fetchItems = (tableName: string, keys: readonly string[], { dynamodb }: Search) =>
  findItems(
    { dynamodb, tableName, sleep, random: Math.random },
    keys,
    createReadOptions(() => 60_000),
  );
