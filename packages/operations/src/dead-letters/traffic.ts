// Counts the successful events of one type in a span of time, from the consumer's counters.
// evidence.ts compares that with the failures of a group of dead letters.
import { DAY_MILLISECONDS, HOUR_MILLISECONDS } from "@todoke/core/base/durations";
import { MINUTE_CHART_DAYS } from "@todoke/core/ops/kinds";
import { readCounterItems } from "@todoke/core/telemetry/counter-reads";
import { histogramOf, sizeOf } from "@todoke/core/telemetry/latency";
import { STEPS, type Step, toCounterPeriod } from "@todoke/core/telemetry/periods";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";

/** Epoch milliseconds. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** The successful events of one type. The span begins and ends with a whole minute or hour. */
export interface Successes extends Span {
  readonly count: number;
}

export interface SuccessCounter {
  /**
   * About how many events of one type succeeded in a span of time.
   *
   * @param edges `outer` counts the minutes or hours that the span touches, `inner` those that it covers
   * @returns undefined if the counters cannot tell
   */
  countSuccesses(
    eventType: string,
    span: Span,
    edges: "outer" | "inner",
  ): Promise<number | undefined>;
  /** The same for the minutes or hours that `part` touches. It shares the read of `whole`. */
  countPart(eventType: string, part: Span, whole: Span): Promise<Successes | undefined>;
}

/** A longer or older span is read from the rows of hours. */
const MINUTES_UP_TO_MILLISECONDS = 2 * HOUR_MILLISECONDS;
const MINUTES_KEPT_MILLISECONDS = (MINUTE_CHART_DAYS - 1) * DAY_MILLISECONDS;
/** One query reads at most this many rows. A period has one for each event type, and one for its totals. */
const MAX_ROWS = 750;
/** A batch that began in a period has saved its counts within this time after the period's end. */
const LATE_MILLISECONDS = 60_000;
const CHANGING_CACHE_MILLISECONDS = 10_000;
const FINAL_CACHE_MILLISECONDS = 10 * 60_000;

/** Each count takes at most one read of the counters, which other groups and later polls share. */
export function createSuccessCounter(cache: Cache, context: OperationsContext): SuccessCounter {
  async function count(eventType: string, part: Span, whole: Span, edges: "outer" | "inner") {
    const now = context.clock();
    const hasMinutes =
      whole.to - whole.from <= MINUTES_UP_TO_MILLISECONDS &&
      now - whole.from <= MINUTES_KEPT_MILLISECONDS;
    const step = hasMinutes ? "minute" : "hour";
    const { milliseconds } = STEPS[step];
    const inset = edges === "inner" ? 1 : 0;
    /** The starts of the span's first and last period. */
    const toPeriods = ({ from, to }: Span): Span => ({
      from: (Math.floor(from / milliseconds) + inset) * milliseconds,
      to: (Math.floor(to / milliseconds) - inset) * milliseconds,
    });
    const [read, counted] = [toPeriods(whole), toPeriods(part)];
    const span = { from: counted.from, to: counted.to + milliseconds };
    if (read.from > read.to) return { ...span, count: 0 };
    const isFinal = read.to + milliseconds + LATE_MILLISECONDS < now;
    const traffic = await cache(
      `traffic ${step} ${read.from} ${read.to}`,
      () => readTraffic(step, read, context),
      () => (isFinal ? FINAL_CACHE_MILLISECONDS : CHANGING_CACHE_MILLISECONDS),
    );
    const [first, last] = [toCounterPeriod(step, counted.from), toCounterPeriod(step, counted.to)];
    const rows = traffic?.filter(({ period }) => period >= first && period <= last);
    const sent = rows && countSent(eventType, rows);
    return sent === undefined ? undefined : { ...span, count: sent };
  }
  return {
    countSuccesses: async (eventType, span, edges) =>
      (await count(eventType, span, span, edges))?.count,
    countPart: (eventType, part, whole) => count(eventType, part, whole, "outer"),
  };
}

/** What one counter row says. */
interface Traffic {
  readonly period: string;
  readonly eventType: string | undefined;
  readonly sent: number;
  readonly unsent: number;
  readonly withoutNotification: number;
}

/**
 * An event is counted under its type only when SNS acknowledges its notification. So the type of an
 * unsent event is unknown, and if those outnumber the sent ones, the count says too little. If this
 * type has notifications, the events without one are taken to be of other types.
 *
 * @returns undefined if the count says too little
 */
function countSent(eventType: string, rows: readonly Traffic[]): number | undefined {
  const sum = (figureOf: (row: Traffic) => number) =>
    rows.reduce((total, row) => total + figureOf(row), 0);
  const sent = sum((row) => (row.eventType === eventType ? row.sent : 0));
  const untyped = sum((row) => row.unsent - (sent > 0 ? row.withoutNotification : 0));
  return untyped > sent ? undefined : sent;
}

/** @returns undefined if the span has too many rows */
async function readTraffic(step: Step, { from, to }: Span, context: OperationsContext) {
  const { idLength } = STEPS[step];
  const query = {
    step,
    from: toCounterPeriod(step, from),
    to: toCounterPeriod(step, to),
    mostPages: 1,
    rowsPerPage: MAX_ROWS,
  };
  const { items, isCapped } = await readCounterItems(query, context);
  if (isCapped) return undefined;
  return items.map((item): Traffic => {
    const columns = new Map(Object.entries(item).map(([name, { N }]) => [name, Number(N)]));
    // A row's id is its period, followed by an event type if it has one.
    const id = item.id?.S ?? "";
    const eventType = id.slice(idLength + 1) || undefined;
    // Each sent event adds one entry to the row's histogram of latencies.
    const sent = eventType ? sizeOf(histogramOf("recorded", columns)) : 0;
    return {
      period: id.slice(0, idLength),
      eventType,
      sent,
      unsent: (columns.get("recorded") ?? 0) - sent,
      withoutNotification: columns.get("no_notification") ?? 0,
    };
  });
}
