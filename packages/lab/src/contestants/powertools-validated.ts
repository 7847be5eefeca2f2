import { Thing } from "../things.ts";
import { dynamodb, publish } from "./contestant.ts";
import { counterSchema } from "./counter-schema.ts";
import { EVENT_ID, powertoolsHandler } from "./powertools-handler.ts";

Thing.setClient(dynamodb);

// The same schema and the same entity as in Todoke's handler.
export const handler = powertoolsHandler(EVENT_ID, async (record) => {
  const { counter, by } = counterSchema.parse(JSON.parse(record.body));
  await Thing.update({ id: counter }).add({ total: by }).go();
  await publish(record);
});
