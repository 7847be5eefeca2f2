import { defineEvent } from "@todoke/core";
import { NotYet, WriteRefused } from "@todoke/core/base/errors";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import { sendEvents } from "@todoke/core/sending/send";
import { handleNotification, type SubscriberContext } from "@todoke/core/subscriber/subscriber";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { beforeEach, expect, test, vi } from "vitest";
import * as z from "zod";

const Wallets = { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } } as const;
const world = useWorld(() => startWorld({ tables: { Inbox: subscriberInbox, Wallets } }));
const declined = defineEvent({ type: "declined", schema: z.object({}), eventId: () => "no" });
const acted = vi.fn(async () => {});
const warn = vi.fn();
let id = "";
beforeEach(({ task }) => {
  id = task.id;
  acted.mockClear();
  warn.mockClear();
});

const add = (pk: string, yen: number, ConditionExpression?: string) => [
  {
    Update: {
      TableName: "Wallets",
      Key: { pk: `${id}/${pk}` },
      UpdateExpression: "ADD yen :yen",
      ConditionExpression,
      ExpressionAttributeValues: { ":yen": yen },
    },
  },
];
const charge = () => add("wallet", -100, "attribute_exists(pk)");
const topUp = () => world.rows.put("Wallets", { pk: `${id}/wallet`, yen: 100 });
const yenOf = async (pk: string) => (await world.rows.get("Wallets", { pk: `${id}/${pk}` }))?.yen;

type Act = (context: SubscriberContext) => Promise<unknown>;

function deliver(handler: Act, dynamodb = world.host.dynamodb) {
  const inbox = { ...world.host, dynamodb, tableName: "Inbox", random: Math.random };
  return handleNotification(
    { eventId: id, eventType: "order.placed", subject: undefined, body: {} },
    (_, context) => handler(context),
    () => 10_000,
    {
      ...inbox,
      name: "charge",
      recorder: withSql(createRecorder(inbox), { ...inbox, component: "test" }),
      sendEvents: acted,
      warn,
    },
  );
}

/** @param errors gets each error of the charge */
const declining =
  (act: Act, isMailDown: boolean, errors: unknown[] = []): Act =>
  (context) =>
    context.once(charge()).catch(async (error) => {
      errors.push(error);
      await act(context);
      if (isMailDown) throw new Error("503");
      await context.once(add("declines", 1));
    });

const acts: Record<string, Act> = {
  send: ({ send }) => send(declined, {}),
  remember: ({ remember }) => remember(acted),
  "the send of todoke/send": async () => {
    const queue = { ...world.host, random: Math.random, queueUrl: world.messaging.events.url };
    await sendEvents(toOutgoingEvents(declined, {}, undefined), () => 10_000, queue);
    await acted();
  },
};

test.each(Object.entries(acts))(
  "after %s, the retry gets the refusal again, and only from that call",
  async (_, act) => {
    const errors: unknown[] = [];
    expect(await deliver(declining(act, true, errors))).toMatchObject({ why: "handler_failed" });
    await topUp();
    expect(await deliver(declining(act, false, errors))).toEqual({ kind: "done" });
    expect([await yenOf("wallet"), await yenOf("declines")]).toEqual([100, 1]);
    expect(errors[1]).toBeInstanceOf(WriteRefused);
    expect(errors[1]).toEqual(errors[0]);
    expect(await world.rows.get("Inbox", { event_id: `charge/${id}` })).not.toHaveProperty(
      "refusals",
    );
  },
);

test("a refusal that the handler has not acted on is tried again", async () => {
  const sendsFirst =
    (isMailDown: boolean): Act =>
    async (context) => {
      await context.send(declined, {});
      await declining(async () => {}, isMailDown)(context);
    };
  await deliver(sendsFirst(true));
  await topUp();
  expect(await deliver(sendsFirst(false))).toEqual({ kind: "done" });
  expect([await yenOf("wallet"), await yenOf("declines")]).toEqual([0, undefined]);
});

const waiting =
  (act: Act): Act =>
  (context) =>
    context.once(charge()).catch(async () => {
      await act(context);
      throw new NotYet("No funds");
    });

