import { receiptOf } from "@todoke/core/inbox/receipt";
import { app, appFile } from "@todoke/testing/app/app";
import { buildRowWithoutNotification, buildSentRow, putRows } from "@todoke/testing/fill";
import axe, { type Result } from "axe-core";
import type { Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import { act, system, useSystem } from "./system.ts";
import { confirm, open, says, textOf, updatesTo, useBrowser } from "./visit.ts";

useSystem({ app: { ...app, subscribers: { Mailer: { module: appFile("order-mailer.ts") } } } });
useBrowser();

/** The page's time zone is that of Tokyo. */
const at = (time: string) => Date.parse(`${time}+09:00`);

beforeAll(async () => {
  const { dynamodb } = system.clients;
  const tuesday = (id: string, time = "12:00:00") =>
    buildSentRow(id, "C-42", at(`2026-04-14T${time}`));
  const { recorded_at } = tuesday("");
  const rows = [
    buildSentRow("monday", "C-42", at("2026-04-13T23:59:59")),
    tuesday("first", "00:00:00"),
    tuesday("handled"),
    { ...tuesday("viewed"), event_type: "order.viewed" },
    { ...buildRowWithoutNotification("silent"), recorded_at },
    tuesday("last", "23:59:59"),
    buildSentRow("wednesday", "C-42", at("2026-04-15T00:00:00")),
  ];
  // These days are over, and the local system deletes expired rows.
  await putRows(
    dynamodb,
    "ProcessedEvents",
    rows.map((row) => ({ ...row, ttl: undefined })),
  );
  await putRows(dynamodb, "MailerInbox", [{ event_id: "order-mail/handled", done_at: 1 }]);
  const id = system.messaging.subscriberQueues.Mailer?.arn;
  const names = new Set(["MailerInbox/order-mail"]);
  await putRows(dynamodb, "Ops", [{ kind: "subscriber progress", id, names, names_as_of: 0 }]);
});

async function chooseTuesday(page: Page) {
  const times = page.getByRole("dialog").locator("input[type=datetime-local]");
  await times.first().fill("2026-04-14T00:00");
  await times.last().fill("2026-04-14T23:59");
}

test.each([
  { language: "en", width: 1_440, theme: "light", button: "Send again", sends: "gets it (3)" },
  { language: "ja", width: 390, theme: "dark", button: "再送", sends: "届きます (3)" },
] as const)("the dialog is accessible and not cut off: $language", async (looks) => {
  const page = await open("/subscribers", looks);
  const dialog = page.getByRole("dialog");
  await page.getByRole("button", { name: looks.button }).click();
  await chooseTuesday(page);
  await says(dialog.getByRole("status"), looks.sends);
  await page.evaluate(axe.source);
  const found = await page.evaluate<Result[]>("axe.run('dialog').then((all) => all.violations)");
  expect(found.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([]);
  expect(await dialog.evaluate((one) => one.scrollWidth - one.clientWidth)).toBe(0);
});

test("an operator replays one day to one subscriber, and is told what is skipped", async () => {
  const page = await open("/subscribers");
  const [main, dialog] = [page.getByRole("main"), page.getByRole("dialog")];
  await page.getByRole("button", { name: "Send again" }).click();
  await says(dialog, /To whom.*Mailer.*expire 30 days.*nothing to send/);
  await chooseTuesday(page);
  await dialog.getByRole("checkbox", { name: "order.viewed" }).uncheck();
  await says(
    dialog.getByRole("status"),
    /^(?=.*Mailer: gets it \(2\))(?=.*Mailer: skips it because it has a receipt \(1\)).*Not sent: no notification \(1\)$/,
  );
  await dialog.getByLabel("Reason").fill("New subscriber");
  expect(await dialog.getByRole("button", { name: "Send 2 again" }).isDisabled()).toBe(true);
  await dialog.getByLabel("type exactly").fill("send 2");
  await confirm(page, "New subscriber", "Send 2 again");
  await updatesTo(main, /Done 4 processed.*2 sent.*1 skipped \(already handled\).*To Mailer/);

  const stateOf = async (id: string) =>
    (await act("GET", `/events/${id}/deliveries`)).items.find(
      ({ subscriber }: { subscriber: string }) => subscriber === "Mailer",
    ).state;
  await expect
    .poll(() => Promise.all(["monday", "first", "viewed", "last", "wednesday"].map(stateOf)))
    .toEqual(["not_seen", "handled", "not_seen", "handled", "not_seen"]);
  await main.getByRole("link", { name: "Results" }).click();
  await says(main, /Sent again to one subscriber.*handled skipped · already handled/);
  await main.getByRole("link", { name: "first" }).click();
  await says(main, /Sent again to one subscriber To Mailer · local/);
});

test("a type without a handler is not ticked, but can be", async () => {
  const id = system.messaging.subscriberQueues.Mailer?.arn;
  const report = { names: new Set(["MailerInbox/order-mail"]), handlers: ["order.placed"] };
  await putRows(system.clients.dynamodb, "Ops", [
    { kind: "subscriber progress", id, names_as_of: 0, handlers_at: 0, ...report },
  ]);
  const page = await open("/subscribers");
  const dialog = page.getByRole("dialog");
  await page.getByRole("button", { name: "Send again" }).click();
  await chooseTuesday(page);
  const viewed = dialog.getByRole("checkbox", { name: /^order.viewed \(1\) No handler/ });
  expect(await viewed.isChecked()).toBe(false);
  await dialog.getByRole("checkbox", { name: "order.placed" }).uncheck();
  await says(dialog.getByRole("status"), "Choose the types to send.");
  await viewed.check();
  await dialog.getByRole("button", { name: "Send 1 again" }).waitFor();
});

test("a reversed range is named, in both dialogs and in each list", async () => {
  const page = await open("/subscribers");
  const dialog = page.getByRole("dialog");
  const times = dialog.locator("input[type=datetime-local]");
  async function typeReversedRanges() {
    await times.last().fill("");
    await times.first().fill("2027-04-15T00:00");
    await says(dialog.getByRole("status"), "The start is in the future");
    await times.last().fill("2026-04-14T00:00");
    await says(dialog.getByRole("status"), "The start is after the end");
  }
  await page.getByRole("button", { name: "Send again" }).click();
  await typeReversedRanges();
  await chooseTuesday(page);
  await dialog.getByRole("button", { name: "Repeat handler" }).click();
  await says(dialog.getByRole("heading"), "Repeat handler");
  await typeReversedRanges();

  for (const path of ["/events", "/retrying", "/dead-letters"]) {
    await page.goto(`${path}?from=2026-04-15T00:00Z&to=2026-04-14T00:00Z`);
    await says(page.getByRole("main"), /The start is after the end.*(matches|Nothing is|No event)/);
  }
});

test("an event's page labels an old error, and does not call an expired event queued", async () => {
  const row = buildSentRow("recovered", "C-42", at("2026-04-10T12:00:00"));
  const { event_type, recorded_at } = row;
  await putRows(system.clients.dynamodb, "ProcessedEvents", [
    { ...row, ttl: undefined, attempts: 3, last_error: "KMSDisabled" },
    receiptOf({ event_id: "expired", event_type, recorded_at }),
  ]);
  const page = await open("/events/recovered");
  const timeline = page.getByRole("region", { name: "Timeline" });
  await says(timeline, /3 attempts An earlier attempt failed: KMSDisabled/);
  await page.goto("/events/expired");
  await says(timeline, "Mailer was added after it was recorded The event has expired");
  expect(await textOf(timeline)).not.toContain("may still");
});
