import { setTimeout as wait } from "node:timers/promises";
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { SNSClient } from "@aws-sdk/client-sns";
import {
  DeleteMessageCommand,
  ReceiveMessageCommand,
  SendMessageCommand,
  SQSClient,
} from "@aws-sdk/client-sqs";
import type { ApiContext, LogLine } from "@todoke/api/base/context";
import { type Role, roles } from "@todoke/api/contract";
import { createAccess, createToken } from "@todoke/api/http/access";
import { createApi } from "@todoke/api/http/app";
import { type BatchResult } from "@todoke/core/consumer/process";
import { toQueueAttributes } from "@todoke/core/messages/attributes";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { startWorld, type World } from "../../core/test/world.ts";

const account = { region: localRegion, credentials: localCredentials, maxAttempts: 1 };

export interface RequestOptions {
  /** The role whose token is sent. null sends no token. */
  readonly as?: Role | null;
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  // biome-ignore lint/suspicious/noExplicitAny: tests assert the shape of each answer.
  readonly body: any;
}

export type ApiWorld = Awaited<ReturnType<typeof startApiWorld>>;

/** Starts the API and a consumer on real engines behind the gateway, with a token for each role. */
export async function startApiWorld({ fifo = false } = {}) {
  const world: World = await startWorld({ fifo });
  const { messaging, gateway } = world;
  // `sleep` advances the clock instead of waiting, and runs the test's `meanwhile`.
  const time = { ahead: 0, meanwhile: async (): Promise<unknown> => undefined };
  const clock = () => Date.now() + time.ahead;
  const sleep = async (milliseconds: number) => {
    time.ahead += milliseconds;
    await wait(Math.min(milliseconds, 20));
    await time.meanwhile();
  };
  const contextOf = (caller: string) => {
    const endpoint = gateway.endpointFor(caller);
    const dynamodb = new DynamoDBClient({ ...account, endpoint });
    const sns = new SNSClient({ ...account, endpoint });
    const sqs = new SQSClient({ ...account, endpoint, useQueueUrlAsEndpoint: false });
    sqs.middlewareStack.add(
      (next) => async (args) => {
        // No long polling: tests must not wait on an empty queue.
        const input = { ...args.input, WaitTimeSeconds: 0 };
        return next("WaitTimeSeconds" in args.input ? { ...args, input } : args);
      },
      { step: "initialize" },
    );
    return wirePublishing({ ...world.host, dynamodb, sns, sqs, clock, sleep, random: Math.random });
  };

  const tokens = roles.map((role) => createToken({ name: `${role}@example.jp`, role }));
  const log: LogLine[] = [];
  const context: ApiContext = {
    ...contextOf("api"),
    access: createAccess(
      { mode: "token", stage: "test", tokens: JSON.stringify(tokens.map(({ hashed }) => hashed)) },
      clock,
    ),
    settings: { stage: "test", readOnly: false, sweepIntervalSeconds: 60 },
    log: (line) => {
      if (line.code === "internal_error") process.stderr.write(`${line.error}\n`);
      log.push(line);
    },
  };

  /** Returns a function that sends requests, such as "GET /events", to this API. */
  const asker = (app: ReturnType<typeof createApi>) => {
    return async (
      request: string,
      { as = "operator", body, headers }: RequestOptions = {},
    ): Promise<Answer> => {
      const [method = "GET", path = ""] = request.split(" ");
      const end = clock() + 25_000;
      const lambdaContext = {
        awsRequestId: "request-1",
        getRemainingTimeInMillis: () => end - clock(),
      };
      const token = tokens.find(({ hashed }) => hashed.role === as)?.token;
      const init = {
        method,
        headers: {
          ...(token === undefined ? {} : { "x-ops-token": token }),
          ...(body === undefined ? {} : { "content-type": "application/json" }),
          ...headers,
        },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      };
      const url = `http://todoke.example/api/v1${path}`;
      const response = await app.request(url, init, { lambdaContext });
      return { status: response.status, headers: response.headers, body: await response.json() };
    };
  };

  const app = createApi(context);
  const consumer = contextOf("consumer");
  const { process: processRecords } = wireConsumer(consumer);

  return {
    ...world,
    context,
    log,
    clock,
    time,
    tokens,
    app,
    ask: asker(app),
    /** Another instance, with other settings. */
    appOf: (changes: Partial<ApiContext>) => createApi({ ...context, ...changes }),
    askWith: (changes: Partial<ApiContext>) => asker(createApi({ ...context, ...changes })),
    /** Puts messages into the event queue: objects as JSON. */
    async send(...bodies: readonly (string | object)[]): Promise<void> {
      for (const [index, body] of bodies.entries()) {
        const MessageBody = typeof body === "string" ? body : JSON.stringify(body);
        const group = fifo
          ? { MessageGroupId: "G-1", MessageDeduplicationId: `${clock()}-${index}` }
          : {};
        const QueueUrl = messaging.events.url;
        await consumer.sqs.send(new SendMessageCommand({ QueueUrl, MessageBody, ...group }));
      }
    },
    /** Processes the event queue as Lambda does, until it has no visible message. */
    async consume(): Promise<readonly BatchResult["events"][number][]> {
      const QueueUrl = messaging.events.url;
      const results: BatchResult["events"][number][] = [];
      for (;;) {
        const { Messages = [] } = await consumer.sqs.send(
          new ReceiveMessageCommand({
            QueueUrl,
            MaxNumberOfMessages: 10,
            MessageAttributeNames: ["All"],
            MessageSystemAttributeNames: ["All"],
          }),
        );
        if (Messages.length === 0) return results;
        const records = Messages.map(({ MessageId = "", Body = "", ...message }) => ({
          messageId: MessageId,
          body: Body,
          eventSourceARN: `arn:aws:sqs:x:0:${fifo ? "events.fifo" : "events"}`,
          attributes: { ApproximateReceiveCount: "1", ...message.Attributes },
          messageAttributes: toQueueAttributes(message.MessageAttributes ?? {}),
        }));
        const { events, failedMessageIds } = await processRecords(records, () => 60_000);
        results.push(...events);
        for (const { MessageId = "", ReceiptHandle } of Messages) {
          if (failedMessageIds.includes(MessageId)) continue;
          await consumer.sqs.send(new DeleteMessageCommand({ QueueUrl, ReceiptHandle }));
        }
      }
    },
  };
}
