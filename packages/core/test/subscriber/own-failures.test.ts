// `thrown` is what `onError` gets, and `why` is the reason in the log and in the list of retries.
import { defineEvent } from "@todoke/core";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { sendEvents } from "@todoke/core/sending/send";
import { type HandlerContext, handleNotification } from "@todoke/core/subscriber/subscriber";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, test } from "vitest";
import * as z from "zod";

const world = useWorld(() => startWorld({ tables: { Inbox: subscriberInbox } }));
const mailed = defineEvent({
  type: "mailed",
  schema: z.object({}),
  eventId: () => "M-1",
  notify: () => ({}),
});

type Handler = (context: HandlerContext) => Promise<unknown>;

function deliver(eventId: string, handler: Handler) {
  const inbox = { ...world.host, tableName: "Inbox" };
  const queue = { ...world.host, queueUrl: world.messaging.events.url };
  return handleNotification(
    { eventId, eventType: "order.paid", subject: undefined, body: {} },
    (_, context) => handler(context),
    () => 10_000,
    {
      ...inbox,
      name: "mail",
      recorder: withSql(createRecorder(inbox), inbox),
      sendEvents: (events, timeLeft) => sendEvents(events, timeLeft, queue),
    },
  );
}

test.each<[string, string, Handler]>([
  ["the claim", "SET claim =", async () => {}],
  ["the receipt", "SET done_at =", async () => {}],
  ["once", "SET done_at =", ({ once }) => once([])],
  ["remember", "SET remembered =", ({ remember }) => remember(() => 1)],
  ["send", "MessageBody", ({ send }) => send(mailed, {})],
])(
  "an outage in %s is `unavailable`, and only a step throws it in the handler",
  async (name, request, handler) => {
    world.faults.add({ match: ({ body }) => body.includes(request), fault: { kind: "refuse" } });
    expect(await deliver(name, handler)).toEqual({
      kind: "given-back",
      why: "unavailable",
      error: expect.any(String),
      thrown: ["the claim", "the receipt"].includes(name)
        ? undefined
        : { error: expect.any(Error) },
    });
  },
);

test.each<[string, Handler]>([
  ["its own error", () => Promise.reject(new Error("No stamp"))],
  [
    "the error of its paid call",
    ({ remember }) => remember(() => Promise.reject(new Error("503"))),
  ],
])("%s is an error of the handler", async (name, handler) => {
  expect(await deliver(name, handler)).toMatchObject({
    why: "handler_failed",
    thrown: { error: expect.any(Error) },
  });
});

test.each<[string, Handler]>([
  ["an invalid write", ({ once }) => once([{ Delete: { TableName: "Inbox", Key: { id: "a" } } }])],
  ["an invalid payload", ({ send }) => send(mailed, Object([1]))],
])("%s is undelivered at once, and reaches onError", async (name, handler) => {
  expect(await deliver(name, handler)).toMatchObject({
    kind: "given-up",
    thrown: { error: expect.any(Error) },
  });
});

test("a misspelled table in once() reaches onError", async () => {
  const outcome = await deliver("typo", ({ once }) =>
    once([{ Put: { TableName: "Oders", Item: { pk: "a" } } }]),
  );
  expect(outcome).toHaveProperty("thrown");
});
