import { events, tables } from "./events.ts";
import { isLocal } from "./local.ts";
import { stage } from "./stage.ts";

const { emails = [], slack = false } = stage;

// The subscriber that the domain exports.
events.subscribe("Subscriber", { handler: "packages/functions/src/subscriber.handler", tables });

// `npm start -- --stage production` must not post its demo events to the real channel.
if (slack && !isLocal) {
  events.subscribe("Slack", {
    handler: "packages/functions/src/slack.handler",
    link: [new sst.Secret("SlackWebhook")],
    // Slack accepts about one message a second: https://docs.slack.dev/apis/web-api/rate-limits
    maximumConcurrency: 2,
  });
}

for (const endpoint of emails) {
  new aws.sns.TopicSubscription(`EventsTo-${endpoint}`, {
    topic: events.topic.arn,
    protocol: "email",
    endpoint,
    redrivePolicy: $jsonStringify({ deadLetterTargetArn: events.nodes.undelivered.arn }),
  });
}
