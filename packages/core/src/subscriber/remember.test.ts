import { expect, onTestFinished, test, vi } from "vitest";
import { Attempt } from "./attempt.ts";
import { createRemember } from "./remember.ts";

function memory(store: () => Promise<void>, timeLeft = 30_000) {
  const warn = vi.fn();
  const pauses = { sleep: async () => {}, random: () => 0 };
  const attempt = new Attempt({ noteStep() {}, store } as never, warn);
  return { warn, remember: createRemember(attempt, () => timeLeft, pauses) };
}

test.each([
  [3_000, 5],
  [2_999, 1],
])("with %i ms left, storing a result is tried %i times", async (timeLeft, tries) => {
  const store = vi.fn(() => Promise.reject(new Error("Down")));
  await expect(memory(store, timeLeft).remember(() => 1)).rejects.toThrow("could not store");
  expect(store).toHaveBeenCalledTimes(tries);
});

test.each([
  [5n, []],
  [2n ** 60n + 1n, [[{ code: "bigint_rounded" }]]],
])("the app's toJSON of %s is reported only if it rounds", async (value, warnings) => {
  Object.assign(BigInt.prototype, {
    toJSON(this: bigint) {
      return Number(this);
    },
  });
  onTestFinished(() => void Reflect.deleteProperty(BigInt.prototype, "toJSON"));
  const { remember, warn } = memory(async () => {});
  await remember(() => ({ value }));
  expect(warn.mock.calls).toMatchObject(warnings);
});
