import { GetTopicAttributesCommand, PublishBatchCommand } from "@aws-sdk/client-sns";
import {
  ChangeMessageVisibilityBatchCommand,
  DeleteMessageBatchCommand,
  GetQueueAttributesCommand,
  ReceiveMessageCommand,
  SendMessageBatchCommand,
  type SendMessageBatchRequestEntry,
} from "@aws-sdk/client-sqs";
import { readLabel, toQueueAttributes } from "@todoke/core/messages/attributes";
import { CAUSED_BY_ATTRIBUTE, readCausedBy } from "@todoke/core/messages/caused-by";
import { checkRedriveOrder } from "./judge/dead-letters.ts";
import type { Judge } from "./judge/judge.ts";
import { checkDeletion } from "./judge/messages.ts";
import { checkNotification } from "./judge/notifications.ts";
import { checkSentLabel } from "./judge/subscriber.ts";
import { checkSentTimer, listExpectedTimers } from "./judge/timers.ts";
import { buildThingCreated, toSentEvent } from "./messages.ts";
import { type Queue, type SentEvent, toReceived } from "./queue.ts";
import type { Process, Response, SnsRefusal } from "./state.ts";

// The explorer's simulation of the calls to SNS and SQS that Todoke makes.

const SNS_CODES: Readonly<Record<SnsRefusal, string>> = {
  transient: "InternalError",
  throttled: "KMSThrottling",
  permanent: "InvalidParameter",
  request: "InvalidParameter",
};

/** Answers one call to SNS, with the response that the explorer has chosen for it. */
export function callSns(judge: Judge, command: unknown, by: Process, response: Response): unknown {
  const { notifications, refused, topicMaxBytes } = judge.state;
  if (command instanceof GetTopicAttributesCommand)
    return { Attributes: { MaximumMessageSize: String(topicMaxBytes) } };
  if (!(command instanceof PublishBatchCommand))
    throw new TypeError("This SNS call is not simulated");
  const entries = (command.input.PublishBatchRequestEntries ?? []).map((entry) => {
    return { ...entry, eventId: entry.MessageAttributes?.event_id?.StringValue ?? "" };
  });
  const countRefusal = (eventId: string, code: string) => {
    const recording = judge.recordings.get(eventId);
    if (recording === undefined || code === SNS_CODES.throttled) return;
    recording.refusals += 1;
    recording.isRefusedPermanently ||= code === SNS_CODES.permanent;
  };
  if (entries.some(({ eventId }) => refused.get(eventId) === "request")) {
    if (entries.length === 1) countRefusal(entries[0]?.eventId ?? "", SNS_CODES.request);
    const message = "Invalid parameter: Message attribute value";
    throw Object.assign(new Error(message), { name: "InvalidParameterException" });
  }
  return answerEach(entries, response, (entry, fault) => {
    const { eventId, Subject = "", Message = "" } = entry;
    if (Subject.length > 100 || Message.length > topicMaxBytes) {
      judge.violate("no loss", `${eventId} is recorded with a notification that SNS never accepts`);
    }
    const refusal = refused.get(eventId);
    const Code = refusal ? SNS_CODES[refusal] : fault;
    if (Code !== undefined) {
      countRefusal(eventId, Code);
      return { Code };
    }
    const messageId = `sns-${notifications.length + 1}`;
    const notification = { eventId, messageId, by, call: by.answered + 1, isAnswered: false };
    notifications.push(notification);
    checkNotification(judge, entry, notification);
    return { MessageId: messageId };
  });
}

