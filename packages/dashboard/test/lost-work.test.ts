import { createChangingApp } from "@todoke/testing/app/changing";
import axe from "axe-core";
import { afterAll, expect, test } from "vitest";
import { act, recorded, send, useSystem } from "./system.ts";
import { confirm, open, says, textOf, unfoldProblems, updatesTo, useBrowser } from "./visit.ts";

const changing = createChangingApp({
  events:
    'event("paid", { write: writesLate }), event("created", { aliases: ["joined"] }), event("shipped")',
  Mail: `on: { joined: counts("Mail"), banned: fails, shipped: ({ eventId }) => {
    if (eventId.startsWith("lost")) setTimeout(async () => fails(), 100);
  } }`,
});
afterAll(changing.remove);
useSystem({ app: changing.appWith({ Mail: {} }), concurrency: 1, sweepIntervalSeconds: 2 });
useBrowser();

const sendEvent = (type: string, id: string) => send([JSON.stringify({ type, data: { id } })]);

test("lost work and a missed type each have a card, which leads to the next step", async () => {
  const page = await open("/");
  const problems = page.getByRole("list", { name: "Problems" });
  await sendEvent("joined", "member/1");
  await updatesTo(
    problems,
    /Mail misses created events.*It wants joined, which is now only an alias/,
  );
  await sendEvent("paid", "payment/1");
  await updatesTo(problems, "has doubled work");
  await unfoldProblems(page);
  await updatesTo(
    problems,
    /The consumer has doubled work for paid.*write\(\) has started a write/,
  );

  // Only its type keeps this one out of the list.
  await sendEvent("joined", "member/2");
  await recorded(3);
  await sendEvent("paid", "payment/2");
  await updatesTo(problems, "2 warnings");
  const japanese = await open("/", { language: "ja" });
  await updatesTo(japanese.getByRole("main"), "警告 2 件");
  await unfoldProblems(japanese);
  await says(
    japanese.getByRole("main"),
    "write() が DynamoDB への書き込みを await せずに開始しました",
  );
  expect(await textOf(japanese.getByRole("main"))).not.toContain("has started a write");

  const main = page.getByRole("main");
  await problems.getByRole("link", { name: "Show the events" }).click();
  await says(main, /may also hold healthy ones.*payment\/2.*payment\/1/);
  expect(await textOf(main)).not.toContain("member/");
  await sendEvent("paid", "payment/later");
  await updatesTo(main, "This list lacks some of that time");
  await main.getByRole("link", { name: "Show all of it" }).click();
  await says(main, /may also hold healthy ones.*payment\/later/);
  await main.getByRole("link", { name: "payment/2" }).click();
  await says(
    main.locator(".step.tone-warn"),
    /^Recorded Work for this event may be doubled · late_write/,
  );
  await page.goto("/");
  await problems.getByRole("link", { name: "Open Subscribers" }).click();
  await says(page.getByRole("main"), /It has a handler for banned, which is never published/);
});

test("a mark closes the card, but not for a warning that arrives while its dialog is open", async () => {
  const page = await open("/");
  const card = page.locator(".problem-card", { hasText: "has doubled work" });
  const lastSeen = async () =>
    Object(await (await page.request.get("/api/v1/overview")).json()).causes.find(
      ({ code }: { code: string }) => code === "lost_work",
    )?.failed_at;
  async function lose(id: string) {
    const before = await lastSeen();
    await sendEvent("paid", id);
    await expect.poll(lastSeen).not.toBe(before);
  }
  await lose("payment/3");
  await updatesTo(card, "warning");
  await unfoldProblems(page);
  await card.getByRole("button", { name: "Mark as fixed" }).click();
  await lose("payment/4");
  await confirm(page, "Too early", "Mark as fixed");
  await says(page.locator("body"), "There is a later warning");
  await updatesTo(card, "It has come back");

  await card.getByRole("button", { name: "Mark as fixed" }).click();
  await confirm(page, "Rows written", "Mark as fixed");
  await updatesTo(card, /^$/);
  expect(await page.evaluate("document.activeElement.id")).toBe("main");
  await page.goto("/activity");
  await says(
    page.getByRole("main"),
    /Marked lost work as fixed paid late_write up to .*Rows written/,
  );
});

test("a subscriber's card leads to exactly its events, and only lost work can be repeated", async () => {
  for (const id of ["lost/1", "healthy/1", "lost/2"]) await sendEvent("shipped", id);
  // The work fails after its batch, so the next batch of that process saves the warning.
  let later = 1;
  const countWarnings = async () => {
    await sendEvent("shipped", `healthy/${++later}`);
    const { causes } = await act("GET", "/overview");
    return causes.find(({ reason }: { reason?: string }) => reason === "handler_work_failed")
      ?.count;
  };
  await expect.poll(countWarnings, { interval: 500 }).toBe(2);
  const page = await open("/", { width: 390 });
  const main = page.getByRole("main");
  const card = page.locator(".problem-card", { hasText: "Mail has lost work for shipped" });
  await updatesTo(card, /2 warnings/);
  await unfoldProblems(page);
  await updatesTo(card, /only those are listed/);
  await card.getByRole("link", { name: "Show the events" }).click();
  const list = page.getByRole("region", { name: "Mail has lost work" });
  await says(list.getByRole("list"), /^(lost\/\d ?){2}$/);
  await page.evaluate(axe.source);
  expect(await page.evaluate("axe.run().then((all) => all.violations)")).toEqual([]);
  expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
  await list.getByLabel("Select all").check();
  await list.getByRole("button", { name: "Repeat handler …" }).click();
  await says(page.getByRole("dialog").getByRole("status"), /^Runs again \(2\)$/);

  await page.goto("/events/lost%2F2");
  await says(main, "This event has a warning of lost work");
  await page.goto("/events/healthy%2F1");
  await says(main, "Mail handled it");
  expect(await textOf(main)).not.toContain("lost");

  // No function gives this warning, but a stored row can have it.
  const overview = JSON.stringify(await act("GET", "/overview"));
  const json = JSON.parse(overview.replace("handler_work_failed", "follow_up_id_changed"));
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
  await page.goto("/events?event_type=shipped&warning=follow_up_id_changed&subscriber=Mail");
  await says(main, /Mail has doubled work.*lost\/1/);
  expect(await textOf(main)).not.toContain("Repeat handler");
});
