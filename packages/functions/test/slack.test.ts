import { once } from "node:events";
import { createServer } from "node:http";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createPace } from "@todoke/functions/slack/pace";
import { postTo } from "@todoke/functions/slack/post";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, onTestFinished, test } from "vitest";

const world = useWorld(() => startWorld({ tables: { SlackInbox: subscriberInbox } }));

let now = 0;

/** A Slack that answers 429 once for each `Retry-After` given, with a clock that only waits move. */
async function startSlack(...retryAfters: string[]) {
  now += 86_400_000;
  const start = now;
  const postedAt: number[] = [];
  const server = createServer((_, response) => {
    postedAt.push(now - start);
    const seconds = retryAfters.shift();
    response.writeHead(seconds === undefined ? 200 : 429, { "retry-after": seconds ?? "" }).end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const address = server.address();
  const url = `http://127.0.0.1:${typeof address === "object" && address?.port}`;
  /** Each post comes from another instance of the function. */
  const post = () => {
    const pace = createPace({
      dynamodb: world.client("slack"),
      tableName: "SlackInbox",
      clock: () => now,
      sleep: async (milliseconds) => {
        now += milliseconds;
      },
    });
    const end = now + 30_000;
    const notification = { eventId: "A-1", eventType: "t", subject: "S", body: "b" };
    return postTo(url, notification, pace, () => end - now);
  };
  return { post, postedAt };
}

test("all instances together post one message a second", async () => {
  const { post, postedAt } = await startSlack();
  for (let count = 0; count < 3; count++) await post();
  expect(postedAt).toEqual([0, 1_000, 2_000]);
});

test("waits for Retry-After, or one second if it is invalid, and posts again", async () => {
  const { post, postedAt } = await startSlack("7", "soon");
  await post();
  expect(postedAt).toEqual([0, 7_000, 8_000]);
});

test("a Retry-After beyond the timeout causes a redelivery, and stops other instances too", async () => {
  const { post, postedAt } = await startSlack("60");
  await expect(post()).rejects.toThrow("rate limit");
  await expect(post()).rejects.toThrow("rate limit");
  now += 50_000;
  await post();
  expect(postedAt).toEqual([0, 60_000]);
});
