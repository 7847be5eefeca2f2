// The real `findMissedNotifications` and `judgeOverview` in random histories. TODOKE_TEST_SEED and TODOKE_TEST_RUNS try more.
import { SNSClient } from "@aws-sdk/client-sns";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { closed, type DeadLetterRow } from "@todoke/core/dead-letters/row";
import { storeFailures } from "@todoke/core/dead-letters/store";
import { type Decide, updateDeadLetters } from "@todoke/core/dead-letters/table";
import { localTableNames } from "@todoke/core/dynamodb/tables";
import type { Facts } from "@todoke/operations/health/facts";
import { judgeOverview } from "@todoke/operations/health/rules/judge";
import type { Memory } from "@todoke/operations/health/rules/parts";
import { findMissedNotifications } from "@todoke/operations/missed/check";
import type { Run } from "@todoke/operations/missed/report";
import { buildFacts, buildQueueFacts, buildSweepRun } from "@todoke/testing/facts";
import { buildSentRow, buildUndelivered } from "@todoke/testing/fill";
import { expect, onTestFinished, test } from "vitest";
import { createSeededRandom } from "../../lab/src/explore/random.ts";
import { ARN, createAws } from "./missed-aws.ts";
import { createOracle } from "./missed-oracle.ts";
import { createRerun } from "./missed-rerun.ts";
import { type Event, MINUTE, MODES, STEP, Subscriber } from "./missed-subscriber.ts";

const START = 1_800_000_000_000;
const FAULTS = ["crash before a call", "crash after a call", "failed call", "time-out"] as const;

