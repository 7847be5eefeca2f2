// Finds the recorded types that a wildcard ignores. An overview has only the counters of the last
// minutes. One flag remembers the rest: which types were ever recorded, and which problems are open.
// Two processes may write it at once. Each writes a state that is right up to its own `read_from`.
import { isDeepStrictEqual } from "node:util";
import { limits } from "@todoke/core/base/limits";
import { asObject } from "@todoke/core/base/object";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import type { IgnoredColumns, TrackedType } from "@todoke/core/ops/columns";
import { flags } from "@todoke/core/ops/kinds";
import { opsItem, putOpsItem } from "@todoke/core/ops/store";
import { shortHash } from "@todoke/core/telemetry/ignored-columns";
import { needsRecord } from "@todoke/core/telemetry/probe";
import { noCache } from "../../base/cache.ts";
import type { OperationsContext } from "../../base/context.ts";
import { sendProbe } from "../../base/invoke.ts";
import {
  type CounterRow,
  periodOf,
  readCounterRows,
  toCounterRow,
} from "../../figures/counter-rows.ts";
import { forgetBefore, trackIgnored, wildcardTypesIn } from "../../figures/ignored-types.ts";
import { readKnownTypes } from "../../figures/known-types.ts";
import { countStoredRows } from "../../figures/stored-rows.ts";
import { isStillIgnored } from "../judge/ignored.ts";
import { ROLLOUT_MILLISECONDS } from "../judge/traffic.ts";
import { required, type Sources } from "./sources.ts";

const MINUTE = 60_000;
/** After this time, minutes that no sweep has seen could be missing from the overview's counters. */
const CATCH_UP_MILLISECONDS = (limits.recentMinutes - 1) * MINUTE;
/** A frozen process saves its counts late, and into the minutes that they belong to. */
const LATE_MILLISECONDS = 30 * MINUTE;
const MOST_PAGES = 4;
/** Beyond this, invented types would make every sweep read the history. */
const MOST_CHECKED = 300;
const ASK_AGAIN_MILLISECONDS = { unanswered: 5 * MINUTE, answered: 60 * MINUTE } as const;
const PROBE_MILLISECONDS = 12_000;
const SAVE_MILLISECONDS = 1_000;

const EMPTY: IgnoredColumns = {
  recorded: [],
  recorded_by: 0,
  checked: [],
  types: [],
  read_from: 0,
  read_at: 0,
};

/** What every overview has read. */
interface Reported {
  readonly flag: IgnoredColumns | undefined;
  readonly minuteItems: readonly Item[];
}

/** The API makes no call here, except to save a new problem. It never throws. */
export async function readIgnoredTypes(
  { flag = EMPTY, minuteItems }: Reported,
  deployedAt: string | undefined,
  { isSweeper }: Sources,
  context: OperationsContext,
): Promise<readonly TrackedType[]> {
  const recent = minuteItems.map((item) => toCounterRow("minute", item));
  const next = isSweeper
    ? await sweep(flag, recent, deployedAt, context)
    : trackIgnored(flag, recent);
  const mustSave = isSweeper
    ? !isDeepStrictEqual(next, flag)
    : openTypes(next).some((one) => !openTypes(flag).includes(one));
  if (mustSave) {
    const item = opsItem(
      flags.ignoredTypes,
      isSweeper ? next : withOpen(flag, next),
      context.clock(),
    );
    const abortSignal = AbortSignal.timeout(SAVE_MILLISECONDS);
    // If it fails, `read_from` stays, and the next sweep finds the same again.
    await putOpsItem(item, context, { abortSignal }).catch(() => {});
  }
  return next.types;
}

async function sweep(
  state: IgnoredColumns,
  recent: readonly CounterRow[],
  deployedAt: string | undefined,
  context: OperationsContext,
): Promise<IgnoredColumns> {
  // A failure must not stop all alerts. It ends no problem, and the next sweep makes the same reads.
  const tracked = await required(catchUp(state, recent, context)).catch(() =>
    withOpen(state, trackIgnored(state, recent)),
  );
  const next = await askConsumer(tracked, deployedAt, context).catch(() => tracked);
  const types = next.types.map((one) => ({
    ...one,
    sweeps_left: Math.max(0, one.sweeps_left - 1),
  }));
  return { ...next, types };
}

/** The recent minutes can show a fix whose loss is in an unread minute. So they only add problems. */
function withOpen(state: IgnoredColumns, next: IgnoredColumns): IgnoredColumns {
  const types = [...state.types, ...next.types.filter(isStillIgnored)];
  return { ...state, types: [...new Map(types.map((one) => [one.event_type, one])).values()] };
}

const openTypes = ({ types }: Pick<IgnoredColumns, "types">): string[] =>
  types.filter(isStillIgnored).map(({ event_type }) => event_type);

