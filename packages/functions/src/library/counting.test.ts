import { expect, test } from "vitest";
import { createBatchCounter } from "./counting.ts";

test("a slow batch with nothing to publish saves its progress at once, and a quick one does not", async () => {
  let saves = 0;
  const counters = { add() {}, flushIfDue: async () => void saves++ };
  const addCounts = createBatchCounter(Object({ counters, clock: () => 0 }));
  const savesAfter = async (milliseconds: number) => {
    await addCounts({ recorded: 1 }, { isProgress: true, milliseconds }, () => 10_000);
    return saves;
  };
  expect([await savesAfter(50), await savesAfter(50), await savesAfter(9_000)]).toEqual([1, 1, 2]);
});
