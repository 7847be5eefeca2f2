import { expect, test } from "vitest";
import {
  buildLocalNames,
  buildMessagingNames,
  type Owners,
  toSafeComponentName,
  withOwners,
} from "./names.ts";

const orders = { name: "Orders", fifo: false };
const ledger = { name: "Ledger", fifo: true };

test("the first component has the plain names, and so has the first queue of the other kind", () => {
  const refunds = { name: "Refunds", fifo: false };
  const owners = withOwners({}, [orders, ledger, refunds]);
  const shown = [orders, ledger, refunds].map((one) => {
    const { prefix, tables } = buildLocalNames(one, owners);
    return [buildMessagingNames(prefix, one.fifo).events, tables.ProcessedEvents];
  });
  expect(shown).toEqual([
    ["todoke-events", "ProcessedEvents"],
    ["todoke-events.fifo", "Ledger-ProcessedEvents"],
    ["Refunds-events", "Refunds-ProcessedEvents"],
  ]);
});

test("in every three runs, a part keeps its name, and no two components share one", () => {
  const components = ["Orders", "Ledger", "todoke"].flatMap((name) =>
    [false, true].map((fifo) => ({ name, fifo })),
  );
  const runs = components.flatMap((first) => [
    [first],
    ...components.filter(({ name }) => name !== first.name).map((second) => [first, second]),
  ]);
  const wrong = new Set<string>();
  const visit = (owners: Owners, before: ReadonlyMap<string, string>, left: number) => {
    for (const run of left > 0 ? runs : []) {
      const now = withOwners(owners, run);
      const byPart = new Map(before);
      for (const one of run) {
        const { prefix, tables } = buildLocalNames(one, now);
        byPart.set(`the inbox of ${one.name}`, tables.ProcessedEvents);
        byPart.set(
          `the queue of ${one.name}, FIFO ${one.fifo}`,
          buildMessagingNames(prefix, one.fifo).events,
        );
      }
      for (const [part, name] of before) if (byPart.get(part) !== name) wrong.add(part);
      if (new Set(byPart.values()).size < byPart.size) wrong.add("a shared name");
      visit(now, byPart, left - 1);
    }
  };
  visit({}, new Map(), 3);
  expect([...wrong]).toEqual([]);
});

test("any name of a component gives valid and different names of queues", () => {
  const names = ["注文", "請求", "a.b", "a-b", "ab", "App", "A".repeat(90), "A".repeat(91)];
  const queues = names.map(
    (name) => buildMessagingNames(toSafeComponentName(name), true).notifications,
  );
  expect(queues.filter((one) => !/^[\w-]{1,75}\.fifo$/.test(one))).toEqual([]);
  expect(new Set(queues).size).toBe(names.length);
});
