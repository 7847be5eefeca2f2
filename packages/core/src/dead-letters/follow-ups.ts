// Each attempt of a subscriber's handler sends its follow-up again, as a new SQS message. If the
// follow-up is recorded, its receipt stops these copies. A refused follow-up has no receipt, and
// its dead letter has the id of its message. So a row in the Ops table maps the hash of the
// follow-up to that id.

import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { limits } from "../base/limits.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { ignoreFailedCondition } from "../dynamodb/conditions.ts";
import { originalMessage, readLabel } from "../messages/attributes.ts";
import { CAUSED_BY_ATTRIBUTE, findCausedByText, withoutDepth } from "../messages/caused-by.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import type { QueueRecord } from "../messages/message.ts";
import { parseStamp } from "../messages/stamp.ts";
import { kinds } from "../ops/kinds.ts";
import { computeOpsTtl, findOpsItems, toOpsKey } from "../ops/store.ts";
import type { DeadLetterRow } from "./row.ts";
import type { DeadLetterTable } from "./table.ts";

/** One event of a message that may be a follow-up. */
interface Copy {
  readonly record: QueueRecord;
  readonly body: string;
  /** Set if the message holds several events: how many earlier ones in it have the same body. */
  readonly occurrence?: number;
  /** Set if it was sent with `tx`, and the consumer has seen its commit. */
  readonly committedStamp?: string | undefined;
}

/**
 * A hash that is the same for each copy of a follow-up. It covers the cause, the body and the
 * attributes: `eventId()` may read an attribute, so equal bodies can be two events.
 *
 * @returns undefined if no handler has sent the message. Also for a redrive, which must be tried.
 */
export function computeFollowUpHash({ record, body, occurrence }: Copy): string | undefined {
  const hash = getCachedContent(record)?.hash;
  return hash && occurrence !== undefined ? sha256Hex(`${hash} ${occurrence} ${body}`) : hash;
}

/**
 * Whether the result of this copy counts for all copies. It does not if the copy was sent with `tx`
 * and has no commit: the next attempt of its handler may commit.
 */
export function decidesForCopies({ record, committedStamp }: Copy): boolean {
  const content = getCachedContent(record);
  return content !== undefined && (!content.hasStamp || committedStamp !== undefined);
}

/**
 * Whether this dead letter keeps later copies from being tried. It does, unless a redrive has
 * resolved it with an unchanged body. The event then has a receipt, and stopping the copies is left
 * to that: if the inbox is restored without the receipt, a copy must be applied. An erased dead
 * letter always stops them.
 */
export const stopsCopies = (row: DeadLetterRow): boolean =>
  row.status !== "resolved" || Boolean(row.corrected ?? row.corrected_in_sqs ?? row.erased_at);

interface Content {
  readonly hash: string;
  readonly hasStamp: boolean;
}

/** A cache, because the events of an array share their message, which can have 1 MiB. */
const contents = new WeakMap<QueueRecord, Content | undefined>();

function getCachedContent(record: QueueRecord): Content | undefined {
  if (!contents.has(record)) contents.set(record, computeContent(record));
  return contents.get(record);
}

/** Tracers add these attributes to each send, with new values. */
const OF_A_TRACER =
  /^(traceparent|tracestate|baggage|_datadog|sentry-trace|newrelic|x-amzn-trace-id|b3|x-b3-.+)$/i;

function computeContent(record: QueueRecord): Content | undefined {
  // Only a follow-up names its cause. A message with a dead letter's label is a redrive.
  if (findCausedByText(record) === undefined || readLabel(record.messageAttributes))
    return undefined;
  const { body, messageAttributes } = originalMessage(record);
  const stamped = parseStamp(body);
  const attributes = Object.entries(messageAttributes)
    .filter(([name]) => !OF_A_TRACER.test(name))
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(
      ([name, attribute]) => [name, attribute.stringValue ?? attribute.binaryValue ?? ""] as const,
    )
    // The stored hashes were computed without the chain's depth. With another hash, the copy of a
    // follow-up whose dead letter was discarded would not be recognised, and would be tried.
    .map(([name, value]) => [name, name === CAUSED_BY_ATTRIBUTE ? withoutDepth(value) : value]);
  const hash = sha256Hex(JSON.stringify([stamped?.body ?? body, attributes]));
  return { hash, hasStamp: stamped !== undefined };
}

