import { defineEvent, unlessSuperseded } from "@todoke/core";
import { processBatch } from "@todoke/core/consumer/process";
import { createRegistry } from "@todoke/core/definition/event";
import { createJsonResponse, parseTransactItems } from "@todoke/local/faults/wire";
import { buildMessage } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, onTestFinished, test } from "vitest";
import * as z from "zod";

const world = useWorld(startWorld);

const schema = z.object({
  id: z.string(),
  table: z.string().default("Orders"),
  level: z.number().default(1),
});
type Changes = Partial<Parameters<typeof defineEvent<typeof schema, string, object>>[0]>;

/** Delivers one batch to a definition with these changes. */
async function deliver(changes: Changes, ...payloads: z.input<typeof schema>[]) {
  const definition = defineEvent({
    type: "tank.filled",
    schema,
    eventId: ({ id }) => id,
    write: ({ id, table, level }) => [{ Put: { TableName: table, Item: { order_id: id, level } } }],
    notify: () => ({ body: "filled" }),
    ...changes,
  });
  const records = payloads.map((data) => buildMessage({ type: "tank.filled", data }));
  const registry = createRegistry([definition]);
  const { events } = await processBatch(records, () => 30_000, { ...world.processor, registry });
  return events.map(({ outcome }) => outcome);
}
const results = async (...given: Parameters<typeof deliver>) =>
  (await deliver(...given)).map((one) => ("reason" in one ? one.reason : one.kind));

test.each(["Missing", "Forbidden"])("the table %s holds back only its own event", async (table) => {
  const answer = createJsonResponse(400, {
    __type: "com.amazon.coral.service#AccessDeniedException",
  });
  const stop = world.gateway.onCall((call) =>
    parseTransactItems(call).some((item) => item.table === "Forbidden")
      ? { kind: "answer", answer }
      : { kind: "pass" },
  );
  onTestFinished(() => void stop());
  expect(
    await deliver({}, { id: `${table}-1` }, { id: `${table}-2`, table }, { id: `${table}-3` }),
  ).toMatchObject([
    { kind: "sent" },
    { kind: "given-back", error: expect.stringContaining(`tables: ProcessedEvents, ${table}`) },
    { kind: "sent" },
  ]);
});

const fail = (): never => {
  throw new Error("a bad deploy");
};

test.each<[string, Changes, string]>([
  ["notify throws", { notify: fail }, "definition_failed"],
  ["write throws", { write: fail }, "definition_failed"],
  ["identity throws", { identity: fail }, "definition_failed"],
  ["the schema throws", { schema: schema.refine(fail) }, "definition_failed"],
  ["the schema refuses it", { schema: schema.refine(() => false) }, "schema_failed"],
  ["SNS would refuse it", { notify: () => ({ subject: "" }) }, "notification_refused"],
  [
    "the topic would refuse it",
    { notify: () => ({ body: "x".repeat(300_000) }) },
    "notification_too_large",
  ],
  [
    "DynamoDB refuses it",
    {
      write: () => [
        { Update: { TableName: "Orders", Key: { order_id: "" }, UpdateExpression: "REMOVE a" } },
      ],
    },
    "write_refused",
  ],
])(
  "a recorded event is still a duplicate after a deploy in which %s",
  async (id, changes, reason) => {
    await deliver({}, { id });
    expect(await results(changes, { id }, { id: `${id}, new` })).toEqual(["skipped", reason]);
    await world.rows.expire(id);
    expect(await results(changes, { id })).toEqual(["skipped"]);
    expect(await deliver(changes, { id, level: 2 })).toMatchObject([{ kind: "dead-lettered" }]);
  },
);

test("a pending event is published from its row, although its definition now throws", async () => {
  world.faults.add({ service: "sns", fault: { kind: "refuse" } });
  await deliver({}, { id: "unsent" });
  world.faults.clear();
  const match = ({ body }: { body: Buffer }) => body.includes("ProcessedEvents");
  world.faults.add({ operation: "BatchGetItem", match, fault: { kind: "refuse" } });
  expect(await results({ notify: fail }, { id: "unsent" })).toEqual(["given-back"]);
  world.faults.clear();
  expect(await results({ notify: fail }, { id: "unsent" }, { id: "unsent" })).toEqual([
    "published-only",
    "skipped",
  ]);
  expect(await world.published()).toMatchObject([{ body: "filled" }]);
});

test("a superseded event stays superseded after its row is deleted", async () => {
  const row = { TableName: "Orders", Key: { order_id: "gauge" } };
  const highest: Changes = {
    write: ({ level }) => [
      unlessSuperseded({
        Update: {
          ...row,
          UpdateExpression: "SET peak = :level",
          ConditionExpression: "attribute_not_exists(peak) OR peak <= :level",
          ExpressionAttributeValues: { ":level": level },
        },
      }),
    ],
  };
  await deliver(highest, { id: "high", level: 9 });
  world.faults.add({ operation: "PutItem", fault: { kind: "refuse" } });
  expect(await results(highest, { id: "low" })).toEqual(["given-back"]);
  world.faults.clear();
  const atOnce = await Promise.all([1, 2].map(() => results(highest, { id: "low" })));
  expect(atOnce.flat()).toEqual(["superseded", "superseded"]);
  await deliver({ write: () => [{ Delete: row }] }, { id: "removed" });
  expect(await results(highest, { id: "low" }, { id: "low", level: 2 })).toEqual([
    "superseded",
    "payload_mismatch",
  ]);
  expect(await world.rows.order("gauge")).toBeUndefined();
});
