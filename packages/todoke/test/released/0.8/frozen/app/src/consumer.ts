import { Resource } from "sst";
import { createConsumer, defineEvent } from "todoke";
import * as z from "zod";
import { reminderDue, reminderSet } from "./bookings.ts";
import { count } from "./rows.ts";
import { shapeOf } from "./shapes.ts";

const notified = (["order.placed", "sale.made", "coupon.asked", "stock.taken", "hold.placed"] as const).map((type) => defineEvent({ ...shapeOf(type), notify: () => ({ body: {} }) }));

const sensorRead = defineEvent({
  type: "sensor.read",
  schema: z.object({ id: z.string(), value: z.number() }),
  eventId: ({ id }) => id,
  write: ({ id }) => [count(`count#${id}`)],
  notify: ({ value }) => ({ body: { value } }),
});

/** Several writes to one table. The write for a seat that is taken fails. */
const seatsBooked = defineEvent({
  type: "seats.booked",
  schema: z.object({ id: z.string(), seats: z.array(z.string()) }),
  eventId: ({ id }) => id,
  write: ({ seats }) => seats.map((seat) => ({ Put: { TableName: Resource.Rows.name, Item: { pk: `seat#${seat}` }, ConditionExpression: "attribute_not_exists(pk)" } })),
});

export const published = [...notified, sensorRead, reminderDue];

export const handler = createConsumer({
  events: [...published, reminderSet, seatsBooked, defineEvent({ ...shapeOf("hold.expired"), write: ({ id }) => [count(`count#${id}`)] })],
});
