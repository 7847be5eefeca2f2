// Finds the events of a chain. Each can be in the inbox, a receipt, a retry row or a dead letter.
// All are read by key.

import { queryByEvent } from "@todoke/core/dead-letters/queries";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import { readDeadLetters, readMessages } from "@todoke/core/dead-letters/table";
import { findReceipts } from "@todoke/core/inbox/reads";
import { findCausedByText } from "@todoke/core/messages/caused-by";
import pMap from "p-map";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { computeEventState, readRows } from "../events/events.ts";
import { readConsumerRetries } from "../retrying/of-event.ts";

/** What a request, a cause or a follow-up says about an event. */
export interface Reference {
  readonly event_id?: string | undefined;
  readonly event_type?: string | undefined;
  /** The id of the event's SQS message, which is also the id of its dead letter. */
  readonly message_id?: string | undefined;
  /** Set for a follow-up that went to another component. */
  readonly component?: string | undefined;
}

export interface FoundEvent extends Reference, Pick<c.ChainEvent, "state" | "at"> {
  readonly deadLetter?: DeadLetterRow | undefined;
  /** For a dead letter, the cause is in its message instead: see {@link readEventCause}. */
  readonly caused_by?: string | undefined;
}

/** An event of another component can have the same id. */
const hasType = ({ event_type }: Reference, type: string | undefined): boolean =>
  event_type === undefined || type === undefined || event_type === type;

export async function findChainEvent(
  reference: Reference,
  context: OperationsContext,
): Promise<FoundEvent> {
  const [found] = await findChainEvents([reference], context);
  return found?.event ?? { ...reference, state: "unknown" };
}

/** @returns each reference with its event, in the order given */
export async function findChainEvents<Ref extends Reference>(
  references: readonly Ref[],
  context: OperationsContext,
): Promise<{ readonly reference: Ref; readonly event: FoundEvent }[]> {
  const ids = [...new Set(references.flatMap(({ event_id }) => event_id ?? []))];
  const messageIds = [...new Set(references.flatMap(({ message_id }) => message_id || []))];
  // Receipts before rows: an event that is recorded in between must not look expired.
  const [receipts, deadLetters] = await Promise.all([
    findReceipts(context, ids),
    readDeadLetters(messageIds, context),
  ]);
  const rows = await readRows(ids, context);

  async function find(reference: Reference): Promise<FoundEvent> {
    // An event here with the same id and type says nothing about one in another component.
    if (reference.component !== undefined) return { ...reference, state: "unknown" };
    const { event_id = "", message_id: messageId = "" } = reference;
    const row = rows.get(event_id);
    const receipt = receipts.get(event_id);
    const deadLetter = deadLetters.get(messageId);
    const common = {
      ...reference,
      deadLetter: deadLetter?.status === "open" ? deadLetter : undefined,
    };
    // An alias records a message under another type than it was sent with.
    if (row && (hasType(reference, row.event_type) || row.source.message_id === messageId)) {
      const { event_type, recorded_at: at, source } = row;
      const state = computeEventState(row, context.clock());
      const { message_id, caused_by } = source;
      return { message_id, ...common, event_type, state, at, caused_by };
    }
    if (receipt && hasType(reference, receipt.event_type)) {
      const { event_type = reference.event_type, recorded_at: at, superseded } = receipt;
      return { ...common, event_type, state: superseded ? "superseded" : "expired", at };
    }
    return findUnrecorded(reference, deadLetter, context);
  }
  const withEvent = async (reference: Ref) => ({ reference, event: await find(reference) });
  return pMap(references, withEvent, { concurrency: 10 });
}

/** @param messageDeadLetter the dead letter of the reference's message */
async function findUnrecorded(
  reference: Reference,
  messageDeadLetter: DeadLetterRow | undefined,
  context: OperationsContext,
): Promise<FoundEvent> {
  const { event_id } = reference;
  const [retries, deadLettersWithId] = await Promise.all([
    event_id === undefined ? [] : readConsumerRetries(event_id, context),
    event_id === undefined ? [] : queryByEvent(event_id, 10, context),
  ]);
  const retry = retries.find(({ event_type }) => hasType(reference, event_type));
  if (retry) {
    const { event_type = reference.event_type, first_at: at, caused_by } = retry;
    return { ...reference, event_type, state: "retrying", at, caused_by };
  }
  const certain = deadLettersWithId.filter(
    ({ kind, event_id_guessed, event_type }) =>
      kind === "dead_letter" && !event_id_guessed && hasType(reference, event_type),
  );
  const candidates = messageDeadLetter ? [messageDeadLetter, ...certain] : certain;
  const deadLetter = candidates.find(({ status }) => status === "open") ?? candidates[0];
  if (deadLetter === undefined) return { ...reference, state: "unknown" };
  return {
    ...reference,
    message_id: deadLetter.message_id,
    event_type: reference.event_type ?? deadLetter.event_type,
    state: deadLetter.status === "open" ? "dead_letter" : "discarded",
    at: deadLetter.sent_at,
    deadLetter,
  };
}

/** @returns the text that names the event's cause, if it has one */
export async function readEventCause(
  { caused_by, deadLetter }: FoundEvent,
  context: OperationsContext,
): Promise<string | undefined> {
  if (caused_by !== undefined || deadLetter === undefined) return caused_by;
  // A correction can lack the attribute.
  const [message] = (await readMessages([deadLetter], context, (row) => row.original)).values();
  return message && findCausedByText(message);
}
