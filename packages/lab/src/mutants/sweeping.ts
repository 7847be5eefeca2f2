import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { inDays, mapItems, onStatements } from "../decorators.ts";
import type { Decorators, System } from "../wiring.ts";
import { type Bug, bug } from "./bug.ts";

const OUTAGES = "outages are not the event's fault";

const omitsRow = (kind: string) =>
  mapItems((item) => (item.Put?.Item?.kind?.S === kind ? [] : item));

/** Sets one more column when an operator changes an inbox row. */
const operatorAlsoSets = (column: string, value: (system: System) => Item[string]): Decorators =>
  mapItems((item, system): TransactWriteItem => {
    const { Update } = item;
    if (Update?.TableName !== "ProcessedEvents") return item;
    return {
      Update: {
        ...Update,
        UpdateExpression: `${Update.UpdateExpression} SET ${column} = :planted`,
        ExpressionAttributeValues: {
          ...Update.ExpressionAttributeValues,
          ":planted": value(system),
        },
      },
    };
  });

/** Bugs of the sweeper, and of operators' actions on events. */
export const sweepingBugs: readonly Bug[] = [
  bug(
    "claims without a condition on the time",
    "few duplicates",
    "two claims at once",
    onStatements(({ Statements }, send) =>
      send({
        Statements: Statements?.map((one) => ({
          ...one,
          Statement: `${one.Statement} OR attribute_exists(due_at)`,
        })),
      }),
    ),
  ),
  bug("counts an attempt when it releases a row", OUTAGES, "hours without SNS", {
    backlog: (real) => ({
      release: (claims, ...rest) =>
        real.release(
          claims.map(({ row, ...claim }) => ({
            ...claim,
            row: { ...row, attempts: row.attempts + 1 },
          })),
          ...rest,
        ),
    }),
  }),
  bug("counts an outage of SNS against the rows", OUTAGES, "hours without SNS", {
    backlog: (real) => ({
      release: (claims, error, timeLeft) => real.fail(claims, () => error, timeLeft),
    }),
  }),
  bug(
    "leaves a stopped row in the sweeper's partition",
    "always findable",
    "stopped event",
    onStatements(({ Statements }, send) =>
      send({
        Statements: Statements?.map((one) => ({
          ...one,
          Parameters: one.Parameters?.map((value) =>
            value.S ? { S: value.S.replace(/^parked-/, "") } : value,
          ),
        })),
      }),
    ),
  ),
  bug("stops a row without an alarm", "always findable", "refused by SNS", {
    runs: () => ({ setStoppedFlag: async () => {} }),
  }),
  bug("trusts a lagging index that nothing is stopped", "always findable", "refused by SNS", {
    backlog: (real, system) => {
      const counts: number[] = [];
      return {
        async countStopped(shard, timeLeft) {
          const count = await real.countStopped(shard, timeLeft);
          const { runs, clock } = system();
          if (counts.push(count) === limits.shardCount && counts.every((one) => one === 0)) {
            await runs.clearStoppedFlag(await runs.readFlags(timeLeft, clock()), timeLeft);
          }
          return count;
        },
      };
    },
  }),
  bug("sweeps a FIFO queue in no order", "isolation", "two sweepers on FIFO", {
    sweeper: () => ({ fifo: false }),
  }),
  bug("continues a FIFO group after a failed publish", "isolation", "two sweepers on FIFO", {
    sweeper: ({ publisher }) => ({
      publisher: {
        ...publisher,
        async publish(groups, timeLeft) {
          await publisher.publish(groups, timeLeft);
          return new Map(groups.flat().map((one) => [one, { kind: "sent", messageId: "assumed" }]));
        },
      },
    }),
  }),
  bug("overtakes what another sweep has just claimed", "isolation", "two sweepers on FIFO", {
    backlog: (real, system) => ({
      due: (shard, _, ...rest) => real.due(shard, { until: isoTime(system().clock()) }, ...rest),
    }),
  }),
  bug("leaves the audit row out of the transaction", "audit", "two operators", omitsRow("audit")),
  bug("ignores the idempotency key", "audit", "two operators", omitsRow("request")),
  bug(
    "returns a stopped row to the wrong partition",
    "always findable",
    "stopped event",
    operatorAlsoSets("pending_shard", () => ({ S: "lost" })),
  ),
  bug(
    "keeps the TTL of a republished row",
    "pending never expires",
    "two operators",
    operatorAlsoSets("ttl", (system) => inDays(30, system)),
  ),
];
