// Only the handler's return finishes a notification, so `once` can stand anywhere in it.
import { setTimeout as wait } from "node:timers/promises";
import { defineEvent, NotYet } from "@todoke/core";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import { sendEvents } from "@todoke/core/sending/send";
import { type HandlerContext, handleNotification } from "@todoke/core/subscriber/subscriber";
import { noteUnstarted } from "@todoke/core/subscriber/unstarted";
import type { Call } from "@todoke/local/faults/wire";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { beforeEach, describe, expect, test, vi } from "vitest";
import * as z from "zod";

const world = useWorld(() =>
  startWorld({ tables: { Inbox: subscriberInbox, Rows: subscriberInbox } }),
);
const time = { now: 1_779_235_200_000 };
const warn = vi.fn();
let eventId = "";
/** The ids of the events that SQS has accepted. */
let sent: string[] = [];
beforeEach(({ task }) => {
  eventId = task.id;
  sent = [];
  warn.mockClear();
});

type Handler = (context: HandlerContext) => Promise<unknown>;

/** Sends as `todoke/send` does. */
function sendToQueue(events: Parameters<typeof sendEvents>[0]) {
  const { sqs } = world.host;
  const send = async (
    command: { input: { Entries: { MessageBody: string }[] } },
    options: object,
  ) => {
    const response = await sqs.send(command as never, options);
    sent.push(...command.input.Entries.map(({ MessageBody }) => JSON.parse(MessageBody).data));
    return response;
  };
  return sendEvents(events, () => 10_000, {
    ...world.host,
    sqs: Object.create(sqs, { send: { value: send } }),
    random: Math.random,
    queueUrl: world.messaging.events.url,
  });
}

function createSubscriber(stage = "shop/production") {
  const inbox = { ...world.host, tableName: "Inbox", random: Math.random, clock: () => time.now };
  const recorder = withSql(createRecorder(inbox), { ...inbox, component: "test" });
  return {
    ...inbox,
    name: "points",
    recorder,
    sendEvents: sendToQueue,
    warn,
    getStage: () => stage,
  };
}

const deliver = (handler: Handler, stage?: string) =>
  handleNotification(
    { eventId, eventType: "order.paid", subject: undefined, body: {} },
    (_, context) => handler(context),
    () => 10_000,
    createSubscriber(stage),
  );

/** The process dies when this function has ended, and its claim then expires. */
async function crashAfter(handler: Handler) {
  const { promise, resolve, reject } = Promise.withResolvers();
  void deliver((context) =>
    handler(context)
      .then(resolve, reject)
      .then(() => new Promise(() => {})),
  );
  await promise;
  expect(await deliver(async () => {})).toMatchObject({ why: "claimed" });
  time.now += 10_001;
}

const keyOf = (id: string) => ({ event_id: `${eventId}/${id}` });
const add = (id: string, ConditionExpression?: string) => [
  {
    Update: {
      TableName: "Rows",
      Key: keyOf(id),
      UpdateExpression: "ADD yen :ten",
      ConditionExpression,
      ExpressionAttributeValues: { ":ten": 10 },
    },
  },
];
const IF_EXISTS = "attribute_exists(event_id)";
const yenOf = (...ids: string[]) =>
  Promise.all(ids.map(async (id) => (await world.rows.get("Rows", keyOf(id)))?.yen));
const item = () => world.rows.get("Inbox", { event_id: `points/${eventId}` });

const fail = () => Promise.reject(new Error("503"));
const ignore = () => {};
const thenFail =
  (handler: Handler): Handler =>
  (context) =>
    handler(context).then(fail);
const charge: Handler = async ({ once }) => once(add("a"));
const coupon = defineEvent({ type: "coupon", schema: z.string(), eventId: (id) => id });
const importedSend = (id: string) => sendToQueue(toOutgoingEvents(coupon, id, undefined));

const DONE = { kind: "done" };
const undelivered = (text: string) => ({ kind: "given-up", error: expect.stringContaining(text) });

