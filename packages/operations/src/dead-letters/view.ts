// Reads dead letters and undelivered notifications, and converts their rows to what the API shows.
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import { countMatches, queryRows } from "@todoke/core/dead-letters/queries";
import { bodyTtl, type DeadLetterRow, isGuess } from "@todoke/core/dead-letters/row";
import { readMessages } from "@todoke/core/dead-letters/table";
import { readDeadLetterType } from "@todoke/core/dead-letters/type-filter";
import { createReadOptions, findReceipts } from "@todoke/core/inbox/reads";
import { listDeploys } from "@todoke/core/ops/deploys";
import { findDeployBefore } from "../activity/deploys.ts";
import { addCommittedRows, type SubscriberEvent } from "../base/committed-rows.ts";
import type { OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";
import { type Caller, hasRole } from "../contract/caller.ts";
import { toErrorFields } from "../contract/error-facts.ts";
import type * as c from "../contract.ts";
import { computeEventState, readRows } from "../events/events.ts";
import { wasSentAgain } from "./receipts.ts";
import { toCallersTypeFilter } from "./type-filter.ts";

interface RecordedEvent {
  readonly state: c.EventState;
  readonly recorded_at?: string | undefined;
  readonly event_type?: string | undefined;
}

/** Looks up which of these event ids are recorded. An expired event has only its receipt. */
export async function findRecorded(eventIds: readonly string[], context: OperationsContext) {
  const options = createReadOptions(() => limits.callTimeoutMilliseconds);
  const [rows, receipts] = await Promise.all([
    readRows(eventIds, context),
    findReceipts(context, eventIds, options),
  ]);
  return (eventId = ""): RecordedEvent | undefined => {
    const [row, receipt] = [rows.get(eventId), receipts.get(eventId)];
    if (row) return { ...row, state: computeEventState(row, context.clock()) };
    if (receipt === undefined || receipt.superseded) return undefined;
    return { ...receipt, state: receipt.no_notification ? "no_notification" : "sent" };
  };
}

/** Rows as the API shows them, without bodies. */
export async function loadDeadLetterViews(
  rows: readonly DeadLetterRow[],
  context: OperationsContext,
): Promise<(c.DeadLetter & c.IdOrigin)[]> {
  const findEvent = await findRecorded(
    rows.flatMap((row) => row.event_id ?? []),
    context,
  );
  const views = rows.map((row): c.DeadLetter & c.IdOrigin => {
    const { message_id, kind, status, group, reason, event_type, subscriber } = row;
    const { sent_at, failed_at, closed_at, receive_count, version } = row;
    const event = findEvent(row.event_id);
    const queued = status === "open" && row.job?.outcome === "moved";
    const ttl = bodyTtl(row);
    const needsDecision = kind === "dead_letter" && status === "open" && !queued;
    // Another component on the topic can have an event with this id.
    const isOfEvent =
      kind === "undelivered" && !row.event_id_guessed && event?.event_type === event_type;
    return {
      message_id,
      kind,
      status,
      group,
      reason,
      event_type,
      unknown_type: readDeadLetterType(row).unknown_type,
      subscriber,
      queued,
      resent: (kind === "undelivered" && wasSentAgain(row)) || undefined,
      recorded_at: isOfEvent ? event?.recorded_at : undefined,
      first_failed_at: row.first_failed_at,
      sent_at,
      failed_at,
      closed_at,
      receive_count,
      version,
      event_id: row.event_id,
      id_from_body: row.event_id_guessed,
      event_id_guessed: isGuess(row) || undefined,
      detail: row.detail,
      ...toErrorFields(row.error_facts),
      corrected: row.corrected !== undefined,
      body_expires_at: ttl === undefined || row.erased_at ? undefined : isoTime(ttl * 1_000),
      erased_at: row.erased_at,
      state: event?.state,
      recorded: event && needsDecision ? compareWithRecorded(row, event) : undefined,
    };
  });
  return addCommittedRows(views, toUnfinishedEvent, context);
}

/** A discarded notification is unfinished too, and its rows stay. */
function toUnfinishedEvent(view: c.DeadLetter & c.IdOrigin): SubscriberEvent | undefined {
  const { kind, status, subscriber, event_id, event_type, id_from_body } = view;
  if (kind !== "undelivered" || status === "resolved" || id_from_body) return undefined;
  return subscriber && event_id ? { subscriber, event_id, event_type } : undefined;
}

/** For an open dead letter whose event id is recorded. */
function compareWithRecorded(row: DeadLetterRow, event: RecordedEvent): c.DeadLetter["recorded"] {
  if (row.reason === "payload_mismatch") return "other_version";
  // A guessed id can be that of another event: an order's cancellation holds the order's id.
  if (row.event_type !== event.event_type) return undefined;
  // If it was recorded earlier, the consumer has not compared the contents: `state` is all we know.
  return (event.recorded_at ?? "") > row.sent_at ? "meanwhile" : undefined;
}

export async function listDeadLetters(
  { limit, cursor, kind = "dead_letter", ...conditions }: c.DeadLetterQuery,
  caller: Caller,
  context: OperationsContext,
): Promise<c.DeadLetterPage> {
  const filter = { ...conditions, ...toCallersTypeFilter(conditions, caller), kind };
  const [{ rows, next_cursor }, total] = await Promise.all([
    queryRows(filter, { limit, cursor }, context),
    cursor === undefined ? countMatches(filter, context) : undefined,
  ]);
  return { items: await loadDeadLetterViews(rows, context), total, next_cursor };
}

/**
 * @param id the dead letter's own id, or the message id of its copy in the queue
 * @throws ApiProblem `not_found`
 */
export async function requireDeadLetter(
  id: string,
  context: OperationsContext,
): Promise<DeadLetterRow> {
  const row = (await findDeadLetters([id], context)).get(id);
  if (row === undefined) throw new ApiProblem("not_found");
  return row;
}

/** One dead letter with its history and, for operators, the exact message that a redrive sends. */
export async function viewDeadLetter(
  id: string,
  caller: Caller,
  context: OperationsContext,
): Promise<c.DeadLetterDetail> {
  const row = await requireDeadLetter(id, context);
  const [[summary], messages, deploys] = await Promise.all([
    loadDeadLetterViews([row], context),
    // Saves the read of a body that a viewer would not get.
    readMessages(hasRole(caller, "operator") ? [row] : [], context),
    row.kind === "dead_letter" ? listDeploys(context) : [],
  ]);
  if (summary === undefined) throw new ApiProblem("not_found");
  const message = messages.get(row.message_id);
  const attributes = Object.entries(message?.messageAttributes ?? {}).map(
    ([name, { stringValue, binaryValue }]) => [name, stringValue ?? binaryValue],
  );
  return {
    ...summary,
    revision: row.revision,
    body: message?.body,
    attributes: message && Object.fromEntries(attributes),
    code_sha256: findDeployBefore(deploys, row.failed_at)?.code_sha256,
    history: [...row.history],
  };
}

/**
 * The body as the producer sent it. This has its own route, because two bodies of 1 MiB, escaped
 * twice, can exceed Lambda's 6 MB.
 */
export async function viewOriginal(id: string, context: OperationsContext) {
  const row = await requireDeadLetter(id, context);
  const [message] = (await readMessages([row], context, ({ original }) => original)).values();
  if (message === undefined) throw new ApiProblem("not_found");
  return { body: message.body };
}
