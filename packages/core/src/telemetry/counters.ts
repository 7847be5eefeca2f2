import { type DynamoDBClient, UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { inBatches } from "../base/batches.ts";
import { errorText } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { type Clock, isoTime, type TimeLeft } from "../base/time.ts";
import { kinds, type OpsRow } from "../ops/kinds.ts";
import { opsKey, opsTtl } from "../ops/store.ts";
import { bucketOf } from "./latency.ts";

/** The columns of a counter row, and the series of the charts. */
export const counterNames = [
  "recorded",
  "no_notification",
  "duplicates",
  "superseded",
  "ignored",
  "dead_lettered",
  "given_back",
  "failed_dynamodb",
  "failed_postgres",
  "left_pending",
  "sent_consumer",
  "sent_redelivery",
  "sent_sweeper",
  "sent_operator",
] as const;

export type CounterName = (typeof counterNames)[number];
export type Counts = Readonly<Partial<Record<CounterName, number>>>;

/** An event whose notification SNS has just acknowledged. Times are ISO 8601. */
interface SentEvent {
  readonly eventType: string;
  /** Undefined if the event is not to be measured, for example because it was sent before. */
  readonly recordedAt: string | undefined;
  /** When SQS received its message. @default recordedAt */
  readonly receivedAt?: string | undefined;
}

export interface Counters {
  /**
   * Adds to the current minute and hour, in memory.
   *
   * @param options.isProgress the consumer has finished messages. The time is saved with the counts.
   */
  add(counts: Counts, options?: { readonly isProgress: boolean }): void;
  /** Counts how long the event took until now, in memory. */
  readonly addLatency: (event: SentEvent) => void;
  /**
   * Writes the counts to Ops. Lambda freezes a process when its handler returns, and may never
   * invoke it again, so every flush writes until the process is under load. From then on it writes
   * about once a second. Counts that could not be written are kept for the next flush.
   *
   * It never throws and takes at most a second, because counting must not fail a batch.
   *
   * @returns the error, if a write failed
   */
  flushIfDue(timeLeft: TimeLeft): Promise<string | undefined>;
}

export interface CountersOptions {
  readonly dynamodb: DynamoDBClient;
  /** The deployed name of Ops. */
  readonly tableName: string;
  readonly clock: Clock;
}

/**
 * The two kinds of counter row. A period has one row for each event type, with that type's latencies.
 * The other counts belong to the whole period: they are added to any one of its rows, which saves a
 * write. `idLength` is the length of the period, with which a row's id begins.
 */
export const STEPS = {
  minute: { idLength: 16, milliseconds: 60_000 },
  hour: { idLength: 13, milliseconds: 3_600_000 },
} as const;
export type Step = keyof typeof STEPS;

/** A column of a minute's row that is no count: the consumer's last progress, in epoch milliseconds. */
export const FINISHED_AT = "finished_at";

/** The flushes that a process may make without a pause. It regains one in each `REGAIN_MILLISECONDS`. */
const BURST_FLUSHES = 50;
const REGAIN_MILLISECONDS = 10_000;
/** Under load. Both are per event type, so that many types do not cause more writes than one. */
const FLUSH_EARLY_COUNTS = 20;
const FLUSH_EARLY_MILLISECONDS = 1_000;
const FLUSH_TIMEOUT_MILLISECONDS = 1_000;
/** Without this pause, every batch would wait a second for a table that does not answer. */
const RETRY_MILLISECONDS = 10_000;
/** An update expression may be 4 KB long. */
const COLUMNS_PER_UPDATE = 250;

export type Sums = Map<string, number>;

export function addTo(sums: Sums, counts: Iterable<readonly [string, number]>): Sums {
  for (const [name, count] of counts) if (count > 0) sums.set(name, (sums.get(name) ?? 0) + count);
  return sums;
}

interface Minute {
  readonly counts: Sums;
  /** By event type. */
  readonly latencies: Map<string, Sums>;
  finishedAt: number;
}

interface Update {
  readonly row: OpsRow;
  readonly counts: readonly (readonly [string, number])[];
  /** 0 if there was no progress. */
  readonly finishedAt: number;
}

/**
 * Counters that a process collects in memory and adds to rows of Ops.
 *
 * They are approximate: the last counts of a long burst wait for the process's next invocation,
 * and an update whose answer was lost is made twice. Counting in each batch's transaction would be
 * exact, but all consumers would then conflict on one row.
 */
export function createCounters(options: CountersOptions): Counters {
  const { clock } = options;
  /** By the minute's start in epoch milliseconds. */
  const minutes = new Map<number, Minute>();
  let failed: Update[] = [];
  let counted = 0;
  let lastFlush = Number.NEGATIVE_INFINITY;
  /** What was left of the burst after the last flush. */
  let flushesLeft = BURST_FLUSHES;

  function minuteAt(now: number): Minute {
    const start = now - (now % STEPS.minute.milliseconds);
    const minute = minutes.get(start) ?? { counts: new Map(), latencies: new Map(), finishedAt: 0 };
    minutes.set(start, minute);
    return minute;
  }

  function isDue(sinceLastFlush: number, allowed: number): boolean {
    if (failed.length > 0) return sinceLastFlush >= RETRY_MILLISECONDS;
    if (minutes.size === 0) return false;
    if (allowed >= 1) return true;
    let types = 1;
    for (const { latencies } of minutes.values()) types = Math.max(types, latencies.size);
    return (
      counted >= FLUSH_EARLY_COUNTS * types && sinceLastFlush >= FLUSH_EARLY_MILLISECONDS * types
    );
  }

  return {
    add(counts, options) {
      const sum = Object.values(counts).reduce((all, count) => all + count, 0);
      if (sum > 0) addTo(minuteAt(clock()).counts, Object.entries(counts));
      if (sum > 0 && options?.isProgress) minuteAt(clock()).finishedAt = clock();
      // Dead letters are flushed early: even one must appear on the chart.
      counted += counts.dead_lettered ? Number.POSITIVE_INFINITY : sum;
    },

    addLatency({ eventType, recordedAt = "", receivedAt = "" }) {
      const recorded = Date.parse(recordedAt);
      if (Number.isNaN(recorded)) return;
      const now = clock();
      const { latencies } = minuteAt(now);
      const buckets = [
        [bucketOf("recorded", now - recorded), 1],
        [bucketOf("received", now - (Date.parse(receivedAt) || recorded)), 1],
      ] as const;
      latencies.set(eventType, addTo(latencies.get(eventType) ?? new Map(), buckets));
    },

    async flushIfDue(timeLeft) {
      const now = clock();
      // A reset of the sandbox moves the clock back.
      const since = Math.abs(now - lastFlush);
      const allowed = Math.min(BURST_FLUSHES, flushesLeft + since / REGAIN_MILLISECONDS);
      if (!isDue(since, allowed) || timeLeft() < limits.stopStartingMilliseconds) return undefined;
      // Cleared before the calls: what is added meanwhile belongs to the next flush.
      const updates = merge([...failed, ...[...minutes].flatMap(updatesOf)]);
      minutes.clear();
      failed = [];
      counted = 0;
      lastFlush = now;
      flushesLeft = Math.max(0, allowed - 1);
      let error: string | undefined;
      await Promise.all(
        updates.map((update) =>
          write(update, options).catch((thrown: unknown) => {
            failed.push(update);
            error = errorText(thrown);
          }),
        ),
      );
      return error;
    },
  };
}

function updatesOf([start, { counts, latencies, finishedAt }]: readonly [
  number,
  Minute,
]): Update[] {
  const typed = [...latencies].map(([eventType, sums]) => ({ eventType, sums }));
  const rows = [...typed, { eventType: typed[0]?.eventType, sums: counts }];
  return (["minute", "hour"] as const).flatMap((step) => {
    const period = isoTime(start).slice(0, STEPS[step].idLength);
    return rows.map(({ eventType, sums }) => ({
      row: kinds[step].row(period, eventType),
      counts: [...sums],
      finishedAt: step === "minute" ? finishedAt : 0,
    }));
  });
}

/** As few updates per row as DynamoDB accepts. */
function merge(updates: readonly Update[]): Update[] {
  const rows = new Map<string, { row: OpsRow; sums: Sums; finishedAt: number }>();
  for (const { row, counts, finishedAt } of updates) {
    const earlier = rows.get(row.id);
    const sums = addTo(earlier?.sums ?? new Map(), counts);
    rows.set(row.id, { row, sums, finishedAt: Math.max(finishedAt, earlier?.finishedAt ?? 0) });
  }
  return [...rows.values()].flatMap(({ row, sums, finishedAt }) =>
    inBatches([...sums], { maxEntries: COLUMNS_PER_UPDATE }).map((counts) => ({
      row,
      counts,
      finishedAt,
    })),
  );
}

async function write(
  { row, counts, finishedAt }: Update,
  { dynamodb, tableName, clock }: CountersOptions,
) {
  const ttl = opsTtl(row, clock());
  const progress = finishedAt > 0 ? [[FINISHED_AT, finishedAt] as const] : [];
  const set = progress.map(([name]) => `, ${name} = :${name}`).join("");
  const update = new UpdateItemCommand({
    TableName: tableName,
    Key: opsKey(row),
    UpdateExpression: `ADD ${counts.map(([name]) => `${name} :${name}`).join(", ")} SET #ttl = :ttl${set}`,
    ExpressionAttributeNames: { "#ttl": "ttl" },
    ExpressionAttributeValues: Object.fromEntries(
      [...counts, ...progress, ["ttl", ttl]].map(([name, value]) => [
        `:${name}`,
        { N: String(value) },
      ]),
    ),
  });
  await dynamodb.send(update, { abortSignal: AbortSignal.timeout(FLUSH_TIMEOUT_MILLISECONDS) });
}
