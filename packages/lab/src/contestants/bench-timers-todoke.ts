// The consumer that sets the timers for `bench/timers.ts`.
import { defineEvent } from "@todoke/core/definition/event";
import { timer } from "@todoke/core/sending/timer";
import { createConsumer } from "@todoke/lambda/create-consumer";
import * as z from "zod";

const holdExpired = defineEvent({
  type: "hold.expired",
  schema: z.object({ id: z.string(), until: z.iso.datetime() }),
  eventId: ({ id, until }) => `${id} expired ${until}`,
  write: ({ id }) => [{ Delete: { TableName: "Things", Key: { id } } }],
});

const holdsPlaced = defineEvent({
  type: "holds.placed",
  schema: z.object({ ids: z.array(z.string()), until: z.iso.datetime() }),
  eventId: ({ ids }) => `${ids[0]} placed`,
  write: ({ ids, until }) => ids.map((id) => timer(new Date(until), holdExpired, { id, until })),
});

export const handler = createConsumer({ events: [holdsPlaced, holdExpired] });
