// `todoke start` gives an app PGlite, so each client must work with it. The part `long` runs this
// file on PGlite, and the part `postgres` runs the clients' other tests on a server.
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { clients } from "./clients.ts";
import { createQueue, ROLL_BACK, rolledBack } from "./producer.ts";
import { invoice, type SqlWorld, startSqlWorld, summarizeOutcomes } from "./world.ts";

let world: SqlWorld;
beforeAll(async () => {
  world = await startSqlWorld();
});
beforeEach(() => world.reset());
afterAll(() => world?.stop());

test.each(clients)("$name commits once, and continues after an SQL error", async ({ open }) => {
  const client = await open(world.relay.url);
  onTestFinished(client.end);
  const deliver = world.consumer((one) =>
    client.pay(one, (query) => one.note && query("select 1 / 0")),
  );
  const [first, last] = [invoice(), invoice()];
  const outcomes = await deliver([first, invoice({ note: "fails" }), last]);
  expect(summarizeOutcomes(outcomes)).toEqual(["sent", "write_refused", "sent"]);
  expect(summarizeOutcomes(await deliver([first, last]))).toEqual(["skipped", "skipped"]);
  expect(await world.balance()).toBe(200);
});

test.each(clients)("$name sends with a commit, and not with a rollback", async ({ open }) => {
  const client = await open(world.relay.url);
  onTestFinished(client.end);
  const { send, deliver } = createQueue(world);
  await client.begin((tx) => send(tx, invoice()));
  await rolledBack(
    client.begin(async (tx) => {
      await send(tx, invoice());
      throw ROLL_BACK;
    }),
  );
  expect((await deliver(client.database)).summary).toEqual(["sent", "rolled-back"]);
});
