import { Resource } from "sst";
import { createSubscriber, type SubscriberHandler, WriteRefused } from "todoke/subscriber";
import { call } from "./call.ts";
import { report } from "./carrier.ts";
import type { published } from "./consumer.ts";
import { count } from "./rows.ts";
import { shapeOf } from "./shapes.ts";

const subscriber = createSubscriber<typeof published>({
  on: {
    "order.placed": ({ eventId }, { idempotencyKey }) => call(`mail/${eventId}`, { idempotencyKey }),
    "sale.made": async () => {},
    async "label.asked"({ eventId }, { remember }) {
      await remember(() => call(`label/${eventId}`));
      await call(`print/${eventId}`);
    },
    /** A chain from `turn-1` to `turn-18`. */
    async "loop.turned"({ eventId }, { send }) {
      const turn = Number(eventId.slice("turn-".length));
      if (turn < 18) await send(shapeOf("loop.turned"), { id: `turn-${turn + 1}` });
    },
    /** Its follow-up is lost. */
    async "coupon.asked"({ eventId }, { once, send }) {
      await once([count(`coupon#${eventId}`)]);
      await send(shapeOf("quote.asked"), { id: `quote-${eventId}` });
    },
    /** It declines with `send`, and can fail afterwards. */
    async "charge.due"({ eventId }, { once, send }) {
      const debit = {
        TableName: Resource.Rows.name,
        Key: { pk: `wallet#${eventId}` },
        UpdateExpression: "SET yen = yen - :price",
        ConditionExpression: "attribute_exists(pk) AND yen >= :price",
        ExpressionAttributeValues: { ":price": 100 },
      };
      await once([{ Update: debit }]).catch(async (error: unknown) => {
        if (!(error instanceof WriteRefused && error.isFinal)) throw error;
        await send(shapeOf("quote.asked"), { id: `declined-${eventId}` });
        await call(`declined/${eventId}`, { reason: error.reason });
      });
    },
  },
});

/** A wrapper that can lose its messages, as a purge of the queue does. */
export const handler: SubscriberHandler = async (event, context) => {
  if (!(await report("batch"))) return subscriber(event, context);
  await report("dropped", { count: event.Records.length });
  return { batchItemFailures: [] };
};
