import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { Thing } from "../things.ts";
import { counterSchema } from "./counter-schema.ts";

const tickets = { id: "tickets" };

// The matrix's consumer with `load`. All events take their number from one row. Only the guard
// keeps two events from getting the same number.
export const counterRaised = defineEvent({
  type: "counter.raised",
  schema: counterSchema,
  eventId: ({ id }) => id,
  load: async (_, { get }) => ((await get(Thing, tickets))?.number ?? 0) + 1,
  write: ({ counter, by }, { loaded: number }) => [
    Thing.update(tickets).set({ number }),
    Thing.update({ id: counter }).add({ total: by }).set({ number }),
  ],
  notify: (_, { loaded: number }) => ({ body: { number } }),
});

export const handler = createConsumer({ events: [counterRaised] });
