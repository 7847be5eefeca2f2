import { buildFailure, putFailures } from "@todoke/testing/fill";
import { expect, test } from "vitest";
import { system, useSystem } from "./system.ts";
import { open, useBrowser } from "./visit.ts";

useSystem();
useBrowser();

test("a button for a destructive action has a border, so it does not look like an error", async () => {
  await putFailures(system.clients.dynamodb, [buildFailure("wrong")]);
  const page = await open("/dead-letters");
  await page.getByRole("button", { name: "Discard" }).waitFor();
  const border = `getComputedStyle(document.querySelector(".button-caution")).borderTopColor`;
  expect(await page.evaluate(border)).not.toBe("rgba(0, 0, 0, 0)");
});