test.each(Object.entries(acts))("after %s, NotYet asks for another try", async (_, act) => {
  expect(await deliver(waiting(act))).toMatchObject({ why: "not_yet" });
  await topUp();
  expect(await deliver(waiting(act))).toEqual({ kind: "done" });
  expect(await yenOf("wallet")).toBe(0);
});

const decline: Act = ({ send }) => send(declined, {});

test("a stored refusal that is thrown on says how to try again, and that works", async () => {
  const throwing: Act = (context) =>
    context.once(charge()).catch(async (error) => {
      await decline(context);
      throw error;
    });
  await deliver(throwing);
  await topUp();
  const { error } = Object(await deliver(throwing));
  expect(error.slice(0, 500)).toMatch(/This refusal stays.*throw NotYet to try the rows again/);
  expect(await deliver(waiting(decline))).toMatchObject({ why: "not_yet" });
  expect(await deliver(waiting(decline))).toEqual({ kind: "done" });
  expect(await yenOf("wallet")).toBe(0);
});

test("NotYet after a refused fallback tries the first rows again too", async () => {
  const twoWallets: Act = (context) =>
    context.once(charge()).catch(() =>
      context.once(add("other", -100, "attribute_exists(pk)")).catch(async () => {
        await decline(context);
        throw new NotYet("No funds");
      }),
    );
  await deliver(twoWallets);
  await topUp();
  expect(await deliver(twoWallets)).toEqual({ kind: "done" });
  expect(await yenOf("wallet")).toBe(0);
});

test("another follow-up after such a wait is no changed id", async () => {
  const mail = defineEvent({
    type: "mail",
    schema: z.object({ id: z.string() }),
    eventId: (one) => one.id,
  });
  const queue = { ...world.host, random: Math.random, queueUrl: world.messaging.events.url };
  const sending = (id: string) => () =>
    sendEvents(toOutgoingEvents(mail, { id }, undefined), () => 10_000, queue);
  await deliver(waiting(sending("waiting")));
  expect(await deliver(declining(sending("cancelled"), false))).toEqual({ kind: "done" });
  expect(warn).not.toHaveBeenCalled();
});

const closed = () => Promise.reject(new NotYet("The mail service is closed"));
const waitsForSomethingElse: Record<string, Act> = {
  "before once": closed,
  "inside remember": declining(({ remember }) => remember(closed), false),
  "after remember has failed": waiting(({ remember }) =>
    remember(() => Promise.reject(new Error("503"))).catch(() => {}),
  ),
  "after a second once was refused": waiting(async (context) => {
    await decline(context);
    await context.once(add("missing", 1, "attribute_exists(pk)")).catch(() => {});
  }),
  "in a second once": waiting(async (context) => {
    await decline(context);
    const params = () => {
      throw new NotYet("No customer");
    };
    await context.once([{ params }]);
  }),
};

test.each(Object.entries(waitsForSomethingElse))(
  "a NotYet %s keeps the refusal",
  async (_, wait) => {
    await deliver(declining(decline, true));
    await topUp();
    expect(await deliver(wait)).toMatchObject({ why: "not_yet" });
    expect(await deliver(declining(decline, false))).toEqual({ kind: "done" });
    expect([await yenOf("wallet"), await yenOf("declines")]).toEqual([100, 1]);
  },
);

test.each(["send", "remember"])(
  "%s does nothing if the refusal cannot be stored, and the notification is retried",
  async (name) => {
    const { dynamodb } = world.host;
    const refusing = Object.create(dynamodb, {
      send: {
        value: (command: { input: { UpdateExpression?: string } }, options: object) =>
          command.input.UpdateExpression === "SET refusals = :text"
            ? Promise.reject(new Error("Down"))
            : dynamodb.send(command as never, options),
      },
    });
    const ignoring: Act = async (context) => acts[name]?.(context).catch(() => {});
    expect(await deliver(declining(ignoring, false), refusing)).toMatchObject({
      why: "unavailable",
      error: expect.stringContaining("The refusal of once() was not stored"),
    });
    expect(acted).not.toHaveBeenCalled();
  },
);
