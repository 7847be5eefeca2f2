import { TransactionCanceledException, TransactWriteItemsCommand } from "@aws-sdk/client-dynamodb";
import { expect, test, vi } from "vitest";
import { type ScenarioName, scenarios } from "../src/explore/scenarios.ts";
import { type SearchResult, searchAll, searchRandomly, shorten } from "../src/explore/search.ts";
import { Store } from "../src/explore/store.ts";
import { prepareSimulation, World } from "../src/explore/world.ts";

// Every guarantee also holds if nothing is merged. So these tests look at the transactions that the
// simulated DynamoDB has executed.

prepareSimulation();

type Situation =
  | "committed"
  | "committed in one group"
  | "committed in two groups"
  | "committed, but the answer is lost"
  | "committed, but the consumer crashes"
  | "cancelled by a duplicate"
  | "cancelled by a receipt"
  | "cancelled by another consumer"
  | "cancelled by a lasting conflict"
  | "cancelled by an event's own row"
  | "cancelled by the shared row"
  | "refused as a whole";

const REACHED: readonly [ScenarioName<"merging">, Situation[]][] = [
  [
    "sales in two consumers",
    [
      "committed",
      "committed, but the answer is lost",
      "committed, but the consumer crashes",
      "cancelled by another consumer",
      "cancelled by a lasting conflict",
    ],
  ],
  ["sales with a redelivery", ["committed", "cancelled by a duplicate"]],
  ["sales with different content, recorded before", ["committed", "cancelled by a duplicate"]],
  ["expired sales", ["cancelled by a receipt"]],
  [
    "sales on FIFO",
    [
      "committed in one group",
      "committed, but the answer is lost",
      "cancelled by a duplicate",
      "cancelled by a lasting conflict",
    ],
  ],
  ["sales in two groups", ["committed in two groups"]],
  ["a refused sale on FIFO", ["committed in one group", "cancelled by an event's own row"]],
  ["a sale with an empty key", ["refused as a whole"]],
  ["sales on a large total", ["cancelled by the shared row"]],
  ["sales around an unmarked write", ["committed in one group"]],
  ["sales around a ticket", ["committed"]],
];

test.each(REACHED)("the explorer reaches merged transactions: %s", async (name, situations) => {
  const reached = await situationsIn(() => searchAll(scenarios[name], 1, {}));
  expect(reached).toEqual(expect.arrayContaining(situations));
});

// explorer.system.test.ts has the first 50.
test("random histories reach merged transactions", async () => {
  const situations: Situation[] = ["committed", "cancelled by a duplicate"];
  const reached = await situationsIn(() => searchRandomly(51, 150, {}));
  expect(reached).toEqual(expect.arrayContaining(situations));
});

/** Runs a search, in which every guarantee must hold. @returns what its merged transactions met */
async function situationsIn(search: () => Promise<SearchResult>): Promise<Situation[]> {
  using execute = vi.spyOn(Store.prototype, "execute");
  using answer = vi.spyOn(World.prototype, "answer");
  using crash = vi.spyOn(World.prototype, "crash");
  const { found } = await search();
  expect(found && (await shorten(found))).toBeUndefined();

  const responses = new Map(answer.mock.calls.map(([{ command }, given]) => [command, given]));
  const crashed = new Set(crash.mock.calls.map(([{ command }]) => command));
  const reached = new Set<Situation>();
  for (const [index, [command]] of execute.mock.calls.entries()) {
    if (!(command instanceof TransactWriteItemsCommand)) continue;
    const items = command.input.TransactItems ?? [];
    const sales = items.flatMap(({ Put }) =>
      Put?.Item?.status && Put.Item.event_type?.S === "sale.made" ? [Put.Item] : [],
    );
    // Each sale has one addition. With fewer additions than sales, some are merged.
    const additions = items.filter(({ Update }) => Update?.UpdateExpression?.includes("last_sale"));
    if (additions.length >= sales.length) continue;

    const result = execute.mock.results[index];
    const response = responses.get(command);
    if (result?.type === "return") {
      reached.add("committed");
      // Only a FIFO queue gives sequence numbers.
      const onFifo = sales.filter(({ source }) => source?.M?.sequence);
      const groups = new Set(onFifo.map(({ source }) => source?.M?.group_id?.S));
      if (groups.size === 1) reached.add("committed in one group");
      if (groups.size === 2) reached.add("committed in two groups");
      if (response?.kind === "lost") reached.add("committed, but the answer is lost");
      if (crashed.has(command)) reached.add("committed, but the consumer crashes");
    } else if (result?.value instanceof TransactionCanceledException) {
      const reasons = result.value.CancellationReasons ?? [];
      for (const [position, { Put, Update }] of items.entries()) {
        const code = reasons[position]?.Code;
        if (code === "TransactionConflict" && Update && response?.kind === "conflict") {
          const isLasting = response.milliseconds > 0;
          reached.add(`cancelled by ${isLasting ? "a lasting conflict" : "another consumer"}`);
        }
        if (code !== "ConditionalCheckFailed") continue;
        if (Update) reached.add("cancelled by the shared row");
        else if (Put?.TableName === "Things") reached.add("cancelled by an event's own row");
        else if (Put?.Item?.status) reached.add("cancelled by a duplicate");
        // A receipt follows its inbox row. If only the receipt exists, that row has expired.
        else if (reasons[position - 1]?.Code === "None") reached.add("cancelled by a receipt");
      }
    } else if (result?.value.name === "ValidationException") reached.add("refused as a whole");
  }
  return [...reached];
}
