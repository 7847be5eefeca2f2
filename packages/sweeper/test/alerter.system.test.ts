import type { Overview } from "@todoke/operations/contract";
import { createAlerter } from "@todoke/sweeper/alerts/alerter";
import { saveTaskResults } from "@todoke/sweeper/runner/failed-tasks";
import { createScheduledOverview } from "@todoke/sweeper/tasks/overview";
import { startApiWorld } from "@todoke/testing/api-world";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

const world = useWorld(startApiWorld);

async function readWith(cause: Overview["causes"][number]) {
  const context = { ...world.owner, settings: { sweepIntervalSeconds: 60 } };
  const { overview, facts } = await createScheduledOverview(context)();
  return { facts, overview: { ...overview, causes: [cause] } };
}

const stalled = { code: "not_recording", severity: "critical" } as const;

test("a run sends nothing while another is sending, and takes over when that one's time is up", async () => {
  const reading = await readWith(stalled);
  const run = (deliver: () => Promise<void>) =>
    createAlerter({ name: "shop" }, deliver, world.owner)(reading, () => 50_000);
  let sent = 0;
  const send = async () => {
    sent += 1;
  };
  // Two runs must see a problem before it is sent.
  await run(send);

  // This run hangs in the middle of sending, as one that has crashed.
  await new Promise<void>((sending) => {
    void run(() => new Promise(() => sending()));
  });
  await run(send);
  expect(sent).toBe(0);

  world.time.ahead += 51_000;
  await run(send);
  expect(sent).toBe(1);
});

test("an overview that keeps failing has one alert, and ends no other", async () => {
  await world.rows.clear("Ops");
  const sent: string[] = [];
  const alert = createAlerter(
    { name: "shop" },
    async ({ heading, lines }) => void sent.push([heading, ...lines].join("\n")),
    world.owner,
  );
  const reading = await readWith({ code: "all_rolled_back", severity: "warning" });
  for (const _ of [1, 2]) await alert(reading, () => 50_000);
  const failed = { kind: "failed", error: "AccessDeniedException: arn:secret" } as const;
  for (let minute = 0; minute < 10; minute++) {
    world.time.ahead += 60_000;
    await alert(undefined, () => 50_000);
    const result = minute === 3 ? ({ kind: "not-run" } as const) : failed;
    await saveTaskResults(
      new Map([["overview", result]]),
      AbortSignal.timeout(30_000),
      world.owner,
    );
  }
  expect(sent).toEqual([
    expect.stringContaining("Action needed. All events sent with tx"),
    expect.stringMatching(/task “overview” keeps failing.*\nAccessDeniedException\nAWS refuses/s),
  ]);
});

test("an alert of lost work has none of its ids", async () => {
  await world.rows.clear("Ops");
  const sent: object[] = [];
  const alert = createAlerter({ name: "shop" }, async (one) => void sent.push(one), world.owner);
  const at = new Date(world.clock()).toISOString();
  const reading = await readWith({
    code: "lost_work",
    severity: "warning",
    reason: "handler_work_failed",
    subscriber: "Mail",
    event_id: "yamada",
    event_ids: ["yamada", "suzuki"],
    failed_at: at,
    deadline: at,
  });
  for (const _ of [1, 2]) await alert(reading, () => 50_000);
  expect(sent).toMatchObject([{ heading: "[shop] Action needed. Mail has lost work." }]);
  expect(JSON.stringify([sent, await world.rows.all("Ops")])).not.toMatch(/yamada|suzuki/);
});
