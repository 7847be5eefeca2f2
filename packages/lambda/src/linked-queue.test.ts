import { expect, test } from "vitest";
import { requireLinkedQueueUrl } from "./linked-queue.ts";

const others = { App: { name: "shop" }, Jobs: { type: "sst.aws.Queue", url: "jobs" } };
const Orders = { type: "todoke.index.Todoke", queue: "orders" };
const Nested = { type: "shop.Billing$todoke.index.Todoke", queue: "nested" };

test("finds the only linked component, or the named one", () => {
  expect(requireLinkedQueueUrl({ ...others, Orders }, undefined)).toBe("orders");
  expect(requireLinkedQueueUrl({ Orders, Nested }, "Nested")).toBe("nested");
});

test("does not guess", () => {
  expect(() => requireLinkedQueueUrl(others, undefined)).toThrow(/No Todoke component is linked/);
  expect(() => requireLinkedQueueUrl({ Orders, Nested }, undefined)).toThrow(
    /Several.*Orders, Nested/,
  );
  expect(() => requireLinkedQueueUrl({ ...others, Orders }, "Jobs")).toThrow(
    /Jobs is not linked.*Orders/,
  );
});

test.each([undefined, "Orders"])("tells a definition what to use instead, if to is %s", (to) => {
  expect(() => requireLinkedQueueUrl(others, to)).toThrow(/definition.*notify.*from a subscriber/);
});

test.each([undefined, "Orders"])("says how to test a route, if to is %s", (to) => {
  expect(() => requireLinkedQueueUrl(others, to)).toThrow(/To test a route.*npx todoke exec --/);
});
