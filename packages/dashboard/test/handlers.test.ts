import { giftsApp } from "@todoke/testing/app/app";
import { expect, test } from "vitest";
import { recorded, send, useSystem } from "./system.ts";
import { exportCsv, open, says, textOf, updatesTo, useBrowser, verdict } from "./visit.ts";

useSystem({ app: giftsApp });
useBrowser();

const sendEvent = (type: string, data: object) => send([JSON.stringify({ type, data })]);

test("an event without a notification has a state of its own, and cannot be sent again", async () => {
  await sendEvent("season.opened", { id: "spring" });
  await recorded(1, "no_notification");
  const page = await open("/events?state=no_notification");
  const main = page.getByRole("main");
  await says(main, /1 event.*No notification spring/);
  const pill = page.locator("td .pill");
  expect(await pill.evaluate((one) => one.scrollWidth - one.clientWidth), "cut off").toBe(0);
  expect((await exportCsv(page))[1]).toMatch(/^"spring","no_notification",/);

  await page.getByRole("link", { name: "spring" }).click();
  await says(main, /Recorded, with.*No notification.*nothing is published.*Expires.*Business rows/);
  expect(await textOf(main)).not.toMatch(/Send again|Sent|be published|Opener/);

  await page.goto("/");
  await updatesTo(main, /No problems.*Sent 0 No notification 1 /);
  await says(page.locator(".plot .legend").first(), "No notification");
});

test("the overview is calm about waiting events, and says that a failing load is retried", async () => {
  const page = await open("/");
  const problems = page.getByRole("list", { name: "Problems" });
  await sendEvent("gift.received", { id: "gift-1", season: "summer" });
  await updatesTo(verdict(page), /^No action needed yet\. Events of type gift.received wait /);
  await says(problems, /Waiting.*The season does not exist/);

  await sendEvent("price.changed", { id: "price-1" });
  await updatesTo(
    verdict(page),
    /^No action needed yet\. load\(\) of price.changed has been failing/,
  );
  await says(problems, /Retrying.*The price API answered 503.*other events continue/);
});
