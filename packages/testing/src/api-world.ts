import { DeleteMessageCommand, ReceiveMessageCommand } from "@aws-sdk/client-sqs";
import { createAccess, createToken } from "@todoke/api/access";
import { createApi } from "@todoke/api/app";
import type { ApiContext, LogLine } from "@todoke/api/context";
import type { SenderDatabase } from "@todoke/core/consumer/commits";
import type { BatchResult } from "@todoke/core/consumer/result";
import type { Registry } from "@todoke/core/definition/event";
import type { Tables } from "@todoke/core/dynamodb/tables";
import type { QueueRecord } from "@todoke/core/messages/message";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { createFunctionClients } from "@todoke/local/base/clients";
import { toRecord } from "@todoke/local/lambda/event-source";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { type Role, roles } from "@todoke/operations/contract";
import { expect } from "vitest";
import { freezeDate, tick } from "./clock.ts";
import { startWorld } from "./world.ts";

export interface ApiWorldOptions {
  readonly fifo?: boolean;
  readonly database?: SenderDatabase;
  readonly tables?: Tables;
  readonly registry?: Registry;
}

/**
 * Starts a test world (the fixture that a test file shares) with the API and a consumer on real
 * engines behind the gateway, with a token for each role. Time passes only if the test raises
 * `time.ahead`, or if the code sleeps. Each request, send and batch takes one millisecond.
 */
export async function startApiWorld({ database, ...options }: ApiWorldOptions = {}) {
  const world = await startWorld({ ...options, checksConsumer: true });
  const restoreDate = freezeDate();
  const { messaging, gateway } = world;
  // `sleep` advances the clock instead of waiting, and runs the test's `meanwhile`.
  const time = { ahead: 0, meanwhile: async (): Promise<unknown> => undefined };
  const clock = () => Date.now() + time.ahead;
  const sleep = async (milliseconds: number) => {
    time.ahead += milliseconds;
    await time.meanwhile();
  };
  const createContext = (caller: string) => {
    const { dynamodb, sns, sqs } = createFunctionClients(gateway.endpointFor(caller), 1);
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
  const fallbacks: string[] = [];
  const context: ApiContext = {
    ...createContext("api"),
    access: createAccess(
      { mode: "token", stage: "test", tokens: JSON.stringify(tokens.map(({ hashed }) => hashed)) },
      clock,
    ),
    settings: { stage: "test", readOnly: false, sweepIntervalSeconds: 60 },
    logFallback: (message) => void fallbacks.push(message),
    log: (line) => {
      if (line.code === "internal_error") process.stderr.write(`${line.error}\n`);
      log.push(line);
    },
  };

  const app = createApi(context);

  /** Sends a request, such as "GET /events", with the token of the role `as`. null sends none. */
  async function ask(
    request: string,
    options: { as?: Role | null; body?: unknown; headers?: object; api?: typeof app } = {},
  ) {
    const { as = "operator", body, headers, api = app } = options;
    const [method = "GET", path = ""] = request.split(" ");
    tick();
    const end = clock() + 25_000;
    const lambdaContext = {
      awsRequestId: "request-1",
      getRemainingTimeInMillis: () => end - clock(),
    };
    const token = tokens.find(({ hashed }) => hashed.role === as)?.token;
    const init = {
      method,
      headers: {
        ...(token && { "x-ops-token": token }),
        "content-type": "application/json",
        ...headers,
      },
      body: JSON.stringify(body),
    };
    const response = await api.request(`http://todoke.example/api/v1${path}`, init, {
      lambdaContext,
    });
    return {
      status: response.status,
      headers: response.headers,
      body: JSON.parse(await response.text()),
    };
  }

  /** May do everything. The clients of `context` have only the API's permissions. */
  const owner = createContext("test");
  const consumer = createContext("consumer");
  const { process: processRecords } = wireConsumer({ ...consumer, database });

  return {
    ...world,
    stop: () => world.stop().finally(restoreDate),
    context,
    owner,
    log,
    fallbacks,
    clock,
    time,
    tokens,
    app,
    ask,
    get: async (path: string, as: Role = "operator") => (await ask(`GET ${path}`, { as })).body,
    /** Follows `next_cursor`, and returns the body of every response. */
    async allPages(path: string, as: Role = "operator") {
      const pages = [];
      for (let next = path; ; ) {
        const { status, body } = await ask(`GET ${next}`, { as });
        expect(status).toBe(200);
        pages.push(body);
        if (body.next_cursor === undefined) return pages;
        next = `${path}&cursor=${encodeURIComponent(body.next_cursor)}`;
      }
    },
    /** Adds messages to the event queue, objects as JSON. Then processes the queue as Lambda does. */
    async process(...bodies: readonly (string | object)[]) {
      tick();
      const QueueUrl = messaging.events.url;
      const texts = bodies.map((body) => (typeof body === "string" ? body : JSON.stringify(body)));
      await sendMessages(owner.sqs, QueueUrl, texts.map(toMessage));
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
        tick();
        const records = Messages.map(
          (message) => toRecord(message, messaging.events.arn) as QueueRecord,
        );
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
