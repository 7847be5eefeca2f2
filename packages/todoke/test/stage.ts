// The manual's example app on a stage that is deployed several times.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SubscribeCommand } from "@aws-sdk/client-sns";
import {
  CreateQueueCommand,
  DeleteMessageCommand,
  GetQueueAttributesCommand,
  ReceiveMessageCommand,
} from "@aws-sdk/client-sqs";
import { account, region } from "@todoke/testing/iam/resource";
import { block, writeExample, writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { expect } from "vitest";
import { type Deployed, find, ofType, runDeployed } from "./deployed.ts";
import { installInto } from "./install.ts";
import { type Deployment, openAccount } from "./sst/deploy.ts";
import { statementIn } from "./wiring-app.ts";

export const withoutProtection = (config: string): string =>
  config.replace(/protect: [^,]+/, "protect: false");

export type Stage = Awaited<ReturnType<typeof openStage>>;

export const invoice = (invoiceId: string, customerId: string, yen: number): object => ({
  type: "invoice.paid",
  data: { invoiceId, customerId, yen },
});

/** The configuration of "Getting started", with the first subscriber of the manual. */
export const configuration: string = block("getting-started.md", "// sst.config.ts").replace(
  /^ {2}\},$/m,
  'invoices.subscribe("Statistics", { handler: "src/statistics.handler", tables: [billing] });\n$&',
);

/** Installs the app. Nothing runs until the first `deploy`. */
export async function openStage() {
  const app = mkdtempSync(join(tmpdir(), "todoke-stage-"));
  await installInto(app);
  writeExample(app);
  writeInto(app, "src/statistics.ts", block("subscribers.md", "// src/statistics.ts"));
  writeInto(app, "sst.config.ts", configuration);
  const aws = await openAccount(app);
  const create = "node_modules/.bin/todoke token create --role admin --stage production";
  const token = /^ {2}(todoke_\S+)$/m.exec(await shell(app, create, aws.environment))?.[1] ?? "";

  let running: { deployed: Deployed; deployment: Deployment } | undefined;
  const current = () => running ?? expect.unreachable("The stage is not deployed");
  let aheadMilliseconds = 0;
  const listeners: string[] = [];
  const published: string[] = [];

  async function api(path: string, body?: object) {
    const request = body && { reason: "a test", ...body };
    const answer = await current().deployed.request(token, `/api/v1${path}`, request);
    expect(answer.statusCode, answer.body).toBe(200);
    return JSON.parse(answer.body);
  }

  /** Of the event queue and the subscribers' queues. */
  async function waitingMessages(): Promise<number> {
    const { deployed, deployment } = current();
    const queues = ofType(deployment.resources, "sqs/queue:Queue");
    let count = 0;
    for (const { outputs } of queues.filter(({ inputs }) => inputs.redrivePolicy)) {
      const ask = { QueueUrl: String(outputs.url), AttributeNames: ["All" as const] };
      const { Attributes } = await deployed.clients.sqs.send(new GetQueueAttributesCommand(ask));
      count += Number(Attributes?.ApproximateNumberOfMessages);
      count += Number(Attributes?.ApproximateNumberOfMessagesNotVisible);
    }
    return count;
  }
  const drained = async (): Promise<void> => {
    // Twice, because a message can move on between the reads of two queues.
    const twice = async () => (await waitingMessages()) + (await waitingMessages());
    await expect.poll(twice, { timeout: 90_000 }).toBe(0);
  };

  const numberIn = async (pk: string, column: string): Promise<number> =>
    Number((await current().deployed.row("Billing", "pk", pk))?.[column]?.N ?? 0);

  return {
    app,
    aws,
    token,
    api,
    drained,
    waitingMessages,
    get deployed() {
      return current().deployed;
    },
    get resources() {
      return current().deployment.resources;
    },
    async deploy(): Promise<Deployment> {
      const deployment = await aws.deploy("--stage", "production");
      expect(deployment.succeeded, deployment.said).toBe(true);
      await running?.deployed.redeploy(deployment);
      const deployed =
        running?.deployed ?? (await runDeployed(deployment, app, () => aheadMilliseconds));
      running = { deployed, deployment };
      return deployment;
    },
    /** Lets a deploy be refused, and adds its statement to the configuration. @returns the error */
    async addStatement(): Promise<string> {
      const { succeeded, said } = await aws.deploy("--stage", "production");
      const sent = aws.lastChange().resources.filter(({ type }) => type.startsWith("aws:"));
      expect([succeeded, sent.filter(({ urn }) => urn.includes("Todoke"))]).toEqual([false, []]);
      const config = readFileSync(join(app, "sst.config.ts"), "utf8")
        .replace(/remove: \[.*?\],/, "")
        .replace(/new Todoke\("\w+", \{/, `$& ${statementIn(said)},`);
      writeInto(app, "sst.config.ts", config);
      return said;
    },
    /** Sends the messages, and waits until the consumer and the subscribers are idle. */
    async deliver(messages: readonly object[], group?: string): Promise<void> {
      for (const message of messages) await current().deployed.send(message, group);
      await drained();
    },
    /** Records an event while SNS is down. */
    async leavePending(message: object): Promise<void> {
      const recover = current().deployed.breakDown("PublishBatch");
      await this.deliver([message]).finally(recover);
    },
    /** Runs the sweeper, late enough for every pending event. */
    async sweep(): Promise<void> {
      aheadMilliseconds += 120_000;
      await current().deployed.invoke("InvoicesSweeperHandler", {});
    },
    /** Subscribes a queue to the present topic, as another app would. */
    async listen(): Promise<void> {
      const { sqs, sns } = current().deployed.clients;
      const topic = find(this.resources, "sns/topic:Topic", "InvoicesTopicTopic");
      const QueueName = topic.inputs.fifoTopic ? "listener.fifo" : "listener";
      const Attributes = topic.inputs.fifoTopic ? { FifoQueue: "true" } : {};
      const { QueueUrl = "" } = await sqs.send(new CreateQueueCommand({ QueueName, Attributes }));
      const Endpoint = `arn:aws:sqs:${region}:${account}:${QueueName}`;
      const TopicArn = String(topic.outputs.arn);
      await sns.send(new SubscribeCommand({ TopicArn, Protocol: "sqs", Endpoint }));
      listeners.push(QueueUrl);
    },
    /** How often each of these events was published since `listen`. */
    async notifications(...eventIds: readonly string[]): Promise<number[]> {
      const { sqs } = current().deployed.clients;
      for (const QueueUrl of listeners) {
        for (;;) {
          const [message] =
            (await sqs.send(new ReceiveMessageCommand({ QueueUrl }))).Messages ?? [];
          if (message === undefined) break;
          published.push(JSON.parse(message.Body ?? "").MessageAttributes.event_id.Value);
          await sqs.send(
            new DeleteMessageCommand({ QueueUrl, ReceiptHandle: message.ReceiptHandle }),
          );
        }
      }
      return eventIds.map((id) => published.filter((one) => one === id).length);
    },
    /** What the consumer has added up for a customer. */
    balance: (customerId: string) => numberIn(`$billing$balance_1#customerId_${customerId}`, "yen"),
    /** How many invoices the subscriber has counted. */
    counted: () => numberIn("$billing$statistic_1#name_paid", "count"),
    async close(): Promise<void> {
      aws.close();
      try {
        await running?.deployed.stop();
      } finally {
        rmSync(app, { recursive: true, force: true });
      }
    },
  };
}
