interface Stage {
  /** Email addresses that get the alarms. Without any, the stage has no alarms. */
  readonly onCall?: readonly string[];
  /** Posts alerts in this language to the incoming webhook in the secret `AlertWebhook`. */
  readonly alerts?: "en" | "ja";
  /** Email addresses that get every notification. */
  readonly emails?: readonly string[];
  /** Posts every notification to the incoming webhook in the secret `SlackWebhook`. */
  readonly slack?: boolean;
}

/**
 * Settings by stage, so that a personal stage does not email customers. Each address must confirm
 * its subscription, in an email from AWS.
 *
 * These are not environment variables: a deploy from a shell without one would change the stage.
 */
const stages: Readonly<Record<string, Stage>> = {
  production: { onCall: [], emails: [], slack: false },
};

export const stage: Stage = stages[$app.stage] ?? {};
