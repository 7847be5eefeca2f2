// A model of SQS, Lambda, CloudWatch and one function, in steps of one second. `judgeOverview`
// and the alerts get only what AWS would tell them: counts that are up to a minute late, the
// function's own rows and counters, and an age that is minutes late.
import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { describePipelineActivity } from "@todoke/i18n/format/heading";
import type { DeadLetterGroup } from "@todoke/operations/contract";
import type { Facts } from "@todoke/operations/health/facts";
import { judgeOverview } from "@todoke/operations/health/rules/judge";
import type { Memory } from "@todoke/operations/health/rules/parts";
import type { RetryRow } from "@todoke/operations/retrying/rows";
import { createAlertFormat } from "@todoke/sweeper/alerts/message";
import { findUnreadQueues } from "@todoke/sweeper/alerts/read";
import { buildFacts, buildMinute, buildQueueFacts, createAlerts } from "@todoke/testing/facts";

const START = 1_800_000_000;
export const TIMEOUT = limits.consumerTimeoutSeconds;
export const RETRY = limits.visibilitySeconds;
const QUICK = [2, 5, 15, 45];

/** In these modes no order is finished. `throws` is an outage of DynamoDB. */
export const FAULTS = ["throws", "exits", "loops", "cannot start", "disabled"] as const;
/**
 * `hot row`: one order in four seconds is finished. `recurs`: `throws` for 20 seconds of each minute.
 * `load throws`: the `load` of each order fails, which no probe finds.
 * `gives up`: each order becomes a dead letter, or undelivered. Only `giveUp` makes a group.
 */
export type Mode =
  "healthy" | "slow" | "hot row" | "recurs" | "gives up" | "load throws" | (typeof FAULTS)[number];

/** What an event does whatever the mode. `waits` is `NotYet`, `pauses` is `RetryAfter`, and `throws` a failing `load`. */
export type Habit = "throws" | "exits" | "waits" | "pauses";

interface Message {
  readonly id: string;
  readonly sentAt: number;
  habit: Habit | undefined;
  visibleAt: number;
  receives: number;
  readonly group: string | undefined;
  row?: RetryRow & { readonly expires_at: string };
}

export interface Options {
  /** The function is the subscriber Mail, behind a consumer that works. */
  readonly isSubscriber?: boolean;
  readonly isFifo?: boolean;
  readonly pollSeconds?: number;
  readonly concurrency?: number;
  /** The function reports nothing. */
  readonly isSilent?: boolean;
  readonly isQuick?: boolean;
  /** What an event with the habit `pauses` asks for. @default 120 */
  readonly requestedSeconds?: number | undefined;
  /** How late SQS's counts are, at each request. */
  readonly lateSeconds?: () => number;
  /** Adds what the model does not have, such as the result of a probe. */
  readonly changeFacts?: (facts: Facts, mode: Mode) => Facts;
}

/** Each history has the same seconds, and formatting them would take a fifth of its time. */
const times = new Map<number, string>();
function iso(second: number): string {
  const time = times.get(second) ?? isoTime(second * 1_000);
  times.set(second, time);
  return time;
}

