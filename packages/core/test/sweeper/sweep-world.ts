import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { SNSClient } from "@aws-sdk/client-sns";
import { PurgeQueueCommand, SQSClient } from "@aws-sdk/client-sqs";
import type { Clock, TimeLeft } from "@todoke/core/base/time";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { createBacklog } from "@todoke/core/publishing/backlog";
import { createPublisher } from "@todoke/core/publishing/publisher";
import { createTopic } from "@todoke/core/publishing/topic";
import { createSweepRuns } from "@todoke/core/sweeper/runs";
import { type Sweeper, type SweepReport, sweep } from "@todoke/core/sweeper/sweep";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { resolveDynamoDb, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { type RunningMessaging, startMessaging } from "@todoke/local/engines/messaging";
import { createTables } from "@todoke/local/engines/tables";
import { createFaults, type Faults } from "@todoke/local/faults/faults";
import { type Gateway, startGateway } from "@todoke/local/faults/gateway";
import { cacheDirectory } from "../../../local/test/engines/dynamodb-engines.ts";
import { type AcknowledgedEntries, watchAcknowledged } from "./acknowledged.ts";
import { sweepTime } from "./rows.ts";
import { type SweepTables, tablesBehind } from "./table.ts";

export interface SweepWorld {
  readonly gateway: Gateway;
  readonly faults: Faults;
  /** A client behind the gateway, without the SDK's retries. */
  readonly dynamodb: DynamoDBClient;
  readonly tables: SweepTables;
  readonly messaging: RunningMessaging;
  readonly published: AcknowledgedEntries;
  /** Epoch milliseconds: the sweeper's clock stands still until a test moves it. */
  now: number;
  /** Runs the sweeper once, with the test's clock and without the SDK's retries. */
  run(timeLeft?: TimeLeft, changes?: Partial<Sweeper>): Promise<SweepReport>;
  /** @param caller the name under which its calls pass the gateway */
  sweeper(caller?: string, clock?: Clock): Sweeper;
  /** Removes all rows, faults and counts: every test begins with none. */
  reset(): Promise<void>;
  stop(): Promise<void>;
}

/** As long as the function may run, less what a cold start takes. */
export const fortyFiveSeconds: TimeLeft = () => 45_000;

const account = { region: localRegion, credentials: localCredentials };

export async function startSweepWorld({ fifo = false } = {}): Promise<SweepWorld> {
  const plan = await resolveDynamoDb({ engine: "dynoxide", cacheDirectory });
  const engine = await startDynamoDb(plan);
  const messaging = await startMessaging({ fifo, visibilitySeconds: 30, maxReceives: 5 });
  const gateway = await startGateway({
    engines: { dynamodb: engine.url, sqs: messaging.address, sns: messaging.address },
    partiql: "commas",
  });
  const published = watchAcknowledged();
  gateway.onCall(published.listener);
  const faults = createFaults({ random: () => 0 });
  gateway.onCall(faults.listener);
  const direct = new DynamoDBClient({ ...account, endpoint: engine.url });
  await createTables(direct, ownTables);
  const rows = tablesBehind(direct);
  const sqs = new SQSClient({ ...account, endpoint: messaging.address });
  const world: SweepWorld = {
    gateway,
    faults,
    dynamodb: new DynamoDBClient({
      ...account,
      endpoint: gateway.endpointFor("test"),
      maxAttempts: 1,
    }),
    tables: rows,
    messaging,
    published,
    now: sweepTime,
    sweeper: (caller = "sweeper", clock = () => world.now) =>
      sweeperAt(gateway.endpointFor(caller), messaging.topicArn, clock),
    run: (timeLeft = fortyFiveSeconds, changes = {}) =>
      sweep({ ...world.sweeper(), ...changes }, timeLeft, { trigger: "schedule" }),
    reset: async () => {
      world.now = sweepTime;
      faults.clear();
      await rows.clear();
      await sqs.send(new PurgeQueueCommand({ QueueUrl: messaging.notifications.url }));
      gateway.resetCounts();
      published.clear();
    },
    stop: async () => {
      direct.destroy();
      sqs.destroy();
      await gateway.stop();
      await messaging.stop();
      await engine.stop();
    },
  };
  return world;
}

/** Wired as in the Lambda function, but without real time, sleeps or randomness. */
export function sweeperAt(endpoint: string, topicArn: string, clock: Clock): Sweeper {
  const client = { ...account, endpoint, maxAttempts: 1 };
  const dynamodb = new DynamoDBClient(client);
  const random = () => 0;
  const tableName = "ProcessedEvents";
  const backlog = createBacklog({ dynamodb, tableName, clock, sleep: async () => {}, random });
  const topic = createTopic(new SNSClient(client), topicArn);
  return {
    backlog,
    publisher: createPublisher({ topic, backlog }),
    runs: createSweepRuns(dynamodb, "Ops"),
    clock,
    random,
    fifo: topicArn.endsWith(".fifo"),
  };
}
