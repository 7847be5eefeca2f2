import { buildProbeBody } from "@todoke/testing/domain";
import {
  buildFailure,
  buildSentRow,
  buildUndelivered,
  putFailures,
  putRows,
} from "@todoke/testing/fill";
import type { Page } from "playwright-core";
import { beforeEach, expect, test } from "vitest";
import { act, order, recorded, send, system, useSystem } from "./system.ts";
import {
  confirm,
  exportCsv,
  open,
  pauseClock,
  says,
  textOf,
  updatesTo,
  useBrowser,
} from "./visit.ts";

// On a busy machine a large job outlasts its request, and the sweeper continues it.
useSystem({ sweepIntervalSeconds: 10 });
useBrowser();
beforeEach(() => system.reset());

const LONG = { timeout: 400_000, interval: 500 };
const untilOpen = (count: number) =>
  expect.poll(async () => (await act("GET", "/dead-letters")).count).toBe(count);
const region = (page: Page, name: string) => page.getByRole("region", { name, exact: true });
const jobsOf = (page: Page) => page.getByRole("list", { name: "Jobs" });

test("order 10100 sent again with other data: another version was sent, this one was not", async () => {
  await send([order("10100")]);
  await recorded(1, "sent");
  await send([order("10100", { freight: 900 })]);
  await untilOpen(1);
  const page = await open("/dead-letters");
  await says(
    region(page, "List"),
    /Dead letter 10100 .* Another version was sent. This one was not./,
  );
  await says(
    region(page, "Causes"),
    /Same id, different data 1.*Ask which is right.*No new failures in the last \d+s Since/,
  );
  await page.getByRole("link", { name: /^Latest/ }).click();
  await says(page.getByRole("main"), /must keep their ids.*identity:/);
});

test("groups show a real error and the successes beside it, give each advice once, and notice a fix", async () => {
  const broken = (id: string, note: string) =>
    JSON.stringify(buildProbeBody({ id, note, breaks: "notify" }));
  await send([order("good-1"), order("good-2"), order("good-3")]);
  await recorded(3, "sent");
  await send([broken("P-1", "Li"), broken("P-2", "Ito"), "{", order("a", { currency: "yen" })]);
  await send([order("b", { lines: [] })]);
  await untilOpen(5);
  const causes = region(await open("/dead-letters"), "Causes");
  await says(
    causes,
    /4 in total.*failed on it 2 .*cannot do \S+ \(at \S+domain\.ts:\d+\).*Fix it, deploy/,
  );
  await says(causes, /fit the schema 1 lines: Too small: expected array to have >=1/);
  await updatesTo(
    causes,
    /Since \S+ [0-3] of this type succeeded from [\d:]+00 to [\d:]+00 Latest/,
  );
  expect((await textOf(causes)).match(/Fix the schema/g)).toHaveLength(1);

  const at = new Date().toISOString();
  await putRows(system.clients.dynamodb, "Ops", [{ kind: "deploy", id: at, at, code_sha256: "" }]);
  await updatesTo(
    causes.getByRole("article", { name: "probe" }),
    /No failure since the deploy of .*\. If it has the fix, redrive\. No new failures since the deploy/,
  );
  await says(causes.getByRole("article", { name: "Not JSON" }), "No new failures in the last");
});

test("opened from a card, the filter names the group, and nothing is there twice", async () => {
  await send([order("a", { currency: "yen" }), order("b", { currency: "yen" }), "{"]);
  await untilOpen(3);
  const [{ id }] = (await act("GET", "/dead-letters/groups")).items;
  const page = await open(`/dead-letters?kind=dead_letter&group=${id}`);
  const cause = region(page, "Filters").getByLabel("Cause");
  await says(region(page, "List"), /Redrive 2 .* Dead letter a /);
  await expect.poll(() => cause.inputValue()).toBe("order.placed · Does not fit the schema");
  expect(
    (await textOf(page.getByRole("main"))).match(/Export CSV|is not a currency|Redrive \d/g),
  ).toEqual(["Export CSV", "is not a currency", "Redrive 2"]);
  await cause.selectOption("Not JSON");
  await says(region(page, "Filters"), "Filtered: 1 dead letter");

  await page.goto("/dead-letters?kind=undelivered&subscriber=Mailer");
  expect(await region(page, "Filters").getByLabel("Subscriber").inputValue()).toBe("Mailer");
});

