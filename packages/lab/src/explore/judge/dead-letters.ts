// The explorer's checks of dead letters: why each was stored, how it was closed, and the order of
// redrives.
import { limits } from "@todoke/core/base/limits";
import { unpackMessage } from "@todoke/core/dead-letters/items";
import { WAIT_SECONDS } from "../../domain.ts";
import type { Row } from "../expression.ts";
import type { Message, SentEvent } from "../queue.ts";
import { isDeadLetterRow, type Process } from "../state.ts";
import type { Change } from "../store.ts";
import { checkDropped } from "./commits.ts";
import { mayLackNeeded } from "./decisions.ts";
import { type DeadLetter, type Judge, runsOverlap, SKEW_MILLISECONDS } from "./judge.ts";

/** Checks the dead letters that one write has stored, updated or closed. */
export function checkDeadLetters(judge: Judge, changes: readonly Change[], by: Process): void {
  for (const { table, before, after } of changes) {
    // The consumer counts a crash of a message in advance, and clears the count if it survives.
    if (table === "Ops" && after?.kind?.S === "crash") {
      const messageId = after.id?.S ?? "";
      judge.crashCounters.set(messageId, [...(judge.crashCounters.get(messageId) ?? []), by]);
    }
    if (!after || !isDeadLetterRow(after)) continue;
    const deadLetter =
      judge.deadLetters.get(after.message_id?.S ?? "") ?? checkNewDeadLetter(judge, after);
    const isNewFailure = before?.last_message_id?.S !== after.last_message_id?.S;
    if (isNewFailure && by.kind === "consumer") checkReason(judge, deadLetter, after, by);
    if (before?.status?.S !== after.status?.S) checkClosing(judge, deadLetter, after);
  }
  if (changes.some(({ table }) => table === "TodokeDeadLetters")) checkOpenRows(judge);
}

const listDeadLetterItems = ({ state }: Judge): readonly Row[] => [
  ...state.store.rows("TodokeDeadLetters").values(),
];

/** Checks and remembers a new dead letter. It counts only for the events that its stored body holds. */
function checkNewDeadLetter(judge: Judge, { pk, message_id, source_message_id }: Row): DeadLetter {
  const chunks = listDeadLetterItems(judge).flatMap((item) =>
    item.pk?.S === pk?.S && item.chunk?.B ? [item.chunk.B] : [],
  );
  const body = chunks.length > 0 ? unpackMessage(chunks).body : "";
  const source = judge.messages().find(({ id }) => id === source_message_id?.S);
  const { originId = "", events = [] } = source ?? {};
  if (
    judge.deadLetters.values().some((other) => other.originId === originId && other.body === body)
  ) {
    judge.violate("one effect", `${originId} is stored as a dead letter twice`);
  }
  const stored = events.filter(
    ({ eventId }) => body === source?.body || body.includes(`"${eventId}"`),
  );
  const deadLetter = { originId, body, events: stored };
  judge.deadLetters.set(message_id?.S ?? "", deadLetter);
  return deadLetter;
}

/** Checks that the consumer was right to refuse these events, and that the row explains why. */
function checkReason(judge: Judge, { originId, events }: DeadLetter, row: Row, by: Process): void {
  const reason = `${row.reason?.S}: ${row.detail?.S}`;
  if (row.reason?.S === "rolled_back") for (const event of events) checkDropped(judge, event);
  const isCrash = row.reason?.S === "ended_process";
  // `ended_process` is right if the consumer can have counted enough crashes of the message.
  if (isCrash && countPossibleCrashes(judge, row.last_message_id?.S ?? "", by) >= limits.maxCrashes)
    return;
  // A message that crashes the consumer is refused as a whole. Otherwise each event stands alone.
  const wronglyRefused = events.filter(
    (event) =>
      !judge.mayBeRefused(event) &&
      !hasWaited(judge, event, row, by) &&
      !isKnownOnlyByItsRow(judge, event, row),
  );
  if (wronglyRefused.length > 0 && !events.some(({ kind }) => kind === "crashing")) {
    const guarantee =
      isCrash || by.lastFaultAt > 0
        ? "outages are not the event's fault"
        : "valid events are accepted";
    judge.violate(guarantee, `${originId} became a dead letter: ${reason}`);
  }
  for (const { explanation = "" } of events) {
    if (!reason.includes(explanation)) {
      judge.violate(
        "nothing changes silently",
        `the dead letter of ${originId} does not mention ${explanation}`,
      );
    }
  }
}

