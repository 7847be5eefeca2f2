import { runChecks } from "@todoke/operations/health/checks";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test, vi } from "vitest";

const world = useWorld(startErasingWorld);

test("a machine's clock that is ahead of DynamoDB's is a warning, unless the Sandbox has moved it", async () => {
  const { now } = Date;
  const moved = vi.spyOn(Date, "now").mockImplementation(() => now() + 200_000);
  onTestFinished(() => moved.mockRestore());
  const checkClock = async (aheadMilliseconds: number) =>
    (await runChecks(world.context, aheadMilliseconds)).find(({ id }) => id === "clock")?.result;
  expect([await checkClock(0), await checkClock(200_000)]).toEqual(["warning", "ok"]);
});