test("a schema_failed that fails again as definition_failed shows the new reason", async () => {
  const event = { type: "probe", data: { id: "P-1", note: 1, breaks: "notify" } };
  await send([JSON.stringify(event)]);
  await untilOpen(1);
  const page = await open("/dead-letters");
  await says(region(page, "Causes"), "Does not fit the schema 1");
  await region(page, "List").getByRole("link", { name: "P-1" }).click();
  await page.getByRole("button", { name: "Correct and redrive" }).click();
  const dialog = page.getByRole("dialog");
  await dialog
    .getByLabel("Message")
    .fill(JSON.stringify(event).replace('"note":1', '"note":"one"'));
  await dialog.getByRole("button", { name: "Check" }).click();
  await says(dialog, /Our code failed on it.*notify\(\) failed/);
  await dialog.getByLabel("Send it anyway").check();
  await confirm(page, "The note is a text", "Correct and redrive");
  await says(
    region(page, "History"),
    /Failed Does not fit.*Corrected.*Failed Our code failed on it/,
  );
  await page.goBack();
  await says(region(page, "Causes"), /1 in total.*Our code failed on it 1/);
  await says(region(page, "List"), /Redrive 1 .*P-1/);
  await page.getByRole("link", { name: "Undelivered" }).click();
  await says(page.getByRole("main"), "No undelivered notifications");
  await page.goto(`/jobs/${encodeURIComponent((await act("GET", "/jobs")).items[0].id)}`);
  await says(
    page.getByRole("main"),
    "0 of 1 succeeded 1 redriven: 1 failed again (Our code failed on it)",
  );
});

test("an operator checks and corrects a body, and the original stays", async () => {
  await send([order("wrong-1", { currency: "yen" })]);
  await untilOpen(1);
  const page = await open("/dead-letters", { width: 390 });
  await page.getByRole("link", { name: /^Latest/ }).click();
  await page.getByRole("button", { name: "Correct and redrive" }).click();
  const dialog = page.getByRole("dialog");
  const editor = dialog.getByLabel("Message");
  await dialog.getByRole("button", { name: "Check" }).click();
  await says(dialog, "currency: is not a currency");
  await editor.fill((await editor.inputValue()).replace("yen", "JPY"));
  await dialog.getByRole("button", { name: "Check" }).click();
  await says(dialog, "Valid order.placed wrong-1");
  await recorded(0);
  await confirm(page, "Confirmed by phone", "Correct and redrive");
  await says(region(page, "History"), /by local “Confirmed by phone” currency .*Recorded/);
  await says(region(page, "Message"), /Corrected body.*"JPY".*Original body.*"yen"/);
  await recorded(1, "sent");
  expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
});

test("redrive 240, half fail again: the page shows one number at every moment", async () => {
  const failures = Array.from({ length: 240 }, (_, index) => {
    const body = order(`half-${index}`, index % 2 ? { currency: "yen" } : {});
    const message = { body, messageAttributes: {} };
    return { ...buildFailure(`half-${index}`), reason: "too_many_receives" as const, message };
  });
  await putFailures(system.clients.dynamodb, failures);
  await untilOpen(240);
  const page = await open("/dead-letters");
  await region(page, "List").getByRole("button", { name: "Redrive 240" }).click();
  await page.getByLabel("At most").selectOption("200 a second");
  await says(page.getByRole("dialog"), "At this rate, the job takes at least 2s.");
  await confirm(page, "The outage is over", "Redrive 240");
  const disagreements: number[][] = [];
  const readPage = async () => {
    const text = await page.getByRole("main").innerText();
    const numbers = (pattern: RegExp) =>
      Array.from(text.matchAll(pattern), ([, digits]) => Number(digits));
    const all = numbers(/Redrive (\d+) …/g).at(-1) ?? 0;
    const groups = numbers(/ · (?:Too many receives|Does not fit the schema) (\d+)/g);
    const figures = [all, groups.reduce((a, b) => a + b, 0), ...numbers(/(\d+) dead letters/g)];
    if (new Set(figures).size > 1) disagreements.push(figures);
    return text.includes("120 of 240 succeeded") ? figures : [];
  };
  await expect.poll(readPage, { ...LONG, interval: 200 }).toEqual([120, 120, 120]);
  expect(disagreements).toEqual([]);
  await says(jobsOf(page), "120 failed again (Does not fit the schema)");
  await says(page.getByRole("navigation").getByRole("link", { name: /Dead letters/ }), "120");
  await recorded(120);
});

