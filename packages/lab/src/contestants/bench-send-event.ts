import { defineEvent } from "@todoke/core/definition/event";
import { counterSchema } from "./counter-schema.ts";

/** It has no writes, so each statement of its consumer belongs to the check of the commit. */
export const counterRaised = defineEvent({
  type: "counter.raised",
  schema: counterSchema,
  eventId: ({ id }) => id,
  notify: ({ by }) => ({ body: { by } }),
});
