// With the pauses of `todoke start`. The sweeper has no scheduled run here.
import { readFileSync } from "node:fs";
import { buildFailure, putFailures } from "@todoke/testing/fill";
import { expect, test } from "vitest";
import { act, appWithMailer, order, recorded, send, system, useSystem } from "./system.ts";
import { open, says, updatesTo, useBrowser } from "./visit.ts";

useSystem({ app: appWithMailer, quickRetries: true, redeliverySeconds: 1 });
useBrowser();

const stateOf = async (eventId: string) =>
  (await act("GET", `/events/${eventId}/deliveries`)).items.find(
    ({ subscriber }: { subscriber: string }) => subscriber === "Mailer",
  )?.state;

test("the Sandbox makes a subscriber fail, until its notification is undelivered", async () => {
  const page = await open("/sandbox");
  await page.getByLabel("Failing subscriber").selectOption("Mailer");
  await expect.poll(() => act("GET", "/sandbox")).toMatchObject({ failing_subscriber: "Mailer" });
  const startedAt = performance.now();
  await send([order("A")]);
  const error = expect.stringContaining("The Sandbox makes this subscriber fail");
  await expect
    .poll(async () => (await act("GET", "/retrying")).items)
    .toMatchObject([{ event_id: "A", reader: "subscriber:Mailer", error }]);
  const [{ first_at }] = (await act("GET", "/retrying")).items;
  const undelivered = async () => (await act("GET", "/dead-letters/list?kind=undelivered")).items;
  await expect
    .poll(undelivered, { timeout: 60_000, interval: 500 })
    .toMatchObject([
      { event_id: "A", subscriber: "Mailer", detail: error, first_failed_at: first_at },
    ]);
  expect(performance.now() - startedAt).toBeLessThan(60_000);
  const list = await open("/subscribers");
  await says(list.getByRole("main"), /Mailer .*Retrying 0 Undelivered 1/);
  await list.goto("/dead-letters?kind=undelivered");
  const time = new Date(first_at).toLocaleTimeString("en-GB", { timeZone: "Asia/Tokyo" });
  await says(
    list.getByRole("main"),
    new RegExp(`Since ${time}.* Listed .*First failed at ${time}`),
  );

  await page.getByRole("button", { name: "Clear all faults" }).click();
  await updatesTo(page.getByLabel("Failing subscriber").locator("option:checked"), /off/i);
  const resend = { action: "undelivered.resend", letters: {}, reason: "It works again" };
  await act("POST", "/jobs", resend);
  await expect.poll(() => stateOf("A")).toBe("handled");
});

test("it refuses an unknown subscriber, and a reset ends the failure, each time with consent", async () => {
  await expect(act("PUT", "/sandbox", { failing_subscriber: "Mail" })).rejects.toThrow(
    "No such subscriber",
  );
  await act("PUT", "/sandbox", { failing_subscriber: "Mailer" });
  const page = await open("/sandbox");
  const consent = page.getByLabel("Yes, delete everything");
  for (const button of ["Cancel", "Reset"]) {
    await page.getByRole("button", { name: "Reset …" }).click();
    expect(await consent.isChecked()).toBe(false);
    await consent.check();
    await page.getByRole("dialog").getByRole("button", { name: button }).click();
    await consent.waitFor({ state: "detached" });
  }
  await page.getByRole("button", { name: "Reset …" }).click();
  expect(await consent.isChecked()).toBe(false);
  expect(await act("GET", "/sandbox")).toMatchObject({ failing_subscriber: "" });
  await send([order("B")]);
  await expect.poll(() => stateOf("B").catch(() => undefined)).toBe("handled");
});

test("its crashes kill the subscriber too", async () => {
  await act("PUT", "/sandbox", { crash_share: 1 });
  await send([order("C")]);
  // The consumer is killed before it publishes, so the sweeper must do that.
  await recorded(2);
  await act("POST", "/sandbox/clock", { seconds: 120 });
  const log = () => readFileSync(system.state.path("functions.log"), "utf8");
  await expect.poll(log).toMatch(/^subscriber-Mailer-\d+ was killed on purpose/m);
  await expect.poll(() => stateOf("C")).toBe("handled");
});

test("the dead letter of repeated kills names them as a cause", async () => {
  const failure = { ...buildFailure("killed"), reason: "ended_process" } as const;
  await putFailures(system.clients.dynamodb, [failure]);
  const page = await open(`/dead-letters/${failure.id}`);
  await says(page.getByRole("main"), "Locally, --crash or the Sandbox's crashes can cause that.");
});
