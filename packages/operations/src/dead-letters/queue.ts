import { GetQueueAttributesCommand, type Message } from "@aws-sdk/client-sqs";
import { limits } from "@todoke/core/base/limits";
import type { TimeLeft } from "@todoke/core/base/time";
import { readCopyIds, saveCopyIds } from "@todoke/core/dead-letters/copy-ids";
import { sendLabelled } from "@todoke/core/dead-letters/labelled";
import type { DeadLetterKind, DeadLetterRow } from "@todoke/core/dead-letters/row";
import { toCopy } from "@todoke/core/dead-letters/send";
import { storeFailures } from "@todoke/core/dead-letters/store";
import { readDeadLetters, readMessages } from "@todoke/core/dead-letters/table";
import { deleteLastErrors } from "@todoke/core/retrying/left-over";
import type { OperationsContext } from "../base/context.ts";
import { listSubscriptions, type Subscription } from "../base/subscriptions.ts";
import { getMessageGroupId, receiveAll } from "./receive-all.ts";
import { type OwnMessage, readDeadLetterMessages, readUndeliveredMessages } from "./received.ts";

// Imports the messages of a dead-letter queue as rows. Each kind of dead letter has its own queue.
// Every message gets a row, and stays in the queue as the "copy" of that row while the row is open.
// For each batch that it receives, the import picks this component's messages, stores their rows,
// and deletes the copies that are no longer needed. A "long group" is a FIFO group that fills a
// whole batch, and so hides its later messages: see `sendToEnd`.
//
// If the app deletes a message that SQS has moved here before it is read, that message gets no row.
// If the app moves an undelivered notification back with SQS, its row stays open until it is
// handled.

export const getQueueUrlOfKind = (kind: DeadLetterKind, { queues }: OperationsContext) =>
  kind === "dead_letter" ? queues.deadLetters : queues.undelivered;

/**
 * If a queue has a dead-letter queue itself, our receives would push the app's messages out of it.
 * Such a queue is never read. So the messages that SQS moves there get no row, and no copy is deleted.
 */
export async function mayReceive(
  kind: DeadLetterKind,
  { sqs, queues }: OperationsContext,
): Promise<boolean> {
  if (kind !== "dead_letter" || !queues.deadLettersSupplied) return true;
  const { Attributes } = await sqs.send(
    new GetQueueAttributesCommand({
      QueueUrl: queues.deadLetters,
      AttributeNames: ["RedrivePolicy"],
    }),
  );
  return !Attributes?.RedrivePolicy;
}

export interface QueueToRead {
  readonly kind: DeadLetterKind;
  readonly url: string;
  /** How many messages the queue probably holds. */
  readonly depth: number;
  /** Whether long FIFO groups are read to their end. See {@link sendToEnd}. */
  readonly readsLongGroups: boolean;
  /** True ends the reading early. */
  isDone?(found: QueueFindings): boolean;
}

/** What a reading has found so far. */
export interface QueueFindings {
  /** The ids of the rows that it has created. */
  readonly created: Set<string>;
  /** The ids of the rows whose copy is in the queue. */
  readonly copied: Set<string>;
  /** The row of each message that it has deleted. */
  readonly removed: DeadLetterRow[];
  /** The ids of the copies that it has sent to the end of their group. */
  readonly sent: Set<string | undefined>;
}

/** A message of this component, with its row. */
interface Copy extends OwnMessage {
  readonly row: DeadLetterRow;
}

/**
 * Whether a copy stays in the queue. A redrive (the job's outcome `moved`) removes the copy. If the
 * event fails again, there is a new copy. Only that of the latest failure stays.
 */
const shouldStay = ({ row, failure }: Copy): boolean =>
  row.status === "open" &&
  row.job?.outcome !== "moved" &&
  row.last_message_id === failure.sourceMessageId;

/**
 * Creates the missing rows, and deletes the copies that are no longer needed. Messages of the app
 * or of another component stay. Two calls at once are harmless.
 *
 * @throws if SQS or DynamoDB fails. No message is deleted before its row is stored.
 */
