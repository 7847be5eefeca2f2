import { setTimeout as sleep } from "node:timers/promises";
import { SendMessageBatchCommand } from "@aws-sdk/client-sqs";
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import type { Random } from "@todoke/core/base/time";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { DEFAULT_RETRY_POLICY, formatRetryPolicy } from "@todoke/core/retrying/policy";
import { deleteExpired } from "@todoke/local/engines/tables";
import { createFaults, type Rule } from "@todoke/local/faults/faults";
import { startEventSource } from "@todoke/local/lambda/event-source";
import { createPool, createWorker, type Pool, type Worker } from "@todoke/local/lambda/lambda";
import { type Bundles, bundleProcesses } from "./bundles.ts";
import { parseWholeNumber, readFlags, runInNewFolder } from "./cli.ts";
import type { Payload } from "./domain.ts";
import { createSeededRandom, hashToSeed } from "./explore/random.ts";
import { describeViolation, toViolations, type Violation } from "./guarantees.ts";
import { type Services, startServices } from "./services.ts";

const usage = `Sends events to a standard and a FIFO queue while calls fail, services are down, processes are
killed and inbox rows expire. Then it ends the faults, waits for the queues, and counts.

  npm run lab -- soak --minutes 2

  --minutes N     the duration (default 1)
  --seed N        the seed for events and faults (default: from the clock)
  --help          print this text

Exit status: 0 every guarantee held, 1 one was broken, 130 after Ctrl-C.
`;

export async function runSoakCommand(args: readonly string[]): Promise<number> {
  const flags = readFlags("lab -- soak", usage, args, {
    minutes: { type: "string", default: "1" },
    seed: { type: "string" },
  });
  const seconds = Math.round(
    60 * (Number(flags.minutes) || parseWholeNumber("--minutes", flags.minutes)),
  );
  const seed = parseWholeNumber("--seed", flags.seed ?? String(Date.now() % 1_000_000));
  process.stdout.write(`Seed ${seed}\n`);
  return runInNewFolder(undefined, async (folder) => {
    const bundles = await bundleProcesses(["todoke-soak", "sweeper"], folder);
    const broken = await Promise.all(
      [false, true].map((fifo) =>
        runSoak(fifo, seconds, createSeededRandom(hashToSeed(`${seed} ${fifo}`)), bundles),
      ),
    );
    return broken.flat().length > 0 ? 1 : 0;
  });
}

/** Faults apply only to Todoke's processes, not to the lab's own calls. */
const isWorker = (caller: string): boolean => /^(consumer|sweeper)/.test(caller);
const KILLS_PER_CALL = 0.007;
/** Enough to keep the workers busy; more would only take longer to drain. */
const MAX_WAITING = 100;
/**
 * The sweeper's clock is ahead, so that it competes with the consumers for new rows. On FIFO it
 * keeps five seconds of the grace period: it reads the shards one after another, and could
 * otherwise miss an earlier event of a group that is being recorded.
 */
const computeSweeperAheadMilliseconds = (fifo: boolean) =>
  fifo ? (limits.sweepGraceSeconds - 5) * 1_000 : 90_000;
const RECOVERY_ROUNDS = 20;
/**
 * The consumer changes the visibility of failed messages, and those calls meet faults too. The event
 * source then shortens each pause to a second: longer ones would leave the workers idle.
 */
const RETRIES = { ...DEFAULT_RETRY_POLICY, isQuick: true, pauseSeconds: 1 };

