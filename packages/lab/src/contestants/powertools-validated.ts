import { Thing } from "../things.ts";
import { dynamodb, publish } from "./contestant.ts";
import { counterSchema } from "./counter-schema.ts";
import { createPowertoolsHandler, EVENT_ID } from "./powertools-handler.ts";

Thing.setClient(dynamodb);

// Powertools' idempotency with the same Zod schema and the same ElectroDB entity as in Todoke's
// handler. The bench uses it to separate the cost of these libraries from Todoke's.
export const handler = createPowertoolsHandler(EVENT_ID, async (record) => {
  const { counter, by } = counterSchema.parse(JSON.parse(record.body));
  await Thing.update({ id: counter }).add({ total: by }).go();
  await publish(record);
});