/** By the hash of a follow-up: the id of its first message that was refused. */
export type FirstRefusedIds = ReadonlyMap<string, string>;

/** @throws the error of DynamoDB */
export async function readFirstRefusedIds(
  copies: readonly Copy[],
  timeLeft: TimeLeft,
  table: DeadLetterTable,
): Promise<FirstRefusedIds> {
  const keys = [...indexByHash(copies).keys()].map((hash) => toOpsKey(kinds.refusedFollowUp(hash)));
  const items = await findOpsItems(keys, table, {
    abort: () => abortBefore(timeLeft, 1_000),
  });
  return new Map(
    items.flatMap(({ follow_up, message_id }) =>
      message_id?.S ? [[follow_up?.S ?? "", message_id.S]] : [],
    ),
  );
}

/**
 * Call it before the dead letters are stored. If two consumers refuse two copies at once, the first
 * write decides, and both then store the same dead letter.
 *
 * @throws the error of DynamoDB
 */
export async function saveFirstRefusedIds(
  copies: readonly Copy[],
  timeLeft: TimeLeft,
  { dynamodb, tables, clock }: DeadLetterTable,
): Promise<FirstRefusedIds> {
  async function save([hash, { messageId }]: readonly [string, QueueRecord]) {
    const row = kinds.refusedFollowUp(hash);
    const command = new UpdateItemCommand({
      TableName: tables.Ops,
      Key: toOpsKey(row),
      UpdateExpression:
        "SET message_id = if_not_exists(message_id, :id), follow_up = :hash, #ttl = :ttl",
      ExpressionAttributeNames: { "#ttl": "ttl" },
      ExpressionAttributeValues: {
        ":id": { S: messageId },
        ":hash": { S: hash },
        ":ttl": { N: String(computeOpsTtl(row, clock())) },
      },
      ReturnValues: "ALL_NEW",
    });
    const abortSignal = abortBefore(timeLeft, 1_000);
    const { Attributes } = await dynamodb.send(command, { abortSignal });
    return [hash, Attributes?.message_id?.S ?? messageId] as const;
  }
  return new Map(await pMap(indexByHash(copies), save, { concurrency: limits.concurrency }));
}

/**
 * Call this before trying a copy whose dead letter is resolved. If the copy is refused, it then
 * gets a new dead letter. The resolved one would hide it.
 *
 * @param firstRefusedIds the ids as they were read. Another consumer may have stored a newer id,
 * which stays.
 * @throws the error of DynamoDB
 */
export async function removeFirstRefusedIds(
  copies: readonly Copy[],
  firstRefusedIds: FirstRefusedIds,
  timeLeft: TimeLeft,
  { dynamodb, tables }: DeadLetterTable,
): Promise<void> {
  async function remove(hash: string) {
    const command = new UpdateItemCommand({
      TableName: tables.Ops,
      Key: toOpsKey(kinds.refusedFollowUp(hash)),
      UpdateExpression: "REMOVE message_id",
      ConditionExpression: "message_id = :id",
      ExpressionAttributeValues: { ":id": { S: firstRefusedIds.get(hash) ?? "" } },
    });
    await dynamodb
      .send(command, { abortSignal: abortBefore(timeLeft, 1_000) })
      .catch(ignoreFailedCondition);
  }
  await pMap(indexByHash(copies).keys(), remove, { concurrency: limits.concurrency });
}

/** One message of each follow-up. */
function indexByHash(copies: readonly Copy[]): Map<string, QueueRecord> {
  const firsts = new Map<string, QueueRecord>();
  for (const copy of copies) {
    const hash = computeFollowUpHash(copy);
    if (hash !== undefined && !firsts.has(hash)) firsts.set(hash, copy.record);
  }
  return firsts;
}