/** Every few minutes, it also reads the minutes before the recent ones. */
async function catchUp(
  state: IgnoredColumns,
  recent: readonly CounterRow[],
  context: OperationsContext,
): Promise<IgnoredColumns> {
  const now = context.clock();
  // A reset of the sandbox moves the clock back.
  const isDue = Math.abs(now - state.read_at) >= CATCH_UP_MILLISECONDS;
  if (!isDue) return (await trackWithHistory(state, recent, context)).next;
  const from = state.read_from || now - 24 * 60 * MINUTE;
  const range = { from: periodOf("minute", from), to: periodOf("minute", now) };
  const { rows, isCapped } = await readCounterRows(
    { ...range, step: "minute", isNewestFirst: false, mostPages: MOST_PAGES },
    context,
  );
  const all = [...new Map([...recent, ...rows].map((row) => [row.id, row])).values()];
  const { next, isComplete } = await trackWithHistory(state, all, context);
  if (!isComplete) return { ...next, read_from: from };
  const reached = isCapped
    ? Math.min(rows.at(-1)?.start ?? from, now - limits.recentMinutes * MINUTE)
    : Math.max(Math.min(from, now), now - LATE_MILLISECONDS);
  const read_at = isCapped ? state.read_at : now;
  return { ...forgetBefore(next, reached - (reached % MINUTE)), read_at };
}

/**
 * The first sweep reads what was recorded before the flag existed. That is repeated once for each new
 * type that a wildcard ignores, and then with the inbox: a deploy ends the processes that still hold
 * counts, and the oldest counters name no types.
 */
async function trackWithHistory(
  state: IgnoredColumns,
  rows: readonly CounterRow[],
  context: OperationsContext,
) {
  const unchecked = wildcardTypesIn(rows)
    .map(shortHash)
    .filter((hash) => !state.checked.includes(hash))
    .slice(0, MOST_CHECKED - state.checked.length);
  if (state.read_at > 0 && unchecked.length === 0) {
    return { next: trackIgnored(state, rows), isComplete: true };
  }
  const known = await readKnownTypes(context);
  const range = { from: known.read_to, to: periodOf("hour", context.clock()) };
  const [hours, stored] = await Promise.all([
    readCounterRows(
      { ...range, step: "hour", isNewestFirst: true, mostPages: MOST_PAGES },
      context,
    ),
    unchecked.length > 0 ? countStoredRows(0, noCache, context) : [],
  ]);
  const next = trackIgnored(state, rows, [
    ...known.types,
    ...hours.rows.flatMap(({ lasts }) => lasts),
    ...[...stored].map(([event_type, one]) => ({
      event_type,
      at: one.recordedAt || 0,
      is_rough: false,
    })),
  ]);
  // The summary of known types grows with each sweep, so a later one can read all hours.
  if (hours.isCapped) return { next, isComplete: false };
  return { next: { ...next, checked: [...state.checked, ...unchecked] }, isComplete: true };
}

/** After a deploy has fixed a rare type, no event may come to show that. Without an answer, it stays open. */
async function askConsumer(
  state: IgnoredColumns,
  deployedAt: string | undefined,
  { consumer, dynamodb, tables, clock }: OperationsContext,
): Promise<IgnoredColumns> {
  const types = openTypes({ types: state.types.filter((one) => one.sweeps_left === 0) });
  const now = clock();
  // Under `sst dev`, a probe waits long for a machine that may be off.
  if (types.length === 0 || !consumer || consumer.live || deployedAt === undefined) return state;
  // The code before a bad deploy would answer that all is well.
  if (now - Date.parse(deployedAt) < ROLLOUT_MILLISECONDS) return state;
  const question = shortHash(JSON.stringify([deployedAt, types.toSorted()]));
  if (state.asked?.question === question && now < state.asked.again_at) return state;

  const invoked = await sendProbe(consumer, {
    probe: { types },
    withRecord: await needsRecord(dynamodb, tables.Ops),
    abortSignal: AbortSignal.timeout(PROBE_MILLISECONDS),
  }).catch(() => undefined);
  const { handledTypes } = asObject(invoked?.kind === "answered" ? invoked.answer : {});
  const handled: unknown[] = Array.isArray(handledTypes) ? handledTypes : [];
  // A wrapper that rejects probes does so until the next deploy, and each counts as an error.
  const again_at =
    invoked?.kind === "rejected"
      ? Number.MAX_SAFE_INTEGER
      : now + ASK_AGAIN_MILLISECONDS[invoked ? "answered" : "unanswered"];
  return {
    ...state,
    asked: { question, again_at },
    types: state.types.map((one) =>
      handled.includes(one.event_type) ? { ...one, handled_at: now } : one,
    ),
  };
}
