import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { searchColumns } from "@todoke/core/dead-letters/items";
import {
  closed,
  currentBody,
  type DeadLetterRow,
  type HistoryEntry,
  type JobResult,
  withHistory,
} from "@todoke/core/dead-letters/row";
import { readDeadLetters, readMessages, updateDeadLetters } from "@todoke/core/dead-letters/table";
import { fitWithLabel, type QueueMessage } from "@todoke/core/messages/attributes";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import { sendToQueue } from "@todoke/core/messages/queue";
import { listSubscriptions } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { byPosition, type Filter, queryRows } from "../dead-letters/query.ts";
import { hasQueued, readOutcomes } from "./rows.ts";
import { STEP_MILLISECONDS, type Worker } from "./worker.ts";

type DeadLetterRequest = Exclude<c.JobBody, { action: "event.republish" }>;
type Action = DeadLetterRequest["action"];
type Rows = readonly DeadLetterRow[];

/** The kind and the status that each action applies to. */
const SCOPES: Record<Action, Pick<Filter, "status"> & Partial<Pick<Filter, "kind">>> = {
  "dead_letters.redrive": { status: "open", kind: "dead_letter" },
  "undelivered.resend": { status: "open", kind: "undelivered" },
  "dead_letters.discard": { status: "open" },
  "dead_letters.restore": { status: "discarded" },
};

export const filterOf = (action: Action, filter: c.DeadLetterFilter): Filter => ({
  ...filter,
  kind: filter.kind ?? "dead_letter",
  ...SCOPES[action],
});

/**
 * Works through the selected dead letters, oldest first. The cursor is saved after each batch, so
 * after a crash one batch is repeated. Each action is safe to repeat.
 */
export async function workOnDeadLetters(
  request: DeadLetterRequest,
  worker: Worker,
): Promise<"running" | "watching" | "done"> {
  const { job, context } = worker;
  if (job.state === "watching") return waitForResults(worker);
  const act = await actionOf(request.action, worker);
  const maxEntries = Math.min(limits.queueBatchEntries, Math.ceil(job.rate_per_second));
  for await (const page of selectedRows(request, worker)) {
    for (const batch of inBatches(page, { maxEntries })) {
      if (!(await worker.pace(batch.length))) return "running";
      await act(batch, worker);
      const cursor = batch.at(-1)?.position;
      await worker.save({ cursor, progress_at: isoTime(context.clock()), error: "" });
    }
  }
  if (request.action !== "dead_letters.redrive") return "done";
  await worker.save({ state: "watching" });
  return waitForResults(worker);
}

async function* selectedRows({ action, letters }: DeadLetterRequest, { job, context }: Worker) {
  let { cursor } = job;
  if ("message_ids" in letters) {
    const { status, kind } = SCOPES[action];
    yield [...(await readDeadLetters(letters.message_ids, context)).values()]
      .filter((row) => row.status === status && row.kind === (kind ?? row.kind))
      .filter(({ position }) => position > (cursor ?? ""))
      .toSorted(byPosition);
    return;
  }
  // Dead letters that occur after the request are not selected.
  const to = letters.to && letters.to < job.created_at ? letters.to : job.created_at;
  const filter = filterOf(action, { ...letters, to });
  do {
    const page = await queryRows(filter, { limit: 200, cursor, oldestFirst: true }, context);
    yield page.rows;
    cursor = page.next_cursor;
  } while (cursor !== undefined);
}

async function actionOf(action: Action, { context }: Worker) {
  switch (action) {
    case "dead_letters.redrive":
      return redrive;
    case "dead_letters.discard":
      return discard;
    case "dead_letters.restore":
      return restore;
    case "undelivered.resend": {
      const subscriptions = await listSubscriptions(context);
      const queues = new Map(subscriptions.map(({ name, queueUrl }) => [name, queueUrl]));
      return (rows: Rows, worker: Worker) => resend(rows, queues, worker);
    }
  }
}

type Change = (
  row: DeadLetterRow,
  entry: Omit<HistoryEntry, "action">,
) => readonly [outcome: JobResult["outcome"], changed: DeadLetterRow, detail?: string];

/** Changes each row once per job, unless its status has changed since it was selected. */
async function changeRows(rows: Rows, { job, context, timeLeft }: Worker, change: Change) {
  const { id, action, actor, reason } = job;
  const at = isoTime(context.clock());
  const statuses = new Map(rows.map(({ message_id, status }) => [message_id, status]));
  const decide = (row: DeadLetterRow | undefined) => {
    if (row === undefined || row.status !== statuses.get(row.message_id)) return undefined;
    if (row.job?.id === id || row.history.some(({ job_id }) => job_id === id)) return undefined;
    const [outcome, changed, detail] = change(row, { at, actor, reason, job_id: id });
    return { after: { ...changed, job: { id, action, actor, at, outcome, detail } } };
  };
  return [...(await updateDeadLetters([...statuses.keys()], decide, timeLeft, context)).values()];
}

