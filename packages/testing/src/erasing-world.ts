import { gunzipSync } from "node:zlib";
import { SubscribeCommand } from "@aws-sdk/client-sns";
import { CreateQueueCommand } from "@aws-sdk/client-sqs";
import { ownTables, subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { handleNotification, type SubscriberContext } from "@todoke/core/subscriber/subscriber";
import { createTables } from "@todoke/local/engines/tables";
import { INBOX_TAG, SUBSCRIBER_TAG } from "@todoke/operations/base/subscriptions";
import type { ContentHit, EraseItem } from "@todoke/operations/contract";
import { expect } from "vitest";
import type { ApiWorldOptions } from "./api-world.ts";
import { startDeadLetterWorld } from "./dead-letter-world.ts";

/**
 * Starts the test world of dead letters with the subscriber Mailer, and adds the steps that tests
 * of erasing personal data share.
 */
export async function startErasingWorld(options: ApiWorldOptions = {}) {
  const world = await startDeadLetterWorld(options);
  const { sqs, sns, topicArn: TopicArn } = world.owner;
  await createTables(world.direct, { MailerInbox: subscriberInbox });
  if (!options.fifo) {
    const tags = { [SUBSCRIBER_TAG]: "Mailer", [INBOX_TAG]: "MailerInbox", "todoke:ops": "Ops" };
    await sqs.send(new CreateQueueCommand({ QueueName: "mailer", tags }));
    const Endpoint = world.messaging.events.arn.replace(/[^:]+$/, "mailer");
    await sns.send(new SubscribeCommand({ TopicArn, Protocol: "sqs", Endpoint }));
  }

  async function search(value: string): Promise<ContentHit[]> {
    const hits: ContentHit[] = [];
    let cursor: string | undefined;
    do {
      const response = await world.ask("POST /erase/search", {
        as: "admin",
        body: { value, cursor },
      });
      expect(response.status).toBe(200);
      hits.push(...response.body.items);
      cursor = response.body.next_cursor;
    } while (cursor !== undefined);
    return hits;
  }

  const requestErase = (items: readonly Partial<EraseItem>[], extraFields: object = {}) =>
    world.ask("POST /erase", {
      as: "admin",
      body: { items, reason: "Request 1042", ...extraFields },
    });

  return {
    ...world,
    search,
    requestErase,
    /** @returns the outcome of each item */
    async erase(items: readonly Partial<EraseItem>[], extraFields: object = {}): Promise<string[]> {
      const { status, body } = await requestErase(items, extraFields);
      expect(status).toBe(200);
      return body.items.map(({ outcome }: { outcome: string }) => outcome);
    },
    /** Each item of Todoke's tables as text in lower case, with the bodies unpacked. */
    async scanTables(): Promise<string[]> {
      const names = [...Object.keys(ownTables), "MailerInbox"];
      const items = await Promise.all(names.map(world.rows.all));
      return items.flat().map(({ chunk, ...item }) => {
        const body = chunk instanceof Uint8Array ? gunzipSync(chunk).toString() : "";
        return `${JSON.stringify(item)} ${body}`.toLowerCase();
      });
    },
    /** The actions in Activity that erased something. */
    async erasures(): Promise<{ action: string }[]> {
      const { items } = await world.get("/activity");
      return items.filter(({ action }: { action: string }) => action.endsWith(".erase"));
    },
    /** Runs `step` once, just before the API's next transaction on this table reaches DynamoDB. */
    beforeNextCommit(step: () => Promise<unknown>, table = "Ops"): void {
      const remove = world.gateway.onCall(async ({ caller, phase, operation, body }) => {
        const isCommit = operation === "TransactWriteItems" && body.includes(table);
        if (caller === "api" && phase === "request" && isCommit) {
          remove();
          await step();
        }
        return { kind: "pass" };
      });
    },
    async reset(): Promise<void> {
      await world.reset();
      for (const { event_id } of await world.rows.all("MailerInbox")) {
        await world.rows.delete("MailerInbox", { event_id });
      }
    },
    /** Delivers a notification to Mailer. */
    deliver(eventId: string, handler: (context: SubscriberContext) => Promise<unknown>) {
      const inbox = { ...world.owner, tableName: "MailerInbox" };
      return handleNotification(
        { eventId, eventType: "order.placed", subject: undefined, body: {} },
        (_, context) => handler(context),
        () => 10_000,
        {
          ...inbox,
          name: "mailer",
          recorder: withSql(createRecorder(inbox), { ...inbox, component: "test" }),
        },
      );
    },
  };
}
