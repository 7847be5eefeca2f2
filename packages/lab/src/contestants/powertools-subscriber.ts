import { write } from "./contestant.ts";
import { createPowertoolsHandler } from "./powertools-handler.ts";

// A subscriber with Powertools' idempotency, which the matrix compares with Todoke's. The
// idempotency key is the SQS message's id, as in the example of Powertools' documentation.
export const handler = createPowertoolsHandler("messageId", write);
