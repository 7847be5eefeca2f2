import { readFileSync } from "node:fs";
import { DynamoDBClient, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import { handler } from "./consumer.ts";
import { firstRecord } from "./first-record.ts";

// A consumer and a subscriber that tests can break. The file `FAULT_FILE` names what is wrong with
// these functions.

const hasFault = (fault: string) => readFileSync(process.env.FAULT_FILE ?? "", "utf8") === fault;

if (hasFault("throws at its start")) throw new ReferenceError("Stripe is not defined");

/** Its wrapper reads `Records[0]`. */
export const consumer: typeof handler = async (event, ...rest) => {
  const body = JSON.parse(firstRecord(event).body);
  if (hasFault("needs a real message")) JSON.parse(body.Message);
  const result = await handler(event, ...rest);
  return hasFault("drops the result") ? undefined : result;
};

const subscriber = createSubscriber({
  name: "mailer",
  inbox: "MailerInbox",
  on: async () => void process.stdout.write('{"service":"mailer","warning":"handler ran"}\n'),
});

export async function mailer(...[event, context]: Parameters<typeof subscriber>) {
  if (hasFault("returns nothing")) return undefined;
  if (hasFault("drops the result")) return void (await subscriber(event, context));
  if (!hasFault("writes a row for Records[0]")) return subscriber(event, context);
  // The subscriber reads a queue, so its records are those of SQS.
  const record = firstRecord<object>(event) as { messageId: string };
  const Item = { event_id: { S: record.messageId } };
  return new DynamoDBClient().send(new PutItemCommand({ TableName: "MailerInbox", Item }));
}

if (hasFault("has three parameters")) Object.defineProperty(mailer, "length", { value: 3 });
