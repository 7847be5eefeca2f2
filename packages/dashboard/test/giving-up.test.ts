import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { GetItemCommand } from "@aws-sdk/client-dynamodb";
import { app, appFile } from "@todoke/testing/app/app";
import { afterAll, expect, test } from "vitest";
import { act, send, system, useSystem } from "./system.ts";
import { exportCsv, open, says, textOf, updatesTo, useBrowser, verdict } from "./visit.ts";

const UNDELIVERED = "/dead-letters/list?kind=undelivered";
const folder = mkdtempSync(join(tmpdir(), "todoke-giving-up-"));
afterAll(() => rmSync(folder, { recursive: true }));

const picky = (name: string) => ({
  module: appFile("picky.ts"),
  export: name,
  environment: { FOLDER: folder },
});
useSystem({
  app: { ...app, consumer: picky("consumer"), subscribers: { Mailer: picky("mailer") } },
  sweepIntervalSeconds: 3,
});
useBrowser();

test("giving up is not done, and a replay after the fix closes the undelivered notifications", async () => {
  const page = await open("/");
  const main = page.getByRole("main");
  const ids = Array.from({ length: 8 }, (_, index) => `mailer gives up ${index} after a paid call`);
  await send(ids.map((id) => JSON.stringify({ id, name: "Yamada" })));
  await updatesTo(verdict(page), /Mailer has not handled 8 asked notifications/);
  await updatesTo(main, /Subscribers Giving up 0 waiting Mailer Giving up /);
  await page.goto("/subscribers");
  await says(main, /Giving up Mailer.*Done 0.*Given up [1-9]/);

  // The second attempt gets the result that the first has stored.
  await act("POST", "/jobs", { action: "undelivered.resend", letters: {}, reason: "another try" });
  await page.goto("/");
  await updatesTo(main, /has not handled 8.*For at least one notification.*does not call again/);
  const [{ message_id }] = (await act("GET", UNDELIVERED)).items;
  await page.goto(`/dead-letters/${message_id}`);
  await says(main, "from the notification's item in the subscriber's inbox");

  writeFileSync(join(folder, "fixed"), "");
  const events = { event_types: ["asked"] };
  await act("POST", "/jobs", {
    action: "subscriber.replay",
    subscriber: "Mailer",
    events,
    reason: "fixed",
  });
  await page.goto("/");
  await updatesTo(main, /No problems.*Mailer Flowing/);
  await page.goto(`/dead-letters/${message_id}`);
  await says(main, "Closed: the subscriber has handled this event");
  const { messaging } = system;
  await expect.poll(() => messaging.inspect(messaging.undelivered).ready).toBe(0);
});

test("an unfinished notification says that its rows are committed, also after a kill", async () => {
  rmSync(join(folder, "fixed"), { force: true });
  const COMMITTED = "The rows of once() are committed. A retry does not write them again.";
  const ids = ["mailer stops after once", "mailer calls once twice", "mailer exits after once"];
  const [stopped = "", twice = "", killed = ""] = ids;
  const toBody = (id: string) => JSON.stringify({ id, name: "Yamada" });
  await send([stopped, twice, "mailer gives up before once"].map(toBody));
  const page = await open("/dead-letters?kind=undelivered");
  const main = page.getByRole("main");
  const rowOf = (id: string) => main.getByRole("row").filter({ hasText: id });
  await expect.poll(async () => (await act("GET", UNDELIVERED)).total).toBe(3);
  await page.reload();
  await says(rowOf(stopped), COMMITTED);
  await says(rowOf(twice), "it can never finish");
  expect(await textOf(rowOf("before once"))).not.toContain("committed");
  expect((await exportCsv(page)).filter((line) => line.includes(',"committed",'))).toHaveLength(2);
  await rowOf(stopped).getByRole("link").click();
  await says(main, COMMITTED);

  await send([toBody(killed)]);
  await expect.poll(async () => (await act("GET", "/retrying?reader=subscribers")).total).toBe(1);
  await page.goto("/retrying?reader=subscribers");
  await says(rowOf(killed), COMMITTED);
  const eventPath = `/events/${encodeURIComponent(killed)}`;
  await page.goto(eventPath);
  await says(page.locator(".timeline"), COMMITTED);
  const phone = await open(eventPath, { language: "ja", width: 390 });
  await says(phone.locator(".timeline"), "once() の書き込みはコミット済みです。");

  writeFileSync(join(folder, "fixed"), "");
  await updatesTo(page.locator(".timeline"), /^(?!.*committed).*Mailer handled it/);
  const Key = { order_id: { S: killed } };
  const { Item } = await system.clients.dynamodb.send(
    new GetItemCommand({ TableName: "Orders", Key }),
  );
  expect(Item?.mails).toEqual({ N: "1" });
});
