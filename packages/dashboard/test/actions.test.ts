// Each action ends as done, as refused with its cause, or as not known, also on a bad network.
import { kinds } from "@todoke/core/ops/kinds";
import {
  buildFailure,
  buildSentRow,
  buildStoppedRow,
  buildUndelivered,
  putFailures,
  putRows,
} from "@todoke/testing/fill";
import axe, { type Result } from "axe-core";
import type { Locator, Page, Route } from "playwright-core";
import { describe, expect, test } from "vitest";
import { act, appWithMailer, order, recorded, send, system, useSystem } from "./system.ts";
import {
  confirm,
  exportCsv,
  open,
  says,
  textOf,
  unfoldProblems,
  updatesTo,
  useBrowser,
} from "./visit.ts";

useSystem({ app: appWithMailer });
useBrowser();

const UNKNOWN = "It is not known whether this was done.";
const main = (page: Page) => page.getByRole("main");
const toasts = (page: Page) => page.getByRole("region", { name: "Results of actions" });
const press = (place: Page | Locator, name: string | RegExp) =>
  place.getByRole("button", { name, exact: true }).click();
const activity = async () => (await act("GET", "/activity?limit=200")).items;
const countEntries = async (action: string) =>
  (await activity()).filter((entry: { action: string }) => entry.action === action).length;

const putEvents = (rows: Record<string, unknown>[]) =>
  putRows(system.clients.dynamodb, "ProcessedEvents", rows);
async function putDeadLetter(failure: ReturnType<typeof buildFailure>): Promise<string> {
  await putFailures(system.clients.dynamodb, [failure]);
  return failure.id;
}
const discard = (id: string) =>
  act("POST", "/jobs", {
    action: "dead_letters.discard",
    letters: { message_ids: [id] },
    reason: "A colleague was faster",
  });

async function openDialog(path: string, button: string): Promise<Page> {
  const page = await open(path);
  await press(main(page), button);
  return page;
}

async function openCorrection(id: string, edit = (body: string) => body.replace("yen", "JPY")) {
  const page = await openDialog(`/dead-letters/${id}`, "Correct and redrive …");
  const editor = page.getByRole("dialog").getByLabel("Message");
  await editor.fill(edit(await editor.inputValue()));
  await press(page, "Check");
  await says(page.getByRole("dialog"), "Valid");
  return page;
}

async function openErasure(value: string, count: number): Promise<Page> {
  const page = await open("/personal-data");
  await page.getByLabel("Value", { exact: true }).fill(value);
  await page.keyboard.press("Enter");
  await says(main(page), "Search complete");
  await press(page, `Select ${count} finished`);
  await press(page, /^Erase \d+ items? …$/);
  await page.getByLabel("type exactly").fill(`erase ${count}`);
  return page;
}

const answerWith = (status: number, code: string) => (route: Route) =>
  route.fulfill({
    status,
    contentType: "application/problem+json",
    json: { title: code, status, code, request_id: "r-1" },
  });

const faults = {
  conflict: answerWith(409, "conflict"),
  async lateReset(route: Route) {
    const page = route.request().frame().page();
    // For a job, the page asks meanwhile whether it was accepted, and goes on waiting.
    const startsJob = /\/(jobs|correct)$/.test(route.request().url());
    for (const _ of [1, 2]) {
      const asked = startsJob && page.waitForResponse("**/activity/requests/*");
      await page.clock.fastForward(1_500);
      await asked;
    }
    await route.abort("connectionreset");
  },
  badGateway: (route: Route) =>
    route.fulfill({ status: 502, contentType: "text/html", body: "<h1>Bad Gateway</h1>" }),
  async lostResponse(route: Route) {
    await route.fetch();
    await route.abort("connectionreset");
  },
};

