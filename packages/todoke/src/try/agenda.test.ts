import type { WaitingTimer } from "@todoke/core/inbox/timer";
import { expect, test } from "vitest";
import { createAgenda } from "./agenda.ts";

const timer = { eventId: "tick" } as WaitingTimer;

test("timers that double without time passing end as a loop, and the agenda goes on", async () => {
  const agenda = createAgenda(100);
  let runs = 0;
  const addTwo = async () => {
    runs += 1;
    for (const at of [0, 1]) agenda.add({ at, timer, run: addTwo });
    return true;
  };
  agenda.add({ at: 100, run: addTwo });
  await expect(agenda.runUntil(100)).rejects.toThrow(
    /1000 timers .* tick\. That looks like a loop/,
  );
  await agenda.runUntil(200);
  expect(runs).toBe(1_001);
});

test("many steps are no loop, if time passes or each has its own event", async () => {
  const agenda = createAgenda(0);
  let runs = 0;
  const count = async () => ++runs > 0;
  const repeat = async () => {
    agenda.add({ at: agenda.now() + 1, timer, run: repeat });
    return count();
  };
  const setPastTimer = async () => {
    agenda.add({ at: -1, timer, run: count });
    return true;
  };
  agenda.add({ at: 1, timer, run: repeat });
  for (let event = 0; event < 1_500; event++) agenda.add({ at: 0, run: setPastTimer });
  await agenda.runUntil(1_500);
  expect(runs).toBe(3_000);
});

test("a chain of messages without an end is a loop", async () => {
  const agenda = createAgenda(0);
  const addNext = async () => {
    agenda.add({ at: 0, run: addNext });
    return true;
  };
  await addNext();
  await expect(agenda.runUntil(0)).rejects.toThrow("a chain of 1000 deliveries");
});
