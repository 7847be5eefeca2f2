import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { COMPONENT_TYPE } from "@todoke/functions/linked-queue";
import { clientConfig } from "@todoke/local/base/clients";
import { readDatabase, readEnvironment, type Variables } from "@todoke/local/base/state";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";
import { connectTo, findDatabaseUrl } from "@todoke/local/engines/postgres";
import { createTables } from "@todoke/local/engines/tables";
import { ownLinks } from "@todoke/local/lambda/environment";
import { stop as stopBundler } from "esbuild";
import { readConfiguration, toApp } from "../app.ts";
import type { Link } from "../configuration.ts";

/**
 * The variables that connect the app's own code to the running system. The state folder has no
 * secrets, and no links that only that code uses, so this runs `sst.config.ts` again.
 *
 * @throws UsageError
 */
export async function localVariables(root: string, stateDirectory: string): Promise<Variables> {
  const database = readDatabase(stateDirectory);
  const system = database && readEnvironment(stateDirectory);
  if (database === undefined || system === undefined) {
    throw new UsageError(
      `No local system is running in ${stateDirectory}. Run npx todoke start in another terminal, and wait until it is running. If it has --state DIR, add that before the two dashes.`,
    );
  }
  const { stage }: { stage: string } = JSON.parse(system.SST_RESOURCE_App ?? "");
  const component = system.TODOKE_COMPONENT?.split("/").at(-1);
  const configuration = await readConfiguration(root, stage).finally(stopBundler);
  const url = findDatabaseUrl(database, toApp(root, component, stage, configuration));

  // A name such as Notifications means the app's resource here, and not Todoke's own.
  const missing = [...configuration.links.values()].filter(
    ({ name }) => ownLinks.has(name) || system[`SST_RESOURCE_${name}`] === undefined,
  );
  await createOwnTables(missing, system.AWS_ENDPOINT_URL ?? "");
  const links = missing.map((link) => [
    `SST_RESOURCE_${link.name}`,
    JSON.stringify(localValue(link)),
  ]);
  const variables = {
    ...system,
    ...Object.fromEntries(links),
  };
  return url === undefined ? variables : connectTo(url, variables);
}

function localValue({ name, type, value = {}, table }: Link): object {
  if (table) return { name: tableName(name) };
  // Without its type, `send` does not ask to choose between this component and the one that runs.
  return type === COMPONENT_TYPE ? { ...value, type: undefined } : value;
}

const tableName = (link: string): string => (ownLinks.has(link) ? `App-${link}` : link);

/** The system has only the tables of its functions. */
async function createOwnTables(links: readonly Link[], endpoint: string): Promise<void> {
  const dynamodb = new DynamoDBClient(clientConfig(endpoint));
  const warn = (problem: string) => process.stderr.write(`${problem}\n`);
  for (const { name, table } of links) {
    if (table === undefined) continue;
    // The command may not need this table, so it runs anyway.
    await createTables(dynamodb, { [tableName(name)]: table }, warn).catch((error: unknown) =>
      warn(`The table ${name} is not available locally. ${messageOf(error)}`),
    );
  }
  dynamodb.destroy();
}
