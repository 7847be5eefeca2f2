import {
  DynamoDBClient,
  TransactionConflictException,
  type UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { expect, test, vi } from "vitest";
import { toOpsTable } from "../ops/table.ts";
import { createLostWorkReporter } from "./lost-work.ts";

test("a warning that means no lost work, or is only logged, is not saved", async () => {
  const saved: unknown[] = [];
  const dynamodb = Object.assign(new DynamoDBClient(), {
    send: async ({ input }: UpdateItemCommand) =>
      saved.push(input.ExpressionAttributeValues?.[":code"]?.S),
  });
  const reporter = createLostWorkReporter(
    { ...toOpsTable(dynamodb, "Ops"), clock: () => 0 },
    "Mail",
  );
  const source = { type: "order.placed", eventId: "A" };
  const failed = { code: "handler_work_failed", cause: "Error" } as const;

  reporter.note({ ...failed, isOnlyLogged: true }, source);
  reporter.note({ code: "unused_transaction" }, source);
  await reporter.save(() => 30_000);
  expect(saved).toEqual([]);

  reporter.note(failed, source);
  await reporter.save(() => 30_000);
  expect(saved).toEqual(["handler_work_failed"]);
});

test("a warning that meets an operator's mark is saved in the same batch", async () => {
  const conflict = new TransactionConflictException({ message: "", $metadata: {} });
  const send = vi.fn().mockRejectedValueOnce(conflict).mockResolvedValue({});
  const dynamodb = Object.assign(new DynamoDBClient(), { send });
  const reporter = createLostWorkReporter({ ...toOpsTable(dynamodb, "Ops"), clock: () => 0 });
  reporter.beside(undefined)({ code: "sql_late_query" });
  await reporter.save(() => 30_000);
  expect(send.mock.settledResults.map(({ type }) => type)).toEqual(["rejected", "fulfilled"]);
});
