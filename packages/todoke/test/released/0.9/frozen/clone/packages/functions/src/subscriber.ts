import type { events } from "@todoke/domain";
import { on } from "@todoke/domain/subscriber";
import { Resource } from "sst";
import { createSubscriber } from "todoke/subscriber";

declare module "sst" {
  export interface Resource {
    SubscriberInbox: { type: "sst.aws.Dynamo"; name: string };
  }
}

/** Its receipts are stored under this `name` and in this `inbox`, so keep both. */
export const handler = createSubscriber<typeof events>({
  name: "subscriber",
  inbox: Resource.SubscriberInbox.name,
  on,
});
