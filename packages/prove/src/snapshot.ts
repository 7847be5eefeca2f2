// A snapshot is what the tables of the stage of `npm run prove` hold at one time. The judges read
// it with the functions of this file.
import { isDeepStrictEqual } from "node:util";
import { toPlain } from "@todoke/core/dynamodb/attribute-value";
import { isRowKey } from "@todoke/core/inbox/keys";
import { isReceiptKey, readReceipt } from "@todoke/core/inbox/receipt";
import { type InboxRow, readRow } from "@todoke/core/inbox/row";
import { readTimer } from "@todoke/core/inbox/timer";
import * as z from "zod";
import { type Invocation, Note } from "./app/note.ts";
import { CONSUMER, keys } from "./app/payload.ts";
import { components, type PlannedEvent, subscriberOf } from "./plan.ts";
import type { Stage } from "./stage.ts";

/** A business row of the proof's app. In an event's row, `n` counts how often the event was applied. */
const Row = z.object({
  pk: z.string(),
  n: z.number().optional(),
  words: z.string().optional(),
  big: z.string().optional(),
  ids: z.array(z.string()).optional(),
});
type Row = z.infer<typeof Row>;

const DeadLetter = z.object({
  kind: z.string(),
  status: z.string(),
  reason: z.string(),
  message_id: z.string(),
  event_id: z.string().optional(),
  detail: z.string().optional(),
});
type DeadLetter = z.infer<typeof DeadLetter>;

export interface Snapshot {
  /** The business rows, by their key. */
  readonly rows: ReadonlyMap<string, Row>;
  /** The inbox rows of both components (standard and FIFO), by event id. */
  readonly inbox: ReadonlyMap<string, InboxRow>;
  /** The names of each receipt's attributes, by event id. */
  readonly receipts: ReadonlyMap<string, readonly string[]>;
  /** The ids of the due events whose timers are stored in the inbox. */
  readonly timers: ReadonlySet<string>;
  /** Without undelivered notifications. */
  readonly deadLetters: readonly DeadLetter[];
  /** The oldest first. */
  readonly invocations: readonly Invocation[];
  /** When each fault has happened, in epoch milliseconds, by event id. */
  readonly struck: ReadonlyMap<string, number>;
}

export async function takeSnapshot({ outputs, scan }: Stage): Promise<Snapshot> {
  const scanBoth = async (table: "inbox" | "deadLetters") =>
    (await Promise.all(components.map((component) => scan(outputs[component][table])))).flat();
  const [rows, noteItems, inbox, deadLetters] = await Promise.all([
    scan(outputs.rows),
    scan(outputs.notes),
    scanBoth("inbox"),
    scanBoth("deadLetters"),
  ]);
  const notes = noteItems.map((item) => Note.parse(toPlain(item)));
  const receipt = inbox.filter(({ event_id }) => isReceiptKey(event_id?.S ?? ""));
  const row = inbox.filter(({ event_id }) => isRowKey(event_id?.S ?? ""));
  return {
    rows: new Map(
      rows
        .map((item) => Row.parse(toPlain(item)))
        .map((businessRow) => [businessRow.pk, businessRow]),
    ),
    inbox: new Map(row.map(readRow).map((inboxRow) => [inboxRow.event_id, inboxRow])),
    receipts: new Map(receipt.map((item) => [readReceipt(item).event_id, Object.keys(item)])),
    timers: new Set(inbox.flatMap((item) => readTimer(item)?.eventId ?? [])),
    deadLetters: deadLetters
      // The table also holds other items, such as the bodies of dead letters.
      .filter(({ sk }) => sk?.S === "row")
      .map((item) => DeadLetter.parse(toPlain(item)))
      .filter(({ kind }) => kind === "dead_letter"),
    invocations: notes
      .filter((note) => note.kind === "invocation")
      .toSorted((a, b) => a.startedAt - b.startedAt),
    struck: new Map(
      notes.flatMap((note) => (note.kind === "fault" ? [[note.eventId, note.at]] : [])),
    ),
  };
}

const MAX_SNAPSHOTS = 10;

/**
 * A scan can see one half of a transaction, which would look like a broken guarantee. So this takes
 * snapshots until the next one has the same rows and receipts, or until it has taken ten.
 */
export async function takeStillSnapshot(takeNext: () => Promise<Snapshot>): Promise<Snapshot> {
  let snapshot = await takeNext();
  for (let count = 1; count < MAX_SNAPSHOTS; count += 1) {
    const next = await takeNext();
    if (isDeepStrictEqual([snapshot.rows, snapshot.receipts], [next.rows, next.receipts])) break;
    snapshot = next;
  }
  return snapshot;
}

/** How often the consumer has applied the event. */
export const timesWritten = ({ rows }: Snapshot, { id }: PlannedEvent): number =>
  rows.get(keys.event(CONSUMER, id))?.n ?? 0;

/** How often a subscriber has applied the event. */
export const timesHandled = (
  { rows }: Snapshot,
  { id, component }: PlannedEvent,
  subscriber: string = subscriberOf[component],
): number => rows.get(keys.event(subscriber, id))?.n ?? 0;

/** The invocations of a function that had the event in their batch. */
export const findInvocations = (snapshot: Snapshot, { id }: PlannedEvent, reader = CONSUMER) =>
  snapshot.invocations.filter(
    (invocation) =>
      invocation.reader === reader && invocation.deliveries.some(({ eventId }) => eventId === id),
  );

/** The hash of each notification that has reached the subscriber, by SNS's id of it. */
export const findDeliveredCopies = (snapshot: Snapshot, event: PlannedEvent): Map<string, string> =>
  new Map(
    findInvocations(snapshot, event, subscriberOf[event.component])
      .flatMap(({ deliveries }) => deliveries)
      .flatMap(({ eventId, copy }) =>
        eventId === event.id && copy ? [[copy.id, copy.hash] as const] : [],
      ),
  );

/** The dead letter that the event must become. */
export const findPlannedDeadLetter = ({ deadLetters }: Snapshot, { id, refusal }: PlannedEvent) =>
  deadLetters.find(({ event_id, reason }) => event_id === id && reason === refusal);
