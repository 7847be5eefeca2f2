import { expect, test } from "vitest";
import { asObject } from "./object.ts";

test("objects, functions and proxies stay the same, and are not read", () => {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  for (const value of [{}, [], () => 1, Object.create(null), proxy])
    expect(asObject(value) === value).toBe(true);
});

test("the fields of any other value can be read", () => {
  expect([null, undefined].map(asObject)).toEqual([{}, {}]);
  expect(asObject("abc").length).toBe(3);
});
