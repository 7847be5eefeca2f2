import { createSubscriber } from "todoke/subscriber";
import { report } from "./carrier.ts";
import type { holdExpired, parcelPacked } from "./events.ts";
import { count } from "./rows.ts";

export const handler = createSubscriber<[typeof holdExpired, typeof parcelPacked]>({
  on: {
    "hold.expired": async ({ body }) => void (await report(`mail/${body.hold_id}`)),
    async "parcel.packed"({ eventId }, { once, remember, idempotencyKey, idempotencyUuid }) {
      const label = await remember(async () => crypto.randomUUID());
      const fault = await report(`ship/${eventId}`, { label, idempotencyKey, idempotencyUuid });
      if (fault) throw new Error(fault);
      await once([count(`shipped#${eventId}`)]);
    },
  },
});