test("a failure after once() is retried, the rows are written once, and the receipt is small", async () => {
  expect(await deliver(thenFail(charge))).toMatchObject({ kind: "given-back", rows: "committed" });
  await crashAfter(charge);
  const outcome = await deliver(async ({ once, send, remember }) => {
    await once(add("a"));
    await send(coupon, await remember(() => "C-1"));
  });
  expect([outcome, await yenOf("a"), sent]).toEqual([DONE, [10], ["C-1"]]);
  expect(await deliver(charge)).toEqual({ kind: "skipped" });
  expect(
    Object.keys((await item()) ?? {})
      .sort()
      .join(" "),
  ).toBe("attempts done_at event_id event_type sent sent_count stage_uuid used_step");
});

test.each<[string, number, Handler]>([
  ["returns once()", 2, ({ once }) => once(add("a"))],
  ["awaits once()", 3, charge],
  ["has a fallback", 4, ({ once }) => once(add("a", IF_EXISTS)).catch(() => once(add("a")))],
])("a handler that %s makes %i calls", async (_, count, handler) => {
  const calls = new Set<object>();
  const match = (call: Call) => call.phase !== "response" && !calls.add(call);
  world.faults.add({ match, fault: { kind: "drop-response" } });
  expect([await deliver(handler), calls.size]).toEqual([DONE, count]);
});

test("after a lost response, the item does not get claimed_until back, and the retry skips the rows", async () => {
  world.faults.add({ operation: "TransactWriteItems", fault: { kind: "drop-response" } });
  expect(await deliver(charge)).toMatchObject({ why: "unavailable" });
  world.faults.clear();
  expect(await item()).toMatchObject({ once_committed: true, held_until: 0 });
  expect(await item()).not.toHaveProperty("claimed_until");
  expect([await deliver(charge), await yenOf("a")]).toEqual([DONE, [10]]);
});

test("a committed fallback keeps its refusal, also after NotYet", async () => {
  const paths: string[] = [];
  const upsert: Handler = ({ once }) =>
    once(add("a", IF_EXISTS)).then(
      () => paths.push("updated"),
      () => once(add("a")).then(() => paths.push("created")),
    );
  await crashAfter(upsert);
  const waits: Handler = ({ once }) =>
    once(add("a", IF_EXISTS)).catch(() => Promise.reject(new NotYet("No row")));
  expect(await deliver(waits)).toMatchObject({ why: "not_yet" });
  expect(await deliver(upsert)).toEqual(DONE);
  expect([paths, await yenOf("a")]).toEqual([["created", "created"], [10]]);
});

test.each(["SET yen = yen + :ten", "SET wallet.yen = :ten"])(
  "%s is retried until another event has written the row",
  async (UpdateExpression) => {
    const update: Handler = ({ once }) =>
      once(add("a").map(({ Update }) => ({ Update: { ...Update, UpdateExpression } })));
    expect(await deliver(update)).toMatchObject({ kind: "given-back" });
    await world.rows.put("Rows", { ...keyOf("a"), yen: 0, wallet: {} });
    expect(await deliver(update)).toEqual(DONE);
  },
);

describe("a second once()", () => {
  test.each<[string, Handler]>([
    ["in turn", ({ once }) => once(add("a")).then(() => once(add("b")))],
    ["in Promise.all", ({ once }) => Promise.all([once(add("a")), once(add("b"))])],
    [
      "whose error is caught",
      ({ once }) => once(add("a")).then(() => once(add("b")).catch(ignore)),
    ],
    [
      "after one that is returned",
      ({ once }) => [once(add("a")), once(add("b"))][0] as Promise<void>,
    ],
  ])("%s is undelivered, and stays so after the fix", async (_, handler) => {
    const refused = undelivered("The first call's rows are committed");
    expect(await deliver(handler)).toMatchObject(refused);
    const fixed = vi.fn<Handler>(({ once }) => once([...add("a"), ...add("b")]));
    expect(await deliver(fixed)).toMatchObject(refused);
    expect([fixed.mock.calls, await yenOf("a", "b")]).toEqual([[], [10, undefined]]);
  });

  test("is retried if the claim cannot store the mistake", async () => {
    const match = ({ body }: Call) => body.includes("SET once_repeated");
    world.faults.add({ match, fault: { kind: "refuse" } });
    expect(await deliver(({ once }) => once(add("a")).then(() => once(add("b"))))).toMatchObject({
      why: "unavailable",
    });
  });
});

