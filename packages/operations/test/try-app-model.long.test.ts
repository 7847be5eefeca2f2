// Compares `tryApp` with the times that follow from adding up each chain's waits.
import { collector, stepDue } from "@todoke/testing/app/dunning";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { tryApp } from "../../todoke/src/try/try-app.ts";

const wait = fc.oneof(
  fc.record({ by: fc.constant("timer" as const), seconds: fc.integer({ min: -100, max: 2_000 }) }),
  fc.record({ by: fc.constant("delay" as const), seconds: fc.nat(900) }),
  fc.record({ by: fc.constant("retry" as const), seconds: fc.integer({ min: 2, max: 2_000 }) }),
);
const chains = fc.array(fc.array(wait, { maxLength: 5 }), { minLength: 1, maxLength: 4 });
const stops = fc.array(fc.nat(6_000), { minLength: 1, maxLength: 4 });

test("each event runs once and at its own time, wherever the test stops the clock", async () => {
  const start = Date.parse("2030-01-01");
  const property = fc.asyncProperty(chains, stops, async (allWaits, seconds) => {
    const expected = allWaits.flatMap((waits, id) => {
      const sumBefore = (step: number) =>
        waits.slice(0, step).reduce((sum, one) => sum + Math.max(0, one.seconds), 0);
      return [...waits, "last"].map((_, step) => ({ id: `${id}/${step}`, at: sumBefore(step) }));
    });
    const options = { now: new Date(start) };
    await tryApp({ events: [stepDue], subscribers: [collector] }, options, async (app) => {
      await app.send(
        stepDue,
        allWaits.map((waits, id) => ({ id: `${id}`, step: 0, waits })),
      );
      for (const stop of seconds.toSorted((a, b) => a - b)) {
        await app.advanceTo(new Date(start + stop * 1_000));
        const ran = app.events.map((event) => ({
          id: event.outcome === "recorded" ? event.eventId : event.outcome,
          at: (event.at.getTime() - start) / 1_000,
        }));
        expect(ran).toEqual(ran.toSorted((a, b) => a.at - b.at));
        const byId = (a: { id: string }, b: { id: string }) => a.id.localeCompare(b.id);
        expect(ran.toSorted(byId)).toEqual(expected.filter(({ at }) => at <= stop));
      }
    });
  });
  const { TODOKE_TEST_SEED = 1, TODOKE_TEST_RUNS = 20 } = process.env;
  await fc.assert(property, { seed: Number(TODOKE_TEST_SEED), numRuns: Number(TODOKE_TEST_RUNS) });
});
