import { startWeb } from "@todoke/local/web/web";
import { buildFailure, buildSentRow, putFailures, putRows } from "@todoke/testing/fill";
import type { Page, Route } from "playwright-core";
import { beforeEach, expect, inject, onTestFinished, test } from "vitest";
import { act, system, useSystem } from "./system.ts";
import { confirm, heading, open, says, textOf, useBrowser } from "./visit.ts";

// What the page must no longer show without a valid token, after a change of user, or after an erasure.

useSystem();
useBrowser();

const EMAIL = "hanako@example.com";
beforeEach(async () => {
  await system.reset();
  await putRows(system.clients.dynamodb, "ProcessedEvents", [buildSentRow("hers", EMAIL)]);
});

const main = (page: Page) => page.getByRole("main");

/** Opens a dashboard that needs a token. */
async function openWithTokens(path: string) {
  const files = Promise.resolve(inject("page"));
  const web = await startWeb({ system, demo: undefined, auth: "token", ports: [0], page: files });
  onTestFinished(() => web.stop());
  const page = await open(web.url + path);
  async function signIn(token: string | undefined): Promise<void> {
    await page.getByLabel("Token").fill(String(token));
    await page.keyboard.press("Enter");
  }
  return { page, signIn, tokens: web.tokens };
}

function refuseAsExpired(route: Route): Promise<void> {
  const json = { status: 401, code: "token_expired", title: "Expired" };
  return route.fulfill({ status: 401, contentType: "application/problem+json", json });
}

/** Whether an element or an object of the page has this text. The browser collects garbage first. */
async function holds(page: Page, text: string): Promise<boolean> {
  const session = await page.context().newCDPSession(page);
  let heap = "";
  session.on("HeapProfiler.addHeapSnapshotChunk", ({ chunk }) => (heap += chunk));
  await session.send("HeapProfiler.takeHeapSnapshot");
  await session.detach();
  return heap.includes(text) || (await page.content()).includes(text);
}

async function search(page: Page): Promise<void> {
  await page.getByLabel("Value", { exact: true }).fill(EMAIL);
  await page.keyboard.press("Enter");
  await says(main(page), "Search complete");
}

test("a viewer who signs in after an admin sees nothing that the admin has loaded", async () => {
  const { page, signIn, tokens } = await openWithTokens("/personal-data");
  await signIn(tokens.admin);
  await says(page.locator(".who"), "admin");
  await search(page);
  expect(await textOf(main(page))).toContain(EMAIL);

  const mayAnswerMe = Promise.withResolvers<void>();
  await page.route("**/api/v1/**", async (route) => {
    if (route.request().headers()["x-ops-token"] === tokens.admin) {
      return refuseAsExpired(route);
    }
    if (route.request().url().endsWith("/me")) await mayAnswerMe.promise;
    return route.continue();
  });
  // A dialog pauses the updates, and the page still notices.
  await page.getByRole("button", { name: "Settings" }).click();
  await page.clock.fastForward(61_000);
  await says(main(page), "Your token has expired");
  const isAccepted = page.waitForResponse((response) => response.ok());
  await signIn(tokens.viewer);
  await (await isAccepted).finished();
  // The token works, but it is not known yet whose it is.
  expect(await textOf(heading(page))).toBe("Sign in");

  mayAnswerMe.resolve();
  await expect.poll(() => textOf(page.locator(".who")).catch(String)).toMatch("viewer");
  expect(await textOf(main(page))).not.toContain(EMAIL);
});

