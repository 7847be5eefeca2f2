import type { RetryColumns } from "@todoke/core/ops/columns";
import type { Stored } from "@todoke/core/ops/store";
import { isWait } from "@todoke/core/retrying/rows";
import { classOfError, functionAndClassOf } from "@todoke/core/upgrades/stored-errors";
import { type Caller, may } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import type { Reader } from "./readers.ts";

/** Viewers get no text of the app. A message group is one: it is often a customer's number. */
export function toRetryingEvent(
  row: Stored<RetryColumns>,
  reader: Reader,
  caller: Caller,
): c.RetryingEvent {
  const { message_id, event_id, event_type, reason, dependency, attempts } = row;
  const { first_at, last_at, next_at, deadline, error, waits_for, message_group_id } = row;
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
    next_at,
    deadline,
    holds_group: holdsGroup(row),
    ...(may(caller, "operator")
      ? { error, waits_for, message_group_id }
      : { error: errorForViewers(row) }),
  };
}

export const holdsGroup = (row: {
  reason: string;
  message_group_id?: string | undefined;
}): boolean => row.message_group_id !== undefined && row.reason !== "behind_a_failure";

function errorForViewers({ reason, error }: RetryColumns): string | undefined {
  if (error === undefined || isWait(reason)) return undefined;
  return functionAndClassOf(error) ?? classOfError(error);
}
