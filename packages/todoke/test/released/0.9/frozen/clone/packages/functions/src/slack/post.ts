import { stringifyJson } from "@todoke/core/base/json";
import type { TimeLeft } from "@todoke/core/base/time";
import {
  escapeForSlack,
  postToWebhook,
  SLACK_TIMEOUT_MILLISECONDS,
} from "@todoke/lambda/slack-webhook";
import type { ReceivedNotification } from "todoke/subscriber";
import type { Pace } from "./pace.ts";

/** Slack cuts a text off after 40,000 characters; about one screen is enough for a channel. */
const BODY_CHARACTERS = 3_000;

/** Time for one post, and for marking the notification as handled. */
const RESERVE_MILLISECONDS = SLACK_TIMEOUT_MILLISECONDS + 1_500;

/** A wrong header must not stop the channel for days. */
const MAX_RETRY_AFTER_SECONDS = 3_600;

/**
 * Posts within Slack's rate limit, and retries after a 429 while there is time.
 *
 * @param webhook the URL of an incoming webhook
 * @throws Error if the notification was not posted. SQS then redelivers it.
 */
export async function postTo(
  webhook: string,
  notification: ReceivedNotification,
  pace: Pace,
  timeLeft: TimeLeft,
): Promise<void> {
  const { eventId } = notification;
  while (await pace.takeTurn(() => timeLeft() - RESERVE_MILLISECONDS)) {
    const { ok, status, headers } = await post(webhook, notification);
    if (ok) return;
    if (status !== 429) throw new Error(`Slack answered ${status} to event ${eventId}`);
    const seconds = Number(headers.get("retry-after")) || 1;
    await pace.pause(Math.min(seconds, MAX_RETRY_AFTER_SECONDS) * 1_000, timeLeft);
  }
  throw new Error(`Slack's rate limit left no time to post event ${eventId}. SQS redelivers it.`);
}

function post(
  webhook: string,
  { eventId, subject, body }: ReceivedNotification,
): Promise<Response> {
  const text = formatSlackText(subject, typeof body === "string" ? body : stringifyJson(body));
  return postToWebhook(webhook, { text }).catch(({ message }: Error) => {
    throw new Error(`${message}, for event ${eventId}`);
  });
}

function formatSlackText(subject = "Notification", body: string): string {
  const beginning = escapeForSlack(body.slice(0, BODY_CHARACTERS).toWellFormed());
  const rest = body.length > BODY_CHARACTERS ? "…" : "";
  return `*${escapeForSlack(subject)}*\n\`\`\`${beginning}${rest}\`\`\``;
}
