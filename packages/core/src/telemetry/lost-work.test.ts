import {
  DynamoDBClient,
  TransactionConflictException,
  type UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { expect, test, vi } from "vitest";
import { toOpsTable } from "../ops/table.ts";
import { createLostWorkReporter } from "./lost-work.ts";

test("a warning explains another of its event only in the same batch, and some are only logged", async () => {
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
  const failed = { code: "failed_after_once", cause: "Error" } as const;

  reporter.beside(undefined)({ code: "once_repeated" }, source);
  reporter.noteUnlessExplained(failed, source);
  await reporter.save(() => 30_000);
  expect(saved).toEqual(["once_repeated"]);

  reporter.noteUnlessExplained(failed, source);
  await reporter.save(() => 30_000);
  expect(saved).toEqual(["once_repeated", "failed_after_once"]);

  const changed = { code: "follow_up_id_changed", type: "mail", isOnlyLogged: true } as const;
  reporter.beside(undefined)(changed, source);
  reporter.beside(undefined)({ code: "handler_work_failed", cause: "Error" }, source);
  await reporter.save(() => 30_000);
  expect(saved.slice(2)).toEqual(["handler_work_failed"]);
});

test("a warning that meets an operator's mark is saved in the same batch", async () => {
  const conflict = new TransactionConflictException({ message: "", $metadata: {} });
  const send = vi.fn().mockRejectedValueOnce(conflict).mockResolvedValue({});
  const dynamodb = Object.assign(new DynamoDBClient(), { send });
  const reporter = createLostWorkReporter({ ...toOpsTable(dynamodb, "Ops"), clock: () => 0 });
  reporter.beside(undefined)({ code: "once_repeated" });
  await reporter.save(() => 30_000);
  expect(send.mock.settledResults.map(({ type }) => type)).toEqual(["rejected", "fulfilled"]);
});
