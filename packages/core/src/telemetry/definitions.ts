// The consumer stores its definitions, and the overview compares them with the subscribers' handlers.
// The sweeper must not ask for them with a probe: an app's wrapper may fail on a probe, and that
// fires ConsumerErrors.
import { isDeepStrictEqual } from "node:util";
import { isoTime, type TimeLeft } from "../base/time.ts";
import type { DefinedType, DefinitionsColumns } from "../ops/columns.ts";
import { flags } from "../ops/kinds.ts";
import { getOpsRow, parseOpsItem } from "../ops/store.ts";
import type { GetOptions, OpsTable } from "../ops/table.ts";
import { createThrottle, TIMEOUT_MILLISECONDS, updateReport } from "./reporting.ts";

/** Without this pause, every batch would wait a second for a table that does not answer. */
const RETRY_MILLISECONDS = 10_000;

/** During a deploy, a process with the old code can store its definitions after one with the new code. */
const CONFIRM_AFTER_MILLISECONDS = 60_000;

/**
 * A process stores the definitions at once, and one more time after a minute. Each time takes one
 * call, or two if the definitions have changed.
 *
 * @param types undefined if others may publish to the topic, because no comparison is possible then
 * @returns a function that stores them if that is due. It never throws.
 */
export function createDefinitionsReporter(
  table: OpsTable,
  types: readonly DefinedType[] | undefined,
) {
  const throttle = createThrottle(table.clock, TIMEOUT_MILLISECONDS + 200, RETRY_MILLISECONDS);
  let dueAt = 0;
  return async (timeLeft: TimeLeft): Promise<void> => {
    if (table.clock() < dueAt) return;
    await throttle(timeLeft, async (now) => {
      await saveDefinitions(table, types, isoTime(now));
      dueAt = dueAt === 0 ? now + CONFIRM_AFTER_MILLISECONDS : Infinity;
    });
  };
}

async function saveDefinitions(
  table: OpsTable,
  types: readonly DefinedType[] | undefined,
  since: string,
): Promise<void> {
  const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
  const update = (UpdateExpression: string, values?: Record<string, unknown>) =>
    updateReport(
      table,
      flags.definitions,
      {
        UpdateExpression,
        ExpressionAttributeNames: { "#types": "types" },
        ReturnValues: "ALL_NEW",
        values,
      },
      abortSignal,
    );
  if (types === undefined) {
    await update("REMOVE #types");
    return;
  }
  // The first call stores the types if the row has none, and returns those that it has now.
  const { Attributes = {} } = await update(
    "SET #types = if_not_exists(#types, :types), reported_at = :now",
    {
      ":now": since,
      ":types": types.map((definition) => ({ ...definition, since })),
    },
  );
  const stored = parseOpsItem(flags.definitions, Attributes).types;
  // An unchanged definition keeps its `since`. With a new time, an open problem about that
  // definition would seem to be over.
  const updated = types.map(
    (definition) =>
      stored?.find(({ since: _, ...old }) => isDeepStrictEqual(old, definition)) ?? {
        ...definition,
        since,
      },
  );
  if (!isDeepStrictEqual(updated, stored))
    await update("SET #types = :types", { ":types": updated });
}

export const readDefinitions = (
  table: OpsTable,
  options?: GetOptions,
): Promise<DefinitionsColumns | undefined> => getOpsRow(flags.definitions, table, options);
