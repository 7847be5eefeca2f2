import { existsSync } from "node:fs";
import type { NotificationHandler } from "@todoke/core/subscriber/subscriber";
import { createSubscriber } from "@todoke/lambda/create-subscriber";

const count: NotificationHandler = async ({ eventId }, { once }) => {
  const Key = { order_id: `audit ${eventId}` };
  const add = { UpdateExpression: "ADD audits :one", ExpressionAttributeValues: { ":one": 1 } };
  await once([{ Update: { TableName: "Orders", Key, ...add } }]);
};

/**
 * A subscriber for tests of a deploy that is rolled back. If the file `ROLLED_BACK` exists when its
 * process starts, it lacks the handler for "counted".
 */
export const audit = createSubscriber({
  name: "audit",
  inbox: "AuditInbox",
  on: { moved: count, ...(!existsSync(process.env.ROLLED_BACK ?? "") && { counted: count }) },
});
