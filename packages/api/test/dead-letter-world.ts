import { PurgeQueueCommand, SendMessageCommand } from "@aws-sdk/client-sqs";
import type { OperationsContext } from "@todoke/api/base/context";
import type { DeadLetter } from "@todoke/api/contract";
import { importQueues } from "@todoke/api/scheduled/import";
import { runJobs } from "@todoke/api/scheduled/jobs";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { deleteExpired } from "@todoke/local/engines/tables";
import { order } from "../../core/test/domain.ts";
import { startApiWorld } from "./world.ts";

/** The API's test world, with the steps that tests of dead letters share. */
export async function startDeadLetterWorld({ fifo = false } = {}) {
  const world = await startApiWorld({ fifo });
  const { context, messaging, time } = world;
  const { dynamodb, sqs } = context;
  const list = async (query = ""): Promise<DeadLetter[]> =>
    (await world.get(`/dead-letters/list?${query}`)).items;
  const runImport = (changes: Partial<OperationsContext> = {}) =>
    importQueues({ ...context, ...changes }, () => 50_000);

  function put(QueueUrl: string, MessageBody: string, attributes: Record<string, string> = {}) {
    const MessageAttributes = Object.fromEntries(
      Object.entries(attributes).map(([name, StringValue]) => [
        name,
        { DataType: "String", StringValue },
      ]),
    );
    return sqs.send(new SendMessageCommand({ QueueUrl, MessageBody, MessageAttributes }));
  }

  /** Posts as an admin while the consumer is running. */
  async function post(path: string, body: object) {
    time.meanwhile = world.process;
    const answer = await world.ask(`POST ${path}`, {
      as: "admin",
      body: { reason: "a test", ...body },
    });
    time.meanwhile = async () => undefined;
    return answer.body;
  }

  return {
    ...world,
    ...{ list, post, put, runImport },
    eventIds: async (query = "") => (await list(query)).map(({ event_id }) => event_id),
    job: (action: string, letters: object) =>
      post("/jobs", { action, letters, rate_per_second: 200 }),
    /** Sends orders that fail the schema, one at a time: a standard queue would reorder them. */
    async refuse(name: string, count: number) {
      for (let index = 0; index < count; index++) {
        await world.process(order(`${name}-${index}`, { currency: "yen" }));
      }
    },
    /** As SQS does after too many receives. The sweeper then imports them. */
    async moveToDeadLetters(...bodies: readonly object[]) {
      for (const body of bodies) {
        await put(messaging.deadLetters.url, JSON.stringify(body));
        await runImport();
      }
    },
    continueJobs() {
      const end = world.clock() + 45_000;
      return runJobs(context, () => end - world.clock());
    },
    /** Moves the clock, and deletes what has expired. */
    async pass(milliseconds: number) {
      time.ahead += milliseconds;
      await deleteExpired(dynamodb, ownTables, Math.floor(world.clock() / 1_000));
    },
    async reset() {
      await world.reset();
      time.ahead = 0;
      for (const { url } of [messaging.events, messaging.undelivered]) {
        await sqs.send(new PurgeQueueCommand({ QueueUrl: url }));
      }
      await world.rows.clear("ProcessedEvents", "Ops", "TodokeDeadLetters");
    },
  };
}
