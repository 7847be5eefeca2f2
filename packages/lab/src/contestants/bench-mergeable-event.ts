import { mergeable } from "@todoke/core/definition/business-write";
import { defineEvent } from "@todoke/core/definition/event";
import { Thing } from "../things.ts";
import { counterSchema } from "./counter-schema.ts";

/**
 * The event of `todoke.ts`, with or without `mergeable`. It has its own file so that the model in
 * `bench/busy-row` can import it without a handler.
 */
export const defineCounter = ({ isMarked }: { readonly isMarked: boolean }) =>
  defineEvent({
    type: "counter.raised",
    schema: counterSchema,
    eventId: ({ id }) => id,
    write: ({ counter, by }) => {
      const update = Thing.update({ id: counter }).add({ total: by });
      return [isMarked ? mergeable(update) : update];
    },
    notify: ({ by }) => ({ body: { by } }),
  });
