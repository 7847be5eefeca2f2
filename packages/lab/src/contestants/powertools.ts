// A consumer with Powertools' idempotency, which the matrix and the bench compare with Todoke's.
import { publish, write } from "./contestant.ts";
import { createPowertoolsHandler, EVENT_ID } from "./powertools-handler.ts";

export const handler = createPowertoolsHandler(EVENT_ID, async (record) => {
  await write(record);
  await publish(record);
});
