// The explorer's checks of the guarantee "timers". They look at the payloads of the recorded events,
// and not at the times that Todoke has stored.
import { isTimerKey, timerKey } from "@todoke/core/inbox/timer";
import { toDueEventId } from "../../domain.ts";
import type { SentEvent } from "../queue.ts";
import type { Process } from "../state.ts";
import type { Change } from "../store.ts";
import type { Judge } from "./judge.ts";

const GUARANTEE = "timers";

/** The timers that the recorded events have asked for. `dueAt` is in epoch milliseconds. */
export const listExpectedTimers = ({ recordings }: Judge) =>
  [...recordings].flatMap(([settingId, { event }]) => {
    const dueAt = "dueAt" in event.payload ? event.payload.dueAt : undefined;
    const dueId = toDueEventId(settingId);
    return dueAt === undefined ? [] : { settingId, dueId, dueAt, key: timerKey(dueId, settingId) };
  });

/** A timer is written together with its event's inbox row, and is deleted only when SQS has its event. */
export function checkTimerWrites(judge: Judge, changes: readonly Change[]): void {
  const inbox = changes.filter(({ table }) => table === "ProcessedEvents");
  const isCreated = (key: string) =>
    inbox.some((change) => change.key === key && !change.before && change.after);
  const expected = listExpectedTimers(judge);
  for (const { settingId, key } of expected) {
    if (isCreated(settingId) && !isCreated(key))
      judge.violate(GUARANTEE, `${settingId} was recorded without its timer`);
  }
  for (const { key, after } of inbox.filter((change) => isTimerKey(change.key))) {
    const timer = expected.find((candidate) => candidate.key === key);
    if (timer === undefined || (after && !isCreated(timer.settingId)))
      judge.violate(GUARANTEE, `${key} was written without its event`);
    else if (!after && judge.versionsOf(timer.dueId).length === 0)
      judge.violate(
        GUARANTEE,
        `the timer of ${timer.settingId} was deleted, but SQS lacks its event`,
      );
  }
}

/** A process can know only its own clock. */
export function checkSentTimer(judge: Judge, { eventId }: SentEvent, by: Process): void {
  const now = judge.state.now + (by.skewMilliseconds ?? 0);
  if (!listExpectedTimers(judge).some(({ dueId, dueAt }) => dueId === eventId && dueAt <= now))
    judge.violate(GUARANTEE, `${eventId} was sent, but is not due`);
}

/** After recovery, and after the last due time. */
export function checkTimersFired(judge: Judge): void {
  for (const { settingId, dueId } of listExpectedTimers(judge)) {
    if (!judge.recordings.has(dueId))
      judge.violate(GUARANTEE, `the timer of ${settingId} never runs`);
  }
}
