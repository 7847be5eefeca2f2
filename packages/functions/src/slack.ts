import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { sleep, type TimeLeft } from "@todoke/core/base/time";
import { Resource } from "sst";
import { createSubscriber } from "./library/create-subscriber.ts";
import { withIdleLimit } from "./library/idle-connections.ts";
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
