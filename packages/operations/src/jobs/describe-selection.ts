// What a job was started for, so that Activity can name it.
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import { queryRows } from "@todoke/core/dead-letters/queries";
import { type DeadLetterRow, hasUnknownType } from "@todoke/core/dead-letters/row";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { buildActionFilter, type DeadLetterRequest } from "./select-dead-letters.ts";
import { findSelectionTime } from "./selection.ts";

/** @returns undefined for events that were chosen by their ids */
export async function describeSelection(
  request: c.JobBody,
  createdAt: string,
  context: OperationsContext,
): Promise<c.JobSelection | undefined> {
  const matched_at = findSelectionTime(request, createdAt);
  if ("letters" in request) return describeDeadLetters(request, matched_at, context);
  const { events } = request;
  if ("event_ids" in events && events.event_ids) return undefined;
  const { state, event_type, from, to }: c.EventFilter = { state: undefined, ...events };
  // The page ends every filter at its count, which `matched_at` says already.
  return { matched_at, state, event_type, from, to: to && to < matched_at ? to : undefined };
}

async function describeDeadLetters(
  { action, letters }: DeadLetterRequest,
  matched_at: string,
  context: OperationsContext,
): Promise<c.JobSelection> {
  if ("message_ids" in letters) {
    return findCommonCause([...(await findDeadLetters(letters.message_ids, context)).values()]);
  }
  const filter = buildActionFilter(action, letters);
  const { kind, group, reason, event_type, subscriber, from, to } = filter;
  const type_is = filter.except_types === undefined ? filter.type_is : "unknown";
  const selection = { matched_at, kind, reason, type_is, subscriber, from, to };
  if (group !== undefined) {
    // A group is only a hash. One of its rows says what it stands for.
    const { rows } = await queryRows(filter, { limit: 1 }, context);
    return rows.length > 0 ? { ...selection, ...findCommonCause(rows) } : selection;
  }
  if (event_type === undefined) return selection;
  // The name is stored only if a dead letter has it as a registered type.
  const { rows } = await queryRows({ ...filter, hidesUnknownTypes: true }, { limit: 1 }, context);
  return rows.length > 0 ? { ...selection, event_type } : { ...selection, type_is: "unknown" };
}

/** The name of an unknown type is left out, because an erasure would not find it in a job. */
function findCommonCause(rows: readonly DeadLetterRow[]): c.JobSelection {
  function findCommon<Value>(read: (row: DeadLetterRow) => Value): Value | undefined {
    const [first, ...others] = new Set(rows.map(read));
    return others.length === 0 ? first : undefined;
  }
  return {
    kind: findCommon((row) => row.kind),
    reason: findCommon((row) => row.reason),
    event_type: findCommon((row) => (hasUnknownType(row) ? undefined : row.event_type)),
    subscriber: findCommon((row) => row.subscriber),
  };
}
