// Sorts the retrying events into failures and waits.
import { isWait } from "@todoke/core/retrying/rows";
import { readFacts } from "@todoke/core/upgrades/stored-errors";
import {
  type EarlierAttempt,
  type ErrorFields,
  toEarlierAttempt,
  toErrorFields,
} from "../../contract/error-facts.ts";
import type { RetryRow } from "../../retrying/rows.ts";

export type FailedRetry = RetryRow & { readonly failing_since: string };

/** The rows whose last attempt has failed. A conflict is a failure too. */
export const failuresOf = (rows: readonly RetryRow[]): FailedRetry[] =>
  rows.filter((row): row is FailedRetry => row.failing_since !== undefined);

/** The rows that wait on purpose, and those behind one in its message or its FIFO group. */
export function waitsOf(rows: readonly RetryRow[]): RetryRow[] {
  const groupOf = (row: RetryRow) => row.message_group_id ?? row.message_id;
  const held = new Set(rows.filter(({ reason }) => isWait(reason)).map(groupOf));
  return rows.filter((row) => row.failing_since === undefined && held.has(groupOf(row)));
}

/** SQS counts messages, and one message can hold several events. */
export const countMessagesOf = (rows: readonly RetryRow[]): number =>
  new Set(rows.map(({ message_id }) => message_id)).size;

/** An attempt has failed although the event had been failing for too long already. */
export const isOverdue = (
  { failing_since, last_at }: FailedRetry,
  behindSeconds: number,
): boolean => Date.parse(last_at) - Date.parse(failing_since) >= behindSeconds * 1_000;

/** Since when some events have failed, and their last error. Times are ISO 8601. */
export interface Failing extends ErrorFields {
  readonly since: string;
  readonly failed_at: string;
  readonly error: string;
}

/** @param failures at least one */
export function failingOf(failures: readonly FailedRetry[]): Failing {
  const first = failures.reduce((a, b) => (a.failing_since <= b.failing_since ? a : b));
  const example = lastTried(withTexts(failures));
  return {
    since: first.failing_since,
    failed_at: lastTried(failures).last_at,
    error: example.error ?? example.reason,
    ...toErrorFields(readFacts(example, example.error)),
  };
}

/** The facts of one row that has got something from an earlier attempt. A refusal matters more than a result. */
export function findEarlierAttempt(rows: readonly RetryRow[]): EarlierAttempt {
  const withFact = (name: keyof EarlierAttempt) =>
    // `readFacts` hashes the text, and a list can have thousands of rows.
    rows.find((row) => row.error_facts?.[name] && readFacts(row, row.error)[name]);
  return toEarlierAttempt((withFact("stored_refusal") ?? withFact("stored_result"))?.error_facts);
}

/** @param rows at least one */
export const lastTried = (rows: readonly RetryRow[]): RetryRow =>
  rows.reduce((a, b) => (a.last_at >= b.last_at ? a : b));

/** The rows that can serve as an example. Each reason and type has some: see retrying/recent.ts. */
export function withTexts(rows: readonly RetryRow[]): readonly RetryRow[] {
  const read = rows.filter(({ isFromSnapshot }) => !isFromSnapshot);
  return read.length > 0 ? read : rows;
}