export function createModel(options: Options = {}) {
  const { pollSeconds = 5, concurrency = 1_000, isSilent = false, isQuick = false } = options;
  const { isSubscriber = false, isFifo = false, requestedSeconds = 120 } = options;
  const messages = new Set<Message>();
  let running: { endsAt: number; batch: Message[]; mode: Mode }[] = [];
  const counts: { waiting: number; in_flight: number }[] = [];
  const ages: { at: number; ageSeconds: number; knownAt: number }[] = [];
  const minutes: ReturnType<typeof buildMinute>[] = [];
  const report = {
    finished: 0,
    late_at: 0,
    given_up: 0,
    gave_up_at: 0,
    backlog_at: 0,
    backlog_sent_at: 0,
  };
  const lastByMinute = new Map<string, number>();
  const alertsOf = createAlerts();
  let memory: Memory = {};
  /** Its messages wait in the queue of failures until the sweeper has imported them. */
  let givenUp: { readonly group: DeadLetterGroup; readonly importedAt: number } | undefined;
  let sent = 0;
  let doneAt = 0;
  /** `oldestAt` is of the messages that do not wait on purpose. */
  const truth = { now: START, finishedAt: 0, oldestAt: Infinity };
  const format = createAlertFormat({ name: "" }, () => truth.now * 1_000);

  function minute() {
    const at = iso(truth.now - (truth.now % 60));
    const last = minutes.at(-1);
    if (last?.at === at) return last;
    const next = buildMinute(truth.now * 1_000);
    minutes.push(next);
    return next;
  }

  function reasonOf({ habit }: Message, mode: Mode): RetryRow["reason"] | undefined {
    if (habit === "throws" || habit === "pauses" || (mode === "load throws" && !habit))
      return isSubscriber ? "handler_failed" : "load_failed";
    if (mode === "throws" || (mode === "recurs" && truth.now % 60 < 20))
      return isSubscriber ? "handler_failed" : "unavailable";
    if (habit === "waits") return "not_yet";
    return mode === "hot row" && truth.now - truth.finishedAt < 4 ? "row_changed" : undefined;
  }

  function end({ batch, mode }: (typeof running)[number]): void {
    const crashes = ({ habit }: Message) =>
      habit === "exits" || (habit === undefined && (mode === "exits" || mode === "loops"));
    if (mode === "cannot start" || batch.some(crashes)) return;
    const { now } = truth;
    let isHeld = false;
    let pausedUntil = 0;
    for (const one of batch) {
      const reason = isHeld ? "behind_a_failure" : reasonOf(one, mode);
      if (reason === undefined) {
        messages.delete(one);
        truth.finishedAt = now;
        if (mode === "gives up") {
          minute().dead_lettered += 1;
          report.given_up += 1;
          report.gave_up_at = now * 1_000;
        } else {
          minute().recorded += 1;
          minute().sent_consumer += 1;
          doneAt = now;
          lastByMinute.set(minute().at, now * 1_000);
        }
        report.finished += 1;
        if (one.receives === 1 && now - one.sentAt > TIMEOUT) {
          if (isFifo && now - one.sentAt > 2 * RETRY) report.late_at = now * 1_000;
          report.backlog_at = now * 1_000;
          report.backlog_sent_at = one.sentAt * 1_000;
        }
        continue;
      }
      isHeld = isFifo;
      const hasFailed = reason !== "not_yet" && reason !== "behind_a_failure";
      if (reason === "unavailable") minute().failed_dynamodb += 1;
      const isPause = hasFailed && one.habit === "pauses";
      const quick = isQuick ? QUICK[one.receives - 1] : undefined;
      if (quick) one.visibleAt = now + quick;
      const isGranted = isPause && now + requestedSeconds > one.visibleAt;
      if (isPause) pausedUntil = Math.max(one.visibleAt, now + requestedSeconds);
      if (isPause || (isFifo && pausedUntil)) one.visibleAt = pausedUntil;
      one.row = {
        id: one.id,
        message_id: one.id,
        event_type: one.habit ?? "order",
        reason,
        error: "Error",
        attempts: one.receives,
        sent_at: iso(one.sentAt),
        first_at: one.row?.first_at ?? iso(now),
        failing_since: hasFailed ? (one.row?.failing_since ?? iso(now)) : undefined,
        last_at: iso(now),
        next_at: iso(one.visibleAt),
        paused_until: isPause ? iso(one.visibleAt) : undefined,
        granted_until: isGranted ? iso(one.visibleAt) : one.row?.granted_until,
        message_group_id: one.group,
        deadline: iso(now + 86_400),
        expires_at: iso(one.visibleAt + 160),
      };
    }
  }

  function readFacts(): Facts {
    const now = truth.now * 1_000;
    const late = counts.at(-1 - (options.lateSeconds?.() ?? 0)) ?? { waiting: 0, in_flight: 0 };
    const isEmpty = late.waiting + late.in_flight === 0;
    const age = ages.findLast(({ knownAt }) => knownAt <= truth.now);
    const expired = iso(truth.now);
    const rows = [...messages].flatMap(({ row }) =>
      row && row.expires_at > expired && !isEmpty && !isSilent ? row : [],
    );
    const queue = buildQueueFacts(
      now,
      {
        ...late,
        rows,
        oldest: !isEmpty && age?.ageSeconds ? age : undefined,
        noneBefore: isEmpty ? undefined : age?.at,
      },
      {
        isFifo,
        report: isSilent ? undefined : { ...report, finished_at: truth.finishedAt * 1_000 },
      },
    );
    if (isSubscriber)
      return buildFacts(now, { consumer: buildQueueFacts(now, {}, { isFifo }), mail: queue });
    return {
      ...buildFacts(now, { consumer: queue }),
      minutes: minutes.slice(-10),
      lastRecorded: minutes.slice(-10).flatMap((one) => {
        const at = lastByMinute.get(one.at);
        return at ? { event_type: "order", at, is_rough: false } : [];
      }),
      newestRows: [{ event_type: "order", recorded_at: iso(doneAt) }],
    };
  }

  function readGivenUp(): Partial<Facts> {
    if (givenUp === undefined) return {};
    const { group, importedAt } = givenUp;
    const [stored, queued] = truth.now < importedAt ? [0, group.count] : [group.count, 0];
    const groups = stored > 0 ? [group] : [];
    return isSubscriber
      ? { groups, undelivered: { stored, queued } }
      : { groups, deadLetters: { count: stored, reasons: [] }, queuedDeadLetters: queued };
  }

  /** A FIFO queue delivers nothing of a group that has a message in flight. */
  function deliverable(): Message[] {
    const all = [...messages];
    const visible = all.filter(({ visibleAt }) => visibleAt <= truth.now);
    if (!isFifo) return visible;
    const busy = new Set(all.filter((one) => one.visibleAt > truth.now).map(({ group }) => group));
    return visible.filter(({ group }) => !busy.has(group));
  }

  function batchesOf(some: readonly Message[]): Message[][] {
    const maxEntries = limits.batchSize;
    if (isFifo)
      return Array.from(Map.groupBy(some, ({ group }) => group).values(), (same) =>
        same.slice(0, maxEntries),
      );
    // Waiting events get batches of their own, so they are also handled while orders crash.
    const isWaiting = ({ habit }: Message) => habit === "waits" || habit === "pauses";
    return [...Map.groupBy(some, isWaiting).values()].flatMap((same) =>
      inBatches(same, { maxEntries }),
    );
  }

  function deliver(mode: Mode): void {
    const { now } = truth;
    for (const batch of batchesOf(deliverable()).slice(0, concurrency - running.length)) {
      for (const one of batch)
        Object.assign(one, { visibleAt: now + RETRY, receives: one.receives + 1 });
      const seconds = mode === "slow" ? TIMEOUT - 1 : mode === "loops" ? TIMEOUT : 1;
      running.push({ endsAt: now + seconds, batch, mode });
    }
  }

  /** On FIFO, the orders share a hundred groups, and an event with a habit has its own. */
  function send(habit?: Habit, name = habit ? `own ${sent}` : String(sent % 100)): void {
    const { now } = truth;
    const group = isFifo ? name : undefined;
    messages.add({ id: String(sent++), sentAt: now, visibleAt: now, receives: 0, habit, group });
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
      // A standard queue leaves a message out of the age from its third receive.
      const sentAt = all.find(({ receives }) => isFifo || receives < 3)?.sentAt ?? now;
      ages.push({ at: sentAt * 1_000, ageSeconds: now - sentAt, knownAt: now + 150 });
    }
    // A wait whose attempts crash is stuck like any other message, once its row has expired.
    const time = iso(now);
    const waits = ({ row }: Message) => row?.reason === "not_yet" && row.expires_at > time;
    truth.oldestAt = all.find((one) => !waits(one))?.sentAt ?? Infinity;
    if (now % pollSeconds !== 0) return undefined;
    const modelled = { ...readFacts(), ...readGivenUp() };
    const facts = options.changeFacts?.(modelled, mode) ?? modelled;
    const { overview, memory: next, timerLimit } = judgeOverview(facts, memory);
    memory = next;
    const progress = isSubscriber
      ? overview.subscribers?.[0]?.progress
      : overview.pipeline.consumer;
    const { state = "unknown", slow } = progress ?? {};
    return {
      state: slow ? "flowing slowly" : state,
      progress,
      causes: overview.causes,
      timerLimit,
      activity: describePipelineActivity(overview, format),
      alerts:
        now % 60 === 0 ? alertsOf(overview, now * 1_000, undefined, findUnreadQueues(facts)) : [],
    };
  }

  /** @returns the different states in this time, in order */
  function run(seconds: number, mode: Mode, everySeconds = Infinity): string[] {
    const states = Array.from({ length: seconds }, (_, second) =>
      step(mode, Number((second + 1) % everySeconds === 0)),
    ).flatMap((seen) => seen?.state ?? []);
    return states.filter((state, index) => state !== states[index - 1]);
  }

  /** The events with this habit succeed at their next attempt, or get the `next` habit. */
  function release(habit: Habit, next?: Habit): void {
    for (const one of messages) if (one.habit === habit) one.habit = next;
  }

  /** The events with this habit become dead letters, or undelivered. @returns what closes them */
  function giveUp(habit: Habit, reason: string, importSeconds: number): () => void {
    const failed = [...messages].filter((one) => one.habit === habit);
    for (const one of failed) messages.delete(one);
    const group: DeadLetterGroup = {
      id: reason,
      reason,
      ...(isSubscriber ? { kind: "undelivered", subscriber: "Mail" } : { kind: "dead_letter" }),
      event_type: habit,
      count: failed.length,
      first_at: iso(truth.now),
      last_at: iso(truth.now),
      latest_message_id: "m",
      ongoing: true,
    };
    givenUp = { group, importedAt: truth.now + importSeconds };
    return () => {
      givenUp = undefined;
    };
  }

  /** @returns when each message without a habit was sent, oldest first */
  const listOrders = (): number[] =>
    [...messages].filter(({ habit }) => habit === undefined).map(({ sentAt }) => sentAt);
  return { step, run, send, release, giveUp, listOrders, truth };
}
