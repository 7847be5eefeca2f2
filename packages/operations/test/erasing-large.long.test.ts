import { buildOrder } from "@todoke/testing/domain";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import { buildFailure, buildSentRow, putFailures, putRows } from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

const world = useWorld(startErasingWorld);

const EMAIL = "Hanako@Example.com";

test("an erase that is cut off at any call is finished by the same request", async () => {
  for (let point = 0, isCut = true; isCut; point++) {
    await world.reset();
    await world.process(buildOrder(`K-${point}`, { customerId: EMAIL }), { id: EMAIL });
    await world.job("dead_letters.discard", { reason: "schema_failed" });
    const hits = await world.search(EMAIL);
    // As for a killed process: the call at this point takes effect, and no later one does.
    let answers = 0;
    const remove = world.gateway.onCall(({ caller, phase }) => {
      if (caller === "api" && phase === "response") answers += 1;
      return { kind: caller === "api" && answers > point ? "dropConnection" : "pass" };
    });
    isCut = (await world.requestErase(hits, { value: EMAIL }).finally(remove)).status !== 200;
    await world.erase(hits, { value: EMAIL });
    const holding = (await world.scanTables()).filter((item) => item.includes(EMAIL.toLowerCase()));
    expect(holding, `point ${point}`).toEqual([]);
    expect(await world.erasures(), `point ${point}`).toHaveLength(2);
  }
});

test("the search reads on until the last row", async () => {
  const numbers = Array.from({ length: 1_700 }, (_, index) => index);
  const rows = numbers.map((index) => buildSentRow(`S-${index}`, EMAIL));
  const notes = numbers.map((id) => ({ kind: "audit", id: `${id}`, reason: EMAIL.padEnd(700) }));
  await putRows(world.direct, "ProcessedEvents", rows);
  await putRows(world.direct, "Ops", notes);
  await putFailures(
    world.direct,
    numbers.slice(0, 210).map((index) => buildFailure(`F-${index}`, EMAIL)),
  );
  expect(await world.search(EMAIL)).toHaveLength(1_700 + 1_700 + 210);
});
