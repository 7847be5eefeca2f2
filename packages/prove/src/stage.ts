// The client with which `npm run prove` reaches its deployed stage: queues, tables, the API and the
// webhook.
import { createHmac, randomUUID } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { CloudWatch } from "@aws-sdk/client-cloudwatch";
import { CloudWatchLogs } from "@aws-sdk/client-cloudwatch-logs";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { SNS } from "@aws-sdk/client-sns";
import { SQS } from "@aws-sdk/client-sqs";
import { marshall } from "@aws-sdk/util-dynamodb";
import { inBatches } from "@todoke/core/base/batches";
import { errorText } from "@todoke/core/base/errors";
import { parseJson, stringifyJson } from "@todoke/core/base/json";
import { asObject } from "@todoke/core/base/object";
import { isoTime } from "@todoke/core/base/time";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { scanItems } from "@todoke/core/dynamodb/pages";
import { readSweeperState } from "@todoke/core/ops/sweeper-state";
import { toOpsTable } from "@todoke/core/ops/table";
import { readWebhookRefusals } from "@todoke/core/ops/webhook-refusals";
import * as z from "zod";
import { type Component, type PlannedEvent, toProofPayload } from "./plan.ts";
import type { Session } from "./session.ts";
import type { TaskFailure } from "./sweeper-tasks.ts";

const text = z.string();
const ComponentOutputs = z.object({
  queue: text,
  topic: text,
  isTopicEncrypted: z.boolean(),
  api: text,
  inbox: text,
  ops: text,
  deadLetters: text,
});

/** What `sst.config.ts` returns. */
export const Outputs = z.object({
  stage: text,
  rows: text,
  notes: text,
  webhook: text,
  /** The log group of each function. */
  logs: z.record(text, text),
  delayedQueue: text,
  plainQueue: text,
  standard: ComponentOutputs,
  fifo: ComponentOutputs,
});
export type Outputs = z.infer<typeof Outputs>;

/** The command makes them for one run, and stores them nowhere. */
export interface Secrets {
  readonly token: string;
  /** In base64. */
  readonly webhook: string;
}

