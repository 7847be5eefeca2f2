import { GiveUp } from "@todoke/core/base/errors";
import { expect, expectTypeOf, test, vi } from "vitest";
import * as z from "zod";
import {
  defineEvent,
  type EventOptions,
  type LoadContext,
  type NotificationHandlers,
} from "../index.ts";
import {
  createSubscriber,
  type HandlerContext,
  type NotificationHandler,
  RetryAfter,
  type SubscriberContext,
  type SubscriberOptions,
} from "../subscriber.ts";
import { trySubscriber } from "./try-subscriber.ts";

const bought = defineEvent({
  type: "label.bought",
  schema: z.object({ label: z.string() }),
  eventId: ({ label }) => label,
  notify: (body) => ({ body }),
});
const notification = { eventId: "O-1", eventType: "label.bought", body: { label: "L-1" } };
const tables = { Labels: { fields: { id: "string" }, primaryIndex: { hashKey: "id" } } } as const;
const put = (Item: Record<string, unknown>) => ({ Put: { TableName: "Labels", Item } });

test("returns rows, sent events and the error of each failed delivery", async () => {
  const buy = vi.fn(async () => "L-2");
  const handler = createSubscriber<[typeof bought]>({
    name: "shipping",
    inbox: "ShippingInbox",
    on: {
      "label.bought": async ({ body }, { remember, send, once }) => {
        await send(bought, { label: await remember(buy) });
        await once([put({ id: body.event_id, label: body.label })]);
      },
    },
  });
  const options = { tables, rows: [put({ id: "old" })], deliveries: 4, sendFailures: 2 };
  expect(await trySubscriber(handler, notification, options)).toEqual({
    outcome: "skipped",
    errors: Array(2).fill(expect.stringMatching(/^SendFailed: 1 of 1 events were not sent: L-2/)),
    rows: [{ id: "O-1", label: "L-1" }, { id: "old" }],
    sent: [{ eventId: "L-2", eventType: "label.bought", payload: { label: "L-2" } }],
    warnings: [],
  });
  expect(buy).toHaveBeenCalledTimes(1);
});

test("a sent event has its delay", async () => {
  const handler = createSubscriber({
    name: "reminder",
    inbox: "ReminderInbox",
    on: (_, { send }) => send(bought, { label: "L-2" }, { delaySeconds: 60 }),
  });
  const { sent } = await trySubscriber(handler, notification);
  expect(sent).toMatchObject([{ eventId: "L-2", delaySeconds: 60 }]);
});

test("RetryAfter fails a delivery without a pause, and each retry raises attempt", async () => {
  const handler = createSubscriber<[typeof bought]>({
    name: "mail",
    inbox: "MailInbox",
    on: {
      "label.bought": async (_, { attempt }) => {
        if (attempt < 3) throw new RetryAfter(attempt * 100);
      },
    },
  });
  expect(await trySubscriber(handler, notification, { deliveries: 3 })).toMatchObject({
    outcome: "done",
    errors: [expect.stringMatching(/^RetryAfter: .* 100 s/), expect.stringMatching(/ 200 s/)],
  });
});

test("a context that an app's test builds needs no attempt", () => {
  type Second<Given> = Given extends (first: never, context: infer Context) => unknown
    ? Context
    : never;
  type Handler = Omit<HandlerContext, "attempt">;
  expectTypeOf<Handler>().toExtend<Second<SubscriberOptions<[]>["on"]>>();
  expectTypeOf<Handler>().toExtend<Second<Parameters<typeof createSubscriber<[]>>[0]["on"]>>();
  expectTypeOf<Omit<LoadContext, "attempt">>().toExtend<
    Second<EventOptions<z.ZodString>["load"]>
  >();
});

test("says that a handler has given up", async () => {
  const on = () => Promise.reject(new GiveUp("400"));
  expect(await trySubscriber({ name: "mail", on }, notification)).toMatchObject({
    outcome: "failed",
    givenUp: true,
    errors: [expect.stringMatching(/^GiveUp: 400/)],
  });
});

test.each([
  ["a failed condition", "attribute_exists(id)", "done"],
  ["a reserved word", "attribute_not_exists(count)", "failed"],
])("a handler that catches %s is as on AWS", async (_, ConditionExpression, outcome) => {
  const write = { Put: { ...put({ id: "a" }).Put, ConditionExpression } };
  const on: NotificationHandler = (_, { once }) => once([write]).catch(() => {});
  const trial = await trySubscriber({ name: "labels", on }, notification, { tables });
  expect(trial).toMatchObject({ outcome, rows: [] });
});

test("takes the options of a subscriber", async () => {
  const result = await trySubscriber(
    { name: "mail", on: ({ body }) => Promise.reject(new Error(`no stamp for ${body}`)) },
    { ...notification, body: "a text" },
  );
  expect(result).toMatchObject({
    outcome: "failed",
    errors: [expect.stringMatching(/no stamp for …/)],
  });
});

test("every attempt gets the same idempotencyUuid, and a header can hold it", async () => {
  const sent: (string | null)[] = [];
  const handler = createSubscriber({
    name: "mail",
    inbox: "MailInbox",
    on: async (_, { idempotencyUuid }) => {
      sent.push(new Headers({ key: idempotencyUuid }).get("key"));
      throw new Error("no answer");
    },
  });
  await trySubscriber(handler, { ...notification, eventId: "𠮷田-7" }, { deliveries: 2 });
  expect(sent).toEqual(Array(2).fill("4736b459-5ab9-52c3-8a3f-fbb5142a0be5"));
});

test("refuses a test that would run nothing", async () => {
  const options = { name: "mail", on: {} };
  await expect(trySubscriber(options, notification)).rejects.toThrow(
    /no handler for "label.bought"/,
  );
  await expect(trySubscriber(options, notification, { deliveries: 0 })).rejects.toThrow(RangeError);
  const wrapped = async () => ({ batchItemFailures: [] });
  await expect(trySubscriber(wrapped, notification)).rejects.toThrow(/without a wrapper/);
});

test("handlers and contexts that know only once() still compile", async () => {
  const one: NotificationHandler = (_, { once }) => once([]);
  const on: NotificationHandlers<[typeof bought]> = {
    "label.bought": async ({ body }) => body.label,
  };
  createSubscriber({ name: "one", inbox: "Inbox", on: one });
  createSubscriber({ name: "byType", inbox: "Inbox", on });
  await one({ ...notification, subject: undefined }, { idempotencyKey: "", once: async () => {} });
});

test("handlers and contexts without idempotencyUuid still compile", async () => {
  const on: NotificationHandler<unknown, SubscriberContext> = (_, { once }) => once([]);
  createSubscriber({ name: "one", inbox: "Inbox", on });
  const context = { idempotencyKey: "", once: vi.fn(), remember: vi.fn(), send: vi.fn() };
  await on({ ...notification, subject: undefined }, context);
});
