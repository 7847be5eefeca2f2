import { DeleteItemCommand } from "@aws-sdk/client-dynamodb";
import { isoTime } from "@todoke/core/base/time";
import { kinds } from "@todoke/core/ops/kinds";
import { opsKey, type Stored } from "@todoke/core/ops/store";
import type { SweepRun } from "@todoke/core/sweeper/runs";
import {
  type ConsumerFailure,
  SIGNAL_LIFE_MILLISECONDS,
  type Signal,
} from "@todoke/core/telemetry/signals";
import { listNewest } from "../activity/activity.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { listRows } from "../events/events.ts";
import type { Probed } from "./prober.ts";

/** A service that failed, and has not been seen to work since. Times are ISO 8601. */
export interface Outage {
  readonly source: c.Source;
  readonly since: string;
  readonly failed_at: string;
  readonly error: string;
  readonly event_types?: string[] | undefined;
}

type ConsumerSignal = Stored<Signal & ConsumerFailure>;

/** Events of one type are retried because of their definition. Other events are not affected. */
export type DefinitionSignal = ConsumerSignal & { readonly dependency: "load" | "not_yet" };

const isOfDefinition = (signal: ConsumerSignal): signal is DefinitionSignal =>
  signal.dependency === "load" || signal.dependency === "not_yet";

export interface Outages {
  readonly outages: readonly Outage[];
  readonly definitionSignals: readonly DefinitionSignal[];
  /** It is read only while events wait. */
  readonly lastSentAt: string | undefined;
}

interface Evidence {
  readonly probed: Probed;
  readonly hasMessages: boolean;
  readonly backlog: c.Overview["backlog"];
  /** Newest first. */
  readonly runs: readonly SweepRun[];
}

/** A success ends an outage only after this time without a failure: some calls pass in most outages. */
const QUIET_MILLISECONDS = 10_000;

const latest = (times: readonly (string | undefined)[]): string | undefined =>
  times
    .filter((time) => time !== undefined)
    .toSorted()
    .at(-1);

const endOf = (run: SweepRun): string => isoTime(Date.parse(run.started_at) + run.duration_ms);

/**
 * Finds the outages that still last. Failures come from signals, probes and sweeps. The consumer
 * does not report successes: they are read from the newest inbox rows.
 */
export async function readOutages(
  evidence: Evidence,
  context: OperationsContext,
): Promise<Outages> {
  const { probed, hasMessages, backlog, runs } = evidence;
  const now = context.clock();
  const hasPending = backlog.pending.count > 0;
  const [{ rows: signals }, { rows }] = await Promise.all([
    listNewest(kinds.consumerSignal, { limit: 200 }, context),
    hasMessages || hasPending ? listRows({}, { limit: 50 }, now, context) : { rows: [] },
  ]);
  const lastSentAt = latest([
    ...rows.map(({ sent_at }) => sent_at),
    ...runs.filter(({ sent }) => sent > 0).map(endOf),
  ]);
  const isQuiet = (failedAt: string) => now - Date.parse(failedAt) > QUIET_MILLISECONDS;
  const worksAgain = (failedAt: string, workedAt = "") => workedAt > failedAt && isQuiet(failedAt);

  function lasts({ dependency, event_type, failed_at }: ConsumerSignal): boolean {
    if (dependency === "sns") return hasPending && !worksAgain(failed_at, lastSentAt);
    if (!hasMessages || now - Date.parse(failed_at) > SIGNAL_LIFE_MILLISECONDS) return false;
    // These can concern a single event, so the success of another one proves nothing.
    if (dependency === "load" || dependency === "not_yet") return true;
    const recordedAt = rows.find((row) => row.event_type === event_type)?.recorded_at;
    return !worksAgain(failed_at, latest([recordedAt, probed.recovered.get(dependency)]));
  }

  // An empty queue proves nothing at first, because SQS's counts can be a minute late.
  const isCertain = ({ dependency, failed_at }: ConsumerSignal) =>
    dependency === "sns" || hasMessages ? isQuiet(failed_at) : now - Date.parse(failed_at) > 60_000;
  const ended = signals.filter((signal) => !lasts(signal) && isCertain(signal));
  await Promise.allSettled(ended.map((signal) => deleteSignal(signal, context)));

  const lasting = signals.filter(lasts);
  const failures: Outage[] = [
    ...lasting.flatMap(({ dependency: source, since, failed_at, error, event_type }) =>
      source === "load" || source === "not_yet"
        ? []
        : { source, since, failed_at, error, event_types: event_type ? [event_type] : [] },
    ),
    ...Array.from(probed.failing, ([source, failure]) => ({ source, ...failure })),
  ];
  const refused = runs.find(({ status }) => status === "topic_fault");
  if (refused && hasPending && !worksAgain(endOf(refused), lastSentAt)) {
    const since = backlog.oldest_at ?? refused.started_at;
    failures.push({ source: "sns", since, failed_at: endOf(refused), error: refused.error ?? "" });
  }
  const outages = Array.from(Map.groupBy(failures, ({ source }) => source).values(), (same) =>
    same.reduce(merge),
  );
  const definitionSignals = lasting.filter(isOfDefinition);
  return { outages, definitionSignals, lastSentAt };
}

const merge = (a: Outage, b: Outage): Outage => ({
  ...(a.failed_at > b.failed_at ? a : b),
  since: (a.since < b.since ? a : b).since,
  event_types: [...(a.event_types ?? []), ...(b.event_types ?? [])],
});

/** The next outage then has its own `since`. The condition keeps a failure that was just written. */
function deleteSignal({ id, failed_at }: ConsumerSignal, { dynamodb, tables }: OperationsContext) {
  const command = new DeleteItemCommand({
    TableName: tables.Ops,
    Key: opsKey({ kind: kinds.consumerSignal.kind, id }),
    ConditionExpression: "failed_at = :seen",
    ExpressionAttributeValues: { ":seen": { S: failed_at } },
  });
  return dynamodb.send(command, { abortSignal: AbortSignal.timeout(1_000) });
}
