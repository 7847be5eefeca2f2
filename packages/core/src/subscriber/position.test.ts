import { expect, test } from "vitest";
import { PositionTracker } from "./position.ts";

test("a branch that sends while once() writes is in no part, and a fallback is before once() again", () => {
  const position = new PositionTracker(() => true);
  position.noteOnceStarted();
  expect(position.current.part).toBeUndefined();
  position.noteOnceFailed();
  expect(position.current.part).toBe("before_once");
});
