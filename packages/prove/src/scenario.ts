// The scenario of `npm run prove`: sends the events of plan.ts, acts as an operator, and collects
// the evidence of what the stage did. It judges nothing.
//
// `start` checks that a first event gets through. `run` then causes the faults, waits until the
// queues are empty, sends again, replays and redrives through the API, and waits once more. Last,
// it waits for the due timers.
import { randomBytes } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { errorText } from "@todoke/core/base/errors";
import { FIXED } from "./app/note.ts";
import { keys } from "./app/payload.ts";
import { CONVINCING_COUNT, computeInheritedCount } from "./inherited-count.ts";
import {
  type Component,
  components,
  listEventsWithFault,
  ORDERS_PER_SECOND,
  type PlannedEvent,
  plan,
  planned,
  planShipment,
  type Shipment,
  subscriberOf,
  valid,
} from "./plan.ts";
import { say, sayNowAndThen } from "./progress.ts";
import {
  findDeliveredCopies,
  findInvocations,
  findPlannedDeadLetter,
  type Snapshot,
  takeSnapshot,
  takeStillSnapshot,
  timesHandled,
  timesWritten,
} from "./snapshot.ts";
import type { Answer, Stage } from "./stage.ts";
import { keepsFailing, type TaskFailure } from "./sweeper-tasks.ts";
import type { Waits } from "./waits.ts";

export interface Action {
  readonly component: Component;
  readonly name: "redrive" | "replay" | "resend";
  /** Unique for each action, so that its audit rows can be counted in the activity log. */
  readonly reason: string;
  readonly answer: Answer;
  /** The answer to the same request, with the same `Idempotency-Key`. */
  readonly repeated: Answer;
}

export interface Evidence {
  /** Every snapshot from before the operator acted. `beforeActions` is the last of them. */
  readonly history: readonly Snapshot[];
  readonly beforeActions: Snapshot;
  readonly end: Snapshot;
  /** False if messages or pending rows were left when the time was over. */
  readonly hasSettled: boolean;
  readonly webhook: { readonly signed: Answer; readonly forged: Answer };
  /** The steady orders that were sent. */
  readonly traffic: readonly Shipment[];
  readonly actions: readonly Action[];
  readonly activity: readonly Answer[];
  /** The overview of the component that has the webhook. */
  readonly overview: Answer;
  readonly taskFailures: readonly TaskFailure[];
  readonly hasTtl: boolean;
  readonly areTopicsEncrypted: boolean;
  /** From CloudWatch, with ages in seconds. Undefined without a value, and a text if it could not be read. */
  readonly metrics: Readonly<
    Record<"conflicts" | "plainAge" | "delayedAge" | "delayedCount", number | string | undefined>
  >;
  readonly waits: Waits;
}

/**
 * The attributes of the widest row that `get` accepts. One planned event reads such a row, and its
 * guard then has 299 operators.
 */
const WIDE_ATTRIBUTES = 150;

/**
 * How long orders are sent at most. On AWS, the redelivery of the killed batches takes longer than
 * this, so the orders add no time to the run.
 */
const MOST_STEADY_SECONDS = 180;

/** SQS's maximum. */
const DELAY_SECONDS = 900;

