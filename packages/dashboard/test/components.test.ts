import { defaultIdentity } from "@todoke/local/base/app";
import { startWeb } from "@todoke/local/web/web";
import { app, stepsApp } from "@todoke/testing/app/app";
import axe, { type Result } from "axe-core";
import { beforeAll, expect, inject, onTestFinished, test } from "vitest";
import { act, send, system, useSystem, web } from "./system.ts";
import { heading, type Looks, open, says, updatesTo, useBrowser } from "./visit.ts";

const named = (component: string) => ({ identity: { ...defaultIdentity, component } });
const linkedComponents = ["Orders", "Ledger", "Stock"];
useSystem({
  app: {
    ...stepsApp,
    ...named("Orders"),
    subscribers: { Stepper: { ...stepsApp.subscribers.Stepper, linkedComponents } },
    otherComponents: [
      { ...stepsApp, ...named("Ledger"), subscribers: {} },
      // It does not know the type, so a step is a dead letter without an event id.
      { ...app, ...named("Stock") },
    ],
  },
});
useBrowser();

/** Of Ledger and Stock. */
const urls: string[] = [];
beforeAll(async () => {
  const cleanup = new AsyncDisposableStack();
  const page = Promise.resolve(inject("page"));
  for (const one of system.components.slice(1)) {
    const other = await startWeb({ system: one, demo: undefined, auth: "none", ports: [0], page });
    cleanup.defer(other.stop);
    urls.push(other.url);
  }
  const steps = [
    { chain: "a", last: 2, components: ["Orders"], copyTo: "Ledger" },
    { chain: "b/#", components: ["Stock"] },
  ];
  await send(steps.map((data) => JSON.stringify({ type: "step.made", data })));
  return () => cleanup.disposeAsync();
});

test("each dashboard names its component, and links to the others", async () => {
  await system.sweeper.run();
  const page = await open("/");
  await updatesTo(heading(page), "Orders: No problems");
  expect(await page.title()).toBe("No problems. – Orders – Todoke");
  await says(page.locator(".components"), /^Component Orders Switch to Ledger Stock$/);
  await page.getByRole("link", { name: "Ledger" }).click();
  await page.waitForURL(`${urls[0]}/`);
  await says(page.locator(".components"), /^Component Ledger Switch to Orders Stock$/);
  expect(await page.getByRole("link", { name: "Orders" }).getAttribute("href")).toBe(web.url);
});

test("erasing names the components that it does not search", async () => {
  const page = await open("/personal-data");
  await says(page.getByRole("region", { name: "What remains" }), /only one .* Ledger Stock$/);
});

test("a chain leads to a follow-up in another component, also if this one has the same event", async () => {
  const page = await open("/events/a-1");
  await updatesTo(page.locator(".chain"), /^Sent a-1 .* To Ledger a-1 .* Sent a-2 /);
  await page.locator(".chain-event", { hasText: "To Ledger" }).getByRole("link").click();
  await page.waitForURL(`${urls[0]}/events/a-1?message=*`);
  await updatesTo(page.locator(".page-head"), "a-1 Sent");
});

test("a follow-up that the other component has refused opens as its dead letter", async () => {
  const page = await open("/events/b%2F%23-1");
  await updatesTo(page.locator(".chain"), "To Stock b/#-2");
  await page.getByRole("link", { name: "b/#-2" }).click();
  await page.waitForURL(`${urls[1]}/dead-letters/*`);
  await says(page.getByRole("main"), "b/#");
});

test("without the others' addresses, as on AWS, a chain still names the component", async () => {
  const page = await open("/events/a-1");
  const { other_dashboards, ...json } = await act("GET", "/me");
  await page.route("**/api/v1/me", (route) => route.fulfill({ json }));
  await page.reload();
  await says(page.locator(".components"), /^Component Orders$/);
  const line = page.locator(".chain-event", { hasText: "To Ledger" });
  await updatesTo(line, "It went to the component Ledger");
  expect(await line.getByRole("link").count()).toBe(0);
});

test.each<Looks>([
  { width: 1_440, theme: "light", language: "en" },
  { width: 390, theme: "dark", language: "ja" },
])("the names and links are accessible, and fit $width pixels", async (looks) => {
  const page = await open("/events/a-1", looks);
  await updatesTo(page.locator(".chain"), "Ledger");
  await says(page.locator(".components:visible"), /Orders.*Ledger Stock/);
  await page.evaluate(axe.source);
  const found = await page.evaluate<Result[]>("axe.run().then((all) => all.violations)");
  expect(found.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([]);
  expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(looks.width);
});

// This one is last, because its dashboards replace the others in all links.
test("no link carries a token, so the other dashboard asks for it", async () => {
  const [, ofLedger = expect.unreachable()] = system.components;
  const options = {
    demo: undefined,
    auth: "token",
    ports: [0],
    page: Promise.resolve(inject("page")),
  } as const;
  const orders = await startWeb({ ...options, system });
  onTestFinished(orders.stop);
  const ledger = await startWeb({ ...options, system: ofLedger, tokensOf: orders });
  onTestFinished(ledger.stop);
  const page = await open(`${orders.url}/events/a-1`);
  await page.getByLabel("Token").fill(String(orders.tokens.admin));
  await page.getByRole("button", { name: "Sign in" }).click();
  await updatesTo(page.locator(".chain"), "To Ledger");
  const links = await page.locator(`a[href^="${ledger.url}"]`).all();
  expect(await Promise.all(links.map((link) => link.getAttribute("href")))).toEqual([
    ledger.url,
    expect.stringMatching(/:\d+\/events\/a-1\?message=[\da-f-]{36}$/),
  ]);
  await page.getByRole("link", { name: "Ledger" }).click();
  await page.waitForURL(`${ledger.url}/`);
  await page.getByLabel("Token").waitFor();
});
