import { randomUUID } from "node:crypto";
import type { DeadLetterReason, Refusal } from "@todoke/core/base/errors";
import { isJsonObject, stringifyJson } from "@todoke/core/base/json";
import { limits } from "@todoke/core/base/limits";
import { utf8Bytes } from "@todoke/core/base/text";
import { sleep } from "@todoke/core/base/time";
import { checkTopicLimit, type EventContent, prepare } from "@todoke/core/consumer/prepare";
import type { WriteInput } from "@todoke/core/definition/business-write";
import {
  createRegistry,
  type EventType,
  type RegistryOptions,
} from "@todoke/core/definition/event";
import { messageAttributes } from "@todoke/core/definition/notification";
import { createWarnings, type Warnings } from "@todoke/core/diagnostics/warnings";
import type { Tables } from "@todoke/core/dynamodb/tables";
import type { QueueRecord } from "@todoke/core/messages/message";
import { createRecorder, type Recorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { INBOX, type Row, startTestTables, type TestTables } from "./test-tables.ts";

export interface TryOptions {
  /** Rows that exist beforehand, as writes: `[Balance.put({ … })]`. */
  readonly rows?: readonly WriteInput[];
  /**
   * Table declarations by name, so that keys and index keys are checked against them.
   *
   * @default each table gets the key of the first write to it
   */
  readonly tables?: Tables;
  /** Becomes `recordedAt`. @default the current time */
  readonly now?: Date;
  /** The topic's `MaximumMessageSize`, in bytes. @default 262144 */
  readonly maximumMessageSize?: number;
}

export interface TryEventOptions extends TryOptions {
  /** Payloads of the same type that are delivered first. */
  readonly before?: readonly unknown[];
  /** How often the payload is delivered. The result is that of the last delivery. @default 1 */
  readonly deliveries?: number;
  /** Fields of the message body beside `type` and `data`, e.g. `{ id: "evt_1" }`. */
  readonly envelope?: object;
  /** The message attributes. */
  readonly attributes?: Readonly<Record<string, string>>;
}

export interface TestMessage {
  /** A string is sent as it is, anything else as JSON. */
  readonly body: unknown;
  readonly attributes?: Readonly<Record<string, string>>;
}

interface Accepted {
  readonly outcome: "recorded" | "duplicate" | "superseded";
  readonly eventId: string;
  readonly eventType: string;
  /** As SNS would get it. Only the outcome `recorded` publishes it. */
  readonly notification: {
    readonly subject?: string;
    readonly body: string;
    readonly attributes: Readonly<Record<string, string>>;
  };
}

export type TriedEvent =
  Accepted | ({ readonly outcome: "refused" } & Refusal) | { readonly outcome: "ignored" };

export interface ConsumerTrial {
  readonly events: readonly TriedEvent[];
  /** All DynamoDB rows afterwards, in the order of `write()`. Untouched given rows come last. */
  readonly rows: readonly Row[];
  /** About code that is suspicious but may be intended. They are also printed. */
  readonly warnings: readonly string[];
}

export type EventTrial = Accepted & Pick<ConsumerTrial, "rows" | "warnings">;

/** The event would become a dead letter. */
export class EventRefused extends Error {
  override readonly name = "EventRefused";
  readonly reason: DeadLetterReason;
  readonly detail: string;
  readonly rows: readonly Row[];

  constructor({ reason, detail }: Refusal, rows: readonly Row[]) {
    super(`${reason}: ${detail}`);
    this.reason = reason;
    this.detail = detail;
    this.rows = rows;
  }
}

/**
 * Delivers a payload to one definition, with the consumer's own checks and transaction. Each call
 * has its own in-memory DynamoDB, which is stopped before the call returns.
 *
 * @throws EventRefused if a delivery would become a dead letter
 * @example
 * const { rows, notification } = await tryEvent(invoicePaid, { invoiceId: "i-1", customerId: "c-1", yen: 500 });
 */
export async function tryEvent(
  event: EventType,
  payload: unknown,
  options: TryEventOptions = {},
): Promise<EventTrial> {
  const { before = [], deliveries = 1, envelope, attributes = {} } = options;
  if (!Number.isInteger(deliveries) || deliveries < 1) {
    throw new RangeError(`deliveries is ${deliveries}. Pass an integer of 1 or more.`);
  }
  const payloads = [...before, ...Array.from({ length: deliveries }, () => payload)];
  const messages = payloads.map((data) => ({
    // Only CloudEvents can have a payload that is not an object.
    body: {
      ...(!isJsonObject(data) && { specversion: "1.0" }),
      type: event.type,
      ...envelope,
      data,
    },
    attributes,
  }));
  const { events, rows, warnings } = await tryConsumer({ events: [event] }, messages, options);
  const result = events.find(({ outcome }) => outcome === "refused") ?? events.at(-1);
  if (result?.outcome === "refused") throw new EventRefused(result, rows);
  if (result === undefined || result.outcome === "ignored") {
    throw new Error("The consumer ignores a message with this envelope. Test it with tryConsumer.");
  }
  return withWarnings({ ...result, rows }, warnings);
}

/**
 * Delivers whole messages in order. Use it for envelopes, for several event types, and for `typeOf`,
 * `overrideType`, `split`, `decode` and `ignore`. A refusal is an entry of `events`, not an exception.
 *
 * @param consumer the options of `createConsumer`
 */
export async function tryConsumer(
  consumer: RegistryOptions & { readonly events: readonly EventType[] },
  messages: readonly TestMessage[],
  options: TryOptions = {},
): Promise<ConsumerTrial> {
  const { now = new Date(), maximumMessageSize: maxBytes = limits.notificationBytes } = options;
  const registry = createRegistry(consumer.events, consumer);
  const records = messages.map(toRecord);
  const tables = await startTestTables(options.tables ?? {});
  try {
    await tables.seed(options.rows ?? []);
    const { dynamodb, tableKeys } = tables;
    const clock = () => now.getTime();
    const inbox = { dynamodb, tableName: INBOX, tableKeys, clock, sleep, random: Math.random };
    // Receipts in Postgres outlive this call. A new name keeps calls independent.
    const component = `tryEvent/${randomUUID()}`;
    const recorder = withSql(createRecorder(inbox), { ...inbox, component });
    const warnings: string[] = [];
    const warn = createWarnings((warning) => {
      warnings.push(warning);
      process.stderr.write(`Todoke warning: ${warning}\n`);
    });
    const received = records.flatMap((one) => prepare(one, clock(), { registry, recorder, warn }));
    const topic = { sizeLimit: async () => ({ maxBytes }) };
    const events: TriedEvent[] = [];
    for (const { content } of await checkTopicLimit(received, topic, startTimer())) {
      events.push(await record(content, recorder, tables, warn, events));
    }
    return withWarnings({ events, rows: await tables.rows() }, warnings);
  } finally {
    await tables.stop();
  }
}

/** Not enumerable, because apps' tests compare the whole result with `toEqual` or a snapshot. */
const withWarnings = <Result extends object>(result: Result, warnings: readonly string[]) =>
  Object.defineProperty({ ...result, warnings }, "warnings", { enumerable: false });

async function record(
  content: EventContent,
  recorder: Recorder,
  tables: TestTables,
  warn: Warnings,
  earlier: readonly TriedEvent[],
): Promise<TriedEvent> {
  const refused = ({ reason, detail }: Refusal): TriedEvent => ({
    outcome: "refused",
    reason,
    detail,
  });
  if (content.kind === "ignored") return { outcome: "ignored" };
  if (content.kind === "refused") {
    const { identified } = content;
    const first = earlier
      .filter((one) => "eventId" in one)
      .find(({ eventId }) => eventId === identified?.eventId);
    const found =
      first &&
      identified &&
      (await recorder.findDuplicates([identified], startTimer())).get(identified);
    if (!found || found.kind === "given-back") return refused(content);
    return { ...first, outcome: found.kind === "superseded" ? "superseded" : "duplicate" };
  }
  if (content.kind === "retry") throw new Error(content.error);
  const { event } = content;
  const { eventId, eventType } = event;
  await tables.prepareFor(event.writes);
  const result = (await recorder.record([[event]], startTimer())).get(event);
  if (result === undefined || result.kind === "given-back") {
    throw new Error(`The consumer would retry event ${eventId}: ${result?.error ?? result?.why}`);
  }
  if (result.kind === "refused") return refused(result);
  if ("warning" in result && result.warning) warn(result.warning, { type: eventType });
  const outcome = result.kind === "already-applied" ? "duplicate" : result.kind;
  const attributes = messageAttributes(event, event.notification);
  return { outcome, eventId, eventType, notification: { ...event.notification, attributes } };
}

/** @returns the milliseconds that a consumer which starts now has left */
function startTimer(): () => number {
  const end = performance.now() + limits.consumerTimeoutSeconds * 1_000;
  return () => end - performance.now();
}

function toRecord({ body, attributes = {} }: TestMessage, index: number): QueueRecord {
  if (body === undefined) throw new TypeError("A message has no body. Pass [{ body: … }].");
  const text = typeof body === "string" ? body : stringifyJson(body);
  if (utf8Bytes(text) > limits.queueMessageBytes) {
    throw new RangeError(`The message is ${utf8Bytes(text)} bytes. SQS accepts at most 1 MiB.`);
  }
  return {
    messageId: `message-${index + 1}`,
    body: text,
    eventSourceARN: "arn:aws:sqs:local:000000000000:events",
    attributes: { ApproximateReceiveCount: "1" },
    messageAttributes: Object.fromEntries(
      Object.entries(attributes).map(([name, stringValue]) => [
        name,
        { dataType: "String", stringValue },
      ]),
    ),
  };
}