describe("a retry after the commit", () => {
  test.each<[string, string, Handler]>([
    ["returns", "returned without that call", async () => {}],
    ["sends a decline", "returned without that call", ({ send }) => send(coupon, "declined")],
    ["sends it with todoke/send", "returned without that call", () => importedSend("declined")],
    [
      "makes a new remember() first",
      "a new remember()",
      ({ remember, once }) =>
        remember(() => sent.push("mail"))
          .catch(ignore)
          .then(() => once(add("a"))),
    ],
  ])("that %s is undelivered, and can be sent again", async (_, text, handler) => {
    await crashAfter(charge);
    expect(await deliver(handler)).toMatchObject(undelivered(text));
    expect(sent).toEqual([]);
    expect([await deliver(charge), await yenOf("a")]).toEqual([DONE, [10]]);
  });

  test.each([
    ["an error", fail],
    ["NotYet", () => Promise.reject(new NotYet("Later"))],
  ])("and %s does not decline on its way to another once()", async (_, end) => {
    const declined = defineEvent({ type: "declined", schema: z.string(), eventId: (id) => id });
    const handler: Handler = async ({ once, send }) => {
      const isOverLimit = (await yenOf("a"))[0] !== undefined;
      await send(isOverLimit ? declined : coupon, isOverLimit ? "declined" : "paid");
      await once(add(isOverLimit ? "declines" : "a"));
      await send(declined, "statement");
    };
    await deliver((context) => handler(context).then(end));
    expect(await deliver(handler)).toMatchObject(undelivered("a new declined"));
    expect(sent).toEqual(["paid", "statement"]);
  });

  test("sends its held events in order when it reaches once()", async () => {
    await crashAfter(charge);
    const outcome = await deliver(async ({ once, send }) => {
      await send(coupon, "1");
      await importedSend("2");
      sent.push("once");
      await once(add("a"));
      await send(coupon, "3");
    });
    expect([outcome, sent]).toEqual([DONE, ["once", "1", "2", "3"]]);
  });

  test("is retried if a held event is not sent, even if the handler catches the error", async () => {
    await crashAfter(charge);
    world.faults.add({ operation: "SendMessageBatch", fault: { kind: "refuse" } });
    const outcome = await deliver(async ({ once }) => {
      await importedSend("1");
      await once(add("a")).catch(ignore);
    });
    expect(outcome).toMatchObject({ why: "unavailable" });
  });

  test("takes the same path if its deciding read is in remember()", async () => {
    const handler: Handler = async ({ once, remember }) => {
      if (await remember(async () => (await yenOf("a"))[0] !== undefined)) return;
      await once(add("a"));
      sent.push("mail");
    };
    await deliver(thenFail(handler));
    expect([await deliver(handler), sent]).toEqual([DONE, ["mail", "mail"]]);
  });

  test("may make a new remember() beside once()", async () => {
    await crashAfter(charge);
    const outcome = await deliver(({ once, remember }) =>
      Promise.all([remember(() => sent.push("mail")), once(add("a"))]),
    );
    expect([outcome, sent]).toEqual([DONE, ["mail"]]);
  });
});

