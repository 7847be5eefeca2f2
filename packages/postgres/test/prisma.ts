// Prisma's client must be generated, and its packages are larger than all other dependencies
// together. So they are installed only when this test runs, and then kept.
import { hash, randomUUID } from "node:crypto";
import { existsSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installPackages, shell, TSC } from "@todoke/testing/shell";
import pg from "pg/package.json" with { type: "json" };

const VERSION = "7.10.1";
const PACKAGES = `prisma@${VERSION} @prisma/client@${VERSION} @prisma/adapter-pg@${VERSION} pg@${pg.version}`;

const schema = `generator client {
  provider            = "prisma-client"
  output              = "generated"
  importFileExtension = "ts"
  moduleFormat        = "esm"
}
datasource db {
  provider = "postgresql"
}
model invoices {
  id       String @id
  customer String
  yen      Int
  balance  balances @relation(fields: [customer], references: [id])
}
model balances {
  id  String @id
  yen Int
  invoices invoices[]
}
`;

const client = `import { PrismaPg } from "@prisma/adapter-pg";
import { Pool, type PoolConfig } from "pg";
import { guardPool } from "../../packages/postgres/src/pool.ts";
import type { TransactionOptions } from "../../packages/postgres/src/write.ts";
import { database, transaction } from "../../packages/postgres/src/prisma.ts";
import { Prisma, PrismaClient } from "./generated/client.ts";

export function open(config: PoolConfig, isGuarded: boolean) {
  const adapter = new PrismaPg(isGuarded ? guardPool(new Pool(config)) : config, { disposeExternalPool: true });
  const prisma = new PrismaClient({ adapter });
  const extended = prisma.$extends({
    query: { balances: { update: async ({ args, query }) => (await prisma.$transaction([prisma.invoices.count(), query(args)]))[1] } },
  });
  const withMethod = prisma.$extends({
    model: { balances: { async charge(lock: string, meanwhile: () => unknown) {
      const model = Prisma.getExtensionContext(this);
      if (lock) await model.$parent.$queryRawUnsafe(lock);
      const { yen } = await model.findUniqueOrThrow({ where: { id: "taro" } });
      await meanwhile();
      await model.update({ where: { id: "taro" }, data: { yen: yen - 300 } });
    } } },
  });
  const add = { where: { id: "taro" }, data: { yen: { increment: 1 } } };
  const where = { id: "taro" };
  const create = { ...where, yen: 0 };
  class Ids { #last = 0; next() { return ++this.#last; } }
  const withHelpers = prisma.$extends({
    client: {
      ids: new Ids(),
      $transaction: ((body: (tx: object) => Promise<void>, options: object) =>
        prisma.$transaction(async (tx) => {
          await tx.$executeRawUnsafe("select set_config('shop.tenant', 'a', true)");
          return body(tx);
        }, options)) as typeof prisma.$transaction,
    },
  });
  const withIds = prisma.$extends({ client: { ids: new Ids() } });
  const withOwnUpsert = prisma.$extends({
    model: { balances: { upsert() { return Prisma.getExtensionContext(this).findUniqueOrThrow({ where }); } } },
  });
  const clientFor = (name: string) => name.includes("wrapper") ? withHelpers : name.includes("replaces") ? withOwnUpsert : withIds;
  const reads: Record<string, (tx: Prisma.TransactionClient) => Promise<{ yen: number }>> = {
    "an upsert without a change": (tx) => tx.balances.upsert({ where, create, update: {} }),
    "a write that includes its wallet": async (tx) =>
      (await tx.invoices.create({ data: { id: "1", customer: "taro", yen: 1 }, include: { balance: true } })).balance,
    "a wrapper that sets the tenant": (tx) => tx.balances.findUniqueOrThrow({ where }),
    "a lock in a fragment": (tx) =>
      tx.$queryRaw\`select 1 from balances where id = \${"hanako"} \${Prisma.sql\`for update\`}\`.then(() => tx.balances.findUniqueOrThrow({ where })),
    "the usual upsert": (tx) => tx.balances.upsert({ where, create, update: add.data }),
    "an extension that replaces upsert with a read": (tx) => tx.balances.upsert({ where, create, update: add.data }),
    "a helper with a private field": async (tx) => ({ yen: Object(tx).ids.next() }),
  };
  type Query = (text: string) => Promise<unknown>;
  // @ts-expect-error: tx has the types of the generated client
  transaction(prisma, (tx) => tx.balances.create({ data: { id: 1, yen: 1 } }));
  return {
    pay: ({ id, customer, yen }: { id: string; customer: string; yen: number }, then?: (query: Query) => unknown) =>
      transaction(prisma, async (tx) => {
        await tx.invoices.create({ data: { id, customer, yen } });
        await tx.balances.update({ where: { id: customer }, data: { yen: { increment: yen } } });
        await then?.((text) => tx.$executeRawUnsafe(text));
      }),
    charge: (id: string, yen: number, meanwhile?: () => unknown) =>
      transaction(prisma, async (tx) => {
        const row = await tx.balances.findUniqueOrThrow({ where: { id } });
        await meanwhile?.();
        await tx.balances.update({ where: { id }, data: { yen: row.yen - yen } });
      }),
    readAndWrite: (name: string, meanwhile: () => unknown) =>
      transaction(Object(clientFor(name)) as typeof prisma, async (tx) => {
        const row = await reads[name]?.(tx);
        meanwhile();
        await tx.balances.update({ where, data: { yen: Number(row?.yen) + 1 } });
      }),
    chargeInExtension: (lock: string, meanwhile: () => unknown) =>
      transaction(withMethod, (tx) => tx.balances.charge(lock, meanwhile)),
    run: (body: (query: Query, build: () => void) => unknown, options?: TransactionOptions) =>
      transaction(prisma, (tx) => body((text) => tx.$executeRawUnsafe(text), () => void tx.balances.update(add)), options),
    addThroughExtension: () => transaction(extended, (tx) => tx.balances.update(add)),
    addNested: () =>
      transaction(prisma, async (tx) => {
        await tx.$transaction((inner) => inner.balances.update(add));
        await tx.balances.count({ where: { yen: { equals: tx.balances.fields.yen } } });
      }),
    begin: (body: (tx: object, query: Query) => Promise<unknown>) =>
      prisma.$transaction((tx) => body(tx, (text) => tx.$executeRawUnsafe(text)), { timeout: 60_000 }),
    db: prisma,
    database: database(prisma),
    outside: (text: string) => prisma.$executeRawUnsafe(text),
    end: () => prisma.$disconnect(),
  };
}
`;

