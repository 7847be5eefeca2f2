// Limits the work of one turn of the consumer's loop. 2,000 events on one row take 2,000 turns, so
// a turn must not look at all events. A turn gets a window: the events that can go next, and those
// for which one of them may have to wait, because they share its id, a row or its message group.
// The rules of order.ts then choose the same events as from the whole batch.
import { limits } from "../base/limits.ts";
import { type Groups, hasFailed, holdsBack, isOpen, type Slot } from "./order.ts";

/**
 * How many open events of one row or one message group a window has. That many fill any
 * transaction. They are also enough for `lookUpReceipts` to recognise a large redelivery.
 */
export const WINDOW_EVENTS = limits.transactionItems + 20;

export interface Rows<Member> {
  /** The rows that an event reads or writes, as far as they are known. */
  rowIdsOf(slot: Member): readonly string[];
  /** The event has `load()`, so its rows are known only in its turn. */
  hasLoad(slot: Member): boolean;
}

/**
 * @returns a function that gives the window for the next turn, in the order of the batch. From now on,
 *   only the events of the last window may get an outcome.
 */
export function createTurnWindow<Member extends Slot>(
  groups: Groups<Member>,
  rows: Rows<Member>,
): () => Groups<Member> {
  return groups.every((group) => group.length === 1)
    ? createWindowOfSingles(groups.flat().filter(isOpen), rows)
    : createWindowOfGroups(groups, rows);
}

// A standard queue: the first events of each row

/**
 * The events that share one row or one id, in the order of the batch. An event stands in one line
 * for its id, and in one for each of its rows.
 */
interface Line<Member> {
  readonly places: Place<Member>[];
  /** How many of `places` have entered the window. */
  entered: number;
  /** How many of those are still open. */
  open: number;
}

/** An event, its position in the batch, and the lines that it stands in. */
interface Place<Member> {
  readonly slot: Member;
  readonly position: number;
  readonly lines: readonly Line<Member>[];
}

/**
 * A batch with `load()` is recorded from its start, a few events at a time. So all its events are
 * in one line, with this key.
 */
const WHOLE_BATCH = Symbol("whole batch");

/**
 * The window cannot simply be the first events of the batch, because those may all be on one row.
 * One transaction can take an event for each of ten busy rows, and an event with a row of its own
 * waits for none of them. So the window takes the first events of each line.
 */
function createWindowOfSingles<Member extends Slot>(
  slots: readonly Member[],
  { rowIdsOf, hasLoad }: Rows<Member>,
): () => Groups<Member> {
  const lines = new Map<unknown, Line<Member>>();
  const findOrAddLine = (key: unknown) => {
    const line = lines.get(key) ?? { places: [], entered: 0, open: 0 };
    lines.set(key, line);
    return line;
  };
  const isOneLine = slots.some(hasLoad);
  for (const [position, slot] of slots.entries()) {
    const keys = isOneLine ? [WHOLE_BATCH] : new Set([slot.eventId, ...rowIdsOf(slot)]);
    const place = { slot, position, lines: [...keys].map(findOrAddLine) };
    for (const line of place.lines) line.places.push(place);
  }

  // An event enters after all earlier ones of its lines. Otherwise it could overtake one of them.
  const mayEnter = (place: Place<Member>) =>
    place.lines.every((line) => line.places[line.entered] === place && line.open < WINDOW_EVENTS);
  const changedLines = new Set(lines.values());
  let placesInWindow: Place<Member>[] = [];
  // Each turn removes the events that have got an outcome. Their lines then have room for the next
  // ones.
  return () => {
    for (const place of placesInWindow.filter(({ slot }) => !isOpen(slot))) {
      for (const line of place.lines) {
        line.open -= 1;
        changedLines.add(line);
      }
    }
    placesInWindow = placesInWindow.filter(({ slot }) => isOpen(slot));
    // The loop also visits the lines that it adds.
    for (const changedLine of changedLines) {
      changedLines.delete(changedLine);
      const place = changedLine.places[changedLine.entered];
      if (place === undefined || !mayEnter(place)) continue;
      placesInWindow.push(place);
      for (const line of place.lines) {
        line.entered += 1;
        line.open += 1;
        changedLines.add(line);
      }
    }
    return placesInWindow.sort((a, b) => a.position - b.position).map(({ slot }) => [slot]);
  };
}

