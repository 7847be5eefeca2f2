import { defineEvent, NotYet } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import * as z from "zod";
import { reminderEvents } from "../reminders.ts";

const waitsForever = defineEvent({
  type: "waits.forever",
  schema: z.object({}),
  eventId: () => "waiting",
  load() {
    throw new NotYet("It never comes");
  },
});

export const handler = createConsumer({ events: [...reminderEvents, waitsForever] });
