import type { RetryColumns } from "@todoke/core/ops/columns";
import type { Stored } from "@todoke/core/ops/table";
import { nextAttemptOf } from "@todoke/core/retrying/rows";
import { addCommittedRows } from "../base/committed-rows.ts";
import type { OperationsContext } from "../base/context.ts";
import { toErrorFields } from "../contract/error-facts.ts";
import type * as c from "../contract.ts";
import type { Reader } from "./readers.ts";

export function toRetryingEvent(row: Stored<RetryColumns>, reader: Reader): c.RetryingEvent {
  const { message_id, event_id, event_type, reason, dependency, attempts } = row;
  const { first_at, last_at, deadline, error, waits_for, message_group_id } = row;
  return {
    id: `${reader.name} ${row.id}`,
    reader: reader.name,
    message_id,
    event_id,
    event_type,
    reason,
    dependency,
    attempts,
    first_at,
    last_at,
    next_at: nextAttemptOf(row),
    deadline,
    holds_group: holdsGroup(row),
    error,
    ...toErrorFields(row.error_facts),
    waits_for,
    message_group_id,
  };
}

/** Adds to the subscribers' events whether their rows are committed. */
export const addRowsOfRetries = (
  events: readonly c.RetryingEvent[],
  context: OperationsContext,
): Promise<c.RetryingEvent[]> =>
  addCommittedRows(
    events,
    ({ reader, event_id, event_type }) => {
      const subscriber = /^subscriber:(.+)/.exec(reader)?.[1];
      return subscriber && event_id ? { subscriber, event_id, event_type } : undefined;
    },
    context,
  );

/** Whether the event holds back the later messages of its FIFO group. */
export const holdsGroup = (row: {
  reason: string;
  message_group_id?: string | undefined;
}): boolean => row.message_group_id !== undefined && row.reason !== "behind_a_failure";
