// The two ways to deliver the sweeper's alerts: a Slack webhook, or an SNS topic.
import { PublishCommand, type SNSClient } from "@aws-sdk/client-sns";
import { DELIVER_MILLISECONDS, type Deliver } from "@todoke/sweeper/alerts/alerter";
import { escapeForSlack, postToWebhook } from "../slack-webhook.ts";

/** @see https://docs.slack.dev/reference/block-kit/composition-objects/text-object */
export const createSlackDelivery =
  (webhook: string): Deliver =>
  async ({ heading, lines }, link) => {
    const text = [heading, ...lines].join("\n");
    const toSection = (content: object) => ({ type: "section", text: content });
    const { ok, status } = await postToWebhook(webhook, {
      // For notifications, and for services that have Slack's interface but no blocks.
      text: escapeForSlack([text, link].filter(Boolean).join("\n")),
      mrkdwn: false,
      unfurl_links: false,
      blocks: [
        // Slack finds no mention, link or format in `plain_text`.
        toSection({ type: "plain_text", text, emoji: false }),
        ...(link ? [toSection({ type: "mrkdwn", text: `<${escapeForSlack(link)}>` })] : []),
      ],
    });
    if (!ok) throw new Error(`Slack answered ${status}`);
  };

/** SNS refuses a longer subject. */
const SUBJECT_CHARACTERS = 99;

/**
 * SNS gives each subscriber the text for its protocol. Amazon Q subscribes with HTTPS and drops plain
 * text, so that protocol gets its format. Mail and all others get plain text.
 */
export const createTopicDelivery =
  (sns: SNSClient, TopicArn: string): Deliver =>
  async ({ heading, lines }, link) => {
    const Subject = heading.slice(0, SUBJECT_CHARACTERS).toWellFormed();
    const text = [heading, ...lines].join("\n");
    const Message = JSON.stringify({
      default: [text, link].filter(Boolean).join("\n"),
      https: formatForAmazonQ(text, link),
    });
    await sns.send(new PublishCommand({ TopicArn, Subject, Message, MessageStructure: "json" }), {
      abortSignal: AbortSignal.timeout(DELIVER_MILLISECONDS),
    });
  };

/** @see https://docs.aws.amazon.com/chatbot/latest/adminguide/custom-notifs.html */
function formatForAmazonQ(text: string, link: string | undefined): string {
  // Amazon Q has no plain text, and an operator's reason must not mention anyone. So a zero-width
  // space is put after the first character of "@here" and "<!channel>".
  const withoutMentions = text.replace(/[@<]/g, "$&\u200b");
  const description = [withoutMentions, link].filter(Boolean).join("\n");
  return JSON.stringify({ version: "1.0", source: "custom", content: { description } });
}
