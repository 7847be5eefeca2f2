// A model of SQS, Lambda, CloudWatch and a consumer, in steps of one second. The overview's rules
// and the alerts get only what AWS would tell them: counts that are up to a minute late, the
// function's own rows and counters, and an age that is minutes late.
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { cardsOf } from "../../dashboard/src/sentences/cards.ts";
import { activityOf } from "../../dashboard/src/sentences/heading.ts";
import { formatOf } from "../../functions/src/library/alerts/message.ts";
import { type Problems, planAlerts, withSent } from "../../functions/src/library/alerts/plan.ts";
import type * as c from "../src/contract.ts";
import { causesOf } from "../src/health/causes.ts";
import { outagesOf, recurringOf } from "../src/health/outages.ts";
import { NOT_PROBED } from "../src/health/prober.ts";
import { judge, type Memory, observe } from "../src/health/progress.ts";
import { failuresOf } from "../src/health/retries.ts";
import { queueLimits, queueSample } from "../src/health/samples.ts";
import type { Retry } from "../src/retrying/rows.ts";

const START = 1_800_000_000;
export const TIMEOUT = limits.consumerTimeoutSeconds;
export const RETRY = limits.visibilitySeconds;
const QUICK = [2, 5, 15, 45];

/** In these modes no order is finished. `throws` is an outage of DynamoDB. */
export const FAULTS = ["throws", "exits", "loops", "cannot start", "disabled"] as const;
/** `hot row`: one order in four seconds is finished. `recurs`: `throws` for 20 seconds of each minute. */
export type Mode = "healthy" | "slow" | "hot row" | "recurs" | (typeof FAULTS)[number];

/** What an event does whatever the mode. `waits` is `NotYet`, and `throws` a failing `load`. */
type Habit = "throws" | "exits" | "waits";

interface Message {
  readonly id: string;
  readonly sentAt: number;
  habit: Habit | undefined;
  visibleAt: number;
  receives: number;
  row?: Retry;
}

interface Options {
  readonly pollSeconds?: number;
  readonly concurrency?: number;
  /** The function reports nothing. */
  readonly isSilent?: boolean;
  readonly isQuick?: boolean;
  /** How late SQS's counts are, at each request. */
  readonly lateSeconds?: () => number;
}

const iso = (second: number) => isoTime(second * 1_000);

