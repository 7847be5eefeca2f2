// Turns the messages that queue.ts receives from a dead-letter queue into failures that can be
// stored as rows. It decides for each message whether it is this component's, and whether its row
// exists.
import type { Message } from "@aws-sdk/client-sqs";
import {
  type ErrorFacts,
  errorCases,
  parseThrownFacts,
  storedRefusalStates,
} from "@todoke/core/base/error-facts";
import { parseJson } from "@todoke/core/base/json";
import type { KnownReason, UndeliveredReason } from "@todoke/core/base/reasons";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import { rowOf } from "@todoke/core/dead-letters/send";
import type { FailedMessage } from "@todoke/core/dead-letters/store";
import { readDeadLetters } from "@todoke/core/dead-letters/table";
import {
  type Label,
  producersAttributes,
  readLabel,
  toQueueAttributes,
} from "@todoke/core/messages/attributes";
import { RESENT_ATTRIBUTE } from "@todoke/core/messages/resent";
import {
  findLastErrors,
  type LastErrorRow,
  toFailureNoteRow,
} from "@todoke/core/retrying/left-over";
import { toRetryRow } from "@todoke/core/retrying/rows";
import { readNotification } from "@todoke/core/subscriber/subscriber";
import { findUnstoredForm } from "@todoke/core/upgrades/queued-dead-letters";
import * as z from "zod";
import type { OperationsContext } from "../base/context.ts";
import type { Subscription } from "../base/subscriptions.ts";
import { toEarlierAttempt } from "../contract/error-facts.ts";

/** A message in the dead-letter queue or the undelivered queue that belongs to this component. */
export interface OwnMessage {
  readonly message: Message;
  /** What the message adds to its row. Its `id` is the row's id. */
  readonly failure: FailedMessage;
  /** The message's failure is already stored, so the message is only the copy of that row. */
  readonly isCopy: boolean;
  /** SQS has moved the message here from another queue. */
  readonly isMoved: boolean;
  /**
   * The retry row of a notification that SQS has given up on. Remove it when the failure is stored.
   */
  readonly retryRow?: LastErrorRow | undefined;
}

export const toQueueMessage = ({ Body = "", MessageAttributes = {} }: Message) => ({
  body: Body,
  messageAttributes: toQueueAttributes(MessageAttributes),
});

/** The fields of a failure that SQS itself gives. */
export const toCommonFields = ({ MessageId = "", Attributes = {} }: Message) => ({
  id: MessageId,
  sourceMessageId: MessageId,
  receiveCount: Number(Attributes.ApproximateReceiveCount ?? 1),
  messageGroupId: Attributes.MessageGroupId,
});

/**
 * On a standard queue, a message that SQS has moved keeps the time at which it was first sent. So
 * the current time stands for its arrival.
 */
const estimateArrival = (
  { Attributes = {} }: Message,
  isMoved: boolean,
  { clock }: OperationsContext,
) =>
  isMoved && Attributes.SequenceNumber === undefined ? clock() : Number(Attributes.SentTimestamp);

const parseLabel = (message: Message) => readLabel(toQueueMessage(message).messageAttributes);

const LabelledFacts = z
  .object({
    case: z.enum(errorCases),
    function: z.string(),
    class: z.string(),
    location: z.string(),
    unknown_type: z.string(),
    stored_refusal: z.enum(storedRefusalStates),
    stored_result: z.literal(true),
    mistake: z.literal(true),
  })
  .partial();

const parseLabelFacts = (label: Label | undefined): ErrorFacts | undefined =>
  LabelledFacts.safeParse(parseJson(label?.error_facts ?? "")).data;

const readLabelledRows = (messages: readonly Message[], context: OperationsContext) =>
  readDeadLetters(
    messages.flatMap((message) => parseLabel(message)?.message_id ?? []),
    context,
  );

/**
 * What a message of this component in the dead-letter queue can be.
 *
 * - `isMoved`, `isCopy`: see {@link OwnMessage}.
 * - `rowFrom`: its row is the one that the label names, or the one for its body. As in the consumer,
 *   a body that was edited gets a row of its own.
 * - `sourceFrom`: the message that failed is the one that the label names, or this one.
 */
