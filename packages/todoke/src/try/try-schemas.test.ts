import { defineEvent } from "@todoke/core";
import { toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import { expect, test } from "vitest";
import * as z from "zod";
import { tryConsumer } from "./try-event.ts";

const ping = { type: "ping", schema: z.object({}), eventId: () => "1" };
/** What TypeBox builds, as a program without a type check passes it. */
const schema = Object({ type: "object", properties: {} });

test("a JSON Schema is named in its dead letter, and the consumer handles its other types", async () => {
  const events = [
    defineEvent({ ...ping, type: "boxed", schema }),
    defineEvent({
      ...ping,
      type: "reading",
      load: (_, { get }) => get("Rows", { pk: "1" }, schema),
    }),
    defineEvent(ping),
  ];
  const messages = events.map(({ type }) => ({ body: { type, data: {} } }));
  const refused = (owner: string) => ({
    reason: "definition_failed",
    detail: expect.stringContaining(`The schema of ${owner} is not a Standard Schema`),
  });
  expect((await tryConsumer({ events }, messages)).events).toMatchObject([
    refused("boxed"),
    refused("get()"),
    { outcome: "recorded" },
  ]);
});

test("send names a JSON Schema, in a shape and in a definition", () => {
  for (const given of [{ ...ping, schema }, defineEvent({ ...ping, schema })])
    expect(() => toOutgoingEvents(given, {})).toThrow("of ping is not a Standard Schema");
});

test("send accepts a shape whose schema is a function", () => {
  const callable = Object.assign(() => {}, { "~standard": ping.schema["~standard"] });
  expect(toOutgoingEvents({ ...ping, schema: callable }, {})).toMatchObject([{ eventId: "1" }]);
});
