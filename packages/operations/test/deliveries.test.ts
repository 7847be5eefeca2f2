import { SubscribeCommand } from "@aws-sdk/client-sns";
import { CreateQueueCommand } from "@aws-sdk/client-sqs";
import { type FailedMessage, storeFailures } from "@todoke/core/dead-letters/store";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createTables } from "@todoke/local/engines/tables";
import { pass } from "@todoke/local/faults/gateway";
import { createErrorResponse } from "@todoke/local/faults/wire";
import { startApiWorld } from "@todoke/testing/api-world";
import { buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";

const world = useWorld(startApiWorld);

/** As `subscribe` makes it. @returns its queue's ARN */
async function subscribe(name: string, types?: string[], more = {}): Promise<string> {
  const { sqs, sns, topicArn: TopicArn } = world.owner;
  const own = { "todoke:subscriber": name, "todoke:inbox": `${name}Inbox`, "todoke:ops": "Ops" };
  const tags = { ...own, ...(types && { "todoke:types": "hash" }), ...more };
  await sqs.send(new CreateQueueCommand({ QueueName: name, tags }));
  const Endpoint = world.messaging.events.arn.replace(/[^:]+$/, name);
  const Attributes = types ? { FilterPolicy: JSON.stringify({ event_type: types }) } : {};
  await sns.send(new SubscribeCommand({ TopicArn, Protocol: "sqs", Endpoint, Attributes }));
  await createTables(world.direct, { [`${name}Inbox`]: subscriberInbox });
  return Endpoint;
}

async function delivery(eventId: string, name: string) {
  const { items } = await world.get(`/events/${eventId}/deliveries`, "viewer");
  return items.find(({ subscriber }: { subscriber: string }) => subscriber === name);
}

const storeUndelivered = (eventId: string, subscriber: string) => {
  const failure: FailedMessage = {
    id: `m-${eventId}`,
    sourceMessageId: `m-${eventId}`,
    eventId,
    eventType: "order.placed",
    subscriber,
    kind: "undelivered",
    reason: "subscriber_failed",
    detail: "Error: no mailbox for hanako",
    receiveCount: 1,
    at: world.clock(),
    message: { body: "{}", messageAttributes: {} },
  };
  return storeFailures([failure], () => 60_000, world.owner);
};

test("a subscriber whose types lack the event skips it, unless there is evidence that it got it", async () => {
  await subscribe("Refunds", ["refund"]);
  await world.process(buildOrder("A-1"), buildOrder("A-2"), buildOrder("A-3"));
  const subscriber = "Refunds";
  expect(await delivery("A-1", subscriber)).toEqual({
    subscriber,
    state: "not_seen",
    reason: "not_in_types",
  });

  await world.rows.put("RefundsInbox", { event_id: "refunds/A-2", done_at: 0, attempts: 3 });
  expect(await delivery("A-2", subscriber)).toEqual({
    subscriber,
    state: "handled",
    used_step: "unknown",
    at: "1970-01-01T00:00:00.000Z",
    attempts: 3,
  });

  await world.rows.put("RefundsInbox", { event_id: "refunds/A-3", claimed_until: 0, attempts: 0 });
  expect((await delivery("A-3", subscriber)).state).toBe("not_seen");
  await world.rows.put("RefundsInbox", { event_id: "refunds/A-3", claimed_until: 0, attempts: 5 });
  expect(await delivery("A-3", subscriber)).toEqual({ subscriber, state: "failed", attempts: 5 });
  await storeUndelivered("A-3", subscriber);
  // A viewer gets no error.
  expect(await delivery("A-3", subscriber)).toEqual({
    subscriber,
    state: "undelivered",
    at: expect.any(String),
    attempts: 5,
    message_id: "m-A-3",
  });

  await world.rows.expire("A-1");
  expect((await delivery("A-1", subscriber)).reason).toBe("not_in_types");
});

test("a missing handler counts only if the subscriber has reported since the event", async () => {
  const id = await subscribe("Mail");
  await world.process(buildOrder("B-1"));
  const reasonWith = async (handlers: string[] | null, handlers_at: number) => {
    await world.rows.put("Ops", { kind: "subscriber progress", id, handlers, handlers_at });
    return (await delivery("B-1", "Mail")).reason;
  };
  const now = world.clock();
  expect(await reasonWith(["refund"], now)).toBe("no_handler");
  expect(await reasonWith(["refund"], now - 60_000)).toBeUndefined();
  expect(await reasonWith(["order.placed"], now)).toBeUndefined();
  expect(await reasonWith(null, now)).toBeUndefined();
});

test("a subscriber that was added after the event was sent says so, until it is published again", async () => {
  world.time.ahead = -60_000;
  await world.process(buildOrder("C-1"));
  world.time.ahead = 0;
  await subscribe("Late", ["order.placed"]);
  expect(await delivery("C-1", "Late")).toMatchObject({ state: "not_seen", reason: "added_later" });
  const body = { reason: "for Late", force: true };
  expect((await world.ask("POST /events/C-1/republish", { body })).status).toBe(200);
  expect(await delivery("C-1", "Late")).toEqual({ subscriber: "Late", state: "not_seen" });
});

test("with a role that may not read filters, the answer says so", async () => {
  const answer = createErrorResponse("sns", {
    status: 403,
    code: "AuthorizationError",
    message: "No",
  });
  onTestFinished(
    world.gateway.onCall(({ operation, phase }) =>
      phase === "request" && operation === "GetSubscriptionAttributes"
        ? { kind: "answer", answer }
        : pass,
    ),
  );
  await subscribe("Unread", ["refund"]);
  await world.process(buildOrder("D-1"));
  expect((await delivery("D-1", "Unread")).reason).toBe("types_unknown");
});

test("a subscriber that is no longer subscribed keeps its undelivered notification", async () => {
  await world.process(buildOrder("A-1"));
  await storeUndelivered("A-1", "Removed");
  expect(await delivery("A-1", "Removed")).toMatchObject({ state: "undelivered" });
});
