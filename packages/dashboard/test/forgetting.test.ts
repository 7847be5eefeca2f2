import { startWeb } from "@todoke/local/web/web";
import { buildFailure, buildSentRow, putFailures, putRows } from "@todoke/testing/fill";
import type { Page } from "playwright-core";
import { beforeEach, expect, inject, onTestFinished, test } from "vitest";
import { act, system, useSystem } from "./system.ts";
import { confirm, heading, open, says, textOf, useBrowser } from "./visit.ts";

// What the page must no longer show after a change of user, or after an erasure.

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
      const json = { status: 401, code: "token_expired", title: "Expired" };
      return route.fulfill({ status: 401, contentType: "application/problem+json", json });
    }
    if (route.request().url().endsWith("/me")) await mayAnswerMe.promise;
    return route.continue();
  });
  await page.getByRole("button", { name: "Refresh" }).click();
  await says(page.getByRole("dialog"), "Your token has expired");
  const isAccepted = page.waitForResponse((response) => response.ok());
  await signIn(tokens.viewer);
  await (await isAccepted).finished();
  // The token works, but it is not known yet whose it is.
  await says(page.locator("body"), "Overview");
  expect(await page.getByRole("dialog").count()).toBe(1);

  mayAnswerMe.resolve();
  await expect.poll(() => textOf(page.locator(".who")).catch(String)).toMatch("viewer");
  expect(await textOf(main(page))).not.toContain(EMAIL);
});

test("a page that the browser restores whole is loaded again", async () => {
  const page = await open("/events/hers");
  const reloaded = page.waitForEvent("load");
  await page.evaluate(`dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true }))`);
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