/** Sends the page's next request to this route of the API through a fault, and waits for that. */
async function through(
  page: Page,
  path: string,
  fault: (route: Route) => Promise<void>,
  start: () => Promise<unknown>,
) {
  const url = new RegExp(`/api/v1${path.replaceAll(/{\w+}/g, "[^/]+")}$`);
  const passed = Promise.withResolvers<void>();
  const handle = (route: Route) =>
    route.request().method() === "GET"
      ? route.fallback()
      : fault(route).then(passed.resolve, passed.reject);
  await page.route(url, handle);
  await start();
  await passed.promise;
  await page.unroute(url, handle);
}

interface Case {
  readonly name: string;
  readonly path: string;
  /** Opens the page, and fills in all but the reason. */
  open(): Promise<Page>;
  /** The name of the button that sends the action, or a function that sends it. */
  readonly submit: string | RegExp | ((page: Page) => Promise<unknown>);
  /** The action in Activity, or a function that grows by one when the action is applied. */
  readonly applied: string | (() => Promise<number>);
  /** The API stores no key for this action, so the user must retry. This is the toast after that. */
  readonly afterRetry?: string | RegExp;
}

const countRecorded = async () => (await act("GET", "/event-count")).count;
const openSandbox = () => open("/sandbox");

const cases: Case[] = [
  {
    name: "redrive",
    path: "/jobs",
    open: async () =>
      openDialog(`/dead-letters/${await putDeadLetter(buildFailure("a"))}`, "Redrive …"),
    submit: "Redrive",
    applied: "dead_letters.redrive",
  },
  {
    name: "correct",
    path: "/dead-letters/{message_id}/correct",
    open: async () => openCorrection(await putDeadLetter(buildFailure("b"))),
    submit: "Correct and redrive",
    applied: "dead_letters.correct",
  },
  {
    name: "discard",
    path: "/jobs",
    async open() {
      const id = await putDeadLetter(buildFailure("c"));
      const page = await openDialog(`/dead-letters/${id}`, "Discard …");
      await page.getByLabel("type exactly").fill("discard");
      return page;
    },
    submit: "Discard",
    applied: "dead_letters.discard",
  },
  {
    name: "restore",
    path: "/jobs",
    async open() {
      const id = await putDeadLetter(buildFailure("d"));
      await discard(id);
      return openDialog(`/dead-letters/${id}`, "Restore …");
    },
    submit: "Restore",
    applied: "dead_letters.restore",
  },
  {
    name: "send an undelivered notification again",
    path: "/jobs",
    open: async () =>
      openDialog(`/dead-letters/${await putDeadLetter(buildUndelivered("e"))}`, "Send again …"),
    submit: "Send again",
    applied: "undelivered.resend",
  },
  {
    name: "send a stopped event again",
    path: "/events/{event_id}/republish",
    open: () =>
      putEvents([buildStoppedRow("f")]).then(() => openDialog("/events/f", "Send again …")),
    submit: "Send again",
    applied: "event.republish",
  },
  {
    name: "repeat a handler",
    path: "/jobs",
    async open() {
      await send([order("g")]);
      const page = await open("/events/g");
      await updatesTo(main(page), "Mailer handled it");
      await press(main(page), "Repeat handler …");
      await says(page.getByRole("dialog"), "Runs again");
      return page;
    },
    submit: "Repeat handler",
    applied: "subscriber.rerun",
  },
  {
    name: "restart retries",
    path: "/events/{event_id}/unpark",
    open: () =>
      putEvents([buildStoppedRow("h")]).then(() => openDialog("/events/h", "Restart retries …")),
    submit: "Restart retries",
    applied: "event.unpark",
  },
  {
    name: "erase",
    path: "/erase",
    open: () => putEvents([buildSentRow("i", "C-ERASE")]).then(() => openErasure("C-ERASE", 1)),
    submit: "Erase 1 item",
    applied: "event.erase",
    afterRetry: /^Already erased, perhaps by an earlier attempt: 1\.$/,
  },
  {
    name: "mark lost work as fixed",
    path: "/lost-work/mark-fixed",
    async open() {
      const { kind, id } = kinds.lostWork.row(undefined, "late_write", "paid");
      const at = new Date().toISOString();
      const warning = { code: "late_write", text: "Late", event_type: "paid", count: 1 };
      const times = { first_at: at, last_at: at, ttl: Math.floor(Date.now() / 1_000) + 2_600_000 };
      await putRows(system.clients.dynamodb, "Ops", [{ kind, id, ...warning, ...times }]);
      const page = await open("/");
      await updatesTo(main(page), "has doubled work");
      await unfoldProblems(page);
      await press(page, /^Mark as fixed/);
      return page;
    },
    submit: "Mark as fixed",
    applied: "lost_work.mark_fixed",
  },
  {
    name: "stop a job",
    path: "/jobs/{job_id}/stop",
    async open() {
      const event_ids = ["j-1", "j-2", "j-3", "j-4", "j-5"];
      await putEvents(event_ids.map(buildStoppedRow));
      const job = { action: "event.republish", events: { event_ids }, rate_per_second: 0.1 };
      void act("POST", "/jobs", { ...job, reason: "Slowly" }).catch(() => undefined);
      const page = await open("/activity");
      await updatesTo(main(page), "Slowly");
      return page;
    },
    submit: "Stop",
    applied: "job.stop",
  },
  ...(
    [
      ["sweeper", "run", "Run now", "Run now"],
      ["sweeper", "pause", "Pause", "Pause"],
      ["sweeper", "resume", "Resume", "Resume"],
      ["consumer", "pause", "Pause the consumer", "Pause"],
      ["consumer", "resume", "Resume the consumer", "Resume"],
    ] as const
  ).map(([part, verb, button, submit]) => ({
    name: `${verb} the ${part}`,
    path: `/${part}/${verb}`,
    async open() {
      if (verb === "resume") await act("POST", `/${part}/pause`, { reason: "Maintenance" });
      return openDialog(part === "sweeper" ? "/sweeper" : "/system", button);
    },
    submit,
    applied: `${part}.${verb}`,
  })),
  {
    name: "reset the sandbox",
    path: "/sandbox/reset",
    async open() {
      await putEvents([buildSentRow("k")]);
      const page = await openDialog("/sandbox", "Reset …");
      await page.getByLabel("Yes, delete everything").check();
      return page;
    },
    submit: "Reset",
    applied: async () => Number((await countRecorded()) === 0),
    afterRetry: "The system is empty again",
  },
  {
    name: "send demo events",
    path: "/sandbox/events",
    async open() {
      const page = await openSandbox();
      await page.getByRole("spinbutton", { name: "How many" }).fill("1");
      return page;
    },
    submit: "Send 1 event",
    applied: countRecorded,
    afterRetry: "in the queue",
  },
  {
    name: "send a message",
    path: "/sandbox/messages",
    async open() {
      const page = await openSandbox();
      await page.getByRole("textbox", { name: "Messages" }).fill("{");
      return page;
    },
    submit: "Send 1 message",
    applied: async () => (await act("GET", "/dead-letters")).count,
    afterRetry: "1 message in the queue",
  },
  {
    name: "advance the clock",
    path: "/sandbox/clock",
    open: openSandbox,
    submit: "+ 2 minutes",
    applied: async () => Math.round((await act("GET", "/sandbox")).clock_ahead_seconds / 120),
    afterRetry: "The clock was advanced",
  },
  {
    name: "simulate a stuck notification",
    path: "/sandbox/refuse",
    open: () => open("/"),
    submit: "Simulate a stuck notification",
    applied: countRecorded,
    afterRetry: "",
  },
  {
    name: "create a stopped event",
    path: "/sandbox/park",
    open: openSandbox,
    submit: "Create a stopped event",
    applied: countRecorded,
    afterRetry: "is stopped",
  },
  {
    name: "inject a fault",
    path: "/sandbox",
    open: openSandbox,
    async submit(page) {
      // It has not stayed ticked after the refusal.
      expect(await page.getByLabel("SNS refuses everything").isChecked()).toBe(false);
      await page.getByLabel("SNS refuses everything").click();
    },
    applied: async () => Number((await act("GET", "/sandbox")).sns_refuses),
    afterRetry: "",
  },
];