test("signing out ends access in every tab, also in one that is frozen or not loaded", async () => {
  const failure = buildFailure("wrong", EMAIL);
  await putFailures(system.clients.dynamodb, [failure]);
  const { page, signIn, tokens } = await openWithTokens("/events/hers");
  await signIn(tokens.admin);
  await says(main(page), EMAIL);
  /** The browser copies the session storage into such a tab, as into a duplicated one. */
  async function openFromPage(path: string): Promise<Page> {
    const opened = page.waitForEvent("popup");
    await page.evaluate(`void open("${path}")`);
    await says(main(await opened), EMAIL);
    return opened;
  }
  const editing = await openFromPage(`/dead-letters/${failure.id}`);
  await editing.getByRole("button", { name: "Correct" }).click();
  await editing.getByRole("dialog").getByLabel("Message").pressSequentially("edited");
  const questions: string[] = [];
  editing.on("dialog", (dialog) => questions.push(dialog.type()) && dialog.dismiss());
  const frozen = await openFromPage("/events/hers");
  const lifecycle = await page.context().newCDPSession(frozen);
  await lifecycle.send("Page.setWebLifecycleState", { state: "frozen" });
  // Like a discarded tab, this one keeps its session storage, and runs no script of the dashboard.
  const unloaded = await openFromPage("/events/hers");
  await unloaded.goto("about:blank");
  const separate = await page.context().newPage();
  await separate.goto(page.url());
  await separate.getByLabel("Token").fill(String(tokens.operator));
  await separate.keyboard.press("Enter");
  await says(main(separate), EMAIL);

  const tokensSent: unknown[] = [];
  await page.getByRole("button", { name: "Settings" }).click();
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByLabel("Token").waitFor();
  // A new sign-in must not bring the other tabs' tokens back.
  await signIn(tokens.viewer);
  await says(page.locator(".who"), "viewer");
  unloaded.on("request", (request) => tokensSent.push(request.headers()["x-ops-token"]));
  await lifecycle.send("Page.setWebLifecycleState", { state: "active" });
  await unloaded.goBack();
  for (const tab of [editing, frozen, unloaded, separate]) {
    await tab.getByText("Enter your token").waitFor();
    expect(await tab.content()).not.toContain(EMAIL);
    expect(await tab.evaluate("sessionStorage.getItem('todoke.token')")).toBeNull();
  }
  expect([questions, tokensSent.filter(Boolean)]).toEqual([[], []]);
});

test("an expired token leaves no payload in the page, and the typed edits return", async () => {
  const failure = { ...buildFailure("wrong", EMAIL), detail: `${EMAIL} is not a customer` };
  await putFailures(system.clients.dynamodb, [failure]);
  // The list stays in the cache for Back, and the overview has the error too.
  const { page, signIn, tokens } = await openWithTokens("/dead-letters");
  await signIn(tokens.admin);
  await main(page).getByRole("link", { name: "wrong" }).click();
  await page.getByRole("button", { name: "Correct" }).click();
  const message = page.getByRole("dialog").getByLabel("Message");
  await message.press("Control+Home");
  await message.pressSequentially("first ");
  await message.press("Control+End");
  await message.pressSequentially(" last");
  await page.getByLabel("Reason").fill("Half a sentence");
  const typed = await message.inputValue();
  expect(await holds(page, EMAIL)).toBe(true);

  // This response is still on its way when the token expires.
  const slow = Promise.withResolvers<Route>();
  await page.route("**/api/v1/overview?*", slow.resolve, { times: 1 });
  const refreshBehindDialog = () =>
    page.evaluate(`document.querySelector(".page-head-status .button").click()`);
  await refreshBehindDialog();
  const slowRoute = await slow.promise;
  const response = await slowRoute.fetch();
  expect(await response.text()).toContain(EMAIL);
  await page.route("**/api/v1/**", refuseAsExpired);
  await refreshBehindDialog();
  await says(main(page), "Your token has expired");
  await slowRoute.fulfill({ response });
  await (await slowRoute.request().response())?.finished();
  // Playwright keeps a stack trace for each timer, such as a request's timeout, and so the old page.
  await page.clock.fastForward(31_000);
  expect(await holds(page, EMAIL)).toBe(false);
  expect(await page.title()).toBe("Sign in – Todoke");

  // The redrive gives the dead letter a new revision, and leaves its body.
  const letters = { message_ids: [failure.id] };
  await act("POST", "/jobs", { action: "dead_letters.redrive", letters, reason: "A colleague" });
  await page.unrouteAll();
  await signIn(tokens.admin);
  await says(page.locator(".toast"), "Open the dialog again");
  await page.getByRole("button", { name: "Correct" }).click();
  expect(await message.inputValue()).toBe(typed);
  expect(await page.getByLabel("Reason").inputValue()).toBe("Half a sentence");
});

