// Todoke's consumer with `load`. `bench/warm.ts` compares it with `bench-load-pattern.ts`.
import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { Thing } from "../things.ts";
import { counterSchema } from "./counter-schema.ts";

const counterRaised = defineEvent({
  type: "counter.raised",
  schema: counterSchema,
  eventId: ({ id }) => id,
  load: async ({ counter, by }, { get }) =>
    Number((await get(Thing, { id: counter }))?.total ?? 0) + by,
  write: ({ counter }, { loaded: total }) => [Thing.update({ id: counter }).set({ total })],
  notify: (_, { loaded: total }) => ({ body: { total } }),
});

export const handler = createConsumer({ events: [counterRaised] });
