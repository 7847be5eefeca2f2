import { expect, test } from "vitest";
import { runtimeOf } from "./runtime.ts";
import { anything } from "./stand-ins.ts";

const byDefault = (args: { runtime?: string }) => {
  args.runtime ??= "nodejs22.x";
};

test.each<[string, unknown, unknown[], string | undefined]>([
  ["SST's default", undefined, [undefined, { memory: "2 GB" }], undefined],
  ["the argument", "nodejs20.x", [], "nodejs20.x"],
  ["an object's", "nodejs24.x", [{ runtime: "nodejs22.x" }], "nodejs22.x"],
  ["a function's", undefined, [byDefault], "nodejs22.x"],
  ["the argument, which a default leaves", "nodejs24.x", [byDefault], "nodejs24.x"],
  ["unknown for an output", anything, [], "unknown"],
  ["unknown if a transform throws", undefined, [() => JSON.parse("")], "unknown"],
])("the runtime is %s", (_, given, transforms, runtime) => {
  expect(runtimeOf("Mail", given, transforms)).toBe(runtime);
});