test("the tab's count follows the list, without waiting for its own poll", async () => {
  await send(["a", "b", "c"].map((id) => order(`badge-${id}`, { currency: "yen" })));
  await untilOpen(3);
  const page = await open("/dead-letters");
  const link = page.getByRole("navigation").getByRole("link", { name: /Dead letters/ });
  await says(link, "3");
  await send([order("badge-d", { currency: "yen" })]);
  await untilOpen(4);
  await pauseClock(page);
  await page.clock.fastForward(6_000);
  await says(region(page, "Filters"), "4 dead letters");
  await says(link, "4");
});

// A page of results has at most 1,000.
test("a job on 1,100 lists and exports all of them", async () => {
  const failures = Array.from({ length: 1_100 }, (_, index) => buildFailure(`big-${index}`));
  await putFailures(system.clients.dynamodb, failures);
  await untilOpen(1_100);
  const { id } = await act("POST", "/jobs", {
    action: "dead_letters.discard",
    letters: { reason: "schema_failed" },
    reason: "Load test",
    rate_per_second: 200,
  });
  await expect.poll(async () => (await act("GET", "/jobs")).items[0]?.state, LONG).toBe("done");
  const page = await open(`/jobs/${encodeURIComponent(id)}`);
  await expect.poll(() => page.locator("tbody tr").count()).toBe(1_100);
  const csv = (await exportCsv(page)).join();
  expect(new Set(csv.match(/big-\d+/g)).size).toBe(1_100);
});

test("a job continues after its tab is closed, and another operator can stop it", async () => {
  const all = 130;
  const rows = Array.from({ length: all }, (_, index) => buildSentRow(`many-${index}`));
  await putRows(system.clients.dynamodb, "ProcessedEvents", rows);
  const page = await open("/events");
  await expect.poll(() => page.locator("tbody tr").count()).toBe(100);
  await page.getByLabel("Select all loaded events").check();
  await says(page.getByRole("group", { name: "Selection" }), "100 selected");
  await page.getByRole("button", { name: `Select all ${all} that match` }).click();
  await page.getByRole("button", { name: "Send again …" }).click();
  await page.getByRole("dialog").getByRole("checkbox").check();
  await page.getByLabel("At most").selectOption("1 a second");
  await confirm(page, "A subscriber lost some", `Send ${all} again`);
  await page.close();

  const other = await open("/events");
  const jobs = other.getByRole("list", { name: "Jobs" });
  await says(jobs, /Running \d+ of \d+ processed/);
  await jobs.getByRole("button", { name: "Stop" }).click();
  await says(jobs, /Stopped \d+ of \d+ processed: \d+ sent/);
  await other.getByRole("link", { name: "Activity" }).click();
  await says(other.getByRole("main"), /by local “A subscriber lost some”/);
  const { items } = await act("GET", "/activity");
  expect(
    items.filter(({ action }: { action: string }) => action === "event.republish"),
  ).toHaveLength(1);
});

test("a discard takes only the confirmed ones while a colleague restores others", async () => {
  const failures = ["back-1", "back-2", "seen-1", "seen-2", "seen-3"].map((id) => buildFailure(id));
  await putFailures(system.clients.dynamodb, failures);
  const letters = { message_ids: failures.slice(0, 2).map(({ id }) => id) };
  await act("POST", "/jobs", { action: "dead_letters.discard", letters, reason: "A mistake" });
  const page = await open("/dead-letters");
  const buttons = region(page, "List").getByRole("button", { name: / 3 …$/ });
  await says(buttons, "Redrive 3 … Discard 3 …");
  const looks = await Promise.all((await buttons.all()).map((one) => one.getAttribute("class")));
  expect(looks).toEqual(["button button-main", "button button-caution"]);
  await buttons.last().click();
  await page.getByLabel("To confirm, type exactly: discard 3").fill("discard 3");
  await act("POST", "/jobs", { action: "dead_letters.restore", letters, reason: "They are real" });
  await confirm(page, "Test messages", "Discard 3");
  await says(jobsOf(page), "Done 3 processed: 3 discarded");
  const { items } = await act("GET", "/dead-letters/list");
  expect(items).toMatchObject([{ event_id: "back-2" }, { event_id: "back-1" }]);
});

