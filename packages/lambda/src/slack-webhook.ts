/** Shorter than a function's timeout, so that the log can name Slack as the cause. */
export const SLACK_TIMEOUT_MILLISECONDS = 5_000;

/**
 * @param webhook the URL of an incoming webhook
 * @throws Error if Slack does not answer
 * @see https://docs.slack.dev/messaging/sending-messages-using-incoming-webhooks
 */
export async function postToWebhook(webhook: string, message: object): Promise<Response> {
  const request = fetch(webhook, {
    method: "POST",
    // `fetch` ends an idle connection with a timer, which does not run while Lambda freezes the
    // process. So the next post could get a connection that Lambda has purged.
    headers: { "content-type": "application/json", connection: "close" },
    body: JSON.stringify(message),
    redirect: "error",
    signal: AbortSignal.timeout(SLACK_TIMEOUT_MILLISECONDS),
  });
  const response = await request.catch((error: unknown) => {
    if (!URL.canParse(webhook)) throw new Error("The secret is not the URL of a Slack webhook");
    // The error may quote the URL, which is a secret. So only its name is logged.
    const name = error instanceof Error ? error.name : "unknown error";
    throw new Error(`Slack could not be reached: ${name}`);
  });
  // Unread bodies keep their connection busy.
  await response.body?.cancel();
  return response;
}

/** https://docs.slack.dev/messaging/formatting-message-text#escaping */
export const escapeForSlack = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
