import { setTimeout as wait } from "node:timers/promises";
import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import { defineEvent, GiveUp, NotYet } from "@todoke/core";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import {
  CLAIMED_ELSEWHERE,
  handleNotification,
  type SubscriberContext,
} from "@todoke/core/subscriber/subscriber";
import type { Call } from "@todoke/local/faults/wire";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { beforeEach, expect, expectTypeOf, test, vi } from "vitest";
import * as z from "zod";

const world = useWorld(() => startWorld({ tables: { Inbox: subscriberInbox } }));
const time = { now: 1_779_235_200_000 };
const buy = vi.fn<() => Promise<string>>();
const sendEvents = vi.fn<() => Promise<void>>();
const warn = vi.fn();
let eventId = "";
beforeEach(({ task }) => {
  eventId = task.id;
  buy.mockReset().mockImplementation(async () => `label-${buy.mock.calls.length}`);
  warn.mockReset();
  sendEvents.mockReset().mockResolvedValue();
});

function deliver(handler: (context: SubscriberContext) => unknown, dynamodb = world.host.dynamodb) {
  const inbox = {
    ...world.host,
    dynamodb,
    tableName: "Inbox",
    random: Math.random,
    clock: () => time.now,
  };
  return handleNotification(
    { eventId, eventType: "order.paid", subject: undefined, body: {} },
    async (_, context) => handler(context),
    () => 10_000,
    {
      ...inbox,
      name: "ship",
      recorder: withSql(createRecorder(inbox), { ...inbox, component: "test" }),
      sendEvents,
      warn,
    },
  ).then((outcome) => ({ ...outcome, why: undefined, thrown: undefined }));
}

const item = () => world.rows.get("Inbox", { event_id: `ship/${eventId}` });
const failed = (error: RegExp) => ({ kind: "given-back", error: expect.stringMatching(error) });
const undelivered = (error: RegExp) => ({ kind: "given-up", error: expect.stringMatching(error) });
const done = { kind: "done" };
const ignore = () => {};
const isStore = ({ parsed }: Call) => parsed.UpdateExpression === "SET remembered = :text";
/** What a later delivery gets from `remember`. */
async function recalled() {
  let result: unknown;
  expect(await deliver(async ({ remember }) => (result = await remember(buy)))).toEqual(done);
  return result;
}

test("one call is made although the next step fails ten times, and the receipt removes its result", async () => {
  for (let attempt = 1; attempt <= 10; attempt += 1) {
    const outcome = await deliver(async ({ remember }) => {
      throw new Error(`no mail for ${await remember(buy)}`);
    });
    expect(outcome).toMatchObject(failed(/no mail for …/));
  }
  expect(await recalled()).toBe("label-1");
  expect(buy).toHaveBeenCalledTimes(1);
  expect(await item()).toEqual({
    event_id: `ship/${eventId}`,
    event_type: "order.paid",
    used_step: "remember",
    attempts: 11,
    stage_uuid: true,
    done_at: time.now,
  });
});

test("a copy waits during the call, and the result survives a crash", async () => {
  const stored = Promise.withResolvers<void>();
  void deliver(async ({ remember }) => {
    await remember(async () => {
      expect(await deliver(buy)).toEqual({
        kind: "given-back",
        error: CLAIMED_ELSEWHERE,
        claimed: true,
      });
      return buy();
    }).then(() => stored.resolve(), stored.reject);
    await new Promise(ignore);
  });
  await stored.promise;
  time.now += 10_001;
  expect(await recalled()).toBe("label-1");
});

test.each([
  ["the claim", "SET claim ="],
  ["the receipt", "SET done_at ="],
])("a lost answer to %s does not fail the delivery", async (_, expression) => {
  await deliver(({ remember }) => remember(buy).then(() => Promise.reject(new Error("later"))));
  const match = ({ body }: Call) => body.includes(expression);
  world.faults.add({ match, times: 1, fault: { kind: "drop-response" } });
  const labels: string[] = [];
  // This client repeats a request, as that of a deployed function does.
  const outcome = await deliver(
    async ({ remember }) => labels.push(await remember(buy)),
    world.client("subscriber"),
  );
  expect([outcome, labels]).toEqual([done, ["label-1"]]);
  expect(await item()).toHaveProperty("done_at");
});

test("a lost answer to once() does not fail the delivery", async () => {
  world.faults.add({ operation: "TransactWriteItems", times: 1, fault: { kind: "drop-response" } });
  expect(await deliver(({ once }) => once([]), world.client("subscriber"))).toEqual(done);
});

