import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { createClients } from "@todoke/local/base/clients";
import { type DynamoDbPlan, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { createTables } from "@todoke/local/engines/tables";
import { createFaults } from "@todoke/local/faults/faults";
import { startGateway } from "@todoke/local/faults/gateway";
import type { Backend } from "./run.ts";

const defineTable = (hashKey: string) =>
  ({ fields: { [hashKey]: "string" }, primaryIndex: { hashKey } }) as const;

/** Starts DynamoDB with its files in the folder, behind a gateway that can inject conflicts. */
export async function startDynamoDbBackend(plan: DynamoDbPlan, folder: string): Promise<Backend> {
  const directory = join(folder, "engine");
  mkdirSync(directory);
  const engine = await startDynamoDb(plan, { directory });
  const { url } = engine;
  const gateway = await startGateway({ engines: { dynamodb: url, sqs: url, sns: url } });
  const faults = createFaults({ random: () => 0 });
  gateway.onCall(faults.listener);
  const { dynamodb, destroy } = createClients(url);
  const scanRows = async (TableName: string) =>
    (await dynamodb.send(new ScanCommand({ TableName, ConsistentRead: true }))).Items ?? [];
  return {
    async create(prefix) {
      await createTables(dynamodb, {
        [`${prefix}.processed`]: defineTable("event_id"),
        [`${prefix}.effects`]: defineTable("effect_id"),
      });
      return {
        database: { kind: "dynamodb", endpoint: gateway.endpointFor("worker"), prefix },
        async counts() {
          const effects = await scanRows(`${prefix}.effects`);
          const sum = effects.reduce((total, { amount }) => total + Number(amount?.N), 0);
          return [(await scanRows(`${prefix}.processed`)).length, sum];
        },
      };
    },
    conflict: () => {
      faults.add({
        operation: "TransactWriteItems",
        times: 1,
        fault: { kind: "transaction-conflict" },
      });
    },
    async stop() {
      destroy();
      await gateway.stop();
      await engine.stop();
    },
  };
}
