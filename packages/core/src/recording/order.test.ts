import { expect, test } from "vitest";
import {
  createBatchOrder,
  type Groups,
  type Slot,
  type SlotOutcome,
  selectIndependent,
  selectNext,
  takeOneByOne,
  takeUntilFailure,
} from "./order.ts";
import { createRetry } from "./outcome.ts";

const refusal = { reason: "write_refused", detail: "" } as const;
const OUTCOMES: Record<string, SlotOutcome> = {
  recorded: { kind: "recorded" },
  failed: createRetry("unavailable"),
  notYet: createRetry("not_yet"),
  refused: { kind: "refused", ...refusal },
  stored: { kind: "dead-letter", ...refusal, isSent: true },
};
const DATABASES: Record<string, object> = { pg: {}, otherPg: {} };

type Named = Slot & { readonly name: string; readonly words: readonly string[] };

/** `a1:pg:failed b | a2` is two groups. The letter is the id, and the digit tells copies apart. */
const batch = (text: string): Named[][] =>
  text.split(" | ").map((group) =>
    group.split(" ").map((event) => {
      const [name = "", ...words] = event.split(":");
      const database = words.map((word) => DATABASES[word]).find(Boolean);
      const prepared = { ...(database && { sql: { write: { database } } }) } as never;
      return {
        name,
        words,
        eventId: name[0],
        prepared: words.includes("unloaded") ? undefined : prepared,
        isSqlDone: false,
        outcome: words.map((word) => OUTCOMES[word]).find(Boolean),
      };
    }),
  );

const show = (groups: Groups<Named>) =>
  groups.map((group) => group.map(({ name }) => name).join(" ")).join(" | ");

test.each([
  ["finished events are passed", "a:recorded b c | d", "b c | d"],
  ["a failure stops its own group only", "a b:failed c | d", "a | d"],
  ["a refusal stops its group", "a:refused b | c", "c"],
  ["a stored dead letter does not", "a:stored b", "b"],
  ["an event that is not ready holds its group", "a b:busy c | d", "a | d"],
  ["and the later events with the same ids", "a:busy b1 | b2 c | d", "d"],
  ["an earlier copy is not held", "a1 | a2:busy", "a1"],
  ["copies for one database go together", "a1:pg | a2:pg", "a1 | a2"],
  ["a copy for DynamoDB waits for one in Postgres", "a1:pg | a2 b", "a1"],
  ["a copy for Postgres waits for one in DynamoDB", "a1 | a2:pg", "a1"],
  ["a copy for another Postgres waits", "a1:pg | a2:otherPg", "a1"],
  ["also if the first is behind a failure", "b:failed a1:pg | a2", ""],
  ["also if the first may be committed", "a1:pg:failed | a2", ""],
  ["also if a later one may be committed", "a1:pg | a2:failed", ""],
  ["but not after NotYet", "a1:pg:notYet | a2", "a2"],
  ["or after a failed load()", "a1:unloaded:failed | a2:pg", "a2"],
  ["a copy for Postgres waits for one that is not loaded", "a1:unloaded | a2:pg", "a1"],
  ["also if that is behind a refusal", "b:refused a1:unloaded | a2:pg", ""],
  ["but not if it is behind a failure", "b:notYet a1:unloaded | a2:pg", "a2"],
  ["nor after a refusal of the first", "a1:pg:refused | a2", "a2"],
])("selectNext: %s", (_, given, expected) => {
  expect(
    show(selectNext(createBatchOrder(batch(given)).next(), ({ words }) => !words.includes("busy"))),
  ).toBe(expected);
});

test.each([
  ["events without a common row go together", "a:x b:y | c:z", "a b | c"],
  ["the second writer of a row waits, with its group", "a:x | b:x c:y", "a | "],
  ["the rows of an event that waits are reserved", "a:x | b:x:y | c:y", "a |  | "],
  ["a copy waits", "a1:x | a2:y", "a1 | "],
])("selectIndependent: %s", (_, given, expected) => {
  expect(show(selectIndependent(batch(given), ({ words }) => words))).toBe(expected);
});

test.each([
  ["events share a row that each can merge", "a:x:merges | b:x:merges", "a | b"],
  [
    "another use of the row waits, and so do later ones",
    "a:x:merges | b:x | c:x:merges",
    "a |  | ",
  ],
  ["a mergeable write waits for another use", "a:x | b:x:merges", "a | "],
  ["and for an event that waits", "a:y | b:y:x:merges | c:x:merges", "a |  | "],
])("selectIndependent: %s", (_, given, expected) => {
  const groups = selectIndependent(
    batch(given),
    ({ words }) => words.filter((word) => word !== "merges"),
    ({ words }) => (words.includes("merges") ? ["x"] : []),
  );
  expect(show(groups)).toBe(expected);
});

test.each([
  ["all succeed", "a b | c", {}, "a b c"],
  ["a failure stops its group", "a b | c", { a: "failed" }, "a c"],
  ["a refusal stops its group, but not a copy", "a1 b | a2", { a1: "refused" }, "a1 a2"],
  ["a conflict holds its group, and all their copies", "a1 b1 | a2 | b2 | c", { a1: "" }, "a1 c"],
  ["a commit in Postgres is enough to go on", "a1 b | a2", { a1: "sql" }, "a1 b a2"],
])("takeOneByOne: %s", (_, given, results: Record<string, string>, expected) => {
  const taken: string[] = [];
  for (const slot of takeOneByOne(batch(given))) {
    taken.push(slot.name);
    slot.outcome = OUTCOMES[results[slot.name] ?? "recorded"];
    slot.isSqlDone = results[slot.name] === "sql";
  }
  expect(taken.join(" ")).toBe(expected);
});

test("SQS redelivers a group from its first failure on", () => {
  const [group = []] = batch("a:recorded b:refused c:failed d:recorded");
  expect(show([takeUntilFailure(group)])).toBe("a b");
});