test("the first run also gets the JSON copy", async () => {
  const outcome = await deliver(async ({ remember }) => {
    const copy = await remember(() => ({ at: new Date(0), list: [1, undefined] }));
    expectTypeOf(copy).toEqualTypeOf<{ at: string; list: (number | null)[] }>();
    expect(copy).toStrictEqual({ at: "1970-01-01T00:00:00.000Z", list: [1, null] });
  });
  expect(outcome).toEqual(done);
});

test("undefined is a result", async () => {
  await deliver(({ remember }) => remember(ignore).then(() => Promise.reject(new Error("later"))));
  expect(await recalled()).toBeUndefined();
});

test("a call that returns GiveUp stores nothing", async () => {
  const outcome = await deliver(({ remember }) => remember(async () => new GiveUp("400")));
  expect(outcome).toMatchObject({ kind: "given-up" });
  expect(await recalled()).toBe("label-1");
});

test("a call that throws stores nothing", async () => {
  buy.mockRejectedValueOnce(new Error("sold out"));
  expect(await deliver(({ remember }) => remember(buy))).toEqual(failed(/sold out/));
  expect(await recalled()).toBe("label-2");
});

test.each([
  ["too large", "あ".repeat(140_000), /is 420012 bytes/],
  ["a Response", { answer: new Response("") }, /is not JSON.*a Response/],
  ["a function", { method() {} }, /is not JSON.*function/],
  [
    "too many levels",
    { deep: JSON.parse("[".repeat(9_999) + "]".repeat(9_999)) },
    /its result is nested too deeply. Keep it within 1,000 levels/,
  ],
  ["a bigint", 1n, /is not JSON.*BigInt/],
])("a result that is %s is undelivered at once, without a second call", async (_, result, why) => {
  const call = vi.fn(() => result);
  for (const expected of [
    why,
    /^ResultRefused.*remove the attribute remembered from the item "ship/,
  ]) {
    expect(await deliver(({ remember }) => remember(call))).toMatchObject({
      kind: "given-up",
      error: expect.stringMatching(expected),
    });
  }
  expect(call).toHaveBeenCalledTimes(1);
});

test("the largest result is stored", async () => {
  const largest = "x".repeat(390 * 1_024 - '{"value":""}'.length);
  expect(await deliver(({ remember }) => remember(() => largest))).toEqual(done);
});

test("a failed store is retried", async () => {
  world.faults.add({ match: isStore, times: 4, fault: { kind: "refuse" } });
  expect(await recalled()).toBe("label-1");
});

test("a result that cannot be stored stops the handler, and is stored with the release", async () => {
  world.faults.add({ match: isStore, fault: { kind: "refuse" } });
  const outcome = await deliver(({ remember }) => remember(buy).catch(ignore));
  expect(outcome).toEqual(failed(/could not store/));
  expect(await recalled()).toBe("label-1");
});

test("only the owner of the claim stores a result", async () => {
  const outcome = await deliver(({ remember }) =>
    remember(async () => {
      time.now += 10_001;
      await deliver((other) => other.remember(buy).then(() => Promise.reject(new Error("later"))));
      return "too late";
    }),
  );
  expect(outcome).toEqual(failed(/took over/));
  expect(await recalled()).toBe("label-1");
});

test("a call that is not stopped at the timeout overlaps with the call of a retry", async () => {
  const first = Promise.withResolvers<string>();
  buy.mockReturnValueOnce(first.promise);
  const overdue = deliver(({ remember }) => remember(buy));
  await expect.poll(() => buy.mock.calls).toHaveLength(1);
  time.now += 10_001;
  expect(await recalled()).toBe("label-2");
  first.resolve("label-1");
  expect(await overdue).toEqual(failed(/took over/));
});

test("a claim that replaces the item removes the stored result, so the call is made again", async () => {
  await deliver(({ remember }) => remember(buy).then(() => Promise.reject(new Error("later"))));
  // That version claims with a put.
  await world.direct.send(
    new PutItemCommand({
      TableName: "Inbox",
      Item: { event_id: { S: `ship/${eventId}` }, claim: { S: "old" }, claimed_until: { N: "0" } },
      ConditionExpression: "attribute_not_exists(event_id) OR claimed_until < :now",
      ExpressionAttributeValues: { ":now": { N: `${time.now}` } },
    }),
  );
  expect(await recalled()).toBe("label-2");
});