describe("a retry that reaches another once()", () => {
  const defineType = (type: string) =>
    defineEvent({ type, schema: z.string(), eventId: (id) => id });
  const [paid, declined] = [defineType("paid"), defineType("declined")];
  const isCharged = async () => (await yenOf("a"))[0] !== undefined;
  const decline = [{ Delete: { TableName: "Rows", Key: { event_id: "reservation" } } }];

  /** The first email fails. */
  function createMail() {
    let calls = 0;
    return async (text = "mail") => {
      await wait(1);
      if (calls++ === 0) await fail();
      sent.push(text);
    };
  }
  type Mail = ReturnType<typeof createMail>;
  type Mailing = (context: HandlerContext, mail: Mail) => Promise<unknown>;
  async function deliverTwice(first: Mailing, second = first) {
    const mail = createMail();
    await deliver((context) => first(context, mail));
    return deliver((context) => second(context, mail));
  }
  async function allowRetry() {
    const kept = Object.entries((await item()) ?? {}).filter(([name]) => name !== "sent_complete");
    await world.rows.put("Inbox", Object.fromEntries(kept));
  }

  const declinesFirst: Handler = async ({ once, send }) => {
    if (!(await isCharged())) return once(add("a"));
    await send(declined, "declined");
    await once(add("declines"));
  };
  const declinesAfter: Handler = async ({ once, send }) => {
    if (!(await isCharged())) return once(add("a"));
    await once(add("declines"));
    await send(declined, "declined");
  };

  test.each<[string, Handler]>([
    ["before it", declinesFirst],
    ["after it", declinesAfter],
    [
      "beside it",
      async ({ once, send }) =>
        (await isCharged())
          ? Promise.all([once(add("declines")), send(declined, "declined")])
          : once(add("a")),
    ],
    [
      "with todoke/send",
      async ({ once }) => {
        if (await isCharged()) await importedSend("declined");
        await once(add("a"));
      },
    ],
  ])("sends no decline %s, and no email", async (_, handler) => {
    const outcome = await deliverTwice((context, mail) => handler(context).then(() => mail()));
    expect(outcome).toMatchObject({ ...undelivered("could contradict"), rows: "committed" });
    expect([sent, await yenOf("a", "declines")]).toEqual([[], [10, undefined]]);
  });

  test("sends no decline before it after a crash", async () => {
    await crashAfter(declinesFirst);
    expect([await deliver(declinesFirst), sent]).toMatchObject([undelivered("a new declined"), []]);
  });

  test("sends no decline after it if only the receipt has failed", async () => {
    const match = ({ body }: Call) => body.includes("SET done_at");
    world.faults.add({ match, fault: { kind: "refuse" } });
    expect(await deliver(declinesAfter)).toMatchObject({ why: "unavailable" });
    world.faults.clear();
    expect([await deliver(declinesAfter), sent]).toMatchObject([undelivered("a new declined"), []]);
  });

  test("sends no decline after it in place of an event that SQS has refused", async () => {
    const handler: Handler = async ({ once, send }) => {
      const isDeclined = await isCharged();
      await once(add("a"));
      await send(isDeclined ? declined : paid, "event");
    };
    world.faults.add({ operation: "SendMessageBatch", fault: { kind: "refuse" } });
    expect(await deliver(handler)).toMatchObject({ why: "unavailable" });
    world.faults.clear();
    const refused = undelivered("a new declined");
    expect([await deliver(handler), await deliver(handler), sent]).toMatchObject([
      refused,
      refused,
      [],
    ]);
  });

  test("does not pass it with another kind of write", async () => {
    const handler: Handler = async ({ once, remember }) => {
      if (!(await isCharged())) return once(add("a"));
      await once(decline);
      await remember(() => sent.push("sorry"));
    };
    await crashAfter(handler);
    expect([await deliver(handler), sent]).toMatchObject([undelivered("other writes"), []]);
    await allowRetry();
    expect(await deliver(thenFail(handler))).toMatchObject({ kind: "given-back" });
    expect([await deliver(handler), sent]).toEqual([DONE, ["sorry"]]);
  });

  test("makes no call of remember() after an event that replaces an earlier one", async () => {
    let isLate = false;
    const handler: Handler = async ({ once, send, remember }) => {
      await once(add("a"));
      await send(isLate ? declined : paid, isLate ? "declined" : "paid");
      if (isLate) await remember(() => sent.push("sorry"));
    };
    await deliver(thenFail(handler));
    isLate = true;
    expect([await deliver(handler), sent]).toMatchObject([undelivered("a new declined"), ["paid"]]);
  });

  test("sends its event when an operator has removed the attribute that the error names", async () => {
    const handler: Mailing = async (context, mail) => {
      await context.send((await isCharged()) ? coupon : paid, "event");
      await declinesAfter(context);
      await mail();
    };
    expect(await deliverTwice(handler)).toMatchObject(undelivered("attribute sent_complete"));
    await allowRetry();
    expect(await deliver((context) => handler(context, async () => {}))).toEqual(DONE);
    expect(sent).toEqual(["event", "event", "declined"]);
  });

  test.each<[string, string[], Mailing]>([
    [
      "has its read in remember()",
      ["paid", "paid", "mail"],
      async ({ once, send, remember }, mail) => {
        const isDeclined = await remember(isCharged);
        await once(isDeclined ? decline : add("a"));
        await send(isDeclined ? declined : paid, isDeclined ? "declined" : "paid");
        await mail();
      },
    ],
    [
      "writes a random key, and sends after the email",
      ["mail", "paid"],
      async ({ once, send }, mail) => {
        await isCharged();
        await once(add(crypto.randomUUID()));
        await mail();
        await send(paid, "paid");
      },
    ],
    [
      "sends after an email in remember()",
      ["mail", "paid"],
      async ({ once, send, remember }, mail) => {
        await isCharged();
        await once(add(crypto.randomUUID()));
        await remember(() => mail());
        await send(paid, "paid");
      },
    ],
    [
      "reports a failed email with one event, and a sent one with another",
      ["failed", "mail", "paid"],
      async ({ once, send }, mail) => {
        await isCharged();
        await once(add(crypto.randomUUID()));
        await mail().catch(() => send(declined, "failed").then(fail));
        await send(paid, "paid");
      },
    ],
    [
      "polls, and sends each state",
      ["state 1", "state 2", "mail"],
      async ({ once, send }, mail) => {
        const state = (await isCharged()) ? "state 2" : "state 1";
        await once(add("a"));
        await send(paid, state);
        await mail().catch(() => Promise.reject(new NotYet("Later")));
      },
    ],
    [
      "sends one type while it waits, and another one afterwards",
      ["waiting", "paid"],
      async ({ once, send }) => {
        const isDone = await isCharged();
        await once(add("a"));
        if (isDone) return send(paid, "paid");
        await send(coupon, "waiting");
        throw new NotYet("Later");
      },
    ],
    [
      "skips a call after once() that has worked although it failed",
      ["paid"],
      async ({ once, send }, mail) => {
        const isKnown = await isCharged();
        await once(add("a"));
        if (!isKnown) await mail();
        await send(paid, "paid");
      },
    ],
    [
      "sends to a list that has grown",
      ["1", "1", "2", "mail"],
      async ({ once, send }, mail) => {
        await send(coupon, (await isCharged()) ? ["1", "2"] : ["1"]);
        await once(add("a"));
        await mail();
      },
    ],
    [
      "builds an invalid write from its own row",
      ["mail"],
      async ({ once }, mail) => {
        await once(
          (await isCharged()) ? [{ Put: { TableName: "Rows", Item: undefined } }] : add("a"),
        );
        await mail();
      },
    ],
  ])("is not assumed for a handler that %s", async (_, expected, handler) => {
    expect([await deliverTwice(handler), sent]).toEqual([DONE, expected]);
  });

  test("is not assumed if a deploy adds events and changes the writes of a handler that reads nothing", async () => {
    const outcome = await deliverTwice(
      ({ once }, mail) => once(add("a")).then(() => mail()),
      async ({ once, send }, mail) => {
        await send(coupon, "before");
        await once(decline);
        await send(paid, "after");
        await mail();
      },
    );
    expect([outcome, sent]).toEqual([DONE, ["before", "after", "mail"]]);
  });

  const readsAndSends =
    (beforeSend: () => unknown): Handler =>
    async ({ once, send }) => {
      await isCharged();
      await once(add(crypto.randomUUID()));
      await beforeSend();
      await send(paid, "paid");
    };

  test.each<[string, () => Promise<unknown>]>([
    ["a crash", () => crashAfter((context) => isCharged().then(() => charge(context)))],
    ["a bug", () => deliver(readsAndSends(fail))],
    [
      "an outage of SQS",
      async () => {
        world.faults.add({ operation: "SendMessageBatch", fault: { kind: "refuse" } });
        await deliver(readsAndSends(ignore));
        world.faults.clear();
      },
    ],
  ])("is not assumed if %s has stopped the send after once()", async (_, interrupt) => {
    await interrupt();
    expect([await deliver(readsAndSends(ignore)), sent]).toEqual([DONE, ["paid"]]);
  });

  test("is not assumed if the handler has caught a failure of todoke/send", async () => {
    world.faults.add({ operation: "SendMessageBatch", fault: { kind: "refuse" } });
    const outcome = await deliverTwice(async ({ once }, mail) => {
      await isCharged();
      await importedSend("seen").catch(() => world.faults.clear());
      await once(add("a"));
      await mail();
    });
    expect([outcome, sent]).toEqual([DONE, ["seen", "mail"]]);
  });
});

