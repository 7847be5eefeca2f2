import { sendMessages } from "@todoke/local/system/producer";
import { giftsApp } from "@todoke/testing/app/app";
import { expect, test } from "vitest";
import { act, system, useSystem } from "./system.ts";
import { exportCsv, open, says, textOf, updatesTo, useBrowser } from "./visit.ts";

useSystem({ app: giftsApp, fifo: true });
useBrowser();

const send = (group: string, ...events: readonly [type: string, data: object][]) =>
  sendMessages(
    system.clients.sqs,
    system.messaging.events.url,
    events.map(([type, data]) => ({ body: JSON.stringify({ type, data }), group })),
  );

test("an event that waits, its group and a failing subscriber can be seen until they are finished", async () => {
  const page = await open("/retrying");
  const main = page.getByRole("main");
  await says(main, "Nothing is retrying");

  // The pause puts both events of the group into one batch.
  await system.consumer.pause();
  await send(
    "K-0815",
    ["gift.received", { id: "gift-1", season: "summer" }],
    ["season.opened", { id: "winter" }],
  );
  await updatesTo(main, /No retrying event is listed Consumer: 2 messages are in the queue/);
  system.consumer.resume();
  await send("plans", ["season.planned", { id: "cancelled" }]);
  await expect.poll(async () => (await act("GET", "/retrying")).total).toBe(3);

  await page.reload();
  const row = (id: string) => page.getByRole("row", { name: new RegExp(`^\\w+ ${id}`) });
  await says(
    row("gift-1"),
    /^ ?Retrying gift-1 gift.received .* Consumer · Waits on purpose \(NotYet\) The season does not exist Holds back its message group K-0815/,
  );
  await says(row("winter"), "Waits behind an earlier event Behind gift-1");
  await says(
    row("plan-cancelled"),
    /^ ?Retrying .* season.planned .* Opener · The handler failed Error: The season is/,
  );
  expect(await exportCsv(page)).toHaveLength(4);

  await row("gift-1").getByRole("link", { name: "K-0815" }).click();
  await says(main, / 2 events Clear filters/);
  await page.getByRole("link", { name: "Clear filters" }).click();
  const states = page.getByRole("navigation", { name: "States" });
  await updatesTo(states, /^Not recorded Retrying 2 .* At subscribers Retrying 1 /);
  await states.getByRole("link", { name: "Retrying 1" }).click();
  await says(main, / 1 event Export CSV/);
  await page.getByLabel("Handled by").selectOption("Opener");
  await says(main, / 1 event Clear filters/);
  expect(new URL(page.url()).searchParams.get("reader")).toBe("subscriber:Opener");
  await page.getByRole("link", { name: "plan-cancelled" }).click();
  await says(main, /The handler failed.*Sent by.*Opener is retrying it/);

  await page.getByRole("searchbox").fill("GIFT-");
  await page.keyboard.press("Enter");
  await says(page.getByRole("region", { name: "Retrying" }), /1 in total.*gift-1/);
  await page.getByRole("link", { name: "gift-1" }).click();
  await says(main, /This event is not recorded yet.*The season does not exist/);

  const list = await open("/retrying?reader=consumer");
  await says(list.getByRole("main"), "gift-1");
  await send("seasons", ["season.opened", { id: "summer" }]);
  await updatesTo(main, /Queued in SQS.*Recorded/);
  await updatesTo(list.getByRole("main"), "Nothing is retrying");
});

test("the list says why it may be incomplete", async () => {
  const page = await open("/system");
  const [overview, list] = await Promise.all([act("GET", "/overview"), act("GET", "/retrying")]);
  const causes = [{ code: "not_recording", severity: "critical", source: "dynamodb" }];
  const pipeline = { ...overview.pipeline, consumer: { state: "stalled" } };
  const queues = [
    { ...list.queues[0], retrying: 0, waiting: 10, in_flight: 90, has_unlisted: true },
    { ...list.queues[1], retrying: 0, capped: true },
  ];
  await page.route("**/api/v1/overview?*", (route) =>
    route.fulfill({ json: { ...overview, causes, pipeline } }),
  );
  await page.route("**/api/v1/retrying?*", (route) =>
    route.fulfill({ json: { ...list, items: [], total: 0, queues } }),
  );
  await page.goto("/retrying");
  await says(
    page.getByRole("note"),
    /DynamoDB refuses.*Consumer is stalled.*SQS has 90 messages in flight.*Opener has more rows/,
  );
  const main = page.getByRole("main");
  await says(main, /No retrying event is listed Consumer: 100 messages are in the queue, 90 of/);
  expect(await textOf(main)).not.toContain("Nothing is retrying");
});
