import { sumCounts } from "@todoke/core/base/sum";
import { noteRemovedCopies, readLastImport } from "@todoke/core/dead-letters/imports";
import type { DeadLetterKind } from "@todoke/core/dead-letters/row";
import { countMessages } from "../base/queues.ts";
import {
  getQueueUrlOfKind,
  importQueueMessages,
  mayReceive,
  type QueueFindings,
} from "../dead-letters/queue.ts";
import { readJobOutcomes } from "./rows.ts";
import type { Worker } from "./worker.ts";

/** The operator waits for the job. What is not done in this time is left to the sweeper. */
const READ_MILLISECONDS = 10_000;

/**
 * SQS shows only the first ten messages of a FIFO group. To read a longer group, the import sends
 * the copies that must stay to the end of their group. A job does that only in a queue this short,
 * so that it can finish.
 */
const LONG_GROUPS_MAX_DEPTH = 500;

/**
 * Deletes the copies of a job's dead letters, so that the queue agrees with the job when the job
 * ends. Never throws: the rows are already changed, and the sweeper deletes the copies that are
 * left.
 */
export async function removeQueuedCopies(
  kinds: Iterable<DeadLetterKind>,
  worker: Worker,
): Promise<void> {
  for (const kind of kinds) await removeCopiesOfKind(kind, worker).catch(() => undefined);
}

/**
 * Runs the sweeper's import on the queue, which also deletes copies. It stops when it has deleted
 * those of this job, or the time is over.
 */
async function removeCopiesOfKind(
  kind: DeadLetterKind,
  { job, context, timeLeft }: Worker,
): Promise<void> {
  const url = getQueueUrlOfKind(kind, context);
  if (url === undefined || !(await mayReceive(kind, context))) return;
  const [{ waiting, in_flight }, outcomes, { left: leftByLastImport = 0 }] = await Promise.all([
    countMessages(url, context),
    readJobOutcomes(job, context),
    readLastImport(kind, context),
  ]);
  const jobRowCount = sumCounts(outcomes);
  if (waiting === 0 || jobRowCount === 0) return;
  const end = context.clock() + READ_MILLISECONDS;
  const isDone = ({ removed }: QueueFindings) =>
    context.clock() > end || removed.filter((row) => row.job?.id === job.id).length >= jobRowCount;
  const readsLongGroups = in_flight === 0 && waiting <= LONG_GROUPS_MAX_DEPTH;
  const queue = { kind, url, depth: waiting, readsLongGroups, isDone };
  const { removed, created } = await importQueueMessages(queue, timeLeft, context);
  // The overview takes `left` messages in the queue to be known, and the rest to be new. A
  // notification that the job has sent again can have failed and be back already, and it must count
  // as new while it has no row. So in the undelivered queue, only these are known: what the last
  // import has left, and what this one has created rows for.
  const depth = waiting + in_flight;
  const knownCount =
    kind === "undelivered" ? Math.min(depth, leftByLastImport + created.size) : depth;
  // The stored counts tell the sweeper that a job has deleted these copies. It must not think that
  // the app has taken them out of the queue.
  const left = Math.max(0, knownCount - removed.length);
  await noteRemovedCopies(
    kind,
    { left, left_at: context.clock(), removed: removed.length },
    context,
  );
}
