// A warning that means lost or doubled work is stored in Ops, and the overview shows it. There is one
// row for each function, code and event type.
//
// During a batch, `note` collects the warnings in memory, by row. Afterwards, `save` adds them to
// the rows in Ops.

import pMap from "p-map";
import { limits } from "../base/limits.ts";
import { printable, utf8Bytes } from "../base/text.ts";
import { isoTime, type TimeLeft } from "../base/time.ts";
import { sourceLocation } from "../diagnostics/source-location.ts";
import { LOST_WORK } from "../diagnostics/warning-table.ts";
import {
  formatWarning,
  formatWarningLocation,
  type Warning,
  type WarningSource,
  type Warnings,
} from "../diagnostics/warnings.ts";
import { kinds } from "../ops/kinds.ts";
import type { OpsTable } from "../ops/table.ts";
import { addWarnings, ID_BYTES, MOST_IDS, type NewWarnings } from "./lost-work-row.ts";
import { TIMEOUT_MILLISECONDS } from "./reporting.ts";
import { toTypeLabel } from "./type-columns.ts";

/** The pause after a failed write, so that a table that throttles does not slow each batch. */
const RETRY_MILLISECONDS = 5_000;
/**
 * The rows in memory are limited, because a subscriber can get any type that another program
 * publishes.
 */
const MOST_ROWS = 200;

/** The warnings of one row that are not saved yet. */
interface Unsaved {
  readonly warning: Warning;
  readonly source: WarningSource;
  /** Epoch milliseconds. */
  readonly firstAt: number;
  readonly lastAt: number;
  /**
   * The earliest time that these warnings are about. For a subscriber, that is when the oldest of
   * their notifications was sent. If the batch has no sent time for the event, the warning's own
   * time counts.
   */
  readonly sentAt: number;
  readonly count: number;
  readonly eventIds: readonly string[];
}

/** By event id, when its notification was first sent, in epoch milliseconds. 0 if that is unknown. */
export type SentTimes = ReadonlyMap<string | undefined, number>;

const joinUnsaved = (first: Unsaved, later: Unsaved): Unsaved => ({
  ...first,
  lastAt: later.lastAt,
  sentAt: Math.min(first.sentAt, later.sentAt),
  count: first.count + later.count,
  eventIds: [...first.eventIds, ...later.eventIds].slice(0, MOST_IDS),
});

/**
 * Create one for each process. It makes no call without a warning of lost work. Each batch saves
 * its own warnings, and does not leave them to a later one: the deploy of a fix ends the process,
 * and the list of affected events would then lack the last ones.
 *
 * @param subscriber undefined for the consumer
 */
export function createLostWorkReporter(table: OpsTable, subscriber?: string) {
  const { clock } = table;
  const unsaved = new Map<string, Unsaved>();
  let failedAt = Number.NEGATIVE_INFINITY;
  /** By event id, the codes of its warnings since the last `save`. */
  const warned = new Map<string | undefined, Set<string>>();
  let sentTimes: readonly SentTimes[] = [];

  const toLostWorkRow = ({ code }: Warning, { type = "" }: WarningSource) =>
    kinds.lostWork.row(subscriber, code, toTypeLabel(type));

  function note(warning: Warning, source: WarningSource = {}): void {
    if (!LOST_WORK.has(warning.code) || warning.isOnlyLogged) return;
    const { id } = toLostWorkRow(warning, source);
    const now = clock();
    const { eventId } = source;
    const codesOfEvent = warned.get(eventId) ?? new Set();
    const sentAt = Math.min(now, ...sentTimes.flatMap((times) => times.get(eventId) ?? []));
    const unsavedOfRow = unsaved.get(id);
    // Between two calls of `save`, an event counts once, also if it has this warning several times.
    const count = unsavedOfRow && codesOfEvent.has(warning.code) ? 0 : 1;
    const eventIds = count > 0 && eventId && utf8Bytes(eventId) <= ID_BYTES ? [eventId] : [];
    const newWarning = { warning, source, firstAt: now, lastAt: now, sentAt, count, eventIds };
    if (unsavedOfRow || unsaved.size < MOST_ROWS)
      unsaved.set(id, unsavedOfRow ? joinUnsaved(unsavedOfRow, newWarning) : newWarning);
    warned.set(eventId, codesOfEvent.add(warning.code));
  }

  return {
    /**
     * Notes when the batch's notifications were sent. A subscriber can get one hours after its
     * event was recorded.
     */
    beginBatch(times: SentTimes): void {
      // The previous batch is kept too, because work that a handler has not awaited warns during
      // the next batch.
      sentTimes = [times, ...sentTimes.slice(0, 1)];
    },
    /** @returns a function that logs each warning with `log`, and notes those that mean lost work */
    beside:
      (log: Warnings | undefined): Warnings =>
      (warning, source) => {
        log?.(warning, source);
        note(warning, source);
      },
    /** Notes a warning that is logged in another way. */
    note,
    /**
     * Saves the noted warnings, and never throws. Warnings that are not saved wait for a later
     * batch.
     */
    async save(timeLeft: TimeLeft): Promise<void> {
      warned.clear();
      // `Math.abs` is needed because a reset of the local system moves the clock back.
      if (unsaved.size === 0 || Math.abs(clock() - failedAt) < RETRY_MILLISECONDS) return;
      if (timeLeft() < TIMEOUT_MILLISECONDS + 200) return;
      const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
      const due = [...unsaved];
      unsaved.clear();
      async function saveRow([id, pending]: readonly [string, Unsaved]): Promise<void> {
        try {
          const row = toLostWorkRow(pending.warning, pending.source);
          await addWarnings(row, toColumns(pending, subscriber), table, abortSignal);
        } catch {
          failedAt = clock();
          const later = unsaved.get(id);
          unsaved.set(id, later ? joinUnsaved(pending, later) : pending);
        }
      }
      await pMap(due, saveRow, { concurrency: limits.batchSize });
    },
  };
}

function toColumns(unsaved: Unsaved, subscriber: string | undefined): NewWarnings {
  const { warning, source, firstAt, lastAt, sentAt, count } = unsaved;
  // A warning's `cause` is an error of the app, which can hold any text. So it is left out of
  // `text` and `parts`, and stored in the column `error`.
  const [shown, error] =
    "cause" in warning ? [{ ...warning, cause: "" }, warning.cause] : [warning];
  const { code, calledAt = source.definedAt, ...details } = shown;
  const parts = Object.entries({ ...details, at: sourceLocation(calledAt) }).flatMap(
    ([name, part]) => (part && typeof part === "string" ? [[name, printable(part, 200)]] : []),
  );
  return {
    code,
    parts: Object.fromEntries(parts),
    text: printable(formatWarning(shown).trim() + formatWarningLocation(warning, source), 500),
    error: error && printable(error, 500),
    subscriber,
    event_type: source.type && toTypeLabel(source.type),
    // This column is not named `event_id`, because that is the key of an index.
    first_event_id: source.eventId && printable(source.eventId, limits.eventIdBytes),
    first_at: isoTime(firstAt),
    last_at: isoTime(lastAt),
    first_sent_at: isoTime(sentAt),
    count,
    // The consumer warns while it records an event, so the times above are enough to find its
    // events. Only a subscriber's row lists their ids.
    event_ids: subscriber === undefined ? [] : unsaved.eventIds,
  };
}
