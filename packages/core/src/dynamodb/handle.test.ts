import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { expect, expectTypeOf, test } from "vitest";
import type { jobWrites, rowWrite } from "../dead-letters/items.ts";
import type { scanContent } from "../inbox/subscriber-items.ts";
import type { addAuditEntry } from "../ops/audit.ts";
import { type OpsTable, toOpsTable } from "../ops/table.ts";
import type { createBacklog } from "../publishing/backlog.ts";
import type { createProgressReporter } from "../telemetry/progress.ts";
import type { migrateReceipts } from "../upgrades/receipt-migration.ts";
import { pickTable, type TableClient, type TableHandle } from "./handle.ts";

type Inbox = TableHandle<"ProcessedEvents">;
type TableOf<Use extends (...args: never) => unknown> = Parameters<Use>[0];

// `npm run check` fails if one of these types is wrong.
test("a function for one table does not compile with another", () => {
  expectTypeOf<OpsTable>().toExtend<TableOf<typeof createProgressReporter>>();
  expectTypeOf<Inbox>().not.toExtend<TableOf<typeof createProgressReporter>>();
  expectTypeOf<TableClient & { clock: () => number }>().not.toExtend<
    TableOf<typeof createProgressReporter>
  >();
  expectTypeOf<OpsTable>().not.toExtend<TableOf<typeof createBacklog>>();
  expectTypeOf<OpsTable>().not.toExtend<TableOf<typeof scanContent>>();
  expectTypeOf<Inbox["tables"]>().not.toExtend<TableOf<typeof addAuditEntry>>();
  expectTypeOf<string>().not.toExtend<TableOf<typeof addAuditEntry>>();
  expectTypeOf<OpsTable>().not.toExtend<TableOf<typeof migrateReceipts>>();
  expectTypeOf<OpsTable["tables"] | string>().extract<Parameters<typeof rowWrite>[1]>().toBeNever();
  expectTypeOf<Inbox["tables"] | string>().extract<Parameters<typeof jobWrites>[2]>().toBeNever();

  const ops = toOpsTable(new DynamoDBClient(), "shop-Ops");
  expect(pickTable(ops, "Ops").tableName).toBe("shop-Ops");
  // @ts-expect-error: this handle has no inbox.
  pickTable(ops, "ProcessedEvents");
});
