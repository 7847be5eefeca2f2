// An operator corrects the body of a dead letter, and a job redrives it. A separate request can
// first ask the consumer whether it accepts the new body.
import { type Json, parseJson, parseStructure } from "@todoke/core/base/json";
import { limits } from "@todoke/core/base/limits";
import { printable, textFault } from "@todoke/core/base/text";
import { abortBefore, type TimeLeft } from "@todoke/core/base/time";
import type { DryRunRequest } from "@todoke/core/consumer/dry-run";
import { packMessage, searchColumns } from "@todoke/core/dead-letters/items";
import { type DeadLetterRow, withHistory } from "@todoke/core/dead-letters/row";
import { readMessages, writesOf } from "@todoke/core/dead-letters/table";
import { ENCODING_ATTRIBUTE, GZIP_BASE64, messageBytes } from "@todoke/core/messages/attributes";
import { needsRecord } from "@todoke/core/telemetry/probe";
import { type Actor, createAuditEntry } from "../activity/activity.ts";
import { commitAction } from "../activity/commit.ts";
import type { OperationsContext } from "../base/context.ts";
import { isDevStubResponse } from "../base/dev-stub.ts";
import { sendProbe } from "../base/invoke.ts";
import { createSortableId } from "../base/items.ts";
import { ApiProblem } from "../base/problem.ts";
import * as c from "../contract.ts";
import { findRecorded, requireDeadLetter } from "../dead-letters/view.ts";
import { buildJobWrites, runJob } from "./jobs.ts";

/** Reads an open dead letter, and builds its message with another body. */
async function loadWithNewBody(id: string, body: string, context: OperationsContext) {
  const row = await requireDeadLetter(id, context);
  const current = (await readMessages([row], context)).get(row.message_id);
  // An undelivered notification cannot be corrected: all notifications of an event are identical.
  if (row.kind !== "dead_letter" || row.status !== "open" || current === undefined) {
    throw new ApiProblem("conflict", { detail: "Only an open dead letter can be corrected." });
  }
  const { [ENCODING_ATTRIBUTE]: encoding, ...otherAttributes } = current.messageAttributes;
  const isCompressed = encoding?.stringValue === GZIP_BASE64;
  const message = {
    body,
    messageAttributes: isCompressed ? otherAttributes : current.messageAttributes,
  };
  const isTooLarge = messageBytes(message) > limits.queueMessageBytes;
  if (isTooLarge || textFault(body) !== undefined) {
    const fault = isTooLarge ? "is larger than SQS's 1 MiB" : "has a character that SQS refuses";
    throw new ApiProblem("invalid_request", { issues: [{ path: "body", message: fault }] });
  }
  return { row, current, message };
}

/** Asks the deployed consumer whether it accepts a body. Only the consumer knows the schemas. */
export async function checkCorrectedBody(
  id: string,
  body: string,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<c.BodyCheck> {
  const { message } = await loadWithNewBody(id, body, context);
  const fields: DryRunRequest = { todokeDryRun: message };
  // The request travels in a probe. If the app's wrapper around the consumer fails on an empty
  // batch, the probe needs an invented record.
  const invocation =
    context.consumer &&
    (await sendProbe(context.consumer, {
      fields,
      withRecord: await needsRecord(context),
      abortSignal: abortBefore(timeLeft, 1_000),
    }));
  const response = invocation?.kind === "answered" && invocation.answer;
  if (isDevStubResponse(response))
    throw new ApiProblem("unavailable", { detail: "sst dev is not running." });
  const { data } = c.BodyCheck.safeParse(response);
  if (data === undefined) {
    throw new ApiProblem("unavailable", { detail: "The consumer failed. Its log shows why." });
  }
  const findRecordedEvent = await findRecorded(
    data.events.flatMap(({ event_id }) => event_id ?? []),
    context,
  );
  return {
    events: data.events.map((event) => ({
      ...event,
      id_taken: findRecordedEvent(event.event_id) !== undefined,
    })),
  };
}

/**
 * Replaces the body and redrives it. One transaction writes the new body, the audit row and the
 * job, so a crash cannot leave a correction that is never sent.
 *
 * @returns the id of the job
 */
export async function correctDeadLetter(
  id: string,
  { body, revision }: c.CorrectBody,
  by: Actor,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<string> {
  const { row, current, message } = await loadWithNewBody(id, body, context);
  if (revision !== undefined && revision !== row.revision) throw new ApiProblem("conflict");
  const job_id = createSortableId(context);
  const entry = createAuditEntry("dead_letters.correct", by, context, {
    job_id,
    target: row.message_id,
  });
  const { at, actor, reason } = entry;
  const { stored, packed } = packMessage(message);
  const fields = listChangedFields(parseJson(current.body), parseJson(body), []);
  const detail = printable(fields.join(", "), 500) || undefined;
  const after: DeadLetterRow = {
    ...withHistory(row, { at, action: "corrected", actor, reason, detail, job_id }),
    ...searchColumns(body, row),
    // A correction back to the original body removes the earlier correction.
    corrected: stored.hash === row.original.hash ? undefined : stored,
    job: { id: job_id, action: "dead_letters.redrive", actor, at, outcome: "moved" },
  };
  const redrive: c.JobBody = {
    action: "dead_letters.redrive",
    letters: { message_ids: [row.message_id] },
    reason: by.reason,
    rate_per_second: 1,
  };
  const effects = [
    ...(await writesOf([{ before: row, after, packed }], timeLeft, context)),
    ...(await buildJobWrites(job_id, redrive, entry, timeLeft, context)),
  ];
  await commitAction({ entry, effects, key: by.key }, timeLeft, context);
  await runJob(job_id, timeLeft, context);
  return job_id;
}

const MAX_DEPTH = 20;

/**
 * The paths whose values differ. The values are left out, because the history outlives the payload.
 */
function listChangedFields(
  a: Json | undefined,
  b: Json | undefined,
  path: readonly string[],
): string[] {
  if (a === b) return [];
  // An envelope can hold its payload as JSON in a string.
  const [parsedA, parsedB] = [parseStructure(a), parseStructure(b)];
  if (parsedA && parsedB && path.length < MAX_DEPTH)
    return listChangedFields(parsedA, parsedB, path);
  if (!a || !b || typeof a !== "object" || typeof b !== "object" || path.length === MAX_DEPTH) {
    return [path.join(".")];
  }
  const [before, after] = [new Map(Object.entries(a)), new Map(Object.entries(b))];
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((name) =>
    listChangedFields(before.get(name), after.get(name), [...path, name]),
  );
}