const CASES = {
  /** SQS gave up on an event. */
  moved: { isMoved: true, isCopy: false, rowFrom: "body", sourceFrom: "message" },
  /**
   * A `without_row` (see below) that the app redrove before the sweeper had read it. SQS then gave
   * up on it.
   */
  moved_without_row: { isMoved: true, isCopy: false, rowFrom: "label", sourceFrom: "message" },
  /** The label names no row, so the message is all there is of its dead letter. */
  unnamed_row: { isMoved: false, isCopy: false, rowFrom: "body", sourceFrom: "message" },
  /** The label names a row that the consumer has left to the sweeper. */
  without_row: { isMoved: false, isCopy: false, rowFrom: "label", sourceFrom: "label" },
  /** The row exists, and already has this failure. */
  copy: { isMoved: false, isCopy: true, rowFrom: "label", sourceFrom: "label" },
  /**
   * The label names a row, but the message has another body, or a failure that the consumer could
   * not store.
   */
  new_failure: { isMoved: false, isCopy: false, rowFrom: "body", sourceFrom: "label" },
} as const;

/**
 * Chooses the entry of `CASES` for a message. The first check that matches decides.
 *
 * @param row the row that the label names
 * @param rowIdOfBody the row that the message's body belongs to
 * @returns `foreign` for a message of the app or of another component
 */
export function classifyDeadLetterMessage(
  message: Message,
  row: Pick<DeadLetterRow, "message_id" | "failed_at" | "history"> | undefined,
  rowIdOfBody: string,
  { queues, tables }: Pick<OperationsContext, "queues" | "tables">,
): keyof typeof CASES | "foreign" {
  const label = parseLabel(message);
  const movedFrom = message.Attributes?.DeadLetterQueueSourceArn?.split(":").at(-1);
  const unstored = label && findUnstoredForm(label, tables.TodokeDeadLetters);
  const isLeftToSweeper = unstored === "left_to_sweeper";

  if (movedFrom !== undefined) {
    if (movedFrom !== queues.events.split("/").at(-1)) return "foreign";
    return isLeftToSweeper && !row ? "moved_without_row" : "moved";
  }
  // In a queue that the app supplied, only proof makes a message ours.
  if (label === undefined) return queues.deadLettersSupplied ? "foreign" : "moved";
  // A label that names an unknown row is from another component.
  if (!row && unstored === undefined) return "foreign";
  // A redrive sets `job_id`, and the consumer keeps it only in a copy that it leaves to the
  // sweeper. So a job has sent this message to the event queue, and only SQS can have put it here.
  if (label.job_id !== undefined && !isLeftToSweeper) return "moved";
  if (unstored === "unnamed_row") return "unnamed_row";
  if (!row) return "without_row";
  // A message that was left to the sweeper can already have a row. If the sweeper has stored that
  // row from this message, it is newer than the message. An older row has an earlier failure.
  const wasSentBeforeRow = Number(message.Attributes?.SentTimestamp) < Date.parse(row.failed_at);
  if (isLeftToSweeper && !wasSentBeforeRow) return "new_failure";
  // A row keeps only its latest correction, and a copy may hold an earlier one.
  if (row.history.some(({ action }) => action === "corrected")) return "copy";
  return rowIdOfBody === row.message_id ? "copy" : "new_failure";
}

