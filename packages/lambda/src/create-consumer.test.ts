import type { Context, SQSEvent } from "aws-lambda";
import { expect, test } from "vitest";
import { createConsumer } from "./create-consumer.ts";
import { createSubscriber } from "./create-subscriber.ts";

test("says what to do for the default test event of Lambda's console", async () => {
  const handler = createConsumer({ events: [] });
  // Not an SQS event, on purpose.
  const event = { key1: "value1", key2: "value2" } as unknown as SQSEvent;
  await expect(handler(event, {} as Context, () => {})).rejects.toThrow(
    "send a message to the event queue, or choose the console's template for SQS",
  );
});

test("consumer and subscriber name middleware that has parsed the bodies", async () => {
  const event = { Records: [{ body: { type: "parsed" } }] } as unknown as SQSEvent;
  const subscriber = createSubscriber({ name: "mail", inbox: "MailInbox", on: {} });
  for (const handler of [createConsumer({ events: [] }), subscriber]) {
    await expect(handler(event, {} as Context, () => {})).rejects.toThrow("event normalizer");
  }
});
