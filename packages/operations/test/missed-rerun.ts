// A job that runs notifications again, with the real `reopenReceipts`. The subscribers' model in the package
// postgres tests the condition of its write. Here no handler calls `once` or `remember`.
import {
  ConditionalCheckFailedException,
  type PutItemCommand,
  type UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { toPlain } from "@todoke/core/dynamodb/attribute-value";
import { localTableNames } from "@todoke/core/dynamodb/tables";
import { reopenReceipts } from "@todoke/operations/jobs/rerun";
import { type Event, keyOf, type Subscriber, type Surroundings } from "./missed-subscriber.ts";

/** @returns one try of the job. That resolves to false if it has crashed. */
export function createRerun(
  subscriber: Subscriber,
  events: readonly Event[],
  onReopened: (event: Event) => void,
  { clock, random, saw, put }: Surroundings,
): () => Promise<boolean> {
  const own = new Set<Event>();
  const crash = new Error("The job has crashed");
  let callsLeft = 0;
  function countCall(): void {
    if (callsLeft-- <= 0) throw crash;
  }

  async function send({ input }: PutItemCommand | UpdateItemCommand): Promise<void> {
    countCall();
    if ("Item" in input) return put("Ops", toPlain(input.Item ?? {}));
    const event = events.find((one) => keyOf(one) === input.Key?.event_id?.S);
    if (!event || !(own.has(event) ? subscriber.waiting : subscriber.handled).has(event))
      throw new ConditionalCheckFailedException({ $metadata: {}, message: "" });
    if (own.has(event)) saw("rerun: repeated write");
    own.add(event);
    subscriber.reopen(event, Number(input.ExpressionAttributeValues?.[":at"]?.N));
    onReopened(event);
  }

  const receipts = events.map((one) => ({ eventId: one.id, eventType: one.type, key: keyOf(one) }));
  // `reopenReceipts` uses nothing else of a target and a worker.
  const target = Object({ name: subscriber.name, inbox: subscriber.name });
  const context = { dynamodb: { send }, tables: localTableNames, clock };
  const worker = Object({ job: { id: "job" }, context, timeLeft: () => 50_000 });
  return async () => {
    callsLeft = random() < 0.4 ? Math.floor(random() * (2 * events.length + 2)) : Infinity;
    try {
      const states = await reopenReceipts(receipts, clock(), target, worker);
      for (const event of events.filter((_, index) => states[index] === "waiting")) {
        countCall();
        subscriber.enqueue(event, true);
      }
      // The job stores its results.
      countCall();
      return true;
    } catch (error) {
      if (error !== crash) throw error;
      return false;
    }
  };
}