/** @returns what the check has done wrong */
async function runHistory(seed: number, saw: (feature: string) => void): Promise<string[]> {
  const random = createSeededRandom(seed);
  // The sweeper has its own, so that a change of its calls leaves the traffic and the deploys alone.
  const sweeperRandom = createSeededRandom(seed + 1_000_000);
  const pick = <T>(all: readonly T[]) => all[Math.floor(random() * all.length)];
  /** True about once in so many minutes. */
  const every = (minutes: number) => random() < STEP / (minutes * MINUTE);
  let now = START;
  let memory: Memory = {};
  let [sweeperDownUntil, importDownUntil] = [0, 0];
  const clock = () => now;
  const wrong: string[] = [];
  const types = ["a", "b", "c"];
  let checkedTypes = types.length;
  const newTypes = new Map<string, number>();
  const events = new Map<string | undefined, Event>();
  const pending = new Map<Event, number>();
  /** Each job that runs notifications again, with the time of its next try. */
  const jobs = new Map<() => Promise<boolean>, number>();
  /** A row that was closed before a reopening says nothing about the new run. */
  const earlierRows = new Set<DeadLetterRow>();

  const put = (table: string, item: Record<string, unknown>): void => void aws.put(table, item);
  const some = ["a", "b"];
  const setups = [[some], [["c"]], [some, some], [["c"], ["c"]], [undefined, some], []];
  // Tags are cached by the name of the queue, so each history has other names.
  const subscribers = setups.map(
    ([on, filter], index) =>
      new Subscriber(`S${seed}-${index}`, on, filter, { clock, random, saw, put }),
  );
  for (const [index, one] of subscribers.entries()) one.isFifo = (seed + index) % 3 === 0;
  const oracles = new Map(subscribers.map((one) => [one, createOracle(one, newTypes)]));
  const countUndelivered = () => subscribers.flatMap(({ givenUp }) => givenUp).length;
  const aws = createAws({ subscribers, countUndelivered, onRow });
  const rowsOf = ({ name }: Subscriber) =>
    [...aws.rows.values()].filter(({ subscriber }) => subscriber === name);
  /** Its rows that are open or discarded. */
  const isKnown = (rows: readonly DeadLetterRow[], { id }: Event) =>
    rows.some((row) => row.event_id === id && row.status !== "resolved" && !earlierRows.has(row));
  const complain = ({ name }: Subscriber, { id }: Event, text: string) =>
    wrong.push(`Minute ${(now - START) / MINUTE}, ${name}: ${id} ${text}`);

  function onRow(row: DeadLetterRow, before: DeadLetterRow | undefined): void {
    if (row.reason !== "missed" || row.status !== "open") return;
    const one = subscribers.find(({ name }) => name === row.subscriber);
    const event = events.get(row.event_id);
    if (!one || !event) throw new Error(`${row.message_id} is of no subscriber or event`);
    const objection = oracles.get(one)?.objection(event, before !== undefined, now);
    if (objection) complain(one, event, objection);
    if (pending.has(event)) complain(one, event, "is pending");
    if (isKnown(rowsOf(one), event)) complain(one, event, "is reported twice");
    saw(`reported: ${row.error_facts?.case ?? "plain"}`);
    if (row.error_facts?.case !== "rerun_missed") return;
    saw(`rerun: ${one.rerunMessages.get(event)}`);
    const age = (one.reopenedAt.get(event) ?? 0) - event.at;
    if (age < 20 * MINUTE) saw("rerun: before the first check");
    if (age > 24 * 60 * MINUTE) saw("rerun: days later");
    for (const { event_id, history } of rowsOf(one))
      if (event_id === event.id) saw(`rerun: earlier row ${history.at(-1)?.action}`);
  }

  function createRun(fault?: (typeof FAULTS)[number]): Run {
    let callsLeft = fault ? Math.floor(sweeperRandom() ** 2 * 100) + 1 : Infinity;
    async function send(command: { input: never }) {
      const { name } = command.constructor;
      // No call that sends a message has an answer.
      const answer = aws.answers[name] ?? (() => wrong.push(`It has called ${name}`));
      callsLeft -= 1;
      if (fault && callsLeft === 0) saw(fault);
      if (fault === "crash after a call" && callsLeft === 0) answer(command.input);
      const fails = fault === "failed call" ? callsLeft === 0 : callsLeft <= 0;
      if (fails && fault !== "time-out") throw new Error(fault);
      while (sweeperRandom() < 0.5) await undefined;
      return answer(command.input);
    }
    // The check uses nothing else of a context.
    return {
      dynamodb: { send },
      sqs: { send },
      sns: Object.assign(Object.create(SNSClient.prototype), { send }),
      tables: localTableNames,
      topicArn: `${ARN}topic`,
      queues: { events: "http://sqs.example/events", undelivered: "undelivered" },
      clock,
      random: sweeperRandom,
      sleep: async () => {},
      startedAt: now,
      timeLeft: () => (fault === "time-out" && callsLeft <= 0 ? 7_000 : 50_000),
    } as unknown as Run;
  }

  async function sweep(fault?: (typeof FAULTS)[number]): Promise<void> {
    const subscriptions = subscribers.map(({ name, types }) => ({
      name,
      types,
      inbox: name,
      queueArn: ARN + name,
      protocol: "sqs",
      isConfirmed: true,
      undelivered: 0,
      groups: [],
    }));
    const facts: Facts = {
      ...buildFacts(now),
      queues: [buildQueueFacts(now), ...subscribers.map((one) => one.read())],
      topic: { subscriptions, inboxes: subscribers.map(({ name }) => name) },
      sweeper: { flag: undefined, runs: [buildSweepRun(now - MINUTE)], intervalSeconds: 60 },
      minutes: [],
      countedUntil: [...events.values()].at(-1)?.at,
    };
    const { overview, memory: next } = judgeOverview(facts, memory);
    memory = next;
    await findMissedNotifications({ overview, facts }, createRun(fault)).catch((error) => {
      if (!fault || !String(error).includes(fault)) throw error;
    });
    if (!fault) for (const oracle of oracles.values()) oracle.noteSweep(now);
  }

  async function importGivenUp(): Promise<void> {
    for (const { name: subscriber, givenUp } of subscribers)
      for (const { id: eventId, type: eventType } of givenUp.splice(0)) {
        const id = `failed-${aws.rows.size}`;
        const failure = { ...buildUndelivered(eventId), id, subscriber, eventType, at: now };
        await storeFailures([failure], () => 50_000, createRun());
      }
  }

  const rowOf = ({ id, type, at }: Event) => ({ ...buildSentRow(id, "C-1", at), event_type: type });

  function record(type = "a", pendingFor = 0): void {
    const event = { id: `${type}-${(now - START) / MINUTE}-${events.size}`, type, at: now };
    events.set(event.id, event);
    pending.set(event, now + pendingFor);
    put("ProcessedEvents", { ...rowOf(event), status: "pending", sent_at: undefined });
    if (pendingFor > 25 * MINUTE) saw("pending");
  }

  function addType(): void {
    const type = `new${types.length}`;
    types.push(type);
    newTypes.set(type, now);
    record(type);
  }

  function deploy(one: Subscriber): void {
    const type = (random() < 0.4 ? types.at(-1) : pick(types)) ?? "";
    const remove = (all?: string[]) => all?.filter((other) => other !== type);
    const add = (all?: string[]) => remove(all)?.concat(type);
    if (!one.types && (!one.on || random() < 0.1)) {
      // Not covered: a type whose first events are not checked yet when the one function loses it.
      if (!one.on && types.length > checkedTypes) return;
      saw(one.on ? "one function for all types" : "a handler for each type");
      one.deploy(one.on ? undefined : [...types], undefined);
    } else if (!one.wants(type)) {
      if (oracles.get(one)?.handlers.has(type)) saw("return");
      else if ([...one.handled].some((event) => event.type === type)) saw("return after 7 days");
      else saw(newTypes.has(type) ? "handler for a new type" : "handler for an old type");
      one.deploy(add(one.on), add(one.types));
    } else if (one.types?.length !== 1) {
      const from = pick(["on", "types", "both"]);
      const on = from === "types" ? one.on : remove(one.on);
      one.deploy(on, from === "on" ? one.types : remove(one.types));
      if (!one.wants(type)) saw(`removal from ${from}`);
    }
  }

  /** So a discarded notification can get a receipt. */
  function replayDiscarded(one: Subscriber): void {
    const rows = rowsOf(one).filter((row) => row.status === "discarded" && !earlierRows.has(row));
    const event = events.get(pick(rows)?.event_id);
    if (event) one.enqueue(event, false);
  }

  function startRerun(one: Subscriber): void {
    const handled = [...one.handled];
    const withRow = new Set(rowsOf(one).map(({ event_id }) => event_id));
    const chosen = [
      // The check is about to reach these two: a new event, and one that was sent again.
      handled.findLast(({ at }) => now - at > 15 * MINUTE),
      handled.findLast(({ id }) => withRow.has(id)),
      pick(handled),
      pick(handled.filter(({ id }) => withRow.has(id))),
      pick(handled.filter((event) => withRow.has(event.id) && one.reopenedAt.has(event))),
    ].filter((event) => event !== undefined);
    function onReopened({ id }: Event): void {
      for (const row of rowsOf(one))
        if (row.event_id === id && row.status !== "open") earlierRows.add(row);
    }
    jobs.set(createRerun(one, [...new Set(chosen)], onReopened, { clock, random, saw, put }), now);
  }

  async function runJobs(): Promise<void> {
    for (const [tryJob, at] of jobs) {
      if (at > now) continue;
      // Some jobs never continue after a crash.
      if ((await tryJob()) || random() < 0.3) jobs.delete(tryJob);
      else jobs.set(tryJob, now + random() * 60 * MINUTE);
    }
  }

  async function close(one: Subscriber, action: "sent" | "discarded" | "handled"): Promise<void> {
    const isHandled = ({ event_id }: DeadLetterRow) => {
      const event = events.get(event_id);
      return event !== undefined && one.handled.has(event);
    };
    const rows = rowsOf(one).filter(
      (row) => row.status === "open" && (action !== "handled" || isHandled(row)),
    );
    if (rows.length === 0) return;
    saw(action);
    if (action === "sent") {
      one.resentAt = now;
      for (const event of rows.flatMap((row) => events.get(row.event_id) ?? []))
        one.enqueue(event, true);
    }
    const decide: Decide = (row) => row && { after: closed(row, { at: isoTime(now), action }) };
    const ids = rows.map(({ message_id }) => message_id);
    await updateDeadLetters(ids, decide, () => 50_000, createRun());
  }

  async function disturb(minutesPerEvent: number): Promise<void> {
    if (every(minutesPerEvent)) record(pick(types), random() < 0.03 ? random() * 45 * MINUTE : 0);
    if (every(100)) for (let count = 0; count < 25; count++) record(pick(types));
    if (every(80)) addType();
    if (every(150)) sweeperDownUntil = now + random() * 40 * MINUTE;
    if (every(60)) importDownUntil = now + random() * 40 * MINUTE;
    await runJobs();
    for (const one of subscribers) {
      if (every(30)) replayDiscarded(one);
      if (every(30)) startRerun(one);
      if (every(10)) await close(one, "handled");
      if (every(25)) deploy(one);
      if (every(20)) one.mode = pick(MODES) ?? one.mode;
      if (every(20)) one.hasCloudWatch = random() < 0.8;
      if (every(30)) await close(one, random() < 0.75 ? "sent" : "discarded");
      if (every(60) && one.queue.size > 0) one.purge();
      if (every(150)) one.leaksUntil = now + random() * 40 * MINUTE;
    }
  }

  /** @param minutesPerEvent without it, nothing new happens, and nothing goes wrong */
  async function pass(minutes: number, minutesPerEvent?: number): Promise<void> {
    const isRough = minutesPerEvent !== undefined;
    for (const end = now + minutes * MINUTE; now < end; now += STEP) {
      if (isRough) await disturb(minutesPerEvent);
      for (const oracle of oracles.values()) oracle.noteDeploy(types, now);
      for (const [event, sendAt] of pending) {
        if (sendAt > now) continue;
        pending.delete(event);
        put("ProcessedEvents", { ...rowOf(event), sent_at: isoTime(now) });
        for (const one of subscribers) one.publish(event, isRough);
      }
      // The waits overlap, so a FIFO queue is never empty.
      if (now % (2 * MINUTE) === 0 && seed % 4 !== 0)
        for (const one of subscribers) if (one.isFifo) one.addWaitingGroup();
      for (const one of subscribers) one.step();
      if (now % MINUTE !== 0 || now < sweeperDownUntil) continue;
      if (now >= importDownUntil) await importGivenUp();
      else if (countUndelivered() > 0) saw("late import");
      const length = isRough && random() < 0.1 ? 2 : 1;
      if (length === 2) saw("two runs at once");
      const fault = () => (isRough && random() < 0.2 ? pick(FAULTS) : undefined);
      await Promise.all(Array.from({ length }, () => sweep(fault())));
    }
  }

  async function settle(): Promise<void> {
    for (const one of subscribers) {
      one.mode = "running";
      one.leaksUntil = 0;
      // Only its age can clear a queue that is never empty.
      one.hasCloudWatch ||= one.isFifo;
    }
    sweeperDownUntil = 0;
    await pass(16);
    // First each subscriber reports its handlers. Then each removed handler skips an event.
    for (const minutes of [17, 40]) {
      for (const type of types) record(type);
      await pass(minutes);
    }
    checkedTypes = types.length;
    if (aws.hasOpsRow("reopened")) wrong.push("A list of reopened notifications is not deleted");
    for (const [one, oracle] of oracles) {
      const rows = rowsOf(one);
      for (const event of events.values()) {
        const isOwed = oracle.isCovered(event) || rows.some((row) => row.event_id === event.id);
        if (isOwed && !one.handled.has(event) && !isKnown(rows, event))
          complain(one, event, "is lost, and not reported");
      }
    }
  }

  for (const type of types) record(type);
  await pass(62);
  for (const days of [0, seed % 2 === 0 ? 6 : 8]) {
    now += days * 24 * 60 * MINUTE;
    if (days > 7) for (const oracle of oracles.values()) oracle.forgetRemoved();
    for (let turn = 0; turn < 5; turn++) await pass(30, pick([1, 2, 60]));
    await settle();
  }
  return wrong;
}

