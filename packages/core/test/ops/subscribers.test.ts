import { listSubscriberInboxes, setSubscriberInboxes } from "@todoke/core/ops/subscribers";
import { toOpsTable } from "@todoke/core/ops/table";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, test } from "vitest";

const world = useWorld(startWorld);

test("lists the subscribers' inboxes of every page", async () => {
  const dynamodb = world.client("test");
  // DynamoDB may end a page at any item.
  dynamodb.middlewareStack.add(
    (next) => (args) => next({ ...args, input: { ...args.input, Limit: 2 } }),
    { step: "initialize" },
  );
  const table = toOpsTable(dynamodb, "Ops");
  await setSubscriberInboxes(["AuditInbox", "MailInbox", "StockInbox"], table);
  expect(await listSubscriberInboxes(table)).toEqual(["AuditInbox", "MailInbox", "StockInbox"]);
});
