// The handler whose behaviour `model.ts` describes. Its follow-ups are events of `../model/purses.ts`.
import { GiveUp, NotYet, unlessSuperseded } from "@todoke/core";
import { WriteRefused } from "@todoke/core/base/errors";
import type { WriteInput } from "@todoke/core/definition/business-write";
import type { HandlerContext } from "@todoke/core/subscriber/subscriber";
import type pg from "pg";
import { z } from "zod";
import { transaction } from "../../src/pg.ts";
import {
  answerId,
  answerOf,
  type Call,
  callsOf,
  choiceOf,
  type Notification,
  writtenId,
} from "./model.ts";

export const JARS_TABLE =
  "create table jars (name text primary key, coins int check (coins >= 0), tips_of text references jars)";

/** What the handler uses outside Todoke. */
export interface Outside {
  readonly pool: pg.Pool;
  buy(): string;
  /** Gets each result of `remember`. */
  useLabel(label: string): void;
  hasJar(name: string): Promise<boolean>;
  /** It can fail, after the follow-ups were sent. */
  mail(): void;
  /** Other handlers can run meanwhile. */
  beforeFallback(fallback: Call): Promise<void>;
  /** Gets each call that has a final refusal. */
  onRefusal(call: Call): void;
  onReturnedOnce(): void;
}

type Writes = (
  notification: Pick<Notification, "jar" | "coins">,
  pool: pg.Pool,
) => readonly WriteInput[];

const TableName = "Jars";
const IS_NEW = "attribute_not_exists(jar)";
const update = (Key: object, UpdateExpression: string, coins: number, condition?: string) => ({
  Update: {
    TableName,
    Key,
    UpdateExpression,
    ConditionExpression: condition,
    ExpressionAttributeValues: { ":coins": coins },
  },
});
const add = (jar: string, coins: number) => update({ jar }, "ADD coins :coins", coins);

const UPSERT =
  "insert into jars values ($1, $2) on conflict (name) do update set coins = jars.coins + $2";

const UPSERT_TIPS =
  "insert into jars values ($1 || '/tips', $2, $1) on conflict (name) do update set coins = jars.coins + $2";

export const writes: Record<Exclude<Notification["write"], "nothing">, Writes> = {
  add: ({ jar, coins }) => [add(jar, coins)],
  open: ({ jar, coins }) => [update({ jar }, "SET coins = :coins", coins, IS_NEW)],
  topUp: ({ jar, coins }) => [update({ jar }, "ADD coins :coins", coins, "attribute_exists(jar)")],
  raise: ({ jar, coins }) => [
    unlessSuperseded(update({ jar }, "SET coins = :coins", coins, `${IS_NEW} OR coins < :coins`)),
  ],
  withdraw: ({ jar, coins }) => [
    update({ jar }, "SET coins = coins - :coins", coins, "coins >= :coins"),
  ],
  sqlAdd: ({ jar, coins }, pool) => transaction(pool, (tx) => tx.query(UPSERT, [jar, coins])),
  sqlOpen: ({ jar, coins }, pool) =>
    transaction(pool, (tx) => tx.query("insert into jars values ($1, $2)", [jar, coins])),
  sqlTopUp: ({ jar, coins }, pool) =>
    transaction(pool, async (tx) => {
      const text = "update jars set coins = coins + $2 where name = $1";
      if ((await tx.query(text, [jar, coins])).rowCount === 0)
        throw new WriteRefused("No jar", { reason: "row_missing" });
    }),
  sqlTip: ({ jar, coins }, pool) => transaction(pool, (tx) => tx.query(UPSERT_TIPS, [jar, coins])),
  sqlWithdraw: ({ jar, coins }, pool) =>
    transaction(pool, async (tx) => {
      const text = "update jars set coins = coins - $2 where name = $1";
      if ((await tx.query(text, [jar, coins])).rowCount === 0) throw new NotYet("No jar");
    }),
};

export const wrongWrites: Readonly<Record<string, Writes>> = {
  "wrong key": ({ jar }) => [update({ id: jar }, "ADD coins :coins", 1)],
  "reserved word": ({ jar }) => [update({ jar }, "ADD count :coins", 1)],
  "one row twice": ({ jar }) => [add(jar, 1), add(jar, 2)],
  "two databases": (one, pool) => [...writes.sqlAdd(one, pool), add(one.jar, 1)],
  "wrong SQL type": ({ jar }, pool) => transaction(pool, (tx) => tx.query(UPSERT, [jar, "many"])),
  "TypeError in SQL": ({ jar }, pool) =>
    transaction(pool, async (tx) => (await tx.query(UPSERT, [jar, 1])).rows[0].coins),
};

const schema = z.object({ id: z.string(), purse: z.string(), coins: z.int() });

/** If it has nothing else to do, it returns the promise of `once`, which then has the receipt. */
export function handle(
  notification: Notification,
  context: HandlerContext,
  outside: Outside,
): Promise<void> {
  const { write, buys, waits, sends, bug, onError, fallback, after } = notification;
  const hasOtherSteps = buys || waits || sends.length > 0 || fallback || after !== "nothing";
  if (write === "nothing" || hasOtherSteps || bug || onError !== "throw")
    return handleInSteps(notification, context, outside);
  outside.onReturnedOnce();
  return context.once(writes[write](notification, outside.pool));
}

async function handleInSteps(
  notification: Notification,
  { once, remember, send }: HandlerContext,
  outside: Outside,
): Promise<void> {
  const { id, jar, buys, waits, sends, bug, after } = notification;
  const calls = callsOf(notification);
  if (buys) outside.useLabel(await remember(outside.buy));
  if (waits && !(await outside.hasJar(jar))) throw new NotYet("No jar");
  const sendOne = ({ type, ...payload }: Notification["sends"][number]) =>
    send({ type, schema, eventId: ({ id }) => id }, payload, { group: "all" });
  for (const event of sends) await sendOne(event);
  if (after === "nothing" && !calls.some(({ onError }) => /decline|by reason/.test(onError)))
    outside.mail();
  if (bug === "GiveUp") throw new GiveUp("The address is invalid");

  for (const [index, call] of calls.entries()) {
    const build = bug ? wrongWrites[bug] : call.write !== "nothing" && writes[call.write];
    if (!build) return;
    if (call === notification.fallback) await outside.beforeFallback(call);
    try {
      await once(build({ ...notification, ...call }, outside.pool));
    } catch (error) {
      const refusal = error instanceof WriteRefused ? error : undefined;
      if (refusal?.isFinal) outside.onRefusal(call);
      const answer = answerId(notification, call, refusal?.reason);
      if (answer) await sendOne(answerOf(answer));
      const choice = choiceOf(call, refusal?.reason);
      if (choice === "ignore") return;
      if (choice === "throw" || choice === "report") throw error;
      if (choice === "give up") throw new GiveUp("The rows were refused");
      if (choice === "wait") throw new NotYet("Too few coins");
      if (choice === "broken decline") throw new Error("The mail's template is missing");
      if (choice === "decline") outside.mail();
      continue;
    }
    if (after === "nothing") return;
    await sendOne(answerOf(writtenId(notification, index)));
    if (after === "wait") throw new NotYet("No address");
    if (after === "broken mail") throw new Error("The mail's template is missing");
    return outside.mail();
  }
  await once([add(`refused/${id}`, 1)]);
}
