import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { SNSClient } from "@aws-sdk/client-sns";
import type { Clock, TimeLeft } from "@todoke/core/base/time";
import { localTableNames } from "@todoke/core/dynamodb/tables";
import { type Sweeper, type SweepReport, sweep } from "@todoke/core/sweeper/sweep";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { startWorld } from "../world.ts";
import { sweepTime } from "./rows.ts";
import { tablesBehind } from "./table.ts";

export type SweepWorld = Awaited<ReturnType<typeof startSweepWorld>>;

/** As long as the function may run, less what a cold start takes. */
export const fortyFiveSeconds: TimeLeft = () => 45_000;

export async function startSweepWorld({ fifo = false } = {}) {
  const base = await startWorld({ fifo, tables: {} });
  const tables = tablesBehind(base.rows);
  const world = {
    ...base,
    /** A client behind the gateway, without the SDK's retries. */
    dynamodb: new DynamoDBClient(clientAt(base.gateway.endpointFor("test"))),
    tables,
    published: base.acknowledged,
    /** Epoch milliseconds: the sweeper's clock stands still until a test moves it. */
    now: sweepTime,
    /** @param caller the name under which its calls pass the gateway */
    sweeper: (caller = "sweeper", clock?: Clock): Sweeper =>
      sweeperAt(
        base.gateway.endpointFor(caller),
        base.messaging.topicArn,
        clock ?? (() => world.now),
      ),
    run: (timeLeft = fortyFiveSeconds, changes: Partial<Sweeper> = {}): Promise<SweepReport> =>
      sweep({ ...world.sweeper(), ...changes }, timeLeft, { trigger: "schedule" }),
    /** Removes all rows, faults and counts. */
    reset: async (): Promise<void> => {
      world.now = sweepTime;
      await tables.clear();
      await base.reset();
    },
  };
  return world;
}

const clientAt = (endpoint: string) => ({
  region: localRegion,
  credentials: localCredentials,
  endpoint,
  maxAttempts: 1,
});

/** A sweeper without real time, sleeps, randomness or the SDK's retries. */
export const sweeperAt = (endpoint: string, topicArn: string, clock: Clock): Sweeper =>
  wirePublishing({
    dynamodb: new DynamoDBClient(clientAt(endpoint)),
    sns: new SNSClient(clientAt(endpoint)),
    topicArn,
    tables: localTableNames,
    clock,
    sleep: async () => {},
    random: () => 0,
  });
