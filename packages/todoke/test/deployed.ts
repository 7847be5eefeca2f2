import { symlinkSync } from "node:fs";
import { join } from "node:path";
import {
  type AttributeValue,
  CreateTableCommand,
  GetItemCommand,
  PutItemCommand,
} from "@aws-sdk/client-dynamodb";
import { CreateTopicCommand, SubscribeCommand } from "@aws-sdk/client-sns";
import { CreateQueueCommand, SendMessageCommand } from "@aws-sdk/client-sqs";
import { type Clients, createClients } from "@todoke/local/base/clients";
import { resolveDynamoDb, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { startMessaging } from "@todoke/local/engines/messaging";
import { startGateway } from "@todoke/local/faults/gateway";
import { unavailable } from "@todoke/local/faults/wire";
import { startEventSource } from "@todoke/local/lambda/event-source";
import { createPool, createWorker } from "@todoke/local/lambda/lambda";
import { type Deployment, type Resource, region } from "./sst/deploy.ts";
import { createIam, type Iam } from "./sst/iam.ts";
import { startLambda } from "./sst/lambda.ts";

/** A deployment, running on this machine. */
export interface Deployed {
  readonly clients: Clients;
  /** Makes an operation fail as in an outage. @returns a function that ends the outage */
  breakDown(operation: string): () => void;
  /** Runs a function as SST has bundled it, with its variables. @returns the handler's result */
  invoke(name: string, event: unknown): Promise<unknown>;
  /** Sends a message to the component `Invoices`. */
  send(body: object | string): Promise<unknown>;
  /** Calls that component's API as a function URL does: a POST if there is a body. */
  request(
    token: string,
    path: string,
    body?: object,
  ): Promise<{ statusCode: number; body: string }>;
  /** @param table its name in the configuration */
  row(table: string, key: string, id: string): Promise<Record<string, AttributeValue> | undefined>;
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
 */
export async function runDeployed(
  { resources }: Deployment,
  app: string,
  aheadMilliseconds: () => number = () => 0,
): Promise<Deployed> {
  const dynamodb = await startDynamoDb(await resolveDynamoDb());
  const messaging = await startMessaging({ fifo: false, visibilitySeconds: 30, maxReceives: 5 });
  const { address } = messaging;
  const gateway = await startGateway({
    engines: { dynamodb: dynamodb.url, sqs: address, sns: address },
    partiql: dynamodb.kind === "dynoxide" ? "commas" : "documented",
  });
  const clients = createClients(gateway.endpointFor("test"));
  for (const { type, inputs } of resources) {
    if (type === "aws:dynamodb/table:Table") await clients.dynamodb.send(creationOf(inputs));
    const { name } = inputs;
    if (type === "aws:sqs/queue:Queue") {
      const Attributes = inputs.fifoQueue ? { FifoQueue: "true" } : {};
      await clients.sqs.send(
        new CreateQueueCommand({ QueueName: name, Attributes, tags: inputs.tags }),
      );
    }
    if (type === "aws:sns/topic:Topic") {
      const Attributes = inputs.fifoTopic ? { FifoTopic: "true" } : {};
      await clients.sns.send(new CreateTopicCommand({ Name: name, Attributes }));
    }
  }

  for (const { inputs } of ofType(resources, "dynamodb/tableItem:TableItem")) {
    await clients.dynamodb.send(
      new PutItemCommand({ TableName: inputs.tableName, Item: JSON.parse(inputs.item) }),
    );
  }
  for (const { inputs } of ofType(resources, "sns/topicSubscription:TopicSubscription")) {
    if (inputs.protocol !== "sqs") continue;
    await clients.sns.send(
      new SubscribeCommand({ TopicArn: inputs.topic, Protocol: "sqs", Endpoint: inputs.endpoint }),
    );
  }

  const iam = await createIam(resources);
  gateway.onCall(iam.onCall);
  const ofId = (id: string) => resources.find((resource) => resource.id === id) ?? missing(id);
  const invoke = async (name: string, event: unknown): Promise<unknown> => {
    const outcome = await poolOf(name).invoke(event);
    if (outcome.kind === "returned") return outcome.value;
    throw new Error(JSON.stringify([outcome, problems]));
  };
  const lambda = await startLambda(
    (caller, action, id) =>
      iam.allows(caller, action, id === undefined ? "*" : String(ofId(id).outputs.arn)),
    (id, event) => invoke(ofId(id).name.replace(/Function$/, ""), event),
  );

  const onProblem = (problem: string) => problems.push(problem);
  const problems: string[] = [];
  const page = join(app, "node_modules/todoke/page");
  const functions = ofType(resources, "lambda/function:Function").map(({ name, inputs }) => {
    const caller = name.replace(/Function$/, "");
    const folder = join(app, ".sst/artifacts", `${caller}-src`);
    const create = () =>
      createWorker({
        name: caller,
        bundle: join(folder, "bundle.mjs"),
        environment: {
          ...inputs.environment.variables,
          NODE_COMPILE_CACHE: join(app, ".sst/compiled"),
          AWS_REGION: region,
          AWS_ENDPOINT_URL: gateway.endpointFor(caller),
          ...lambda.endpointsFor(caller),
        },
        timeoutMilliseconds: inputs.timeout * 1_000,
        aheadMilliseconds,
      });
    if (caller.endsWith("Api")) symlinkSync(page, join(folder, "page"));
    return [caller, createPool({ size: 2, create, onProblem })] as const;
  });
  const pools = new Map(functions);
  const poolOf = (caller: string) => pools.get(caller) ?? missing(caller);
  const ofArn = (arn: string) =>
    resources.find(({ outputs }) => outputs.arn === arn) ?? missing(arn);
  const sources = ofType(resources, "lambda/eventSourceMapping:EventSourceMapping").map(
    ({ inputs }) => {
      return startEventSource({
        sqs: clients.sqs,
        queueUrl: String(ofArn(inputs.eventSourceArn).outputs.url),
        queueArn: inputs.eventSourceArn,
        batchSize: inputs.batchSize,
        batchWindowSeconds: inputs.maximumBatchingWindowInSeconds,
        redeliverySeconds: 0,
        pool: poolOf(ofArn(inputs.functionName).name.replace(/Function$/, "")),
        onProblem,
      });
    },
  );
  return {
    clients,
    breakDown: (operation) =>
      gateway.onCall((call) =>
        call.operation === operation && call.phase === "request"
          ? { kind: "answer", answer: unavailable(call.service) }
          : { kind: "pass" },
      ),
    iam,
    asked: iam.asked,
    refused: iam.refused,
    invoke,
    send(body) {
      const QueueUrl = String(find(resources, "sqs/queue:Queue", "InvoicesQueueQueue").outputs.url);
      const MessageBody = typeof body === "string" ? body : JSON.stringify(body);
      return clients.sqs.send(new SendMessageCommand({ QueueUrl, MessageBody }));
    },
    request(token, path, body) {
      const [rawPath, rawQueryString = ""] = path.split("?");
      return invoke("InvoicesApi", {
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
      await Promise.all(sources.map((source) => source.stop()));
      await Promise.all([...pools.values()].map((pool) => pool.stop()));
      lambda.stop();
      clients.destroy();
      await gateway.stop();
      await messaging.stop();
      await dynamodb.stop();
      iam.assertNoDenials();
    },
  };
}

const missing = (what: string): never => {
  throw new Error(`The deploy has made no ${what}`);
};

/** @param type of AWS's provider, e.g. `sqs/queue:Queue` */
export const ofType = (resources: readonly Resource[], type: string): readonly Resource[] =>
  resources.filter((resource) => resource.type === `aws:${type}`);

export const find = (resources: readonly Resource[], type: string, name: string): Resource =>
  ofType(resources, type).find((resource) => resource.name === name) ?? missing(name);

/** The table that AWS's provider would create from these inputs. */
function creationOf(inputs: Resource["inputs"]): CreateTableCommand {
  const keySchema = ({ hashKey, rangeKey }: { hashKey: string; rangeKey?: string }) => [
    { AttributeName: hashKey, KeyType: "HASH" as const },
    ...(rangeKey ? [{ AttributeName: rangeKey, KeyType: "RANGE" as const }] : []),
  ];
  const indexes = inputs.globalSecondaryIndexes.map((index: Resource["inputs"]) => ({
    IndexName: index.name,
    KeySchema: keySchema({ hashKey: index.hashKey, rangeKey: index.rangeKey }),
    Projection: { ProjectionType: index.projectionType, NonKeyAttributes: index.nonKeyAttributes },
  }));
  return new CreateTableCommand({
    TableName: inputs.name,
    BillingMode: inputs.billingMode,
    AttributeDefinitions: inputs.attributes.map(({ name, type }: Resource["inputs"]) => ({
      AttributeName: name,
      AttributeType: type,
    })),
    KeySchema: keySchema({ hashKey: inputs.hashKey, rangeKey: inputs.rangeKey }),
    ...(indexes.length > 0 && { GlobalSecondaryIndexes: indexes }),
  });
}
