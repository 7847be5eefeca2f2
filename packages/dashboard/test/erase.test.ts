import { putRows, sentRow } from "@todoke/testing/fill";
import { expect, test, vi } from "vitest";
import { act, order, recorded, send, system, useSystem } from "./system.ts";
import { open, says, textOf, useBrowser } from "./visit.ts";

useSystem();
useBrowser();

const EMAIL = "hanako@example.com";
const hers = (id: string, change: object = {}) => order(id, { customerId: EMAIL, ...change });

test("an admin erases what was confirmed, and a pending notification only with consent", async () => {
  // More than one request takes.
  const rows = Array.from({ length: 26 }, (_, index) => sentRow(`sent-${index}`, EMAIL));
  await putRows(system.clients.dynamodb, "ProcessedEvents", rows);
  await act("PUT", "/sandbox", { sns_refuses: true });
  await send([hers("waits"), hers("wrong", { currency: "yen" })]);
  await recorded(1, "pending");
  await vi.waitUntil(async () => (await act("GET", "/dead-letters")).count === 1, 60_000);

  const page = await open("/system");
  const urls: string[] = [];
  page.on("request", (request) => urls.push(request.url()));
  const [main, dialog] = [page.getByRole("main"), page.getByRole("dialog")];
  await page.getByRole("link", { name: "Personal data" }).click();
  await page.getByLabel("Value", { exact: true }).fill(EMAIL);
  await page.keyboard.press("Enter");
  await says(main, /Search complete.*28 in total/);
  await page.getByRole("button", { name: "Select 26 finished" }).click();
  await page.getByRole("button", { name: "Erase 26 items" }).click();
  const submit = dialog.getByRole("button", { name: /^Erase/ });
  await dialog.getByLabel("Reason").fill("Request 1042");
  expect(await submit.isDisabled()).toBe(true);
  await dialog.getByLabel("type exactly").fill("erase 26");
  // A colleague makes one of them pending after it was confirmed as finished.
  await act("POST", "/events/sent-3/republish", { reason: "Lost somewhere", force: true });
  await submit.click();
  await says(page.locator("body"), "Erased 25 items. Not erased: 1");
  await says(main, /Search complete.*3 in total/);

  for (const box of await main.getByRole("checkbox").all()) await box.check();
  await page.getByRole("button", { name: "Erase 3 items" }).click();
  await dialog.getByLabel("Reason").fill("Request 1042");
  await dialog.getByLabel("type exactly").fill("erase 3");
  expect(await submit.isDisabled()).toBe(true);
  await dialog.getByLabel("Also give up 3 unfinished items").check();
  await submit.click();
  await says(main, "The value was not found");
  expect([...urls, page.url()].join()).not.toContain("hanako");

  await page.goto("/events/waits");
  await says(main, "The content was erased");
  expect(await textOf(main)).not.toContain("Send again");
  await page.goto("/activity");
  const entry = main.getByRole("listitem").filter({ hasText: "Erased a dead letter's content" });
  await entry.getByRole("link").click();
  await says(main, /The content was erased.*Erased by local “Request 1042”/);
});