/** Picks this component's messages from those of the dead-letter queue. */
export async function readDeadLetterMessages(
  messages: readonly Message[],
  context: OperationsContext,
): Promise<OwnMessage[]> {
  const [rows, firstAttempts] = await Promise.all([
    readLabelledRows(messages, context),
    readFirstAttempts(messages, context),
  ]);
  return messages.flatMap((message): OwnMessage[] => {
    const label = parseLabel(message);
    const common = toCommonFields(message);
    const record = { ...toQueueMessage(message), messageId: common.id };
    const rowOfBody = rowOf({ record, body: record.body }, rows);
    const caseName = classifyDeadLetterMessage(
      message,
      rows.get(label?.message_id ?? ""),
      rowOfBody.id,
      context,
    );
    if (caseName === "foreign") return [];

    const { isMoved, isCopy, rowFrom, sourceFrom } = CASES[caseName];
    const { reason, detail } = record.messageAttributes;
    const failure: FailedMessage = {
      ...common,
      ...rowOfBody,
      ...(rowFrom === "label" && { id: label?.message_id ?? rowOfBody.id }),
      ...(sourceFrom === "label" && label && { sourceMessageId: label.source_message_id }),
      at: estimateArrival(message, isMoved, context),
      firstFailedAt: firstAttempts.get(message),
      kind: "dead_letter",
      reason: (!isMoved && reason?.stringValue) || ("too_many_receives" satisfies KnownReason),
      detail: isMoved ? undefined : detail?.stringValue,
      facts: parseLabelFacts(label),
      eventId: label?.event_id,
      eventType: label?.event_type,
      jobId: label?.job_id,
    };
    return [{ message, failure, isCopy, isMoved }];
  });
}

/**
 * When the consumer first failed on each message that SQS has moved here. A consumer that crashes
 * stores no retry row, and a message with several events has its rows under other ids.
 */
async function readFirstAttempts(messages: readonly Message[], context: OperationsContext) {
  // The consumer's own copies have a label, and are most of the queue.
  const moved = messages.filter(
    (message) => message.Attributes?.DeadLetterQueueSourceArn ?? parseLabel(message) === undefined,
  );
  const retryRows = moved.map(({ MessageId = "" }) => toRetryRow("consumer", MessageId));
  const stored = await findLastErrors(retryRows, context);
  return new Map(moved.map((message, index) => [message, stored[index]?.first_at]));
}

/** Lambda adds these to an event that it has given up. SNS adds nothing. */
const FAILURE_ATTRIBUTE = /^(RequestID|ErrorCode|ErrorMessage|AWS\..*)$/;

/**
 * Finds the event, the subscriber and the error of each message in the undelivered queue. A message
 * gets there in one of three ways:
 * 1. SQS has moved it from a subscriber's queue (`isMoved`). The subscriber's retry row has the
 *    last error.
 * 2. A subscriber has given up, and has sent it there. Its label names the subscriber's queue in
 *    `given_up_in`, and its attributes have the error.
 * 3. SNS or Lambda could not deliver it, so it names no queue. Lambda's attributes have the error.
 *
 * A message whose label names an existing undelivered row is only that row's copy, unless SQS has
 * moved it.
 */
