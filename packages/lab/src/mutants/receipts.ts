import {
  BatchWriteItemCommand,
  type BatchWriteItemInput,
  QueryCommand,
  type QueryInput,
  ScanCommand,
  type ScanInput,
} from "@aws-sdk/client-dynamodb";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import type { Plan } from "@todoke/core/recording/plan";
import type { Recorder } from "@todoke/core/recording/record";
import {
  inDays,
  intercept,
  isReceipt,
  mapDefinitions,
  mapEvents,
  mapItems,
  mapOutcomes,
  onTransaction,
  withoutReceipts,
  withSubscriberTtl,
} from "../decorators.ts";
import type { Decorators } from "../wiring.ts";
import { type Bug, bug } from "./bug.ts";

const onBatchWrite = intercept<BatchWriteItemInput>("dynamodb", BatchWriteItemCommand);

const mapPlans = (change: (plan: Plan) => ReturnType<Recorder["plan"]>): Decorators => ({
  recorder: (real) => ({
    plan(...given) {
      const plan = real.plan(...given);
      return "reason" in plan ? plan : change(plan);
    },
  }),
});

const ROW_TWICE = { reason: "definition_failed", detail: "write() writes one row twice" } as const;

/** Refuses an event if two of its business writes have the same `nameOf`. */
const comparesRowsBy = (nameOf: (write: Plan["writes"][number]) => unknown): Decorators =>
  mapPlans((plan) => {
    const names = plan.writes
      .filter(({ table }) => table !== "ProcessedEvents")
      .flatMap((write) => nameOf(write) ?? []);
    return new Set(names).size < names.length ? ROW_TWICE : plan;
  });

export const receiptBugs: readonly Bug[] = [
  bug(
    "writes no receipt, so an event is applied again after 35 days",
    "one effect",
    "sent again",
    withoutReceipts,
  ),
  bug(
    "lets a receipt expire after 400 days",
    "one effect",
    "sent again",
    mapItems((item, system) =>
      item.Put && isReceipt(item)
        ? { Put: { ...item.Put, Item: { ...item.Put.Item, ttl: inDays(400, system) } } }
        : item,
    ),
  ),
  bug(
    "copies the notification into the receipt",
    "payloads expire",
    "created",
    onTransaction((input, send) => {
      const copy = structuredClone(input);
      const [row, receipt] = (copy.TransactItems ?? []).map(
        ({ Put }): Item | undefined => Put?.Item,
      );
      if (row?.notification && receipt) Object.assign(receipt, { notification: row.notification });
      return send(copy);
    }),
  ),
  bug(
    "never lets an inbox row expire",
    "payloads expire",
    "one counter",
    mapDefinitions(() => ({ keepForever: true })),
  ),
  bug(
    "publishes an expired event again",
    "few duplicates",
    "sent again",
    mapOutcomes((outcome) => (outcome.kind === "already-applied" ? { kind: "recorded" } : outcome)),
  ),
  bug(
    "ignores a business row that holds the event's id",
    "valid events are accepted",
    "expired before the upgrade",
    mapEvents((event) => ({ ...event, eventId: "unknown" })),
  ),
  bug(
    "refuses 99 writes because the receipt does not fit",
    "valid events are accepted",
    "99 writes",
    mapPlans((plan) =>
      plan.receipt === "no-room"
        ? { reason: "definition_failed", detail: "too many writes" }
        : plan,
    ),
  ),
  bug(
    "lets an inbox row expire that has no receipt",
    "one effect",
    "99 writes",
    mapPlans((plan) => ({ ...plan, keep: false })),
  ),
  bug(
    "migrates no receipts",
    "one effect",
    "upgrade",
    onBatchWrite(async () => ({})),
  ),
  bug(
    "ignores unprocessed items in the migration",
    "one effect",
    "upgrade",
    onBatchWrite((input, send) => send(input).then(() => ({}))),
  ),
  bug(
    "migrates only once, although old consumers still run",
    "one effect",
    "upgrade",
    intercept<QueryInput>(
      "dynamodb",
      QueryCommand,
    )(async (input, send, { dynamodb }) => {
      if (input.IndexName !== "timeline") return send(input);
      const { Items = [] } = await dynamodb.send(new ScanCommand({ TableName: "Ops" }));
      return Items.some(({ kind, cursors }) => kind?.S === "migration" && cursors?.S === "[]")
        ? {}
        : send(input);
    }),
  ),
  bug(
    "takes an event of version 0.1 for different content",
    "valid events are accepted",
    "upgrade",
    mapEvents((event) => ({
      ...event,
      mismatch: (stored) => (stored.digest ? event.mismatch(stored) : "no digest"),
    })),
  ),
  bug(
    "lets a subscriber forget an event after 400 days",
    "one effect",
    "subscriber",
    withSubscriberTtl,
  ),
  bug(
    "leaves the TTL of version 0.1 in a subscriber's inbox",
    "one effect",
    "subscriber upgrade",
    intercept<ScanInput>("dynamodb", ScanCommand)(async () => ({})),
  ),
  bug(
    "compares keys joined by spaces",
    "valid events are accepted",
    "similar keys",
    comparesRowsBy(({ key = {} }) => Object.values(key).join(" ")),
  ),
  bug(
    "reads a put's key from its condition",
    "valid events are accepted",
    "similar keys",
    comparesRowsBy(({ item }) => item.Put?.ConditionExpression),
  ),
  bug("does not name the row that is written twice", "nothing changes silently", "similar keys", {
    recorder: (real) => ({
      plan(...given) {
        const plan = real.plan(...given);
        return "reason" in plan ? ROW_TWICE : plan;
      },
    }),
  }),
];