/** Runs one system with faults, lets it recover, and checks the guarantees. */
async function runSoak(
  fifo: boolean,
  seconds: number,
  random: Random,
  bundles: Bundles,
): Promise<readonly Violation[]> {
  await using services = await startServices(fifo);
  const { gateway, messaging, clients } = services;
  const processes = new Map<string, Worker>();
  let aheadMilliseconds = computeSweeperAheadMilliseconds(fifo);
  const createWorkerPool = (kind: "consumer" | "sweeper", size: number): Pool => {
    let count = 0;
    const create = () => {
      count += 1;
      const name = `${kind}-${count}`;
      const worker = createWorker({
        name,
        bundle: bundles.get(kind === "consumer" ? "todoke-soak" : kind) ?? "",
        environment: {
          ...services.environmentFor(name),
          TODOKE_RETRIES: formatRetryPolicy(RETRIES),
        },
        timeoutMilliseconds: kind === "consumer" ? 30_000 : 50_000,
        aheadMilliseconds: () => (kind === "sweeper" ? aheadMilliseconds : 0),
      });
      processes.set(name, worker);
      return worker;
    };
    return createPool({ size, create });
  };
  const consumers = createWorkerPool("consumer", 3);
  const sweepers = createWorkerPool("sweeper", 1);
  const source = startEventSource({
    sqs: clients.sqs,
    queueUrl: messaging.events.url,
    queueArn: messaging.events.arn,
    batchSize: 10,
    batchWindowSeconds: 0,
    redeliverySeconds: RETRIES.pauseSeconds,
    pool: consumers,
    onProblem: () => {},
  });
  const countWaiting = () => {
    const { ready, delayed, inflight } = messaging.inspect(messaging.events);
    return ready + delayed + inflight;
  };

  const faults = createFaults({ random });
  for (const rule of createFaultRules(random)) faults.add({ ...rule, caller: isWorker });
  gateway.onCall(faults.listener);
  let killed = 0;
  const endKills = gateway.onCall(({ caller }) => {
    if (!isWorker(caller) || random() > KILLS_PER_CALL) return { kind: "pass" };
    killed += 1;
    processes.get(caller)?.kill();
    return { kind: "dropConnection" };
  });
  const end = performance.now() + seconds * 1_000;
  const isOver = () => performance.now() > end;
  const repeatEvery = async (milliseconds: number, act: () => Promise<unknown>) => {
    while (!isOver()) {
      await act();
      await sleep(milliseconds * (0.5 + random()));
    }
  };
  const producer = createProducer(services, fifo, random);
  await Promise.all([
    repeatEvery(50, async () => (countWaiting() < MAX_WAITING ? producer.send() : undefined)),
    repeatEvery(2_000, () => sweepers.invoke({})),
    // Inbox rows expire. After that, only the receipts can identify the events that the producer
    // sends again.
    repeatEvery(2_000, () =>
      deleteExpired(
        clients.dynamodb,
        { ProcessedEvents: ownTables.ProcessedEvents },
        Math.floor(Date.now() / 1_000) + daysToSeconds(31),
      ),
    ),
    repeatEvery(6_000, async () => {
      const service = random() < 0.5 ? "sns" : "dynamodb";
      const outage = faults.add({ service, caller: isWorker, fault: { kind: "refuse" } });
      await sleep(200 + random() * 1_300);
      outage.remove();
    }),
  ]);

  // End the faults, and let the consumers and the sweeper finish.
  faults.clear();
  endKills();
  for (let round = 0; round < RECOVERY_ROUNDS; round++) {
    const deadline = performance.now() + 60_000;
    while (countWaiting() + source.underWay > 0 && performance.now() < deadline) await sleep(50);
    aheadMilliseconds += 15 * 60_000;
    await sweepers.invoke({});
    if (countWaiting() === 0 && (await countPending(services)) === 0) break;
  }
  const broken = await producer.judge(countWaiting());
  const { published } = services;
  const name = fifo ? "fifo" : "standard";
  process.stdout.write(
    `${name}: ${producer.summary()}; ${published.length} notifications; ${killed} processes killed. ${broken.map(describeViolation).join("; ") || "Every guarantee held"}\n`,
  );
  await source.stop();
  await sweepers.stop();
  return broken;
}

function createFaultRules(random: Random): readonly Rule[] {
  const isChosen = () => random() < 0.3;
  return [
    { probability: 0.004, fault: { kind: "refuse" } },
    { probability: 0.004, fault: { kind: "unavailable" } },
    { probability: 0.008, fault: { kind: "drop-response" } },
    { probability: 0.004, fault: { kind: "throttle" } },
    { probability: 0.03, fault: { kind: "transaction-conflict", items: isChosen } },
    { probability: 0.05, fault: { kind: "fail-entries", entries: isChosen } },
    { probability: 0.03, fault: { kind: "fail-statements", statements: isChosen } },
  ];
}

const countPending = async (services: Services): Promise<number> =>
  (await services.scan("ProcessedEvents")).filter(({ status }) => status?.S === "pending").length;

