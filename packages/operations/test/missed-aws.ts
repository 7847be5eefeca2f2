// The calls of `findMissedNotifications`, answered from memory. The model makes too many for the local engines.
import {
  type BatchGetItemInput,
  type DeleteItemInput,
  type PutItemInput,
  type QueryInput,
  TransactionCanceledException,
  type TransactWriteItemsInput,
} from "@aws-sdk/client-dynamodb";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import { type Item, toItem, toPlain } from "@todoke/core/dynamodb/attribute-value";
import { buildFilterPolicy, computeTypesTag } from "@todoke/core/subscriber/filter";

export const ARN = "arn:aws:sqs:region:account:";

interface Outside {
  readonly subscribers: readonly { name: string; types: string[] | undefined }[];
  countUndelivered(): number;
  onRow(after: DeadLetterRow, before: DeadLetterRow | undefined): void;
}

const keyOf = ({ pk, sk, id, kind, event_id }: Item): string =>
  pk ? `${pk.S} ${sk?.S}` : (event_id?.S ?? `${kind?.S} ${id?.S}`);

/** It keeps no counters of groups, and nothing expires. */
export function createAws({ subscribers, countUndelivered, onRow }: Outside) {
  const tables = new Map<string, Map<string, Item>>();
  const rows = new Map<string, DeadLetterRow>();
  function table(name = ""): Map<string, Item> {
    const items = tables.get(name) ?? new Map();
    tables.set(name, items);
    return items;
  }
  const put = ({ TableName, Item = {} }: PutItemInput) => table(TableName).set(keyOf(Item), Item);
  const typesAt = (address: string) =>
    subscribers.find(({ name }) => address.endsWith(name))?.types;

  function query(input: QueryInput) {
    const { TableName, IndexName = TableName, ExpressionAttributeValues = {}, Limit } = input;
    const [hash = "pk", range = "position"] =
      {
        Ops: ["kind", "id"],
        timeline: ["shard", "recorded_at"],
        by_event: ["event_id"],
        by_time: ["time_shard"],
      }[String(IndexName)] ?? [];
    const valuesIn = (expression = "") =>
      (expression.match(/:\w+/g) ?? []).map((name) => ExpressionAttributeValues[name]?.S);
    const [partition, from = "", to = "~"] = valuesIn(input.KeyConditionExpression);
    const [subscriber] = valuesIn(input.FilterExpression);
    const placeOf = (item: Item) => item[range]?.S ?? "";
    const start = input.ExclusiveStartKey && placeOf(input.ExclusiveStartKey);
    const all = [...table(TableName).values()]
      .filter((one) => one[hash]?.S === partition && placeOf(one) >= from && placeOf(one) <= to)
      .filter((one) => subscriber === undefined || one.subscriber?.S === subscriber)
      .filter(
        (one) => !start || (input.ScanIndexForward ? placeOf(one) > start : placeOf(one) < start),
      )
      .sort((a, b) => (placeOf(a) < placeOf(b) ? -1 : 1));
    const Items = (input.ScanIndexForward ? all : all.reverse()).slice(0, Limit);
    return { Items, LastEvaluatedKey: Items.length === Limit ? Items.at(-1) : undefined };
  }

  function transact({ TransactItems = [] }: TransactWriteItemsInput) {
    const CancellationReasons = TransactItems.map(({ Put }) => {
      const stored = Put && table(Put.TableName).get(keyOf(Put.Item ?? {}));
      const isSame = stored?.revision?.N === Put?.ExpressionAttributeValues?.[":revision"]?.N;
      return { Code: isSame ? "None" : "ConditionalCheckFailed" };
    });
    if (CancellationReasons.some(({ Code }) => Code !== "None"))
      throw new TransactionCanceledException({ $metadata: {}, message: "", CancellationReasons });
    for (const write of TransactItems.flatMap(({ Put }) => Put ?? [])) {
      put(write);
      if (write.Item?.sk?.S !== "row") continue;
      // Only `rowWrite` writes these items.
      const row = toPlain(write.Item) as unknown as DeadLetterRow;
      onRow(row, rows.get(row.message_id));
      rows.set(row.message_id, row);
    }
    return {};
  }

  const answers: Record<string, (input: never) => object> = {
    QueryCommand: query,
    PutItemCommand: put,
    DeleteItemCommand({ TableName, Key = {} }: DeleteItemInput) {
      table(TableName).delete(keyOf(Key));
      return {};
    },
    TransactWriteItemsCommand: transact,
    BatchGetItemCommand({ RequestItems = {} }: BatchGetItemInput) {
      const found = Object.entries(RequestItems).map(([name, { Keys = [] }]) => [
        name,
        Keys.map((key) => table(name).get(keyOf(key))).filter(Boolean),
      ]);
      return { Responses: Object.fromEntries(found) };
    },
    GetQueueAttributesCommand: () => ({
      Attributes: { ApproximateNumberOfMessages: countUndelivered() },
    }),
    ListSubscriptionsByTopicCommand: () => ({
      Subscriptions: subscribers.map(({ name }) => ({
        Protocol: "sqs",
        Endpoint: ARN + name,
        SubscriptionArn: ARN + name,
      })),
    }),
    ListQueueTagsCommand({ QueueUrl }: { QueueUrl: string }) {
      const types = typesAt(QueueUrl);
      const name = QueueUrl.split("/").at(-1);
      return {
        Tags: { "todoke:subscriber": name, "todoke:types": types && computeTypesTag(types) },
      };
    },
    GetSubscriptionAttributesCommand({ SubscriptionArn }: { SubscriptionArn: string }) {
      const types = typesAt(SubscriptionArn);
      return { Attributes: { FilterPolicy: types && buildFilterPolicy(types) } };
    },
  };
  return {
    answers,
    /** The undelivered notifications. */
    rows,
    hasOpsRow: (kind: string) => [...table("Ops").values()].some((one) => one.kind?.S === kind),
    put: (TableName: string, item: Record<string, unknown>) =>
      put({ TableName, Item: toItem(item, TableName) }),
  };
}
