import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { app, appFile } from "@todoke/testing/app/app";
import { afterAll, expect, test } from "vitest";
import { act, send, system, useSystem } from "./system.ts";
import { open, says, updatesTo, useBrowser, verdict } from "./visit.ts";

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
  const [{ message_id }] = (await act("GET", "/dead-letters/list?kind=undelivered")).items;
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
