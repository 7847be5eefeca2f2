import { setTimeout } from "node:timers/promises";
import { Resource } from "sst";
import { createSubscriber, type SubscriberHandler } from "todoke/subscriber";
import { report } from "./carrier.ts";
import type { published } from "./consumer.ts";
import { count } from "./rows.ts";
import { shapeOf } from "./shapes.ts";

const mail = async ({ eventId, body }: { eventId: string; body: object }) => void (await report(`mail/${eventId}`, body));

const subscriber = createSubscriber<typeof published>({
  on: {
    "order.placed": mail,
    "sensor.read": mail,
    "reminder.due": mail,
    /** It is slow, so that batches overlap. */
    "sale.made": () => setTimeout(300),
    "hold.placed": ({ eventId }, { send }) => send(shapeOf("hold.expired"), { id: `expired-${eventId}` }, { delaySeconds: 900 }),
    /** Its follow-up is lost. */
    async "coupon.asked"({ eventId }, { once, send }) {
      await once([count(`coupon#${eventId}`)]);
      await send(shapeOf("hold.expired"), { id: `expired-${eventId}` });
    },
    /** It finds no stock, sends a follow-up, and wants its retry to try the rows again. */
    async "stock.taken"({ eventId }, { once, send, attempt }) {
      const ConditionExpression = attempt === 1 ? "attribute_exists(pk)" : "attribute_not_exists(pk)";
      const Put = { TableName: Resource.Rows.name, Item: { pk: `stock#${eventId}` }, ConditionExpression };
      await once([{ Put }]).catch(async (error: unknown) => {
        await send(shapeOf("order.placed"), { id: `reorder-${eventId}` });
        throw error;
      });
    },
  },
});

/** A wrapper that reports each batch. It can lose its messages, as a purge of the queue does. */
export const handler: SubscriberHandler = async (event, context) => {
  if (await report("batch")) {
    await report("dropped", { count: event.Records.length });
    return { batchItemFailures: [] };
  }
  await report("running", { change: 1 });
  return subscriber(event, context).finally(() => report("running", { change: -1 }));
};
