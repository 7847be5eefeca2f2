import { type InvokeCommand, LambdaClient } from "@aws-sdk/client-lambda";
import {
  DeleteMessageCommand,
  type Message,
  PurgeQueueCommand,
  ReceiveMessageCommand,
  SendMessageCommand,
} from "@aws-sdk/client-sqs";
import { dryRun } from "@todoke/core/consumer/dry-run";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { deleteExpired } from "@todoke/local/engines/tables";
import type { OperationsContext } from "@todoke/operations/base/context";
import type { DeadLetter } from "@todoke/operations/contract";
import { importQueues } from "@todoke/sweeper/tasks/dead-letters/import";
import { runJobs } from "@todoke/sweeper/tasks/jobs";
import { type ApiWorldOptions, startApiWorld } from "./api-world.ts";
import { tick } from "./clock.ts";
import { buildOrder } from "./domain.ts";

/** The API's test world, with the steps that tests of dead letters share. */
export async function startDeadLetterWorld(options: ApiWorldOptions = {}) {
  const world = await startApiWorld(options);
  const { context, messaging, time } = world;
  const { dynamodb, sqs } = world.owner;
  const list = async (query = ""): Promise<DeadLetter[]> =>
    (await world.get(`/dead-letters/list?${query}`)).items;
  const runImport = (changes: Partial<OperationsContext> = {}) =>
    importQueues({ ...context, ...changes }, () => 50_000);

  /** Receives up to ten messages, as an app does. */
  async function receive(QueueUrl: string, VisibilityTimeout = 0): Promise<Message[]> {
    const command = new ReceiveMessageCommand({
      QueueUrl,
      VisibilityTimeout,
      MaxNumberOfMessages: 10,
      MessageAttributeNames: ["All"],
      MessageSystemAttributeNames: ["All"],
    });
    return (await sqs.send(command)).Messages ?? [];
  }

  /** Receives and deletes all messages, in their order. */
  async function take(QueueUrl: string): Promise<Message[]> {
    const messages = await receive(QueueUrl, 30);
    for (const { ReceiptHandle } of messages) {
      await sqs.send(new DeleteMessageCommand({ QueueUrl, ReceiptHandle }));
    }
    return messages.length === 0 ? [] : [...messages, ...(await take(QueueUrl))];
  }

  function put(QueueUrl: string, MessageBody: string, attributes: Record<string, string> = {}) {
    const MessageAttributes = Object.fromEntries(
      Object.entries(attributes).map(([name, StringValue]) => [
        name,
        { DataType: "String", StringValue },
      ]),
    );
    tick();
    return sqs.send(new SendMessageCommand({ QueueUrl, MessageBody, MessageAttributes }));
  }

  /** Posts as an admin while the consumer is running. */
  async function post(path: string, body: object) {
    time.meanwhile = world.process;
    const response = await world.ask(`POST ${path}`, {
      as: "admin",
      body: { reason: "a test", ...body },
    });
    time.meanwhile = async () => undefined;
    return response.body;
  }

  /** Answers an invocation as the consumer's handler answers a dry run. */
  const lambda = Object.assign(new LambdaClient(), {
    async send({ input }: InvokeCommand) {
      const result = await dryRun(JSON.parse(String(input.Payload)), () => 30_000, world.processor);
      return { Payload: { transformToString: () => JSON.stringify(result) } };
    },
  });

  return {
    ...world,
    consumerFunction: { lambda, name: "consumer", mapping: "" },
    list,
    post,
    put,
    receive,
    runImport,
    take,
    /** The visible messages of the dead-letter queue. */
    copies: () => messaging.inspect(messaging.deadLetters).ready,
    /** Redrives as an app does with SQS. `edit` changes the body. */
    async redriveWithSqs(edit = (body: string) => body) {
      for (const { Body = "", MessageAttributes } of await take(messaging.deadLetters.url)) {
        const QueueUrl = messaging.events.url;
        await sqs.send(
          new SendMessageCommand({ QueueUrl, MessageBody: edit(Body), MessageAttributes }),
        );
      }
    },
    /** Receives the event queue until SQS has moved its messages to the dead-letter queue. */
    async useUpReceives() {
      while ((await receive(messaging.events.url)).length > 0);
    },
    eventIds: async (query = "") => (await list(query)).map(({ event_id }) => event_id),
    job: (action: string, letters: object) =>
      post("/jobs", { action, letters, rate_per_second: 200 }),
    /** Sends orders that fail the schema, one at a time: a standard queue would reorder them. */
    async refuse(name: string, count: number) {
      for (let index = 0; index < count; index++) {
        await world.process(buildOrder(`${name}-${index}`, { currency: "yen" }));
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
      if (options.tables) return;
      // An order's row without its receipt would refuse the next test's event with that id.
      for (const { order_id } of await world.rows.all("Orders"))
        await world.rows.delete("Orders", { order_id });
    },
  };
}
