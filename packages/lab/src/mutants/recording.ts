import { type CancellationReason, TransactionCanceledException } from "@aws-sdk/client-dynamodb";
import { errorName } from "@todoke/core/base/errors";
import type { NewRow } from "@todoke/core/inbox/entity";
import { mapEvents, mapItems, mapOutcomes, onTransaction } from "../decorators.ts";
import type { Decorators } from "../wiring.ts";
import { type Bug, bug } from "./bug.ts";

const SKIPPED = { kind: "already-applied" } as const;
const SENT_ROW = { Code: "ConditionalCheckFailed", Item: { status: { S: "sent" } } };

/** Changes the cancellation reasons that Todoke reads. */
const mapReasons = (change: (reasons: CancellationReason[]) => CancellationReason[]): Decorators =>
  onTransaction((input, send) =>
    send(input).catch((error: unknown) => {
      if (error instanceof TransactionCanceledException)
        error.CancellationReasons = change(error.CancellationReasons ?? []);
      throw error;
    }),
  );

const mapNewRows = (change: (row: NewRow) => Partial<NewRow>): Decorators => ({
  recorder: (real) => ({ plan: (row, ...rest) => real.plan({ ...row, ...change(row) }, ...rest) }),
});

const putsUnconditionally = (table: string): Decorators =>
  mapItems((item) =>
    item.Put?.TableName === table ? { Put: { TableName: table, Item: item.Put.Item } } : item,
  );

const recordsWithoutOrder: Decorators = {
  recorder: (real) => ({
    record: (groups, timeLeft) =>
      real.record(
        groups.flat().map((event) => [event]),
        timeLeft,
      ),
  }),
};

const isConflict = ({ Code }: CancellationReason) => Code === "TransactionConflict";

export const recordingBugs: readonly Bug[] = [
  bug("publishes before the commit", "no ghosts", "created", {
    recorder: (real, system) => ({
      async record(groups, timeLeft) {
        const entries = groups
          .flat()
          .map((event) => ({ notification: { body: "" }, ...event, groupId: undefined }));
        await system().topic.publish(entries, timeLeft);
        return real.record(groups, timeLeft);
      },
    }),
  }),
  bug(
    "puts the inbox row without a condition",
    "one effect",
    "one counter",
    putsUnconditionally("ProcessedEvents"),
  ),
  bug(
    "creates a business row without a condition",
    "one effect",
    "expired before the upgrade",
    putsUnconditionally("Things"),
  ),
  bug(
    "commits inbox and business rows one after the other",
    "atomic",
    "created",
    onTransaction(async ({ TransactItems = [] }, send) => {
      for (const item of TransactItems) await send({ TransactItems: [item] });
      return {};
    }),
  ),
  bug(
    "commits a contended event without its inbox row",
    "atomic",
    "one counter",
    onTransaction((input, send) =>
      send(input).catch((error: unknown) => {
        if (
          !(
            error instanceof TransactionCanceledException &&
            error.CancellationReasons?.some(isConflict)
          )
        )
          throw error;
        return send({ TransactItems: input.TransactItems?.slice(1) });
      }),
    ),
  ),
  bug(
    "takes every cancellation for a duplicate",
    "no loss",
    "created",
    mapReasons((reasons) => reasons.map(() => SENT_ROW)),
  ),
  bug(
    "takes a conflict for a duplicate",
    "no loss",
    "one counter",
    mapReasons((reasons) => (reasons.some(isConflict) ? reasons.map(() => SENT_ROW) : reasons)),
  ),
  bug("gives a conflict up after three tries", "isolation", "one counter", {
    recorder: (real) => ({
      record(groups, timeLeft) {
        // Three pauses take at most 280 ms.
        const end = timeLeft() - 280;
        return real.record(groups, () => (timeLeft() < end ? 0 : timeLeft()));
      },
    }),
  }),
  bug(
    "reads the first event's reasons only",
    "no loss",
    "random",
    mapReasons((reasons) =>
      reasons[0]?.Item?.status?.S === "sent" ? reasons.map(() => SENT_ROW) : reasons,
    ),
  ),
  bug(
    "takes an unknown answer for a commit",
    "no ghosts",
    "created",
    mapOutcomes((outcome) => (outcome.kind === "given-back" ? { kind: "recorded" } : outcome)),
  ),
  bug(
    "refuses every event of an invalid request",
    "valid events are accepted",
    "refused by DynamoDB",
    onTransaction((input, send) =>
      send(input).catch((error: unknown) => {
        if (errorName(error) !== "ValidationException") throw error;
        const CancellationReasons = input.TransactItems?.map(() => ({ Code: "ValidationError" }));
        throw new TransactionCanceledException({
          $metadata: {},
          message: "invalid",
          CancellationReasons,
        });
      }),
    ),
  ),
  bug(
    "retries an invalid request instead of finding the invalid event",
    "isolation",
    "refused by DynamoDB",
    mapOutcomes((outcome) =>
      outcome.kind === "refused" ? { kind: "given-back", why: "unavailable" } : outcome,
    ),
  ),
  bug(
    "records an event after a failure in its message group",
    "isolation",
    "refused by DynamoDB",
    recordsWithoutOrder,
  ),
  bug(
    "uses the event id as client request token",
    "isolation",
    "created",
    onTransaction((input, send) =>
      send({ ...input, ClientRequestToken: input.TransactItems?.[0]?.Put?.Item?.event_id?.S }),
    ),
  ),
  bug(
    "ignores the fingerprint",
    "no loss",
    "different content",
    mapEvents((event) => ({ ...event, mismatch: () => undefined })),
  ),
  bug(
    "takes another event's row for its own",
    "no loss",
    "dead letters",
    mapOutcomes((outcome) =>
      outcome.kind === "refused" && outcome.reason === "business_conflict" ? SKIPPED : outcome,
    ),
  ),
  bug(
    "dead-letters a superseded event",
    "valid events are accepted",
    "one name",
    mapEvents((event) => ({
      ...event,
      writes: event.writes.map((write) => ({ ...write, supersedable: false })),
    })),
  ),
  bug(
    "takes a missing row for a superseded one",
    "no loss",
    "random",
    mapOutcomes((outcome) =>
      outcome.kind === "refused" && outcome.reason === "row_missing"
        ? { kind: "superseded" }
        : outcome,
    ),
  ),
  bug(
    "takes a pending row for a sent one",
    "isolation",
    "created",
    mapOutcomes((outcome) => (outcome.kind === "duplicate" ? SKIPPED : outcome)),
  ),
  bug(
    "gives a pending row a ttl",
    "pending never expires",
    "created",
    mapNewRows(() => ({ ttl: 1 })),
  ),
  bug(
    "lists a pending row where no sweep looks",
    "always findable",
    "created",
    mapNewRows(() => ({ pending_shard: "lost" })),
  ),
  bug(
    "forgets the place of an event in its message",
    "independent of the batch",
    "one message, swept on FIFO",
    mapNewRows(({ source }) => ({ source: { ...source, position: 0 } })),
  ),
  bug(
    "makes a new row due at once",
    "few duplicates",
    "random",
    mapNewRows((row) => ({ due_at: row.recorded_at })),
  ),
];
