// Resolves dead letters that the app has redriven itself, with SQS. The message of an open dead
// letter stays in the dead-letter queue as its "copy". A copy that has left the queue is "taken".
import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import { PAUSED_TOO_LONG } from "@todoke/core/base/reasons";
import { abortBefore, isoTime, type TimeLeft } from "@todoke/core/base/time";
import type { AreRecordedRequest } from "@todoke/core/consumer/dry-run";
import { queryRows } from "@todoke/core/dead-letters/queries";
import { resolveDeadLetters } from "@todoke/core/dead-letters/resolve";
import { currentBody, type DeadLetterRow } from "@todoke/core/dead-letters/row";
import { readMessages } from "@todoke/core/dead-letters/table";
import { needsRecord } from "@todoke/core/telemetry/probe";
import { countResponseBytes } from "@todoke/operations/base/answer-size";
import type { ConsumerFunction, OperationsContext } from "@todoke/operations/base/context";
import { sendProbe } from "@todoke/operations/base/invoke";
import { BODY_BATCH } from "@todoke/operations/dead-letters/bodies";
import * as z from "zod";

// The consumer cannot resolve these itself. If a redriven message has no label, the consumer cannot
// tell that it was a dead letter. That is so if SQS moved it to the dead-letter queue, or if the
// app has sent only its body.

const RESERVE_MILLISECONDS = 10_000;

/** Lambda accepts a request of 6 MB. */
const REQUEST_BYTES = 5 * 1_024 * 1_024;

/**
 * Resolves the open dead letters whose copy has left the queue, and whose events are recorded with
 * the same content. Only the consumer can compare that.
 *
 * If the app has edited the body, or the event fails again, the dead letter stays open, and an
 * admin must discard it. The new failure is a dead letter of its own.
 *
 * The sweeper's import (import.ts) calls this function after it has read the queue, which it does
 * not do in every run. So an error here usually fails the task for only one run, which sends no
 * alert. None is needed: the dead letter stays open with its own alert. A redrive then resolves it.
 *
 * @param copied the ids of the rows whose copy is still in the queue
 * @param from only dead letters since this time are checked
 */
export async function resolveTakenCopies(
  copied: ReadonlySet<string>,
  from: string | undefined,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const { consumer } = context;
  if (consumer === undefined) return;
  const isTaken = ({ message_id, job, reason }: DeadLetterRow) =>
    !copied.has(message_id) &&
    job?.outcome !== "moved" &&
    // This message has crashed the consumer, and checking it could do so again.
    reason !== "ended_process" &&
    // This one never had a copy.
    reason !== PAUSED_TOO_LONG;
  const filter = { kind: "dead_letter", status: "open", from } as const;
  let cursor: string | undefined;
  do {
    const page = await queryRows(filter, { limit: 200, cursor }, context);
    for (const rows of inBatches(page.rows.filter(isTaken), BODY_BATCH)) {
      if (timeLeft() < RESERVE_MILLISECONDS) return;
      const at = isoTime(context.clock());
      const results = (await pickRecorded(rows, consumer, timeLeft, context)).map((row) => {
        const { hash } = currentBody(row);
        return { row_id: row.message_id, hash, action: "already_recorded", at } as const;
      });
      await resolveDeadLetters(results, timeLeft, context);
    }
    cursor = page.next_cursor;
  } while (cursor !== undefined && timeLeft() > RESERVE_MILLISECONDS);
}

const ConsumerResponse = z.object({ recorded: z.array(z.boolean()) });

/** Invokes the consumer with the stored messages. @returns the rows whose events it finds recorded */
async function pickRecorded(
  rows: readonly DeadLetterRow[],
  consumer: ConsumerFunction,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<DeadLetterRow[]> {
  const batches = inBatches([...(await readMessages(rows, context))], {
    maxEntries: limits.batchGetKeys,
    maxBytes: REQUEST_BYTES,
    bytesOf: countResponseBytes,
  });
  const withRecord = await needsRecord(context);
  const recorded = new Set<string>();
  for (const batch of batches) {
    const fields: AreRecordedRequest = { todokeAreRecorded: batch.map(([, message]) => message) };
    const abortSignal = abortBefore(timeLeft, 1_000);
    const invoked = await sendProbe(consumer, { fields, withRecord, abortSignal });
    const { data } = ConsumerResponse.safeParse(invoked.kind === "answered" && invoked.answer);
    if (data === undefined) throw new Error("The consumer did not check the dead letters");
    for (const [index, [id]] of batch.entries()) if (data.recorded[index]) recorded.add(id);
  }
  return rows.filter(({ message_id }) => recorded.has(message_id));
}
