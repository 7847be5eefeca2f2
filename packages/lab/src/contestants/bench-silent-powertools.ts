// Powertools' idempotency without a notification. `bench/warm.ts` compares it with
// `bench-silent-todoke.ts`.
import { write } from "./contestant.ts";
import { EVENT_ID, powertoolsHandler } from "./powertools-handler.ts";

export const handler = powertoolsHandler(EVENT_ID, write);
