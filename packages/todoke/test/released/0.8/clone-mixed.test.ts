// A clone of version 0.8 that has taken some of today's example files, and then all of them.

import { appendFileSync, cpSync, globSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { close, listen } from "@todoke/local/base/server";
import { root } from "@todoke/testing/root";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { useClone } from "../harness/clone.ts";
import { countReservedTea, teaOrder } from "../harness/example.ts";
import { frozenPath } from "../harness/frozen.ts";
import { unpackState } from "../harness/stored.ts";
import { createSystem, type System } from "../harness/system.ts";
import { until } from "../harness/until.ts";

const clone = useClone("0.8");
const reason = "a test of version 0.8";
const sources = { "0.8": frozenPath("0.8", "clone"), today: root };
type Version = keyof typeof sources;

const posts: string[] = [];
const slack = createServer(async (request, response) => {
  posts.push(await text(request));
  response.end("ok");
});
const countPosts = (orderId: string) => posts.filter((post) => post.includes(orderId)).length;

beforeAll(async () => {
  await unpackState(clone, "clone-");
  appendFileSync(
    clone.path("infra/subscribers.ts"),
    `events.subscribe("Slack", { handler: "packages/functions/src/slack.handler", link: [new sst.Secret("SlackWebhook")] });`,
  );
  const webhook = `http://127.0.0.1:${await listen(slack)}`;
  writeFileSync(clone.path(".env"), `SST_SECRET_SlackWebhook=${webhook}\n`);
});
afterAll(() => close(slack));

function takeFiles(version: Version, pattern: string): void {
  for (const file of globSync(pattern, { cwd: sources[version] }))
    cpSync(join(sources[version], file), clone.path(file));
}

async function startWith(domain: Version, handlers: Version): Promise<System> {
  takeFiles(domain, "packages/orders/src/*.ts");
  takeFiles(handlers, "packages/functions/src/*.ts");
  const shop = createSystem(clone);
  onTestFinished(async () => {
    await shop.stop();
  });
  await shop.startExample(clone.folder);
  await shop.change({ demo_events: false });
  return shop;
}

/** @returns the outcomes that both subscribers log for this copy */
async function publishAgain(shop: System, id: string): Promise<string[]> {
  const listOutcomes = () =>
    shop
      .log()
      .filter((line) => line.event_id === id && ["done", "skipped"].includes(line.outcome))
      .filter((line) => line.service !== "consumer")
      .map((line) => line.outcome);
  const earlier = listOutcomes().length;
  const events = { event_ids: [id] };
  await shop.post("/jobs", { action: "event.republish", events, force: true, reason });
  const hasBoth = (outcomes: string[]) => outcomes.length === 2;
  return until(`both have ${id}`, () => listOutcomes().slice(earlier), hasBoth);
}

test("today's domain runs with the handlers of 0.8", async () => {
  const shop = await startWith("today", "0.8");
  await shop.post("/consumer/resume", { reason });
  // Slack is new in this state, so it gets its first receipt here.
  expect((await publishAgain(shop, "handled")).toSorted()).toEqual(["done", "skipped"]);
  await shop.afterSweeps(
    "both orders are reserved",
    async () => (await countReservedTea(shop)) === 111,
  );
  expect(countPosts("handled")).toBe(1);
});

test.for([
  ["0.8", 1_111],
  ["today", 2_111],
] as const)(
  "today's handlers, with the domain of %s, find the receipts of both subscribers",
  async ([domain, reserved]) => {
    const shop = await startWith(domain, "today");
    expect(await publishAgain(shop, "handled")).toEqual(["skipped", "skipped"]);
    expect(countPosts("handled")).toBe(1);

    const orderId = `domain-of-${domain}`;
    await shop.send(teaOrder(orderId, 1_000));
    await until("Slack has the new order", () => countPosts(orderId) === 1);
    await until("it is reserved", async () => (await countReservedTea(shop)) === reserved);
  },
);
