// The explorer's checks of SQS messages: none is deleted too early, and none stays in a queue for
// ever.
import type { BatchResult } from "@todoke/core/consumer/result";
import type { Message, SentEvent } from "../queue.ts";
import type { Process } from "../state.ts";
import { mayLackCommit } from "./commits.ts";
import { mayLackNeeded } from "./decisions.ts";
import type { Judge } from "./judge.ts";

/** A message may leave its queue only when each of its events is processed or is a dead letter. */
export function checkDeletion(judge: Judge, message: Message): void {
  for (const event of message.events) {
    if (judge.isProcessed(event) || judge.hasDeadLetter(message, event)) continue;
    judge.violate(
      "no loss",
      `${message.id} was deleted, but ${event.eventId} is neither recorded nor a dead letter`,
    );
  }
}

/** Without a fault, a consumer must finish every message, whatever else is in the batch. */
export function checkBatch(
  judge: Judge,
  consumer: Process,
  batch: readonly Message[],
  result: BatchResult,
): void {
  // Summaries count events by their ids. Without an id, each copy of a message would count.
  if (result.events.some(({ outcome, eventId }) => outcome.kind === "superseded" && !eventId)) {
    judge.violate("nothing changes silently", "a superseded event is reported without its id");
  }
  for (const { outcome, eventId = "" } of result.events) {
    // A business row with the event's id proves nothing, because the app may have imported it.
    if (outcome.kind === "skipped" && judge.isForgotten(eventId))
      judge.violate("safe by default", `${eventId} was skipped without an inbox row or a receipt`);
  }
  if (consumer.lastFaultAt > 0 || consumer.wasShortOfTime) return;
  const { queue, refused, store } = judge.state;
  const mayWait = ({ eventId, payload }: SentEvent) =>
    refused.has(eventId) ||
    // On a standard queue, the event that creates the row may arrive later.
    (!queue.fifo && payload.type === "thing.renamed" && !store.rows("Things").has(payload.thing));
  for (const message of batch) {
    const group = queue.fifo ? batch.filter(({ group }) => group === message.group) : [message];
    const events = group.flatMap((member) => member.events);
    // A group may also wait after `NotYet`, or for its producer's commit.
    if (events.some((event) => mayWait(event) || mayLackNeeded(judge, event, consumer))) continue;
    if (events.some((event) => mayLackCommit(judge, event, consumer))) continue;
    if (result.failedMessageIds.includes(message.id)) {
      judge.violate("isolation", `${message.id} needs a redelivery, although no call failed`);
    }
    const pending = message.events.find(
      (event) =>
        judge.inboxRow(event.eventId)?.status?.S === "pending" &&
        !judge.isResent(event.eventId) &&
        !judge.hasDeadLetter(message, event),
    );
    if (pending)
      judge.violate("isolation", `${pending.eventId} was left pending, although no call failed`);
  }
}

/** After some deliveries without faults, only crashing messages and their FIFO groups may remain. */
export function checkQuarantine(judge: Judge): void {
  const { queue } = judge.state;
  const crashing = queue
    .queued()
    .filter(({ events }) => events.some(({ kind }) => kind === "crashing"));
  for (const message of queue.queued()) {
    if (
      crashing.some(
        (blocker) => blocker === message || (queue.fifo && blocker.group === message.group),
      )
    )
      continue;
    judge.violate("isolation", `${message.id} is blocked by a message that crashes the consumer`);
  }
}

/** After recovery, no work may be left. */
export function checkDrained(judge: Judge): void {
  const { state } = judge;
  for (const { id } of state.queue.queued())
    judge.violate("isolation", `${id} never leaves the queue`);
  for (const eventId of [...judge.recordings.keys(), ...judge.paid.keys()]) {
    if (judge.isSilent(eventId)) continue;
    if (judge.isPublished(eventId) || judge.recordings.get(eventId)?.isRefusedPermanently) continue;
    judge.violate("no loss", `${eventId} is committed, but was never published`);
  }
  for (const [eventId, { status, parked_at }] of state.inboxRows()) {
    if (status?.S !== "sent" && !parked_at) judge.violate("no loss", `${eventId} stays pending`);
  }
  for (const [key, { kind, ended_at }] of state.store.rows("Ops")) {
    if (kind?.S === "job" && !ended_at) judge.violate("no loss", `${key} never ends`);
  }
  for (const { id } of listMessagesWithoutOpenRow(judge))
    judge.violate("no loss", `${id} stays in the dead-letter queue without an open dead letter`);
}

/** The messages in the dead-letter queue that must still get a row, or be deleted. */
export function listMessagesWithoutOpenRow({ state, deadLetters }: Judge): readonly Message[] {
  const rows = state.deadLetterRows();
  const open = [...deadLetters].filter(([id]) => rows.get(id)?.status?.S === "open");
  return state.deadLetterQueue
    .queued()
    .filter(({ originId }) => !open.some(([, deadLetter]) => deadLetter.originId === originId));
}

/** When the queue is empty, each dead letter that a finished job has redriven must have a result. */
export function checkRedrives(judge: Judge): void {
  for (const [id, { job }] of judge.state.deadLetterRows()) {
    const isDone = judge.state.store.rows("Ops").get(`job|${job?.M?.id?.S}`)?.state?.S === "done";
    if (isDone && job?.M?.outcome?.S === "moved")
      judge.violate("no loss", `the redrive of ${id} has no result`);
  }
}
