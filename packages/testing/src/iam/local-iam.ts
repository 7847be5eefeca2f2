// IAM for the tests that deploy nothing. Their calls are checked against the policy statements that
// a deploy would use.
import { ownTables, type Tables } from "@todoke/core/dynamodb/tables";
import type { Messaging } from "@todoke/local/engines/queues";
import { type CallListener, pass } from "@todoke/local/faults/gateway";
import {
  buildApiStatements,
  buildConsumerStatements,
  buildReaderStatements,
  buildSubscriberStatements,
  buildSweeperStatements,
  type Statement,
  subscriberInboxActions,
} from "../../../todoke/src/sst/statements.ts";
import { createIam, type Described } from "./iam.ts";
import { account, region } from "./resource.ts";

/** The callers that are functions. Such a caller's name starts with the name of the function. */
const FUNCTION = /^(consumer|sweeper|api|subscriber)\b/;

/**
 * Gives each function of a local system the role that it would have on AWS.
 *
 * @param tables the app's tables. Any table named `…Inbox` belongs to a subscriber
 */
export async function createLocalIam(messaging: Messaging, tables: Tables) {
  const allTables = { ...tables, ...ownTables };
  const toTable = (name: string) => ({
    arn: `arn:aws:dynamodb:${region}:${account}:table/${name}`,
  });
  const toRoleArn = (name: string) => `arn:aws:iam::${account}:role/${name}`;
  const names = Object.keys(tables).filter((name) => !(name in ownTables));
  const inboxes = toTable("*Inbox");
  const business = names.filter((name) => !name.endsWith("Inbox")).map(toTable);
  const ownResources = {
    inbox: toTable("ProcessedEvents"),
    ops: toTable("Ops"),
    deadLetters: toTable("TodokeDeadLetters"),
    queue: messaging.events,
    deadLetterQueue: messaging.deadLetters,
    undelivered: messaging.undelivered,
    topic: { arn: messaging.topicArn },
  };
  // Lambda's API is not behind the gateway. The tests of a deploy check these calls.
  const lambda = { arn: `arn:aws:lambda:${region}:${account}:function:consumer` };
  const operated = { consumer: lambda, mapping: lambda, subscribers: [] };
  const subscriberQueues = Object.values(messaging.subscriberQueues);
  const createInboxStatement = (name: keyof typeof subscriberInboxActions): Statement => ({
    actions: subscriberInboxActions[name],
    resources: [inboxes.arn],
  });
  const roles: Readonly<Record<string, readonly Statement[]>> = {
    consumer: [
      ...buildConsumerStatements(ownResources),
      ...buildReaderStatements(ownResources.queue, business),
    ],
    sweeper: [...buildSweeperStatements(ownResources, operated), createInboxStatement("sweeper")],
    api: [...buildApiStatements(ownResources, operated, business), createInboxStatement("api")],
    subscriber: [
      ...buildSubscriberStatements({ ...ownResources, inbox: inboxes }),
      ...subscriberQueues.flatMap((queue) => buildReaderStatements(queue, business)),
    ],
  };
  const createResource = (type: string, name: string, inputs: object, arn?: string): Described => ({
    type: `aws:${type}`,
    name,
    inputs,
    outputs: { arn },
  });
  const resources = [
    ...Object.entries(roles).map(([name, statements]) => {
      const inlinePolicies = [{ policy: JSON.stringify(statements) }];
      return createResource("iam/role:Role", `${name}Role`, { inlinePolicies }, toRoleArn(name));
    }),
    ...Object.entries(allTables).map(([name, { primaryIndex }]) =>
      createResource("dynamodb/table:Table", name, primaryIndex, toTable(name).arn),
    ),
    ...[
      ownResources.queue,
      ownResources.deadLetterQueue,
      ownResources.undelivered,
      messaging.notifications,
    ].map(({ name, arn }) => createResource("sqs/queue:Queue", name, {}, arn)),
    ...subscriberQueues.map(({ name, arn }) =>
      createResource("sqs/queue:Queue", name, { tags: { "todoke:ops": "Ops" } }, arn),
    ),
  ];
  const iam = await createIam(resources);
  const onCall: CallListener = (call) => {
    // Tests create more queues, and a tag can allow a call.
    if (call.operation === "CreateQueue" && call.phase === "request") {
      const name = String(call.parsed.QueueName);
      const arn = ownResources.queue.arn.replace(/[^:]+$/, name);
      resources.push(createResource("sqs/queue:Queue", name, { tags: call.parsed.tags }, arn));
    }
    // A call to an unknown queue passes, so that SQS answers that the queue does not exist.
    const queue = String(call.parsed.QueueUrl).replace(/.*\//, "");
    if (call.service === "sqs" && !resources.some(({ name }) => name === queue)) return pass;
    const caller = FUNCTION.exec(call.caller)?.[0];
    return caller === undefined ? pass : iam.onCall({ ...call, caller });
  };
  return { ...iam, onCall };
}
