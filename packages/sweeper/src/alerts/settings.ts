import { asObject } from "@todoke/core/base/object";

/** The variable `TODOKE_ALERTS`, as the component or the local system writes it. */
export interface AlertSettings {
  /** The app, the stage and the component. */
  readonly name: string;
  readonly language?: "en" | "ja" | undefined;
  readonly timeZone?: string | undefined;
  /** The dashboard's URL. With `dashboard: false` there is none, and alerts have no link. */
  readonly url?: string | undefined;
  /** The name of the linked secret with Slack's webhook URL. */
  readonly slackSecret?: string | undefined;
  /** With neither this nor `slackSecret`, alerts are only logged. */
  readonly topicArn?: string | undefined;
}

export type AlertWording = Pick<AlertSettings, "language" | "timeZone">;

/**
 * Checks the values in the component's argument `alerts`. Its type is `unknown`, because SST runs a
 * configuration without checking its types.
 *
 * @param typeOf SST's name for the type of a resource, such as `sst.aws.SnsTopic`
 * @returns an error message, if it is invalid
 */
export function findAlertsFault(
  alerts: unknown,
  typeOf: (resource: unknown) => string | undefined,
): string | undefined {
  const { slack, topic, language = "en", timeZone } = asObject(alerts);
  if ((slack === undefined) === (topic === undefined)) {
    return 'alerts needs either slack or topic. For example: alerts: { slack: new sst.Secret("AlertWebhook") }';
  }
  if (slack !== undefined && typeOf(slack) !== "sst.sst.Secret") {
    return "alerts.slack is not a secret. Pass the result of new sst.Secret(…), and set the webhook's URL with sst secret set.";
  }
  if (topic !== undefined && typeOf(topic) !== "sst.aws.SnsTopic") {
    return "alerts.topic is not a topic. Pass the result of new sst.aws.SnsTopic(…) or sst.aws.SnsTopic.get(…).";
  }
  if (language !== "en" && language !== "ja") return 'alerts.language must be "en" or "ja".';
  try {
    // Intl converts any value to a text, and checks it.
    new Intl.DateTimeFormat("en", { timeZone: timeZone as string | undefined });
    return undefined;
  } catch {
    return 'alerts.timeZone is not a time zone. Use a name such as "Asia/Tokyo".';
  }
}
