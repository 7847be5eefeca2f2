import { existsSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { type AttributeValue, GetItemCommand } from "@aws-sdk/client-dynamodb";
import { SendMessageCommand } from "@aws-sdk/client-sqs";
import { type Clients, createClients } from "@todoke/local/base/clients";
import { resolveDynamoDb, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { startMessaging } from "@todoke/local/engines/messaging";
import { startGateway } from "@todoke/local/faults/gateway";
import { createUnavailableResponse } from "@todoke/local/faults/wire";
import { startEventSource } from "@todoke/local/lambda/event-source";
import { createPool, createWorker } from "@todoke/local/lambda/lambda";
import { createIam, findMappedFunction, type Iam } from "@todoke/testing/iam/iam";
import { type Resource, region } from "@todoke/testing/iam/resource";
import type { Deployment } from "./sst/deploy.ts";
import { startLambda } from "./sst/lambda.ts";
import { ofType, provision } from "./sst/provision.ts";

/** A deployment, running on this machine. */
export interface Deployed {
  readonly clients: Clients;
  /** For `AWS_ENDPOINT_URL` of a command. Its calls are not checked against a policy. */
  readonly endpoint: string;
  readonly messaging: Awaited<ReturnType<typeof startMessaging>>;
  /**
   * Continues with a later deployment of the same stage. The data stays.
   *
   * @throws if a call of the previous functions was denied
   */
  redeploy(deployment: Deployment): Promise<void>;
  /** Makes an operation fail as in an outage. @returns a function that ends the outage */
  breakDown(operation: string): () => void;
  /** Runs a function as SST has bundled it, with its variables. @returns the handler's result */
  invoke(name: string, event: unknown): Promise<unknown>;
  /** Sends a message to the component `Invoices`. @param group for a FIFO queue */
  send(body: object | string, group?: string): Promise<unknown>;
  /** Calls the API of that or another component as a function URL does: a POST if there is a body. */
  request(
    token: string,
    path: string,
    body?: object,
    component?: string,
  ): Promise<{ statusCode: number; body: string }>;
  /** @param table its name in the configuration */
  row(table: string, key: string, id: string): Promise<Record<string, AttributeValue> | undefined>;
  /** The lines that the functions have written, by the name of their log group. */
  readonly logs: ReadonlyMap<string, readonly string[]>;
  readonly iam: Iam;
  /** The calls that the functions' permissions do not allow. */
  readonly refused: ReadonlySet<string>;
  /** All calls of the functions. */
  readonly asked: ReadonlySet<string>;
  /** @throws if a call was denied */
  stop(): Promise<void>;
}

/**
 * Creates a deployment's tables, queues and topics on the local engines, under their deployed
 * names, and runs its functions against them.
 *
 * @param app the folder that was deployed
 * @param aheadMilliseconds how far the functions' clocks are ahead of this machine's
 * @param redeliverySeconds until a failed message is delivered again, unless its function asks for less
 */
export async function runDeployed(
  deployment: Deployment,
  app: string,
  aheadMilliseconds: () => number = () => 0,
  redeliverySeconds = 0,
): Promise<Deployed> {
  const dynamodb = await startDynamoDb(await resolveDynamoDb());
  const messaging = await startMessaging({ fifo: false, visibilitySeconds: 30, maxReceives: 5 });
  const { address } = messaging;
  const gateway = await startGateway({
    engines: { dynamodb: dynamodb.url, sqs: address, sns: address },
    partiql: dynamodb.kind === "dynoxide" ? "commas" : "documented",
    hasRegions: true,
  });
  const endpoint = gateway.endpointFor("test");
  const clients = createClients(endpoint);
  let { resources } = deployment;
  await provision(clients, deployment, []);

  let iam = await createIam(resources);
  gateway.onCall((call) => iam.onCall(call));
  const ofId = (id: string) => resources.find((resource) => resource.id === id) ?? missing(id);
  const ofArn = (arn: string) =>
    resources.find(({ outputs }) => outputs.arn === arn) ?? missing(arn);
  const problems: string[] = [];
  const onProblem = (problem: string) => problems.push(problem);
  const poolOf = (caller: string) => pools.get(caller) ?? missing(caller);
  const invoke = async (name: string, event: unknown): Promise<unknown> => {
    const outcome = await poolOf(name).invoke(event);
    if (outcome.kind === "returned") return outcome.value;
    throw new Error(JSON.stringify([outcome, problems]));
  };
  /** By the mapping's id. Only a mapping that was paused or resumed is here. */
  const enabled = new Map<string | undefined, boolean>();
  const isEnabled = ({ id, inputs }: Resource): boolean =>
    enabled.get(id) ?? inputs.enabled ?? true;
  const lambda = await startLambda(
    (caller, action, id) =>
      iam.allows(caller, action, id === undefined ? "*" : String(ofId(id).outputs.arn)),
    (id, event) => invoke(callerOf(ofId(id)), event),
    {
      isEnabled: (id) => isEnabled(ofId(id)),
      async setEnabled(id, value) {
        enabled.set(id, value);
        const source = sources.get(id) ?? missing(id);
        await (value ? source.resume() : source.pause());
      },
    },
  );

  const logs = new Map<string, string[]>();
  function startFunction(resource: Resource) {
    const caller = callerOf(resource);
    const folder = join(app, ".sst/artifacts", `${caller}-src`);
    const lines: string[] = [];
    logs.set(resource.inputs.loggingConfig?.logGroup, lines);
    const create = () =>
      createWorker({
        name: caller,
        bundle: join(folder, "bundle.mjs"),
        runtime: resource.inputs.runtime,
        environment: {
          ...resource.inputs.environment.variables,
          NODE_COMPILE_CACHE: join(app, ".sst/compiled"),
          AWS_REGION: region,
          AWS_ENDPOINT_URL: gateway.endpointFor(caller),
          ...lambda.endpointsFor(caller),
        },
        timeoutMilliseconds: resource.inputs.timeout * 1_000,
        aheadMilliseconds,
        onLog: (line) => lines.push(line),
      });
    const page = join(folder, "page");
    if (caller.endsWith("Api") && !existsSync(page)) {
      symlinkSync(join(app, "node_modules/todoke/page"), page);
    }
    // Lambda keeps an idle environment for minutes.
    return [caller, createPool({ size: 2, staysWarm: true, create, onProblem })] as const;
  }

  function startMapping(mapping: Resource) {
    const { id, inputs } = mapping;
    const { name, url } = ofArn(inputs.eventSourceArn).outputs;
    const queue = { name: String(name), url: String(url), arn: inputs.eventSourceArn };
    const functionName = callerOf(
      findMappedFunction(resources, mapping) ?? missing(inputs.functionName),
    );
    const source = startEventSource({
      sqs: clients.sqs,
      queueUrl: queue.url,
      queueArn: queue.arn,
      batchSize: inputs.batchSize,
      batchWindowSeconds: inputs.maximumBatchingWindowInSeconds,
      redeliverySeconds,
      hasOwnPause: ({ receiptHandle }) =>
        (messaging.findHidden(queue, receiptHandle)?.changedSeconds() ?? Infinity) <
        redeliverySeconds,
      startPaused: !isEnabled(mapping),
      chains: { functionName, onStopped: () => onProblem(`${functionName} was stopped as a loop`) },
      pool: poolOf(functionName),
      onProblem,
    });
    return [id, source] as const;
  }

  const startFunctions = () =>
    new Map(ofType(resources, "lambda/function:Function").map(startFunction));
  const startMappings = () =>
    new Map(ofType(resources, "lambda/eventSourceMapping:EventSourceMapping").map(startMapping));
  let pools = startFunctions();
  let sources = startMappings();
  const stopFunctions = async () => {
    await Promise.all([...sources.values()].map((source) => source.stop()));
    await Promise.all([...pools.values()].map((pool) => pool.stop()));
  };

  return {
    clients,
    endpoint,
    messaging,
    logs,
    async redeploy(next) {
      if (!next.succeeded) throw new Error(next.said);
      await stopFunctions();
      iam.assertNoDenials();
      await provision(clients, next, resources);
      for (const { id } of next.removed) enabled.delete(id);
      // An update sets `enabled` to the app's value, unless Pulumi ignores it.
      for (const { id, ignoreChanges } of next.resources) {
        if (!ignoreChanges.includes("enabled")) enabled.delete(id);
      }
      resources = next.resources;
      iam = await createIam(resources);
      pools = startFunctions();
      sources = startMappings();
    },
    breakDown: (operation) =>
      gateway.onCall((call) =>
        call.operation === operation && call.phase === "request"
          ? { kind: "answer", answer: createUnavailableResponse(call.service) }
          : { kind: "pass" },
      ),
    get iam() {
      return iam;
    },
    get asked() {
      return iam.asked;
    },
    get refused() {
      return iam.refused;
    },
    invoke,
    send(body, group) {
      const QueueUrl = String(find(resources, "sqs/queue:Queue", "InvoicesQueueQueue").outputs.url);
      const MessageBody = typeof body === "string" ? body : JSON.stringify(body);
      const fifo = group && { MessageGroupId: group, MessageDeduplicationId: crypto.randomUUID() };
      return clients.sqs.send(new SendMessageCommand({ QueueUrl, MessageBody, ...fifo }));
    },
    request(token, path, body, component = "Invoices") {
      const [rawPath, rawQueryString = ""] = path.split("?");
      return invoke(`${component}Api`, {
        version: "2.0",
        rawPath,
        rawQueryString,
        headers: { host: "shop.example", "x-ops-token": token, "content-type": "application/json" },
        requestContext: { http: { method: body ? "POST" : "GET", path: rawPath } },
        body: body && JSON.stringify(body),
        isBase64Encoded: false,
      }).then(Object);
    },
    async row(table, key, id) {
      const TableName = find(resources, "dynamodb/table:Table", `${table}Table`).inputs.name;
      const get = { TableName, Key: { [key]: { S: id } }, ConsistentRead: true };
      return (await clients.dynamodb.send(new GetItemCommand(get))).Item;
    },
    async stop() {
      await stopFunctions();
      lambda.stop();
      clients.destroy();
      await gateway.stop();
      await messaging.stop();
      await dynamodb.stop();
      iam.assertNoDenials();
    },
  };
}

const callerOf = ({ name }: Resource): string => name.replace(/Function$/, "");

const missing = (what: string): never => {
  throw new Error(`The deploy has made no ${what}`);
};

export { ofType };

export const find = (resources: readonly Resource[], type: string, name: string): Resource =>
  ofType(resources, type).find((resource) => resource.name === name) ?? missing(name);