const { TODOKE_TEST_SEED = 1, TODOKE_TEST_RUNS = 10 } = process.env;

test("the check reports each covered loss once, reports nothing else, and sends nothing", async () => {
  // The queries of 16 shards would take most of the time. With one, pages also fill up sooner.
  const { shardCount } = limits;
  Object.assign(limits, { shardCount: 1 });
  onTestFinished(() => void Object.assign(limits, { shardCount }));
  const seen = new Set<string>();
  for (let run = 0; run < Number(TODOKE_TEST_RUNS); run++) {
    const seed = Number(TODOKE_TEST_SEED) + run;
    const wrong = await runHistory(seed, (feature) => seen.add(feature));
    expect.soft(wrong.slice(0, 5), `seed ${seed}`).toEqual([]);
  }
  const features = [
    ...["handler for a new type", "handler for an old type", "return", "return after 7 days"],
    ...["removal from on", "removal from types", "removal from both", "old code", "old filter"],
    ...["one function for all types", "a handler for each type"],
    ...["purge", "backlog while slow", "backlog while paused", "retry without age or row"],
    ...["cannot start", "pending", "late import", "late counts", "no age", "sent", "discarded"],
    ...["held back", "overlapping waits", "spread loss", "two runs at once", ...FAULTS],
    ...["plain", "handler_late", "handler_back", "missed_again"].map((one) => `reported: ${one}`),
    ...[
      ...["never sent", "purged", "long in the queue", "repeated write"],
      ...["before the first check", "days later"],
      ...["earlier row sent", "earlier row discarded", "earlier row handled"],
    ].map((one) => `rerun: ${one}`),
  ];
  expect(features.filter((one) => !seen.has(one))).toEqual([]);
}, 1_800_000);
