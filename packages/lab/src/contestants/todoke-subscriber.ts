// The matrix's subscriber that writes to DynamoDB.
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import { Thing } from "../things.ts";

export const handler = createSubscriber({
  name: "lab",
  inbox: "SubscriberInbox",
  on: ({ body }, { once }) => {
    // The lab's producer always sends this field.
    const { counter } = body as { readonly counter: string };
    return once([Thing.update({ id: counter }).add({ total: 1 })]);
  },
});