test("of two redrives, the later one lists what the other resolved, also on a phone", async () => {
  const failures = ["both-1", "both-2", "mine"].map((id) => {
    return { ...buildFailure(id), message: { body: order(id), messageAttributes: {} } };
  });
  await putFailures(system.clients.dynamodb, failures);
  const page = await open("/dead-letters", { width: 390 });
  await page.getByRole("button", { name: "Redrive 3" }).click();
  const letters = { message_ids: failures.slice(0, 2).map(({ id }) => id) };
  await act("POST", "/jobs", { action: "dead_letters.redrive", letters, reason: "A colleague" });
  await untilOpen(1);
  await confirm(page, "The schema is fixed", "Redrive 3");
  await updatesTo(jobsOf(page), /^Done 3 processed: 2 resolved by another job, 1 recorded/);
  await jobsOf(page).getByRole("link", { name: "Results" }).first().click();
  const results = region(page, "Results");
  await says(results, /3 in total.*mine.*recorded.*both-1.*resolved by another job/);
  expect((await results.locator(".job-result").last().boundingBox())?.width).toBeGreaterThan(300);
  const csv = await exportCsv(page);
  expect(csv.filter((line) => /both-.*resolved_by_job/.test(line))).toHaveLength(2);
  await results.getByRole("link", { name: "Open that job" }).first().click();
  await says(page.getByRole("main"), "A colleague");
});

test("each discard of dead letters warns that rows may be in Postgres", async () => {
  const committed = { ...buildFailure("half-done"), reason: "notification_missing" as const };
  await putFailures(system.clients.dynamodb, [
    committed,
    buildFailure("other"),
    buildUndelivered("mail"),
  ]);
  await untilOpen(2);
  async function readDialog(page: Page, button: string): Promise<string> {
    await page.getByRole("button", { name: button }).click();
    await page.getByRole("dialog").getByRole("textbox").first().waitFor();
    const text = await textOf(page.getByRole("dialog"));
    await page.keyboard.press("Escape");
    return text;
  }
  const warning = /rows may already be committed.*Stored notification missing.*todoke_receipts/;

  const list = await open("/dead-letters");
  expect(await readDialog(list, "Discard 2 …")).toMatch(warning);
  await list.getByLabel("Select half-done").check();
  expect(await readDialog(list, "Discard 1 …")).toMatch(warning);
  // Nothing says that this one has rows in Postgres, so the details are folded.
  await list.getByLabel("Select half-done").uncheck();
  await list.getByLabel("Select other").check();
  expect(await readDialog(list, "Discard 1 …")).toMatch(
    /If the app writes to Postgres, rows may already be committed\. To confirm/,
  );
  await list.getByRole("button", { name: "Discard 1 …" }).click();
  await list.getByText("If the app writes to Postgres").click();
  await says(list.getByRole("dialog"), warning);
  const one = await open(`/dead-letters/${committed.id}`, { language: "ja", width: 390 });
  expect(await readDialog(one, "破棄 …")).toMatch(
    /コミット済み.*保存した通知がない.*todoke_receipts/,
  );
  const notifications = await open("/dead-letters?kind=undelivered");
  expect(await readDialog(notifications, "Discard 1 …")).not.toContain("Postgres");
});

test("a dead letter whose rows are in Postgres is discarded only with the checkbox", async () => {
  await putFailures(system.clients.dynamodb, [
    { ...buildFailure("half-done"), reason: "notification_missing" },
  ]);
  await untilOpen(1);
  const page = await open("/dead-letters");
  async function discard(force: boolean): Promise<void> {
    await page.getByRole("button", { name: "Discard 1 …" }).click();
    await page.getByLabel("Also discard those").setChecked(force);
    await page.getByLabel("To confirm, type exactly: discard 1").fill("discard 1");
    await confirm(page, "The customer was told", "Discard 1");
  }
  await discard(false);
  await says(jobsOf(page), "1 left open, because of rows in Postgres");
  await discard(true);
  await untilOpen(0);
});