const id = hash("sha256", PACKAGES + schema + client).slice(0, 8);
const shared = join(import.meta.dirname, "../../../.todoke", `prisma-${VERSION}-${id}`);

/** @returns a module that exports `open` */
export async function installPrisma(): Promise<string> {
  const module = join(shared, "client.ts");
  if (existsSync(module)) return module;
  const own = `${shared}-${randomUUID()}`;
  try {
    await generateIn(own);
    renameSync(own, shared);
  } catch (error) {
    rmSync(own, { recursive: true, force: true });
    // Another test file may have been faster.
    if (!existsSync(module)) throw error;
  }
  return module;
}

/** @throws Error with the compiler's messages */
export async function checkPrismaTypes(): Promise<string> {
  await installPrisma();
  return shell(shared, TSC);
}

async function generateIn(folder: string): Promise<void> {
  // Generating needs no schema engine. With this variable set, Prisma does not download one.
  const env = {
    ...process.env,
    CHECKPOINT_DISABLE: "1",
    PRISMA_SCHEMA_ENGINE_BINARY: process.execPath,
  };
  const tsconfig = { extends: "../../tsconfig.json", include: ["client.ts"] };
  await installPackages(folder, PACKAGES);
  writeFileSync(join(folder, "schema.prisma"), schema);
  writeFileSync(join(folder, "client.ts"), client);
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(tsconfig));
  await shell(folder, "node node_modules/prisma/build/index.js generate", env);
}
