import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { Thing } from "../things.ts";
import { counterSchema } from "./counter-schema.ts";

// Todoke's consumer in the matrix and the bench. The write has no condition, as in the handlers
// that it is compared with. So only Todoke prevents a second effect.
export const counterRaised = defineEvent({
  type: "counter.raised",
  schema: counterSchema,
  eventId: ({ id }) => id,
  write: ({ counter, by }) => [Thing.update({ id: counter }).add({ total: by })],
  notify: ({ by }) => ({ body: { by } }),
});

export const handler = createConsumer({ events: [counterRaised] });
