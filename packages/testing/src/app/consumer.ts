import { createConsumer } from "@todoke/functions/create-consumer";
import { events, typeOf } from "../domain.ts";

export const handler = createConsumer({ events, typeOf });
