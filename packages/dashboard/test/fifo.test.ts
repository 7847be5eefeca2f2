// On a FIFO queue: the correction of a dead letter, and a slow message group.

import { sendMessages } from "@todoke/local/system/producer";
import type { Page } from "playwright-core";
import { beforeEach, expect, test, vi } from "vitest";
import { act, order, recorded, send, system, useSystem } from "./system.ts";
import { confirm, open, says, textOf, updatesTo, useBrowser, verdict } from "./visit.ts";

useSystem({ fifo: true });
useBrowser();
beforeEach(() => system.reset());

const INVALID = order("wrong-1", { currency: "yen" });

/** Makes a dead letter of this body, and opens its editor from the list. */
async function openEditor(body: string) {
  await send([body]);
  await expect.poll(async () => (await act("GET", "/dead-letters")).count).toBe(1);
  const page = await open("/dead-letters", { width: 390 });
  await page.getByRole("link", { name: /^Latest/ }).click();
  await page.getByRole("button", { name: "Correct and redrive" }).click();
  const dialog = page.getByRole("dialog");
  return { page, dialog, editor: dialog.getByRole("textbox").first() };
}

const press = (page: Page, name: string) =>
  page.getByRole("dialog").getByRole("button", { name, exact: true }).click();

test("every way out of the editor asks before an edit is lost", async () => {
  const { page, dialog, editor } = await openEditor(INVALID);
  await editor.fill("my edit");
  const waysOut = [
    () => page.keyboard.press("Escape"),
    () => press(page, "Close"),
    () => press(page, "Cancel"),
    () => page.evaluate(`document.querySelector("dialog").requestClose()`),
    () => page.evaluate("history.back()"),
  ];
  for (const leave of waysOut) {
    await leave();
    await says(dialog.getByRole("alert"), "You have unsent text.");
    await press(page, "Keep writing");
    expect(await editor.inputValue()).toBe("my edit");
  }
  const asked = page.waitForEvent("dialog");
  await page.evaluate("setTimeout(() => location.reload())");
  await (await asked).dismiss();

  await page.evaluate("history.back()");
  await press(page, "Close without sending");
  await says(page.getByRole("region", { name: "Causes" }), "Does not fit the schema");
});

test("a body that failed the check is sent only after a warning, each time", async () => {
  const { page, dialog, editor } = await openEditor(INVALID);
  await dialog.getByLabel("Reason").fill("A try");
  const submit = dialog.getByRole("button", { name: "Correct and redrive" });
  for (const currency of ["jpy", "Yen"]) {
    await editor.fill(order("wrong-1", { currency }));
    await press(page, "Check");
    await says(dialog.getByRole("status"), "This body failed the check.");
    expect(await submit.getAttribute("aria-disabled")).toBe("true");
    await dialog.getByLabel("Send it anyway").check();
    expect(await submit.getAttribute("aria-disabled")).toBeNull();
  }
});

test("an SNS payload is corrected as JSON, with a warning on FIFO and a diff afterwards", async () => {
  const Message = INVALID.replace("{", '{"shopId":9007199254740993,');
  const envelope = { Type: "Notification", TopicArn: "arn:aws:sns:eu-west-1:1:shop", Message };
  const { page, dialog, editor } = await openEditor(JSON.stringify(envelope));
  await says(dialog, /FIFO queue.*out of order.*Payload in the SNS envelope/);
  expect(await editor.evaluate((element) => element.matches(":focus"))).toBe(true);
  const text = await editor.inputValue();
  expect(text).toMatch(/^\{\n {2}"shopId": 9007199254740993,\n/);
  await editor.fill(text.replace("yen", "JPY"));
  await dialog.getByLabel("Edit the whole envelope").check();
  expect(await editor.inputValue()).toMatch(/"TopicArn".*JPY/s);
  await press(page, "Check");
  await says(dialog, "Valid order.placed wrong-1");
  await confirm(page, "Confirmed by phone", "Correct and redrive");
  await recorded(1, "sent");
  const history = page.getByRole("region", { name: "History" });
  await says(history, "Message.currency Changes from the original");
  await says(history.locator("del"), /^- "currency": "yen",$/);
  expect(await textOf(history.locator("ins"))).toBe('+ "currency": "JPY",');
  await says(page.getByRole("region", { name: "Message" }), /^[^O]*9007199254740993/);
});

test("400 orders of one group behind a slow SNS flow, and are then behind by 7 minutes", async () => {
  system.faults.add({ operation: "PublishBatch", fault: { kind: "delay", milliseconds: 1_000 } });
  const orders = Array.from({ length: 400 }, (_, index) => ({
    body: order(`slow-${index}`),
    group: "one",
  }));
  await sendMessages(system.clients.sqs, system.messaging.events.url, orders);
  const sent = async (): Promise<number> => (await act("GET", "/event-count?state=sent")).count;
  for (let step = 0; step < 4; step++) {
    const before = await sent();
    await expect.poll(sent, { interval: 400 }).toBeGreaterThan(before);
    system.clock.advance(12_000);
    const { causes, pipeline } = await act("GET", "/overview");
    expect(pipeline).toMatchObject({
      consumer: { state: "flowing" },
      publishing: { state: "flowing" },
    });
    // In the last steps, the oldest has waited for more than the timeout.
    expect(causes.filter(({ code }: { code: string }) => code !== "consumer_slow")).toEqual([]);
  }
  // Only the age changes. After a move of the clock, the time without progress would be a stall.
  let ageSeconds = 190;
  vi.spyOn(system.cloudWatch, "oldestMessage").mockImplementation(() => ({
    at: system.clock.now() - ageSeconds * 1_000,
    ageSeconds,
  }));
  const page = await open("/");
  await updatesTo(
    verdict(page),
    "No action needed yet. Some events have waited 3m for the consumer",
  );
  ageSeconds = 430;
  await updatesTo(verdict(page), /^Action needed\. The consumer is behind by 7m$/);
});
