import { type ConsumerHandler, createConsumer, defineEvent } from "todoke";
import * as z from "zod";
import { call } from "./call.ts";
import { report } from "./carrier.ts";
import { denyOnFault } from "./role.ts";
import { count } from "./rows.ts";
import { shapeOf } from "./shapes.ts";

denyOnFault("TodokeDeadLetters");

const write = (_: unknown, { eventId }: { eventId: string }) => [count(`count#${eventId}`)];

export const published = (["order.placed", "sale.made", "charge.due", "coupon.asked", "label.asked", "loop.turned"] as const).map((type) => defineEvent({ ...shapeOf(type), notify: () => ({ body: {} }) }));

const consumer = createConsumer({
  events: [
    ...published,
    ...["payjp.charge.succeeded", "gitlab.push", "depot.packed"].map((type) => defineEvent({ type, schema: z.looseObject({}), eventId: (_, { id }) => id, write })),
    defineEvent({ ...shapeOf("quote.asked"), load: ({ id }) => call(`load/${id}`), write }),
    // It forgets to return its writes.
    defineEvent({ ...shapeOf("stock.counted"), write: (() => {}) as never }),
  ],
});

/** A wrapper that fails on an empty batch. */
export const handler: ConsumerHandler = async (event, context) => {
  const [first] = event.Records;
  if (first === undefined) {
    await report("empty-batch");
    throw new TypeError("The batch is empty");
  }
  if (first.messageId === "todoke-probe") await report("probe");
  return (await consumer(event, context)) ?? undefined;
};
