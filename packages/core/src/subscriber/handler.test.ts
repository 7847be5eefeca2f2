import { expect, test, vi } from "vitest";
import { runHandler, type Steps } from "./handler.ts";

const steps = { once: vi.fn(), remember: async (call: () => unknown) => call(), send: vi.fn() };

test.each([
  ["once", { code: "once_after_return" }],
  ["send", { code: "step_after_return", name: "send" }],
] as const)("%s() after the handler has returned does nothing", async (name, warning) => {
  const warn = vi.fn();
  let kept: Steps | undefined;
  await runHandler((given) => (kept = given), steps as never, warn, String);
  await expect(Object(kept)[name]([])).rejects.toThrow(`${name}() was called after the handler`);
  expect(steps[name]).not.toHaveBeenCalled();
  expect(warn.mock.calls).toEqual([[warning]]);
});

test("a handler may catch the error of a call in remember(), and go on", async () => {
  const handler = ({ remember }: Steps) =>
    remember(() => Promise.reject(new Error("Declined"))).catch(() => undefined);
  await expect(runHandler(handler, steps as never, vi.fn(), String)).resolves.toBeUndefined();
});
