import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { inspect } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import * as slack from "./post.ts";

// packages/functions/test/slack.test.ts tests the rate limit, on DynamoDB.
const unlimited = { takeTurn: async () => true, pause: async () => {} };
const postTo = (url: string, one: ReturnType<typeof notification>) =>
  slack.postTo(url, one, unlimited, () => 30_000);

const posts: string[] = [];
let status = 200;
const server = createServer(async (request, response) => {
  posts.push(await text(request));
  response.writeHead(status, { location: "/elsewhere" }).end("ok");
});
let webhook = "";
beforeAll(async () => {
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  const address = server.address();
  const port = address && typeof address === "object" ? address.port : 0;
  webhook = `http://127.0.0.1:${port}/services/T0/B0/very-secret`;
});
afterAll(() => server.close());

const notification = (subject: string, body: unknown) => ({
  eventId: "A-1",
  eventType: "order.placed",
  subject,
  body,
});

test("posts subject and body, escapes mentions, and shortens a long body", async () => {
  await postTo(webhook, notification("Order placed", { order_id: 9007199254740993n }));
  await postTo(webhook, notification("<!channel> & co", "<https://example.com|click>"));
  await postTo(webhook, notification("Long", `${"x".repeat(2_999)}😀 and more`));
  expect(posts.splice(0).map((post) => JSON.parse(post).text)).toEqual([
    '*Order placed*\n```{"order_id":9007199254740993}```',
    "*&lt;!channel&gt; &amp; co*\n```&lt;https://example.com|click&gt;```",
    `*Long*\n\`\`\`${"x".repeat(2_999)}\u{fffd}…\`\`\``,
  ]);
});

test("leaves no connection open, because Lambda may purge it before the next post", async () => {
  const arrived = once(server, "request");
  await postTo(webhook, notification("S", "payload"));
  const [, response] = await arrived;
  expect(posts.splice(0)).toHaveLength(1);
  expect(response.shouldKeepAlive).toBe(false);
});

test.each([302, 404, 500])("throws when Slack answers %i, so that SQS redelivers", async (code) => {
  status = code;
  await expect(postTo(webhook, notification("S", "payload"))).rejects.toThrow(/Slack .* event A-1/);
  expect(posts.splice(0)).toHaveLength(1);
});

test("a connection error reveals neither the webhook nor the payload", async () => {
  server.prependOnceListener("request", (request) =>
    request.once("end", () => request.socket.destroy()),
  );
  const post = postTo(webhook, notification("S", "payload"));
  const error: unknown = await post.catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(Error);
  // As it is logged: with its stack and its cause.
  expect(inspect(error)).not.toMatch(/very-secret|payload/);
});
