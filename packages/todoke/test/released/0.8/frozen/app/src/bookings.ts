// src/bookings.ts
import { Entity } from "electrodb";
import { Resource } from "sst";
import { defineEvent, unlessSuperseded } from "todoke";
import * as z from "zod";
import { timer } from "./timers.ts";

export const Booking = new Entity({
  model: { service: "shop", entity: "booking", version: "1" },
  attributes: { bookingId: { type: "string", required: true }, revision: { type: "number" } },
  indexes: { byId: { pk: { field: "pk", composite: ["bookingId"], casing: "none" } } },
}, { table: Resource.Bookings.name });

const Revision = z.object({ bookingId: z.string().min(1), revision: z.int() });

export const reminderDue = defineEvent({
  type: "reminder.due",
  schema: Revision,
  eventId: ({ bookingId, revision }) => `reminder/${bookingId}/${revision}`,
  load: async ({ bookingId, revision }, { get }) => (await get(Booking, { bookingId }))?.revision === revision,
  notify: ({ bookingId, revision }, { loaded: isCurrent }) => (isCurrent ? { body: { booking_id: bookingId, revision } } : null),
});

export const reminderSet = defineEvent({
  type: "reminder.set",
  schema: Revision.extend({ remindAt: z.iso.datetime({ offset: true }).nullable() }),
  eventId: ({ bookingId, revision }) => `set/${bookingId}/${revision}`,
  write: ({ bookingId, revision, remindAt }) => [
    unlessSuperseded(
      Booking.update({ bookingId })
        .set({ revision })
        .where((row, { notExists, lt }) => `${notExists(row.revision)} OR ${lt(row.revision, revision)}`),
    ),
    ...(remindAt ? [timer(new Date(remindAt), reminderDue, { bookingId, revision })] : []),
  ],
});
