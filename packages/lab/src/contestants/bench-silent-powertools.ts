// Powertools' idempotency without a notification. `bench/warm.ts` compares it with
// `bench-silent-todoke.ts`.
import { write } from "./contestant.ts";
import { createPowertoolsHandler, EVENT_ID } from "./powertools-handler.ts";

export const handler = createPowertoolsHandler(EVENT_ID, write);
