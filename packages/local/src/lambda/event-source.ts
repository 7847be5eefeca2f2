// The local system's version of Lambda's event source mapping for SQS. In a loop, `poll` waits
// until the pool has room, gathers a batch, and starts it without awaiting it. The batch invokes
// the function, and deletes the messages that succeeded. With `redeliverySeconds`, it then shortens
// the pause of the other messages.
import { setTimeout as wait } from "node:timers/promises";
import {
  ChangeMessageVisibilityBatchCommand,
  DeleteMessageBatchCommand,
  type Message,
  ReceiveMessageCommand,
  type SQSClient,
} from "@aws-sdk/client-sqs";
import { inBatches } from "@todoke/core/base/batches";
import { asObject } from "@todoke/core/base/object";
import { backoffMilliseconds } from "@todoke/core/base/time";
import { type Chain, createTraceHeader, isChainTooLong, parseChain } from "./chains.ts";
import type { InvocationOutcome, Pool, Worker } from "./lambda.ts";

/** A message as a handler gets it. */
export type LambdaRecord = ReturnType<typeof toRecord>;

/** One batch, and the environment it runs in. */
export interface BatchUnderWay {
  readonly records: readonly LambdaRecord[];
  readonly worker: Worker;
  readonly traceHeader?: string | undefined;
}

/** For injecting crashes. */
export interface BatchHooks {
  /** Just before the function is invoked. */
  readonly onInvoke?: (batch: BatchUnderWay) => void;
  /**
   * When the invocation has ended, with any outcome, and before anything is deleted. `"discard"`
   * drops the answer: the handler has done its work, but no message is deleted.
   */
  readonly onAnswer?: (
    batch: BatchUnderWay & { readonly outcome: InvocationOutcome },
  ) => "discard" | undefined | Promise<"discard" | undefined>;
}

export interface EventSourceOptions extends BatchHooks {
  readonly sqs: SQSClient;
  readonly queueUrl: string;
  readonly queueArn: string;
  readonly batchSize: number;
  /** How long a batch waits to be filled, from its first message on. */
  readonly batchWindowSeconds: number;
  /**
   * When failed messages are redelivered. On AWS that takes the rest of the visibility timeout,
   * which is too long for local work.
   * @default as on AWS
   */
  readonly redeliverySeconds?: number | undefined;
  /** Whether the function has changed the message's visibility. That pause is then kept. */
  readonly hasOwnPause?: ((record: LambdaRecord) => boolean) | undefined;
  /**
   * Failed messages are redelivered only after this has resolved. Other batches continue meanwhile.
   *
   * @param runningHaveEnded waits for the batches that run when it is called
   */
  readonly beforeRedelivery?:
    | ((outcome: InvocationOutcome, runningHaveEnded: () => Promise<unknown>) => Promise<unknown>)
    | undefined;
  /** With it, a chain of events that keeps invoking this function is stopped, as on Lambda. */
  readonly chains?: {
    readonly functionName: string;
    /** The function does not get these messages. They stay in the queue. */
    readonly onStopped: (records: readonly LambdaRecord[], chain: Chain) => void;
  };
  /** Turns a `SentTimestamp` of SQS's clock into one of the functions' clock. */
  readonly toFunctionTime?: (sentAt: number) => number;
  /** Receives nothing until `resume`. @default false */
  readonly startPaused?: boolean;
  /** Its size limits the number of concurrent batches. */
  readonly pool: Pool;
  readonly onProblem: (problem: string) => void;
}

export type EventSource = ReturnType<typeof startEventSource>;

/** `pause` and `stop` wait for the poll, because an aborted receive can still hide messages. */
const LONG_POLL_SECONDS = 1;

/** Lambda's payload limit, which can close a batch early. */
const PAYLOAD_BYTES = 6 * 1_024 * 1_024;

const RETRY = { baseMilliseconds: 100, capMilliseconds: 5_000 };

/**
 * Lambda's event source mapping from an SQS queue, with `ReportBatchItemFailures` on.
 *
 * One poller fills one batch after the other, so that batches are as full as they can be, and as
 * many run at once as the pool allows. An idle function keeps no process.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/with-sqs.html
 */