describe("a retry's follow-up", () => {
  const sending =
    (...ids: string[]): Handler =>
    async ({ send }) => {
      for (const id of ids) await send(coupon, id);
    };

  test("with another id is not sent, and nothing is committed", async () => {
    await deliver(thenFail(sending("random-1")));
    const refused = undelivered("coupon with another id");
    expect(await deliver(sending("random-2"))).toMatchObject(refused);
    expect(await deliver((it) => sending("random-3")(it).then(() => charge(it)))).toMatchObject(
      refused,
    );
    expect([sent, await yenOf("a")]).toEqual([["random-1"], [undefined]]);
  });

  test("with a new id waits for the earlier one, and keeps its place", async () => {
    await deliver(thenFail(sending("b")));
    expect([await deliver(sending("a", "b", "c")), sent]).toEqual([DONE, ["b", "a", "b", "c"]]);
  });

  test("may be new, if the earlier one was sent inside remember()", async () => {
    const first: Handler = ({ remember, send }) => remember(() => send(coupon, "a"));
    await deliver(thenFail(first));
    const outcome = await deliver((it) => first(it).then(() => sending("b")(it)));
    expect([outcome, sent]).toEqual([DONE, ["a", "b"]]);
  });

  test("with another id is not sent from a remember() that runs again", async () => {
    await deliver((it) => it.remember(() => sending("random-1")(it).then(fail)));
    expect(await deliver((it) => it.remember(() => sending("random-2")(it)))).toMatchObject(
      undelivered("coupon with another id"),
    );
    const outcome = await deliver((it) => it.remember(() => sending("new", "random-1")(it)));
    expect([outcome, sent]).toEqual([DONE, ["random-1", "new", "random-1"]]);
  });

  test("may have another id when an admin repeats the handler", async () => {
    await deliver(sending("a"));
    const { done_at: _, ...reopened } = { ...(await item()), done_at: 0 };
    await world.rows.put("Inbox", { ...reopened, claimed_until: 0, reopened_at: time.now });
    expect([await deliver(sending("b")), sent]).toEqual([DONE, ["a", "b"]]);
  });
});