test("a discard needs a typed confirmation, and can be undone", async () => {
  await send(["{", "{}{", "}"]);
  await untilOpen(3);
  const page = await open("/dead-letters");
  for (const index of [0, 1]) await page.getByRole("checkbox").nth(index).check();
  await page.getByRole("button", { name: "Discard 2 …" }).click();
  const submit = page.getByRole("dialog").getByRole("button", { name: "Discard 2" });
  await page.getByLabel("Reason").fill("Test messages");
  expect(await submit.getAttribute("aria-disabled")).toBe("true");
  await page.getByLabel("To confirm, type exactly: discard 2").fill("discard 2");
  await submit.click();
  await says(jobsOf(page), "2 discarded");
  await says(region(page, "Causes"), "Not JSON 1");
  await page.getByLabel("Status").selectOption("Discarded");
  await page.getByRole("button", { name: "Restore 2 …" }).click();
  await confirm(page, "They were real", "Restore 2");
  await untilOpen(3);
});

test("the focus of a discard begins at the phrase, and the reason is next", async () => {
  await putFailures(system.clients.dynamodb, [buildFailure("a"), buildFailure("b")]);
  const page = await open("/dead-letters");
  await page.getByRole("button", { name: "Discard 2 …" }).click();
  await page.keyboard.type("discard 2");
  await page.keyboard.press("Tab");
  await page.keyboard.type("Test messages");
  expect(await page.getByLabel("type exactly").inputValue()).toBe("discard 2");
  expect(await page.getByLabel("Reason").inputValue()).toBe("Test messages");
});

test.for([
  { language: "en", width: 1_440, actions: "Redrive … Correct and redrive … Discard …" },
  { language: "ja", width: 390, actions: "再処理 … 修正して再処理 … 破棄 …" },
] as const)("a dead letter has the head of an event: $language", async (looks) => {
  await putFailures(system.clients.dynamodb, [{ ...buildFailure("cut"), reason: "not_json" }]);
  const page = await open("/dead-letters?reason=not_json", looks);
  await page.getByRole("link", { name: "cut", exact: true }).click();
  const head = page.locator(".page-head");
  await head.locator(".page-head-title .pill").waitFor();
  expect(await textOf(head.locator(".page-head-actions > .button"))).toBe(looks.actions);
  expect(await textOf(page.getByRole("main"))).not.toContain("not_json");
  await page.locator(".raw summary").click();
  await says(page.locator(".raw"), "not_json");

  await head.locator(".button-main").click();
  await says(page.getByRole("dialog"), /^(Redrive|再処理) cut /);
  await page.keyboard.press("Escape");
  // The arrow returns to the list with its filter.
  await head.locator(".above .icon").click();
  await expect.poll(() => page.url()).toMatch(/\/dead-letters\?reason=not_json$/);
});

test("an event whose redrive has failed is a dead letter, and has not expired", async () => {
  await send([order("again", { currency: "yen" })]);
  await untilOpen(1);
  await act("POST", "/jobs", { action: "dead_letters.redrive", letters: {}, reason: "A test" });
  const page = await open("/events/again");
  await updatesTo(page.locator(".page-head-title"), /^again Dead letter ?$/);
  await says(
    region(page, "Timeline"),
    /^Timeline This event is not recorded.* Redrove dead letters/,
  );
  expect(await page.locator(".step").count()).toBe(1);
});

test("a filtered list says that none is left after its last dead letter", async () => {
  const message = { body: order("last"), messageAttributes: {} };
  await putFailures(system.clients.dynamodb, [{ ...buildFailure("last"), message }]);
  const [{ id }] = (await act("GET", "/dead-letters/groups")).items;
  const byReason = await open("/dead-letters?reason=schema_failed", { language: "ja" });
  await says(byReason.getByRole("table"), "last");
  const page = await open(`/dead-letters?group=${id}`);
  await page.getByRole("button", { name: "Redrive 1 …" }).click();
  await confirm(page, "The schema is fixed", "Redrive 1");
  const main = page.getByRole("main");
  await updatesTo(main, "No dead letters are left in this list");
  await updatesTo(byReason.getByRole("main"), "この一覧に残っているデッドレターはありません");
  await page.reload();
  await says(main, "No dead letters are left in this list");
  for (const query of ["reason=not_json", `group=${id}&event_type=other`]) {
    await page.goto(`/dead-letters?${query}`);
    await says(main, "No dead letter matches");
  }
});