/**
 * Marks the rows before sending, so that the consumer always finds the job that waits for its
 * result. After a crash in between, the next worker sends those that have no result. An event that
 * is sent twice is a duplicate for the consumer.
 */
async function redrive(rows: Rows, worker: Worker): Promise<void> {
  const job_id = worker.job.id;
  const marked = await changeRows(rows, worker, (row, entry) => [
    "moved",
    withHistory(row, { ...entry, action: "redriven" }),
  ]);
  const waiting = marked.filter(({ job }) => job?.id === job_id && job.outcome === "moved");
  await send(waiting, worker.context.queues.events, worker, (message, row) => {
    const { source_message_id, message_id } = row;
    return fitWithLabel(message, currentBody(row).hash, { source_message_id, message_id, job_id });
  });
}

async function discard(rows: Rows, worker: Worker): Promise<void> {
  await changeRows(rows, worker, (row, entry) => [
    "discarded",
    closed(row, { ...entry, action: "discarded" }),
  ]);
}

async function restore(rows: Rows, worker: Worker): Promise<void> {
  const messages = await readMessages(rows, worker.context);
  await changeRows(rows, worker, (row, entry) => {
    const message = messages.get(row.message_id);
    if (message === undefined) return ["expired", row];
    const open = {
      ...row,
      status: "open",
      closed_at: undefined,
      ...searchColumns(message.body),
    } as const;
    return ["restored", withHistory(open, { ...entry, action: "restored" })];
  });
}

/** Sends before resolving: after a crash in between, the subscriber gets a copy and ignores it. */
async function resend(
  rows: Rows,
  queues: ReadonlyMap<string, string | undefined>,
  worker: Worker,
): Promise<void> {
  for (const [queueUrl, some] of Map.groupBy(rows, (row) => queues.get(row.subscriber ?? ""))) {
    const refusal = queueUrl
      ? await send(some, queueUrl, worker, (message) => message).then(() => undefined, refusalOf)
      : "no_queue";
    await changeRows(some, worker, (row, entry) =>
      refusal ? ["not_sent", row, refusal] : ["sent", closed(row, { ...entry, action: "sent" })],
    );
  }
}

/** @throws a transient error again, so that the next worker retries */
function refusalOf(error: unknown): "no_queue" | "access_denied" {
  if (/QueueDoesNotExist|NonExistentQueue/.test(String(error))) return "no_queue";
  if (/AccessDenied/.test(String(error))) return "access_denied";
  throw error;
}

/** @throws unless SQS has accepted every message */
async function send(
  rows: Rows,
  queueUrl: string,
  { job, context, timeLeft }: Worker,
  build: (stored: QueueMessage, row: DeadLetterRow) => QueueMessage,
): Promise<void> {
  const stored = await readMessages(rows, context);
  const messages = rows.map((row) => {
    const message = stored.get(row.message_id);
    if (message === undefined) throw new Error(`The body of ${row.message_id} was not found`);
    const deduplicationId = sha256Hex(`${job.id} ${row.message_id}`);
    return { ...build(message, row), groupId: row.message_group_id, deduplicationId };
  });
  // SQS can refuse one entry of a batch and accept the next, which would reorder a FIFO group.
  const maxEntries = queueUrl.endsWith(".fifo") ? 1 : limits.queueBatchEntries;
  for (const batch of inBatches(messages, { maxEntries })) {
    for (const outcome of await sendToQueue(context.sqs, queueUrl, batch, timeLeft)) {
      if (outcome.kind === "unsent") throw new Error(outcome.error);
    }
  }
}

const WATCH_MILLISECONDS = 2 * 60_000;
const POLL_MILLISECONDS = 500;

/** Keeps the job open while the consumer writes the results. Later results are still counted. */
async function waitForResults({ job, context, timeLeft }: Worker): Promise<"watching" | "done"> {
  const end = Date.parse(job.progress_at) + WATCH_MILLISECONDS;
  while (context.clock() < end && hasQueued(await readOutcomes(job, context))) {
    if (timeLeft() < STEP_MILLISECONDS + POLL_MILLISECONDS) return "watching";
    await context.sleep(POLL_MILLISECONDS);
  }
  return "done";
}
