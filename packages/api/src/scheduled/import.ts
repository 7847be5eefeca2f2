import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import {
  ChangeMessageVisibilityBatchCommand,
  DeleteMessageBatchCommand,
  GetQueueAttributesCommand,
  type Message,
  ReceiveMessageCommand,
} from "@aws-sdk/client-sqs";
import { inBatches } from "@todoke/core/base/batches";
import { errorText } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";
import { abortBefore, type TimeLeft } from "@todoke/core/base/time";
import type { DeadLetterKind } from "@todoke/core/dead-letters/row";
import { storeFailures } from "@todoke/core/dead-letters/store";
import { readDeadLetters } from "@todoke/core/dead-letters/table";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import pMap from "p-map";
import type { OperationsContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import { countMessages } from "../base/queues.ts";
import { listSubscriptions, type Subscription } from "../base/subscriptions.ts";
import { readCounters, sumOf } from "../dead-letters/query.ts";
import { type OwnMessage, readDeadLetterMessages, readUndeliveredMessages } from "./received.ts";

/** A message stays in its queue this long, so that the app's alarms and subscribers notice it. */
const KEEP_MILLISECONDS = 15 * 60_000;

/** Receiving hides messages and raises their receive count. An unchanged queue is read this rarely. */
const REREAD_MILLISECONDS = 5 * 60_000;

/** Longer than the sweeper runs. If it is killed, the messages reappear after this time. */
const HIDDEN_SECONDS = 60;

/** The end of the sweeper's time is kept for making messages visible again. */
const RESERVE_MILLISECONDS = 20_000;

interface Source {
  readonly kind: DeadLetterKind;
  readonly url: string;
  /** The app has supplied the queue, and may share it or read it. */
  readonly supplied: boolean;
  read(messages: readonly Message[]): Promise<readonly OwnMessage[]>;
}

/**
 * Creates rows for the messages in the dead-letter queue and the undelivered queue that have none,
 * and deletes messages that are no longer needed. Two calls at once are harmless.
 *
 * @returns the numbers of open rows, for the alarms, and the first error. It never throws.
 */
export async function importQueues(context: OperationsContext, timeLeft: TimeLeft) {
  const { deadLetters, undelivered, deadLettersSupplied = false } = context.queues;
  let error: string | undefined;
  const noteError = (caught: unknown): undefined => {
    error ??= errorText(caught);
  };
  const run = async (source: Source) => {
    await importQueue(source, timeLeft, context).catch(noteError);
    return readCounters(source.kind, context).then(sumOf, noteError);
  };
  let subscriptions: Promise<Subscription[]> | undefined;
  const counts = await Promise.all([
    run({
      ...{ kind: "dead_letter", url: deadLetters, supplied: deadLettersSupplied },
      read: (messages) => readDeadLetterMessages(messages, context),
    }),
    undelivered === undefined
      ? undefined
      : run({
          ...{ kind: "undelivered", url: undelivered, supplied: false },
          async read(messages) {
            subscriptions ??= listSubscriptions(context);
            return readUndeliveredMessages(messages, await subscriptions, context);
          },
        }),
  ]);
  return { open: counts[0], undelivered: counts[1], error };
}

async function importQueue(source: Source, timeLeft: TimeLeft, context: OperationsContext) {
  const { dynamodb, tables, clock } = context;
  const { waiting, in_flight } = await countMessages(source.url, context);
  const depth = waiting + in_flight;
  if (depth === 0) return;
  const key = { kind: "flag", id: `import ${source.kind}` };
  const [last] = await readItems(context, tables.Ops, [toItem(key, "Ops")]);
  if (Number(last?.left?.N) === depth && clock() < Number(last?.next_at?.N)) return;
  if (source.supplied && (await limitsReceives(source.url, context))) return;

  /** Stores the rows. @returns the messages that may be deleted */
  async function store(messages: readonly Message[]): Promise<Message[]> {
    const own = await source.read(messages);
    await storeFailures(
      own.flatMap(({ failure }) => failure ?? []),
      timeLeft,
      context,
    );
    // The app's own code is reading the queue. It deletes what it has handled.
    if (in_flight > 0) return [];
    const rows = await readDeadLetters(
      own.map(({ rowId }) => rowId),
      context,
    );
    return own.flatMap(({ message, rowId, arrivedAt }) => {
      const row = rows.get(rowId);
      if (row === undefined || (source.supplied && row.status === "open")) return [];
      return clock() - (arrivedAt ?? Date.parse(row.failed_at)) < KEEP_MILLISECONDS
        ? []
        : [message];
    });
  }

  const receivers = Math.min(limits.concurrency, Math.ceil(depth / 100));
  const left = await receiveAll(source.url, receivers, store, timeLeft, context);
  const Item = toItem({ ...key, left, next_at: clock() + REREAD_MILLISECONDS }, "Ops");
  await dynamodb.send(new PutItemCommand({ TableName: tables.Ops, Item }));
}

/** If a queue has a dead-letter queue itself, our receives would push the app's messages out of it. */
async function limitsReceives(QueueUrl: string, { sqs }: OperationsContext): Promise<boolean> {
  const command = new GetQueueAttributesCommand({ QueueUrl, AttributeNames: ["RedrivePolicy"] });
  return Boolean((await sqs.send(command)).Attributes?.RedrivePolicy);
}

/**
 * Receives each message once, deletes those that `handle` returns, and makes the others visible
 * again at the end. On a FIFO queue, a message that stays hides the later ones of its group.
 *
 * @returns how many messages were received and not deleted
 */
async function receiveAll(
  QueueUrl: string,
  receivers: number,
  handle: (messages: readonly Message[]) => Promise<readonly Message[]>,
  timeLeft: TimeLeft,
  { sqs }: OperationsContext,
): Promise<number> {
  const held = new Set<string | undefined>();
  const options = () => ({ abortSignal: abortBefore(timeLeft, 500) });
  const entriesOf = (handles: readonly (string | undefined)[]) =>
    handles.map((ReceiptHandle, index) => ({ Id: String(index), ReceiptHandle }));

  async function receive(): Promise<void> {
    while (timeLeft() > RESERVE_MILLISECONDS) {
      const { Messages = [] } = await sqs.send(
        new ReceiveMessageCommand({
          QueueUrl,
          MaxNumberOfMessages: limits.queueBatchEntries,
          VisibilityTimeout: HIDDEN_SECONDS,
          // Without a wait, SQS asks only some of its servers and can miss messages.
          WaitTimeSeconds: 1,
          MessageAttributeNames: ["All"],
          MessageSystemAttributeNames: ["All"],
        }),
        options(),
      );
      if (Messages.length === 0) return;
      for (const { ReceiptHandle } of Messages) held.add(ReceiptHandle);
      const handles = (await handle(Messages)).map(({ ReceiptHandle }) => ReceiptHandle);
      if (handles.length === 0) continue;
      const command = new DeleteMessageBatchCommand({ QueueUrl, Entries: entriesOf(handles) });
      const { Successful = [] } = await sqs.send(command, options());
      for (const { Id } of Successful) held.delete(handles[Number(Id)]);
    }
  }

  const results = await Promise.allSettled(Array.from({ length: receivers }, receive));
  await pMap(
    inBatches([...held], { maxEntries: limits.queueBatchEntries }),
    (handles) => {
      const Entries = entriesOf(handles).map((entry) => ({ ...entry, VisibilityTimeout: 0 }));
      return sqs.send(new ChangeMessageVisibilityBatchCommand({ QueueUrl, Entries }), options());
    },
    { concurrency: limits.concurrency },
  );
  for (const result of results) if (result.status === "rejected") throw result.reason;
  return held.size;
}
