import { createConsumer } from "@todoke/lambda/create-consumer";
import { reminderEvents } from "../reminders.ts";

export const handler = createConsumer({ events: reminderEvents });
