import { createConsumer } from "@todoke/lambda/create-consumer";
import { events } from "../domain.ts";

// The soak test sends every event type of the lab.
export const handler = createConsumer({ events });
