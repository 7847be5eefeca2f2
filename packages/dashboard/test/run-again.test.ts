import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { createChangingApp } from "@todoke/testing/app/changing";
import { buildUndelivered, putFailures } from "@todoke/testing/fill";
import { createDirectRows } from "@todoke/testing/world";
import axe, { type Result } from "axe-core";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { act, send, system, useSystem } from "./system.ts";
import { confirm, exportCsv, open, says, textOf, updatesTo, useBrowser } from "./visit.ts";

/** The mail service refuses an address with a space. It ignores idempotency keys, so a copy would show. */
const calls: { id: string; key: string; isSent: boolean }[] = [];
const service = createServer((request, response) => {
  const {
    id = "",
    key = "",
    to = "",
  } = Object.fromEntries(new URLSearchParams(request.url?.slice(1)));
  const isSent = !to.includes(" ");
  calls.push({ id, key, isSent });
  response.writeHead(isSent ? 200 : 400).end();
});
await once(service.listen(0, "127.0.0.1"), "listening");
afterAll(() => void service.close());
// It listens on TCP.
const { port } = service.address() as AddressInfo;
const mails = () => calls.flatMap(({ id, isSent }) => (isSent ? id : [])).toSorted();

const mailTo = (address: string) => `async ({ eventId: id, body }, { idempotencyUuid: key }) => {
  try {
    const answer = await fetch("http://127.0.0.1:${port}/?" + new URLSearchParams({ id, key, to: ${address} }));
    if (!answer.ok) throw new Error("The mail was refused");
  } catch {}
}`;
const changing = createChangingApp({
  events: 'event("joined", { schema: schema.extend({ to: z.string() }) }), event("rode")',
  Mail: `on: { joined: ${mailTo("body.to")} }`,
  Points: 'on: { joined: counts("Points"), rode: counts("Points") }',
});
afterAll(changing.remove);
useSystem({ app: changing.appWith({ Mail: {}, Points: {} }) });
useBrowser();

const members = Array.from({ length: 20 }, (_, index) => `member-${10 + index}`);
const swallowed = members.filter((_, index) => index % 4 === 0);
function joined(id: string): string {
  const to = `${id}@example.com${swallowed.includes(id) ? " " : ""}`;
  return JSON.stringify({ type: "joined", data: { id, to } });
}
const rode = (id: string) => JSON.stringify({ type: "rode", data: { id } });
const pointsOf = async (id: string) =>
  (await createDirectRows(system.clients.dynamodb).get("Orders", { order_id: `Points ${id}` }))
    ?.times;
const runAgain = (place: Page | Locator) => place.getByRole("button", { name: "Repeat handler …" });

const untilHandled = (id: string, subscribers = ["Mail", "Points"]) =>
  vi.waitFor(
    async () => {
      const { items } = await act("GET", `/events/${id}/deliveries`);
      for (const subscriber of subscribers)
        expect(items).toContainEqual(expect.objectContaining({ subscriber, state: "handled" }));
    },
    { timeout: 60_000, interval: 200 },
  );

