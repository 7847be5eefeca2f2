// The explorer's checks of each commit: an event has one effect, and its rows are written together
// with its receipt.
import { isDeepStrictEqual } from "node:util";
import { isRowKey } from "@todoke/core/inbox/keys";
import { isReceiptKey, readReceipt, receiptKey } from "@todoke/core/inbox/receipt";
import type { Payload } from "../../domain.ts";
import type { Row } from "../expression.ts";
import type { Transaction } from "../postgres.ts";
import type { SentEvent } from "../queue.ts";
import type { Process } from "../state.ts";
import type { Change } from "../store.ts";
import { checkApplied } from "./commits.ts";
import { checkCommitOrder, checkDecision } from "./decisions.ts";
import { formatNotification, type Judge } from "./judge.ts";

/** Checks the events, receipts and business rows that one DynamoDB write has committed. */
export function checkEffects(judge: Judge, changes: readonly Change[], by: Process): void {
  const inbox = changes.filter(({ table }) => table === "ProcessedEvents");
  const recorded = inbox
    .filter(isRecording)
    .flatMap((change) => checkRecording(judge, change, changes, by));
  for (const change of inbox) if (isReceiptKey(change.key)) checkReceipt(judge, change);
  checkThings(judge, changes, recorded);
  checkSharedWrites(judge, inbox, recorded);
  for (const { table, key, before } of changes) {
    if (table !== "Handled" || before === undefined) continue;
    const guarantee = judge.isReturned(key) ? "steps of a subscriber" : "one effect";
    judge.violate(guarantee, `the subscriber wrote the row of ${key} twice`);
  }
}

/** Checks one transaction that Postgres has committed. */
export function checkSqlCommit(
  judge: Judge,
  { receipts, payments }: Transaction,
  by: Process,
): void {
  for (const { eventId, note, number } of payments) {
    const event = judge.versionsOf(eventId).find(({ payload }) => (payload.note ?? "") === note);
    if (event) checkApplied(judge, event);
    if (judge.paid.has(eventId) || judge.recordings.has(eventId)) {
      judge.violate("one effect", `Postgres applied ${eventId}, which was already applied`);
    }
    judge.paid.set(eventId, { note, number, by });
  }
  const receiptIds = receipts.map(({ eventId }) => eventId).toSorted();
  const paymentIds = payments.map(({ eventId }) => eventId).toSorted();
  if (!isDeepStrictEqual(receiptIds, paymentIds)) {
    judge.violate(
      "atomic",
      `Postgres committed the receipts [${receiptIds}] with the rows of [${paymentIds}]`,
    );
  }
}

/** A new inbox row, or one that replaces another. */
const isRecording = ({ key, before, after }: Change): boolean =>
  isRowKey(key) &&
  after !== undefined &&
  (before === undefined || !isDeepStrictEqual(before.source, after.source));

/** @returns the event that the row records, if a producer sent it */
function checkRecording(
  judge: Judge,
  { key, after = {} }: Change,
  changes: readonly Change[],
  by: Process,
): readonly SentEvent[] {
  const { body, subject, attributes } = after.notification?.M ?? {};
  const message = judge.messages().find(({ id }) => id === after.source?.M?.message_id?.S);
  // If the event has no notification, only its message tells which version of the event was
  // recorded.
  const event = body
    ? // Two timers can have equal payloads, so the row's own message comes first.
      [...(message?.events ?? []), ...judge.versionsOf(key)].find(
        ({ eventId, payload }) => eventId === key && matchesPayload(body.S ?? "", payload),
      )
    : message?.events.find(({ eventId }) => eventId === key);
  if (event?.kind !== "valid") {
    judge.violate(
      "nothing changes silently",
      `${key} was recorded, but no valid event has this id and content`,
    );
    return [];
  }
  checkApplied(judge, event);
  const { type, note = "" } = event.payload;
  if (judge.recordings.has(key)) judge.violate("one effect", `${key} was recorded a second time`);
  const usesPostgres = ["payment.received", "order.placed", "price.quoted"].includes(type);
  if (usesPostgres && judge.paid.get(key)?.note !== note) {
    judge.violate("atomic", `${key} was recorded, but Postgres has not committed its rows`);
  }
  if (message && (type === "ticket.drawn" || type === "sale.made"))
    checkCommitOrder(judge, message, event);
  checkDecision(judge, event, changes, after);
  const attributePairs = Object.entries(attributes?.M ?? {}).map(([name, value]) => [
    name,
    value.S,
  ]);
  judge.recordings.set(key, {
    event,
    by,
    notification: body && formatNotification(body?.S, subject?.S, attributePairs),
    claimedBy: new Set(),
    refusals: 0,
    isRefusedPermanently: false,
    operatorResends: 0,
  });
  return [event];
}

/** Compares texts, so that a rounded number is noticed. */
const matchesPayload = (body: string, payload: Payload): boolean =>
  body.includes(`"note":"${payload.note ?? ""}"`) &&
  (payload.type !== "counter.raised" || body.includes(`"by":${payload.by}}`));

