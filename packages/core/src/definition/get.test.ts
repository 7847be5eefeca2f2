import { expect, test, vi } from "vitest";
import * as z from "zod";
import { createGetter } from "./get.ts";

test("a get() after the end of load() reads nothing, because its row could get no guard", async () => {
  const readRow = vi.fn();
  const getter = createGetter(readRow, () => {});
  await getter.close();
  await expect(getter.get("T", { pk: "a" }, z.object({}))).rejects.toThrow("after load()");
  expect(readRow).not.toHaveBeenCalled();
});
