// The shop of testing/src/app/shop.ts, with AWS's pauses and a server in Slack's place. Its functions
// get messages only during `work`, and time passes by the moved clock, so no result depends on speed.
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setImmediate as nextTurn } from "node:timers/promises";
import { close, listen } from "@todoke/local/base/server";
import { sendMessages } from "@todoke/local/system/producer";
import { app, appFile } from "@todoke/testing/app/app";
import type { ShopFault, versions } from "@todoke/testing/app/shop";
import { awsPauses } from "@todoke/testing/app/whole";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import type { Page } from "playwright-core";
import { expect, onTestFinished } from "vitest";
import { startSystem, system } from "./system.ts";
import { open, says, textOf, unfoldProblems, verdict } from "./visit.ts";

const DASHBOARD = "https://events.example.com";

type Type = "order.placed" | "payment.received" | "price.changed" | "item.sold";
type Reader = "consumer" | "Mailer";

export interface Alert {
  /** Without the name of the app. */
  readonly heading: string;
  readonly text: string;
  /** Of its link. */
  readonly path: string;
}

async function startSlack() {
  const alerts: Alert[] = [];
  const server = createServer(async (request, response) => {
    const text = String(Object(await json(request)).text).replaceAll("&amp;", "&");
    const lines = text.split("\n");
    const path = lines.at(-1)?.replace(DASHBOARD, "") ?? "";
    alerts.push({ heading: lines[0]?.replace("[shop] ", "") ?? "", text, path });
    response.end("ok");
  });
  const webhook = `http://127.0.0.1:${await listen(server)}/hook`;
  onTestFinished(() => close(server));
  const environment = {
    TODOKE_ALERTS: JSON.stringify({ name: "shop", url: DASHBOARD, slackSecret: "Hook" }),
    SST_RESOURCE_Hook: JSON.stringify({ value: webhook }),
  };
  return { alerts, environment };
}

function partsOf(reader: Reader) {
  const { consumer, subscribers, messaging } = system;
  const source = reader === "consumer" ? consumer : subscribers[reader];
  const queue = reader === "consumer" ? messaging.events : messaging.subscriberQueues[reader];
  if (!source || !queue) throw new Error(`The shop has no ${reader}`);
  return { source, queue, pause: () => messaging.withShortPolls(source.pause()) };
}

/** Lets a function take all messages that are due. */
export async function work(reader: Reader): Promise<void> {
  const { source, queue, pause } = partsOf(reader);
  const due = () => system.messaging.inspect(queue).ready;
  if (due() === 0) return;
  source.resume();
  await expect.poll(due, { timeout: 120_000, interval: 20 }).toBe(0);
  await pause();
}

/** Lets a function take one batch. */
export async function workOneBatch(reader: Reader): Promise<void> {
  const { source, pause } = partsOf(reader);
  source.resume();
  await nextTurn();
  await pause();
}

/** Starts the shop for one test, and lets it record and send a few orders. */
export async function startShop({ fifo = false, mailer = {}, deploys = false } = {}) {
  const folder = await createScratchDirectory();
  onTestFinished(folder.remove);
  const [faultFile, module] = [join(folder.path, "fault"), join(folder.path, "consumer.ts")];
  const shop = appFile("shop.ts");
  const writeConsumer = (version: keyof typeof versions) =>
    writeFileSync(
      module,
      `import { versions } from ${JSON.stringify(shop)};\nexport const handler = versions.${version}();`,
    );
  writeConsumer("good");
  const slack = await startSlack();
  const environment = { FAULT_FILE: faultFile };
  const stop = await startSystem({
    ...awsPauses,
    app: {
      ...app,
      // Only a shared module is bundled once for all tests.
      consumer: deploys
        ? { module, environment }
        : { module: shop, export: "consumer", environment },
      subscribers: { Mailer: { module: shop, export: "mailer", environment, ...mailer } },
      sweeper: { ...app.sweeper, environment: slack.environment },
    },
    fifo,
    concurrency: 1,
    onProblem() {},
  });
  onTestFinished(stop);
  await Promise.all([partsOf("consumer").pause(), partsOf("Mailer").pause()]);

  let lastNumber = 0;
  const sendNumbers = (type: Type, numbers: readonly number[], group?: string) =>
    sendMessages(
      system.clients.sqs,
      system.messaging.events.url,
      numbers.map((number) => ({
        body: JSON.stringify({ type, data: { number } }),
        group: group ?? `customer-${number}`,
      })),
    );
  /** @returns the numbers of the new events */
  async function send(type: Type, count: number, group?: string): Promise<number[]> {
    const numbers = Array.from({ length: count }, () => ++lastNumber);
    await sendNumbers(type, numbers, group);
    return numbers;
  }
  async function sell(count = 3): Promise<void> {
    await send("order.placed", count);
    await work("consumer");
    await work("Mailer");
  }
  /** Each minute ends with a run of the sweeper. @returns the alerts of these minutes */
  async function minutes(count: number, traffic: () => Promise<unknown> = sell): Promise<Alert[]> {
    const before = slack.alerts.length;
    for (let minute = 0; minute < count; minute++) {
      // A minute of the test is one of the counters too, however long the machine needs for it.
      system.moveClock(60 - (Math.floor(system.clock.now() / 1_000) % 60));
      await traffic();
      // It throws while DynamoDB refuses writes, and sends its alerts all the same.
      await system.sweeper.run();
    }
    // The text of NotYet and the name of a group are payload.
    for (const { text } of slack.alerts) expect(text).not.toMatch(/Yamada|K-0815|customer-/);
    return slack.alerts.slice(before);
  }
  expect(await minutes(2)).toEqual([]);
  return {
    send,
    sendNumbers,
    sell,
    minutes,
    setFault: (fault: ShopFault) => writeFileSync(faultFile, fault),
    /** It needs the option `deploys`. */
    async deploy(version: keyof typeof versions): Promise<void> {
      writeConsumer(version);
      await system.deploy();
    },
  };
}

export const headingsOf = (alerts: readonly Alert[]): string[] => alerts.map((one) => one.heading);

/** Opens the overview, and closes it, because an open page adds samples. @returns its first answer */
export async function look() {
  const page = await open("/");
  await says(verdict(page), /^(?!Checking)/);
  await unfoldProblems(page);
  const cards = page.getByRole("list", { name: "Problems" });
  const seen = {
    // With a full stop, as the heading of an alert.
    heading: (await textOf(verdict(page))).replace(/\.?$/, "."),
    cards: await textOf(cards),
    text: await textOf(page.getByRole("main")),
    links: await linksOf(page),
  };
  await page.close();
  return seen;
}

async function linksOf(page: Page): Promise<(string | null)[]> {
  const links = await page.getByRole("list", { name: "Problems" }).getByRole("link").all();
  return Promise.all(links.map((link) => link.getAttribute("href")));
}

/** Follows the link of an alert or a card, and waits for this text. */
export async function leadsTo(path: string | null | undefined, text: string | RegExp) {
  const page = await open(path ?? "/missing");
  await says(page.getByRole("main"), text);
  await page.close();
}
