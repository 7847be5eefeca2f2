// A clone of version 0.9 that has merged today's sources, and has kept its own files.

import { appendFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { close, listen } from "@todoke/local/base/server";
import { describe, expect, onTestFinished, test } from "vitest";
import { expectStatus, summaryOf } from "../harness/app.ts";
import { useClone } from "../harness/clone.ts";
import { testClone } from "../harness/clone-tests.ts";
import { teaOrder } from "../harness/example.ts";

const clone = useClone("0.9");

testClone(clone);

describe("npm start, with changes in infra/", () => {
  const addToInfra = (code: string) => appendFileSync(clone.path("infra/subscribers.ts"), code);

  async function runOnce(...flags: string[]) {
    writeFileSync(clone.path("order.jsonl"), JSON.stringify(teaOrder("once", 1)));
    const args = ["start", "--", "--once", "--fresh", "--json", "--input", "order.jsonl", ...flags];
    return summaryOf(expectStatus(0, await clone.spawn("npm", args).ended));
  }

  test("it runs the Slack subscriber with a secret of .env, and `isLocal` is true on any stage", async () => {
    const posts: string[] = [];
    const slack = createServer(async (request, response) => {
      posts.push(await text(request));
      response.end("ok");
    });
    onTestFinished(() => close(slack));
    writeFileSync(
      clone.path(".env"),
      `SST_SECRET_SlackWebhook=http://127.0.0.1:${await listen(slack)}\n`,
    );
    addToInfra(`const link = [new sst.Secret("SlackWebhook")];
      if (isLocal) events.subscribe("Slack", { handler: "packages/functions/src/slack.handler", link });`);
    const { subscribers, configurationError } = await runOnce("--stage", "production");
    expect(Object.keys(subscribers)).toEqual(["Stock", "Slack"]);
    expect(configurationError).toBeUndefined();
    expect(posts).toEqual([expect.stringContaining("once")]);
  });

  test("it runs the plain example if the configuration needs AWS", async () => {
    addToInfra("await new Promise((resolve) => events.topic.arn.apply(resolve));");
    expect(await runOnce()).toMatchObject({ recorded: 1, configurationError: expect.any(String) });
  });
});
