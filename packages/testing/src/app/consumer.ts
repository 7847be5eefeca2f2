// The consumer of the tests' own app, `app` in app.ts.
import { createConsumer } from "@todoke/lambda/create-consumer";
import { events, typeOf } from "../domain.ts";

export const handler = createConsumer({ events, typeOf });
