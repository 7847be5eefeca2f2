// The definitions whose behaviour `model.ts` describes.
import { randomUUID } from "node:crypto";
import {
  defineEvent,
  type Get,
  GiveUp,
  mergeable,
  NotYet,
  timer,
  unlessSuperseded,
} from "@todoke/core";
import { createRegistry } from "@todoke/core/definition/event";
import type pg from "pg";
import { z } from "zod";
import { transaction } from "../../src/pg.ts";

export const PURSES_TABLE = `create table purses (name text primary key, coins int check (coins >= 0));
  create table times (id text, at text)`;

const TableName = "Orders";
const Purse = z.object({ coins: z.number() });
const schema = z.object({ id: z.string(), purse: z.string(), coins: z.int() });
const common = { schema, eventId: ({ id }: { id: string }) => id };

const publish = (result: number | string) => ({ body: { result } });
const publishCoins = ({ coins }: { coins: number }) => publish(coins);
const put = (order_id: string, coins: number) => ({ TableName, Item: { order_id, coins } });
const add = (order_id: string, coins: number, ConditionExpression: string) => ({
  Update: {
    TableName,
    Key: { order_id },
    UpdateExpression: "ADD coins :coins",
    ConditionExpression,
    ExpressionAttributeValues: { ":coins": coins, ":least": Math.max(0, -coins) },
  },
});
const coinsOf = async (get: Get, order_id: string) =>
  (await get(TableName, { order_id }, Purse))?.coins;
const notYet = () => new NotYet("No purse", { waitSeconds: 1 });
function fail(): never {
  throw new Error("Refused");
}

const IS_NEW = "attribute_not_exists(order_id)";

const raise = (purse: string, coins: number) =>
  unlessSuperseded({
    Put: {
      ...put(purse, coins),
      ConditionExpression: `${IS_NEW} OR coins < :coins`,
      ExpressionAttributeValues: { ":coins": coins },
    },
  });

const withConditions = [
  defineEvent({
    ...common,
    type: "open",
    write: ({ purse, coins }) => [{ Put: { ...put(purse, coins), ConditionExpression: IS_NEW } }],
    notify: publishCoins,
  }),
  defineEvent({
    ...common,
    type: "deposit",
    write: ({ purse, coins }) => [add(purse, coins, "coins >= :least")],
  }),
  defineEvent({
    ...common,
    type: "withdraw",
    write: ({ purse, coins }) => [add(purse, -coins, "coins >= :least")],
    notify: publishCoins,
  }),
  defineEvent({
    ...common,
    type: "raise",
    write: ({ purse, coins }) => [raise(purse, coins)],
    notify: publishCoins,
  }),
  defineEvent({ ...common, type: "invalid", write: fail }),
];

const withMistakes = [
  defineEvent({
    ...common,
    type: "forgetful",
    // @ts-expect-error An app in JavaScript can forget a `return`.
    write: ({ purse, coins }) => (coins > 2 ? undefined : [{ Put: put(purse, coins) }]),
    notify: publishCoins,
  }),
  // Skipping it as superseded would lose its amount.
  defineEvent({
    ...common,
    type: "raiseAndCount",
    write: ({ purse, coins }) => [
      raise(purse, coins),
      { Update: update(`${purse}/total`, "ADD coins :coins", coins) },
    ],
    notify: publishCoins,
  }),
];

const withLoad = [
  defineEvent({
    ...common,
    type: "spend",
    load: async ({ purse, coins }, { get }) => ((await coinsOf(get, purse)) ?? 0) - coins,
    write: ({ purse }, { loaded: left }) => (left < 0 ? fail() : [{ Put: put(purse, left) }]),
    notify: (_, { loaded }) => publish(loaded),
  }),
  defineEvent({
    ...common,
    type: "audit",
    async load({ purse }, { get }) {
      const coins = await coinsOf(get, purse);
      if (coins === undefined) throw notYet();
      return coins;
    },
    notify: (_, { loaded }) => publish(loaded),
  }),
  // Which row it creates depends on what it has read.
  defineEvent({
    ...common,
    type: "stamp",
    load: async ({ purse }, { get }) => ((await coinsOf(get, `${purse}/stamps`)) ?? 0) + 1,
    write: ({ purse }, { loaded: count }) => [
      { Put: put(`${purse}/stamps`, count) },
      { Put: put(`${purse}/stamp-${count}`, 1) },
    ],
  }),
  defineEvent({
    ...common,
    type: "reward",
    load: ({ purse }, { get }) => coinsOf(get, `${purse}/stamp-2`),
    notify: (_, { loaded }) => publish(loaded ? "earned" : "none"),
  }),
  // No two of its loads read the same rows.
  defineEvent({
    ...common,
    type: "draw",
    async load({ purse, coins }, { get }) {
      await coinsOf(get, randomUUID());
      if (((await coinsOf(get, purse)) ?? 0) < coins) throw new GiveUp("Too few coins");
    },
    notify: () => publish("won"),
  }),
];

