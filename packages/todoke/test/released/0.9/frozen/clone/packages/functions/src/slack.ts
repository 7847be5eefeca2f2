import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { sleep, type TimeLeft } from "@todoke/core/base/time";
import { withIdleLimit } from "@todoke/lambda/idle-connections";
import { Resource } from "sst";
import { createSubscriber } from "todoke/subscriber";
import { createPace } from "./slack/pace.ts";
import { postTo } from "./slack/post.ts";

// SST declares these only if Slack is enabled. This file must compile without it too.
declare module "sst" {
  export interface Resource {
    SlackInbox: { type: "sst.aws.Dynamo"; name: string };
    SlackWebhook: { type: "sst.sst.Secret"; value: string };
  }
}

const inbox = Resource.SlackInbox.name;
const pace = createPace({
  dynamodb: withIdleLimit(new DynamoDBClient()),
  tableName: inbox,
  clock: Date.now,
  sleep,
});

/** The time left of the current invocation. Lambda runs one invocation at a time in each instance. */
let invocationTimeLeft: TimeLeft = () => 0;

/** Its receipts are stored under this `name` and in this `inbox`, so keep both. */
const subscriber = createSubscriber({
  name: "slack",
  inbox,
  on: (notification) => postTo(Resource.SlackWebhook.value, notification, pace, invocationTimeLeft),
});

/** Posts each notification to a channel once. */
export const handler: typeof subscriber = (event, context) => {
  invocationTimeLeft = () => context.getRemainingTimeInMillis();
  return subscriber(event, context);
};
