import { TransactionCanceledException } from "@aws-sdk/client-dynamodb";
import {
  mapEvents,
  mapNewRows,
  mapOutcomes,
  onTransaction,
  withoutReceipts,
  withSubscriberTtl,
} from "../decorators.ts";
import { type Bug, defineBug } from "./bug.ts";

const SKIPPED = { kind: "already-applied" } as const;
const SENT_ROW = { Code: "ConditionalCheckFailed", Item: { status: { S: "sent" } } };

const isConflict = (error: unknown): error is TransactionCanceledException =>
  error instanceof TransactionCanceledException &&
  (error.CancellationReasons ?? []).some(({ Code }) => Code === "TransactionConflict");

/** Rounds large numbers, as `JSON.parse` does. */
const roundNumbers = (json: string) => json.replace(/\d{16,}/g, (digits) => String(Number(digits)));

/** Planted bugs in recording events and their receipts. */
export const recordingBugs: readonly Bug[] = [
  defineBug("publishes before the commit", "no ghosts", "created", {
    recorder: (real, system) => ({
      async record(groups, timeLeft) {
        const entries = groups
          .flat()
          .map(({ prepared: { eventId, eventType, notification = { body: "" } } }) => ({
            eventId,
            eventType,
            notification,
            groupId: undefined,
          }));
        await system().topic.publish(entries, timeLeft);
        return real.record(groups, timeLeft);
      },
    }),
  }),
  defineBug(
    "commits inbox and business rows one after the other",
    "atomic",
    "created",
    onTransaction(async ({ TransactItems = [] }, send) => {
      for (const item of TransactItems) await send({ TransactItems: [item] });
      return {};
    }),
  ),
  defineBug(
    "commits a contended event without its inbox row",
    "atomic",
    "one counter",
    onTransaction((input, send) =>
      send(input).catch((error: unknown) => {
        if (!isConflict(error)) throw error;
        return send({ TransactItems: input.TransactItems?.slice(1) });
      }),
    ),
  ),
  defineBug(
    "takes a conflict for a duplicate",
    "no loss",
    "one counter",
    onTransaction((input, send) =>
      send(input).catch((error: unknown) => {
        if (isConflict(error)) error.CancellationReasons?.fill(SENT_ROW);
        throw error;
      }),
    ),
  ),
  defineBug(
    "retries an invalid request instead of finding the invalid event",
    "isolation",
    "refused by DynamoDB",
    mapOutcomes((outcome) =>
      outcome.kind === "refused" ? { kind: "given-back", why: "unavailable" } : outcome,
    ),
  ),
  defineBug(
    "records an event after a failure in its message group",
    "isolation",
    "refused by DynamoDB",
    {
      recorder: (real) => ({
        record: (groups, timeLeft) =>
          real.record(
            groups.flat().map((slot) => [slot]),
            timeLeft,
          ),
      }),
    },
  ),
  defineBug(
    "dead-letters a superseded event",
    "valid events are accepted",
    "one name",
    mapEvents((event) => ({
      ...event,
      writes: event.writes.map((write) => ({ ...write, supersedable: false })),
    })),
  ),
  defineBug(
    "takes a pending row for a sent one",
    "isolation",
    "created",
    mapOutcomes((outcome) => (outcome.kind === "duplicate" ? SKIPPED : outcome)),
  ),
  defineBug(
    "gives a pending row a ttl",
    "pending never expires",
    "created",
    mapNewRows(() => ({ ttl: 1 })),
  ),
  defineBug(
    "lists a pending row where no sweep looks",
    "always findable",
    "created",
    mapNewRows(() => ({ pending_shard: "lost" })),
  ),
  defineBug(
    "forgets the place of an event in its message",
    "independent of the batch",
    "one message, swept on FIFO",
    mapNewRows(({ source }) => ({ source: { ...source, position: 0 } })),
  ),
  defineBug(
    "writes no receipt, so an event is applied again after 35 days",
    "one effect",
    "sent again",
    withoutReceipts,
  ),
  defineBug(
    "takes a business row with the event's id for a receipt",
    "safe by default",
    "expired before the upgrade",
    mapOutcomes((outcome) => (outcome.kind === "refused" ? SKIPPED : outcome)),
  ),
  defineBug(
    "copies the notification into the receipt",
    "payloads expire",
    "created",
    onTransaction((input, send) => {
      const copy = structuredClone(input);
      const [row, receipt] = (copy.TransactItems ?? []).map(({ Put }) => Put?.Item);
      if (row?.notification && receipt) Object.assign(receipt, { notification: row.notification });
      return send(copy);
    }),
  ),
  defineBug(
    "lets a subscriber forget an event after 400 days",
    "one effect",
    "subscriber",
    withSubscriberTtl,
  ),
  defineBug("rounds numbers", "nothing changes silently", "random", {
    handler: (real) => ({
      process: (records) =>
        real.process(records.map((record) => ({ ...record, body: roundNumbers(record.body) }))),
    }),
  }),
];
