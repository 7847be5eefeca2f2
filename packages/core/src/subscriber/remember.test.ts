import { expect, onTestFinished, test, vi } from "vitest";
import { Attempt } from "./attempt.ts";
import { createRemember } from "./remember.ts";

function memory(store: () => Promise<void>, timeLeft = 30_000) {
  const pauses = { sleep: async () => {}, random: () => 0 };
  const attempt = new Attempt(
    { noteStep() {}, store, sentBefore: { sent: [], sent_count: 0 } } as never,
    vi.fn(),
  );
  return { remember: createRemember(attempt, () => timeLeft, pauses) };
}

test.each([
  [3_000, 5],
  [2_999, 1],
])("with %i ms left, storing a result is tried %i times", async (timeLeft, tries) => {
  const store = vi.fn(() => Promise.reject(new Error("Down")));
  await expect(memory(store, timeLeft).remember(() => 1)).rejects.toThrow("could not store");
  expect(store).toHaveBeenCalledTimes(tries);
});

test("the app's toJSON of a bigint is used, and the result is refused if that rounds it", async () => {
  Object.assign(BigInt.prototype, {
    toJSON(this: bigint) {
      return Number(this);
    },
  });
  onTestFinished(() => void Reflect.deleteProperty(BigInt.prototype, "toJSON"));
  const remember = (value: bigint) => memory(async () => {}).remember(() => ({ value }));
  expect(await remember(5n)).toEqual({ value: 5 });
  await expect(remember(2n ** 60n + 1n)).rejects.toMatchObject({
    name: "ResultRefused",
    message: expect.stringContaining("BigInt"),
  });
});
