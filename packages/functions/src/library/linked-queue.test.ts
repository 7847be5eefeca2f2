import { expect, test } from "vitest";
import { linkedQueueUrl } from "./linked-queue.ts";

const others = { App: { name: "shop" }, Jobs: { type: "sst.aws.Queue", url: "jobs" } };
const Orders = { type: "todoke.index.Todoke", queue: "orders" };
const Nested = { type: "shop.Billing$todoke.index.Todoke", queue: "nested" };

test("finds the only linked component, or the named one", () => {
  expect(linkedQueueUrl({ ...others, Orders }, undefined)).toBe("orders");
  expect(linkedQueueUrl({ Orders, Nested }, "Nested")).toBe("nested");
});

test("does not guess", () => {
  expect(() => linkedQueueUrl(others, undefined)).toThrow(/No Todoke component is linked/);
  expect(() => linkedQueueUrl({ Orders, Nested }, undefined)).toThrow(/Several.*Orders, Nested/);
  expect(() => linkedQueueUrl({ ...others, Orders }, "Jobs")).toThrow(/Jobs is not linked.*Orders/);
});

test.each([undefined, "Orders"])("tells a definition what to use instead, if to is %s", (to) => {
  expect(() => linkedQueueUrl(others, to)).toThrow(/definition.*notify.*from a subscriber/);
});
