import { SNSClient } from "@aws-sdk/client-sns";
import { DELIVER_MILLISECONDS } from "@todoke/sweeper/alerts/alerter";
import { expect, test } from "vitest";
import { SLACK_TIMEOUT_MILLISECONDS } from "../slack-webhook.ts";
import { createTopicDelivery } from "./deliver.ts";

/** @returns what SNS would give a subscriber with this protocol */
async function receivedBy(protocol: string, lines: readonly string[]): Promise<string> {
  const sns = new SNSClient();
  let published: { Message?: string; MessageStructure?: string } = {};
  sns.middlewareStack.add(
    () =>
      async ({ input }) => {
        published = Object(input);
        return { output: { $metadata: {} }, response: {} };
      },
    { step: "initialize" },
  );
  const message = { heading: "[shop] Mail is stalled.", lines, path: "/subscribers" };
  await createTopicDelivery(sns, "arn:aws:sns:::alerts")(
    message,
    "https://shop.example/subscribers",
  );
  const { Message = "", MessageStructure } = published;
  if (MessageStructure !== "json") return Message;
  const byProtocol = JSON.parse(Message);
  return byProtocol[protocol] ?? byProtocol.default;
}

const TEXT = "[shop] Mail is stalled.\n771 notifications wait.\nhttps://shop.example/subscribers";

test.each(["email", "sms", "sqs", "lambda"])("%s gets plain text", async (protocol) => {
  expect(await receivedBy(protocol, ["771 notifications wait."])).toBe(TEXT);
});

test("Amazon Q gets a custom notification", async () => {
  expect(JSON.parse(await receivedBy("https", ["771 notifications wait."]))).toEqual({
    version: "1.0",
    source: "custom",
    content: { description: TEXT },
  });
});

test("an operator's reason mentions no one in Amazon Q", async () => {
  const { content } = JSON.parse(await receivedBy("https", ["Reason: @here <!channel>"]));
  expect(content.description).toContain("Reason: @\u200bhere <\u200b!channel>");
});

test("a post to Slack ends in the time that the sweeper keeps for a delivery", () => {
  expect(SLACK_TIMEOUT_MILLISECONDS).toBeLessThanOrEqual(DELIVER_MILLISECONDS);
});
