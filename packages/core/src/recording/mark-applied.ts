// Stores receipts for events that another program has applied, so that the consumer skips them.

import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import { errorText } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { asObject } from "../base/object.ts";
import { backoffMilliseconds } from "../base/time.ts";
import { KeysUnread } from "../dynamodb/get-items.ts";
import { pickTable, type TableHandle } from "../dynamodb/handle.ts";
import { transact } from "../dynamodb/transaction.ts";
import { markApplied } from "../inbox/changes.ts";
import { createReadOptions, findItems } from "../inbox/reads.ts";
import { readReceipt, receiptKey } from "../inbox/receipt.ts";

/**
 * - `new`: it had no receipt before this run.
 * - `marked`: another run has marked it.
 * - `recorded`: the consumer has handled the event itself.
 */
export type IdState = "new" | "marked" | "recorded";

export interface Marking extends TableHandle<"ProcessedEvents"> {
  /** When the run began, in ISO 8601. It is the `recorded_at` of its receipts. */
  readonly at: string;
  /** Is called after each batch, with the number of its ids. */
  readonly onProgress: (count: number) => void;
  /** Is called before a failed call is tried again. */
  readonly onRetry: (error: string) => void;
}

/**
 * Each id takes two items of a transaction: its receipt, and a check that it has no inbox row. One
 * item is left for the audit row.
 */
const IDS_PER_CALL = { maxEntries: Math.floor((limits.transactionItems - 1) / 2) };
/** About 800 write units are in flight. A new on-demand table takes 4,000 a second. */
const CONCURRENCY = { concurrency: 4 };
const BACKOFF = { baseMilliseconds: 100, capMilliseconds: 10_000 };
/** With that backoff, one batch is tried for about four minutes. */
const MAX_ATTEMPTS = 50;

/** There is no deadline. Each call still has its own time limit. */
const timeLeft = () => Number.POSITIVE_INFINITY;

/**
 * Finds out what the inbox knows of each id. It writes nothing.
 *
 * @throws Error if the inbox cannot be read
 */
export async function lookUpIds(
  ids: readonly string[],
  marking: Marking,
): Promise<ReadonlyMap<string, IdState>> {
  const lookUpBatch = async (batch: readonly string[]) => {
    const stored = await readStates(batch, marking);
    marking.onProgress(batch.length);
    return batch.map((id) => [id, stored.get(id) ?? "new"] as const);
  };
  return new Map((await pMap(inBatches(ids, IDS_PER_CALL), lookUpBatch, CONCURRENCY)).flat());
}

/**
 * Gives each id a receipt without a type and without a fingerprint. It changes no existing item, so
 * it can be killed at any point, be repeated, and run beside the consumer.
 *
 * @param ids each only once
 * @param audit is written with the first receipts, so that no id is marked without an audit entry
 * @throws Error if DynamoDB refuses the writes, or stays unavailable. Some ids may be marked.
 */
export async function markIds(
  ids: readonly string[],
  audit: TransactWriteItem,
  marking: Marking,
): Promise<ReadonlyMap<string, IdState>> {
  const [firstBatch, ...otherBatches] = inBatches(ids, IDS_PER_CALL);
  if (firstBatch === undefined) return new Map();
  const states = await markBatch(firstBatch, [audit], marking);
  const laterStates = await pMap(
    otherBatches,
    (batch) => markBatch(batch, [], marking),
    CONCURRENCY,
  );
  return new Map([...states, ...laterStates.flat()]);
}

async function markBatch(
  ids: readonly string[],
  extraWrites: readonly TransactWriteItem[],
  marking: Marking,
): Promise<(readonly [string, IdState])[]> {
  let stored: ReadonlyMap<string, IdState> = new Map();
  for (let attempt = 1; ; attempt++) {
    const idsToMark = ids.filter((id) => !stored.has(id));
    const items = [
      ...idsToMark.flatMap((id) => markApplied(marking.tables, id, marking.at)),
      ...extraWrites,
    ];
    if (items.length === 0) break;
    const result = await transact(marking.dynamodb, items, timeLeft);
    if (result.kind === "committed") break;

    const reasons = result.kind === "cancelled" ? result.reasons : [result];
    const refusal = reasons.find(
      (reason) => reason.kind === "invalid" || reason.kind === "inaccessible",
    );
    if (refusal && "error" in refusal) throw new Error(refusal.error);
    const error =
      reasons.find((reason) => "error" in reason)?.error ?? "An id was stored meanwhile";
    await pauseOrGiveUp(error, attempt, marking);
    // A failed condition has two causes. Since the lookup, the consumer or another run has stored
    // one of these ids. Or our own transaction was committed, and its response was lost.
    if (reasons.some(({ kind }) => kind === "condition-failed"))
      stored = await readStates(ids, marking);
  }
  marking.onProgress(ids.length);
  return ids.map((id) => [id, stored.get(id) ?? "new"]);
}

/** @returns only the ids for which a condition of {@link markApplied} would fail */
async function readStates(
  ids: readonly string[],
  marking: Marking,
): Promise<ReadonlyMap<string, IdState>> {
  const items = await readWithRetries([...ids, ...ids.map(receiptKey)], marking);
  const states = new Map<string, IdState>();
  for (const id of ids) {
    const item = items.get(receiptKey(id));
    const receipt = item && readReceipt(item);
    // A marked receipt with this run's time comes from this run, so its id still counts as new.
    if (receipt?.marked) states.set(id, receipt.recorded_at === marking.at ? "new" : "marked");
    // Only an inbox row that Todoke has written has a `shard`. Another program's row does not
    // count.
    else if (receipt || items.get(id)?.shard) states.set(id, "recorded");
  }
  return states;
}

async function readWithRetries(keys: readonly string[], marking: Marking) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await findItems(
        pickTable(marking, "ProcessedEvents"),
        keys,
        createReadOptions(timeLeft),
      );
    } catch (error) {
      if (!isTransient(error)) throw new Error(errorText(error));
      await pauseOrGiveUp(errorText(error), attempt, marking);
    }
  }
}

const TRANSIENT = new Set([
  "AbortError",
  "ProvisionedThroughputExceededException",
  "RequestLimitExceeded",
  "ThrottlingException",
  "TimeoutError",
]);

/** A wrong endpoint or wrong credentials must fail at once, and not after minutes. */
function isTransient(error: unknown): boolean {
  const { name, code, $metadata } = asObject(error);
  if (code === "ECONNRESET") return true;
  const status = Number(asObject($metadata).httpStatusCode);
  return error instanceof KeysUnread || TRANSIENT.has(String(name)) || status >= 500;
}

async function pauseOrGiveUp(error: string, attempt: number, marking: Marking): Promise<void> {
  if (attempt === MAX_ATTEMPTS) throw new Error(error);
  marking.onRetry(error);
  await marking.sleep(backoffMilliseconds(BACKOFF, attempt, marking.random));
}
