import { expect, test } from "vitest";
import { JobBody } from "./jobs.ts";

test.each([
  ["event.republish", "events", "event_ids"],
  ["dead_letters.discard", "letters", "message_ids"],
])("%s says what is wrong with its ids", (action, field, name) => {
  const faults = (selection: object) =>
    JobBody.safeParse({ action, reason: "A test", [field]: selection })
      .error?.issues.map(({ message }) => message)
      .join();
  expect(faults({ [name]: Array(5_000).fill("A") })).toBeUndefined();
  expect(faults({ [name]: Array(5_001).fill("A") })).toMatch(/^\w+_ids: Too big.*5000 items$/);
  expect(faults({ [name]: [] })).toContain(`${name}: Too small`);
  expect(faults({ [name]: ["A", 7] })).toContain(`${name}.1: `);
  expect(faults({ form: "" })).toBe('Unrecognized key: "form"');
  expect(faults({})).toBe("needs at least one condition");
});
