import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import type { Tables } from "@todoke/core/dynamodb/tables";
import { COMPONENT_TYPE } from "@todoke/lambda/linked-queue";
import { LINK_PREFIX, toLinkVariables } from "@todoke/lambda/variables";
import { clientConfig } from "@todoke/local/base/clients";
import { describeLateValues, fillInLateValues } from "@todoke/local/base/late-values";
import {
  readDatabase,
  readEnvironment,
  readSources,
  type Variables,
} from "@todoke/local/base/state";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";
import { findDatabaseUrl, withDatabaseUrl } from "@todoke/local/engines/postgres";
import { describeOwnVariable, refuseRemoteDatabases } from "@todoke/local/engines/remote-databases";
import { createTables } from "@todoke/local/engines/tables";
import { stop as stopBundler } from "esbuild";
import { findLinkedComponents } from "../check/stage.ts";
import { resolveApp, resolveTables } from "../configuration/app.ts";
import { localTableName } from "../configuration/components.ts";
import { isLinkable } from "../configuration/declarations.ts";
import { listDeclaredTables } from "../configuration/function-reader.ts";
import { findLinkProperties } from "../configuration/link-properties.ts";
import { resolveLink, toEnvironment } from "../configuration/links.ts";
import { runConfiguration } from "../configuration/run.ts";

const warn = (problem: string) => process.stderr.write(`${problem}\n`);

/**
 * For `todoke exec`: the variables that connect the app's own code to the running system. The state
 * folder has no secrets, and no links that only that code uses, so this runs `sst.config.ts` again.
 *
 * @param shellVariables what the command gets besides these variables
 * @throws UsageError, also if the command would get a remote database that the system does not allow
 */
export async function prepareLocalVariables(
  root: string,
  stateDirectory: string,
  shellVariables: NodeJS.ProcessEnv,
): Promise<Variables> {
  const database = readDatabase(stateDirectory);
  const systemVariables = database && readEnvironment(stateDirectory);
  if (database === undefined || systemVariables === undefined) {
    throw new UsageError(
      `No local system is running in ${stateDirectory}. Run npx todoke start in another terminal, and wait until it is running. If it has --state DIR, add that before the two dashes.`,
    );
  }
  const { stage }: { stage: string } = JSON.parse(systemVariables.SST_RESOURCE_App ?? "");
  const running = findLinkedComponents(systemVariables).map(({ name }) => name);
  const configuration = await runConfiguration(root, stage).finally(stopBundler);
  const { declarations } = configuration;
  const url = findDatabaseUrl(database, await resolveApp(configuration, { names: running }, false));

  const tables = listDeclaredTables(declarations);
  const missing = tables.filter(({ name }) => !isSystemTable(name, systemVariables));
  await createMissingTables(
    await resolveTables(missing, declarations),
    systemVariables.AWS_ENDPOINT_URL ?? "",
  );

  // The system already has the links of its components, and of each subscriber's inbox, so those
  // are left out. Todoke's own resources without a parent are the inboxes.
  const resources = [...declarations.resources.values()];
  const inboxes = resources
    .filter((resource) => resource.isOwn && !resource.hasParent)
    .map(({ name }) => name);
  const links = resources.filter(
    (resource) =>
      isLinkable(resource) &&
      !resource.isOwn &&
      !running.includes(resource.name) &&
      !inboxes.includes(resource.name),
  );
  const values = await Promise.all(links.map((link) => resolveLink(link, declarations)));
  const filled = fillInLateValues(
    toEnvironment(Object.assign({}, ...values)),
    readSources(stateDirectory),
  );
  const connected = url === undefined ? filled : withDatabaseUrl(url, filled);

  // Many of SST's components, such as a Cron, have no link on AWS, so their missing values need no
  // warning. Nor does a function without a URL, such as a cron's: the command could only invoke it,
  // and that call fails with its own message.
  const withoutWarning = links
    .filter(({ type, args }) =>
      type === "sst.aws.Function"
        ? args !== undefined && !args.url
        : /^sst\.(?!sst\.)/.test(type) && !findLinkProperties(type),
    )
    .map(({ name }) => LINK_PREFIX + name);
  const late = connected.late.filter(({ variable }) => !withoutWarning.includes(variable));
  const lateWarning = describeLateValues([{ late }]);
  if (lateWarning) warn(lateWarning);

  // `links` includes the Todoke components that do not run. Their links lose their type here.
  // Otherwise `send` would ask to choose between a component that runs and one that does not.
  const idleComponentLinks = links
    .filter(({ type }) => type === COMPONENT_TYPE)
    .map(({ name }) => [
      name,
      { ...JSON.parse(connected.environment[LINK_PREFIX + name] ?? "{}"), type: undefined },
    ]);
  // A name such as Notifications means the app's resource here, and not Todoke's own.
  const variables: Variables = {
    ...systemVariables,
    ...connected.environment,
    ...toLinkVariables(Object.fromEntries(idleComponentLinks)),
  };

  // The .env files and the shell can differ from those that `todoke start` has checked.
  // DATABASE_URL is first, so that an error names it, and not a link that has a copy of it.
  const environment: NodeJS.ProcessEnv = {
    DATABASE_URL: undefined,
    ...shellVariables,
    ...variables,
  };
  const describeOrigin = (name: string): string =>
    environment[name] === process.env[name]
      ? describeOwnVariable(name, configuration.files)
      : "of sst.config.ts";
  refuseRemoteDatabases(
    [{ environment, describeOrigin }],
    database.allowedHosts ?? [],
    "todoke start",
  );
  return variables;
}

const isSystemTable = (link: string, system: Variables): boolean =>
  system[LINK_PREFIX + localTableName(link)] !== undefined;

/**
 * The running system has only the tables that its functions use. The command may use the app's
 * other tables too.
 */
async function createMissingTables(tables: Tables, endpoint: string): Promise<void> {
  const dynamodb = new DynamoDBClient(clientConfig(endpoint));
  for (const [name, table] of Object.entries(tables)) {
    // The command may not need this table, so it runs anyway.
    await createTables(dynamodb, { [name]: table }, warn).catch((error: unknown) =>
      warn(`The table ${name} is not available locally. ${messageOf(error)}`),
    );
  }
  dynamodb.destroy();
}
