import { PublishCommand, type SNSClient } from "@aws-sdk/client-sns";
import { escapeForSlack, postToWebhook, SLACK_TIMEOUT_MILLISECONDS } from "../slack-webhook.ts";
import type { Message } from "./message.ts";

/** @throws Error if the message may not have arrived. Its text holds no secret. */
export type Deliver = (message: Message, link: string | undefined) => Promise<void>;

/** @see https://docs.slack.dev/reference/block-kit/composition-objects/text-object */
export const toSlack =
  (webhook: string): Deliver =>
  async ({ heading, lines }, link) => {
    const text = [heading, ...lines].join("\n");
    const section = (content: object) => ({ type: "section", text: content });
    const { ok, status } = await postToWebhook(webhook, {
      // For notifications, and for services that have Slack's interface but no blocks.
      text: escapeForSlack([text, link].filter(Boolean).join("\n")),
      mrkdwn: false,
      unfurl_links: false,
      blocks: [
        // Slack finds no mention, link or format in `plain_text`.
        section({ type: "plain_text", text, emoji: false }),
        ...(link ? [section({ type: "mrkdwn", text: `<${escapeForSlack(link)}>` })] : []),
      ],
    });
    if (!ok) throw new Error(`Slack answered ${status}`);
  };

/** SNS refuses a longer subject. */
const SUBJECT_CHARACTERS = 99;

export const toTopic =
  (sns: SNSClient, TopicArn: string): Deliver =>
  async ({ heading, lines }, link) => {
    const Subject = heading.slice(0, SUBJECT_CHARACTERS).toWellFormed();
    const Message = [heading, ...lines, link].filter(Boolean).join("\n");
    await sns.send(new PublishCommand({ TopicArn, Subject, Message }), {
      abortSignal: AbortSignal.timeout(SLACK_TIMEOUT_MILLISECONDS),
    });
  };
