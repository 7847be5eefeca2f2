import { expect, test, vi } from "vitest";
import { Attempt } from "./attempt.ts";

const claim = { sentBefore: { sent: [], sent_count: 0 }, noteStep() {} } as never;

test.each(["once", "send"] as const)(
  "%s() after the receipt does nothing, and warns",
  async (name) => {
    const [warn, work] = [vi.fn(), vi.fn()];
    const attempt = new Attempt(claim, warn);
    await attempt.close();
    attempt.end(true);
    const cause = `${name}() was called after the handler had returned, and did nothing`;
    await expect(attempt.step(name, work)).rejects.toThrow(cause);
    expect(work).not.toHaveBeenCalled();
    expect(warn.mock.calls).toEqual([
      [{ code: "handler_work_failed", cause, isOnlyLogged: false }],
    ]);
  },
);

test("a handler may catch the error of a call in remember(), and go on", async () => {
  const attempt = new Attempt(claim, vi.fn());
  await attempt.step("remember", () => Promise.reject(new Error("Declined"))).catch(() => {});
  await attempt.close();
  expect(attempt.state).toMatchObject({ phase: "closing", failure: undefined });
});
