// Counts the messages in the dead-letter queue and the undelivered queue that have no row yet. The
// sweeper's import stores a row for each. The overview must count them before that, or it would say
// "No problems" until the sweeper's next run.

import { readLastImport } from "@todoke/core/dead-letters/imports";
import type { DeadLetterKind } from "@todoke/core/dead-letters/row";
import type { OperationsContext } from "../base/context.ts";
import { countMessages } from "../base/queues.ts";
import { getQueueUrlOfKind } from "./queue.ts";

export interface QueuedCounts {
  /** All messages in the queue, also those that have a row. */
  readonly depth: number;
  /** Those that have arrived since the last import. The consumer stores its own rows, so some have one. */
  readonly unread: number;
  /** When an import or a job last counted the queue, in epoch milliseconds. */
  readonly importedAt?: number | undefined;
}

export const NONE_QUEUED: QueuedCounts = { depth: 0, unread: 0 };

/** SQS's counts can be this late. */
const LATE_MILLISECONDS = 60_000;

/** An empty queue takes one call. */
export async function countUnreadMessages(
  kind: DeadLetterKind,
  context: OperationsContext,
): Promise<QueuedCounts> {
  const url = getQueueUrlOfKind(kind, context);
  // In a queue that the app has supplied, a new message may be one of the app.
  const isShared = kind === "dead_letter" && context.queues.deadLettersSupplied;
  if (url === undefined || isShared) return NONE_QUEUED;
  const { waiting, in_flight } = await countMessages(url, context);
  // The import receives a message before it stores the row.
  const depth = waiting + in_flight;
  if (depth === 0) return NONE_QUEUED;
  const { left = 0, left_at, removed = 0 } = await readLastImport(kind, context);
  // Right after an import, SQS's count may still include the messages that the import removed. That
  // is not assumed for undelivered notifications: those that were sent again can be back within
  // seconds.
  const mayBeLate = kind === "dead_letter" && context.clock() - (left_at ?? 0) < LATE_MILLISECONDS;
  const alreadyRead = left + (mayBeLate ? removed : 0);
  return { depth, unread: Math.max(0, depth - alreadyRead), importedAt: left_at };
}

/** Whether each message that the queue had at this time has its row. @param at epoch milliseconds */
export async function isImported(
  kind: DeadLetterKind,
  at: number,
  context: OperationsContext,
): Promise<boolean> {
  const { depth, unread, importedAt = 0 } = await countUnreadMessages(kind, context);
  if (depth === 0) return true;
  // After an import that has run out of time, the next one is due at once.
  const { next_at = 0 } = await readLastImport(kind, context);
  return next_at > at && (unread === 0 || importedAt >= at);
}