export function createScenario(stage: Stage, waits: Waits, signal: AbortSignal) {
  const { outputs } = stage;
  const history: Snapshot[] = [];
  const traffic: Shipment[] = [];
  const pause = () => wait(waits.pollSeconds * 1_000, undefined, { signal });

  /** Repeats a call, so that a short gap in the network does not end the run. */
  async function callWithRetries<Result>(call: () => Promise<Result>): Promise<Result> {
    for (const end = Date.now() + waits.offlineSeconds * 1_000; ; await pause()) {
      try {
        return await call();
      } catch (error) {
        if (signal.aborted || Date.now() > end) throw error;
        sayNowAndThen(`A call has failed, and is retried: ${errorText(error)}`);
      }
    }
  }

  async function recordSnapshot(): Promise<Snapshot> {
    const snapshot = await callWithRetries(() => takeSnapshot(stage));
    history.push(snapshot);
    return snapshot;
  }

  /** Takes snapshots until `isDone`. @returns false if the time is over first */
  async function pollUntil(
    seconds: number,
    isDone: (snapshot: Snapshot) => boolean | Promise<boolean>,
  ) {
    for (const end = Date.now() + seconds * 1_000; ; await pause()) {
      // The time is checked before the snapshot. So after a laptop's sleep, the stage gets one more
      // snapshot.
      const isLast = Date.now() > end;
      if (await isDone(await recordSnapshot())) return true;
      if (isLast) return false;
    }
  }

  /** Waits until nothing is under way, and either all is as expected or nothing more happens. */
  async function settle(
    seconds: number,
    isExpected: (snapshot: Snapshot) => boolean,
  ): Promise<boolean> {
    const queues = (
      await callWithRetries(() => Promise.all(components.map(stage.queuesOf)))
    ).flat();
    let quietSince: number | undefined;
    return pollUntil(seconds, async (snapshot) => {
      const counts = await callWithRetries(() => Promise.all(queues.map(stage.countMessages)));
      const waiting = counts.reduce((sum, count) => sum + count);
      const pending = [...snapshot.inbox.values()].filter(
        ({ status }) => status === "pending",
      ).length;
      sayNowAndThen(
        `${snapshot.inbox.size} recorded, ${pending} pending, ${waiting} messages in queues`,
      );
      if (waiting + pending !== 0) {
        quietSince = undefined;
        return false;
      }
      // The first quiet poll does not decide, because its snapshot is older than the counts of the
      // queues.
      if (quietSince === undefined) {
        quietSince = Date.now();
        return false;
      }
      return isExpected(snapshot) || Date.now() - quietSince > waits.quietSeconds * 1_000;
    });
  }

  const areHandled = (events: readonly PlannedEvent[]) => (snapshot: Snapshot) =>
    events.every((event) => timesHandled(snapshot, event) > 0);

  /** @returns whether an event has reached the subscriber of each component */
  async function start(): Promise<boolean> {
    say("Sending a first event to each queue");
    // Two messages are left waiting, one of them delayed. `readMetrics` later reads their ages.
    await stage.sendDelayed(outputs.plainQueue, 0);
    await stage.sendDelayed(outputs.delayedQueue, DELAY_SECONDS);
    const attributes = Array.from({ length: WIDE_ATTRIBUTES - 1 }, (_, at) => [`a${at}`, 1]);
    await stage.put(outputs.rows, { pk: keys.wide, ...Object.fromEntries(attributes) });
    await stage.send(plan.first);
    return pollUntil(waits.mostSeconds / 2, (snapshot) => {
      sayNowAndThen("Waiting for Lambda to read the queues");
      return areHandled(plan.first)(snapshot);
    });
  }

  /**
   * Sends orders for at least `steadySeconds`, to test that Lambda does not take steady traffic for
   * a loop (see inherited-count.ts).
   *
   * The sending continues until an inherited count would be beyond Lambda's limit, but at most for
   * `MOST_STEADY_SECONDS`. A slow stage has fewer shared batches, and takes longer.
   */
  async function sendOrders(): Promise<void> {
    const sends: Promise<void>[] = [];
    // No send waits for the one before it: the way to a distant region must not lower the rate.
    const timer = setInterval(() => {
      const next = planShipment(traffic.length + 1);
      traffic.push(next);
      const sending = callWithRetries(() => stage.send([next.order]));
      // Its error is thrown below.
      sending.catch(() => {});
      sends.push(sending);
      if (traffic.length === MOST_STEADY_SECONDS * ORDERS_PER_SECOND) clearInterval(timer);
    }, 1_000 / ORDERS_PER_SECOND);
    await pollUntil(MOST_STEADY_SECONDS, (snapshot) => {
      sayNowAndThen(`${traffic.length} orders sent`);
      const isLongEnough = traffic.length >= waits.steadySeconds * ORDERS_PER_SECOND;
      return isLongEnough && computeInheritedCount(snapshot, traffic) >= CONVINCING_COUNT;
    }).finally(() => clearInterval(timer));
    await Promise.all(sends);
  }

  /** @returns `seconds` is the time limit for later waits. It is short if the stage has not settled. */
  async function causeFaults() {
    // First, while a new account still has a free function for it.
    say("Posting a signed webhook, and one with a wrong signature");
    const signed = await stage.postWebhook(plan.webhook);
    const forged = await stage.postWebhook(plan.forged, randomBytes(24).toString("base64"));
    for (const [fault, events] of Map.groupBy(plan.alone, (event) => event.fault)) {
      say(`Causing the fault ${fault}`);
      await stage.send(events);
      await pollUntil(waits.faultSeconds, ({ struck }) => events.every(({ id }) => struck.has(id)));
    }
    say(`Sending ${plan.together.length} messages with duplicates and errors`);
    await stage.send([...plan.together, ...plan.mismatches]);

    say(
      `Sending orders for at least ${waits.steadySeconds} seconds. A subscriber sends a follow-up for each`,
    );
    await sendOrders();

    say(
      `Waiting for the sweeper. A killed batch is delivered again after ${waits.visibilitySeconds} seconds`,
    );
    // These events are sent when the queues are empty, or when the wait for that is over.
    const lastEvents = [...plan.resent, ...plan.retriedWhenIdle];
    const sent = valid.filter((event) => !lastEvents.includes(event));
    const refused = [
      ...planned.filter(({ refusal }) => refusal),
      ...plan.mismatches,
      ...plan.settingTimers.refused,
      plan.loop.refused,
    ];
    const killed = listEventsWithFault("die-after-commit", "die-after-publish");
    const hasSettled = await settle(
      waits.mostSeconds,
      (snapshot) =>
        sent.every((event) => findDeliveredCopies(snapshot, event).size > 0) &&
        areHandled(sent.filter(({ fault }) => fault !== "subscriber-gives-up"))(snapshot) &&
        areHandled([...plan.sales, ...traffic.flatMap(({ order, label }) => [order, label])])(
          snapshot,
        ) &&
        refused.every((event) => findPlannedDeadLetter(snapshot, event)) &&
        killed.every((event) => findInvocations(snapshot, event).length > 1),
    );
    // If something is stuck, each further wait would take its whole time.
    const seconds = hasSettled ? waits.mostSeconds / 2 : waits.faultSeconds;
    await stage.send(lastEvents);
    await pollUntil(seconds, (snapshot) => {
      sayNowAndThen("Waiting for the last events");
      const isSent = lastEvents.every(({ id }) => snapshot.inbox.get(id)?.status === "sent");
      return isSent && areHandled(lastEvents)(snapshot);
    });
    return { hasSettled, seconds, webhook: { signed, forged } };
  }

  async function actAsOperator(component: Component, before: Snapshot): Promise<Action[]> {
    const filterByComponent = (events: readonly PlannedEvent[]) =>
      events.filter((event) => event.component === component);
    const listIds = (events: readonly PlannedEvent[]) =>
      filterByComponent(events).map(({ id }) => id);
    const post = async (name: Action["name"], path: string, body: object): Promise<Action> => {
      const action = { ...body, reason: `proof-${component}-${name}` };
      const answer = await stage.api(component, path, action);
      const repeated = await stage.api(component, path, action);
      return { component, name, reason: action.reason, answer, repeated };
    };
    const [resent] = listIds(plan.resent);
    const resend = await post("resend", `/events/${resent}/republish`, { force: true });
    // The subscriber has handled the first event, so the replay must not apply that again.
    const replay = await post("replay", "/jobs", {
      action: "subscriber.replay",
      subscriber: subscriberOf[component],
      events: {
        event_ids: listIds([...listEventsWithFault("subscriber-gives-up"), ...plan.first]),
      },
    });
    const message_ids = filterByComponent([
      ...listEventsWithFault("give-up"),
      plan.loop.refused,
    ]).flatMap((event) => findPlannedDeadLetter(before, event)?.message_id ?? []);
    if (message_ids.length === 0) return [resend, replay];
    const redrive = { action: "dead_letters.redrive", letters: { message_ids } };
    return [resend, replay, await post("redrive", "/jobs", redrive)];
  }

  async function readMetrics(): Promise<Evidence["metrics"]> {
    // A user who may deploy need not be allowed to read metrics. The other results still count.
    const read = (...metric: Parameters<Stage["readMetric"]>) =>
      stage.readMetric(...metric).catch(errorText);
    const readQueueMetric = (url: string, name: string) =>
      read("AWS/SQS", name, "QueueName", url.replace(/.*\//, ""));
    return {
      conflicts: await read("AWS/DynamoDB", "TransactionConflict", "TableName", outputs.rows),
      plainAge: await readQueueMetric(outputs.plainQueue, "ApproximateAgeOfOldestMessage"),
      delayedAge: await readQueueMetric(outputs.delayedQueue, "ApproximateAgeOfOldestMessage"),
      delayedCount: await readQueueMetric(
        outputs.delayedQueue,
        "ApproximateNumberOfMessagesDelayed",
      ),
    };
  }

  /** One throttled run is no fault. So this waits until a task has either recovered or kept failing. */
  async function watchTasks(): Promise<TaskFailure[]> {
    let failures: TaskFailure[] = [];
    await pollUntil(waits.taskFailingSeconds + waits.faultSeconds, async () => {
      const read = () => Promise.all(components.map(stage.readTaskFailures));
      failures = (await callWithRetries(read)).flat();
      const isDecided = failures.every((failure) => keepsFailing(failure, waits));
      if (!isDecided) sayNowAndThen("A task of the sweeper has failed. Waiting for its next run");
      return isDecided;
    });
    return failures;
  }

  /**
   * The sweeper can hold timers back while the consumer fails or has a backlog, and the proof causes
   * both. So this wait comes last, when the queues are empty. Usually the timers have run by then.
   */
  async function waitForTimers(seconds: number): Promise<void> {
    await pollUntil(seconds, (snapshot) => {
      const areDone = plan.timers.near.every(
        (event) => timesWritten(snapshot, event) > 0 && !snapshot.timers.has(event.id),
      );
      if (!areDone) sayNowAndThen("Waiting for the due timers");
      return areDone;
    });
  }

  async function run(): Promise<Evidence> {
    const { hasSettled, seconds, webhook } = await causeFaults();
    const beforeActions = await recordSnapshot();
    const earlier = [...history];

    say("Sending again, replaying and redriving through the API");
    await callWithRetries(() => stage.put(outputs.notes, { pk: FIXED, kind: "fixed" }));
    const actions = await Promise.all(components.map((name) => actAsOperator(name, beforeActions)));
    const hasSettledAgain = await settle(
      seconds,
      (snapshot) =>
        areHandled(listEventsWithFault("give-up", "subscriber-gives-up"))(snapshot) &&
        findPlannedDeadLetter(snapshot, plan.redrivenLoop.refused) !== undefined &&
        plan.resent.every((event) => findDeliveredCopies(snapshot, event).size > 1),
    );
    await waitForTimers(hasSettled && hasSettledAgain ? waits.timerSeconds : waits.faultSeconds);

    say("Counting the rows");
    const ttls = await callWithRetries(() =>
      Promise.all(components.map((name) => stage.hasTtl(outputs[name].inbox))),
    );
    const evidence = {
      history: earlier,
      beforeActions,
      end: await takeStillSnapshot(recordSnapshot),
      hasSettled: hasSettled && hasSettledAgain,
      webhook,
      traffic,
      actions: actions.flat(),
      activity: await Promise.all(components.map((name) => stage.api(name, "/activity"))),
      overview: await stage.api(plan.forged.component, "/overview"),
      taskFailures: await watchTasks(),
      hasTtl: ttls.every(Boolean),
      areTopicsEncrypted: components.every((name) => outputs[name].isTopicEncrypted),
      metrics: await readMetrics(),
      waits,
    };
    // After a Ctrl-C, the last reads have failed without an error.
    signal.throwIfAborted();
    return evidence;
  }

  return { start, run };
}
