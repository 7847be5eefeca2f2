import { BatchExecuteStatementCommand, type BatchStatementRequest } from "@aws-sdk/client-dynamodb";
import { limits } from "@todoke/core/base/limits";
import { intercept, mapItems, mapOutcomes } from "../decorators.ts";
import { type Bug, defineBug } from "./bug.ts";

const onStatements = intercept("dynamodb", BatchExecuteStatementCommand);

/** Replaces members of each PartiQL statement. */
const mapStatements = (change: (real: BatchStatementRequest) => Partial<BatchStatementRequest>) =>
  onStatements(({ Statements }, send) =>
    send({ Statements: Statements?.map((statement) => ({ ...statement, ...change(statement) })) }),
  );

/** Leaves the rows of this kind of Ops out of each transaction. */
const omitRow = (kind: string) =>
  mapItems((item) => (item.Put?.Item?.kind?.S === kind ? [] : item));

/** Planted bugs in publishing: by the consumer, the sweeper or an operator. */
export const publishingBugs: readonly Bug[] = [
  defineBug(
    "marks without a condition",
    "one direction",
    "created",
    // Cuts off the last condition of a mark: that the row is still pending.
    mapStatements((statement) => ({ Statement: statement.Statement?.replace(/ AND [^?]*$/, "") })),
  ),
  defineBug("ignores keepForever in the consumer", "payloads expire", "documents", {
    backlog: (real) => ({
      markSent: (marks, timeLeft) =>
        real.markSent(
          marks.map((mark) => ({ ...mark, keep: mark.keep && mark.sentBy !== "consumer" })),
          timeLeft,
        ),
    }),
  }),
  defineBug("takes a refused entry for acknowledged", "sent means acknowledged", "created", {
    topic: (real) => ({
      publish: async (...args) =>
        (await real.publish(...args)).map((outcome) =>
          outcome.kind === "refused" ? { kind: "acknowledged", messageId: "refused" } : outcome,
        ),
    }),
  }),
  defineBug(
    "ignores the stored notification",
    "identical notifications",
    "created",
    mapOutcomes((outcome) =>
      outcome.kind === "duplicate"
        ? { ...outcome, stored: { ...outcome.stored, notification: undefined } }
        : outcome,
    ),
  ),
  defineBug(
    "drops the message group of a standard queue",
    "nothing changes silently",
    "envelopes",
    {
      topic: (real) => ({
        publish: (entries, timeLeft) =>
          real.publish(
            entries.map((entry) => ({ ...entry, groupId: undefined })),
            timeLeft,
          ),
      }),
    },
  ),
  defineBug(
    "claims without a condition on the time",
    "few duplicates",
    "two claims at once",
    mapStatements((statement) => ({
      Statement: `${statement.Statement} OR attribute_exists(due_at)`,
    })),
  ),
  defineBug(
    "counts an outage of SNS against the rows",
    "outages are not the event's fault",
    "hours without SNS",
    {
      backlog: (real) => ({
        release: (claims, error, timeLeft) => real.fail(claims, () => error, timeLeft),
      }),
    },
  ),
  defineBug(
    "leaves a stopped row in the sweeper's partition",
    "always findable",
    "stopped event",
    mapStatements((statement) => ({
      Parameters: statement.Parameters?.map((value) =>
        value.S ? { S: value.S.replace(/^parked-/, "") } : value,
      ),
    })),
  ),
  defineBug("trusts a lagging index that nothing is stopped", "always findable", "refused by SNS", {
    backlog: (real, system) => {
      const counts: number[] = [];
      return {
        async countStopped(shard, timeLeft) {
          const count = await real.countStopped(shard, timeLeft);
          const { runs, clock } = system();
          // Once all shards have counted 0, this clears the flag that rows may be stopped. The real
          // sweep keeps a recent flag, because the index may not show the stopped row yet.
          if (
            counts.push(count) === limits.shardCount &&
            counts.every((stoppedCount) => stoppedCount === 0)
          ) {
            await runs.clearStoppedFlag(await runs.readFlags(timeLeft, clock()), timeLeft);
          }
          return count;
        },
      };
    },
  }),
  defineBug(
    "leaves the audit row out of the transaction",
    "audit",
    "two operators",
    omitRow("audit"),
  ),
  // A row of the kind `request` stores that an idempotency key was used.
  defineBug("ignores the idempotency key", "audit", "two operators", omitRow("request")),
];
