// An app with the code of docs/recipes/prisma-8.md. Like Prisma 7, it is installed only when its
// test runs, and then kept.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { block, writeInto } from "@todoke/testing/manual";
import { installPackages, shell, TSC } from "@todoke/testing/shell";
import pg from "pg/package.json" with { type: "json" };

const VERSION = "8.0.1";
const PACKAGES = ["postgres", "framework", "family-sql", "target-postgres", "toolchain"]
  .map((name) => `@prisma/orm-${name}@${VERSION}`)
  .concat(`pg@${pg.version}`, "@types/pg@8.23.1", "zod@4.6.7");
const folder = join(import.meta.dirname, "../../../.todoke", `prisma-${VERSION}`);

const models = `// use prisma-8

capabilities {
  +postgres18
  +postgresDriver
}
model Customer {
  id       String    @id
  invoices Invoice[]
  @@map("customers")
}
model Invoice {
  id         String   @id
  customerId String
  yen        Int
  customer   Customer @relation(fields: [customerId], references: [id])
  @@map("bills")
}
model Order {
  id  String @id
  yen Int
  @@map("orders")
}
`;

const files = {
  // What `prisma contract emit` does. The package of that command is far larger than the ORM.
  "emit.mjs": `import { writeFileSync } from "node:fs";
    import { defineConfig } from "@prisma/orm-postgres/config";
    import { createPostgresControlClient } from "@prisma/orm-postgres/control";
    const { contract } = defineConfig({ contract: import.meta.dirname + "/src/prisma/contract.prisma" });
    const result = await createPostgresControlClient().emit({ contractConfig: contract });
    if (!result.ok) throw new Error(JSON.stringify(result.failure));
    writeFileSync("src/prisma/contract.json", result.value.contractJson);
    writeFileSync("src/prisma/contract.d.ts", result.value.contractDts);`,
  // What `prisma db init` does.
  "init.mjs": `import { createPostgresControlClient } from "@prisma/orm-postgres/control";
    import contract from "./src/prisma/contract.json" with { type: "json" };
    const client = createPostgresControlClient({ connection: process.argv[2] });
    const invocation = { cwd: process.cwd(), dbGiven: true };
    const result = await client.dbInit({ contract, mode: "apply", migrationsDir: "migrations", invocation });
    await client.close();
    if (!result.ok) throw new Error(JSON.stringify(result.failure));`,
  "src/prisma/db.ts": `import { contractFromJson } from "@prisma/orm-postgres/static";
    import type { Contract } from "./contract.d.ts";
    import json from "./contract.json" with { type: "json" };
    export const contract = contractFromJson<Contract>(json);`,
  "src/links.d.ts": `import "sst";
    declare module "sst" {
      interface Resource { Database: Record<"host" | "username" | "password" | "database", string> & { port: number } }
    }`,
  "src/app.ts": `import postgres from "@prisma/orm-postgres/runtime";
    import { transaction } from "todoke/pg";
    import { modelsIn, pool } from "./orm.ts";
    import { contract } from "./prisma/db.ts";
    export { invoicePaid } from "./paid.ts";
    export { placeOrder } from "./place-order.ts";
    export { orderPlacedShape } from "./shapes.ts";
    export { pool };
    export const db = postgres({ contract, pg: pool });
    const run = (body: (models: Awaited<ReturnType<typeof modelsIn>>) => PromiseLike<unknown>) =>
      transaction(pool, async (tx) => body(await modelsIn(tx)));
    // @ts-expect-error: the models have the types of the contract
    run(({ Order }) => Order.create({ id: 1, yen: 1 }));
    export const createNested = (id: string, then: () => void) =>
      run(({ Customer }) => Customer.create({ id, invoices: (many) => many.create([{ id, yen: 1 }]) }).then(then));
    export const charge = (id: string, yen: number, meanwhile: () => unknown) =>
      run(async ({ Order }) => {
        const row = await Order.where({ id }).all().firstOrThrow();
        await meanwhile();
        await Order.where({ id }).updateFirst({ yen: row.yen - yen });
      });
    export const readMissing = () => run(({ Customer }) => Customer.where({ id: "none" }).all().firstOrThrow());
    export const connectMissing = () =>
      run(({ Invoice }) => Invoice.create({ id: "I-1", yen: 1, customer: (one) => one.connect({ id: "none" }) }));`,
  "tsconfig.json": JSON.stringify({
    extends: "../../tsconfig.json",
    include: ["src", "../../sst-env.d.ts"],
  }),
};

/** Checks the app's types, and lets Prisma create its tables. @returns the app's main module */
export async function installPrisma8(url: string): Promise<string> {
  if (!existsSync(join(folder, "src/prisma/contract.json")))
    await installPackages(folder, `--config.autoInstallPeers=true ${PACKAGES.join(" ")}`);
  for (const [file, text] of Object.entries(files)) writeInto(folder, file, text);
  for (const file of ["src/orm.ts", "src/paid.ts", "src/place-order.ts"]) {
    // The manual's imports are for a bundler. Node needs the extension.
    const code = block("recipes/prisma-8.md", `// ${file}`);
    writeInto(folder, file, code);
  }
  writeInto(folder, "src/shapes.ts", block("sending.md", "// src/shapes.ts"));
  const receipts = block("recipes/prisma-8.md", "model TodokeReceipt");
  writeInto(folder, "src/prisma/contract.prisma", models + receipts);
  await shell(folder, `node emit.mjs; node init.mjs "${url}"; ${TSC}`);
  return join(folder, "src/app.ts");
}