export function startEventSource(options: EventSourceOptions) {
  const { sqs, queueUrl, queueArn, batchSize, batchWindowSeconds, pool, onProblem } = options;
  const stopping = new AbortController();
  const stopped = new Promise((resolve) => stopping.signal.addEventListener("abort", resolve));
  /** The running batches, and their messages. */
  const batches = new Map<Promise<void>, readonly LambdaRecord[]>();
  /** Messages that did not fit the last batch. They start the next one. */
  let carriedOver: LambdaRecord[] = [];
  let paused = options.startPaused ? Promise.withResolvers<void>() : undefined;
  /** How many callers of `skipBatchWindow` have not finished. */
  let windowSkips = 0;
  let delivering: Promise<void> | undefined;
  const isEnding = () => stopping.signal.aborted || paused !== undefined;

  const receive = async (maxMessages: number, WaitTimeSeconds: number): Promise<LambdaRecord[]> => {
    const command = new ReceiveMessageCommand({
      QueueUrl: queueUrl,
      MaxNumberOfMessages: Math.min(10, maxMessages),
      WaitTimeSeconds,
      MessageSystemAttributeNames: ["All"],
      MessageAttributeNames: ["All"],
    });
    const { Messages = [] } = await sqs.send(command);
    return Messages.map((message) => {
      const sentAt = Number(message.Attributes?.SentTimestamp);
      const SentTimestamp = String(options.toFunctionTime?.(sentAt) ?? sentAt);
      return toRecord(
        { ...message, Attributes: { ...message.Attributes, SentTimestamp } },
        queueArn,
      );
    });
  };

  /** A batch closes when it is full, too large, or its window is over. */
  const gatherBatch = async (): Promise<readonly LambdaRecord[]> => {
    const batch: LambdaRecord[] = [];
    let bytes = 0;
    let closesAt = Number.POSITIVE_INFINITY;
    let received = carriedOver;
    carriedOver = [];
    while (!isEnding() && batch.length < batchSize && Date.now() < closesAt) {
      if (received.length === 0) {
        const secondsLeft = Math.floor((closesAt - Date.now()) / 1_000);
        const seconds = Math.min(LONG_POLL_SECONDS, secondsLeft);
        received = await receive(batchSize - batch.length, seconds);
        if (received.length === 0 && batch.length === 0) break;
        // Less than a second is left of the window, so this receive could not wait: a long poll
        // takes whole seconds. Without a pause, the loop would spin.
        if (received.length === 0 && seconds === 0) await wait(50);
      }
      if (batch.length === 0)
        closesAt = Date.now() + (windowSkips > 0 ? 0 : batchWindowSeconds * 1_000);
      for (const [index, record] of received.entries()) {
        bytes += Buffer.byteLength(JSON.stringify(record)) + 1;
        if (batch.length > 0 && bytes > PAYLOAD_BYTES) {
          carriedOver = received.slice(index);
          return batch;
        }
        batch.push(record);
      }
      received = [];
    }
    return [...batch, ...received];
  };

  const invoke = async (records: readonly LambdaRecord[], traceHeader?: string) => {
    const worker = await pool.acquire(stopping.signal);
    const { outcome, left } = await invokeAndDelete(
      { records, worker, traceHeader },
      options,
    ).finally(() => pool.release(worker));
    if (left.length === 0 || options.beforeRedelivery === undefined) await redeliver(left, options);
    else {
      // Not awaited: two failed batches would wait for each other.
      void options
        .beforeRedelivery(outcome, () => Promise.all(batches.keys()))
        // The messages must return in any case.
        .catch(() => undefined)
        .then(() => (stopping.signal.aborted ? undefined : redeliver(left, options)));
    }
  };

  /** Lambda invokes the function with the whole batch, or drops the whole batch as a loop. */
  const run = async (records: readonly LambdaRecord[]): Promise<void> => {
    const { chains } = options;
    if (chains === undefined) return invoke(records);
    const chain = parseChain(records);
    if (!isChainTooLong(chain, chains.functionName))
      return invoke(records, createTraceHeader(chain, chains.functionName));
    chains.onStopped(records, chain);
    await redeliver(records, options);
  };

  const deliver = async (): Promise<void> => {
    while (batches.size >= pool.size && !isEnding())
      await Promise.race([...batches.keys(), stopped]);
    const records = await gatherBatch();
    if (records.length === 0) return;
    const batch = run(records)
      .catch((error: unknown) => {
        if (!stopping.signal.aborted) onProblem(`A batch failed and will be redelivered: ${error}`);
      })
      .finally(() => batches.delete(batch));
    batches.set(batch, records);
  };

  const poll = async (): Promise<void> => {
    for (let failures = 0; !stopping.signal.aborted; ) {
      try {
        await paused?.promise;
        delivering = deliver();
        await delivering;
        failures = 0;
      } catch (error) {
        if (stopping.signal.aborted) return;
        failures += 1;
        onProblem(`Cannot receive from ${queueUrl}, retrying: ${error}`);
        await wait(backoffMilliseconds(RETRY, failures, Math.random));
      }
    }
  };
  const polling = poll();

  return {
    pool,
    /** The number of running batches. */
    get underWay() {
      return batches.size;
    },
    /** @returns the end of the running batch that has this message, if there is one */
    batchOf: (handle: string): Promise<void> | undefined =>
      [...batches].find(([, records]) =>
        records.some((record) => record.receiptHandle === handle),
      )?.[0],
    /** While the sandbox's clock passes through time, a batch does not wait for more messages. @returns the end of that */
    skipBatchWindow(): () => void {
      windowSkips += 1;
      return () => {
        windowSkips -= 1;
      };
    },
    /** Resolves when nothing more is received, and no batch is running. */
    async pause() {
      paused ??= Promise.withResolvers();
      await delivering?.catch(() => {});
      // SQS redelivers the messages that are dropped here after the visibility timeout.
      carriedOver = [];
      while (batches.size > 0) await Promise.all(batches.keys());
    },
    resume() {
      paused?.resolve();
      paused = undefined;
    },
    /** Ends polling, waits three seconds at most for running batches, and stops the pool. */
    async stop() {
      stopping.abort(new Error("The event source was stopped"));
      paused?.resolve();
      await polling;
      await Promise.race([Promise.all(batches.keys()), wait(3_000, undefined, { ref: false })]);
      await pool.stop();
    },
  };
}