const update = (order_id: string, UpdateExpression: string, coins: number) => ({
  TableName,
  Key: { order_id },
  UpdateExpression,
  ExpressionAttributeValues: { ":coins": coins },
});
const addMergeably = (purse: string, coins: number, condition?: { ConditionExpression: string }) =>
  mergeable({ Update: { ...update(purse, "ADD coins :coins", coins), ...condition } });

/** Each has exactly one update, and that is of its purse. */
export const withMergeable = [
  defineEvent({
    ...common,
    type: "tip",
    write: ({ purse, coins }) => [addMergeably(purse, coins)],
    notify: publishCoins,
  }),
  defineEvent({
    ...common,
    type: "topUp",
    write: ({ purse, coins }) => [
      addMergeably(purse, coins, { ConditionExpression: "attribute_exists(order_id)" }),
    ],
    notify: publishCoins,
  }),
  // Unlike a sum, its result depends on the order.
  defineEvent({
    ...common,
    type: "reset",
    write: ({ purse, coins }) => [
      mergeable({ Update: update(purse, "SET coins = :coins", coins) }),
    ],
  }),
  // Its other row can refuse it.
  defineEvent({
    ...common,
    type: "redeem",
    write: ({ purse, coins }) => [
      { Put: { ...put(`${purse}/voucher-${coins}`, coins), ConditionExpression: IS_NEW } },
      addMergeably(purse, coins),
    ],
    notify: publishCoins,
  }),
  // It reads the other purse, which other events add to.
  defineEvent({
    ...common,
    type: "match",
    load: async ({ purse, coins }, { get }) =>
      ((await coinsOf(get, purse === "a" ? "b" : "a")) ?? 0) + coins,
    write: ({ purse }, { loaded }) => [addMergeably(purse, loaded)],
    notify: (_, { loaded }) => publish(loaded),
  }),
];

const UPSERT = "insert into purses values ($1, $2) on conflict (name) do update set coins =";

const deposit = (purse: string, coins: number) => (tx: pg.PoolClient) =>
  tx.query(`${UPSERT} purses.coins + $2 returning coins`, [purse, coins]);

/** An even number of coins locks the row, so the isolation level of the type keeps changing. */
const withdraw = (purse: string, coins: number) => async (tx: pg.PoolClient) => {
  const lock = coins % 2 === 0 ? "for update" : "";
  const [row] = (await tx.query(`select coins from purses where name = $1 ${lock}`, [purse])).rows;
  if (row === undefined) throw notYet();
  await tx.query("update purses set coins = $2 where name = $1", [purse, row.coins - coins]);
};

/** Also stores the event's time. `observe` compares it with that of its timer and its notification. */
const withTime = <Result>(
  pool: pg.Pool,
  id: string,
  at: string,
  writeRows: (tx: pg.PoolClient) => Promise<Result>,
) =>
  transaction(pool, async (tx) => {
    await tx.query("insert into times values ($1, $2)", [id, at]);
    return writeRows(tx);
  });

const inPostgres = (pool: pg.Pool) => [
  defineEvent({
    ...common,
    type: "sqlDeposit",
    write: ({ purse, coins }) => transaction(pool, deposit(purse, coins)),
    notifyAfter: ({ rows }) => publish(rows[0].coins),
  }),
  defineEvent({
    ...common,
    type: "sqlWithdraw",
    write: ({ purse, coins }) => transaction(pool, withdraw(purse, coins)),
  }),
  defineEvent({
    ...common,
    type: "sqlLoaded",
    load: async ({ coins }) => coins,
    write: ({ purse }, { loaded }) =>
      transaction(pool, async (tx) => {
        await tx.query(`${UPSERT} $2`, [purse, loaded]);
        if (loaded === 4) throw new GiveUp("Too many coins");
      }),
    notify: (_, { loaded }) => publish(loaded),
  }),
];