export function createModel(options: Options = {}) {
  const { pollSeconds = 5, concurrency = 1_000, isSilent = false, isQuick = false } = options;
  const messages = new Set<Message>();
  let running: { endsAt: number; batch: Message[]; mode: Mode }[] = [];
  const counts: { waiting: number; in_flight: number }[] = [];
  const ages: { at: number; ageSeconds: number; knownAt: number }[] = [];
  const minutes: { at: string; recorded: number; failed_dynamodb: number; failed_postgres: 0 }[] =
    [];
  let memory: Memory | undefined;
  let problems: Problems = {};
  let sent = 0;
  /** `oldestAt` is of the messages that do not wait on purpose. */
  const truth = { now: START, finishedAt: 0, oldestAt: Infinity };
  const format = formatOf({ name: "" }, () => truth.now * 1_000);

  function minute() {
    const at = iso(truth.now - (truth.now % 60));
    const last = minutes.at(-1);
    if (last?.at === at) return last;
    const next = { at, recorded: 0, failed_dynamodb: 0, failed_postgres: 0 as const };
    minutes.push(next);
    return next;
  }

  function reasonOf({ habit }: Message, mode: Mode): Retry["reason"] | undefined {
    if (habit === "throws") return "load_failed";
    if (mode === "throws" || (mode === "recurs" && truth.now % 60 < 20)) return "unavailable";
    if (habit === "waits") return "not_yet";
    return mode === "hot row" && truth.now - truth.finishedAt < 4 ? "row_changed" : undefined;
  }

  function end({ batch, mode }: (typeof running)[number]): void {
    const crashes = ({ habit }: Message) =>
      habit === "exits" || (habit === undefined && (mode === "exits" || mode === "loops"));
    if (mode === "cannot start" || batch.some(crashes)) return;
    const { now } = truth;
    for (const one of batch) {
      const reason = reasonOf(one, mode);
      if (reason === undefined) {
        messages.delete(one);
        truth.finishedAt = now;
        minute().recorded += 1;
        continue;
      }
      if (reason === "unavailable") minute().failed_dynamodb += 1;
      const pause = isQuick ? QUICK[one.receives - 1] : undefined;
      if (pause) one.visibleAt = now + pause;
      one.row = {
        id: one.id,
        message_id: one.id,
        event_type: one.habit ?? "order",
        reason,
        error: "Error",
        attempts: one.receives,
        sent_at: iso(one.sentAt),
        first_at: one.row?.first_at ?? iso(now),
        failing_since: reason === "not_yet" ? undefined : (one.row?.failing_since ?? iso(now)),
        last_at: iso(now),
        deadline: iso(now + 86_400),
        expires_at: iso(one.visibleAt + 160),
      };
    }
  }

  function readOverview(): c.Overview {
    const now = truth.now * 1_000;
    const late = counts.at(-1 - (options.lateSeconds?.() ?? 0)) ?? { waiting: 0, in_flight: 0 };
    const isEmpty = late.waiting + late.in_flight === 0;
    const age = ages.findLast(({ knownAt }) => knownAt <= truth.now);
    const expired = isoTime(now);
    const rows = [...messages].flatMap(({ row }) =>
      row && row.expires_at > expired && !isEmpty && !isSilent ? row : [],
    );
    const queue = {
      ...late,
      delayed: 0,
      visibilitySeconds: RETRY,
      oldest: !isEmpty && age?.ageSeconds ? age : undefined,
      oldest_at: undefined,
      retries: { rows, isCapped: false, storedCount: rows.length, readAt: now },
    };
    const part = queueLimits(TIMEOUT, RETRY);
    const report = isSilent ? {} : { finished_at: truth.finishedAt * 1_000 };
    const sample = { ...queueSample(queue, report, part, now), mayBeSilent: isSilent };
    const recorded = minutes.slice(-2).reduce((sum, one) => sum + one.recorded, 0);
    const perMinute = recorded / (1 + (truth.now % 60) / 60);
    memory = observe(memory, sample, part, now, perMinute);
    const progress = judge(memory, sample, part, perMinute);

    const none = { count: 0, capped: false };
    const backlog = { pending: none, stale: none, parked: none };
    const publishing = { state: "idle", finished_per_minute: Math.ceil(perMinute) } as const;
    const state = {
      pipeline: { consumer: progress, publishing, recorded_per_minute: Math.ceil(perMinute) },
      groups: [],
      subscribers: [],
      backlog,
      sweeper: {
        state: "on_schedule" as const,
        missed_runs: 0,
        interval_seconds: 60,
        max_attempts: 10,
      },
    };
    const evidence = { probed: NOT_PROBED, failures: failuresOf(rows), backlog, runs: [] };
    const newest = [{ event_type: "order", recorded_at: iso(truth.finishedAt) }];
    const causes = causesOf({
      ...state,
      ...evidence,
      ...outagesOf(evidence, { signal: undefined, newest }, now),
      now,
      consumerReader: {
        progress,
        rows,
        inFlight: late.in_flight,
        behindSeconds: 400,
        isFifo: false,
      },
      subscriberReaders: new Map(),
      recurring: recurringOf(minutes.slice(-10)),
      ignoresSince: undefined,
      rolledBackSince: undefined,
      alertError: undefined,
      missing: [],
    });
    return { ...state, causes, unanswered: [], is_new: false };
  }

  function alertsOf(overview: c.Overview) {
    const cards = cardsOf(overview, format);
    const now = truth.now * 1_000;
    const plan = planAlerts(problems, { overview, cards, openGroups: new Set(), now });
    problems = plan.alerts.reduce(withSent, plan.problems);
    return plan.alerts;
  }

  function deliver(mode: Mode): void {
    const { now } = truth;
    const visible = [...messages].filter(({ visibleAt }) => visibleAt <= now);
    // Waiting events get batches of their own, so they are also handled while orders crash.
    for (const some of Map.groupBy(visible, ({ habit }) => habit === "waits").values()) {
      while (some.length > 0 && running.length < concurrency) {
        const batch = some.splice(0, limits.batchSize);
        for (const one of batch)
          Object.assign(one, { visibleAt: now + RETRY, receives: one.receives + 1 });
        const seconds = mode === "slow" ? TIMEOUT - 1 : mode === "loops" ? TIMEOUT : 1;
        running.push({ endsAt: now + seconds, batch, mode });
      }
    }
  }

  function send(habit?: Habit): void {
    const { now } = truth;
    messages.add({ id: String(sent++), sentAt: now, visibleAt: now, receives: 0, habit });
  }

  /**
   * @param habit of the first arrival
   * @returns what the page shows, in the seconds in which it is sampled, and each minute the alerts
   */
  function step(mode: Mode, arrivals: number, habit?: Habit) {
    truth.now += 1;
    const { now } = truth;
    minute();
    for (let index = 0; index < arrivals; index++) send(index ? undefined : habit);
    for (const one of running.filter(({ endsAt }) => endsAt <= now)) end(one);
    running = running.filter(({ endsAt }) => endsAt > now);
    if (mode !== "disabled") deliver(mode);
    const all = [...messages];
    const in_flight = all.filter(({ visibleAt }) => visibleAt > now).length;
    counts.push({ waiting: all.length - in_flight, in_flight });
    if (now % 60 === 0) {
      // SQS leaves a message out of the age from its third receive.
      const sentAt = all.find(({ receives }) => receives < 3)?.sentAt ?? now;
      ages.push({ at: sentAt * 1_000, ageSeconds: now - sentAt, knownAt: now + 150 });
    }
    // A wait whose attempts crash is stuck like any other message, once its row has expired.
    const time = iso(now);
    const waits = ({ row }: Message) => row?.reason === "not_yet" && row.expires_at > time;
    truth.oldestAt = all.find((one) => !waits(one))?.sentAt ?? Infinity;
    if (now % pollSeconds !== 0) return undefined;
    const overview = readOverview();
    const { state, slow } = overview.pipeline.consumer;
    return {
      state: slow ? "flowing slowly" : state,
      causes: overview.causes,
      activity: activityOf(overview, format),
      alerts: now % 60 === 0 ? alertsOf(overview) : [],
    };
  }

  /** @returns the different states in this time, in order */
  function run(seconds: number, mode: Mode, everySeconds = Infinity): string[] {
    const states = Array.from({ length: seconds }, (_, second) =>
      step(mode, Number((second + 1) % everySeconds === 0)),
    ).flatMap((seen) => seen?.state ?? []);
    return states.filter((state, index) => state !== states[index - 1]);
  }

  /** The events with this habit succeed at their next attempt. */
  function release(habit: Habit): void {
    for (const one of messages) if (one.habit === habit) one.habit = undefined;
  }
  return { step, run, send, release, truth };
}
