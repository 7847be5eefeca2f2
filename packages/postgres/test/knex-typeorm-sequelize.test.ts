// The recipe's code, with the real libraries. They are installed only when this test runs, and then kept.
import { hash, randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { block, writeInto } from "@todoke/testing/manual";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { root } from "@todoke/testing/root";
import { installPackages, shell, TSC } from "@todoke/testing/shell";
import { Pool } from "pg";
import pg from "pg/package.json" with { type: "json" };
import { Resource } from "sst";
import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
  vi,
} from "vitest";
import { sqs } from "../../lambda/src/sqs.ts";
import { database } from "../src/pg.ts";
import { createQueue, ROLL_BACK, rolledBack } from "./producer.ts";
import { invoice, type SqlWorld, startSqlWorld, summarizeOutcomes } from "./world.ts";

const RECIPE = "recipes/knex-typeorm-sequelize.md";
const PACKAGES = `knex@3.3.0 typeorm@1.1.4 sequelize@6.37.8 pg@${pg.version}`;
const folder = join(root, ".todoke", `orms-${hash("sha256", PACKAGES).slice(0, 8)}`);

const MAIN = `import createKnex from "knex";
import { Sequelize } from "sequelize";
import { DataSource } from "typeorm";
import { knexClient, sequelizeClient, typeormClient } from "./pg-client.ts";
import { placeOrder } from "./place-order.ts";

type Body = (client: object, own: object) => Promise<void>;
const ADD = "update balances set yen = yen + 1 where id = 'taro'";

export async function open(url: string) {
  const knex = createKnex({ client: "pg", connection: url });
  const source = await new DataSource({ type: "postgres", url }).initialize();
  const sequelize = new Sequelize(url, { logging: false });
  return {
    Knex: (body: Body) => knex.transaction(async (trx) => {
      await trx.raw(ADD);
      await body(await knexClient(trx), trx);
    }),
    TypeORM: (body: Body) => source.transaction(async (manager) => {
      await manager.query(ADD);
      await body(await typeormClient(manager), manager);
    }),
    Sequelize: (body: Body) => sequelize.transaction(async (transaction) => {
      await sequelize.query(ADD, { transaction });
      await body(await sequelizeClient(transaction), transaction);
    }),
    placeOrder: (id: string) => placeOrder(knex, id, 100),
    end: () => Promise.all([knex.destroy(), source.destroy(), sequelize.close()]),
  };
}`;

const LIBRARIES = ["Knex", "TypeORM", "Sequelize"] as const;
/** Adds one yen in a transaction. `body` gets its client of pg, and the library's own object. */
type Transact = (body: (client: object, own: object) => Promise<void>) => Promise<void>;

let world: SqlWorld;
let pool: Pool;
let app: Record<(typeof LIBRARIES)[number], Transact> & {
  placeOrder(id: string): Promise<void>;
  end(): Promise<unknown>;
};
beforeAll(async () => {
  if (!existsSync(join(folder, "src/main.ts"))) await installPackages(folder, PACKAGES);
  for (const file of ["src/pg-client.ts", "src/place-order.ts"])
    writeInto(folder, file, block(RECIPE, `// ${file}`));
  writeInto(folder, "src/shapes.ts", block("sending.md", "// src/shapes.ts"));
  writeInto(folder, "src/main.ts", MAIN);
  world = await startSqlWorld();
  pool = new Pool({ connectionString: world.postgres.url });
  app = await (await import(pathToFileURL(join(folder, "src/main.ts")).href)).open(
    world.postgres.url,
  );
});
beforeEach(() => world.reset());
afterAll(async () => {
  await Promise.all([app?.end(), pool?.end()]);
  await world?.stop();
});

test("the recipe compiles with the libraries' types", async () => {
  const config = { extends: "../../tsconfig.json", include: ["src", "../../sst-env.d.ts"] };
  writeInto(folder, "tsconfig.json", JSON.stringify(config));
  expect(await shell(folder, TSC)).toBe("");
});

describe.each(LIBRARIES)("%s", (library) => {
  test("the event of a commit is handled, and that of a rollback is not", async () => {
    const { send, deliver } = createQueue(world);
    await app[library]((client) => send(client, invoice()));
    await rolledBack(
      app[library](async (client) => {
        await send(client, invoice());
        throw ROLL_BACK;
      }),
    );
    expect((await deliver(database(pool))).summary).toEqual(["sent", "rolled-back"]);
    expect(await world.balance()).toBe(1);
  });

  test("send refuses the library's own transaction, and names the recipe", async () => {
    const { send, records } = createQueue(world);
    await expect(app[library]((_, own) => send(own, invoice()))).rejects.toThrow(RECIPE);
    expect([records, await world.balance()]).toEqual([[], 0]);
  });
});

test("the recipe's order and its event commit together, or not at all", async () => {
  await world.postgres.query("create table orders (id text, yen int)");
  const bodies: string[] = [];
  const toQueue = vi.spyOn(sqs, "send").mockImplementation(async ({ input }) => {
    const [{ Id, MessageBody }] = Object(input).Entries;
    if (bodies.push(MessageBody) === 1) return { Successful: [{ Id, MessageId: Id }] };
    return { Failed: [{ Id, Code: "AccessDenied", SenderFault: true }] };
  });
  const queue = world.aws.messaging.events.url;
  Object.assign(Resource, { Orders: { type: "todoke.index.Todoke", queue } });
  onTestFinished(() => {
    toQueue.mockRestore();
    Reflect.deleteProperty(Resource, "Orders");
  });
  await app.placeOrder("O-1");
  await expect(app.placeOrder("O-2")).rejects.toThrow("AccessDenied");
  expect(await world.postgres.query("select id from orders")).toEqual([{ id: "O-1" }]);

  const { orderPlacedShape } = await import(pathToFileURL(join(folder, "src/shapes.ts")).href);
  const registry = createRegistry([defineEvent({ ...orderPlacedShape, notify: () => ({}) })]);
  const consumer = wireConsumer({
    ...world.aws.host,
    ...world.inbox,
    registry,
    database: database(pool),
  });
  const records = bodies
    .slice(0, 2)
    .map((body) => createQueueRecord(body, { messageId: randomUUID() }));
  const { events } = await consumer.process(records, () => 30_000);
  expect(summarizeOutcomes(events.map(({ outcome }) => outcome))).toEqual(["sent", "rolled-back"]);
});
