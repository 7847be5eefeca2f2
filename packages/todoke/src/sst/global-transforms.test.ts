import { expect, onTestFinished, test, vi } from "vitest";
import { afterGlobalTransforms, watchGlobalTransforms } from "./global-transforms.ts";

test("a transform that has not run refuses only its own component", () => {
  vi.stubGlobal("$transform", () => {});
  onTestFinished(() => void vi.unstubAllGlobals());
  const faultOfFirst = watchGlobalTransforms();
  afterGlobalTransforms(class {}, {}, () => {});
  expect(faultOfFirst()).toContain("could replace a table");
  expect(watchGlobalTransforms()()).toBeUndefined();
});
