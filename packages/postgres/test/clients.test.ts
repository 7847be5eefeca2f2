import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { type Client, clients, type Query } from "./clients.ts";
import {
  type Invoice,
  invoice,
  type SqlWorld,
  shortFirstTry,
  startSqlWorld,
  summary,
} from "./world.ts";

let world: SqlWorld;
beforeAll(async () => {
  world = await startSqlWorld();
});
beforeEach(() => world.reset());
afterAll(() => world?.stop());

const raise = (code: string) => `do $$ begin raise sqlstate '${code}'; end $$`;

describe.each(clients)("$name", ({ open, isGuarded, roundTrips }) => {
  let client: Client;
  beforeAll(async () => {
    client = await open(world.relay.url);
  });
  afterAll(() => client?.end());

  /** A consumer that also calls `then` for invoices with a note. */
  const consumer = (then?: (query: Query, one: Invoice) => unknown) =>
    world.consumer((one) => client.pay(one, (query) => one.note && then?.(query, one)));
  const marked = () => invoice({ note: "private words" });

  test("one effect: commits each event in its own transaction, and skips its redelivery", async () => {
    const batch = [invoice(), invoice({ id: `'); \\ $1 ? "請求書" ${invoice().id}` }), invoice()];
    expect(summary(await consumer()(batch))).toEqual(["sent", "sent", "sent"]);
    expect(await world.postgres.query("select distinct xmin::text from invoices")).toHaveLength(3);
    expect(summary(await consumer()(batch))).toEqual(["skipped", "skipped", "skipped"]);
    expect(await world.balance()).toBe(300);
    expect(world.aws.asked).toHaveLength(3);
  });

  test(`takes ${roundTrips} round trips to Postgres for one event`, async () => {
    await consumer()([invoice()]);
    world.relay.sent.length = 0;
    await consumer()([invoice()]);
    expect(world.relay.sent.length).toBe(roundTrips);
  });

  test("isolation: each failing event gets its own reason, without payload", async () => {
    const taken = invoice();
    await world.postgres.query("insert into invoices (id) values ($1)", [taken.id]);
    const outcomes = await consumer((query, { note, yen }) => {
      if (yen === 1) throw new RangeError(`Cannot use ${note}`);
      return query(`select '${note.toUpperCase()}'::int`);
    })([
      invoice(),
      taken,
      invoice({ customer: "stranger" }),
      invoice({ yen: -98_765 }),
      marked(),
      { ...marked(), yen: 1 },
      invoice(),
    ]);
    expect(summary(outcomes)).toEqual([
      "sent",
      "business_conflict",
      "row_missing",
      "write_refused",
      "write_refused",
      "definition_failed",
      "sent",
    ]);
    expect(outcomes[1]).toMatchObject({ detail: expect.stringContaining("invoices_pkey") });
    expect(JSON.stringify(outcomes)).not.toMatch(/private|stranger|98765|hanako/i);
    expect([await world.balance(), await world.receipts()]).toEqual([200, 2]);
  });

  test("no ghosts: an SQL error that the function catches is not taken for a commit", async () => {
    const deliver = consumer((query) => query("select 1 / 0").catch(() => undefined));
    expect(await deliver([invoice(), marked()])).toMatchObject([
      { kind: "sent" },
      { reason: "definition_failed", detail: expect.stringContaining("caught an SQL error") },
    ]);
    expect(await world.balance()).toBe(100);
  });

  test("no ghosts: a function that rolls back itself is refused", async () => {
    expect(await consumer((query) => query("rollback"))([marked()])).toMatchObject([
      { reason: "definition_failed", detail: expect.stringContaining("ends a transaction") },
    ]);
  });

  test("explains a query through db instead of tx, and does not repeat it", async () => {
    const deliver = consumer(() =>
      client.outside("update balances set yen = yen + 1 where id = 'taro'"),
    );
    expect(await deliver([marked(), invoice()])).toMatchObject([
      { reason: "definition_failed", detail: expect.stringContaining("`db` instead of `tx`") },
      { kind: "sent" },
    ]);
    expect(isGuarded ? [100] : [100, 101]).toContain(await world.balance());
  });

  test.each(["40001", "40P01", "55P03", "25006", "57P01"])(
    "retries at once after %s",
    async (code) => {
      let tries = 0;
      const deliver = consumer((query) => tries++ === 0 && query(raise(code)));
      expect(summary(await deliver([marked()]))).toEqual(["sent"]);
      expect([tries, await world.balance()]).toEqual([2, 100]);
    },
  );

  test.each([
    ["disconnect", /begin/i],
    ["disconnect", /select 7/],
    ["disconnect", /commit/i],
    ["lose-answer", /commit/i],
    ["hang", /begin/i],
    ["late", /commit/i],
  ] as const)("outages are not the event's fault: %s at %s", async (fault, at) => {
    const deliver = consumer((query) => query("select 7"));
    world.relay.plan(at, fault);
    const time = fault === "hang" || fault === "late" ? shortFirstTry(world.relay) : {};
    expect(summary(await deliver([marked(), invoice()], time))).toEqual(["sent", "sent"]);
    expect(world.relay.hasUnusedFault()).toBe(false);
    expect(await world.balance()).toBe(200);
  });

  test("a function that continues after its timeout writes nothing", async () => {
    const resume = Promise.withResolvers<void>();
    let late: Promise<unknown> | undefined;
    const deliver = consumer((query) => {
      late = resume.promise.then(() => query("update balances set yen = 5"));
      return late;
    });
    expect(summary(await deliver([marked()], { timeLeft: () => 5_000 }))).toEqual(["unavailable"]);
    expect(summary(await deliver([invoice()]))).toEqual(["sent"]);
    resume.resolve();
    await expect(late).rejects.toThrow();
    expect(await world.balance()).toBe(100);
  });

  test("survives the loss of an idle connection, and recovers after an outage", async () => {
    const deliver = consumer();
    await deliver([invoice()]);
    world.relay.isDown = true;
    world.relay.disconnectAll();
    const batch = [invoice(), invoice()];
    const waits = { why: "unavailable", error: expect.stringMatching(/^Postgres/) };
    expect(await deliver(batch, { timeLeft: () => 5_000 })).toMatchObject([waits, waits]);
    world.relay.isDown = false;
    expect(summary(await deliver(batch))).toEqual(["sent", "sent"]);
    expect(await world.balance()).toBe(300);
  });
});