describe("through a conflict, a late reset, an HTML 502 and a lost response", () => {
  test("the cases have every route that acts", async () => {
    const { paths } = await act("GET", "/../openapi.json");
    const writes = Object.keys(paths).filter((path) => paths[path].post ?? paths[path].put);
    const others = new Set(writes.map((path) => path.replace("/api/v1", ""))).difference(
      new Set(cases.map(({ path }) => path)),
    );
    expect([...others].toSorted()).toEqual([
      // These only read, except for the second step of the simulation.
      "/dead-letters/look",
      "/dead-letters/{message_id}/check",
      "/erase/search",
      "/job-preview",
      "/sandbox/recover",
    ]);
  });

  test.for(cases)("$name", async ({ path, submit, applied, afterRetry, ...one }) => {
    const page = await one.open();
    const count = () => (typeof applied === "string" ? countEntries(applied) : applied());
    const before = await count();
    const dialog = page.getByRole("dialog");
    const place = (await dialog.count()) > 0 ? dialog : main(page);
    const reason = dialog.getByLabel("Reason");
    if ((await reason.count()) > 0) await reason.fill("Ticket 1234");
    const readInput = () =>
      place.locator("textarea").evaluateAll((all) => all.map((one) => Reflect.get(one, "value")));
    const typed = await readInput();
    const failure = place.locator(".action-failure");
    const start = () => (typeof submit === "function" ? submit(page) : press(place, submit));
    const retry = () => press(place === dialog ? dialog : failure, "Try again");

    await through(page, path, faults.conflict, start);
    await says(failure, /^Not done\. Another person or process changed this first/);
    await through(page, path, faults.lateReset, start);
    await says(failure, new RegExp(`^${UNKNOWN}.*The API cannot be reached`));
    await through(page, path, faults.badGateway, retry);
    await says(failure, new RegExp(`^${UNKNOWN}.*A proxy or CloudFront answered`));
    expect(await readInput()).toEqual(typed);
    if (path.startsWith("/sandbox/") && place !== dialog && typeof submit !== "function") {
      expect(await place.getByRole("button", { name: submit }).isDisabled()).toBe(true);
    }
    expect(await textOf(toasts(page))).toBe("");
    expect(await count()).toBe(before);

    await through(page, path, faults.lostResponse, retry);
    await expect.poll(count).toBe(before + 1);
    if (afterRetry === undefined) {
      await says(toasts(page), /has accepted the request|The job has started/);
    } else {
      await says(failure, new RegExp(`^${UNKNOWN}.*The API cannot be reached`));
      await retry();
      await says(toasts(page), afterRetry);
    }
    await failure.waitFor({ state: "detached" });
    expect(await dialog.count()).toBe(0);
    await expect.poll(() => page.locator("button[aria-busy=true]").count()).toBe(0);
    expect(await count()).toBe(before + 1);
  });
});