type Settings = Pick<
  EventSourceOptions,
  "sqs" | "queueUrl" | "redeliverySeconds" | "hasOwnPause" | "onProblem"
>;

/** Invokes the handler with a batch, and deletes the messages that succeeded. */
export async function runBatch(
  batch: BatchUnderWay,
  options: BatchHooks & Settings,
): Promise<void> {
  await redeliver((await invokeAndDelete(batch, options)).left, options);
}

/** @returns `left`: the messages that did not succeed */
async function invokeAndDelete(batch: BatchUnderWay, options: BatchHooks & Settings) {
  const { records, worker, traceHeader } = batch;
  options.onInvoke?.(batch);
  const outcome = await worker.invoke({ Records: records }, traceHeader);
  const isDiscarded = (await options.onAnswer?.({ ...batch, outcome })) === "discard";
  const ids = records.map(({ messageId }) => messageId);
  const done = new Set(isDiscarded ? [] : readOutcome(outcome, ids));
  const isDone = ({ messageId }: LambdaRecord) => done.has(messageId);
  await deleteMessages(records.filter(isDone), options);
  return { outcome, left: records.filter((record) => !isDone(record)) };
}

async function redeliver(left: readonly LambdaRecord[], options: Settings): Promise<void> {
  const { sqs, queueUrl: QueueUrl, redeliverySeconds: VisibilityTimeout } = options;
  if (VisibilityTimeout === undefined) return;
  const withoutOwnPause = left.filter((record) => !options.hasOwnPause?.(record));
  for (const slice of inBatches(withoutOwnPause, { maxEntries: 10 })) {
    const Entries = toEntries(slice).map((entry) => ({ ...entry, VisibilityTimeout }));
    // If this call fails, the messages are still redelivered, only later.
    await sqs
      .send(new ChangeMessageVisibilityBatchCommand({ QueueUrl, Entries }))
      .catch(() => undefined);
  }
}

const toEntries = (records: readonly LambdaRecord[]) =>
  records.map(({ receiptHandle }, index) => ({ Id: String(index), ReceiptHandle: receiptHandle }));

