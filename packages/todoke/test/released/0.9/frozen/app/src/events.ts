import { defineEvent, GiveUp, timer } from "todoke";
import * as z from "zod";
import { report } from "./carrier.ts";
import { count } from "./rows.ts";

export const Due = z.object({ id: z.string().min(1), at: z.iso.datetime({ offset: true }) });
const DAY_MILLISECONDS = 86_400_000;

export const holdExpired = defineEvent({
  type: "hold.expired",
  schema: Due,
  eventId: ({ id, at }) => `expired/${id}/${at}`,
  async load({ id }) {
    if (id === "refused" && (await report("expire"))) throw new GiveUp("The carrier is closed");
  },
  write: ({ id }) => [count(`expired#${id}`)],
  notify: ({ id }) => ({ body: { hold_id: id } }),
});

/** It sets a timer for each time. Two events with the same `id` set the same timers. */
export const holdPlaced = defineEvent({
  type: "hold.placed",
  schema: z.object({ eventId: z.string().min(1), id: z.string(), times: z.array(z.string()) }),
  eventId: ({ eventId }) => eventId,
  write: ({ id, times }) => [count(`placed#${id}`), ...times.map((at) => timer(new Date(at), holdExpired, { id, at }))],
});

const dayPassedShape = {
  type: "day.passed",
  schema: Due.extend({ daysLeft: z.int() }),
  eventId: ({ id, at }: z.infer<typeof Due>) => `day/${id}/${at}`,
} as const;

/** It sets its own next timer. */
export const dayPassed = defineEvent({
  ...dayPassedShape,
  write({ id, at, daysLeft }) {
    const next = new Date(Date.parse(at) + DAY_MILLISECONDS);
    const timers = daysLeft > 0 ? [timer(next, dayPassedShape, { id, at: next.toISOString(), daysLeft: daysLeft - 1 })] : [];
    return [count(`days#${id}`), ...timers];
  },
});

export const parcelPacked = defineEvent({
  type: "parcel.packed",
  schema: z.object({ id: z.string().min(1) }),
  eventId: ({ id }) => id,
  notify: () => ({ body: {} }),
});
