import type { events } from "@todoke/domain";
import { on } from "@todoke/domain/subscriber";
import { Resource } from "sst";
import { createSubscriber } from "./library/create-subscriber.ts";

declare module "sst" {
  export interface Resource {
    SubscriberInbox: { type: "sst.aws.Dynamo"; name: string };
  }
}

/** The subscriber of the example domain. */
export const handler = createSubscriber<typeof events>({
  name: "subscriber",
  inbox: Resource.SubscriberInbox.name,
  on,
});
