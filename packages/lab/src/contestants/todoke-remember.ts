// The matrix's subscriber with `remember` and `send`. It buys a label from the lab's HTTP shop,
// sends an event with the label's number, and stores that number.
import { defineEvent } from "@todoke/core/definition/event";
import type { NotificationHandler, SubscriberContext } from "@todoke/core/subscriber/subscriber";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import * as z from "zod";
import { Thing } from "../things.ts";

const labelBought = defineEvent({
  type: "label.bought",
  schema: z.object({ id: z.string(), number: z.int() }),
  eventId: ({ id }) => id,
});

const ShopAnswer = z.object({ label: z.int() });

export const buyLabel: NotificationHandler<unknown, SubscriberContext> = async (
  { eventId: id },
  { remember, send, once },
) => {
  const { label: number } = await remember(async () => {
    const response = await fetch(`${process.env.SHOP_URL}/${id}`, { method: "POST" });
    return ShopAnswer.parse(await response.json());
  });
  await send(labelBought, { id, number });
  await once([Thing.update({ id }).add({ total: 1 }).set({ number })]);
};

export const handler = createSubscriber({ name: "lab", inbox: "SubscriberInbox", on: buyLabel });