/** The row with the event's id could also be an imported one, so an operator must decide. */
function isKnownOnlyByItsRow(judge: Judge, { eventId }: SentEvent, row: Row): boolean {
  return (
    row.reason?.S === "business_conflict" &&
    (row.detail?.S ?? "").includes("holds this event's id") &&
    judge.isForgotten(eventId)
  );
}

/** The event has waited its time with `NotYet`, and still lacks what it needs. */
function hasWaited(judge: Judge, event: SentEvent, row: Row, by: Process): boolean {
  const message = judge.messages().find(({ id }) => id === row.last_message_id?.S);
  return (
    row.reason?.S === "not_yet" &&
    message !== undefined &&
    message.receives >= limits.missingRowMaxReceives &&
    judge.state.now - message.sentAt >= WAIT_SECONDS * 1_000 - SKEW_MILLISECONDS &&
    mayLackNeeded(judge, event, by)
  );
}

/**
 * The most crashes that the consumer `by` can rightly have counted for this message. A crash that
 * a process has counted in advance can remain if:
 *
 * - the process was killed, or a call to DynamoDB failed;
 * - it ran at the same time as another process, which could read the count before it was cleared;
 * - it crashed on a message. That can be another message of the batch, so all such crashes
 *   together count as one.
 */
function countPossibleCrashes(judge: Judge, messageId: string, by: Process): number {
  const countingProcesses = judge.crashCounters.get(messageId) ?? [];
  const uncleared = countingProcesses.filter(
    (process) =>
      process.hadStorageFault ||
      (!process.isCrashing &&
        [...countingProcesses, by].some((other) => runsOverlap(process, other))),
  );
  return (
    uncleared.length +
    Number(countingProcesses.some((process) => process.isCrashing && !process.hadStorageFault))
  );
}

function checkClosing(judge: Judge, deadLetter: DeadLetter, row: Row): void {
  const { message_id, status, reason } = row;
  const id = message_id?.S ?? "";
  const isSelected = judge.actions
    .values()
    .some((action) => action.kind === "discard" && action.ids?.includes(id));
  // The consumer itself discards the dead letter of an event whose transaction was rolled back.
  if (status?.S === "discarded" && !isSelected && reason?.S !== "rolled_back")
    judge.violate("no loss", `${id} was discarded, but no operator selected it`);
  if (status?.S !== "resolved") return;
  for (const event of deadLetter.events) {
    const hasOtherRow = judge.deadLetters
      .values()
      .some((other) => other !== deadLetter && other.events.includes(event));
    if (!hasOtherRow && !judge.isProcessed(event))
      judge.violate("no loss", `${id} is resolved, but ${event.eventId} is not recorded`);
  }
}

/** Lists and jobs find open dead letters through the group counters, so these must be exact. */
function checkOpenRows(judge: Judge): void {
  const items = listDeadLetterItems(judge);
  const open = new Set(items.filter(({ status }) => status?.S === "open").map(({ pk }) => pk?.S));
  if (items.some(({ pk, ttl }) => ttl && open.has(pk?.S)))
    judge.violate("no loss", "an open dead letter has a TTL");
  const counted = items.reduce((sum, { count }) => sum + Number(count?.N ?? 0), 0);
  if (counted !== open.size)
    judge.violate(
      "no loss",
      `${open.size} dead letters are open, but their groups count ${counted}`,
    );
}

/** On FIFO, one job must redrive the dead letters of a message group in their order. */
export function checkRedriveOrder(judge: Judge, sent: Message, id: string): void {
  const { queue } = judge.state;
  const rows = judge.state.deadLetterRows();
  const ownRow = rows.get(id);
  for (const [otherId, { job, message_group_id, position }] of queue.fifo ? rows : []) {
    const isEarlier =
      job?.M?.id?.S === ownRow?.job?.M?.id?.S &&
      job?.M?.outcome?.S === "moved" &&
      message_group_id?.S === sent.group &&
      (position?.S ?? "") < (ownRow?.position?.S ?? "");
    const originId = judge.deadLetters.get(otherId)?.originId;
    // A redrive keeps the `originId`. Without such a message, the earlier row was not sent yet.
    if (isEarlier && !queue.messages.some((message) => message.originId === originId)) {
      judge.violate("isolation", `${id} was redriven before ${otherId} of its message group`);
    }
  }
}