test("a second remember() makes no call, and the first is still stored", async () => {
  const slowly = () => wait(20).then(buy);
  const outcome = await deliver(({ remember }) =>
    Promise.allSettled([remember(slowly), remember(buy)]),
  );
  expect(outcome).toMatchObject(undelivered(/called twice/));
  expect(await recalled()).toBe("label-1");
  expect(buy).toHaveBeenCalledTimes(1);
});

test("a handler that returns NotYet is retried, and one that returns writes is undelivered", async () => {
  expect(await deliver(() => new NotYet("No user"))).toEqual(failed(/No user/));
  expect(await deliver(() => [{ Put: { TableName: "Orders", Item: {} } }])).toMatchObject(
    undelivered(/returned writes/),
  );
});

test("once() inside remember() is refused instead of waiting for itself", async () => {
  const outcome = await deliver(({ remember, once }) => remember(() => once([])));
  expect(outcome).toMatchObject(undelivered(/inside remember/));
});

test("an old claim with a TTL is respected, and then loses its TTL", async () => {
  const Item = {
    event_id: { S: `ship/${eventId}` },
    claim: { S: "old" },
    claimed_until: { N: String(time.now + 5) },
    ttl: { N: "1900000000" },
  };
  await world.direct.send(new PutItemCommand({ TableName: "Inbox", Item }));
  expect(await deliver(ignore)).toEqual({
    kind: "given-back",
    error: CLAIMED_ELSEWHERE,
    claimed: true,
  });
  time.now += 6;
  await deliver(ignore);
  expect(await item()).toEqual({
    event_id: `ship/${eventId}`,
    event_type: "order.paid",
    attempts: 1,
    done_at: time.now,
  });
});

const bought = defineEvent({
  type: "label.bought",
  schema: z.object({ label: z.string().min(1) }),
  eventId: ({ label }) => label,
  notify: () => ({}),
});
const label = { label: "L-1" };

test.each<[string, (context: SubscriberContext) => unknown]>([
  ["is awaited", ({ send }) => send(bought, label)],
  ["is not awaited", ({ send }) => void send(bought, label)],
  ["is caught", ({ send }) => send(bought, label).catch(ignore)],
  ["is caught before once()", (it) => it.send(bought, label).catch(() => it.once([]))],
  ["runs beside once()", (it) => Promise.all([it.once([]), it.send(bought, label)])],
  [
    "follows a remember() that is not awaited",
    (it) => void it.remember(buy).then(() => it.send(bought, label)),
  ],
  [
    "follows a remember() that once() waits for",
    (it) => Promise.all([it.remember(buy).then(() => it.send(bought, label)), it.once([])]),
  ],
])("a failed send() that %s prevents the receipt", async (_, handler) => {
  sendEvents.mockImplementationOnce(() => wait(30).then(() => Promise.reject(new Error("no SQS"))));
  expect(await deliver(handler)).toEqual(failed(/no SQS/));
  expect(await deliver(handler)).toEqual(done);
  expect(sendEvents).toHaveBeenCalledTimes(2);
});

const checkOf = (ConditionExpression: string) => [
  { ConditionCheck: { TableName: "Inbox", Key: { event_id: "other" }, ConditionExpression } },
];

test("a handler can report a failed condition with send(), but not an invalid write", async () => {
  const reporting = (condition: string) => (it: SubscriberContext) =>
    it.once(checkOf(condition)).catch(() => it.send(bought, label));
  expect(await deliver(reporting("attribute_exists(count)"))).toMatchObject(
    undelivered(/^WriteRefused/),
  );
  expect(sendEvents).toHaveBeenCalledTimes(0);
  expect(await deliver(reporting("attribute_exists(event_id)"))).toEqual(done);
  expect(sendEvents).toHaveBeenCalledTimes(1);
});

test("a subscriber's send refuses tx, which it could not honour", async () => {
  const outcome = await deliver(({ send }) => send(bought, label, { tx: {} }));
  expect(outcome).toMatchObject(undelivered(/^SendRefused: .*takes no tx/));
});

test("an invalid payload is undelivered, even if its error is caught", async () => {
  const outcome = await deliver(({ send }) => send(bought, { label: "" }).catch(ignore));
  expect(outcome).toMatchObject(undelivered(/^SendRefused/));
});

test("a remember() that is not awaited and fails prevents once()", async () => {
  const outcome = await deliver(({ remember, once }) => {
    void remember(() => wait(20).then(() => Promise.reject(new Error("sold out"))));
    return once([]);
  });
  expect(outcome).toEqual(failed(/sold out/));
});
