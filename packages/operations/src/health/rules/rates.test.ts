import { expect, test } from "vitest";
import { observeSample, type PartMemory } from "./part-memory.ts";
import { judgeProgress } from "./progress.ts";
import { toRatePerMinute } from "./rates.ts";
import { buildQueueLimits, NO_ROWS } from "./samples.ts";

const START = 1_800_000_000;
const part = buildQueueLimits(30, 200);

/**
 * A subscriber that finishes each notification at once.
 *
 * @param sent the second of each notification
 * @param samples the seconds at which the overview is read
 * @returns the rates of the topic and of the subscriber, at each sample
 */
function ratesAt(sent: readonly number[], samples: readonly number[]) {
  let memory: PartMemory | undefined;
  return samples.map((second) => {
    const now = (START + second) * 1_000;
    const done = sent.filter((at) => at <= second);
    const finishedAt = (START + (done.at(-1) ?? -START)) * 1_000;
    const sample = {
      at: now,
      open: NO_ROWS,
      waiting: 0,
      taken: 0,
      isFailing: false,
      oldest: undefined,
      finished: done.length,
      finishedAt,
    };
    memory = observeSample(memory, sample, part);
    const counted = done.filter((at) => at >= second - (second % 60) - 60).length;
    return [
      Math.ceil(toRatePerMinute(counted, now)),
      judgeProgress(memory, sample, part).finished_per_minute,
    ];
  });
}

const every = (step: number, from: number, count: number) =>
  Array.from({ length: count }, (_, index) => from + index * step);

test("right after a start, a subscriber has the rate of the topic", () => {
  expect(ratesAt(every(0.5, 10.5, 40), [10, 30]).at(-1)).toEqual([27, 27]);
});

test("a burst enters and leaves both rates at the same time", () => {
  const rates = ratesAt(every(0.01, 111, 300), every(5, 2, 60));
  expect(rates).toContainEqual([291, 291]);
  expect(rates.filter(([topic, subscriber]) => topic !== subscriber)).toEqual([]);
});

test("with only the sweeper's samples, steady work is divided between the minutes", () => {
  expect(ratesAt(every(1, 30.5, 300), every(60, 30, 5)).at(-1)).toEqual([60, 60]);
});

test("work from before the first sample is not counted as none", () => {
  expect(ratesAt(every(1, 0.5, 300), [200, 210]).at(-1)).toEqual([60, 60]);
});
