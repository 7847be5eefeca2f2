import { write } from "./contestant.ts";
import { powertoolsHandler } from "./powertools-handler.ts";

// The key is the SQS message's id, as in the example of Powertools' documentation.
export const handler = powertoolsHandler("messageId", write);
