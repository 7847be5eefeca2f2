// An app in which each step leads to the next: through a timer, a delayed follow-up, or `RetryAfter`.
import { defineEvent, RetryAfter, timer } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import * as z from "zod";

const Wait = z.object({ by: z.enum(["timer", "delay", "retry"]), seconds: z.number() });
export type Wait = z.infer<typeof Wait>;
const Step = z.object({ id: z.string(), step: z.int(), waits: z.array(Wait) });
type Step = z.infer<typeof Step>;

const shape = {
  type: "step.due" as const,
  schema: Step,
  eventId: ({ id, step }: Step) => `${id}/${step}`,
};
const toNext = ({ id, step, waits }: Step): Step => ({ id, step: step + 1, waits });

export const stepDue = defineEvent({
  ...shape,
  write(step, { recordedAt }) {
    const wait = step.waits[step.step];
    if (wait?.by !== "timer") return [];
    return [timer(new Date(Date.parse(recordedAt) + wait.seconds * 1_000), shape, toNext(step))];
  },
  notify: (step) => ({ body: { step } }),
});

export const consumer = createConsumer({ events: [stepDue] });

export const collector = createSubscriber<[typeof stepDue]>({
  on: {
    "step.due": async ({ body: { step } }, { send, attempt }) => {
      const wait = step.waits[step.step];
      if (wait?.by === "retry" && attempt === 1) throw new RetryAfter(wait.seconds);
      if (wait === undefined || wait.by === "timer") return;
      const delaySeconds = wait.by === "delay" ? wait.seconds : undefined;
      await send(stepDue, toNext(step), { delaySeconds });
    },
  },
});