/** The model counts a timer's time in days since this one. */
export const DAY_ZERO = Date.UTC(2100, 0, 1);
export const DAY_MILLISECONDS = 86_400_000;
const toDate = (day: number) => new Date(DAY_ZERO + day * DAY_MILLISECONDS);

/** No sweeper runs, so this event is never sent. */
const dueShape = {
  type: "due",
  schema: z.object({ id: z.string(), at: z.string().optional() }),
  eventId: common.eventId,
};
const due = defineEvent(dueShape);

/** The id does not name the setting event, so many events set timers with the same id. */
const setTimer = (purse: string, day: number, index = 0, at?: string) =>
  timer(toDate(day), due, { id: `due/${purse}/${index}`, ...(at && { at }) });

/** One for each number of coins. */
const TIMER_MISTAKES = [
  function notReturned(purse: string) {
    setTimer(purse, 2, 1);
    return [];
  },
  function sameIdTwice(purse: string) {
    return [setTimer(purse, 2)];
  },
  function secondsForMilliseconds() {
    return [timer(new Date(DAY_ZERO / 1_000), due, { id: "early" })];
  },
  function unknownType() {
    return [timer(toDate(2), { ...dueShape, type: "unknown" }, { id: "unknown" })];
  },
];

const withTimers = (pool: pg.Pool) => [
  due,
  defineEvent({
    ...common,
    type: "timedWithdraw",
    write: ({ purse, coins }) => [setTimer(purse, coins), add(purse, -coins, "coins >= :least")],
    notify: publishCoins,
  }),
  defineEvent({
    ...common,
    type: "timedRaise",
    write: ({ purse, coins }) => [raise(purse, coins), setTimer(purse, coins)],
    notify: publishCoins,
  }),
  defineEvent({
    ...common,
    type: "timedTip",
    write: ({ purse, coins }) => [setTimer(purse, coins), addMergeably(purse, coins)],
    notify: publishCoins,
  }),
  defineEvent({
    ...common,
    type: "timedSqlDeposit",
    write: ({ id, purse, coins }, { recordedAt: at }) => [
      ...withTime(pool, id, at, deposit(purse, coins)),
      setTimer(purse, coins, 0, at),
    ],
    notifyAfter: ({ rows }, _, { recordedAt: at }) => ({ body: { result: rows[0].coins, at } }),
  }),
  defineEvent({
    ...common,
    type: "timedSqlWithdraw",
    write: ({ id, purse, coins }, { recordedAt: at }) => [
      setTimer(purse, coins, 0, at),
      ...withTime(pool, id, at, withdraw(purse, coins)),
    ],
  }),
  // It has several timers, and no row.
  defineEvent({
    ...common,
    type: "schedule",
    write: ({ purse, coins }) =>
      Array.from({ length: coins }, (_, index) => setTimer(purse, index + 1, index)),
  }),
  // What it reads decides whether it sets a timer, and for which day.
  defineEvent({
    ...common,
    type: "forecast",
    load: ({ purse }, { get }) => coinsOf(get, purse),
    write: ({ purse }, { loaded }) => (loaded === undefined ? [] : [setTimer(purse, loaded)]),
  }),
  // Its valid row and its valid timer must not be stored either.
  defineEvent({
    ...common,
    type: "wrongTimer",
    write: ({ purse, coins }) => [
      { Put: put(purse, coins) },
      setTimer(purse, 1),
      ...(TIMER_MISTAKES[coins - 1]?.(purse) ?? []),
    ],
  }),
  // A definition with load() may not have both a transaction and a timer.
  defineEvent({
    ...common,
    type: "timedSqlLoaded",
    load: async ({ coins }) => coins,
    write: ({ purse }, { loaded }) => [
      ...transaction(pool, deposit(purse, loaded)),
      setTimer(purse, loaded),
    ],
  }),
];

export function purses(pool: pg.Pool, onLoad: (eventId: string, attempt?: number) => void) {
  const types = [
    ...withConditions,
    ...withMistakes,
    ...withLoad,
    ...withMergeable,
    ...inPostgres(pool),
    ...withTimers(pool),
  ];
  const counted = types.map((type) => ({
    ...type,
    read(...given: Parameters<typeof type.read>) {
      const read = type.read(...given);
      if (read.kind === "invalid" || !read.load) return read;
      const { load } = read;
      return {
        ...read,
        load(context: Parameters<typeof load>[0]) {
          onLoad(String(read.eventId), context.attempt);
          return load(context);
        },
      };
    },
  }));
  return createRegistry(counted);
}
