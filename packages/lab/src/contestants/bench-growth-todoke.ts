import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import * as z from "zod";

// The consumer that `bench/growth.ts` measures. The events have no notification, and their writes
// are plain items, because other work would hide how the cost grows.

const common = {
  schema: z.looseObject({ id: z.string(), row: z.string(), fails: z.boolean() }),
  eventId: ({ id }: { readonly id: string }) => id,
};

/** DynamoDB refuses the write of a failing event, because `status` is a reserved word. */
const add = ({ row, fails }: { readonly row: string; readonly fails: boolean }) => [
  {
    Update: {
      TableName: "Things",
      Key: { id: row },
      UpdateExpression: fails ? "ADD status :one" : "ADD n :one",
      ExpressionAttributeValues: { ":one": 1 },
    },
  },
];

const added = defineEvent({ ...common, type: "added", write: add });

const counted = defineEvent({
  ...common,
  type: "counted",
  load: async ({ row }, { get }) =>
    (await get("Things", { id: row }, z.object({ n: z.number() })))?.n ?? 0,
  write: ({ row }, { loaded }) => [
    { Put: { TableName: "Things", Item: { id: row, n: loaded + 1 } } },
  ],
});

const failedIds = new Set<string>();

/** The `load` of a failing event throws once. */
const fetched = defineEvent({
  ...common,
  type: "fetched",
  load: async ({ id, fails }) => {
    if (!fails || failedIds.has(id)) return;
    failedIds.add(id);
    throw new Error(`The service answered 503 for "${id}"`);
  },
});

export const handler = createConsumer({ events: [added, counted, fetched] });
