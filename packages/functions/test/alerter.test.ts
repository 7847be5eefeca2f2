import type { Overview } from "@todoke/api/contract";
import { startApiWorld } from "@todoke/testing/api-world";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";
import { createAlerter } from "../src/library/alerts/alerter.ts";

const world = useWorld(startApiWorld);

const stalled = { code: "not_recording", severity: "critical" } as const;

test("a run sends nothing while another is sending, and takes over when that one's time is up", async () => {
  const healthy: Overview = await world.get("/overview");
  const overview: Overview = { ...healthy, causes: [stalled] };
  const run = (deliver: () => Promise<void>) =>
    createAlerter({ name: "shop" }, deliver, world.owner)(overview, () => 50_000);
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
