// Ten real consumers charge three wallets by reading and writing, and are killed by SIGKILL.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { app } from "@todoke/testing/app/app";
import { awsPauses, startWhole } from "@todoke/testing/app/whole";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { startPgBouncer, usesPgBouncer } from "@todoke/testing/postgres/pgbouncer";
import { startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clients } from "./clients.ts";
import { installPrisma } from "./prisma.ts";
import { installPrisma8 } from "./prisma-8.ts";

const WALLETS = ["a", "b", "c"];
const CHARGES = Array.from({ length: 300 }, (_, index) => ({
  id: `charge/${index}`,
  wallet: WALLETS[index % WALLETS.length],
  yen: 1 + index,
}));
const CONSUMERS = 10;

let postgres: TestPostgres;
let prisma7: string;
let prisma8: string;
beforeAll(async () => {
  postgres = await startPostgres();
  await postgres.query("drop table todoke_receipts");
  [prisma7, prisma8] = await Promise.all([installPrisma(), installPrisma8(postgres.url)]);
  await postgres.query("create table balances (id text primary key, yen int not null)");
});
afterAll(() => postgres?.stop());

/** A function is bundled, so its handler must name its client in an import. */
function buildHandler(name: string, url: string): string {
  const quote = JSON.stringify;
  const [file, client] = {
    Prisma: [prisma7, `module.open({ connectionString: ${quote(url)}, max: 1 }, true)`],
    "Prisma 8": [prisma8, "module"],
  }[name] ?? [
    join(import.meta.dirname, "clients.ts"),
    `await module.clients.find(({ name }) => name === ${quote(name)}).open(${quote(url)}, false)`,
  ];
  return `import * as module from ${quote(file)};
    import { createWalletConsumer } from ${quote(join(import.meta.dirname, "wallets-consumer.ts"))};
    export const handler = createWalletConsumer(${client});`;
}

describe.runIf(usesPgBouncer).each(["on the server", "behind PgBouncer"])("%s", (place) => {
  test.each([...clients.map(({ name }) => name), "Prisma 8"])(
    "%s: the sums are exact",
    async (name) => {
      const table = name === "Prisma 8" ? "orders" : "balances";
      await postgres.query(`delete from todoke_receipts; delete from ${table};
      insert into ${table} (id, yen) select unnest('{${WALLETS}}'::text[]), 0`);
      await using cleanup = new AsyncDisposableStack();
      const pooler = place === "behind PgBouncer" ? await startPgBouncer(postgres.url) : undefined;
      cleanup.defer(async () => pooler?.stop());
      const { url } = pooler ?? postgres;
      const { hostname: host, port, username, password } = new URL(url);
      const link = { host, port: Number(port), username, password, database: "postgres" };
      const directory = await createScratchDirectory();
      cleanup.defer(directory.remove);
      const module = join(directory.path, "consumer.ts");
      writeFileSync(module, buildHandler(name, url));
      const { system, stop } = await startWhole({
        app: {
          consumer: {
            module,
            environment: { SST_RESOURCE_Database: JSON.stringify(link) },
          },
          sweeper: app.sweeper,
          subscribers: {},
          tables: {},
        },
        stateDirectory: join(directory.path, "state"),
        fresh: false,
        concurrency: CONSUMERS,
        ...awsPauses,
        sweepIntervalSeconds: 86_400,
        onProblem: () => undefined,
      });
      cleanup.defer(stop);

      // Some consumers die between the two databases.
      const writers = new Set<string>();
      let writes = 0;
      system.faults.add({
        operation: "TransactWriteItems",
        match: ({ caller }) => writers.add(caller) && ++writes % 6 === 0,
        fault: { kind: "refuse" },
        times: 3,
        onHit: ({ caller }) => system.kill(caller),
      });
      const { events } = system.messaging;
      const messages = [...CHARGES, ...CHARGES.slice(0, 50)].map((data) =>
        toMessage(JSON.stringify({ type: "wallet.charged", data })),
      );
      await sendMessages(system.clients.sqs, events.url, messages);
      await expect.poll(() => system.consumer.underWay, { interval: 10 }).toBe(CONSUMERS);

      // Others die wherever they are, also inside a transaction.
      for (const [index, count] of [100, 150, 200].entries()) {
        await expect
          .poll(() => postgres.query("select from todoke_receipts").then(({ length }) => length), {
            interval: 10,
          })
          .toBeGreaterThan(count);
        system.kill([...writers].at(-1 - index) ?? "");
      }
      await expect
        .poll(
          () => {
            // The messages of a killed consumer are hidden.
            if (system.consumer.underWay === 0) system.moveClock(3_600);
            return system.messaging.oldestIn(events);
          },
          { timeout: 300_000 },
        )
        .toBeUndefined();

      const sumOf = (id: string) =>
        CHARGES.reduce((sum, { wallet, yen }) => sum - (wallet === id ? yen : 0), 0);
      expect(await postgres.query(`select id, yen from ${table} order by id`)).toEqual(
        WALLETS.map((id) => ({ id, yen: sumOf(id) })),
      );
      expect(system.killed).toBe(6);
    },
  );
});