function checkReceipt(judge: Judge, { key, after }: Change): void {
  // An event that a newer one has superseded writes no rows, and gets only a receipt.
  if (after?.superseded?.BOOL) {
    const versions = judge.versionsOf(readReceipt(after).event_id);
    if (!versions.some((event) => judge.isSuperseded(event))) {
      judge.violate("no loss", `${key} says that its event is superseded, but it is not`);
    }
  } else if (!judge.recordings.keys().some((eventId) => receiptKey(eventId) === key)) {
    judge.violate("atomic", `${key} was written, but its event is not recorded`);
  }
  // A payload in a receipt would be a JSON text, and would show as its escaped field `note`.
  if (JSON.stringify(after ?? {}).includes('note\\"')) {
    judge.violate("payloads expire", `${key} holds the payload`);
  }
}

/**
 * The business rows must have changed exactly as the recorded events say. Events that share a write
 * are applied one after another, in the order of their inbox rows. `checkCommitOrder` has seen them
 * in the same order.
 */
function checkThings(
  judge: Judge,
  changes: readonly Change[],
  recorded: readonly SentEvent[],
): void {
  // A condition check leaves the same object.
  const written = changes.filter(
    ({ table, before, after }) => table === "Things" && before !== after,
  );
  const changed = new Map(written.map((change) => [change.key, change]));
  const expected = new Map<string, Thing>();
  for (const [id, apply] of recorded.flatMap((event) => listExpectedWrites(judge, event))) {
    expected.set(id, apply(expected.get(id) ?? toThing(changed.get(id)?.before)));
  }
  for (const id of new Set([...changed.keys(), ...expected.keys()])) {
    const actual = JSON.stringify(toThing(changed.get(id)?.after));
    const wanted = JSON.stringify(expected.get(id)) ?? "no change";
    if (actual !== wanted)
      judge.violate("atomic", `the row ${id} became ${actual}; expected ${wanted}`);
  }
}

/**
 * A transaction has one write for each row. So events that change the same row in it were merged.
 * Each of them must allow that, and must keep its own receipt.
 */
function checkSharedWrites(
  judge: Judge,
  inbox: readonly Change[],
  recorded: readonly SentEvent[],
): void {
  const listRowIds = (event: SentEvent) => listExpectedWrites(judge, event).map(([id]) => id);
  for (const id of new Set(recorded.flatMap(listRowIds))) {
    const sharing = recorded.filter((event) => listRowIds(event).includes(id));
    if (sharing.length === 1) continue;
    for (const { eventId, payload } of sharing) {
      if (payload.type !== "sale.made" || payload.counter !== id) {
        judge.violate(
          "independent of the batch",
          `${eventId} shares its write to the row ${id}, which is not mergeable`,
        );
      }
      if (!inbox.some(({ key, before, after }) => key === receiptKey(eventId) && !before && after))
        judge.violate("atomic", `${eventId} was merged without its receipt`);
    }
  }
}

type Thing = Readonly<ReturnType<typeof toThing>>;

const toThing = (row: Row = {}) => ({
  event_id: row.event_id?.S,
  note: row.note?.S,
  total: row.total?.N,
  name: row.name?.S,
  named_at: row.named_at?.N,
  first_sale: row.first_sale?.S,
  last_sale: row.last_sale?.S,
});

type ExpectedWrite = readonly [id: string, apply: (row: Thing) => Thing];

/** The expected effect of an event on `Things`, written independently of its definition. */
function listExpectedWrites(
  judge: Judge,
  { eventId, payload }: SentEvent,
): readonly ExpectedWrite[] {
  const { note = "" } = payload;
  const put = (id: string): ExpectedWrite => [id, (row) => ({ ...row, event_id: eventId, note })];
  const raise = (id: string, by: number | bigint): ExpectedWrite => [
    id,
    (row) => ({ ...row, total: String(BigInt(row.total ?? 0) + BigInt(by)) }),
  ];
  switch (payload.type) {
    case "thing.created":
      return [put(eventId), ...(payload.counter === undefined ? [] : [raise(payload.counter, 1)])];
    case "hold.placed":
      return [put(eventId)];
    case "things.replaced":
      return payload.things.map(put);
    case "thing.renamed":
      return [[payload.thing, (row) => ({ ...row, name: note, named_at: String(payload.at) })]];
    case "counter.raised":
      return [raise(payload.counter, payload.by)];
    case "sale.made":
      return [
        raise(payload.counter, payload.by),
        [
          payload.counter,
          (row) => ({ ...row, first_sale: row.first_sale ?? eventId, last_sale: eventId }),
        ],
        ...(payload.slip === undefined ? [] : [put(payload.slip)]),
      ];
    case "visit.counted":
      return [raise(payload.counter, 1)];
    case "ticket.drawn":
      // A ticket that was recorded without a notification has written nothing.
      return judge.isSilent(eventId) ? [] : [raise(payload.counter, 1), put(eventId)];
    default:
      return [];
  }
}