describe("with a colleague, or after the user has left", () => {
  test("a dialog outlives its dead letter, and its action says that it did nothing", async () => {
    await system.reset();
    const id = await putDeadLetter(buildFailure("taken"));
    const page = await openDialog("/dead-letters", "Redrive 1 …");
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("Reason").fill("It is fixed");
    await discard(id);
    // After a failed request, the page polls although a dialog is open.
    await page.route("**/activity/requests/*", (route) => route.abort());
    await through(page, "/jobs", faults.badGateway, () => press(dialog, "Redrive 1"));
    await updatesTo(page.locator(".dead-letter-lists"), /^No [a-z ]*dead letters/);
    expect(await dialog.getByLabel("Reason").isDisabled()).toBe(true);
    await page.evaluate(axe.source);
    expect(await page.evaluate<Result[]>("axe.run().then((all) => all.violations)")).toEqual([]);
    await press(dialog, "Try again");
    await says(page.locator(".toast.tone-warn"), "0 of 1 succeeded: 1 discarded");
  });

  test("a dialog that is closed without a result leaves a warning, until the page has found out", async () => {
    await putEvents([buildStoppedRow("left")]);
    const page = await openDialog("/events/left", "Restart retries …");
    await page.getByLabel("Reason").fill("The topic is back");
    await page.route("**/activity/requests/*", (route) => route.abort());
    await through(page, "/events/{id}/unpark", faults.lostResponse, () =>
      press(page, "Restart retries"),
    );
    await says(page.getByRole("dialog"), UNKNOWN);
    await page.keyboard.press("Escape");
    await press(page, "Close anyway");
    await says(toasts(page), /^It is not known whether “Restart retries for this event” was done/);
    await page.unroute("**/activity/requests/*");
    await says(toasts(page), /^The API has accepted the request[^“]*$/);
  });

  test("a retry that is refused for its token does not say that nothing was done", async () => {
    const page = await openDialog("/sweeper", "Run now");
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("Reason").fill("SNS is back");
    await page.route("**/activity/requests/*", (route) => route.abort());
    await through(page, "/sweeper/run", faults.lostResponse, () => press(dialog, "Run now"));
    const forbid = answerWith(403, "forbidden");
    await through(page, "/sweeper/run", forbid, () => press(dialog, "Try again"));
    await says(dialog, new RegExp(`${UNKNOWN}.*Your role does not allow this`));
    await press(dialog, "Try again");
    await says(toasts(page), "has accepted the request");
  });

  test("an action that fails after it was accepted keeps its cause", async () => {
    const page = await openDialog("/sweeper", "Run now");
    await page.route("**/sweeper/run", (route) =>
      route.fetch().then(() => answerWith(503, "unavailable")(route)),
    );
    await confirm(page, "SNS is back", "Run now");
    await says(page.locator(".toast.tone-bad"), /and then failed.*is unavailable\. Request id r-1/);
  });

  test("an attempt that arrives after its retry was refused is applied once, and reported", async () => {
    const page = await openDialog("/sweeper", "Run now");
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("Reason").fill("SNS is back");
    const before = await countEntries("sweeper.run");
    const first = page.waitForRequest("**/sweeper/run");
    await through(page, "/sweeper/run", faults.badGateway, () => press(dialog, "Run now"));
    await through(page, "/sweeper/run", faults.conflict, () => press(dialog, "Try again"));
    await says(dialog, "Not done");
    await page.route("**/activity/requests/*", (route) => route.abort());
    await page.request.fetch(await first);
    await press(dialog, "Run now");
    await says(toasts(page), "has accepted the request");
    expect(await countEntries("sweeper.run")).toBe(before + 1);
  });

  test("after a conflict, a correction keeps its text, shows the change, and can be sent", async () => {
    const failure = buildFailure("twice");
    const id = await putDeadLetter(failure);
    const page = await openCorrection(id);
    const dialog = page.getByRole("dialog");
    const body = failure.message.body.replace("yen", "euro");
    await act("POST", `/dead-letters/${id}/correct`, { body, reason: "A guess" });
    await dialog.getByLabel("Reason").fill("Confirmed by phone");
    await press(dialog, "Correct and redrive");
    await says(dialog, /Your text is kept.*Changes since you opened it.*"euro".*Not done/);
    await confirm(page, "Confirmed by phone", "Correct and redrive");
    await updatesTo(main(page).getByRole("status"), /^Redriven by local \(.*\)\. Recorded\./);
  });

  test("a redrive that fails again says so at the top of its page", async () => {
    const id = await putDeadLetter(buildFailure("again"));
    const page = await openDialog(`/dead-letters/${id}`, "Redrive …");
    await confirm(page, "Perhaps it works now", "Redrive");
    await updatesTo(main(page).getByRole("status"), "It failed again: Does not fit the schema.");
  });

  test("an erasure that breaks off shows how far it has come, and counts each item once", async () => {
    await putEvents(Array.from({ length: 27 }, (_, index) => buildSentRow(`x-${index}`, "C-MANY")));
    const page = await openErasure("C-MANY", 27);
    await page.getByLabel("Reason").fill("Request 1042");
    let requests = 0;
    const answers = [undefined, faults.badGateway, answerWith(403, "forbidden")];
    await page.route("**/v1/erase", (route) => answers[requests++]?.(route) ?? route.continue());
    await press(page, "Erase 27 items");
    await says(page.getByRole("dialog"), /Erased 25 items\. Still to erase: 2\..*is not known/);
    await press(page.getByRole("dialog"), "Try again");
    await says(page.getByRole("dialog"), /may have erased items.*Not finished\. Your role/);
    await press(page, "Erase 27 items");
    await says(toasts(page), /^Erased 27 items\.$/);
  });
});

