import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { SetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import { type Call, createErrorResponse, type Service } from "@todoke/local/faults/wire";
import { bundleHandler } from "@todoke/local/lambda/bundle";
import { app, appFile } from "@todoke/testing/app/app";
import type { Page } from "playwright-core";
import { afterAll, afterEach, expect, onTestFinished, test } from "vitest";
import { act, recorded, send, system, useSystem } from "./system.ts";
import { confirm, open, says, textOf, updatesTo, useBrowser, verdict } from "./visit.ts";

// Every fault here is real. The sweeper runs only when a test says so, so no sentence depends on it.

const directory = mkdtempSync(join(tmpdir(), "todoke-outage-"));
afterAll(() => rmSync(directory, { recursive: true }));

// Bundled once. The handlers load it when they start, so a deploy has only two lines to bundle.
const entry = appFile("deployable.ts");
const { file } = await bundleHandler({ entry, outDirectory: directory });

function writeHandler(name: "consumer" | "mailer", { hasBug = false, atStart = "" } = {}) {
  const module = join(directory, `${name}.ts`);
  const load = `const { ${name} } = await import(new URL("${pathToFileURL(file)}"));`;
  writeFileSync(module, `${load} ${atStart};\nexport const handler = ${name}(${hasBug});`);
  return { module };
}

async function deploy(...handler: Parameters<typeof writeHandler>): Promise<void> {
  writeHandler(...handler);
  await system.deploy();
  // Skips the time for which the overview keeps Lambda's last answer.
  if (handler[0] === "consumer") system.clock.advance(20_000);
}

useSystem({
  app: {
    ...app,
    consumer: writeHandler("consumer"),
    subscribers: { Mailer: writeHandler("mailer") },
  },
  onProblem: (problem) => problem.includes("Stripe") || process.stderr.write(`${problem}\n`),
});
useBrowser();
afterEach(() => system.faults.clear());

let lastNumber = 0;
const sendOrders = (count: number) =>
  send(Array.from({ length: count }, () => JSON.stringify({ number: ++lastNumber })));

const breakSns = () =>
  system.faults.add({
    operation: "PublishBatch",
    fault: { kind: "fail-entries", entries: () => true },
  });

const problems = (page: Page) => page.getByRole("list", { name: "Problems" });
const healthy = /^No problems\.$/;

/** Skips 11 of the 30 seconds that the page may take, and waits for its own polling. */
async function headingBecomes(page: Page, sentence: RegExp): Promise<void> {
  system.clock.advance(11_000);
  await updatesTo(verdict(page), sentence);
}

test("an outage of SNS is named, then the catching up, then the latency that it caused", async () => {
  const page = await open("/");
  await updatesTo(verdict(page), "No events yet.");
  const outage = breakSns();
  await sendOrders(10);
  await updatesTo(
    verdict(page),
    /^No action needed yet\. SNS has refused notifications since \d\d:\d\d/,
  );
  await updatesTo(problems(page), "10 notifications wait.");
  for (const pending of [20, 30]) {
    system.clock.advance(7 * 60_000);
    await sendOrders(10);
    await recorded(pending, "pending");
    await expect.poll(() => system.consumer.underWay).toBe(0);
  }
  await system.sweeper.run();

  outage.remove();
  await sendOrders(1);
  await recorded(1, "sent");
  await headingBecomes(
    page,
    /^No action needed yet\. Catching up: 30 notifications left, about 11m/,
  );
  system.clock.advance(60_000);
  await system.sweeper.run();

  // The three groups of ten waited about 15, 8 and 1 minutes, plus the time that this test has taken.
  const events: { recorded_at: string; sent_at: string }[] = (await act("GET", "/events")).items;
  const waited = events
    .map(({ recorded_at, sent_at }) => (Date.parse(sent_at) - Date.parse(recorded_at)) / 1_000)
    .toSorted((a, b) => a - b);
  await page.reload();
  await updatesTo(verdict(page), healthy);
  await updatesTo(page.getByRole("region", { name: "Sweeper" }), "Recovered in the last hour 30");
  const { latency } = await act("GET", "/metrics");
  expect(latency.p50_ms / 1_000 / Number(waited[15])).toBeCloseTo(1, 1);
  expect(latency.p95_ms / 1_000 / Number(waited[29])).toBeCloseTo(1, 1);
  await updatesTo(page.getByRole("region", { name: "Time to send" }), /95th percentile 1[45]m/);
});

test("a paused sweeper does not hide an outage of SNS", async () => {
  await act("POST", "/sweeper/pause", { reason: "Maintenance" });
  const outage = breakSns();
  await sendOrders(2);
  await recorded(2, "pending");
  const page = await open("/");
  await updatesTo(verdict(page), /^Action needed\. .* paused the sweeper at \d\d:/);
  await updatesTo(problems(page), /paused the sweeper.*SNS has refused notifications since \d\d:/);
  await updatesTo(
    (await open("/", { language: "ja" })).getByRole("main"),
    /対応が必要です。.*一時停止しました.*SNS に送信できません/,
  );

  // Nothing calls SNS any more, so its state is not known.
  outage.remove();
  system.clock.advance(61_000);
  await page.reload();
  await updatesTo(problems(page), /SNS failed at the latest attempt, at \d\d:/);
  await act("POST", "/sweeper/resume", { reason: "Done" });
  await system.sweeper.run();
  await headingBecomes(page, healthy);
});

test("DynamoDB is named when it refuses every write, including the signals", async () => {
  const page = await open("/");
  const outage = system.faults.add({
    service: "dynamodb",
    match: ({ operation }) => !/Get|Query/.test(operation),
    fault: { kind: "unavailable" },
  });
  await sendOrders(3);
  await headingBecomes(page, /^Action needed\. DynamoDB has refused writes since \d\d:\d\d/);
  await updatesTo(problems(page), "3 messages wait in the queue.");
  outage.remove();
  await headingBecomes(page, healthy);
});

test("when DynamoDB stops answering, the figures are marked as old", async () => {
  const page = await open("/");
  await updatesTo(verdict(page), healthy);
  const outage = system.faults.add({
    service: "dynamodb",
    fault: { kind: "delay", milliseconds: 9_000 },
  });
  await updatesTo(verdict(page), /^State unknown\. DynamoDB has not answered since \d\d:/);
  outage.remove();
  expect(await textOf(page.getByRole("main"))).toMatch(/The figures below are from \d\d:\d\d/);
  expect(await page.locator(".live-on").count()).toBe(0);
  await updatesTo(verdict(page), healthy);
});

/** Denies the API the calls that match, as a role without that permission does. */
function deny(service: Service, isDenied: (call: Call) => boolean = () => true): () => void {
  const error = { status: 400, code: "AccessDeniedException", message: "Not authorized" };
  const allow = system.gateway.onCall((call) =>
    call.caller === system.functionNames.api && call.service === service && isDenied(call)
      ? { kind: "answer", answer: createErrorResponse(service, error) }
      : { kind: "pass" },
  );
  onTestFinished(allow);
  return allow;
}

const main = (page: Page) => page.getByRole("main");
const visit = (page: Page, name: string) =>
  page.locator(".side").getByRole("link", { name }).click();

test("without the API, no count of the pipeline or of a tab is 0", async () => {
  for (const [path, counts] of [
    ["/", ".pipeline"],
    ["/events", ".counts"],
    ["/sandbox", ".counts"],
  ] as const) {
    const page = await open(path);
    await says(page.locator(counts), /Dead letters 0 .*Pending 0/);
    await page.route("**/api/v1/**", (route) => route.abort());
    await page.getByRole("button", { name: "Refresh" }).click();
    await says(page.locator(counts), /^\D*Dead letters – \D*Pending –\D*$/);
    await says(page.locator(".banners"), /The data shown is from \d\d:\d\d/);
    await page.reload();
    await says(main(page), /^The API does not answer The state of your events is unknown/);
  }
});

test("each page says how old its data is, while DynamoDB is denied or updates are off", async () => {
  const page = await open("/");
  const dataTime = page.locator(".data-time");
  for (const name of ["Events", "Types", "Subscribers", "Sweeper", "Activity", "Overview"]) {
    await visit(page, name);
    await page.getByRole("button", { name: "Refresh" }).click();
    await expect.poll(() => page.locator(".skeleton, .data-time").count()).toBe(0);
    const allow = deny("dynamodb");
    await page.getByRole("button", { name: "Refresh" }).click();
    await says(dataTime, /^Data from \d\d:\d\d:\d\d$/);
    allow();
  }

  await visit(page, "Types");
  await page.getByRole("button", { name: "Refresh" }).click();
  await expect.poll(() => page.locator(".skeleton, .data-time").count()).toBe(0);
  await page.locator(".live").click();
  const top = (await page.getByRole("table").boundingBox())?.y;
  await page.clock.fastForward(80_000);
  await says(dataTime, /^Data from \d\d:\d\d:\d\d$/);
  expect((await page.getByRole("table").boundingBox())?.y).toBe(top);
});

test("while SQS denies the API, what only SQS knows is a dash", async () => {
  await sendOrders(1);
  await expect.poll(async () => (await act("GET", "/type-figures")).items).not.toEqual([]);
  deny("sqs");
  // The API keeps the queues' tags for a minute.
  system.clock.advance(61_000);
  await system.sweeper.run();
  const page = await open("/");
  await says(verdict(page), "State unknown. SQS does not answer.");
  await says(page.locator(".pipeline"), /^Queue SQS Unknown – waiting Retrying – /);
  await says(page.locator(".stage").last(), /– waiting.* Retrying – .*Undelivered – /);
  await page.goto("/retrying?reader=subscribers");
  await says(page.locator(".list-total"), /^– Export/);
  await visit(page, "Types");
  const cells = page.getByRole("row", { name: "order.placed" }).getByRole("cell");
  await says(cells.nth(4), /^–$/);
});

test("a subscriber whose retries cannot be read has no count of them", async () => {
  const { subscribers, messaging } = system;
  await messaging.withShortPolls(subscribers.Mailer?.pause() ?? expect.unreachable());
  onTestFinished(() => subscribers.Mailer?.resume());
  await sendOrders(1);
  deny("dynamodb", ({ body }) => body.includes("subscriber retry"));
  const page = await open("/subscribers");
  await updatesTo(main(page), /Mailer .*Waiting 1 .*Retrying – /);
});

test("a consumer that cannot start is named before any event arrives", async () => {
  await deploy("consumer", { atStart: 'throw new ReferenceError("Stripe is not defined")' });
  const page = await open("/");
  await updatesTo(verdict(page), "Action needed. The consumer cannot start");
  await updatesTo(problems(page), "ReferenceError: Stripe is not defined");
  await deploy("consumer");
  await updatesTo(verdict(page), healthy);
});

test("undelivered notifications show their subscriber and reason, and are sent again", async () => {
  await deploy("mailer", { hasBug: true });
  await sendOrders(7);
  const page = await open("/");
  await updatesTo(verdict(page), /^No action needed yet\. Mailer has been failing since/);

  // SQS gives up after three receives instead of half a day.
  const { subscriberQueues, undelivered, inspect } = system.messaging;
  const RedrivePolicy = JSON.stringify({
    deadLetterTargetArn: undelivered.arn,
    maxReceiveCount: 3,
  });
  await system.clients.sqs.send(
    new SetQueueAttributesCommand({
      QueueUrl: subscriberQueues.Mailer?.url,
      Attributes: { RedrivePolicy },
    }),
  );
  await expect.poll(() => inspect(undelivered).ready).toBe(7);
  await updatesTo(verdict(page), "Action needed. 7 undelivered notifications");
  await system.sweeper.run();
  await page.reload();
  await updatesTo(verdict(page), "Mailer has not handled 7 order.placed notifications");

  await page.goto("/subscribers");
  await updatesTo(page.getByRole("main"), /Mailer.*Undelivered 7/);
  await deploy("mailer");
  const handled = new Set<string | undefined>();
  system.onOutcome(({ outcome, event_id }) => outcome === "done" && handled.add(event_id));
  await page
    .getByRole("listitem")
    .filter({ hasText: "Mailer" })
    .getByRole("button", { name: "Send again …" })
    .click();
  await confirm(page, "Wrong totals", /again/);
  await expect.poll(() => handled.size).toBe(7);
  await page.goto("/");
  await updatesTo(verdict(page), healthy);
});

test("a notify() that throws for a third of the orders is one problem, with its deploy", async () => {
  await deploy("consumer", { hasBug: true });
  // The sweeper records each deploy.
  await system.sweeper.run();
  await send([JSON.stringify({ type: "ping", data: {} })]);
  await sendOrders(30);
  const page = await open("/");
  await updatesTo(verdict(page), /^Action needed\. 10 order\.placed events failed$/);
  await updatesTo(problems(page), /notify\(\).*TypeError.*Dead letters.*Began after the deploy of/);
  expect(await problems(page).getByRole("listitem").count()).toBe(1);
  await updatesTo(page.getByRole("region", { name: "Recorded and sent" }), /Dead letters 10/);
  await updatesTo(page.locator(".chart-controls"), "Last deploy: ");

  await deploy("consumer");
  await system.sweeper.run();
  await updatesTo(
    problems(page),
    /No failure since the deploy of \d\d:\d\d:\d\d\. If it has the fix, redrive\./,
  );
  expect(await textOf(problems(page))).not.toMatch(/failing|Fix/);
});

test("an operator pauses the consumer, a deploy keeps the pause, and resuming loses nothing", async () => {
  const page = await open("/system");
  const { count } = await act("GET", "/event-count");
  await page.getByRole("button", { name: "Pause the consumer" }).click();
  await confirm(page, "Wrong totals", "Pause");
  await page.goto("/");
  await updatesTo(verdict(page), /paused the consumer at \d\d:\d\d/);
  await sendOrders(4);
  await deploy("consumer");
  await updatesTo(problems(page), /4 messages wait in the queue.*Reason: Wrong totals/);
  await recorded(count);
  await page.getByRole("button", { name: "Resume the consumer" }).click();
  await confirm(page, "Wrong totals", "Resume");
  await recorded(count + 4);
  await page.goto("/activity");
  await updatesTo(page.getByRole("main"), /Resumed the consumer.*Paused the consumer/);
});
