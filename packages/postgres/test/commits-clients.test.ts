import type { EmbeddedPostgres } from "@todoke/local/engines/pglite";
import { startPgBouncer, usesPgBouncer } from "@todoke/testing/postgres/pgbouncer";
import { hasRealPostgres } from "@todoke/testing/postgres/server";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { type Client, clients } from "./clients.ts";
import { createQueue, ROLL_BACK, rolledBack } from "./producer.ts";
import { invoice, type SqlWorld, startSqlWorld } from "./world.ts";

let world: SqlWorld;
let bouncer: EmbeddedPostgres | undefined;
beforeAll(async () => {
  world = await startSqlWorld();
  if (usesPgBouncer) bouncer = await startPgBouncer(world.postgres.url);
});
beforeEach(() => world.reset());
afterAll(async () => {
  await bouncer?.stop();
  await world?.stop();
});

const routes = usesPgBouncer ? ["directly", "behind PgBouncer"] : ["directly"];
const cases = clients.flatMap((kind) => routes.map((route) => ({ ...kind, route })));
const ADD = "update balances set yen = yen + 1 where id = 'taro'";

describe.each(cases)("$name, $route", ({ open, route }) => {
  let producer: Client;
  let consumer: Client;
  beforeAll(async () => {
    const url = route === "directly" ? world.relay.url : `${bouncer?.url}?prepare=false`;
    producer = await open(url);
    consumer = await open(url);
  });
  afterAll(() => Promise.all([producer?.end(), consumer?.end()]));

  test("sent with the commit: a commit is handled, and a rollback is not, also of a savepoint", async () => {
    const { send, deliver } = createQueue(world);
    await producer.begin((tx) => send(tx, [invoice(), invoice()]));
    await rolledBack(
      producer.begin(async (tx) => {
        await send(tx, invoice());
        throw ROLL_BACK;
      }),
    );
    await producer.begin(async (tx, query) => {
      await query("savepoint one");
      await send(tx, invoice());
      await query("rollback to one");
      await send(tx, invoice());
    });
    const { summary } = await deliver(consumer.database);
    expect(summary).toEqual(["sent", "sent", "rolled-back", "rolled-back", "sent"]);
    expect(world.aws.asked).toHaveLength(3);
    expect(await world.receipts(), "the consumer leaves no row").toBe(2);
  });

  test("an app that catches the error of send cannot commit", async () => {
    const { send, deliver } = createQueue(world);
    for (const payload of [invoice(), { id: "without yen" }]) {
      const careless = producer.begin(async (tx, query) => {
        await query(ADD);
        await send(tx, payload, { losesAnswer: true }).catch(() => undefined);
      });
      // Some clients report the failed COMMIT, and some do not.
      await careless.catch(() => undefined);
    }
    expect(await world.balance()).toBe(0);
    expect((await deliver(consumer.database)).summary).toEqual(["rolled-back"]);
  });

  // Kysely, Prisma and the newest postgres.js refuse a tx that has ended. With the others, only our SQL does.
  test("a stamp cannot commit outside its transaction", async () => {
    const { send, deliver } = createQueue(world);
    const calls: Promise<unknown>[] = [];
    let ended: object | undefined;
    // One item of a Promise.all throws, while the others are on their way to send.
    await rolledBack(
      producer.begin(async (tx, query) => {
        ended = tx;
        calls.push(
          send(tx, invoice()),
          query(ADD).then(() => send(tx, invoice())),
        );
        await Promise.all([...calls, Promise.reject(ROLL_BACK)]);
      }),
    );
    await Promise.allSettled(calls);
    await expect(send(ended, invoice())).rejects.toThrow();
    expect(await world.receipts()).toBe(0);
    expect((await deliver(consumer.database)).summary).not.toContain("sent");
  });

  test("a commit in another schema is not dropped", async () => {
    const { send, deliver } = createQueue(world);
    await world.postgres.query(`create schema if not exists acme;
      create table if not exists acme.todoke_receipts (like todoke_receipts including all)`);
    await producer.begin(async (tx, query) => {
      await query("set local search_path = acme");
      await send(tx, invoice());
    });
    expect((await deliver(consumer.database)).summary).toEqual(["commit_unknown"]);
  });

  test("a pool is refused", async () => {
    const { send, records } = createQueue(world);
    await expect(send(producer.db, invoice())).rejects.toThrow("tx is not an open transaction");
    expect(records).toEqual([]);
    expect(await world.receipts()).toBe(0);
  });

  test.runIf(route === "directly")("takes one more round trip", async () => {
    const { send } = createQueue(world);
    const roundTrips = async (body: Parameters<Client["begin"]>[0]) => {
      world.relay.sent.length = 0;
      await producer.begin(body);
      return world.relay.sent.length;
    };
    await roundTrips((tx) => send(tx, invoice()));
    const without = await roundTrips((_, query) => query(ADD));
    expect(
      await roundTrips((tx, query) => query(ADD).then(() => send(tx, [invoice(), invoice()]))),
    ).toBe(without + 1);
  });

  test.runIf(hasRealPostgres).each([
    ["commits", "sent"],
    ["rolls back", "rolled-back"],
  ])("an event waits while its transaction is open, which then %s", async (end, outcome) => {
    const { send, deliver } = createQueue(world);
    await rolledBack(
      producer.begin(async (tx) => {
        await send(tx, invoice());
        expect((await deliver(consumer.database)).summary).toEqual(["not_committed"]);
        if (end === "rolls back") throw ROLL_BACK;
      }),
    );
    expect((await deliver(consumer.database)).summary).toEqual([outcome]);
  });
});
