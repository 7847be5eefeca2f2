import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { buildMessage, typeOf } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { afterEach, expect, test } from "vitest";
import * as z from "zod";

/** A test sets this, as a deploy would change the definition. */
let titlePrefix = "";
afterEach(() => {
  titlePrefix = "";
});

const listed = defineEvent({
  type: "listed",
  schema: z.object({
    id: z.string(),
    title: z.string().default("a"),
    at: z.int().nullable().default(1),
    test: z.string().default("listedAt <= :at"),
  }),
  eventId: ({ id }) => id,
  write: ({ id, title, at, test }) => [
    {
      Update: {
        TableName: "Books",
        Key: { id },
        UpdateExpression: "SET shelf = :shelf, title = :title",
        ConditionExpression: `attribute_not_exists(listedAt) OR ${test}`,
        ExpressionAttributeValues: { ":shelf": "a", ":title": titlePrefix + title, ":at": at },
      },
    },
  ],
  notify: () => ({}),
});

const Books = {
  fields: { id: "string", shelf: "string", title: "string" },
  primaryIndex: { hashKey: "id" },
  globalIndexes: { byTitle: { hashKey: "shelf", rangeKey: "title" } },
} as const;

const world = useWorld(() =>
  startWorld({ registry: createRegistry([listed], { typeOf }), tables: { Books } }),
);

test.each([
  ["no time", { at: null }, "operand type: NULL"],
  ["undeclared", { test: "#at <= :at" }, "name used in the document path is not defined"],
  ["underscore", { test: "_version <= :at" }, 'token: "_"'],
  ["long key", { title: "あ".repeat(342) }, "Index Key title"],
])(
  "in a batch, only the event that DynamoDB refuses is a dead letter: %s",
  async (id, data, text) => {
    const payloads = [{ id: `before ${id}` }, { id, ...data }, { id: `after ${id}` }];
    const { events } = await world.process(
      payloads.map((data) => buildMessage({ type: "listed", data })),
    );
    expect(events.map(({ outcome }) => outcome.kind)).toEqual(["sent", "dead-lettered", "sent"]);
    expect((await world.deadLetters()).filter(({ eventId }) => eventId === id)).toMatchObject([
      { detail: expect.stringContaining(text) },
    ]);
  },
);

test("an event that is recorded stays a duplicate if its key has become too long", async () => {
  const deliver = async () =>
    (await world.process([buildMessage({ type: "listed", data: { id: "twice" } })])).events;
  await deliver();
  titlePrefix = "x".repeat(1_024);
  expect(await deliver()).toMatchObject([{ outcome: { kind: "skipped" } }]);
});
