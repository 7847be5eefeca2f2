// Todoke's consumer for an event without a notification, measured by `bench/warm.ts`.
import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { Thing } from "../things.ts";
import { counterSchema } from "./counter-schema.ts";

const counterRaised = defineEvent({
  type: "counter.raised",
  schema: counterSchema,
  eventId: ({ id }) => id,
  write: ({ counter, by }) => [Thing.update({ id: counter }).add({ total: by })],
});

export const handler = createConsumer({ events: [counterRaised] });
