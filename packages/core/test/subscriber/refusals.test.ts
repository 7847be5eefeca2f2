import { defineEvent } from "@todoke/core";
import { GiveUp, NotYet, RetryAfter, WriteRefused } from "@todoke/core/base/errors";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import { sendEvents } from "@todoke/core/sending/send";
import { parseStoredRefusals, toErased } from "@todoke/core/subscriber/stored-refusal";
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
const logEventWarning = vi.fn();
let id = "";
beforeEach(({ task }) => {
  id = task.id;
  acted.mockClear();
  warn.mockClear();
  logEventWarning.mockClear();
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
      logEventWarning,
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

/** @param toError gets the refusal of the charge */
const failing =
  (toError: (refusal: unknown) => unknown, act = decline): Act =>
  (context) =>
    context.once(charge()).catch(async (error) => {
      await act(context);
      throw await toError(error);
    });
const mail = defineEvent({
  type: "mail",
  schema: z.object({ id: z.string() }),
  eventId: (one) => one.id,
});
const sending = (id: string) => () => {
  const queue = { ...world.host, random: Math.random, queueUrl: world.messaging.events.url };
  return sendEvents(toOutgoingEvents(mail, { id }, undefined), () => 10_000, queue);
};
const same = (error: unknown) => error;

test.each([
  ["thrown again", failing(same), 1],
  ["answered with NotYet", waiting(decline), 1],
  ["kept", declining(decline, true), 0],
  ["not acted on", failing(same, async () => {}), 0],
])("only the removal of a stored refusal is logged: %s", async (_, handler, lines) => {
  await deliver(handler);
  const line = [{ code: "refusal_removed" }, { eventId: id, type: "order.placed" }];
  expect(logEventWarning.mock.calls).toEqual(Array(lines).fill(line));
  // That function feeds the alerts, and the `warnings` of trySubscriber.
  expect(warn).not.toHaveBeenCalled();
});

const item = () => world.rows.get("Inbox", { event_id: `charge/${id}` });
const putRefusals = (refusals: object[]) =>
  world.rows.put("Inbox", {
    event_id: `charge/${id}`,
    claimed_until: 0,
    refusals: JSON.stringify(refusals),
  });

test.each(Object.entries(acts))(
  "after %s, throwing the same refusal asks for another try",
  async (_, act) => {
    expect(await deliver(failing(same, act))).not.toHaveProperty("facts");
    await topUp();
    expect(await deliver(failing(same, act))).toEqual({ kind: "done" });
    expect(await yenOf("wallet")).toBe(0);
  },
);

test.each([
  ["thrown again", same],
  ["answered with NotYet", () => new NotYet("No funds")],
])(
  "the refusal of an earlier attempt is removed if it is %s, and the error says so",
  async (_, toError) => {
    await deliver(declining(decline, true));
    await topUp();
    expect(await deliver(failing(toError))).toMatchObject({
      error: expect.stringContaining("This removes the stored refusal"),
      facts: { stored_refusal: "removed" },
    });
    await deliver(failing(toError));
    expect(await yenOf("wallet")).toBe(0);
  },
);

test.each([
  ["an error", () => new Error("Out of stock")],
  ["an error with the refusal as its cause", (cause: unknown) => new Error("503", { cause })],
  ["another WriteRefused", () => new WriteRefused("No funds")],
  ["RetryAfter", () => new RetryAfter(60)],
  ["GiveUp", () => new GiveUp("Out of stock")],
  ["a text", () => "Out of stock"],
])("after %s the refusal stays, and each failure says how to go on", async (_, toError) => {
  const explained = {
    error: expect.stringMatching(/stored refusal in each retry.*throw NotYet/),
    facts: { stored_refusal: "kept" },
  };
  expect(await deliver(failing(toError))).toMatchObject(explained);
  await topUp();
  expect(await deliver(failing(toError))).toMatchObject(explained);
  expect(await yenOf("wallet")).toBe(100);
});

test("a retry row has room for a stored refusal and a stored result, and the log for the whole error", async () => {
  const handler = failing(() => new Error(`${"long ".repeat(200)}end`), acts.remember);
  expect(await deliver(handler)).not.toHaveProperty("facts.stored_result");
  const { error, whole_error, facts } = Object(await deliver(handler));
  expect(facts).toEqual({ stored_refusal: "kept", stored_result: true });
  expect(error.slice(0, 500)).toMatch(/^Error: long.*stored refusal.*stored result.*inbox item/);
  expect(whole_error).toMatch(/long end$/);
});

test("the reason is that of the first attempt, although the row has changed", async () => {
  const errors: unknown[] = [];
  await deliver(declining(decline, true, errors));
  await topUp();
  await deliver(declining(decline, true, errors));
  expect(errors).toMatchObject([{ reason: "row_missing" }, { reason: "row_missing" }]);
});

const create = (pk: string) => [
  {
    Put: {
      TableName: "Wallets",
      Item: { pk: `${id}/${pk}`, yen: -100 },
      ConditionExpression: "attribute_not_exists(pk)",
    },
  },
];

/** Another notification creates the wallet and the debtor just before the fallback. */
const losingRace =
  (pk: string, toError = same, first = charge): Act =>
  (context) =>
    context.once(first()).catch(async () => {
      await decline(context);
      await topUp();
      await world.rows.put("Wallets", { pk: `${id}/debtor` });
      await context.once(create(pk)).catch((error) => Promise.reject(toError(error)));
    });

test.each([
  ["finds the missing row", 0, losingRace("wallet")],
  [
    "finds it, and the error is wrapped",
    0,
    losingRace("wallet", (cause) => new Error("No", { cause })),
  ],
  [
    "finds it, but the handler fails for another cause",
    100,
    losingRace("wallet", () => new Error("503")),
  ],
  ["finds another row", 100, losingRace("debtor")],
  ["finds another row, and NotYet follows", 0, losingRace("debtor", () => new NotYet("Again"))],
])("if the fallback %s, the wallet has %i yen after the retry", async (_, yen, handler) => {
  await deliver(handler);
  await deliver(handler);
  expect(await yenOf("wallet")).toBe(yen);
});

test("a fallback that finds a row which was not missing removes nothing", async () => {
  await world.rows.put("Wallets", { pk: `${id}/wallet` });
  const handler = losingRace("wallet", same, () => add("wallet", -100, "attribute_exists(yen)"));
  await deliver(handler);
  expect(await deliver(handler)).toMatchObject({
    thrown: { error: { reason: "business_conflict" } },
  });
  expect(await yenOf("wallet")).toBe(100);
});

const MISSING = "The row of Wallets that this event would change does not exist";

test.each([
  ["one condition", 0, charge],
  ["two conditions", 100, () => [...charge(), ...add("debtor", 1, "attribute_exists(pk)")]],
])(
  "after a race that was lost in version 0.6, a call with %s leaves %i yen",
  async (_, yen, first) => {
    await putRefusals([{ call: 1, message: MISSING }]);
    await deliver(losingRace("wallet", same, first));
    await deliver(losingRace("wallet", same, first));
    expect(await yenOf("wallet")).toBe(yen);
  },
);

test.each([
  ["row_missing", MISSING],
  [
    "business_conflict",
    "The row of Wallets that this event would change does not match its where() or ConditionExpression",
  ],
  ["business_conflict", 'Postgres 23505: duplicate key value violates unique constraint "a"'],
  [
    "row_missing",
    'Postgres 23503: insert or update on table "a" violates foreign key constraint "b"',
  ],
  ["write_refused", "Postgres P0001: Over the limit"],
  ["row_missing", "Error: no result"],
  ["row_missing", "PrismaClientKnownRequestError: No record was found", "P2025"],
  [undefined, `WriteRefused: ${MISSING}`],
])("a refusal of version 0.6 has the reason %s: %s", async (reason, message, code = undefined) => {
  await putRefusals([{ call: 1, message, cause: { code } }]);
  const errors: WriteRefused[] = [];
  await deliver(declining(decline, true, errors));
  expect(errors.map((error) => error.reason)).toEqual([reason]);
});

test("after an erasure, no handler can finish or charge", async () => {
  await deliver(declining(decline, true));
  await putRefusals(parseStoredRefusals(String((await item())?.refusals)).map(toErased));
  await topUp();
  acted.mockClear();
  const nothing = async () => {};
  const ignoring: Act = ({ once }) => once(charge()).catch(nothing);
  for (const handler of [
    waiting(nothing),
    failing(same, nothing),
    ignoring,
    declining(nothing, false),
    declining(decline, false),
  ]) {
    expect(await deliver(handler)).toMatchObject({
      why: "handler_failed",
      error: expect.stringContaining("Finish the work by hand"),
      facts: { stored_refusal: "erased" },
    });
  }
  expect([await yenOf("wallet"), await yenOf("declines"), acted.mock.calls]).toEqual([
    100,
    undefined,
    [],
  ]);
});

test("a refused fallback keeps a decline that only an earlier attempt has sent", async () => {
  await deliver(losingRace("debtor"));
  const withoutSend: Act = ({ once }) => once(charge()).catch(() => once(create("debtor")));
  await deliver(withoutSend);
  await deliver(withoutSend);
  expect(await yenOf("wallet")).toBe(100);
});

test("a refusal from the params() of a write is stored too", async () => {
  const params = () => {
    throw new WriteRefused("No funds");
  };
  await deliver(losingRace("debtor", same, () => [{ params }] as never));
  expect(await deliver(declining(decline, false))).toEqual({ kind: "done" });
  expect(await yenOf("wallet")).toBe(100);
});

/** A fallback for which Postgres gives this answer. The reference model has a real server. */
const inPostgres =
  (outcome: object, sqlEnd?: string): Act =>
  ({ once }) => {
    const commitSql = async ([[slot]]: [[object]]) => Object.assign(slot, { outcome, sqlEnd });
    const createSqlRecorder = () => ({ commitSql });
    const write = {
      params: () => ({}),
      database: {},
      createSqlRecorder,
      wrap: (): object => write,
    };
    return once([write]);
  };
const answerLost = inPostgres({ kind: "given-back", why: "unavailable" }, "unknown");
const unreachable = inPostgres({ kind: "given-back", why: "unavailable" });
const soldOut = inPostgres({
  kind: "refused",
  reason: "write_refused",
  detail: "No",
  isRule: true,
});

test("no error removes a refusal whose fallback may have committed", async () => {
  await deliver(waiting(answerLost));
  await topUp();
  for (const handler of [
    waiting(unreachable),
    waiting(async () => {}),
    waiting(decline),
    failing(same),
  ])
    expect(await deliver(handler)).toMatchObject({
      facts: { stored_refusal: "kept_for_fallback" },
    });
  // It has not committed, but the handler has declined meanwhile.
  expect(await deliver(waiting(soldOut))).toMatchObject({ facts: { stored_refusal: "kept" } });
  expect(await yenOf("wallet")).toBe(100);
  await deliver(waiting(decline));
  await deliver(waiting(decline));
  expect(await yenOf("wallet")).toBe(0);
});

test("a decline after a fallback that could not reach Postgres is never charged", async () => {
  await deliver(waiting((context) => unreachable(context).catch(sending("declined"))));
  await topUp();
  expect(await deliver(declining(decline, false))).toEqual({ kind: "done" });
  expect(await yenOf("wallet")).toBe(100);
});

test("a refused fallback in Postgres is no wait, so a changed id is undelivered", async () => {
  const handler =
    (mailId: string): Act =>
    async (context) => {
      await sending(mailId)();
      await waiting(soldOut)(context);
    };
  await deliver(handler("first"));
  await topUp();
  expect(await deliver(handler("second"))).toMatchObject({
    kind: "given-up",
    error: expect.stringContaining("mail with another id"),
  });
  expect(await yenOf("wallet")).toBe(100);
});

test("a second stored refusal joins the first", async () => {
  const twice: Act = (context) =>
    failing(
      () => new Error("503"),
      async () => {
        await decline(context);
        await context.once(add("other", 1, "attribute_exists(pk)")).catch(() => decline(context));
      },
    )(context);
  await deliver(declining(decline, true));
  await deliver(twice);
  await topUp();
  await world.rows.put("Wallets", { pk: `${id}/other`, yen: 0 });
  await deliver(twice);
  expect([await yenOf("wallet"), await yenOf("other")]).toEqual([100, 0]);
});

test.each([
  ["NotYet", () => new NotYet("No funds")],
  ["the same refusal", same],
])("%s after a refused fallback tries the first rows again too", async (_, toError) => {
  const twoWallets: Act = (context) =>
    context.once(charge()).catch(() =>
      context.once(add("other", -100, "attribute_exists(pk)")).catch(async (error) => {
        await decline(context);
        throw toError(error);
      }),
    );
  await deliver(twoWallets);
  await topUp();
  expect(await deliver(twoWallets)).toEqual({ kind: "done" });
  expect(await yenOf("wallet")).toBe(0);
});

test.each([
  ["NotYet", "done", () => new NotYet("Later")],
  ["RetryAfter", "done", () => new RetryAfter(0)],
  ["a removed refusal", "done", same],
  ["another error", "given-up", () => new Error("503")],
])("a changed id after %s is %s", async (_, kind, toError) => {
  // A wait before anything was sent explains no other id.
  await deliver(closed);
  await deliver(failing(toError, sending("waiting")));
  await deliver(declining(sending("waiting"), true));
  expect(await deliver(declining(sending("cancelled"), false))).toMatchObject({ kind });
  expect(await item()).toHaveProperty("sent_count", kind === "done" ? 2 : 1);
  expect(await item()).not.toHaveProperty("waited");
});

const closed = () => Promise.reject(new NotYet("The mail service is closed"));
const waitsForSomethingElse: Record<string, Act> = {
  "before once": closed,
  "inside remember": declining(({ remember }) => remember(closed), false),
  "after remember has failed": waiting(({ remember }) =>
    remember(() => Promise.reject(new Error("503"))).catch(() => {}),
  ),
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
          command.input.UpdateExpression?.startsWith("SET refusals = :text")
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