async function expectAccessible(page: Page): Promise<void> {
  await page.evaluate(axe.source);
  const found = await page.evaluate<Result[]>("axe.run().then((all) => all.violations)");
  expect(found.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([]);
  const top = page.locator("html, dialog").last();
  expect(await top.evaluate((one) => one.scrollWidth - one.clientWidth)).toBe(0);
}

// Mail swallows five errors. The deploy fixes its handler, and moves that of "rode" from Points to Mail.
beforeAll(async () => {
  const rides = ["ride-1", "ride-2"];
  await send([...rides.map(rode), ...members.map(joined)]);
  for (const id of members) await untilHandled(id);
  for (const id of rides) await untilHandled(id, ["Points"]);
  changing.write({
    Mail: `on: { joined: ${mailTo("body.to.trim()")}, rode: counts("Points") }`,
    Points: 'on: { joined: counts("Points") }',
  });
  await system.deploy();
  // A subscriber reports its handlers when it runs.
  await send([rode("ride-3")]);
  await untilHandled("ride-3", ["Mail"]);
});

test("five swallowed mails of twenty are run again under traffic, and each member has one mail", async () => {
  expect(mails()).toHaveLength(15);
  const page = await open("/events");
  const [main, dialog] = [page.getByRole("main"), page.getByRole("dialog")];
  for (const id of swallowed) await page.getByLabel(`Select ${id}`).check();
  // A new user tries Send again first.
  await page.getByRole("button", { name: "Send again …" }).click();
  await runAgain(dialog).click();
  await says(dialog, /calls are repeated.*own client.*key stays the same.*correcting event/);
  await dialog.getByLabel("Subscriber").selectOption("Points");
  await says(
    dialog.getByRole("status"),
    "There is nothing to repeat. Not run: the handler has called once() (5)",
  );
  await dialog.getByRole("button", { name: "Cancel" }).click();
  await runAgain(page).click();
  await dialog.getByLabel("Subscriber").selectOption("Mail");
  await says(dialog.getByRole("status"), /^Runs again \(5\)$/);
  await dialog.getByLabel("Reason").fill("Swallowed mails");
  expect(await dialog.getByRole("button", { name: "Repeat 5" }).isDisabled()).toBe(true);
  await dialog.getByLabel("type exactly").fill("repeat 5");
  await expectAccessible(page);

  const live: string[] = [];
  let isRepaired = false;
  async function sendTraffic(): Promise<void> {
    while (!isRepaired) {
      const id = `live-${live.length}`;
      live.push(id);
      await send([joined(id)]);
      await untilHandled(id);
    }
  }
  async function repair(): Promise<void> {
    try {
      await expect.poll(mails).toContain("live-0");
      const posted = page.waitForRequest(
        (one) => one.method() === "POST" && one.url().endsWith("/jobs"),
      );
      await confirm(page, "Swallowed mails", "Repeat 5");
      expect((await posted).postDataJSON().confirmed.event_types).toHaveLength(1);
      await updatesTo(
        page.getByRole("list", { name: "Jobs" }),
        /Done.*5 queued to run again Repeat handler · To Mail/,
      );
      for (const id of swallowed) await untilHandled(id);
    } finally {
      isRepaired = true;
    }
  }
  await Promise.all([sendTraffic(), repair()]);

  expect(mails()).toEqual([...members, ...live].toSorted());
  for (const id of swallowed) {
    const keys = calls.flatMap((call) => (call.id === id ? call.key : []));
    expect(keys).toEqual([expect.stringMatching(/^[\da-f-]{36}$/), keys[0]]);
    expect(await pointsOf(id)).toBe(1);
  }
  await page.goto("/activity");
  await says(main, /Repeated a handler by local “Swallowed mails”/);
  expect(await textOf(main)).not.toMatch(/\bsent\b|expired/i);
  expect((await exportCsv(page))[1]).toContain('"subscriber.rerun"');

  await page.goto("/subscribers");
  await ofMail(page).waitFor();
  expect(await runAgain(page).count()).toBe(0);
  await ofMail(page).getByRole("button", { name: "Send again …" }).click();
  await runAgain(dialog).click();
  await says(dialog.getByRole("status"), /^Choose the types to repeat.$/);
  await dialog.getByRole("checkbox", { name: "joined" }).check();
  await says(dialog, /An earlier job has already run 5 of the selected events again/);
});

test("one event is run again from its page, which then claims no failure", async () => {
  const page = await open("/events/member-11");
  const timeline = page.getByRole("region", { name: "Timeline" });
  await timeline.getByText("Why is Repeat handler not offered for Points?").click();
  await says(timeline, "Points: the handler has called once()");
  await runAgain(timeline).click();
  await says(page.getByRole("dialog").getByRole("status"), /^Runs again$/);
  await confirm(page, "The member has deleted it", "Repeat handler");
  await updatesTo(
    timeline,
    /Repeated a handler To Mail.*Mail handled it Started 2 times, including Repeat handler/,
  );
  expect(await textOf(page.getByRole("main"))).not.toMatch(/fail|retry|2 attempts|sent again/i);
  expect(mails().filter((id) => id === "member-11")).toHaveLength(2);
  await expectAccessible(page);

  // A real subscriber leaves this state too soon.
  const items = [{ subscriber: "Mail", state: "not_seen", reason: "reopened" }];
  await page.route("**/deliveries", (route) => route.fulfill({ json: { items } }));
  await updatesTo(timeline, "Mail will run it again A job has removed its receipt");
  expect(await runAgain(page).count()).toBe(0);
});

test("after a handled event is sent again, the page repeats that no mail will follow", async () => {
  const page = await open("/events/member-13");
  const verdict = "No subscriber is expected to handle it.";
  await page.getByRole("button", { name: "Send again …" }).click();
  await says(page.getByRole("dialog"), verdict);
  await page.getByLabel("Publish again what is already sent").check();
  await says(page.getByRole("dialog"), verdict);
  await confirm(page, "No mail", "Send again");
  await says(page.locator(".toast.tone-warn"), verdict);
});

test("an operator cannot run again, and learns that an admin can", async () => {
  const page = await open("/subscribers");
  const json = { ...(await act("GET", "/me")), role: "operator" };
  await page.route("**/api/v1/me", (route) => route.fulfill({ json }));
  await page.goto("/events/member-12");
  await says(page.getByRole("main"), "Mail handled it");
  await page.getByRole("button", { name: "Send again …" }).click();
  await says(page.getByRole("dialog"), /An admin can repeat it.*needs the admin role/);
  expect(await runAgain(page.getByRole("dialog")).isDisabled()).toBe(true);
  expect(await textOf(page.locator(".columns"))).not.toContain("Repeat handler");
});

const ofMail = (page: Page) => page.locator(".finding").filter({ hasText: "Mail" });
const chooseMarch = (page: Page) =>
  page.locator("dialog input[type=datetime-local]").first().fill("2026-03-01T00:00");

test("both dialogs warn of a moved handler and of the retention, and so does the job", async () => {
  const page = await open("/subscribers");
  const dialog = page.getByRole("dialog");
  const moved = /done twice, even with once.*Points no longer has the handler.*rode \(2\)/;
  const expired = /sent before Apr 20.* may have expired/;
  await ofMail(page).getByRole("button", { name: "Send again …" }).click();
  await says(dialog.getByRole("alert"), moved);
  expect(await textOf(dialog)).not.toMatch(expired);
  await chooseMarch(page);
  await says(dialog, expired);
  await expectAccessible(page);

  await runAgain(dialog).click();
  for (const name of ["joined", "rode"]) await dialog.getByRole("checkbox", { name }).check();
  await says(dialog.getByRole("status"), /Not run: not handled by this subscriber \(2\)/);
  await says(dialog.getByRole("alert"), moved);
  await says(dialog, expired);
  await dialog.getByRole("checkbox", { name: "rode" }).uncheck();
  expect(await textOf(dialog)).not.toMatch(/done twice/);
  await dialog.getByRole("checkbox", { name: "rode" }).check();

  const count = new Set(mails()).size;
  await dialog.getByLabel("At most").selectOption("200 a second");
  await dialog.getByLabel("type exactly").fill(`repeat ${count}`);
  await confirm(page, "A wrong link in each mail", `Repeat ${count}`);
  await says(page.locator(".toast"), expired);
  const jobs = page.getByRole("list", { name: "Jobs" });
  await updatesTo(jobs, /Done.*2 skipped \(not handled/);
  await says(jobs, expired);
  await jobs.getByRole("link", { name: "Results" }).click();
  await says(
    page.getByRole("main"),
    /Repeated a handler.*may have expired.*ride-1 skipped · not handled/,
  );
});

test("the warning adds up the pages of a preview, and fits a phone in Japanese", async () => {
  const page = await open("/subscribers", { language: "ja", width: 390, theme: "dark" });
  await page.route("**/job-preview", async (route) => {
    const { cursor, ...request } = route.request().postDataJSON();
    const answer = await act("POST", "/job-preview", request);
    const former_subscribers = [
      ...answer.former_subscribers,
      {
        subscriber: "Old",
        event_type: "rode",
        evidence: cursor ? "unreadable" : "removed",
        count: 1,
      },
      { subscriber: "Half", event_type: "rode", evidence: "receipts", unfinished: true, count: 1 },
    ];
    const next_cursor = cursor ? undefined : "second";
    await route.fulfill({ json: { ...answer, former_subscribers, next_cursor } });
  });
  await ofMail(page).getByRole("button", { name: "再送…" }).click();
  await says(
    page.getByRole("dialog").getByRole("alert"),
    /Points.*rode \(4\) Old（削除済み）.*rode \(1\) Half.*未完了.*rode \(2\) Old.*読み取りに失敗.*rode \(1\)/,
  );
  await expectAccessible(page);
});

test("if Repeat handler did not finish and the event has expired, Send again is not offered", async () => {
  const missed = {
    ...buildUndelivered("member-15"),
    eventType: "joined",
    reason: "missed",
    facts: { case: "rerun_expired" },
  } as const;
  await putFailures(system.clients.dynamodb, [missed]);
  const page = await open(`/dead-letters/${missed.id}`);
  await says(page.getByRole("main"), /Discard ….*cannot be sent.*by hand, then use Discard/);
  expect(await textOf(page.getByRole("main"))).not.toContain("Send again");
  await page.getByRole("button", { name: "Discard …" }).click();
  await says(page.getByRole("dialog"), "does not undo Repeat handler");
  await page.goto("/dead-letters?kind=undelivered");
  await says(page.getByRole("table"), /member-15.*Event recorded at/);
});
