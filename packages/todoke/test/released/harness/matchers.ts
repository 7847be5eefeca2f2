// A later version may add fields and items, so these matchers allow more than they are given.
import { expect } from "vitest";
import type { Json } from "./frozen.ts";

declare module "vitest" {
  interface Matchers<R, T> {
    /** Like `toMatchObject`. But `undefined` also matches a missing field, and `{}` only an object. */
    toHaveFields(fields: object): R;
    /** The list has each of these in any order, compared as by `toHaveFields`. */
    toHaveItems(items: readonly unknown[]): R;
  }
}

const isObject = (value: unknown): boolean => typeof value === "object" && value !== null;

function differences(now: Json, was: Json, place = "value"): string[] {
  if (Object.is(now, was)) return [];
  if (!isObject(now) || !isObject(was) || (Array.isArray(was) && was.length !== now.length)) {
    return [`${place} is ${JSON.stringify(now)}, and was ${JSON.stringify(was)}`];
  }
  return Object.keys(was).flatMap((name) => differences(now[name], was[name], `${place}.${name}`));
}

expect.extend({
  toHaveFields(actual: unknown, fields: object) {
    const found = differences(actual, fields);
    return { pass: found.length === 0, message: () => found.slice(0, 10).join("\n") };
  },
  toHaveItems(list: readonly unknown[], items: readonly unknown[]) {
    const missing = items.filter((item) => list.every((one) => differences(one, item).length > 0));
    return { pass: missing.length === 0, message: () => `it lacks ${JSON.stringify(missing)}` };
  },
});