export async function readUndeliveredMessages(
  messages: readonly Message[],
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<OwnMessage[]> {
  const [attempts, rows] = await Promise.all([
    readLastAttempts(messages, subscriptions, context),
    readLabelledRows(messages, context),
  ]);
  return messages.map((message) => {
    const { body, messageAttributes } = toQueueMessage(message);
    const attributes = Object.entries(producersAttributes(messageAttributes));
    const texts = Object.fromEntries(
      attributes.map(([name, attribute]) => [name, attribute.stringValue]),
    );
    const attempt = attempts.get(message);
    const label = parseLabel(message);
    const movedFrom = message.Attributes?.DeadLetterQueueSourceArn ?? attempt?.queueArn;
    const isMoved = movedFrom !== undefined;
    const queueArn = movedFrom ?? label?.given_up_in;
    // If the message names no queue, SNS's envelope names the subscription.
    const subscriptionArn = /"UnsubscribeURL"\s*:\s*"[^"]*SubscriptionArn=([^"&]+)/.exec(body)?.[1];
    const subscription = subscriptions.find((candidate) =>
      queueArn ? candidate.endpoint === queueArn : candidate.subscriptionArn === subscriptionArn,
    );
    const deliveryError = queueArn
      ? ""
      : [texts.ErrorCode, texts.ErrorMessage].filter(Boolean).join(": ");
    const notification = readNotification(body, texts);
    // The row stores the message as it was published: without the mark that an operator has sent it
    // again, and without the attributes of a failed delivery.
    const originalAttributes = attributes.filter(
      ([name]) => name !== RESENT_ATTRIBUTE && (!deliveryError || !FAILURE_ATTRIBUTE.test(name)),
    );
    const row = isMoved ? undefined : rows.get(label?.message_id ?? "");
    const isCopy = row?.kind === "undelivered";
    const failure: FailedMessage = {
      ...toCommonFields(message),
      ...(isCopy && { id: row.message_id, sourceMessageId: row.last_message_id }),
      kind: "undelivered",
      message: { body, messageAttributes: Object.fromEntries(originalAttributes) },
      reason: (isMoved ? "subscriber_failed" : "delivery_failed") satisfies UndeliveredReason,
      detail: deliveryError || attempt?.error,
      // The subscriber has given up, and has sent this copy itself. If it dies after that, it sends
      // a second copy. Both get the id of the original message, and so one row.
      ...(!isMoved &&
        label?.given_up_in && {
          id: label.source_message_id,
          sourceMessageId: label.source_message_id,
          reason: (messageAttributes.reason?.stringValue === "handler_removed"
            ? "handler_removed"
            : "subscriber_gave_up") satisfies UndeliveredReason,
          detail: messageAttributes.detail?.stringValue,
        }),
      subscriber: subscription?.name ?? queueArn?.split(":").at(-1),
      eventId: notification?.eventId,
      eventType: notification?.eventType,
      at: estimateArrival(message, isMoved, context),
      firstFailedAt: attempt?.firstAt,
    };
    // The facts must describe the error in `detail`. They come from the label of a subscriber that
    // gave up, or from the last attempt. If they name no `case`, the error's class and location are
    // parsed from its text.
    const attemptFacts = failure.detail === attempt?.error ? attempt?.facts : undefined;
    const statedFacts = !isMoved && label?.given_up_in ? parseLabelFacts(label) : attemptFacts;
    const facts = {
      ...(statedFacts?.case ? { case: statedFacts.case } : parseThrownFacts(failure.detail ?? "")),
      ...toEarlierAttempt(statedFacts),
      ...(statedFacts?.mistake && { mistake: statedFacts.mistake }),
    };
    return { message, failure: { ...failure, facts }, isCopy, isMoved, retryRow: attempt?.row };
  });
}

interface LastAttempt {
  readonly row: LastErrorRow;
  readonly queueArn: string | undefined;
  readonly error: string | undefined;
  readonly facts: ErrorFacts | undefined;
  readonly firstAt: string | undefined;
}

/** SQS keeps the id when it moves a message, so the subscriber's retry row has its last error. */
async function readLastAttempts(
  messages: readonly Message[],
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<ReadonlyMap<Message, LastAttempt>> {
  const ownQueues = subscriptions.filter(({ own }) => own).map(({ endpoint }) => endpoint);
  // The rows that may have each message's last error. If SQS does not name the queue that the
  // message came from, the retry row of each own subscriber is tried.
  const candidates = messages.flatMap((message) => {
    const { MessageId = "", Attributes = {} } = message;
    const source = Attributes.DeadLetterQueueSourceArn;
    const retries = (source ? [source] : ownQueues).map((queueArn) => ({
      message,
      queueArn,
      row: toRetryRow({ queueArn }, MessageId),
    }));
    // A message can have a failure note instead of a retry row. A retry row is newer, so it comes
    // last and wins.
    return [{ message, queueArn: source, row: toFailureNoteRow(MessageId) }, ...retries];
  });
  const rows = candidates.map(({ row }) => row);
  const lastErrors = await findLastErrors(rows, context);
  const attempts = new Map<Message, LastAttempt>();
  for (const [index, { message, queueArn, row }] of candidates.entries()) {
    const stored = lastErrors[index];
    if (stored === undefined) continue;
    const own = { error: stored.error, facts: stored.error_facts };
    const { error, facts } = own.error === undefined ? (attempts.get(message) ?? own) : own;
    const firstAt = stored.first_at;
    attempts.set(message, { row, queueArn: queueArn ?? stored.queue_arn, error, facts, firstAt });
  }
  return attempts;
}