// A FIFO queue: the first events of each message group. A batch has at most ten groups.

/** The unfinished part of one message group. */
interface Rest<Member> {
  readonly group: readonly Member[];
  /** The events before this index are finished. */
  start: number;
  /** The index of the last event whose id a later group has too, or -1. */
  readonly lastSharedId: number;
  /** The same for a row. */
  readonly lastSharedRow: number;
}

function createWindowOfGroups<Member extends Slot>(
  groups: Groups<Member>,
  rows: Rows<Member>,
): () => Groups<Member> {
  const { rowIdsOf, hasLoad } = rows;
  // The groups are visited from last to first. This collects what the groups after the current one
  // use.
  const later = { ids: new Set<Slot["eventId"]>(), rowIds: new Set<string>(), hasLoad: false };
  const sharesId = (slot: Member) => later.ids.has(slot.eventId);
  // The rows of an event with `load()` are not known yet, so it may use any row.
  const sharesRow = (slot: Member) =>
    later.hasLoad || rowIdsOf(slot).some((rowId) => later.rowIds.has(rowId));
  const rests: Rest<Member>[] = [];
  for (const group of groups.toReversed()) {
    const lastSharedId = group.findLastIndex((slot) => isOpen(slot) && sharesId(slot));
    const lastSharedRow = group.findLastIndex((slot) => isOpen(slot) && sharesRow(slot));
    rests.unshift({ group, start: 0, lastSharedId, lastSharedRow });
    for (const slot of group.filter(isOpen)) {
      later.ids.add(slot.eventId);
      for (const rowId of rowIdsOf(slot)) later.rowIds.add(rowId);
      later.hasLoad ||= hasLoad(slot);
    }
  }
  return () =>
    rests.map((rest) => {
      while (isFinished(rest.group[rest.start])) rest.start += 1;
      return rest.group.slice(rest.start, findWindowEnd(rest, rows));
    });
}

/** An event that has failed, or whose dead letter is not stored yet, still holds its group back. */
const isFinished = (slot: Slot | undefined): boolean =>
  slot !== undefined && !isOpen(slot) && !holdsBack(slot);

/**
 * Finds the index after the last event of a group's window. Usually the window has `WINDOW_EVENTS`
 * open events. It never goes past an event that has failed.
 *
 * The window is longer if a later group may have to wait for an event further back:
 *
 * - An event whose id a later group has too, up to `lastSharedId`.
 * - An event whose row a later group uses too, up to `lastSharedRow`. This counts only as far as
 *   `selectIndependent` in order.ts reads the group, reserving each event's rows against later
 *   groups. That ends at the group's first `load()` or repeated row. `isReserving` is true until
 *   then.
 */
function findWindowEnd<Member extends Slot>(
  { group, start, lastSharedId, lastSharedRow }: Rest<Member>,
  { rowIdsOf, hasLoad }: Rows<Member>,
): number {
  const reserved = new Set<string>();
  let isReserving = true;
  let openCount = 0;
  for (let index = start; ; index++) {
    const slot = group[index];
    isReserving &&= index <= lastSharedRow;
    const isNeeded = openCount < WINDOW_EVENTS || index <= lastSharedId || isReserving;
    if (slot === undefined || !isNeeded) return index;
    if (hasFailed(slot)) return index + 1;
    if (!isOpen(slot)) continue;
    openCount += 1;
    if (!isReserving) continue;
    const rowIds = rowIdsOf(slot);
    isReserving = !hasLoad(slot) && !rowIds.some((rowId) => reserved.has(rowId));
    for (const rowId of rowIds) reserved.add(rowId);
  }
}