/** `status` is 0 if no answer came. */
export interface Answer {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

export type Stage = ReturnType<typeof openStage>;

const CALL_MILLISECONDS = 40_000;
const HTTP_ATTEMPTS = 7;
const LOG_PAGES = 5;

export function openStage(
  outputs: Outputs,
  secrets: Secrets,
  session: Session,
  signal: AbortSignal,
) {
  const config = {
    region: session.account.region,
    credentials: session.credentials,
    maxAttempts: 8,
  };
  const dynamodb = new DynamoDB(config);
  const sqs = new SQS({ ...config, useQueueUrlAsEndpoint: false });
  const sns = new SNS(config);
  const cloudwatch = new CloudWatch(config);
  const logs = new CloudWatchLogs(config);
  const createCallOptions = () => ({
    abortSignal: AbortSignal.any([signal, AbortSignal.timeout(CALL_MILLISECONDS)]),
  });

  /**
   * Sends an HTTP request, with retries: Lambda answers 429 while a new account's ten functions are
   * all busy.
   */
  async function sendRequest(url: string, init: RequestInit, attempt = 1): Promise<Answer> {
    const answer = await fetch(url, { ...init, signal: createCallOptions().abortSignal })
      .then(async (response) => {
        const body = await response.text();
        return { status: response.status, body: asObject(parseJson(body) ?? { title: body }) };
      })
      .catch((error: unknown) => ({ status: 0, body: { title: errorText(error) } }));
    if (![0, 429, 503].includes(answer.status) || attempt === HTTP_ATTEMPTS) return answer;
    await wait(attempt * 2_000, undefined, { signal });
    return sendRequest(url, init, attempt + 1);
  }

  return {
    outputs,

    /** Sends in the given order. Every call is a new message, also on FIFO. */
    async send(events: readonly PlannedEvent[]): Promise<void> {
      for (const [component, componentEvents] of Map.groupBy(events, (event) => event.component)) {
        for (const batch of inBatches(componentEvents, { maxEntries: 10 })) {
          const Entries = batch.map((event, index) => ({
            Id: String(index),
            MessageBody: stringifyJson({ type: event.type, data: toProofPayload(event) }),
            ...(event.group && {
              MessageGroupId: event.group,
              MessageDeduplicationId: randomUUID(),
            }),
          }));
          const QueueUrl = outputs[component].queue;
          const { Failed: [failed] = [] } = await sqs.sendMessageBatch(
            { QueueUrl, Entries },
            createCallOptions(),
          );
          // A retry could change the order of a group, and that would look like Todoke's fault.
          if (failed) throw new Error(`SQS has refused an event: ${failed.Code} ${failed.Message}`);
        }
      }
    },

    async sendDelayed(QueueUrl: string, DelaySeconds: number): Promise<void> {
      await sqs.sendMessage({ QueueUrl, MessageBody: "waits", DelaySeconds }, createCallOptions());
    },

    /** As a provider of Standard Webhooks does. */
    postWebhook(event: PlannedEvent, secret = secrets.webhook): Promise<Answer> {
      const body = stringifyJson({
        type: event.type.replace("shop.", ""),
        ...toProofPayload(event),
      });
      const seconds = String(Math.floor(Date.now() / 1_000));
      const signature = createHmac("sha256", Buffer.from(secret, "base64"))
        .update(`${event.id}.${seconds}.${body}`)
        .digest("base64");
      const headers = {
        "content-type": "application/json",
        "webhook-id": event.id,
        "webhook-timestamp": seconds,
        "webhook-signature": `v1,${signature}`,
      };
      return sendRequest(outputs.webhook, { method: "POST", headers, body });
    },

    /** @param action makes it a POST. Its reason is also its `Idempotency-Key` */
    api(component: Component, path: string, action?: { reason: string }): Promise<Answer> {
      const url = `${outputs[component].api.replace(/\/$/, "")}/api/v1${path}`;
      const headers = { "x-ops-token": secrets.token };
      if (action === undefined) return sendRequest(url, { headers });
      return sendRequest(url, {
        method: "POST",
        headers: {
          ...headers,
          "content-type": "application/json",
          "idempotency-key": action.reason,
        },
        body: JSON.stringify(action),
      });
    },

    async put(TableName: string, values: object): Promise<void> {
      await dynamodb.putItem({ TableName, Item: marshall(values) }, createCallOptions());
    },

    async scan(tableName: string): Promise<Item[]> {
      return (await Array.fromAsync(scanItems(dynamodb, tableName, createCallOptions()))).flat();
    },

    async readTaskFailures(component: Component): Promise<TaskFailure[]> {
      const table = toOpsTable(dynamodb, outputs[component].ops);
      const { failed_tasks = {} } = (await readSweeperState(table, createCallOptions())) ?? {};
      // This task keeps an error of CloudWatch in its own row, until a run succeeds.
      const { failure } = (await readWebhookRefusals(table, createCallOptions())) ?? {};
      const webhooks = failure && {
        since: isoTime(failure.since),
        failed_at: isoTime(Date.now()),
        error: failure.error,
      };
      const failedTasks = { ...(webhooks && { webhooks }), ...failed_tasks };
      return Object.entries(failedTasks).map(([name, task]) => ({ ...task, component, name }));
    },

    async hasTtl(TableName: string): Promise<boolean> {
      const { TimeToLiveDescription: ttl } = await dynamodb.describeTimeToLive(
        { TableName },
        createCallOptions(),
      );
      return ttl?.AttributeName === "ttl" && String(ttl.TimeToLiveStatus).startsWith("ENABL");
    },

    /** The URLs of the event queue and of the subscribers' queues. */
    async queuesOf(component: Component): Promise<string[]> {
      const { queue, topic: TopicArn } = outputs[component];
      const { Subscriptions = [] } = await sns.listSubscriptionsByTopic(
        { TopicArn },
        createCallOptions(),
      );
      const names = Subscriptions.map(({ Endpoint = "" }) => Endpoint.replace(/.*:/, ""));
      return [queue, ...names.map((name) => queue.replace(/[^/]+$/, name))];
    },

    /** Waiting and in flight. SQS gives only an estimate. */
    async countMessages(QueueUrl: string): Promise<number> {
      const { Attributes = {} } = await sqs.getQueueAttributes(
        { QueueUrl, AttributeNames: ["All"] },
        createCallOptions(),
      );
      const { ApproximateNumberOfMessages, ApproximateNumberOfMessagesNotVisible } = Attributes;
      return Number(ApproximateNumberOfMessages) + Number(ApproximateNumberOfMessagesNotVisible);
    },

    /** @returns the highest value of the last hour, or undefined if CloudWatch has none yet */
    async readMetric(Namespace: string, MetricName: string, Name: string, Value: string) {
      const { Datapoints = [] } = await cloudwatch.getMetricStatistics(
        {
          Namespace,
          MetricName,
          Dimensions: [{ Name, Value }],
          StartTime: new Date(Date.now() - 3_600_000),
          EndTime: new Date(Date.now() + 300_000),
          Period: 60,
          Statistics: ["Maximum"],
        },
        createCallOptions(),
      );
      const values = Datapoints.flatMap(({ Maximum }) => Maximum ?? []);
      return values.length > 0 ? Math.max(...values) : undefined;
    },

    /** The errors and warnings of a log. A page can be empty although more follow. */
    async readErrors(logGroupName: string): Promise<string[]> {
      const lines: string[] = [];
      let nextToken: string | undefined;
      for (let page = 0; page < LOG_PAGES && (page === 0 || nextToken); page++) {
        const filterPattern = '?ERROR ?WARN ?"Runtime." ?"timed out"';
        const response = await logs.filterLogEvents(
          { logGroupName, filterPattern, nextToken },
          createCallOptions(),
        );
        lines.push(...(response.events ?? []).flatMap(({ message }) => message ?? []));
        nextToken = response.nextToken;
      }
      return lines;
    },

    close(): void {
      for (const client of [dynamodb, sqs, sns, cloudwatch, logs]) client.destroy();
    },
  };
}