describe("the sweeper's pause", () => {
  test("Run now sends nothing and says why, and a paused run shows no figures", async () => {
    await system.reset();
    const page = await openDialog("/sweeper", "Run now");
    const dialog = page.getByRole("dialog");
    await act("POST", "/sweeper/pause", { reason: "A colleague migrates" });
    await dialog.getByLabel("Reason").fill("SNS is back");
    await press(dialog, "Run now");
    await says(dialog, /Not done\. The sweeper is paused.*Resume it first, or use Send again/);
    expect(await countEntries("sweeper.run")).toBe(0);

    await press(dialog, "Cancel");
    await updatesTo(page.locator("tbody"), /manual Paused – – – – – /);
    expect((await exportCsv(page))[1]).toContain('"paused",,,,,,');
    await press(page, "Run now");
    await dialog.getByLabel("Reason").fill("Once more");
    await says(dialog, /^Run the sweeper now The sweeper is paused/);
    expect(await dialog.getByRole("button", { name: "Run now" }).isDisabled()).toBe(true);
  });

  test("a Send again that SNS refuses promises no retry, and Activity says that it failed", async () => {
    await system.reset();
    await putEvents([buildStoppedRow("refused")]);
    await act("POST", "/sweeper/pause", { reason: "A colleague migrates" });
    await act("PUT", "/sandbox", { sns_refuses: true });
    const page = await openDialog("/events/refused", "Send again …");
    await confirm(page, "Perhaps SNS is back", "Send again");
    await says(toasts(page), /^Publishing failed.*The sweeper is paused, so it retries nothing/);
    const failed = "Tried to send again to all, but publishing failed";
    await updatesTo(page.locator(".timeline"), new RegExp(`${failed}.*The sweeper is paused`));
    await page.goto("/activity");
    await says(main(page), `${failed} refused`);
  });

  test("an end in the past or without a time is refused, and Activity shows a valid one", async () => {
    await system.reset();
    const page = await openDialog("/sweeper", "Pause");
    const dialog = page.getByRole("dialog");
    const [end, submit] = [dialog.getByLabel("Resume at"), dialog.getByRole("button").last()];
    await dialog.getByLabel("Reason").fill("Until tomorrow");
    await end.pressSequentially("05212026");
    await submit.click();
    await says(dialog, "Enter both a date and a time");
    await end.fill("2026-05-19T09:00");
    await says(dialog, "This time has passed");
    expect(await submit.isDisabled()).toBe(true);
    expect(await activity()).toEqual([]);

    await end.fill("2026-05-21T09:00");
    await confirm(page, "Until tomorrow", "Pause");
    const past = { reason: "A slip", until: "2026-05-19T00:00:00Z" };
    await expect(act("POST", "/sweeper/pause", past)).rejects.toThrow(
      /"status":400.*"until","message":"must be in the future"/,
    );
    expect((await act("GET", "/sweeper")).pause).toMatchObject({ reason: "Until tomorrow" });
    await page.goto("/activity");
    await says(main(page), /Paused the sweeper until May 21, 09:00/);
  });
});

