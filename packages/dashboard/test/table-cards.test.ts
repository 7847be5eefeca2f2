import { beforeAll, expect, test } from "vitest";
import { act, order, recorded, send, useSystem } from "./system.ts";
import { open, useBrowser } from "./visit.ts";

// On a phone, each row of a wide table is a card.

useSystem();
useBrowser();

let jobPath: string;
beforeAll(async () => {
  await send([order("sent-1")]);
  await recorded(1, "sent");
  await act("POST", "/sweeper/run", { reason: "A run with figures" });
  const events = { event_ids: ["sent-1"] };
  const job = await act("POST", "/jobs", { action: "event.republish", events, reason: "Ticket 7" });
  jobPath = `/jobs/${job.id}`;
});

/** Runs in the page. Finds one edge of each value in the first card, without its label. */
const findEdges = (cells: string, edge: "left" | "right") => `
  [...document.querySelectorAll(".cards tbody tr:first-child > ${cells}")].map((cell) => {
    const value = document.createRange();
    value.selectNodeContents(cell);
    return Math.round(value.getBoundingClientRect().${edge});
  })`;

test.for([
  ["/types", "en"],
  ["/types", "ja"],
  ["/sweeper", "en"],
  ["/sweeper", "ja"],
] as const)("the six figures of a card are in two columns: %s, %s", async ([path, language]) => {
  const page = await open(path, { width: 390, language });
  await page.locator(".cards td.number").first().waitFor();
  const edges = await page.evaluate<number[]>(findEdges(".number", "right"));
  const [first, second] = edges;
  expect(edges).toEqual([first, second, first, second, first, second]);
});

test("the texts of a card begin in one line, beside their labels", async () => {
  const page = await open(jobPath, { width: 390 });
  await page.locator(".job-result").waitFor();
  const [title = 0, result, time] = await page.evaluate<number[]>(findEdges("*", "left"));
  expect(result).toBeGreaterThan(title);
  expect(time).toBe(result);
});