export async function importQueueMessages(
  { kind, url, depth, readsLongGroups, isDone }: QueueToRead,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<QueueFindings & { readonly isComplete: boolean }> {
  const findings: QueueFindings = {
    created: new Set(),
    copied: new Set(),
    removed: [],
    sent: new Set(),
  };
  const longGroups = new Set<string | undefined>();
  let subscriptions: Promise<Subscription[]> | undefined;

  async function pickOwnMessages(messages: readonly Message[]): Promise<OwnMessage[]> {
    if (kind === "dead_letter") return readDeadLetterMessages(messages, context);
    subscriptions ??= listSubscriptions(context);
    return readUndeliveredMessages(messages, await subscriptions, context);
  }

  /** @returns the messages to delete */
  async function handle(messages: readonly Message[]): Promise<Message[]> {
    const copies = await storeRows(await pickOwnMessages(messages), findings, timeLeft, context);
    const [kept, removed] = [copies.filter(shouldStay), copies.filter((copy) => !shouldStay(copy))];
    for (const { row } of kept) findings.copied.add(row.message_id);
    findings.removed.push(...removed.map(({ row }) => row));

    // If a copy is removed, a long group moves on by itself. Otherwise its copies are in the way,
    // and with `readsLongGroups` they are sent to its end.
    const groups = new Set(messages.map(getMessageGroupId));
    const isFullOfOneGroup = messages.length === limits.queueBatchEntries && groups.size === 1;
    if (readsLongGroups && url.endsWith(".fifo") && isFullOfOneGroup && removed.length === 0) {
      longGroups.add([...groups][0]);
    }
    const inTheWay = kept.filter(
      ({ message }) =>
        longGroups.has(getMessageGroupId(message)) && !findings.sent.has(message.MessageId),
    );
    for (const id of await sendToEnd(inTheWay, url, timeLeft, context)) findings.sent.add(id);
    return [...removed, ...inTheWay].map(({ message }) => message);
  }

  // A group is back in its order only when all its copies have been sent to the end.
  const mayEnd = () => longGroups.size === 0 && isDone?.(findings) === true;
  const isComplete = await receiveAll({ url, depth, handle, isDone: mayEnd }, timeLeft, context);
  return { ...findings, isComplete };
}

/**
 * Stores the failures that are new. A message whose SQS id is not the id of its row also gets an
 * item in Ops that maps the one to the other, so that the API finds the row by either.
 */
async function storeRows(
  ownMessages: readonly OwnMessage[],
  { created }: QueueFindings,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<Copy[]> {
  const idOf = ({ message }: OwnMessage) => message.MessageId ?? "";
  const withOtherId = ownMessages.filter((received) => idOf(received) !== received.failure.id);
  const [existingRows, copyIds] = await Promise.all([
    readDeadLetters(
      ownMessages.map(({ failure }) => failure.id),
      context,
    ),
    readCopyIds(withOtherId.map(idOf), context),
  ]);
  const isIdMapped = (received: OwnMessage) => copyIds.get(idOf(received)) === received.failure.id;
  // A failure must not be stored twice. With `isCopy`, the row already has it. A message that SQS
  // has moved here (`isMoved`) may have been stored by an earlier import. The mapping of its id
  // proves that, because the mapping is saved after the failure.
  const isStored = (received: OwnMessage) =>
    received.isCopy ||
    (received.isMoved && isIdMapped(received) && existingRows.has(received.failure.id));
  const failures = ownMessages
    .filter((received) => !isStored(received))
    .map(({ failure }) => failure);
  const rows = new Map([...existingRows, ...(await storeFailures(failures, timeLeft, context))]);
  for (const id of rows.keys()) if (!existingRows.has(id)) created.add(id);
  // An undelivered notification is no longer retrying, so its retry row is deleted. If that fails,
  // the retry row expires by itself.
  const retryRows = ownMessages.flatMap(({ retryRow }) => retryRow ?? []);
  await deleteLastErrors(retryRows, context);
  const unmapped = withOtherId.filter((received) => !isIdMapped(received));
  await saveCopyIds(
    unmapped.map((received) => [idOf(received), received.failure.id]),
    timeLeft,
    context,
  );
  return ownMessages.flatMap((received) => {
    const row = rows.get(received.failure.id);
    return row ? [{ ...received, row }] : [];
  });
}

/**
 * SQS shows only the first ten messages of a FIFO group. To see the rest, each copy is sent to the
 * end of its group and then deleted, until the first one is in front again.
 *
 * SQS no longer knows the source queue of the new copies. Their order can change if this is
 * interrupted, or if a message arrives meanwhile. A job redrives from the rows, so it keeps the order.
 *
 * @returns the ids of the new copies
 * @throws unless SQS has accepted all of them
 */
async function sendToEnd(
  copies: readonly Copy[],
  url: string,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<string[]> {
  if (copies.length === 0) return [];
  const stored = await readMessages(
    copies.map(({ row }) => row),
    context,
  );
  const newCopies = copies.map(({ row, message: received }) => {
    const message = stored.get(row.message_id);
    if (message === undefined) throw new Error(`The body of ${row.message_id} was not found`);
    const copy = toCopy({
      id: row.message_id,
      sourceMessageId: row.last_message_id,
      message,
      reason: row.reason,
      detail: row.detail,
      eventType: row.event_type,
      eventId: row.event_id_guessed ? undefined : row.event_id,
      messageGroupId: getMessageGroupId(received),
    });
    return { ...copy, deduplicationId: received.MessageId ?? "" };
  });
  const ids = (await sendLabelled(context.sqs, url, newCopies, timeLeft)).map((outcome, index) => {
    if (outcome.kind === "unsent") throw new Error(outcome.error);
    return [outcome.messageId, newCopies[index]?.label.message_id ?? ""] as const;
  });
  // A later reading saves what is missing. Failing here would leave each copy twice.
  await saveCopyIds(ids, timeLeft, context).catch(() => undefined);
  return ids.map(([id]) => id);
}