/**
 * Reads a handler's outcome as Lambda does with `ReportBatchItemFailures` on. From "Success and
 * failure conditions" on AWS's page:
 *
 * - success: an empty or null `batchItemFailures`, an empty or null response. A response without
 *   that key counts as empty: misspell `batchItemFailures`, and failed messages are lost.
 * - failure of the whole batch: a throw, a timeout, a crash; a response that is not an object, or
 *   whose list is not an array; in any entry an `itemIdentifier` that is missing, or not in this batch.
 *
 * @returns the messages that succeeded; SQS redelivers the others
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-errorhandling.html#services-sqs-batchfailurereporting
 */
export function readOutcome(
  outcome: InvocationOutcome,
  messageIds: readonly string[],
): readonly string[] {
  if (outcome.kind !== "returned") return [];
  const response = outcome.value ?? {};
  if (typeof response !== "object" || Array.isArray(response)) return [];
  const failures: unknown = Reflect.get(response, "batchItemFailures") ?? [];
  if (!Array.isArray(failures)) return [];
  const failed = failures.map((failure: unknown) => asObject(failure).itemIdentifier);
  if (!failed.every((id) => typeof id === "string" && messageIds.includes(id))) return [];
  return messageIds.filter((id) => !failed.includes(id));
}

/**
 * Deletes ten per call and reads every entry's result, because SQS answers 200 even if entries
 * failed. A `SenderFault`, such as an expired receipt handle, is not retried.
 */
async function deleteMessages(
  records: readonly LambdaRecord[],
  { sqs, queueUrl, onProblem }: Settings,
): Promise<void> {
  for (const slice of inBatches(records, { maxEntries: 10 })) {
    let Entries = toEntries(slice);
    for (let attempt = 1; Entries.length > 0; attempt += 1) {
      const command = new DeleteMessageBatchCommand({ QueueUrl: queueUrl, Entries });
      // If the whole call fails, all entries are tried again.
      const response = await sqs.send(command).catch((error: unknown) => String(error));
      const failed = typeof response === "string" ? [] : (response.Failed ?? []);
      const retryIds = failed.filter(({ SenderFault }) => !SenderFault).map(({ Id }) => Id);
      if (typeof response !== "string") Entries = Entries.filter(({ Id }) => retryIds.includes(Id));
      if (Entries.length > 0 && attempt === 3) {
        const reason = typeof response === "string" ? response : failed.at(-1)?.Message;
        onProblem(
          `${Entries.length} messages could not be deleted and will be redelivered: ${reason}`,
        );
        break;
      }
      if (Entries.length > 0) await wait(backoffMilliseconds(RETRY, attempt, Math.random));
    }
  }
}

/**
 * Converts a message as Lambda's poller does: camelCase names, the queue's ARN and region,
 * binary attribute values in base64, and two lists that are always empty ("reserved").
 *
 * @param message received with all system attributes and all message attributes
 * @see https://docs.aws.amazon.com/lambda/latest/dg/with-sqs.html#example-standard-queue-message-event
 */
export function toRecord(message: Message, eventSourceARN: string) {
  const { MessageId, ReceiptHandle, Body, MD5OfBody, MD5OfMessageAttributes } = message;
  const attributes = Object.entries(message.MessageAttributes ?? {}).map(
    ([name, { DataType, StringValue, BinaryValue }]) => [
      name,
      {
        stringValue: StringValue,
        binaryValue: BinaryValue && Buffer.from(BinaryValue).toString("base64"),
        stringListValues: [],
        binaryListValues: [],
        dataType: DataType,
      },
    ],
  );
  return {
    // SQS always sends these; only the SDK's type says that it may not.
    messageId: MessageId ?? "",
    receiptHandle: ReceiptHandle ?? "",
    body: Body ?? "",
    md5OfBody: MD5OfBody ?? "",
    attributes: message.Attributes ?? {},
    messageAttributes: Object.fromEntries(attributes),
    md5OfMessageAttributes: MD5OfMessageAttributes,
    eventSource: "aws:sqs",
    eventSourceARN,
    awsRegion: eventSourceARN.split(":")[3] ?? "",
  };
}
