// Each attempt of a handler sends its follow-ups again, as new SQS messages. A recorded follow-up stops
// its copies with its receipt. A refused one has no receipt, and its dead letter has the id of its
// message. So a row in Ops leads from the follow-up to that id.
import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { limits } from "../base/limits.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { batchGet } from "../dynamodb/get-items.ts";
import { originalMessage, readLabel } from "../messages/attributes.ts";
import { causedByOf } from "../messages/caused-by.ts";
import { sha256Hex, withoutTracing } from "../messages/fingerprint.ts";
import type { QueueRecord } from "../messages/message.ts";
import { kinds } from "../ops/kinds.ts";
import { opsKey, opsTtl } from "../ops/store.ts";
import type { DeadLetterTable } from "./table.ts";

/** The events of an array share their message, which can have 1 MiB. */
const hashes = new WeakMap<QueueRecord, string | undefined>();

/**
 * The same for each copy of a follow-up. It covers the cause, the body and the attributes: `eventId()`
 * may read an attribute, so equal bodies can be two events.
 *
 * @returns undefined if no handler has sent the message. Also for a redrive, which must be tried.
 */
export function followUpHashOf(record: QueueRecord): string | undefined {
  if (!hashes.has(record)) hashes.set(record, hashOf(record));
  return hashes.get(record);
}

function hashOf(record: QueueRecord): string | undefined {
  if (causedByOf(record) === undefined || readLabel(record.messageAttributes)) return undefined;
  const { body, messageAttributes } = originalMessage(record);
  const attributes = Object.entries(messageAttributes)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, one]) => [name, one.stringValue ?? one.binaryValue ?? ""]);
  return sha256Hex(JSON.stringify([body, withoutTracing(Object.fromEntries(attributes))]));
}

/** By the hash of a follow-up: the id of its first message that was refused. */
export type FirstRefusedIds = ReadonlyMap<string, string>;

/** @throws the error of DynamoDB */
export async function readFirstRefusedIds(
  records: readonly QueueRecord[],
  timeLeft: TimeLeft,
  table: DeadLetterTable,
): Promise<FirstRefusedIds> {
  const keys = [...byHash(records).keys()].map((hash) => opsKey(kinds.refusedFollowUp(hash)));
  const items = await batchGet({ ...table, tableName: table.tables.Ops }, keys, {
    abort: () => abortBefore(timeLeft, 1_000),
  });
  return new Map(items.map((item) => [item.follow_up?.S ?? "", item.message_id?.S ?? ""]));
}

/**
 * Call it before the dead letters are stored. If two consumers refuse two copies at once, the first
 * write decides, and both then store the same dead letter.
 *
 * @throws the error of DynamoDB
 */
export async function saveFirstRefusedIds(
  records: readonly QueueRecord[],
  timeLeft: TimeLeft,
  { dynamodb, tables, clock }: DeadLetterTable,
): Promise<FirstRefusedIds> {
  async function save([hash, { messageId }]: readonly [string, QueueRecord]) {
    const row = kinds.refusedFollowUp(hash);
    const command = new UpdateItemCommand({
      TableName: tables.Ops,
      Key: opsKey(row),
      UpdateExpression:
        "SET message_id = if_not_exists(message_id, :id), follow_up = :hash, #ttl = :ttl",
      ExpressionAttributeNames: { "#ttl": "ttl" },
      ExpressionAttributeValues: {
        ":id": { S: messageId },
        ":hash": { S: hash },
        ":ttl": { N: String(opsTtl(row, clock())) },
      },
      ReturnValues: "ALL_NEW",
    });
    const abortSignal = abortBefore(timeLeft, 1_000);
    const { Attributes } = await dynamodb.send(command, { abortSignal });
    return [hash, Attributes?.message_id?.S ?? messageId] as const;
  }
  return new Map(await pMap(byHash(records), save, { concurrency: limits.concurrency }));
}

/** One message of each follow-up. */
function byHash(records: readonly QueueRecord[]): Map<string, QueueRecord> {
  const firsts = new Map<string, QueueRecord>();
  for (const record of records) {
    const hash = followUpHashOf(record);
    if (hash !== undefined && !firsts.has(hash)) firsts.set(hash, record);
  }
  return firsts;
}
