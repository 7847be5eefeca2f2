// The explorer's checks of inbox rows: pending, stopped or sent.
import { isDeepStrictEqual } from "node:util";
import { limits } from "@todoke/core/base/limits";
import { shardOf, stoppedPartition } from "@todoke/core/inbox/row";
import type { Row } from "../expression.ts";
import type { Process } from "../state.ts";
import type { Change } from "../store.ts";
import { type Judge, type Recording, SKEW_MILLISECONDS } from "./judge.ts";

const RETENTION_DAYS = 30;

interface RowChange extends Change {
  readonly after: Row;
  readonly by: Process;
  readonly recording: Recording;
}

/** Checks the state of each changed inbox row, and the transition that led to it. */
export function checkInboxRows(judge: Judge, changes: readonly Change[], by: Process): void {
  for (const { table, key, before, after } of changes) {
    const recording = judge.recordings.get(key);
    if (table !== "ProcessedEvents" || !after || !recording) continue;
    const change = { table, key, before, after, by, recording };
    if (judge.isSilent(key)) checkSilent(judge, change);
    else if (after.status?.S === "sent") checkSent(judge, change);
    else if (after.status?.S === "pending") checkPending(judge, change);
    else judge.violate("one direction", `${key} has the status ${after.status?.S}`);
    // A process raises `attempts` when it claims the row for a publish attempt.
    if (Number(after.attempts?.N) > Number(before?.attempts?.N)) recording.claimedBy.add(by);
  }
}

/** A row without a notification is final when it is written. No sweeper or operator may take it. */
function checkSilent(judge: Judge, change: RowChange): void {
  const { key, before, after } = change;
  if (before || after.status?.S !== "sent" || after.pending_shard || after.due_at)
    judge.violate("one direction", `${key} has no notification, but its row is not final`);
  checkTtl(judge, change);
}

function checkPending(judge: Judge, change: RowChange): void {
  const { key, before, after, by } = change;
  if (before?.status?.S === "sent" && by.kind !== "operator") {
    judge.violate("one direction", `${key} went back from sent to pending`);
  }
  if (after.ttl) judge.violate("pending never expires", `${key} is pending and has a TTL`);
  const partition = after.pending_shard?.S;
  // The sweeper adds up to a quarter to its longest pause, hence 1,250 milliseconds for a second.
  const latestDue = judge.state.now + limits.sweepBackoffCapSeconds * 1_250 + SKEW_MILLISECONDS;
  if (partition === stoppedPartition(shardOf(key))) {
    if (before?.parked_at === undefined) checkStopped(judge, change);
  } else if (after.parked_at) {
    judge.violate("always findable", `${key} is stopped, but not listed with the stopped rows`);
  } else if (partition !== shardOf(key) || !(Date.parse(after.due_at?.S ?? "") <= latestDue)) {
    judge.violate(
      "always findable",
      `the sweeper cannot find ${key}: partition ${partition}, due ${after.due_at?.S}`,
    );
  }
}

/** A row may be stopped only if SNS refused it permanently, or its own attempts are used up. */
function checkStopped(judge: Judge, { key, after, recording }: RowChange): void {
  if (!after.last_error || !after.parked_at)
    judge.violate("always findable", `${key} is stopped without a reason`);
  if (recording.isRefusedPermanently) return;
  // The judge counts the attempts that may be held against the row: the consumer's first one, each
  // publish, each refusal by SNS, each claim whose process crashed or had a storage fault, and each
  // resend by an operator. An outage of SNS adds none.
  const published = judge.state.notifications.filter(({ eventId }) => eventId === key).length;
  const interrupted = [...recording.claimedBy].filter(
    (process) => process.hadStorageFault || process.isCrashing,
  ).length;
  const countedAttempts =
    1 + published + recording.refusals + interrupted + recording.operatorResends;
  const attempts = Number(after.attempts?.N);
  if (attempts < limits.maxAttempts || attempts > countedAttempts) {
    judge.violate(
      "outages are not the event's fault",
      `${key} is stopped after ${attempts} attempts, of which ${countedAttempts} count`,
    );
  }
}

function checkSent(judge: Judge, change: RowChange): void {
  const { key, before, after, by } = change;
  if (before?.status?.S === "sent") {
    const changed = ["message_id", "sent_at", "sent_by", "ttl"].find(
      (name) => !isDeepStrictEqual(before[name], after[name]),
    );
    if (changed)
      judge.violate("one direction", `${key} was already sent, and its ${changed} changed`);
    return;
  }
  const sent = judge.state.notifications.find(({ messageId }) => messageId === after.message_id?.S);
  if (sent?.eventId !== key || sent.by !== by || !sent.isAnswered) {
    judge.violate(
      "sent means acknowledged",
      `${key} is marked with ${after.message_id?.S}, which SNS did not return for it`,
    );
  }
  checkTtl(judge, change);
}

function checkTtl(judge: Judge, { key, after: { ttl }, recording }: RowChange): void {
  const { payload } = recording.event;
  // With 99 writes, the transaction has no room for a receipt, so the inbox row must serve as one.
  // Its TTL is not checked here: sending the event again shows whether it is remembered.
  if (payload.type === "things.replaced" && payload.things.length === 99) return;
  const days = ttl ? Math.round((Number(ttl.N) - judge.state.now / 1_000) / 86_400) : Infinity;
  // The definition of `document.added` has `keepForever`.
  const expected = payload.type === "document.added" ? Infinity : RETENTION_DAYS;
  if (days !== expected || ttl?.N?.includes(".")) {
    judge.violate(
      "payloads expire",
      `the inbox row of ${key} is kept for ${days} days, not ${expected}`,
    );
  }
}
