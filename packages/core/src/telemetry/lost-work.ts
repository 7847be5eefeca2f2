// A warning that means lost or doubled work is stored in Ops, and the overview shows it. There is one
// row for each function, code and event type.
import { ConditionalCheckFailedException } from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { limits } from "../base/limits.ts";
import { printable } from "../base/text.ts";
import { isoTime, type TimeLeft } from "../base/time.ts";
import { LOST_WORK } from "../diagnostics/warning-table.ts";
import {
  locationOf,
  type Warning,
  type WarningSource,
  type Warnings,
  warningText,
} from "../diagnostics/warnings.ts";
import type { LostWorkColumns } from "../ops/columns.ts";
import { kinds, type OpsRow } from "../ops/kinds.ts";
import { opsTtl } from "../ops/store.ts";
import { type ReportTable, TIMEOUT_MILLISECONDS, updateReport } from "./reporting.ts";
import { typeLabel } from "./type-columns.ts";

/**
 * No event shows that the code is fixed, so the problem stays this long after its last warning. A loss
 * at night is then still on the overview in the morning.
 */
export const SHOWN_MILLISECONDS = 24 * 3_600_000;
/** Of one row, in one process. A failed write is tried again sooner. */
const REPEAT_MILLISECONDS = 60_000;
const RETRY_MILLISECONDS = 5_000;
/** A subscriber can get any type that another program publishes. */
const MOST_ROWS = 200;

/** The warnings of one row that are not saved yet. */
interface Unsaved {
  readonly warning: Warning;
  readonly source: WarningSource;
  /** Epoch milliseconds. */
  readonly firstAt: number;
  readonly lastAt: number;
}

/**
 * For one process. It makes no call without such a warning.
 *
 * @param subscriber undefined for the consumer
 */
export function createLostWorkReporter(table: ReportTable, subscriber?: string) {
  const { clock } = table;
  const unsaved = new Map<string, Unsaved>();
  const lastTries = new Map<string, { readonly at: number; readonly pause: number }>();
  /** The events that have had a warning since the last `save`. */
  const warned = new Set<string | undefined>();

  const rowOf = ({ code }: Warning, { type = "" }: WarningSource) =>
    kinds.lostWork.row(subscriber, code, typeLabel(type));

  function note(warning: Warning, source: WarningSource = {}): void {
    if (!LOST_WORK.has(warning.code) || warning.isOnlyLogged) return;
    const { id } = rowOf(warning, source);
    const now = clock();
    const first = unsaved.get(id) ?? { warning, source, firstAt: now };
    if (unsaved.has(id) || unsaved.size < MOST_ROWS) unsaved.set(id, { ...first, lastAt: now });
    warned.add(source.eventId);
  }

  function isDue(id: string): boolean {
    const last = lastTries.get(id);
    // A reset of the sandbox moves the clock back.
    return last === undefined || Math.abs(clock() - last.at) >= last.pause;
  }

  return {
    /** @returns a function that logs each warning with `log`, and notes those that mean lost work */
    beside:
      (log: Warnings | undefined): Warnings =>
      (warning, source) => {
        log?.(warning, source);
        note(warning, source);
      },
    /** For a warning that can follow from another of its event. One mistake needs only one alert. */
    noteUnlessExplained(warning: Warning, source: WarningSource): void {
      if (!warned.has(source.eventId)) note(warning, source);
    },
    /** It never throws. What it has not saved waits for a later batch. */
    async save(timeLeft: TimeLeft): Promise<void> {
      warned.clear();
      const due = [...unsaved].filter(([id]) => isDue(id));
      if (due.length === 0 || timeLeft() < TIMEOUT_MILLISECONDS + 200) return;
      const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
      const saveOne = async ([id, one]: (typeof due)[number]) => {
        lastTries.set(id, { at: clock(), pause: RETRY_MILLISECONDS });
        const row = rowOf(one.warning, one.source);
        await write(row, toColumns(one, subscriber), table, abortSignal);
        lastTries.set(id, { at: clock(), pause: REPEAT_MILLISECONDS });
        if (unsaved.get(id) === one) unsaved.delete(id);
      };
      await pMap(due, (one) => saveOne(one).catch(() => {}), { concurrency: limits.batchSize });
    },
  };
}

function toColumns(unsaved: Unsaved, subscriber: string | undefined): LostWorkColumns {
  const { warning, source, firstAt, lastAt } = unsaved;
  // A cause is an error of the app, which can hold any text.
  const [shown, error] =
    "cause" in warning ? [{ ...warning, cause: "" }, warning.cause] : [warning];
  return {
    code: warning.code,
    text: printable(warningText(shown).trim() + locationOf(warning, source), 500),
    error: error && printable(error, 500),
    subscriber,
    event_type: source.type && typeLabel(source.type),
    // Not `event_id`, which is the key of an index.
    first_event_id: source.eventId && printable(source.eventId, limits.eventIdBytes),
    first_at: isoTime(firstAt),
    last_at: isoTime(lastAt),
  };
}

/** A problem that the overview still shows keeps its first event. Otherwise this begins a new one. */
async function write(
  row: OpsRow<LostWorkColumns>,
  columns: LostWorkColumns,
  table: ReportTable,
  abortSignal: AbortSignal,
): Promise<void> {
  const now = table.clock();
  const all = Object.entries({ ...columns, ttl: opsTtl(row, now) }).filter(([, value]) => value);
  const update = (
    expressionOf: (name: string) => string,
    ConditionExpression: string,
    values: Record<string, string>,
  ) => {
    const UpdateExpression = `SET ${all.map(([name]) => `#${name} = ${expressionOf(name)}`).join(", ")}`;
    const input = {
      UpdateExpression,
      ConditionExpression,
      ExpressionAttributeNames: Object.fromEntries(all.map(([name]) => [`#${name}`, name])),
      values: { ...Object.fromEntries(all.map(([name, one]) => [`:${name}`, one])), ...values },
    };
    return updateReport(table, row, input, abortSignal).then(
      () => true,
      (error: unknown) => {
        if (error instanceof ConditionalCheckFailedException) return false;
        throw error;
      },
    );
  };
  const values = { ":ended": isoTime(now - SHOWN_MILLISECONDS) };
  const keepingFirst = (name: string) =>
    name.startsWith("first_") ? `if_not_exists(#${name}, :${name})` : `:${name}`;
  // Another process may have saved a later warning. Then both conditions fail.
  const isContinued = "attribute_not_exists(id) OR (#last_at >= :ended AND #last_at <= :last_at)";
  if (await update(keepingFirst, isContinued, values)) return;
  await update((name) => `:${name}`, "#last_at < :ended", values);
}
