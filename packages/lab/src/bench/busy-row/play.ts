// One run of the model of a busy row (`model.ts`): consumers take batches from a queue until it is
// empty.
import { limits } from "@todoke/core/base/limits";
import type { Random } from "@todoke/core/base/time";
import type { QueueRecord } from "@todoke/core/messages/message";
import { type Message, type Queue, toReceiptHandle } from "../../explore/queue.ts";
import { createSeededRandom } from "../../explore/random.ts";
import { createCounterMessage } from "../measure.ts";
import { ModelledAws } from "./aws.ts";
import { createVirtualClock, type VirtualClock } from "./clock.ts";
import { type Contestant, createHandler, type Handler } from "./consumers.ts";

export interface Traffic {
  readonly consumers: number;
  /** The part of the events that change the busy row. Each other event has its own row. */
  readonly busyShare: number;
  /** The events arrive at random times, at this mean rate. By default all wait in the queue. */
  readonly arrivalsPerSecond?: number;
}

export interface Figures {
  /** From the start until the last notification. */
  readonly eventsPerSecond: number;
  readonly callsPerEvent: number;
  readonly unitsPerEvent: number;
  readonly deliveriesPerEvent: number;
}

/** By event id, the row to which the event adds 1. */
type Sent = ReadonlyMap<string, string>;

/** @throws Error if a total is not exact, or an event is not published */
export async function playTraffic(
  contestant: Contestant,
  traffic: Traffic,
  events: number,
  seed: number,
): Promise<Figures> {
  const random = createSeededRandom(seed);
  const clock = createVirtualClock();
  const aws = new ModelledAws(clock, random);
  const startedAt = clock.now();
  // This uses the first random numbers, so one seed gives each contestant the same events.
  const sent = sendEvents(aws.queue, traffic, events, startedAt, random);
  const pollers = Array.from({ length: traffic.consumers }, () =>
    poll(aws.queue, createHandler(contestant, aws.clients, clock, random), clock, random),
  );
  await clock.run(Promise.all(pollers));
  assertDone(aws, sent);
  const endedAt = aws.publishedAt.values().reduce((a, b) => Math.max(a, b));
  return {
    eventsPerSecond: (1_000 * events) / (endedAt - startedAt),
    callsPerEvent: aws.calls / events,
    unitsPerEvent: aws.transactionUnits / events,
    deliveriesPerEvent:
      aws.queue.messages.reduce((sum, message) => sum + message.receives, 0) / events,
  };
}

function sendEvents(
  queue: Queue,
  { busyShare, arrivalsPerSecond }: Traffic,
  events: number,
  startedAt: number,
  random: Random,
): Sent {
  const sent = new Map<string, string>();
  let arrivesAt = startedAt;
  for (let index = 0; index < events; index++) {
    // Independent arrivals have exponential gaps.
    if (arrivalsPerSecond) arrivesAt -= (1_000 * Math.log(1 - random())) / arrivalsPerSecond;
    const id = `event-${index}`;
    const row = random() < busyShare ? "busy" : `row of ${id}`;
    queue.send({ body: createCounterMessage(id, row).body, events: [] }, Math.round(arrivesAt));
    sent.set(id, row);
  }
  return sent;
}

/** Lambda's poller for one consumer. It takes the visible messages, and does not wait for a full batch. */
async function poll(
  queue: Queue,
  handle: Handler,
  { now, sleep }: VirtualClock,
  random: Random,
): Promise<void> {
  const callSqs = () => sleep(5 + 10 * random());
  for (let remaining = queue.queued(); remaining.length > 0; remaining = queue.queued()) {
    const batch = remaining
      .filter(({ visibleAt }) => visibleAt <= now())
      .slice(0, limits.batchSize);
    if (batch.length === 0) {
      await sleep(
        remaining.reduce((earliest, message) => Math.min(earliest, message.visibleAt), Infinity) -
          now(),
      );
      continue;
    }
    if (batch.some(({ receives }) => receives === limits.maxReceives))
      throw new Error(`In the model, a message has failed ${limits.maxReceives} times`);
    queue.take(batch, now(), limits.visibilitySeconds);
    await callSqs();
    const failed = await handle(batch.map(toRecord));
    for (const message of batch) if (!failed.includes(message.id)) message.state = "deleted";
    await callSqs();
  }
}

const toRecord = (message: Message): QueueRecord => ({
  messageId: message.id,
  receiptHandle: toReceiptHandle(message),
  body: message.body,
  eventSourceARN: "arn:aws:sqs:ap-northeast-1:000000000000:events",
  attributes: {
    ApproximateReceiveCount: String(message.receives),
    SentTimestamp: String(message.sentAt),
  },
  messageAttributes: {},
});

function assertDone({ store, publishedAt }: ModelledAws, sent: Sent): void {
  for (const [row, { length }] of Map.groupBy(sent.values(), (rowId) => rowId)) {
    const total = store.rows("Things").get(row)?.total?.N;
    if (Number(total) !== length)
      throw new Error(`In the model, ${length} events changed "${row}", but its total is ${total}`);
  }
  for (const id of sent.keys())
    if (!publishedAt.has(id)) throw new Error(`In the model, ${id} was not published`);
}
