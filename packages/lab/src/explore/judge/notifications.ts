import type { PublishBatchRequestEntry } from "@aws-sdk/client-sns";
import type { Message, SentEvent } from "../queue.ts";
import type { Notification } from "../state.ts";
import { formatNotification, type Judge, type Recording, runsOverlap } from "./judge.ts";

/** Checks the content, the number of copies and the order of an entry that SNS has accepted. */
export function checkNotification(
  judge: Judge,
  entry: PublishBatchRequestEntry,
  { eventId, by }: Notification,
): void {
  const recording = judge.recordings.get(eventId);
  if (recording === undefined) {
    judge.violate("no ghosts", `${eventId} was published, but is not recorded`);
    return;
  }
  if (recording.notification === undefined) {
    judge.violate("no ghosts", `${eventId} was published, but has no notification`);
    return;
  }
  const { event_id: _id, event_type: _type, ...attributes } = entry.MessageAttributes ?? {};
  const attributePairs = Object.entries(attributes).map(([name, value]) => [
    name,
    value.StringValue,
  ]);
  const text = formatNotification(entry.Message, entry.Subject, attributePairs);
  if (text !== recording.notification) {
    judge.violate(
      "identical notifications",
      `${eventId} was published as ${text}, but recorded as ${recording.notification}`,
    );
  }
  const { queue, notifications } = judge.state;
  const copies = notifications.filter((notification) => notification.eventId === eventId);
  const excused = copies
    .slice(0, -1)
    .filter((copy, index) => mayBeRepeated(copy, copies.slice(index + 1), recording));
  if (copies.length > 1 + excused.length + recording.operatorResends) {
    judge.violate("few duplicates", `${eventId} was published again without a fault or an overlap`);
  }
  const message = queue.messages.find(({ events }) =>
    events.some((event) => event.eventId === eventId),
  );
  if (entry.MessageGroupId !== message?.group) {
    judge.violate("nothing changes silently", `${eventId} was published without its message group`);
  }
  // An operator may publish an event ahead of its group.
  if (message && queue.fifo && by.kind !== "operator" && !judge.isResent(eventId))
    checkOrder(judge, message, eventId);
}

/**
 * Whether a published copy excuses one more. The process that published it has three excuses:
 *
 * - It may not have marked the row: a call failed from the publish on, the process was killed, or
 *   it was short of time.
 * - It ran at the same time as the process of a later copy, and one of the two is a consumer that
 *   has not recorded the event.
 * - It ran at the same time as an operator who published a later copy, and has itself published a
 *   later copy too.
 */
const mayBeRepeated = (
  { by, call: publishCallNumber }: Notification,
  later: readonly Notification[],
  recording: Recording,
): boolean =>
  by.lastFaultAt >= publishCallNumber ||
  by.wasShortOfTime ||
  later.some(
    (copy) =>
      runsOverlap(by, copy.by) &&
      ([by, copy.by].some((process) => process.kind === "consumer" && process !== recording.by) ||
        // A consumer with a second message of the event can find the row that an operator made pending.
        (copy.by.kind === "operator" && later.some((laterCopy) => laterCopy.by === by))),
  );

/** Checks that no earlier event of the message group still waits for its notification. */
function checkOrder(judge: Judge, ownMessage: Message, eventId: string): void {
  for (const message of judge.state.queue.messages) {
    if (message.group !== ownMessage.group) continue;
    for (const event of message.events) {
      if (event.eventId === eventId) return;
      if (isWaiting(judge, message, event)) {
        judge.violate(
          message === ownMessage ? "independent of the batch" : "isolation",
          `${eventId} was published before ${event.eventId} of its message group`,
        );
      }
    }
  }
}

/** Whether the event's notification is still to come. */
const isWaiting = (judge: Judge, message: Message, event: SentEvent): boolean =>
  event.kind === "valid" &&
  !judge.isPublished(event.eventId) &&
  !judge.isSilent(event.eventId) &&
  !judge.isResent(event.eventId) &&
  !judge.isSuperseded(event) &&
  !judge.hasDeadLetter(message, event) &&
  judge.inboxRow(event.eventId)?.parked_at === undefined;