test("an action that is done while the token expires says so, and is not offered again", async () => {
  const { page, signIn, tokens } = await openWithTokens("/sweeper");
  await signIn(tokens.admin);
  const dialog = page.getByRole("dialog");
  const openPause = () => main(page).getByRole("button", { name: "Pause", exact: true }).click();
  async function expire(): Promise<void> {
    await page.route("**/api/v1/**", refuseAsExpired);
    await page.evaluate(`document.querySelector(".page-head-status .button").click()`);
    await says(main(page), "Your token has expired");
  }
  await openPause();
  await dialog.getByLabel("Resume at").fill("2026-05-21T09:00");
  await dialog.getByLabel("Reason").fill("Until tomorrow");
  await expire();
  await page.unrouteAll();
  await signIn(tokens.admin);
  await page.locator(".toast").getByRole("button").click();
  await openPause();
  expect(await dialog.getByLabel("Resume at").inputValue()).toBe("2026-05-21T09:00");

  const held = Promise.withResolvers<Route>();
  await page.route("**/sweeper/pause", held.resolve, { times: 1 });
  await dialog.getByRole("button", { name: "Pause" }).click();
  const route = await held.promise;
  const response = await route.fetch();
  await expire();
  await route.fulfill({ response });
  await (await route.request().response())?.finished();
  await page.clock.runFor(20_000);
  await page.unrouteAll();
  await signIn(tokens.admin);
  await says(page.locator(".toast"), /^The sweeper is paused\.$/);
});

test("a page that the browser restores whole is emptied at once, and loaded again", async () => {
  const page = await open("/events/hers");
  await says(main(page), EMAIL);
  const reloaded = page.waitForEvent("load");
  const textBeforePaint = await page.evaluate(`
    dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true }));
    Promise.resolve().then(() => document.querySelector("#todoke").textContent);
  `);
  expect(textBeforePaint).toBe("");
  await reloaded;
  await says(heading(page), "hers");
});

test.each([
  ["curly quotes", "“todoke_abc”", "contains “ (U+201C)"],
  ["full-width letters", "ｔｏｄｏｋｅ", "contains ｔ (U+FF54)"],
  ["an invisible character", "todoke_\u200babc", "(U+200B), which no token has"],
])("a token with %s is refused with its cause, and is not stored", async (_, token, cause) => {
  const { page, signIn, tokens } = await openWithTokens("/");
  await signIn(token);
  await says(page.getByRole("alert"), cause);
  expect(await page.evaluate("sessionStorage.getItem('todoke.token')")).toBeNull();
  await signIn(` ${tokens.viewer}\u3000`);
  await says(page.locator(".who"), "viewer");
});

test("only the server decides that a token is too long, and the user can sign in again", async () => {
  const { page, signIn, tokens } = await openWithTokens("/");
  // A JWT with many groups can be this long.
  await signIn("x".repeat(15_200));
  await says(page.getByRole("alert"), "does not know this token");
  await signIn("x".repeat(20_000));
  await says(page.getByRole("alert"), "too long");
  await page.reload();
  await signIn(tokens.viewer);
  await says(page.locator(".who"), "viewer");
});

test("after an erasure, Back does not show the erased text", async () => {
  const failure = { ...buildFailure("wrong", EMAIL), detail: `${EMAIL} is not a customer` };
  await putFailures(system.clients.dynamodb, [failure]);
  const page = await open("/dead-letters");
  await says(main(page), EMAIL);
  await page.getByRole("link", { name: "System" }).click();
  await page.getByRole("link", { name: "Personal data" }).click();
  await search(page);
  for (const box of await main(page).getByRole("checkbox").all()) await box.check();
  await page.getByRole("button", { name: "Erase 2 items" }).click();
  await page.getByLabel("type exactly").fill("erase 2");
  await page.getByLabel("Also give up").check();
  await confirm(page, "Request 1042", /^Erase/);
  await says(main(page), "The value was not found");

  await page.route("**/api/v1/**", () => {});
  await page.evaluate("history.go(-2)");
  await says(heading(page), "Events");
  expect(await textOf(main(page))).not.toContain(EMAIL);
});

test("after a colleague's erasure, Back does not show the payload", async () => {
  const page = await open("/events/hers");
  await says(main(page), EMAIL);
  await page.getByRole("link", { name: "System" }).click();
  await says(heading(page), "System");
  await act("POST", "/erase", { items: [{ kind: "event", id: "hers" }], reason: "Request 1042" });
  await page.route("**/api/v1/**", () => {});
  await page.goBack();
  await says(heading(page), "hers");
  expect(await textOf(main(page))).not.toContain(EMAIL);
});
