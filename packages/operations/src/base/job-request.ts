// A job's request is stored so that the worker of an earlier release, too, cannot misread it.
import { asObject } from "@todoke/core/base/object";
import { readJobRequest } from "@todoke/core/ops/jobs";
import type * as c from "../contract.ts";
import type { OperationsContext } from "./context.ts";

/**
 * After a rollback, a worker may not know `type_is` and `except_types`, and would discard or
 * redrive dead letters that they exclude. With an empty `event_type`, it finds none. The real
 * condition on the type is then in `type_name`.
 */
export function toStoredRequest(request: c.JobBody): Pick<c.JobBody, "action"> {
  if (!("letters" in request) || "message_ids" in request.letters) return request;
  const { type_is, except_types, event_type: type_name } = request.letters;
  if ((type_is ?? except_types) === undefined) return request;
  const stored = { ...request, letters: { ...request.letters, event_type: "", type_name } };
  return stored;
}

/** Stored requests of a replay can have their `events` under the name `selection`. */
export async function readStoredRequest(
  id: string,
  context: OperationsContext,
): Promise<c.JobBody> {
  const { selection, ...request } = await readJobRequest(id, context);
  if (selection) request.events = selection;
  const { type_name, ...letters } = asObject(request.letters);
  if (type_name) request.letters = { ...letters, event_type: type_name };
  // The cast is safe, because `buildJobWrites` has stored a valid request.
  return request as c.JobBody;
}
