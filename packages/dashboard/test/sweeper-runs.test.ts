import type { SweepRun } from "@todoke/operations/contract";
import { buildSweepRun } from "@todoke/testing/facts";
import { expect, test } from "vitest";
import { useSystem } from "./system.ts";
import { exportCsv, type Looks, open, says, textOf, useBrowser } from "./visit.ts";

useSystem();
useBrowser();

const refused = { status: "topic_fault", scanned: 5, failed: 5, error: "SNS is down" } as const;

/** Opens the page with these runs. The first began at 12:00 in Tokyo, each other a minute earlier. */
async function openWith(
  runs: readonly Partial<SweepRun>[],
  { next_cursor, ...looks }: Looks & { next_cursor?: string } = {},
) {
  const newest = Date.parse("2026-05-20T03:00:00Z");
  const items = runs.map((run, index) => ({
    ...buildSweepRun(newest - index * 60_000, { id: `run-${index}`, duration_ms: 40 }),
    ...run,
  }));
  const page = await open("/system", looks);
  const json = { items, next_cursor };
  await page.route("**/api/v1/sweeper/runs*", (route) => route.fulfill({ json }));
  await page.goto("/sweeper");
  await says(page.locator("tbody"), "12:00:00");
  return page;
}

test("the runs of an outage share a row, and the export has each of them", async () => {
  const page = await openWith([{ ...refused, remaining: 9 }, refused, refused, {}, {}]);
  expect((await textOf(page.locator("tbody"))).trim()).toBe(
    "12:00:00 SNS refuses 5 0 5 0 9 40 ms " +
      "3 runs with this result since 11:58:00. The figures are from the latest one. SNS is down " +
      "11:57:00 2 runs had no overdue notifications",
  );
  expect(await exportCsv(page)).toHaveLength(1 + 5);
});

test.for<[string, Partial<SweepRun>]>([
  ["was manual", { trigger: "operator" }],
  ["has sent an event", { sent: 1 }],
  ["has stopped an event", { parked: 1 }],
  ["has another error", { error: "Access denied" }],
  ["has another result", { status: "failed" }],
])("a run that %s keeps its row", async ([, change]) => {
  const page = await openWith([refused, refused, { ...refused, ...change }, refused, refused]);
  await says(page.getByRole("rowheader"), /^12:00:00 11:58:00 ?(manual )?11:57:00 ?$/);
});

test("runs before and after a gap do not share a row", async () => {
  const page = await openWith([
    refused,
    refused,
    { ...refused, started_at: "2026-05-20T00:00:00.000Z" },
  ]);
  await says(
    page.locator("tbody"),
    /2 runs with this result since 11:59:00.* 09:00:00 SNS refuses/,
  );
});

test("killed runs share a row, whose count is open while older runs are not loaded", async () => {
  const killed = { status: "running" } as const;
  const page = await openWith([killed, killed], { next_cursor: "older", language: "ja" });
  await says(page.locator("tbody"), /強制終了 .* 11:59:00 から 2\+ 回連続で同じ結果です。/);
});
