// The properties of model.system.postgres.test.ts, with mergeable writes among the other types. These are runs of their
// own, so that the other types are not rarer there.
import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { expect, test } from "vitest";
import { deliverAll, type Run } from "./deliveries.ts";
import type { Transaction } from "./faults.ts";
import {
  ALL,
  assertProperty,
  CONDITIONS,
  faultsOfTransactions,
  LOAD,
  oneGroup,
  POSTGRES,
  type Property,
  standardWithFaults,
  standardWithoutFaults,
  twoGroups,
} from "./properties.ts";
import { withMergeable } from "./purses.ts";
import { pool, useModelWorld, world } from "./world.ts";

useModelWorld();

/** These have the same update, so they merge with each other. */
const SUMS = ["tip", "tip", "redeem"] as const;
const MARKED = [...SUMS, ...SUMS, "topUp", "reset", "match"] as const;
const MIXES = [
  [...SUMS, "match"],
  [...SUMS, "reset", "reset"],
  ["topUp", "topUp", "topUp", "tip", "open"],
  [...SUMS, ...SUMS, ...CONDITIONS],
  [...MARKED, ...LOAD],
  [...MARKED, ...POSTGRES],
  [...MARKED, ...MARKED, ...ALL],
] as const;

/** Undefined unless the item is an inbox row. A receipt has no `status`. */
const eventTypeOf = ({ Put }: TransactWriteItem) =>
  Put?.TableName === "ProcessedEvents" && Put.Item?.status ? Put.Item.event_type?.S : undefined;

/** What happened to a transaction in which events share a write. Nothing for any other. */
function casesOf({ items, fault, isCommitted, refused }: Transaction): string[] {
  const types = items.map(eventTypeOf);
  const marked = types.filter((one) => withMergeable.some(({ type }) => type === one));
  if (marked.length <= items.filter(({ Update }) => Update).length) return [];
  const cases = {
    committed: isCommitted,
    duplicate: refused.some(eventTypeOf),
    "missing row": refused.some(({ Update }) => Update),
    "refusal by another row": refused.some(({ Put }) => Put?.TableName === "Orders"),
    conflict: fault === "conflict",
    "lost answer": isCommitted && fault === "lose answer",
    load: isCommitted && types.includes("match"),
  };
  return Object.entries(cases).flatMap(([name, isReached]) => (isReached ? name : []));
}

/** @param wanted the cases that its runs must reach with a merged transaction */
async function forAll(property: Property, wanted: readonly string[]): Promise<void> {
  const reached: string[] = [];
  const deliver = (run: Run) =>
    deliverAll(world, pool, run, (one) => reached.push(...casesOf(one)));
  await assertProperty(property, deliver, 40);
  expect(
    wanted.filter((one) => !reached.includes(one)),
    "no merged transaction had",
  ).toEqual([]);
}

const ALWAYS = ["committed", "duplicate", "missing row", "refusal by another row"];
const WITH_FAULTS = [...ALWAYS, "conflict", "lost answer"];

// In a message group, an event with load() has a transaction of its own.
test("a message group reaches merged transactions, and has the model's result with any faults", () =>
  forAll(oneGroup(MIXES, faultsOfTransactions), WITH_FAULTS));

test("a standard queue without faults reaches merged transactions, and has the result of the batch's order", () =>
  forAll(standardWithoutFaults(MIXES), [...ALWAYS, "load"]));

test("a standard queue with faults reaches merged transactions, and has the result of some order", () =>
  forAll(standardWithFaults(MIXES, faultsOfTransactions), [...WITH_FAULTS, "load"]));

test("message groups that share rows reach merged transactions, and each keeps its order", () =>
  forAll(twoGroups(MIXES, faultsOfTransactions), WITH_FAULTS));
