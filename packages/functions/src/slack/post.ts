import { stringifyJson } from "@todoke/core/base/json";
import type { TimeLeft } from "@todoke/core/base/time";
import type { ReceivedNotification } from "@todoke/core/subscriber/subscriber";
import type { Pace } from "./pace.ts";

/** Shorter than the function's timeout, so that the log can name Slack as the cause. */
const TIMEOUT_MILLISECONDS = 5_000;

/** Slack cuts a text off after 40,000 characters; about one screen is enough for a channel. */
const BODY_CHARACTERS = 3_000;

/** Time for one post, and for marking the notification as handled. */
const RESERVE_MILLISECONDS = TIMEOUT_MILLISECONDS + 1_500;

/** A wrong header must not stop the channel for days. */
const MAX_RETRY_AFTER_SECONDS = 3_600;

/**
 * Posts within Slack's rate limit, and retries after a 429 while there is time.
 *
 * @param webhook the URL of an incoming webhook
 * @throws Error if the notification was not posted. SQS then redelivers it.
 * @see https://docs.slack.dev/messaging/sending-messages-using-incoming-webhooks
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

async function post(webhook: string, notification: ReceivedNotification): Promise<Response> {
  const { eventId, subject, body } = notification;
  const text = textOf(subject, typeof body === "string" ? body : stringifyJson(body));
  const answer = fetch(webhook, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ text }),
    redirect: "error",
    signal: AbortSignal.timeout(TIMEOUT_MILLISECONDS),
  });
  const response = await answer.catch((error: unknown) => {
    // The error may quote the URL, which is a secret. So only its name is logged.
    const name = error instanceof Error ? error.name : "unknown error";
    throw new Error(`Slack could not be reached for event ${eventId}: ${name}`);
  });
  // Unread bodies keep their connection busy.
  await response.body?.cancel();
  return response;
}

function textOf(subject = "Notification", body: string): string {
  const beginning = plain(body.slice(0, BODY_CHARACTERS).toWellFormed());
  const rest = body.length > BODY_CHARACTERS ? "…" : "";
  return `*${plain(subject)}*\n\`\`\`${beginning}${rest}\`\`\``;
}

/** https://docs.slack.dev/messaging/formatting-message-text#escaping */
const plain = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