test("Activity names what each action was for", async () => {
  await system.reset();
  await send([order("10100")]);
  await recorded(1, "sent");
  await send([order("10100", { freight: 900 })]);
  const openIds = async () => (await act("GET", "/dead-letters/list")).items;
  await expect.poll(openIds).toHaveLength(1);
  const [{ message_id }] = await openIds();
  const body = order("10101", { freight: 900 });
  await act("POST", `/dead-letters/${message_id}/correct`, { body, reason: "A new order" });

  const secret = { reason: "unknown_type", eventType: "hanako@example.com" } as const;
  await putDeadLetter({ ...buildFailure("unknown"), ...secret });
  await putDeadLetter(buildFailure("invalid"));
  for (const { id: group, reason } of (await act("GET", "/dead-letters/groups")).items) {
    await act("POST", "/jobs", { action: "dead_letters.discard", letters: { group }, reason });
  }
  await putEvents([buildSentRow("lost")]);
  const lost = await putDeadLetter(buildUndelivered("lost"));
  const list = await open("/dead-letters?kind=undelivered");
  await list.getByRole("checkbox", { name: "lost" }).check();
  const forAll = list
    .getByRole("region", { name: "List" })
    .getByRole("button", { name: "Discard" });
  await expect.poll(() => forAll.isDisabled()).toBe(true);
  await discard(lost);
  await list.goto("/events/lost");
  await updatesTo(list.locator(".timeline"), "Discarded undelivered notifications");

  const page = await open("/activity");
  const entry = (text: string) => main(page).getByRole("listitem").filter({ hasText: text });
  await updatesTo(entry("A new order"), "Corrected a dead letter 10101");
  expect(await entry("A new order").getByRole("link").first().getAttribute("href")).toBe(
    "/events/10101",
  );
  await says(entry("schema_failed"), "order.placed · Does not fit the schema Selected at");
  await says(entry("unknown_type"), "1 discarded Unknown event type Selected at");
  expect(JSON.stringify(await activity())).not.toContain("hanako");
  await says(entry("A colleague"), /Discarded undelivered notifications .*Mailer · order.placed/);
});

