// The messages in the two queues of dead letters that have no row yet. The overview must count them,
// or it would say "No problems" until the sweeper's next run.
import type { DeadLetterKind } from "@todoke/core/dead-letters/row";
import { flags } from "@todoke/core/ops/kinds";
import { opsKey, readOpsItem } from "@todoke/core/ops/store";
import type { OperationsContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import { countMessages } from "../base/queues.ts";
import { queueUrlOf } from "./queue.ts";

export interface QueuedCounts {
  /** All messages, with the copies of rows. */
  readonly depth: number;
  /** Those that have arrived since the last import. The consumer stores its own rows, so some have one. */
  readonly unread: number;
}

export const NONE_QUEUED: QueuedCounts = { depth: 0, unread: 0 };

/** An empty queue takes one call. */
export async function countQueued(
  kind: DeadLetterKind,
  context: OperationsContext,
): Promise<QueuedCounts> {
  const url = queueUrlOf(kind, context);
  // In a queue that the app has supplied, a new message may be one of the app.
  const isShared = kind === "dead_letter" && context.queues.deadLettersSupplied;
  if (url === undefined || isShared) return NONE_QUEUED;
  const { waiting, in_flight } = await countMessages(url, context);
  // The import receives a message before it stores the row.
  const depth = waiting + in_flight;
  if (depth === 0) return NONE_QUEUED;
  return { depth, unread: Math.max(0, depth - (await countImported(kind, context))) };
}

/** How many messages the last import has left in the queue. */
export async function countImported(
  kind: DeadLetterKind,
  context: OperationsContext,
): Promise<number> {
  const flag = flags.lastImport(kind);
  const [item = {}] = await readItems(context, context.tables.Ops, [opsKey(flag)]);
  return readOpsItem(flag, item).left ?? 0;
}
