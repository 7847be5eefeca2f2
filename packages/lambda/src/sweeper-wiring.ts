// Connects the sweeper to Lambda's variables, its log and CloudWatch.
import { SNSClient } from "@aws-sdk/client-sns";
import type { Deliver } from "@todoke/sweeper/alerts/alerter";
import type { AlertSettings } from "@todoke/sweeper/alerts/settings";
import type { SweeperOptions } from "@todoke/sweeper/options";
import { Resource } from "sst";
import { createSlackDelivery, createTopicDelivery } from "./alerts/deliver.ts";
import { withIdleLimit } from "./idle-connections.ts";
import { log } from "./log.ts";
import { operations } from "./operations.ts";
import { createQueueAge } from "./queue-age.ts";
import { toRegionConfig } from "./region.ts";
import {
  reportDeadLetters,
  reportProblems,
  reportSubscribers,
  reportSweep,
  reportTasks,
} from "./report.ts";
import { createWebhookCounts } from "./webhook-counts.ts";

const { TODOKE_ALERTS } = process.env;
const settings: AlertSettings | undefined = TODOKE_ALERTS ? JSON.parse(TODOKE_ALERTS) : undefined;

const { slackSecret, topicArn } = settings ?? {};
const publish =
  topicArn && createTopicDelivery(withIdleLimit(new SNSClient(toRegionConfig(topicArn))), topicArn);

const deliver: Deliver = async (message, link) => {
  // The secret is read here and not at the start, because a missing link must not stop the sweeper.
  if (slackSecret)
    await createSlackDelivery(Reflect.get(Resource, slackSecret).value)(message, link);
  if (publish) await publish(message, link);
  log("sweeper", "WARN", "alert", { alert: message });
};

export const sweeperOptions: SweeperOptions = {
  operations,
  log: (...line) => log("sweeper", ...line),
  report: {
    sweep: reportSweep,
    deadLetters: reportDeadLetters,
    subscribers: reportSubscribers,
    problems: reportProblems,
    tasks: reportTasks,
  },
  oldestMessage: createQueueAge(),
  webhookCounts: createWebhookCounts(operations.tables.ProcessedEvents),
  alerts: settings && { settings, deliver },
};
