// What the sweeper function uses to watch the pipeline and to send alerts.
import { SNSClient } from "@aws-sdk/client-sns";
import { createScheduledOverview } from "@todoke/api/scheduled/overview";
import { limits } from "@todoke/core/base/limits";
import { Resource } from "sst";
import { createAlerter } from "./alerts/alerter.ts";
import { type Deliver, toSlack, toTopic } from "./alerts/deliver.ts";
import type { AlertSettings } from "./alerts/settings.ts";
import { log, logFallbacks } from "./log.ts";
import { operations } from "./operations.ts";
import { createQueueAge } from "./queue-age.ts";
import { inRegionOf } from "./region.ts";
import { createWebhookCounts } from "./webhook-counts.ts";

const { TODOKE_ALERTS } = process.env;
const settings: AlertSettings | undefined = TODOKE_ALERTS ? JSON.parse(TODOKE_ALERTS) : undefined;

const { slackSecret, topicArn } = settings ?? {};
const publish = topicArn && toTopic(new SNSClient(inRegionOf(topicArn)), topicArn);

const deliver: Deliver = async (message, link) => {
  // Read late: a missing link must not stop the sweeper.
  if (slackSecret) await toSlack(Reflect.get(Resource, slackSecret).value)(message, link);
  if (publish) await publish(message, link);
  log("sweeper", "WARN", "alert", { alert: message });
};

export const readOverview = createScheduledOverview(
  {
    ...operations,
    settings: { sweepIntervalSeconds: limits.sweepIntervalSeconds },
    oldestMessage: createQueueAge(),
    logFallback: logFallbacks("sweeper"),
  },
  { probes: settings !== undefined },
);
export const webhookCounts = createWebhookCounts(operations.tables.ProcessedEvents);
export const alert = settings && createAlerter(settings, deliver, operations);
