import { paginateScan } from "@aws-sdk/client-dynamodb";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { ownTables, subscriberInbox } from "@todoke/core/dynamodb/tables";
import { type Clients, createClients } from "@todoke/local/base/clients";
import { type LocalAws, startAws } from "@todoke/local/engines/aws";
import { createTables } from "@todoke/local/engines/tables";
import { type Call, parsePublishEntries } from "@todoke/local/faults/wire";
import { buildHandlerEnvironment } from "@todoke/local/lambda/environment";
import { tables } from "./things.ts";

/** DynamoDB, SQS and SNS for one experiment, behind a gateway that sees every call. */
export interface Services
  extends Pick<LocalAws, "messaging" | "gateway" | "faults">,
    AsyncDisposable {
  /** These clients bypass the gateway, so the lab's own calls are not counted. */
  readonly clients: Clients;
  /**
   * The event id of each notification that SNS accepted, even if the caller died before the answer.
   * Copies that a FIFO topic drops are included: five minutes later it would deliver them.
   */
  readonly published: readonly string[];
  /** The variables of a process. The gateway reports its calls under the name `caller`. */
  environmentFor(caller: string): Readonly<Record<string, string>>;
  scan(table: string): Promise<readonly Item[]>;
  /** The rows of dead letters, without their bodies and counters. */
  deadLetterRows(): Promise<readonly Item[]>;
}

const TABLES = {
  ...ownTables,
  ...tables,
  SubscriberInbox: subscriberInbox,
  Idempotency: { fields: { id: "string" }, primaryIndex: { hashKey: "id" }, ttl: "expiration" },
} as const;

export async function startServices(fifo = false, visibilitySeconds = 300): Promise<Services> {
  await using cleanup = new AsyncDisposableStack();
  const aws = await startAws({ fifo, visibilitySeconds, maxReceives: 1_000 });
  cleanup.defer(aws.stop);
  const { messaging, gateway, faults } = aws;
  const [store, queues] = [createClients(aws.dynamodb.url), createClients(messaging.address)];
  cleanup.defer(store.destroy);
  cleanup.defer(queues.destroy);
  await createTables(store.dynamodb, TABLES);
  const published: string[] = [];
  gateway.onCall((call) => {
    if (call.phase === "response" && call.status === 200) {
      published.push(...listPublishedIds(call, call.responseBody.toString()));
    }
    return { kind: "pass" };
  });
  const scan = async (TableName: string) => {
    const pages = await Array.fromAsync(
      paginateScan({ client: store.dynamodb }, { TableName, ConsistentRead: true }),
    );
    return pages.flatMap(({ Items = [] }) => Items);
  };
  const running = cleanup.move();
  return {
    messaging,
    gateway,
    faults,
    published,
    scan,
    deadLetterRows: async () =>
      (await scan("TodokeDeadLetters")).filter(({ sk }) => sk?.S === "row"),
    clients: { ...queues, dynamodb: store.dynamodb },
    environmentFor: (caller) => ({
      ...buildHandlerEnvironment(messaging, gateway.endpointFor(caller)),
      TOPIC_ARN: messaging.topicArn,
    }),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

/**
 * The ids of the events that a call publishes.
 *
 * @param responseBody if given, only the entries that it lists as successful count
 */
export function listPublishedIds(call: Call, responseBody?: string): readonly string[] {
  if (call.operation === "Publish") return [String(call.parsed.Message)];
  const successful = responseBody && /<Successful>(.*?)<\/Successful>/s.exec(responseBody)?.[1];
  return parsePublishEntries(call)
    .filter(({ id }) => responseBody === undefined || successful?.includes(`<Id>${id}</Id>`))
    .map(({ attributes }) => attributes.event_id ?? "");
}
