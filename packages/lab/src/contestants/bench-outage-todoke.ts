import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { counterSchema } from "./counter-schema.ts";

// The consumer that `bench/outage.ts` measures. Its `load` always fails while DynamoDB works, so
// each attempt pays for all of its calls. DynamoDB would not charge for calls that it refuses.
const counterRaised = defineEvent({
  type: "counter.raised",
  schema: counterSchema,
  eventId: ({ id }) => id,
  load: async () => {
    throw new Error("The price API answered 503");
  },
  write: () => [],
});

export const handler = createConsumer({ events: [counterRaised] });