test("Select all counts again, and the bar, the dialog and the job have that number", async () => {
  await system.reset();
  const putStopped = (from: number, to: number) =>
    putEvents(
      Array.from({ length: to - from }, (_, index) => buildStoppedRow(`s-${from + index}`)),
    );
  await putStopped(0, 102);
  const page = await open("/events?state=parked");
  const [bar, filters] = [
    page.getByRole("group", { name: "Selection" }),
    page.getByRole("region", { name: "Filters" }),
  ];
  await says(filters, "102 events");
  await putStopped(102, 108);
  await updatesTo(page.getByRole("navigation", { name: "States" }), "Stopped 108");
  await says(filters, "108 events");

  await page.getByLabel("Select all loaded events").check();
  await says(bar, "Select all 108 that match");
  await putStopped(108, 114);
  const counted = Promise.withResolvers<void>();
  await page.route("**/event-count?*", (route) => counted.promise.then(() => route.continue()));
  await press(bar, "Select all 108 that match");
  await says(bar, /^Counting/);
  expect(await bar.getByRole("button", { name: "Send again" }).isDisabled()).toBe(true);
  counted.resolve();
  await says(bar, "All 114 matching events selected");

  await putStopped(114, 117);
  await press(bar, "Send again …");
  await page.getByLabel("At most").selectOption("1 a second");
  const request = page.waitForRequest((one) => one.method() === "POST" && /jobs$/.test(one.url()));
  await confirm(page, "The topic is back", "114");
  expect((await request).postDataJSON().confirmed.count).toBe(114);
  const jobs = page.getByRole("list", { name: "Jobs" });
  await updatesTo(jobs, /of 114 processed.* Stopped Selected at .*\. Later matches are left out/);
  await press(jobs, "Stop");
  await says(toasts(page), "The job is stopped");
});
