import { defineEvent } from "@todoke/core/definition/event";
import { counterSchema } from "./counter-schema.ts";

/**
 * The event of `bench/send.ts`. It has no writes, so each SQL statement of its consumer belongs to
 * the check of whether the producer has committed.
 */
export const counterRaised = defineEvent({
  type: "counter.raised",
  schema: counterSchema,
  eventId: ({ id }) => id,
  notify: ({ by }) => ({ body: { by } }),
});
