import { createConsumer } from "@todoke/functions/create-consumer";
import { events, typeOf } from "../../../core/test/domain.ts";

export const handler = createConsumer({ events, typeOf });