export function callSqs(judge: Judge, command: unknown, by: Process, response: Response): unknown {
  const { queue, deadLetterQueue, now } = judge.state;
  if (command instanceof SendMessageBatchCommand) {
    const target = command.input.QueueUrl === queue.url ? queue : deadLetterQueue;
    const sendsEvents = by.kind === "subscriber" || by.kind === "producer";
    const send = by.kind === "timers" ? sendDueEvent : sendsEvents ? sendEvent : sendDeadLetter;
    return answerEach(command.input.Entries, response, (entry, Code) =>
      Code ? { Code } : { MessageId: send(judge, entry, target, by) },
    );
  }
  if (command instanceof ChangeMessageVisibilityBatchCommand) {
    const target = by.kind === "consumer" ? queue : deadLetterQueue;
    return answerEach(command.input.Entries, response, (entry, Code) => {
      const message = Code ? undefined : target.held(entry.ReceiptHandle);
      if (message) message.visibleAt = now + (entry.VisibilityTimeout ?? 0) * 1_000;
      return Code ? { Code } : {};
    });
  }
  // Lambda receives from the event queue, so all other calls are about the dead-letter queue.
  if (command instanceof GetQueueAttributesCommand) {
    const visible = deadLetterQueue.visible(now).length;
    return {
      Attributes: {
        ApproximateNumberOfMessages: String(visible),
        ApproximateNumberOfMessagesNotVisible: String(deadLetterQueue.queued().length - visible),
      },
    };
  }
  if (command instanceof ReceiveMessageCommand) {
    const { MaxNumberOfMessages = 1, VisibilityTimeout = 30 } = command.input;
    const messages = deadLetterQueue.visible(now).slice(0, MaxNumberOfMessages);
    deadLetterQueue.take(messages, now, VisibilityTimeout);
    return { Messages: messages.map(toReceived) };
  }
  if (command instanceof DeleteMessageBatchCommand) {
    return answerEach(command.input.Entries, response, ({ ReceiptHandle }) => {
      const message = deadLetterQueue.held(ReceiptHandle);
      if (message) {
        message.state = "deleted";
        checkDeletion(judge, message);
      }
      return {};
    });
  }
  throw new TypeError("This SQS call is not simulated");
}

function sendEvent(
  judge: Judge,
  entry: SendMessageBatchRequestEntry,
  target: Queue,
  by: Process,
): string {
  const {
    MessageBody: body = "",
    MessageGroupId: group,
    MessageDeduplicationId: deduplicationId,
  } = entry;
  // A sender that is not a producer is the subscriber.
  const event = judge.eventOf(by) ?? readLabelEvent(judge, body);
  return target.send({ body, group, deduplicationId, events: [event] }, judge.state.now).id;
}

function sendDueEvent(
  judge: Judge,
  entry: SendMessageBatchRequestEntry,
  target: Queue,
  by: Process,
): string {
  const { MessageBody: body = "", MessageAttributes: attributes = {} } = entry;
  const { MessageGroupId: group, MessageDeduplicationId: deduplicationId } = entry;
  const settingId = readCausedBy(attributes[CAUSED_BY_ATTRIBUTE]?.StringValue)?.event_id;
  const timer = listExpectedTimers(judge).find((expected) => expected.settingId === settingId);
  const event = {
    ...toSentEvent(buildThingCreated(JSON.parse(body).data.id)),
    dueAt: timer?.dueAt,
  };
  checkSentTimer(judge, event, by);
  const message = { body, attributes, group, deduplicationId, events: [event] };
  return target.send(message, judge.state.now).id;
}

/** The subscriber sends one type of event. Its note is the label that it has bought from the shop. */
function readLabelEvent(judge: Judge, body: string): SentEvent {
  const { id, note } = JSON.parse(body).data;
  const event = toSentEvent(buildThingCreated(id, note));
  checkSentLabel(judge, event);
  return event;
}

/** Sends a dead letter: as a copy to the dead-letter queue, or as a redrive to the event queue. */
function sendDeadLetter(judge: Judge, entry: SendMessageBatchRequestEntry, target: Queue): string {
  const { MessageBody: body = "", MessageAttributes: attributes = {} } = entry;
  const { MessageGroupId: group, MessageDeduplicationId: deduplicationId } = entry;
  const id = readLabel(toQueueAttributes(attributes))?.message_id ?? "";
  const { originId = id, events = [] } = judge.deadLetters.get(id) ?? {};
  const message = target.send(
    { body, attributes, group, deduplicationId, originId, events },
    judge.state.now,
  );
  if (target === judge.state.queue) checkRedriveOrder(judge, message, id);
  return message.id;
}

/**
 * Builds the answer to a batch call. The successful entries are reversed, so that code which relies
 * on their order fails.
 */
function answerEach<Entry extends { readonly Id: string | undefined }>(
  entries: readonly Entry[] | undefined,
  response: Response,
  execute: (
    entry: Entry,
    fault: string | undefined,
  ) => { readonly Code?: string; readonly MessageId?: string },
) {
  const results = (entries ?? []).map((entry, position) => {
    const fault =
      response.kind === "partial" && response.position === position ? response.code : undefined;
    return { Id: entry.Id, ...execute(entry, fault) };
  });
  return {
    Successful: results.filter(({ Code }) => !Code).reverse(),
    Failed: results
      .filter(({ Code }) => Code)
      .map((result) => ({ ...result, SenderFault: result.Code !== "InternalError" })),
  };
}
