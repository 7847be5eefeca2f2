// A simulated DynamoDB behind the real SDK, for the model of the check for missed notifications. It
// calculates each event from its number, and stores none. So the memory of the process is that of
// the check. Every event is sent, and has its receipts.
import {
  type BatchGetItemInput,
  DynamoDBClient,
  type PutItemInput,
  type QueryInput,
} from "@aws-sdk/client-dynamodb";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { localTableNames } from "@todoke/core/dynamodb/tables";
import { withCachedMiddleware } from "@todoke/lambda/cached-client";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import type { VirtualClock } from "../busy-row/clock.ts";

/** An assumption, for a call that reads 100 items. It was not measured on AWS. */
export const CALL_MILLISECONDS = 30;
export const EVENT_TYPE = "counter.raised";

/** As long as a UUID. */
const ID_LENGTH = 36;
/** Three keys with their names, and the 100 bytes that DynamoDB adds to an index entry. */
const INDEX_ENTRY_BYTES = 186;

interface HttpRequest {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array;
}

export function readCpuMilliseconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/read-write-operations.html */
const computeReadUnits = (bytes: number, isConsistent = false): number =>
  Math.max(1, Math.ceil(bytes / 4_096)) * (isConsistent ? 1 : 0.5);

/** The first event is recorded at the clock's current time. The others follow at `eventsPerSecond`. */
export function createModelledDynamoDb(eventsPerSecond: number, clock: VirtualClock) {
  const start = clock.now();
  const used = { calls: 0, readUnits: 0, writeUnits: 0, receipts: 0, ownCpuMilliseconds: 0 };
  /** The rows that the check has stored in Ops, by id. */
  const checks = new Map<string | undefined, Item>();
  const computeEventTime = (event: number) => start + Math.floor((event * 1_000) / eventsPerSecond);
  const eventsBefore = (at: number) =>
    Math.max(0, Math.ceil(((at - start) * eventsPerSecond) / 1_000));

  function queryTimeline({ ExpressionAttributeValues = {}, Limit, ConsistentRead }: QueryInput) {
    // The query has three values: the shard, and the two ends of the time range. They are told
    // apart by sorting, because a shard's name sorts before any time.
    const values = Object.values(ExpressionAttributeValues).map(({ S }) => S);
    const [shard = "", from = "", to = ""] = values.toSorted();
    const end = eventsBefore(Date.parse(to) + 1);
    const Items: Item[] = [];
    for (let event = eventsBefore(Date.parse(from)); event < end; event++) {
      if (event % limits.shardCount !== Number(shard)) continue;
      const event_id = { S: String(event).padStart(ID_LENGTH, "0") };
      Items.push({
        event_id,
        shard: { S: shard },
        recorded_at: { S: isoTime(computeEventTime(event)) },
      });
      if (Items.length === Limit) break;
    }
    used.readUnits += computeReadUnits(Items.length * INDEX_ENTRY_BYTES, ConsistentRead);
    return { Items, LastEvaluatedKey: Items.length === Limit ? Items.at(-1) : undefined };
  }

  function batchGet({ RequestItems = {} }: BatchGetItemInput) {
    const Responses: Record<string, Item[]> = {};
    for (const [table, { Keys = [], ConsistentRead }] of Object.entries(RequestItems)) {
      const isInbox = table === localTableNames.ProcessedEvents;
      // Each item is billed alone, and with all its columns. None has more than 4 KB here.
      used.readUnits += Keys.length * computeReadUnits(4_096, ConsistentRead);
      if (!isInbox) used.receipts += Keys.length;
      Responses[table] = Keys.map(({ event_id }) => {
        const key = event_id?.S ?? "";
        return (isInbox ? buildInboxRow : buildReceipt)(
          key,
          computeEventTime(Number(key.slice(-ID_LENGTH))),
        );
      });
    }
    return { Responses };
  }

  function respond(
    operation: string,
    input: QueryInput & BatchGetItemInput & PutItemInput,
  ): object {
    if (operation === "BatchGetItem") return batchGet(input);
    if (operation === "Query" && input.IndexName === "timeline") return queryTimeline(input);
    const isOnOps = input.TableName === localTableNames.Ops;
    if (operation === "Query" && isOnOps) {
      const [kind] = Object.values(input.ExpressionAttributeValues ?? {});
      const Items = [...checks.values()].filter((item) => item.kind?.S === kind?.S);
      used.readUnits += computeReadUnits(JSON.stringify(Items).length, input.ConsistentRead);
      return { Items };
    }
    if (operation === "PutItem" && isOnOps && input.Item) {
      used.writeUnits += Math.ceil(JSON.stringify(input.Item).length / 1_024);
      checks.set(input.Item.id?.S, input.Item);
      return {};
    }
    throw new Error(`The model has no ${operation} on ${input.TableName}`);
  }

  async function handle(request: HttpRequest) {
    await clock.sleep(CALL_MILLISECONDS);
    const before = readCpuMilliseconds();
    const [, operation = ""] = request.headers["x-amz-target"]?.split(".") ?? [];
    const text =
      typeof request.body === "string" ? request.body : new TextDecoder().decode(request.body);
    const body = Buffer.from(JSON.stringify(respond(operation, JSON.parse(text))));
    used.calls += 1;
    used.ownCpuMilliseconds += readCpuMilliseconds() - before;
    return { response: { statusCode: 200, headers: {}, body } };
  }
  const client = new DynamoDBClient({
    region: localRegion,
    credentials: localCredentials,
    cacheMiddleware: true,
    requestHandler: { handle },
  });
  return { client: withCachedMiddleware(client), used: () => ({ ...used }), eventsBefore };
}

/** The columns that the check asks for. */
const buildInboxRow = (id: string, at: number): Item => ({
  event_id: { S: id },
  event_type: { S: EVENT_TYPE },
  status: { S: "sent" },
  recorded_at: { S: isoTime(at) },
  sent_at: { S: isoTime(at + 50) },
  source: {
    M: {
      envelope: { S: "plain" },
      message_id: { S: id },
      receive_count: { N: "1" },
      received_at: { S: isoTime(at - 50) },
    },
  },
});

const buildReceipt = (key: string, at: number): Item => ({
  event_id: { S: key },
  event_type: { S: EVENT_TYPE },
  done_at: { N: String(at + 200) },
});