test.each<[string, object, Handler]>([
  [
    "a rejection of Promise.allSettled",
    undelivered("1 of 2 calls have failed"),
    () => Promise.allSettled([wait(1), fail()]),
  ],
  ["a Promise.allSettled without one", DONE, () => Promise.allSettled([wait(1)])],
  ["rows with the status rejected", DONE, async () => [{ id: 1, status: "rejected", reason: "" }]],
  ["the writes that it has committed", DONE, ({ once }) => once(add("a")).then(() => add("a"))],
  [
    "the writes of its fallback",
    undelivered("returned writes"),
    ({ once }) => once(add("a", IF_EXISTS)).catch(() => add("a")),
  ],
])("a handler that returns %s", async (_, outcome, handler) => {
  expect(await deliver(handler)).toMatchObject(outcome);
});

test("after a returned once(), a send() that was not awaited leaves, and a remember() has an alert", async () => {
  await deliver(({ once, send, remember }) => {
    const writing = once(add("a"));
    void writing.then(() => send(coupon, "a")).then(() => remember(ignore).catch(ignore));
    return writing;
  });
  expect(sent).toEqual(["a"]);
  expect(warn.mock.calls).toMatchObject([
    [{ code: "handler_work_failed", isOnlyLogged: false }, {}],
  ]);
});

describe("idempotencyUuid", () => {
  async function readUuid(stage?: string) {
    let uuid = "";
    await deliver(async ({ idempotencyUuid }) => {
      uuid = idempotencyUuid;
      await fail();
    }, stage);
    return uuid;
  }

  test("is the same in each attempt, and differs between stages", async () => {
    eventId = "O-1";
    const first = await readUuid();
    expect([first, await readUuid()]).toEqual(
      Array(2).fill("9119b02c-dc25-5f9c-920f-d454f91ede76"),
    );
    expect(await readUuid("shop/staging")).not.toBe(first);
  });

  test("has the stage if the notification waited behind another one", async () => {
    await noteUnstarted([{ eventId, eventType: "order.paid" }], () => 10_000, createSubscriber());
    expect(await readUuid()).not.toBe(await readUuid("shop/staging"));
  });

  test("stays as it was for an item that version 0.9 has created", async () => {
    eventId = "O-2";
    await world.rows.put("Inbox", { event_id: "points/O-2", claimed_until: 0, attempts: 1 });
    expect([await readUuid(), await readUuid()]).toEqual(
      Array(2).fill("95c363bc-99b0-559e-bf53-3ef17aac8268"),
    );
    await deliver(charge);
    expect(await item()).not.toHaveProperty("stage_uuid");
  });
});
