import { defaultIdentity } from "@todoke/local/base/app";
import { app } from "@todoke/testing/app/app";
import { expect, test } from "vitest";
import { useSystem } from "./system.ts";
import { open, says, useBrowser } from "./visit.ts";

const named = (component: string) => ({ ...app, identity: { ...defaultIdentity, component } });
useSystem({ app: { ...named("Orders"), otherComponents: [named("Ledger")] } });
useBrowser();

test("if several components run, the page and its title name this one", async () => {
  const page = await open("/events");
  await says(page.locator(".brand"), /Todoke.*Orders/);
  expect(await page.locator(".brand").getByText("Orders").isVisible()).toBe(true);
  expect(await page.title()).toBe("Events – Orders – Todoke");
});
