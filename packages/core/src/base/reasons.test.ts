import { expect, test } from "vitest";
import * as reasons from "./reasons.ts";

const { knownReasons, PAUSED_TOO_LONG: _, ...lists } = reasons;

test.each([
  ["not_json", ["deadLetterReasons"]],
  ["unknown_type", ["adviceReasons", "deadLetterReasons", "deployReasons"]],
  ["definition_failed", ["codeReasons", "deadLetterReasons", "deployReasons", "thrownReasons"]],
  ["subscriber_gave_up", ["thrownReasons", "undeliveredReasons"]],
  // The consumer has not refused such an event, so it must try a redelivery.
  ["too_many_receives", []],
  ["paused_too_long", []],
  ["from_a_newer_version", []],
])("the stored reason %s is in %j", (reason, expected) => {
  const found = Object.entries(lists).filter(([, list]) => list.some((one) => one === reason));
  expect(found.map(([name]) => name).toSorted()).toEqual(expected);
  expect(knownReasons.includes(reason)).toBe(reason !== "from_a_newer_version");
});
