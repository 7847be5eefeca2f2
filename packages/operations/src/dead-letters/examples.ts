import { limits } from "@todoke/core/base/limits";
import type { GroupCounter } from "@todoke/core/dead-letters/items";
import { findNewestInGroup } from "@todoke/core/dead-letters/queries";
import { type DeadLetterTable, readDeadLetters } from "@todoke/core/dead-letters/table";
import { withoutAdvice } from "@todoke/core/dead-letters/text";
import pMap from "p-map";
import { type EarlierAttempt, toEarlierAttempt } from "../contract/error-facts.ts";

interface Example extends EarlierAttempt {
  readonly example: string | undefined;
}

/**
 * The error of one open dead letter per group. It is read from the row each time and is not
 * cached, so that it disappears with that row.
 *
 * @param counters the latest counter of each group
 * @returns the errors by group
 */
export async function readExamples(
  counters: readonly GroupCounter[],
  table: DeadLetterTable,
): Promise<ReadonlyMap<string, Example>> {
  async function read(messageIds: readonly string[]) {
    const rows = [...(await readDeadLetters(messageIds, table)).values()];
    return rows.filter(({ status }) => status === "open");
  }
  const latest = await read(counters.map(({ latest }) => latest.message_id));
  // A counter still names its latest dead letter after that one has left the group.
  const withoutExample = counters.filter(({ group }) => !latest.some((row) => row.group === group));
  const ids = await pMap(withoutExample, (counter) => findNewestInGroup(counter, table), {
    concurrency: limits.concurrency,
  });
  const rows = [...latest, ...(await read(ids.filter((id) => id !== undefined)))];
  return new Map(
    rows.map((row) => {
      const example = row.detail && withoutAdvice(row.reason, row.detail, row.error_facts);
      return [row.group, { example, ...toEarlierAttempt(row.error_facts) }];
    }),
  );
}