/** Sends new events, duplicates and invalid messages, and compares the results with what it sent. */
function createProducer(services: Services, fifo: boolean, random: Random) {
  const { clients, messaging, published } = services;
  const sent: { readonly payload: Payload; readonly group: string }[] = [];
  let [messages, invalid] = [0, 0];
  const createPayload = (): Payload => {
    const id = `e${sent.length + 1}`;
    const counter = `counter-${Math.floor(random() * 4)}`;
    const draw = random();
    if (draw < 0.4)
      return { type: "counter.raised", id, counter, by: 1 + Math.floor(random() * 9) };
    if (draw < 0.6) return { type: "document.added", id };
    return draw < 0.8 ? { type: "thing.created", id, counter } : { type: "thing.created", id };
  };
  return {
    async send(): Promise<void> {
      const fresh = Array.from({ length: 7 }, () => {
        const event = { payload: createPayload(), group: `g${Math.floor(random() * 8)}` };
        sent.push(event);
        return event;
      });
      // Up to two duplicates: one of this batch, and one of any earlier event.
      const duplicates = [fresh, sent].flatMap(
        (events) => events[Math.floor(random() * events.length * 2)] ?? [],
      );
      const bodies = [...fresh, ...duplicates].map(({ payload, group }) => {
        return { body: JSON.stringify(payload), group };
      });
      if (random() < 0.1) {
        invalid += 1;
        bodies.push({ body: `not JSON: ${invalid}`, group: "g0" });
      }
      const Entries = bodies.map(({ body, group }, index) => ({
        Id: String(index),
        MessageBody: body,
        ...(fifo ? { MessageGroupId: group, MessageDeduplicationId: `${messages + index}` } : {}),
      }));
      messages += Entries.length;
      await clients.sqs.send(
        new SendMessageBatchCommand({ QueueUrl: messaging.events.url, Entries }),
      );
    },
    summary: () => `${sent.length} events in ${messages} messages`,
    async judge(messagesLeft: number): Promise<readonly Violation[]> {
      const things = new Map(
        (await services.scan("Things")).map(({ id, total }) => [id?.S, Number(total?.N ?? 0)]),
      );
      const totals = new Map<string, number>();
      for (const { payload } of sent) {
        const counter = "counter" in payload ? payload.counter : undefined;
        const by = payload.type === "counter.raised" ? Number(payload.by) : 1;
        if (counter) totals.set(counter, (totals.get(counter) ?? 0) + by);
      }
      const firstPublishPositions = new Map(
        [...new Set(published)].map((eventId, place) => [eventId, place]),
      );
      const idOf = ({ payload }: (typeof sent)[number]) => String(payload.id);
      const groups = fifo ? [...Map.groupBy(sent, ({ group }) => group).values()] : [];
      const overtaken = groups.flatMap((group) =>
        group.filter((event, index) => {
          const before = group[index - 1];
          return (
            before &&
            (firstPublishPositions.get(idOf(event)) ?? 0) <
              (firstPublishPositions.get(idOf(before)) ?? 0)
          );
        }),
      );
      const deadLetters = await services.deadLetterRows();
      const notJson = deadLetters.filter(({ reason }) => reason?.S === "not_json").length;
      const created = sent.filter(({ payload }) => payload.type === "thing.created");
      const missingRows = created.filter((event) => !things.has(idOf(event)));
      const unpublished = sent.filter((event) => !firstPublishPositions.has(idOf(event)));
      const wrongTotals = [...totals].filter(([id, total]) => things.get(id) !== total);
      const validRefused = deadLetters.length - notJson;
      return toViolations([
        ["isolation", messagesLeft, "messages are still in the queue"],
        [
          "isolation",
          overtaken.length,
          "events were published before an earlier one of their group",
        ],
        ["no loss", unpublished.length, "events were never published"],
        ["no loss", await countPending(services), "events are still pending"],
        ["no loss", invalid - notJson, "invalid messages have no dead letter"],
        ["atomic", missingRows.length, "rows were never created"],
        ["one effect", wrongTotals.length, "counters are wrong"],
        ["one effect", notJson - invalid, "dead letters are stored twice"],
        ["outages are not the event's fault", validRefused, "valid events are dead letters"],
      ]);
    },
  };
}
