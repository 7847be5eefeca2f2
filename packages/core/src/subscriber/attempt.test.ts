import { expect, test, vi } from "vitest";
import { Attempt } from "./attempt.ts";

test.each([
  ["once", { code: "once_after_return" }],
  ["send", { code: "step_after_return", name: "send" }],
] as const)("%s() after the handler has returned does nothing", async (name, warning) => {
  const [warn, work] = [vi.fn(), vi.fn()];
  const attempt = new Attempt({} as never, warn);
  await attempt.close();
  await expect(attempt.step(name, work)).rejects.toThrow(`${name}() was called after the handler`);
  expect(work).not.toHaveBeenCalled();
  expect(warn.mock.calls).toEqual([[warning]]);
});

test("a handler may catch the error of a call in remember(), and go on", async () => {
  const attempt = new Attempt({} as never, vi.fn());
  await attempt.step("remember", () => Promise.reject(new Error("Declined"))).catch(() => {});
  await attempt.close();
  expect(attempt.state).toMatchObject({ phase: "closing", failure: undefined });
});
