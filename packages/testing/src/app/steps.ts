import { defineEvent } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import * as z from "zod";

// An app whose subscriber answers each event with the next one, until the number `last`.

const stepMade = defineEvent({
  type: "step.made",
  schema: z.object({
    chain: z.string(),
    number: z.number().default(1),
    last: z.number().optional(),
    delaySeconds: z.number().optional(),
    /** The components that get the steps in turn. */
    components: z.array(z.string()).default([]),
    /** This component also gets the first step. */
    copyTo: z.string().optional(),
    /** For the notification of each odd step. */
    attributes: z.record(z.string(), z.string()).default({}),
  }),
  eventId: ({ chain, number }) => `${chain}-${number}`,
  notify: (step) => ({ body: { step }, attributes: step.number % 2 === 1 ? step.attributes : {} }),
});

export const consumer = createConsumer({ events: [stepMade] });

export const stepper = createSubscriber<[typeof stepMade]>({
  on: {
    "step.made": async ({ body: { step } }, { send }) => {
      if (step.number === step.last) return;
      if (step.copyTo && step.number === 1) await send(stepMade, step, { to: step.copyTo });
      const to = step.components[step.number % step.components.length];
      const options = { group: step.chain, delaySeconds: step.delaySeconds, ...(to && { to }) };
      await send(stepMade, { ...step, number: step.number + 1 }, options);
    },
  },
});
